//! The list of a campaign's numbers as it is uploaded: a CSV file with a head, a column of numbers,
//! and a column for each place of the contents. Every row is taken or comes back with its reason.

use std::collections::{BTreeSet, HashSet};
use std::iter::{once, repeat_n};

use super::contents::{CampaignContents, Variables};
use super::split_amount::{SplitAmount, names_amount};
use crate::Number;
use crate::centre::reply::{MAX_NAME_BYTES, MAX_VALUE_BYTES, MAX_VARIABLES};
use crate::contents::Content;
use crate::csv::{
    Column, ColumnRole, CsvError, Record, Records, is_number, number_column, phone_number,
    push_record, unmarked,
};
use crate::parameter::{MAX_USERDATA_BYTES, userdata};

/// How many rows above the header are skipped as titles.
const MAX_TITLE_ROWS: usize = 20;
/// Head of the column that callbacks echo.
const USERDATA_HEAD: &str = "userdata";
/// Head of the column with the callee's area code.
const AREA_HEAD: &str = "area";
/// Heads of the columns that rows are given back with which were not taken: why, and the line of the
/// file. In a list they are passed over, so that the corrected rows can be uploaded as they are.
pub const REJECTED_HEADS: [&str; 2] = ["rejectedReason", "rejectedLine"];

/// One number of a campaign.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    /// The callee.
    pub number: Number,
    /// The row's texts for the places of the contents.
    pub variables: Variables,
    /// What the number's callbacks echo, instead of the campaign's own.
    pub userdata: Option<String>,
    /// The callee's area code.
    pub area: Option<String>,
}

/// A row that is not taken.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RejectedRow {
    /// The line of the file in which it begins, from 1.
    pub line: u32,
    /// What is wrong and what was expected.
    pub reason: String,
    /// The row in the columns of [`Roster::head`], as a record of CSV without its line's end. What does
    /// not fit them stands in the first as a whole: nobody knows which comma was one too many.
    pub row: String,
}

/// A list that was read.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Roster {
    /// The names of the list's own columns, written as [`RejectedRow::row`] is.
    pub head: String,
    /// The same columns, with what each is used for.
    pub columns: Vec<Column>,
    /// In the order of the file, each number once.
    pub entries: Vec<Entry>,
    /// In the order of the file.
    pub rejected: Vec<RejectedRow>,
    /// How many rows named a number again; they are dropped, the first one counts.
    pub duplicates: u32,
}

/// A list that is not taken at all: fault of the client.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RosterError {
    /// There is no row.
    #[error("the file is empty: expected a header row followed by data rows")]
    Empty,
    /// The head cannot be read.
    #[error(transparent)]
    Head(#[from] CsvError),
    /// No column is one of numbers.
    #[error(
        "no phone number column: expected one named number, phone, mobile, 号码, 电话 or 手机号, or a file with only one number on each line; if several columns hold phone numbers, name the one to dial 号码"
    )]
    NoNumbers,
    /// A column's name is there twice.
    #[error("two columns are named {0:?}")]
    SameName(String),
    /// The contents need a column that is not there.
    #[error("the message uses the column {0:?}, which the file does not have")]
    NoColumn(String),
    /// More rows than a campaign may have.
    #[error("the file has more than {limit} rows")]
    TooLong {
        /// The most.
        limit: usize,
    },
}

/// Which column is what.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Columns {
    number: usize,
    userdata: Option<usize>,
    area: Option<usize>,
    /// Where the places of the contents are.
    places: Vec<(String, usize)>,
    /// Further columns that become variables. Their cells may be empty.
    kept: Vec<(String, usize)>,
    /// All but [`REJECTED_HEADS`].
    own: Vec<usize>,
    count: usize,
}

impl Columns {
    /// By the file's head.
    ///
    /// # Errors
    /// [`RosterError`].
    pub fn of(head: &Record, places: &BTreeSet<&str>) -> Result<Self, RosterError> {
        let names: Vec<String> = head.fields.iter().map(|name| name.trim().to_owned()).collect();
        let mut seen = HashSet::new();
        if let Some(twice) = names.iter().find(|name| !name.is_empty() && !seen.insert(*name)) {
            return Err(RosterError::SameName(twice.clone()));
        }
        let find = |wanted: &str| {
            let exact = names.iter().position(|name| name == wanted);
            exact.or_else(|| names.iter().position(|name| name.eq_ignore_ascii_case(wanted)))
        };
        let places = places.iter().map(|place| match find(place) {
            Some(column) => Ok(((*place).to_owned(), column)),
            None => Err(RosterError::NoColumn((*place).to_owned())),
        });
        let is_own = |column: &usize| !REJECTED_HEADS.contains(&names[*column].as_str());
        Ok(Self {
            own: (0..names.len()).filter(is_own).collect(),
            number: number_column(&names).ok_or(RosterError::NoNumbers)?,
            userdata: find(USERDATA_HEAD),
            // Exact: a column `Area` more often holds a region than an area code.
            area: names.iter().position(|name| name == AREA_HEAD),
            places: places.collect::<Result<_, _>>()?,
            kept: Vec::new(),
            count: names.len(),
        })
    }

    /// Keeps the columns that have a name and no other use, up to the limit of variables.
    fn keep_others(&mut self, head: &Record) {
        let others = self.own.iter().filter(|column| self.role(**column) == ColumnRole::Ignored);
        let named = others.map(|column| (head.fields[*column].trim().to_owned(), *column));
        let usable = named.filter(|(name, _)| (1..=MAX_NAME_BYTES).contains(&name.len()));
        self.kept = usable.take(MAX_VARIABLES).collect();
    }

    /// Trailing empty fields are ignored.
    fn fits(&self, fields: &[String]) -> bool {
        fields.iter().skip(self.count).all(|field| field.trim().is_empty())
    }

    fn role(&self, column: usize) -> ColumnRole {
        if column == self.number {
            ColumnRole::Number
        } else if self.places.iter().chain(&self.kept).any(|(_, place)| *place == column) {
            ColumnRole::Content
        } else if self.userdata == Some(column) {
            ColumnRole::Userdata
        } else if self.area == Some(column) {
            ColumnRole::Area
        } else {
            ColumnRole::Ignored
        }
    }

    fn described(&self, head: &Record) -> Vec<Column> {
        let described = |column: &usize| Column {
            name: head.fields[*column].trim().to_owned(),
            role: self.role(*column),
        };
        self.own.iter().map(described).collect()
    }

    fn split_amounts<'a>(
        &self,
        text: &'a str,
        head: &'a Record,
        contents: &CampaignContents,
    ) -> Vec<SplitAmount<'a>> {
        let amounts = contents.amount_places();
        let spoken = self.places.iter().map(|(_, column)| *column);
        let used: Vec<usize> = spoken.chain([self.number]).chain(self.area).collect();
        let places = self.places.iter().filter(|(place, _)| amounts.contains(place.as_str()));
        // A flow can speak any column, so its amounts are recognised by their headers.
        let kept = self.kept.iter().filter(|(name, _)| names_amount(name));
        let watch = |(_, column): &(_, usize)| SplitAmount::new(text, &head.fields, *column, &used);
        places.chain(kept).map(watch).collect()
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
        let field = |column: usize| fields.get(column).map_or("", |field| unmarked(field).trim());
        let given = |column: Option<usize>| {
            column.map(field).filter(|text| !text.is_empty()).map(str::to_owned)
        };
        let number = phone_number(field(self.number)).map_err(|error| error.to_string())?;
        let mut variables: Variables = self
            .places
            .iter()
            .map(|(place, column)| (place.clone(), field(*column).to_owned()))
            .collect();
        if let Some((name, _)) = variables.iter().find(|(_, text)| text.is_empty()) {
            return Err(format!("{name}: the value is empty"));
        }
        for (name, column) in &self.kept {
            if field(*column).len() > MAX_VALUE_BYTES {
                return Err(format!("{name}: expected at most {MAX_VALUE_BYTES} bytes"));
            }
            variables.insert(name.clone(), field(*column).to_owned());
        }
        if holds_nul(fields) {
            return Err("a field contains NUL".to_owned());
        }
        let spec = contents.fill(&variables).map_err(|error| error.to_string())?;
        for (content, _) in &spec.contents {
            if let Content::Voice { name } = content
                && !has_media(name)
            {
                return Err(format!("the application's media library has no file {name:?}"));
            }
        }
        let echoed = given(self.userdata);
        if let Some(text) = &echoed {
            userdata(text)
                .map_err(|_| format!("userdata: expected at most {MAX_USERDATA_BYTES} bytes"))?;
        }
        let area = given(self.area);
        if let Some(area) = &area
            && !is_area(area)
        {
            return Err(format!("area: expected an area code such as 010 or 0571, found {area:?}"));
        }
        Ok(Entry { number, variables, userdata: echoed, area })
    }

    /// A record in the list's own columns.
    fn row(&self, fields: &[String]) -> String {
        if !self.fits(fields) {
            return self.misfit(&fields.join(","));
        }
        let field = |column: &usize| fields.get(*column).map_or("", |field| unmarked(field));
        written(self.own.iter().map(field))
    }

    /// A text that is no record of these columns.
    fn misfit(&self, text: &str) -> String {
        written(once(text).chain(repeat_n("", self.own.len().saturating_sub(1))))
    }
}

/// A record of CSV without its line's end, and without what PostgreSQL's texts have no place for.
fn written<'a>(fields: impl Iterator<Item = &'a str>) -> String {
    let mut text = String::new();
    push_record(&mut text, fields);
    text.truncate(text.len() - "\r\n".len());
    text.replace('\0', "\u{fffd}")
}

/// PostgreSQL's texts have no place for it.
fn holds_nul(fields: &[String]) -> bool {
    fields.iter().any(|field| field.contains('\0'))
}

fn is_area(text: &str) -> bool {
    let digits = text.bytes().all(|byte| byte.is_ascii_digit());
    digits && text.starts_with('0') && matches!(text.len(), 3 | 4)
}

/// Skips title rows up to the header. A row with a phone number is never a title. A bare column of
/// numbers gets a header made up for it, and the rows that were read on the way are given back.
fn header(
    records: impl Iterator<Item = Result<Record, CsvError>>,
) -> Result<(Record, Vec<Record>), RosterError> {
    let mut above: Vec<Record> = Vec::new();
    for record in records.take(MAX_TITLE_ROWS + 1) {
        let record = record?;
        let number = record.fields.iter().position(|field| is_number(field));
        if number.is_none() && number_column(&record.fields).is_some() {
            return Ok((record, Vec::new()));
        }
        above.push(record);
        let Some(column) = number else { continue };
        let cells = |row: &Record| row.fields.iter().filter(|cell| !cell.trim().is_empty()).count();
        if above.iter().any(|row| cells(row) > 1) {
            break;
        }
        // A mistyped number above the first valid one is a row, not a title.
        above.retain(|row| !is_title(&row.fields.concat()));
        let fields = repeat_n("", column).chain(["number"]).map(str::to_owned).collect();
        return Ok((Record { line: 0, fields }, above));
    }
    Err(if above.is_empty() { RosterError::Empty } else { RosterError::NoNumbers })
}

/// Words, with no more digits than a date has.
fn is_title(text: &str) -> bool {
    let has_words = text.contains(|c: char| c.is_alphabetic() && c != 'E');
    has_words && text.chars().filter(|c| c.is_numeric()).count() <= 8
}

/// Reads a list. `has_media` says whether the application's media library has a file; `limit` is for
/// rows of all kinds.
///
/// # Errors
/// [`RosterError`]: not even its rows can be told apart. What is wrong with one row only is in
/// [`Roster::rejected`].
pub fn read(
    text: &str,
    contents: &CampaignContents,
    has_media: impl Fn(&str) -> bool,
    limit: usize,
) -> Result<Roster, RosterError> {
    let is_blank = |record: &Record| record.fields.iter().all(|field| field.trim().is_empty());
    let records = Records::of(text);
    let may_split_amounts = records.may_split_amounts();
    let mut records = records.filter(|record| !record.as_ref().is_ok_and(is_blank));
    let (head, first_rows) = header(&mut records)?;
    // Contents whose places cannot be read were refused when the campaign was made.
    let mut columns = Columns::of(&head, &contents.places().unwrap_or_default())?;
    if contents.keeps_columns {
        columns.keep_others(&head);
    }
    let mut roster = Roster {
        head: columns.row(&head.fields),
        columns: columns.described(&head),
        ..Roster::default()
    };
    let amounts =
        if may_split_amounts { columns.split_amounts(text, &head, contents) } else { Vec::new() };
    let mut seen = HashSet::new();
    for (count, record) in first_rows.into_iter().map(Ok).chain(records).enumerate() {
        if count == limit {
            return Err(RosterError::TooLong { limit });
        }
        let record = match record {
            Ok(record) => record,
            Err(CsvError { line, problem, text }) => {
                let (reason, row) = (problem.to_string(), columns.misfit(&text));
                roster.rejected.push(RejectedRow { line, reason, row });
                continue;
            }
        };
        let split = amounts.iter().find_map(|amount| amount.problem(&record.fields));
        match split.map_or_else(|| columns.entry(&record, contents, &has_media), Err) {
            Ok(entry) if seen.insert(entry.number.stored()) => roster.entries.push(entry),
            Ok(_) => roster.duplicates += 1,
            Err(reason) => {
                let row = columns.row(&record.fields);
                roster.rejected.push(RejectedRow { line: record.line, reason, row });
            }
        }
    }
    Ok(roster)
}

#[cfg(test)]
mod tests;
