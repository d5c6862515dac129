//! Finds the numbers in a do-not-call file. A missed number would be called, so everything that
//! looks like one is either returned or reported. Caller lists are read in the same way.

use std::collections::HashSet;

use super::cells::{is_author_label, normalise_header, strip_decoration};
use super::scan::{CellScan, abbreviates, is_short};
use super::{
    Column, ColumnRole, Damage, MAX_TITLE_ROWS, NO_RESULT, Record, Records, Resemblance, Sheet,
    contains_any, is_note_header, is_phone_header, number_column, quote, quote_all,
    strip_text_marker,
};
use crate::numbers::NumberError;
use crate::{Number, NumberClass};

/// A header that contains one of these keywords may mark a number column.
const HEADER_KEYWORDS: [&str; 5] = ["手机", "电话", "座机", "phone", "mobile"];
/// With one of these words, such a header describes phones, as `电话次数` and `手机尾号` do.
#[rustfmt::skip]
const ATTRIBUTE_WORDS: [&str; 30] = [
    "数", "次", "量", "费", "额", "价", "型", "牌", "尾", "后", "时", "期", "状态", "归属", "运营商",
    "结果", "备注", "记录", "区号", "分机", "count", "calls", "type", "model", "brand", "bill",
    "status", "time", "date", "ext",
];
/// How many of a row's problems are described. The others are counted.
const MAX_PROBLEMS: usize = 5;

/// In a caller list these headers mark the only number columns, because a table of calls also has
/// the number that was called.
#[rustfmt::skip]
const CALLER_HEADERS: [&str; 10] = [
    "来电号码", "呼入号码", "主叫", "主叫号码", "黑名单号码", "vip号码", "caller", "callerid",
    "callernumber", "callingnumber",
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ListKind {
    DoNotCall,
    /// Blocked or VIP callers, whose entries may expire.
    Callers,
}

/// A non-empty row. It has numbers, a problem, or both.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Row {
    /// The 1-based line on which the row starts.
    pub line: u32,
    /// The numbers to add to the list.
    pub numbers: Vec<Number>,
    /// The note stored with each number.
    pub note: String,
    /// The cell in a caller list's expiry column.
    pub expiry: String,
    /// The reason that all or part of the row is not added.
    pub problem: Option<String>,
    /// The named columns, if this is a header row.
    pub columns: Vec<Column>,
}

/// A list has numbers below a header, or in most of its rows.
pub fn resemblance(sheet: &Sheet, kind: ListKind) -> Resemblance {
    let (mut total, mut with_numbers, mut has_header) = (0, 0, false);
    for row in rows_of(&sheet.text, kind) {
        total += 1;
        with_numbers += usize::from(!row.numbers.is_empty());
        has_header |= !row.columns.is_empty();
    }
    match with_numbers {
        0 if !has_header => Resemblance::None,
        1.. if has_header => Resemblance::Strong,
        2.. if with_numbers * 2 > total => Resemblance::Strong,
        _ => Resemblance::Weak,
    }
}

/// Parses the rows of a do-not-call file.
pub fn rows(text: &str) -> impl Iterator<Item = Row> {
    rows_of(text, ListKind::DoNotCall)
}

pub fn rows_of(text: &str, kind: ListKind) -> impl Iterator<Item = Row> {
    let (mut header, mut has_numbers) = (None, false);
    let header_line = find_plain_header(text, kind).unwrap_or(0);
    Records::new(text).lenient().filter_map(move |record| {
        let record = match record {
            Ok(record) => record,
            Err(error) => {
                let problem = Some("too many fields: put each number on its own line".to_owned());
                return Some(Row { line: error.line, problem, ..Row::default() });
            }
        };
        let cells = trimmed_cells(&record);
        let first = cells.iter().position(|cell| !cell.is_empty())?;
        let mut row = read_row(&cells, first, header.as_ref());
        if record.line < header_line && !row.numbers.is_empty() && names_a_contact(&cells) {
            let found = CellScan::new(&cells.join(",")).numbers;
            let numbers = if found.is_empty() { &row.numbers } else { &found };
            let numbers = quote_all(numbers.iter().map(Number::national));
            let problem = format!("a title above the header, so not added: {numbers}");
            row = Row { problem: Some(problem), ..Row::default() };
        } else if record.line < header_line && !cells.concat().contains(char::is_numeric) {
            row.problem = Some("title row".to_owned());
        }
        has_numbers |= !row.numbers.is_empty();
        if (!has_numbers || (header.is_none() && record.line == header_line))
            && let Some(found) = Header::detect(&cells, kind)
        {
            row.columns = found.columns(&cells);
            header = Some(found);
            row.problem = Some("header row".to_owned());
        }
        Some(Row { line: record.line, ..row })
    })
}

fn trimmed_cells(record: &Record) -> Vec<&str> {
    record.fields.iter().map(|cell| strip_text_marker(cell.trim())).collect()
}

/// Returns the line of a header that is beyond doubt, because a phone number is directly below it.
fn find_plain_header(text: &str, kind: ListKind) -> Option<u32> {
    let top: Vec<Record> = Records::new(text).take(MAX_TITLE_ROWS + 2).flatten().collect();
    top.iter().zip(top.iter().skip(1)).find_map(|(record, below)| {
        let cells = trimmed_cells(record);
        let column = Header::detect(&cells, kind)?.caller.or(number_column(&cells))?;
        let says_no_phone = cells.iter().any(|cell| contains_any(cell, &["无", "没"]));
        (!says_no_phone && CellScan::new(below.fields.get(column)?).is_bare())
            .then_some(record.line)
    })
}

/// Whether the row reads like `制表人电话,01080001099`.
fn names_a_contact(cells: &[&str]) -> bool {
    let mut labels = cells.iter().take_while(|cell| !CellScan::new(cell).is_bare());
    labels.any(|cell| is_author_label(cell) || contains_any(&cell.to_lowercase(), &HEADER_KEYWORDS))
}

/// What a column's header says about its cells.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Holds {
    Numbers,
    /// The header only mentions phones.
    PerhapsNumbers,
    Other,
}

struct Header {
    /// Empty if no name marks a number column, so that the cells decide.
    holds: Vec<Holds>,
    note: Option<usize>,
    caller: Option<usize>,
    expiry: Option<usize>,
}

impl Header {
    fn detect(cells: &[&str], kind: ListKind) -> Option<Self> {
        if cells.iter().any(|cell| cell.chars().filter(|c| c.is_numeric()).count() > 4) {
            return None;
        }
        // A lone cell that mentions phones is more likely a title.
        let is_title = cells.iter().filter(|name| !name.is_empty()).count() == 1;
        let is_callers = kind == ListKind::Callers;
        let names_caller =
            |cell: &&str| CALLER_HEADERS.contains(&&*strip_decoration(&normalise_header(cell)));
        let caller = cells.iter().position(names_caller).filter(|_| is_callers);
        let expiry =
            cells.iter().position(|name| is_callers && !is_title && super::expiry::is_header(name));
        let classify = |cell: &&str| {
            let name = normalise_header(cell);
            let is_attribute = contains_any(&strip_decoration(&name), &ATTRIBUTE_WORDS);
            if caller.is_some() {
                if names_caller(cell) { Holds::Numbers } else { Holds::Other }
            } else if number_column(&[cell]).is_some() || (!is_title && is_phone_header(cell)) {
                Holds::Numbers
            } else if !is_title && !is_attribute && contains_any(&name, &HEADER_KEYWORDS) {
                Holds::PerhapsNumbers
            } else {
                Holds::Other
            }
        };
        let mut holds: Vec<Holds> = cells.iter().map(classify).collect();
        if holds.iter().all(|holds| *holds == Holds::Other) {
            holds.clear();
        }
        let note = cells.iter().position(|name| is_note_header(name));
        (!holds.is_empty() || expiry.is_some()).then_some(Self { holds, note, caller, expiry })
    }

    fn columns(&self, cells: &[&str]) -> Vec<Column> {
        let column = |(index, name): (usize, &&str)| {
            let role = if self.expiry == Some(index) {
                ColumnRole::Expiry
            } else if self.holds.get(index).is_some_and(|holds| *holds != Holds::Other) {
                ColumnRole::Number
            } else if self.note == Some(index) {
                ColumnRole::Note
            } else {
                ColumnRole::Ignored
            };
            Column { name: (*name).to_owned(), role }
        };
        cells.iter().enumerate().take(super::MAX_FIELDS).map(column).collect()
    }
}

fn read_row(cells: &[&str], first: usize, header: Option<&Header>) -> Row {
    let scans: Vec<CellScan> = cells.iter().map(|cell| CellScan::new(cell)).collect();
    let has_bare_number = scans.iter().any(CellScan::is_bare);
    // Without a header, a service number beside a phone number is more likely a customer ID.
    let has_phone = scans.iter().any(|scan| !scan.numbers.is_empty() || !scan.invalid.is_empty());
    let note_column = header.and_then(|header| header.note);
    let expiry_column = header.and_then(|header| header.expiry);
    let mut reader = RowReader::default();
    for (column, (cell, scan)) in cells.iter().zip(scans).enumerate() {
        if expiry_column == Some(column) {
            continue;
        }
        let holds = header.and_then(|header| header.holds.get(column).copied());
        let is_number_column = match holds {
            Some(holds) => holds != Holds::Other,
            None if has_bare_number => scan.is_bare(),
            None if has_phone => !scan.numbers.is_empty(),
            None => column == first,
        };
        let is_read = holds != Some(Holds::Other) || note_column == Some(column);
        match Damage::of(cell).filter(|_| is_read && scan.numbers.is_empty()) {
            Some(damage @ (Damage::ErrorValue | Damage::NoResult | Damage::Hashes)) => {
                reader.problems.push(damage.describe(cell));
            }
            _ if is_number_column && has_phone && is_likely_count(cell, holds) => {
                reader.report(cell, "this looks like a count or a code, and was not added");
            }
            _ if is_number_column => reader.read_numbers(cell, scan),
            _ => reader.read_other(cell, scan, holds.is_some()),
        }
    }
    let cell = |column: Option<usize>| cells.get(column?).copied();
    Row {
        expiry: cell(expiry_column).unwrap_or_default().to_owned(),
        ..reader.finish(cell(note_column))
    }
}

/// Whether a cell beside a phone number is a service number only by chance, as the count 120 is.
fn is_likely_count(cell: &str, holds: Option<Holds>) -> bool {
    Number::parse_dialable(cell).is_ok_and(|number| {
        let is_tiny = number.class() == NumberClass::Emergency || number.national().len() <= 3;
        is_tiny || (is_short(&number) && holds == Some(Holds::PerhapsNumbers))
    })
}

/// Collects what the cells of one row hold.
#[derive(Default)]
struct RowReader<'a> {
    numbers: Vec<Number>,
    /// Numbers outside the number columns.
    outside: Vec<Number>,
    problems: Vec<String>,
    /// The problem of a placeholder such as 无, which matters only if the row has no number.
    placeholder_problem: Option<String>,
    /// The first other cell after a number.
    next_cell: Option<&'a str>,
    /// The text around the first number.
    label: Option<String>,
}

impl<'a> RowReader<'a> {
    fn report(&mut self, cell: &str, problem: &str) {
        self.problems.push(format!("{}: {problem}", quote(cell)));
    }

    fn report_shorthand(&mut self, cell: &str) {
        self.report(
            cell,
            "abbreviated numbers and ranges are not added: write each number in full",
        );
    }

    /// Reports what a cell with valid numbers holds besides them.
    fn report_remainder(&mut self, cell: &str, scan: &CellScan) {
        if !scan.invalid.is_empty() {
            let numbers = quote_all(scan.invalid.iter().map(String::as_str));
            self.problems.push(format!("invalid, so not added: {numbers}"));
        }
        if scan.has_shorthand {
            self.report_shorthand(cell);
        }
    }

    fn read_numbers(&mut self, cell: &str, scan: CellScan) {
        match Number::parse_dialable(cell) {
            Ok(number) => self.numbers.push(number),
            Err(NumberError::Empty) => {}
            Err(_) if !scan.numbers.is_empty() || scan.invalid.len() > 1 => {
                self.report_remainder(cell, &scan);
                self.numbers.extend(scan.numbers);
                self.label.get_or_insert(scan.text);
            }
            Err(error) if cell.contains(char::is_numeric) => self.report(cell, &error.to_string()),
            Err(error) => {
                self.placeholder_problem.get_or_insert(format!("{}: {error}", quote(cell)));
            }
        }
    }

    fn read_other(&mut self, cell: &'a str, scan: CellScan, has_header: bool) {
        match Number::parse_dialable(cell) {
            Err(NumberError::Empty) => return,
            _ if !scan.numbers.is_empty() => self.report_remainder(cell, &scan),
            _ if has_header => {}
            Err(error) if !scan.invalid.is_empty() => self.report(cell, &error.to_string()),
            _ if self.numbers.last().is_some_and(|last| abbreviates(cell, last)) => {
                self.report_shorthand(cell);
            }
            _ => {}
        }
        self.outside.extend(scan.numbers);
        if !self.numbers.is_empty() {
            self.next_cell.get_or_insert(cell);
        }
    }

    fn finish(self, note: Option<&str>) -> Row {
        let Self { numbers, mut outside, mut problems, .. } = self;
        if problems.len() > MAX_PROBLEMS {
            let count = problems.drain(MAX_PROBLEMS..).count();
            problems.push(format!("further problems in this row: {count}"));
        }
        if !outside.is_empty() {
            let mut seen: HashSet<String> = numbers.iter().map(Number::stored).collect();
            outside.retain(|number| seen.insert(number.stored()));
        }
        if !outside.is_empty() {
            let numbers = quote_all(outside.iter().map(Number::national));
            problems.push(format!("outside the number columns, so not added: {numbers}"));
        }
        if numbers.is_empty() && problems.is_empty() {
            problems
                .push(self.placeholder_problem.unwrap_or_else(|| NumberError::Empty.to_string()));
        }
        let note = note.or(self.next_cell).filter(|note| *note != NO_RESULT);
        Row {
            numbers,
            note: note.map(str::to_owned).or(self.label).unwrap_or_default(),
            problem: (!problems.is_empty()).then(|| problems.join("; ")),
            ..Row::default()
        }
    }
}

#[cfg(test)]
mod tests;
