//! Parses a campaign's uploaded list: a CSV file with a header, a phone number column and a column
//! for each placeholder. Each row is either accepted or returned with a reason.

mod cells;

use std::borrow::Cow;
use std::collections::{BTreeSet, HashSet};
use std::iter::{once, repeat_n};

pub use self::cells::Cells;
use self::cells::{INCOMPLETE, MAX_STORED_COLUMNS};
use super::contents::{CampaignContents, Variables};
use super::split_amount::{SplitAmountDetector, is_amount_header};
use crate::Number;
use crate::centre::reply::{MAX_NAME_BYTES, MAX_VALUE_BYTES, MAX_VARIABLES};
use crate::contents::Content;
use crate::csv::{
    Column, ColumnRole, CsvError, Record, Records, is_number, number_column, phone_number,
    push_record, strip_text_marker,
};
use crate::requests::parameter::{MAX_USERDATA_BYTES, validate_userdata};

/// How many rows above the header are skipped as titles.
const MAX_TITLE_ROWS: usize = 20;
/// The header of the column that callbacks echo.
const USERDATA_HEADER: &str = "userdata";
/// The header of the column with the callee's area code.
const AREA_HEADER: &str = "area";
/// The columns added to rejected rows: the reason and the line number. They are ignored on upload,
/// so that corrected rows can be uploaded as they are.
pub const REJECTED_HEADERS: [&str; 2] = ["rejectedReason", "rejectedLine"];
/// The same columns in a workbook, in Chinese and English.
pub const REJECTED_LABELS: [(&str, &str); 2] =
    [("导入失败原因", "Import error"), ("原文件行号", "Line in the original file")];

/// One number of a campaign.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    /// The callee.
    pub number: Number,
    /// The row's placeholder values.
    pub variables: Variables,
    /// Overrides the campaign's `userdata` in this number's callbacks.
    pub userdata: Option<String>,
    /// The callee's area code.
    pub area: Option<String>,
    /// The values of [`NumberList::stored`].
    pub cells: Cells,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RejectedRow {
    /// The line on which the row starts, from 1.
    pub line: u32,
    pub reason: String,
    /// The row as a CSV record with the columns of [`NumberList::header`], without a line ending. A
    /// row that does not fit them goes entirely into the first column, because the extra comma
    /// cannot be located.
    pub row: String,
}

/// A parsed list.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct NumberList {
    /// The list's own column names, formatted like [`RejectedRow::row`].
    pub header: String,
    /// The same columns and their roles.
    pub columns: Vec<Column>,
    /// The names of the columns that are stored with each number.
    pub stored: Cells,
    /// In file order, without duplicates.
    pub entries: Vec<Entry>,
    /// In file order.
    pub rejected: Vec<RejectedRow>,
    /// The count of rows dropped because an earlier row has the same number.
    pub duplicates: u32,
}

impl NumberList {
    /// Rearranges the stored columns to continue a list that has `existing` ones. New columns go last.
    pub fn align_to(&mut self, existing: &Cells) {
        let is_new = |name: &&str| existing.iter().all(|other| other != *name);
        let merged: Cells = existing.iter().chain(self.stored.iter().filter(is_new)).collect();
        if merged == self.stored {
            return;
        }
        let source = |name: &str| self.stored.iter().position(|own| own == name);
        let sources: Vec<Option<usize>> = merged.iter().map(source).collect();
        for entry in &mut self.entries {
            let values: Vec<&str> = entry.cells.values(&self.stored).collect();
            entry.cells = sources.iter().map(|at| at.map_or("", |at| values[at])).collect();
        }
        self.stored = merged;
    }
}

/// An error that rejects the whole list (a client error).
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NumberListError {
    #[error("the file is empty: expected a header row followed by data rows")]
    Empty,
    /// The header cannot be parsed.
    #[error(transparent)]
    Header(#[from] CsvError),
    /// No column holds phone numbers.
    #[error(
        "no phone number column: expected one named number, phone, mobile, 号码, 电话 or 手机号, or a file with only one number on each line; if several columns hold phone numbers, name the one to dial 号码"
    )]
    NoNumbers,
    #[error("two columns are named {0:?}")]
    DuplicateColumn(String),
    /// A placeholder has no column.
    #[error("the message uses the column {0:?}, which the file does not have")]
    NoColumn(String),
    /// More rows than a campaign may have.
    #[error("the file has more than {limit} rows")]
    TooLong { limit: usize },
}

/// The role of each column.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Columns {
    number: usize,
    userdata: Option<usize>,
    area: Option<usize>,
    /// Each placeholder's column.
    placeholders: Vec<(String, usize)>,
    /// Further columns that become variables. Their cells may be empty.
    extra: Vec<(String, usize)>,
    /// All columns except [`REJECTED_HEADERS`] and [`REJECTED_LABELS`].
    list_columns: Vec<usize>,
    count: usize,
}

impl Columns {
    /// Assigns roles by header name.
    ///
    /// # Errors
    /// [`NumberListError`].
    pub fn from_header(
        header: &Record,
        placeholders: &BTreeSet<&str>,
    ) -> Result<Self, NumberListError> {
        let names: Vec<String> = header.fields.iter().map(|name| name.trim().to_owned()).collect();
        let mut seen = HashSet::new();
        if let Some(duplicate) = names.iter().find(|name| !name.is_empty() && !seen.insert(*name)) {
            return Err(NumberListError::DuplicateColumn(duplicate.clone()));
        }
        let find = |wanted: &str| {
            let exact = names.iter().position(|name| name == wanted);
            exact.or_else(|| names.iter().position(|name| name.eq_ignore_ascii_case(wanted)))
        };
        let placeholders = placeholders.iter().map(|placeholder| match find(placeholder) {
            Some(column) => Ok(((*placeholder).to_owned(), column)),
            None => Err(NumberListError::NoColumn((*placeholder).to_owned())),
        });
        let is_list_column = |column: &usize| {
            let name = names[*column].as_str();
            !REJECTED_HEADERS.contains(&name)
                && REJECTED_LABELS.iter().all(|(zh, en)| name != *zh && name != *en)
        };
        Ok(Self {
            list_columns: (0..names.len()).filter(is_list_column).collect(),
            number: number_column(&names).ok_or(NumberListError::NoNumbers)?,
            userdata: find(USERDATA_HEADER),
            // Case-sensitive, because a column named `Area` more often holds a region than an area
            // code.
            area: names.iter().position(|name| name == AREA_HEADER),
            placeholders: placeholders.collect::<Result<_, _>>()?,
            extra: Vec::new(),
            count: names.len(),
        })
    }

    /// Turns the remaining named columns into variables, up to the variable limit.
    fn include_extra_columns(&mut self, header: &Record) {
        let others =
            self.list_columns.iter().filter(|column| self.role(**column) == ColumnRole::Ignored);
        let named = others.map(|column| (header.fields[*column].trim().to_owned(), *column));
        let usable = named.filter(|(name, _)| (1..=MAX_NAME_BYTES).contains(&name.len()));
        self.extra = usable.take(MAX_VARIABLES).collect();
    }

    /// Returns the named columns that have no field of their own in an [`Entry`].
    fn stored(&self, header: &Record) -> Vec<usize> {
        let is_stored = |column: &usize| {
            ![Some(self.number), self.userdata, self.area].contains(&Some(*column))
                && !header.fields[*column].trim().is_empty()
        };
        self.list_columns.iter().copied().filter(is_stored).take(MAX_STORED_COLUMNS).collect()
    }

    /// Returns the columns whose values are validated.
    fn used(&self) -> Vec<usize> {
        let placeholder_columns = self.placeholders.iter().map(|(_, column)| *column);
        placeholder_columns.chain([self.number]).chain(self.area).collect()
    }

    /// Trailing empty fields are ignored.
    fn fits(&self, fields: &[String]) -> bool {
        fields.iter().skip(self.count).all(|field| field.trim().is_empty())
    }

    fn role(&self, column: usize) -> ColumnRole {
        if column == self.number {
            ColumnRole::Number
        } else if self.placeholders.iter().chain(&self.extra).any(|(_, other)| *other == column) {
            ColumnRole::Content
        } else if self.userdata == Some(column) {
            ColumnRole::Userdata
        } else if self.area == Some(column) {
            ColumnRole::Area
        } else {
            ColumnRole::Ignored
        }
    }

    fn describe(&self, header: &Record) -> Vec<Column> {
        let describe = |column: &usize| Column {
            name: header.fields[*column].trim().to_owned(),
            role: self.role(*column),
        };
        self.list_columns.iter().map(describe).collect()
    }

    fn split_amounts<'a>(
        &self,
        text: &'a str,
        header: &'a Record,
        contents: &CampaignContents,
    ) -> Vec<SplitAmountDetector<'a>> {
        let amounts = contents.amount_placeholders();
        let used_columns = self.used();
        let placeholders = self
            .placeholders
            .iter()
            .filter(|(placeholder, _)| amounts.contains(placeholder.as_str()));
        // A flow can speak any column, so its amounts are recognised by their headers.
        let extra = self.extra.iter().filter(|(name, _)| is_amount_header(name));
        let detector = |(_, column): &(_, usize)| {
            SplitAmountDetector::new(text, &header.fields, *column, &used_columns)
        };
        placeholders.chain(extra).map(detector).collect()
    }

    fn entry(
        &self,
        record: &Record,
        contents: &CampaignContents,
        has_media: &impl Fn(&str) -> bool,
    ) -> Result<Entry, String> {
        let fields = &record.fields;
        if !self.fits(fields) {
            return Err(format!("expected {} fields, found {}", self.count, fields.len()));
        }
        let field =
            |column: usize| fields.get(column).map_or("", |field| strip_text_marker(field).trim());
        let non_empty = |column: Option<usize>| {
            column.map(field).filter(|text| !text.is_empty()).map(str::to_owned)
        };
        let number = phone_number(field(self.number)).map_err(|error| error.to_string())?;
        let mut variables: Variables = self
            .placeholders
            .iter()
            .map(|(placeholder, column)| (placeholder.clone(), field(*column).to_owned()))
            .collect();
        if contains_nul(fields) {
            return Err("a field contains NUL".to_owned());
        }
        check_row(contents, &variables, has_media)?;
        for (name, column) in &self.extra {
            if field(*column).len() > MAX_VALUE_BYTES {
                return Err(format!("{name}: expected at most {MAX_VALUE_BYTES} bytes"));
            }
            variables.insert(name.clone(), field(*column).to_owned());
        }
        let row_userdata = non_empty(self.userdata);
        if let Some(text) = &row_userdata {
            validate_userdata(text)
                .map_err(|_| format!("userdata: expected at most {MAX_USERDATA_BYTES} bytes"))?;
        }
        let area = non_empty(self.area);
        if let Some(area) = &area
            && !is_area(area)
        {
            return Err(format!("area: expected an area code such as 010 or 0571, found {area:?}"));
        }
        Ok(Entry { number, variables, userdata: row_userdata, area, cells: Cells::default() })
    }

    /// Formats a record with only the list's own columns.
    fn row(&self, fields: &[String]) -> String {
        if !self.fits(fields) {
            return self.malformed_row(&fields.join(","));
        }
        let field =
            |column: &usize| fields.get(*column).map_or("", |field| strip_text_marker(field));
        to_csv_row(self.list_columns.iter().map(field))
    }

    /// Formats text that does not fit the columns as a row, with all of it in the first column.
    fn malformed_row(&self, text: &str) -> String {
        to_csv_row(once(text).chain(repeat_n("", self.list_columns.len().saturating_sub(1))))
    }
}

/// Checks that the message can be played with a row's values.
///
/// # Errors
/// The reason to reject the row, which names its column.
pub fn check_row(
    contents: &CampaignContents,
    variables: &Variables,
    has_media: impl Fn(&str) -> bool,
) -> Result<(), String> {
    let names = |index: usize| contents.contents[index].placeholders().unwrap_or_default();
    let is_empty = |name: &&str| variables.get(*name).is_none_or(String::is_empty);
    if let Some(name) = (0..contents.contents.len()).flat_map(names).find(is_empty) {
        return Err(format!("{name}: the value is empty"));
    }
    let spec = contents.fill(variables).map_err(|error| {
        let (index, problem) = error.into_index_and_message();
        let columns = Vec::from_iter(names(index)).join("/");
        if columns.is_empty() { problem } else { format!("{columns}: {problem}") }
    })?;
    for (content, _) in &spec.contents {
        if let Content::Voice { name } = content
            && !has_media(name)
        {
            return Err(format!("the application's media library has no file {name:?}"));
        }
    }
    Ok(())
}

/// Returns a row's stored cells. An amount that a comma may have split is marked as incomplete,
/// because a later message could speak it.
fn stored_cells(fields: &[String], columns: &[(usize, Option<SplitAmountDetector<'_>>)]) -> Cells {
    let cells = columns.iter().map(|(column, amount)| {
        let value = fields.get(*column).map_or("", |field| strip_text_marker(field).trim());
        match amount.as_ref().and_then(|amount| amount.problem(fields)) {
            Some(_) => Cow::Owned(format!("{value}{INCOMPLETE}")),
            None => Cow::Borrowed(value),
        }
    });
    cells.collect()
}

/// Formats a CSV record without a line ending. Replaces NUL, which PostgreSQL text cannot store.
fn to_csv_row<'a>(fields: impl Iterator<Item = &'a str>) -> String {
    let mut text = String::new();
    push_record(&mut text, fields);
    text.truncate(text.len() - "\r\n".len());
    text.replace('\0', "\u{fffd}")
}

/// PostgreSQL text cannot store NUL.
fn contains_nul(fields: &[String]) -> bool {
    fields.iter().any(|field| field.contains('\0'))
}

fn is_area(text: &str) -> bool {
    let is_digits = text.bytes().all(|byte| byte.is_ascii_digit());
    is_digits && text.starts_with('0') && matches!(text.len(), 3 | 4)
}

/// Skips title rows up to the header. A row with a phone number is never a title. For a bare column
/// of numbers, generates a header and also returns the rows already read.
fn find_header(
    records: impl Iterator<Item = Result<Record, CsvError>>,
) -> Result<(Record, Vec<Record>), NumberListError> {
    let mut rows_above: Vec<Record> = Vec::new();
    for record in records.take(MAX_TITLE_ROWS + 1) {
        let record = record?;
        let number = record.fields.iter().position(|field| is_number(field));
        if number.is_none() && number_column(&record.fields).is_some() {
            return Ok((record, Vec::new()));
        }
        rows_above.push(record);
        let Some(column) = number else { continue };
        let cells = |row: &Record| row.fields.iter().filter(|cell| !cell.trim().is_empty()).count();
        if rows_above.iter().any(|row| cells(row) > 1) {
            break;
        }
        // A mistyped number above the first valid one is a row, not a title.
        rows_above.retain(|row| !is_title(&row.fields.concat()));
        let fields = repeat_n("", column).chain(["number"]).map(str::to_owned).collect();
        return Ok((Record { line: 0, fields }, rows_above));
    }
    Err(if rows_above.is_empty() { NumberListError::Empty } else { NumberListError::NoNumbers })
}

/// Whether the text has letters and no more digits than a date.
fn is_title(text: &str) -> bool {
    let has_text = text.contains(|c: char| c.is_alphabetic() && c != 'E');
    has_text && text.chars().filter(|c| c.is_numeric()).count() <= 8
}

/// Parses a list. `has_media` checks whether the application's media library has a file. `limit`
/// counts all rows, valid or not.
///
/// # Errors
/// [`NumberListError`] if the file as a whole is unusable. Errors in single rows go to
/// [`NumberList::rejected`].
pub fn read(
    text: &str,
    contents: &CampaignContents,
    has_media: impl Fn(&str) -> bool,
    limit: usize,
) -> Result<NumberList, NumberListError> {
    let is_blank = |record: &Record| record.fields.iter().all(|field| field.trim().is_empty());
    let records = Records::new(text);
    let may_split_amounts = records.may_split_amounts();
    let mut records = records.filter(|record| !record.as_ref().is_ok_and(is_blank));
    let (header, first_rows) = find_header(&mut records)?;
    // Invalid placeholders were rejected when the campaign was created.
    let mut columns = Columns::from_header(&header, &contents.placeholders().unwrap_or_default())?;
    if contents.keeps_columns {
        columns.include_extra_columns(&header);
    }
    let with_detector = |column: usize| {
        let is_amount = may_split_amounts && is_amount_header(&header.fields[column]);
        let detector = || SplitAmountDetector::new(text, &header.fields, column, &columns.used());
        (column, is_amount.then(detector))
    };
    let stored: Vec<_> = columns.stored(&header).into_iter().map(with_detector).collect();
    let mut list = NumberList {
        stored: stored.iter().map(|(column, _)| header.fields[*column].trim()).collect(),
        header: columns.row(&header.fields),
        columns: columns.describe(&header),
        ..NumberList::default()
    };
    let amounts =
        if may_split_amounts { columns.split_amounts(text, &header, contents) } else { Vec::new() };
    let mut seen = HashSet::new();
    for (count, record) in first_rows.into_iter().map(Ok).chain(records).enumerate() {
        if count == limit {
            return Err(NumberListError::TooLong { limit });
        }
        let record = match record {
            Ok(record) => record,
            Err(CsvError { line, problem, text }) => {
                let (reason, row) = (problem.to_string(), columns.malformed_row(&text));
                list.rejected.push(RejectedRow { line, reason, row });
                continue;
            }
        };
        let split = amounts.iter().find_map(|amount| amount.problem(&record.fields));
        match split.map_or_else(|| columns.entry(&record, contents, &has_media), Err) {
            Ok(entry) if seen.insert(entry.number.stored()) => {
                list.entries.push(Entry { cells: stored_cells(&record.fields, &stored), ..entry });
            }
            Ok(_) => list.duplicates += 1,
            Err(reason) => {
                let row = columns.row(&record.fields);
                list.rejected.push(RejectedRow { line: record.line, reason, row });
            }
        }
    }
    Ok(list)
}

#[cfg(test)]
mod tests;
