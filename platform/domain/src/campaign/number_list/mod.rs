//! Parses a campaign's uploaded list: a CSV file with a header, a phone number column and a column
//! for each placeholder. Each row is either accepted or returned with a reason.

mod cells;
mod columns;
mod header;
mod labels;
mod plain_values;

use std::collections::HashMap;

pub use self::cells::Cells;
use self::columns::Columns;
use self::header::{Top, without_blanks};
use self::plain_values::trim_amounts;
use super::contents::{CampaignContents, Variables};
use crate::Number;
use crate::contents::{Content, NoticeSpec};
use crate::csv::{Column, CsvError, ImportNotes, MAX_TITLE_ROWS, Records, Resemblance, Sheet};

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
    pub notes: ImportNotes,
}

impl NumberList {
    /// Tells a sheet of numbers to call from the notes beside it.
    pub fn resemblance(sheet: &Sheet) -> Resemblance {
        header::resemblance(sheet)
    }

    /// Returns a list without rows, with what its header and titles give cause to report.
    fn start(top: &Top, columns: &Columns, mut notes: ImportNotes) -> Self {
        for line in &top.titles_with_numbers {
            let reason = "the row is above the header, so its number is not called";
            notes.skipped.push((*line, reason.to_owned()));
        }
        if let Some(warning) =
            columns.other_phones_warning(&Vec::from_iter(top.rows.iter().flatten()))
        {
            notes.warn(warning);
        }
        Self {
            stored: columns.stored_names(),
            header: columns.row(&top.header.fields),
            columns: columns.describe(),
            notes,
            ..Self::default()
        }
    }

    /// Adds an entry unless its number is in `first_rows`, which has each number's line and index.
    fn add(&mut self, entry: Entry, line: u32, first_rows: &mut HashMap<String, (u32, usize)>) {
        let (first_line, index) =
            *first_rows.entry(entry.number.stored()).or_insert((line, self.entries.len()));
        let Some(first) = self.entries.get(index) else { return self.entries.push(entry) };
        self.duplicates += 1;
        if *first != entry {
            self.notes.skip_conflict(line, first_line);
        }
    }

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
    #[error("the columns {0} all hold phone numbers: name the one to dial 号码")]
    SeveralNumberColumns(String),
    #[error(
        "the header on line {line} is a single cell: separate the columns with commas or tabs, or put each in a cell of its own"
    )]
    UnknownDelimiter { line: u32 },
    #[error("the header on line {line} has more than {MAX_TITLE_ROWS} rows above it: delete them")]
    LateHeader { line: u32 },
    #[error(
        "line {line} is a second header with the columns in another order: upload each part as its own file"
    )]
    ReorderedHeader { line: u32 },
    /// A column that the campaign uses is ambiguous.
    #[error("two columns are named {0:?}")]
    DuplicateColumn(String),
    #[error("the header {0:?} joins several columns: use one separator throughout the file")]
    JoinedColumns(String),
    /// A placeholder has no column.
    #[error("the message uses the column {0:?}, which the file does not have")]
    NoColumn(String),
    /// More rows than a campaign may have.
    #[error("the file has more than {limit} rows")]
    TooLong { limit: usize },
}

/// What an application lets a row play.
pub trait RowRules {
    /// Whether its media library has this file.
    fn has_media(&self, name: &str) -> bool;

    /// Checks a message that a row's values have filled in.
    ///
    /// # Errors
    /// The reason to reject the row.
    fn check(&self, _: &CampaignContents, _: &Variables, _: &NoticeSpec) -> Result<(), String> {
        Ok(())
    }
}

/// A media library without further rules.
impl<F: Fn(&str) -> bool> RowRules for F {
    fn has_media(&self, name: &str) -> bool {
        self(name)
    }
}

/// Checks that the message can be played with a row's values.
///
/// # Errors
/// The reason to reject the row, which names its column.
pub fn check_row(
    contents: &CampaignContents,
    variables: &Variables,
    rules: &impl RowRules,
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
            && !rules.has_media(name)
        {
            return Err(format!("the application's media library has no file {name:?}"));
        }
    }
    rules.check(contents, variables, &spec)
}

/// Parses a list. `limit` counts all visible rows, valid or not. `notes` are those of opening the
/// file.
///
/// # Errors
/// [`NumberListError`] if the file as a whole is unusable. Errors in single rows go to
/// [`NumberList::rejected`].
pub fn read(
    sheet: &Sheet,
    notes: ImportNotes,
    contents: &CampaignContents,
    rules: impl RowRules,
    limit: usize,
) -> Result<NumberList, NumberListError> {
    let records = Records::new(&sheet.text);
    let may_split_amounts = records.may_split_amounts();
    let mut records = without_blanks(records);
    // Invalid placeholders were rejected when the campaign was created.
    let placeholders = contents.placeholders().unwrap_or_default();
    let top = Top::read(&mut records, &placeholders)?;
    let mut columns = Columns::from_header(&top.header, &placeholders)?;
    if contents.keeps_columns {
        columns.include_extra_columns();
    }
    let amounts = columns.amounts(contents);
    let detector = may_split_amounts.then(|| columns.split_detector(&sheet.text, &amounts));
    let mut plain_values = columns.plain_values(sheet, contents);
    let mut list = NumberList::start(&top, &columns, notes);
    let (mut first_rows, mut damage_warning, mut split_warning) = (HashMap::new(), None, None);
    for record in top.rows.into_iter().chain(records) {
        let line = record.as_ref().map_or_else(|error| error.line, |record| record.line);
        if list.notes.skip_if_hidden(sheet, line) {
            continue;
        }
        if list.entries.len() + list.rejected.len() + list.duplicates as usize == limit {
            return Err(NumberListError::TooLong { limit });
        }
        let record = match record {
            Ok(record) => trim_amounts(plain_values.apply(record), &amounts),
            Err(CsvError { problem, text, .. }) => {
                let (reason, row) = (problem.to_string(), columns.malformed_row(&text));
                list.rejected.push(RejectedRow { line, reason, row });
                continue;
            }
        };
        match columns.entry(&record.fields, detector.as_ref(), contents, &rules) {
            Ok(entry) => {
                damage_warning = damage_warning.or_else(|| columns.damage_warning(&record));
                split_warning =
                    split_warning.or_else(|| columns.split_warning(&record, detector.as_ref()?));
                list.add(entry, line, &mut first_rows);
            }
            Err(_) if columns.is_reordered_header(&record.fields) => {
                return Err(NumberListError::ReorderedHeader { line });
            }
            Err(reason) => {
                list.rejected.push(RejectedRow { line, reason, row: columns.row(&record.fields) });
            }
        }
    }
    for warning in damage_warning.into_iter().chain(split_warning) {
        list.notes.warn(warning);
    }
    Ok(list)
}

#[cfg(test)]
mod tests;
