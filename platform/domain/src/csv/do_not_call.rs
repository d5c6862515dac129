//! Finds the numbers in a do-not-call file. A missed number would be called, so everything that
//! looks like one is either returned or reported.

use super::{Column, ColumnRole, Records, is_note_header, number_column, strip_text_marker};
use crate::numbers::{NumberError, fold_to_ascii, is_invisible, is_scientific};
use crate::{Number, NumberClass};

/// A header that contains one of these keywords marks a number column.
const HEADER_KEYWORDS: [&str; 5] = ["手机", "电话", "座机", "phone", "mobile"];
/// The maximum number of space-separated groups in one number, as in `+86 138 0010 0001`.
const MAX_GROUPS: usize = 4;
/// The maximum length of a cell quoted in a problem message.
const MAX_QUOTED_CHARS: usize = 40;

/// A non-empty row. It has numbers, a problem, or both.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Row {
    /// The 1-based line on which the row starts.
    pub line: u32,
    /// The numbers to add to the list.
    pub numbers: Vec<Number>,
    /// The note stored with each number.
    pub note: String,
    /// The reason that all or part of the row is not added.
    pub problem: Option<String>,
    /// The named columns, if this is a header row.
    pub columns: Vec<Column>,
}

/// Parses the rows of a file.
pub fn rows(text: &str) -> impl Iterator<Item = Row> {
    let (mut header, mut has_numbers) = (None, false);
    Records::new(text).lenient().filter_map(move |record| {
        let record = match record {
            Ok(record) => record,
            Err(error) => {
                let problem = Some("too many fields: put each number on its own line".to_owned());
                return Some(Row { line: error.line, problem, ..Row::default() });
            }
        };
        let cells: Vec<&str> =
            record.fields.iter().map(|cell| strip_text_marker(cell.trim())).collect();
        let first = cells.iter().position(|cell| !cell.is_empty())?;
        let mut row = read_row(&cells, first, header.as_ref());
        has_numbers |= !row.numbers.is_empty();
        if !has_numbers && let Some(found) = Header::detect(&cells) {
            row.columns = found.columns(&cells);
            header = Some(found);
            row.problem = Some("header row".to_owned());
        }
        Some(Row { line: record.line, ..row })
    })
}

struct Header {
    /// Whether each column holds numbers.
    number_columns: Vec<bool>,
    note: Option<usize>,
}

impl Header {
    fn detect(cells: &[&str]) -> Option<Self> {
        if cells.iter().any(|cell| cell.chars().filter(|c| c.is_numeric()).count() > 4) {
            return None;
        }
        let names: Vec<String> = cells.iter().map(|cell| cell.to_lowercase()).collect();
        // A lone cell that mentions phones is more likely a title.
        let is_title = names.iter().filter(|name| !name.is_empty()).count() == 1;
        let is_number_column = |name: &String| {
            number_column(&[name]).is_some()
                || (!is_title && HEADER_KEYWORDS.iter().any(|word| name.contains(word)))
        };
        let is_number_column: Vec<bool> = names.iter().map(is_number_column).collect();
        let note = names.iter().position(|name| is_note_header(name));
        is_number_column.contains(&true).then_some(Self { number_columns: is_number_column, note })
    }

    fn columns(&self, cells: &[&str]) -> Vec<Column> {
        let column = |(index, name): (usize, &&str)| {
            let role = if self.number_columns[index] {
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
    let has_phone = scans.iter().any(|scan| !scan.numbers.is_empty() || scan.has_invalid_number);
    let (mut row, mut placeholder_problem, mut label) = (Row::default(), None, None);
    for (column, (cell, scan)) in cells.iter().zip(scans).enumerate() {
        let is_number_column = match header.and_then(|header| header.number_columns.get(column)) {
            Some(is_number_column) => *is_number_column,
            None if has_bare_number => scan.is_bare(),
            None if has_phone => !scan.numbers.is_empty(),
            None => column == first,
        };
        let describe = |problem: &str| {
            format!("{:?}: {problem}", cell.chars().take(MAX_QUOTED_CHARS).collect::<String>())
        };
        match Number::parse_dialable(cell) {
            Ok(number) if is_number_column => row.numbers.push(number),
            Err(NumberError::Empty) => {}
            _ if is_number_column && !scan.numbers.is_empty() => {
                if scan.has_invalid_number {
                    row.problem.get_or_insert(describe("one of these numbers is invalid"));
                }
                row.numbers.extend(scan.numbers);
                label = label.or(Some(scan.text));
            }
            Err(error) if is_number_column || (scan.has_invalid_number && header.is_none()) => {
                if !is_number_column && !row.numbers.is_empty() && row.note.is_empty() {
                    (*cell).clone_into(&mut row.note);
                }
                let cause = describe(&error.to_string());
                // A placeholder such as 无 in a second number column is not reported.
                let slot = if cell.contains(char::is_numeric) {
                    &mut row.problem
                } else {
                    &mut placeholder_problem
                };
                slot.get_or_insert(cause);
            }
            _ => {
                if !scan.numbers.is_empty() {
                    let problem = "this number is outside the number columns and was not added";
                    row.problem.get_or_insert(describe(problem));
                }
                if !row.numbers.is_empty() && row.note.is_empty() {
                    (*cell).clone_into(&mut row.note);
                }
            }
        }
    }
    if let Some(note) = header.and_then(|header| cells.get(header.note?)) {
        (*note).clone_into(&mut row.note);
    } else if row.note.is_empty() {
        row.note = label.unwrap_or_default();
    }
    if row.numbers.is_empty() {
        row.problem =
            row.problem.or(placeholder_problem).or_else(|| Some(NumberError::Empty.to_string()));
    }
    row
}

/// The phone numbers in a cell's text.
#[derive(Default)]
struct CellScan {
    numbers: Vec<Number>,
    /// Whether the cell also holds something that looks like a phone number but is invalid.
    has_invalid_number: bool,
    /// The text around the numbers.
    text: String,
}

impl CellScan {
    fn new(cell: &str) -> Self {
        let mut scan = Self { has_invalid_number: is_scientific(cell), ..Self::default() };
        let cell: String = cell.chars().filter(|c| !is_invisible(*c)).map(fold_to_ascii).collect();
        let cell = cell.replace('+', " +").replace("( +", " (+");
        // 转 (extension) stays with its number: listing the whole switchboard for one extension
        // would be a guess.
        let is_number_char = |c: char| c.is_ascii_digit() || " +-()转".contains(c);
        for run in cell.split(|c| !is_number_char(c)) {
            let groups: Vec<&str> = run.split(' ').filter(|group| !group.is_empty()).collect();
            let (mut rest, mut unparsed) = (&groups[..], String::new());
            while let Some(group) = rest.first() {
                let mut lengths = (1..=rest.len().min(MAX_GROUPS)).rev();
                match lengths
                    .find_map(|length| Some((length, parse_phone(&rest[..length].join(" "))?)))
                {
                    Some((length, number)) => {
                        scan.numbers.push(number);
                        rest = &rest[length..];
                    }
                    None => {
                        scan.has_invalid_number |= resembles_phone(group);
                        unparsed += group;
                        rest = &rest[1..];
                    }
                }
            }
            scan.has_invalid_number |= resembles_phone(&unparsed);
        }
        cell.trim_matches(|c: char| !c.is_alphabetic()).clone_into(&mut scan.text);
        scan
    }

    /// Whether the cell holds numbers and no other text.
    fn is_bare(&self) -> bool {
        !self.numbers.is_empty() && self.text.is_empty()
    }
}

/// Parses a number that cannot be mistaken for a short ID.
fn parse_phone(text: &str) -> Option<Number> {
    let trimmed = || Number::parse_dialable(text.trim_matches(['(', ')', '-', '转']));
    let number = Number::parse_dialable(text).or_else(|_| trimmed()).ok()?;
    (!matches!(number.class(), NumberClass::Short | NumberClass::Emergency)).then_some(number)
}

fn resembles_phone(text: &str) -> bool {
    let digits: String = text.chars().filter(char::is_ascii_digit).collect();
    let national = digits.strip_prefix("86").unwrap_or(&digits);
    // 17 or 18 digits are an identity card number.
    (national.starts_with(['0', '1']) && matches!(national.len(), 10..=16 | 19..))
        || (digits == text && Number::parse_dialable(text) == Err(NumberError::MissingZero))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_row_yields_its_numbers_and_reports_problems() {
        // (file, then its last row's numbers, note, and a substring of the problem)
        let cases = [
            ("10001,13800100001,投诉", "13800100001", "投诉", None),
            ("95588,bank", "95588", "bank", None),
            ("13800100001，投诉", "13800100001", "投诉", None),
            ("客户甲 138 0010 0001", "13800100001", "客户甲", None),
            (
                "13800100001 13800100002、010-80001001",
                "13800100001 13800100002 01080001001",
                "",
                None,
            ),
            ("=\"13800100001\",'13800100002", "13800100001 13800100002", "", None),
            ("退订手机名单,\n,\n备注,手机,备用手机\na,13800100001,无", "13800100001", "a", None),
            ("13800100001,2026-01-05 09:30", "13800100001", "2026-01-05 09:30", None),
            ("13800100001,家人13800100002", "13800100001", "家人13800100002", Some("13800100002")),
            ("经办人,手机号\n13800100002,13800100001", "13800100001", "", Some("13800100002")),
            ("13800100001,1380010000", "13800100001", "1380010000", Some("1380010000")),
            ("13800100001,75580001022", "13800100001", "75580001022", Some("75580001022")),
            ("客户编号,手机号\n1000100001,13800100001", "13800100001", "", None),
            ("(+86)13800100001", "13800100001", "", None),
            ("138-0100-0021", "13801000021", "", None),
            ("03156223600-8", "", "", Some("extensions")),
            ("10001,1.38E+10", "", "", Some("scientific notation")),
            ("010-80001001转12", "", "", Some("extensions")),
        ];
        for (file, numbers, note, problem) in cases {
            let row = rows(file).last().expect("a row");
            let found: Vec<&str> = row.numbers.iter().map(Number::national).collect();
            assert_eq!((found.join(" ").as_str(), row.note.as_str()), (numbers, note), "{file}");
            assert_eq!(row.problem.is_some(), problem.is_some(), "{file}: {row:?}");
            assert!(
                row.problem.unwrap_or_default().contains(problem.unwrap_or_default()),
                "{file}"
            );
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            rng_seed: prop::test_runner::RngSeed::Fixed(1),
            ..ProptestConfig::with_cases(2_000)
        })]

        #[test]
        fn every_number_is_listed_or_its_row_is_reported(
            header in prop::sample::select(&["", "手机号,备注\n", "姓名\t电话\n"][..]),
            gaps in prop::collection::vec("[,,\t;，\" \r\n\na号]{1,3}", 1..8),
        ) {
            let (mut file, mut written) = (header.to_owned(), Vec::new());
            for (index, gap) in gaps.iter().enumerate() {
                let number = format!("1380010000{index}");
                let line = file.replace("\r\n", "\n").matches(['\r', '\n']).count() + 1;
                file += &format!("{number}{gap}");
                written.push((number, line));
            }
            let rows: Vec<Row> = rows(&file).collect();
            for (number, line) in written {
                let row = rows.iter().rfind(|row| row.line as usize <= line).expect("a row");
                let is_listed = row.numbers.iter().any(|found| found.national() == number);
                prop_assert!(is_listed || row.problem.is_some(), "{number} in {file:?}");
            }
        }
    }
}
