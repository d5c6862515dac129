//! Finds the header of a number list among its first rows.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::iter::repeat_n;

use super::NumberListError;
use crate::csv::{
    CsvError, MAX_TITLE_ROWS, Record, Records, Resemblance, Sheet, fold, is_author_label,
    is_number, is_phone_header, number_column, quote_all,
};

/// A sheet without a header is a list, and not notes with a few contacts, from this many numbers.
const MIN_HEADERLESS_NUMBERS: usize = 5;
/// The rows that are read to find the header and to check what is below it.
const TOP_ROWS: usize = 100;

/// What templates add to a column's name. Another unit, such as 万元, would change its meaning.
const DECORATIONS: [&str; 5] = [" ", "*", "(必填)", "(选填)", "(元)"];

type Row = Result<Record, CsvError>;

/// The top of a list.
pub(super) struct Top {
    /// Generated, for a bare column of numbers.
    pub(super) header: Record,
    /// The lines above the header that have a phone number.
    pub(super) titles_with_numbers: Vec<u32>,
    /// The data rows that were read while searching.
    pub(super) rows: Vec<Row>,
}

impl Top {
    pub(super) fn read(
        records: impl Iterator<Item = Row>,
        placeholders: &BTreeSet<&str>,
    ) -> Result<Self, NumberListError> {
        let mut rows: Vec<Row> = records.take(TOP_ROWS).collect();
        match (best_header(&rows, placeholders), first_bare_number(&rows)) {
            (Some((index, header)), bare)
                if bare.is_none_or(|(first, _)| index < first || width(header) > 1) =>
            {
                let header = header.clone();
                let titles = rows.drain(..=index).flatten().filter(has_number);
                let titles_with_numbers = titles.map(|title| title.line).collect();
                Ok(Self { header, titles_with_numbers, rows })
            }
            (_, Some((first, column))) => {
                let below = rows.split_off(first);
                // A mistyped number above the first valid one is a row, not a title.
                rows.retain(|row| !row.as_ref().is_ok_and(|row| is_title(&row.fields.concat())));
                rows.extend(below);
                let fields = repeat_n("", column).chain(["number"]).map(str::to_owned).collect();
                Ok(Self {
                    header: Record { line: 0, fields },
                    titles_with_numbers: Vec::new(),
                    rows,
                })
            }
            _ => Err(explain_missing_header(&rows)),
        }
    }
}

pub(super) fn resemblance(sheet: &Sheet) -> Resemblance {
    let rows: Vec<Row> = without_blanks(Records::new(&sheet.text)).take(TOP_ROWS).collect();
    let numbers = rows.iter().flatten().filter(|row| has_number(row)).count();
    match best_header(&rows, &BTreeSet::new()) {
        _ if numbers >= MIN_HEADERLESS_NUMBERS => Resemblance::Strong,
        Some((index, header)) if heads_numbers(header, &rows[index..]) => Resemblance::Strong,
        None if numbers == 0 => Resemblance::None,
        _ => Resemblance::Weak,
    }
}

/// Finds a column by its exact name, or else in another letter case, or else as `*金 额（元）`.
pub(super) fn find_column(names: &[impl AsRef<str>], wanted: &str) -> Option<usize> {
    let names = || names.iter().map(|name| name.as_ref().trim());
    let bare = |name| DECORATIONS.iter().fold(fold(name), |name, part| name.replace(part, ""));
    (names().position(|name| name == wanted))
        .or_else(|| names().position(|name| name.eq_ignore_ascii_case(wanted)))
        .or_else(|| names().position(|name| bare(name).eq_ignore_ascii_case(wanted)))
}

pub(super) fn without_blanks(records: Records<'_>) -> impl Iterator<Item = Row> {
    records.filter(|record| !record.as_ref().is_ok_and(|record| width(record) == 0))
}

/// The number of cells that are not empty.
fn width(record: &Record) -> usize {
    record.fields.iter().filter(|cell| !cell.trim().is_empty()).count()
}

fn has_number(record: &Record) -> bool {
    record.fields.iter().any(|field| is_number(field))
}

fn has_unlabelled_number(record: &Record) -> bool {
    has_number(record)
        && !record.fields.iter().any(|cell| is_phone_header(cell) || is_author_label(cell))
}

fn heads_numbers(header: &Record, below: &[Row]) -> bool {
    number_column(&header.fields).is_some_and(|column| {
        below.iter().flatten().filter_map(|row| row.fields.get(column)).any(|cell| is_number(cell))
    })
}

/// A title such as `咨询电话,95588` resembles a header, so all candidates are compared.
fn best_header<'a>(rows: &'a [Row], placeholders: &BTreeSet<&str>) -> Option<(usize, &'a Record)> {
    let candidates = rows.iter().take(MAX_TITLE_ROWS + 1).enumerate().filter_map(|(index, row)| {
        let record = row.as_ref().ok().filter(|record| !has_number(record))?;
        let (fields, column) = (&record.fields, number_column(&record.fields)?);
        let has_data = heads_numbers(record, &rows[index..]);
        // Below numbers, this may be a data row that lacks its own.
        if !has_data && rows[..index].iter().flatten().any(has_unlabelled_number) {
            return None;
        }
        let has_column = |name: &&str| find_column(fields, name).is_some();
        let is_label = fields.iter().any(|cell| is_author_label(cell))
            || fields.get(column + 1).is_some_and(|next| next.trim().starts_with(char::is_numeric));
        Some(((placeholders.iter().all(has_column), has_data, !is_label), index, record))
    });
    candidates.min_by_key(|(rank, ..)| Reverse(*rank)).map(|(_, index, record)| (index, record))
}

/// Returns the row and column of the first number, if no row down to it has a second cell.
fn first_bare_number(rows: &[Row]) -> Option<(usize, usize)> {
    let top = rows.iter().take(MAX_TITLE_ROWS + 1);
    let narrow = top.map_while(|row| row.as_ref().ok().filter(|row| width(row) == 1));
    narrow.enumerate().find_map(|(index, row)| {
        Some((index, row.fields.iter().position(|field| is_number(field))?))
    })
}

/// Whether the text has letters and no more digits than a date.
fn is_title(text: &str) -> bool {
    let has_text = text.contains(|c: char| c.is_alphabetic() && c != 'E');
    has_text && text.chars().filter(|c| c.is_numeric()).count() <= 8
}

fn explain_missing_header(rows: &[Row]) -> NumberListError {
    let cause = |(index, row): (usize, &Row)| {
        let record = match row {
            Ok(record) => record,
            Err(error) => return Some(error.clone().into()),
        };
        let (line, cells) = (record.line, record.fields.iter().map(|cell| cell.trim()));
        let phones: Vec<&str> = cells.clone().filter(|cell| is_phone_header(cell)).collect();
        let words =
            cells.flat_map(|cell| cell.split([' ', '\u{3000}', '、', '，', ',', '；', '｜']));
        let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
        if index > MAX_TITLE_ROWS && number_column(&record.fields).is_some() {
            Some(NumberListError::LateHeader { line })
        } else if phones.len() > 1 {
            Some(NumberListError::SeveralNumberColumns(quote_all(phones.into_iter())))
        } else if width(record) == 1 && words.len() > 1 && number_column(&words).is_some() {
            Some(NumberListError::UnknownDelimiter { line })
        } else {
            None
        }
    };
    let above_numbers = rows.iter().take_while(|row| !row.as_ref().is_ok_and(has_number));
    let fallback =
        if rows.is_empty() { NumberListError::Empty } else { NumberListError::NoNumbers };
    above_numbers.enumerate().find_map(cause).unwrap_or(fallback)
}
