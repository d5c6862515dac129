//! Assigns roles to a list's columns, and reads a row by them.

use std::borrow::Cow;
use std::collections::{BTreeSet, HashSet};
use std::iter::{once, repeat_n};

use super::cells::{INCOMPLETE, MAX_STORED_COLUMNS};
use super::header::find_column;
use super::labels::reason_not_to_call;
use super::plain_values::PlainValues;
use super::{
    Cells, Entry, NumberListError, REJECTED_HEADERS, REJECTED_LABELS, RowRules, check_row,
};
use crate::Number;
use crate::campaign::split_amount::SplitAmountDetector;
use crate::campaign::{CampaignContents, Variables};
use crate::centre::reply::{MAX_NAME_BYTES, MAX_VALUE_BYTES, MAX_VARIABLES};
use crate::csv::{
    CellScan, Column, ColumnRole, Damage, Record, Sheet, is_number, is_phone_header, number_column,
    phone_number, push_record, quote, quote_all, strip_text_marker,
};
use crate::numbers::NumberError;
use crate::requests::parameter::{MAX_USERDATA_BYTES, validate_userdata};

/// The header of the column that callbacks echo.
const USERDATA_HEADER: &str = "userdata";
/// The header of the column with the callee's area code.
const AREA_HEADER: &str = "area";

/// The role of each column.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Columns {
    /// The trimmed headers, made distinct.
    names: Vec<String>,
    number: usize,
    userdata: Option<usize>,
    area: Option<usize>,
    /// Each placeholder's column.
    placeholders: Vec<(String, usize)>,
    /// Further columns that become variables. Their cells may be empty.
    extra: Vec<(String, usize)>,
    /// All columns except [`REJECTED_HEADERS`] and [`REJECTED_LABELS`].
    list_columns: Vec<usize>,
    /// The named columns that have no field of their own in an [`Entry`].
    stored: Vec<usize>,
}

impl Columns {
    /// Assigns roles by header name.
    pub(super) fn from_header(
        header: &Record,
        placeholders: &BTreeSet<&str>,
    ) -> Result<Self, NumberListError> {
        let names: Vec<String> = header.fields.iter().map(|name| name.trim().to_owned()).collect();
        let find = |wanted: &str| find_column(&names, wanted);
        let placeholders = placeholders.iter().map(|placeholder| match find(placeholder) {
            Some(column) => Ok(((*placeholder).to_owned(), column)),
            None => Err(missing_column(placeholder, &names)),
        });
        let is_list_column = |column: &usize| {
            let name = names[*column].as_str();
            !REJECTED_HEADERS.contains(&name)
                && REJECTED_LABELS.iter().all(|(zh, en)| name != *zh && name != *en)
        };
        let mut columns = Self {
            list_columns: (0..names.len()).filter(is_list_column).collect(),
            number: number_column(&names).ok_or(NumberListError::NoNumbers)?,
            // Undecorated, so that a column named `User Data` stays out of callbacks.
            userdata: find(USERDATA_HEADER)
                .filter(|column| names[*column].eq_ignore_ascii_case(USERDATA_HEADER)),
            // Case-sensitive, because a column named `Area` more often holds a region than an area
            // code.
            area: names.iter().position(|name| name == AREA_HEADER),
            placeholders: placeholders.collect::<Result<_, _>>()?,
            extra: Vec::new(),
            stored: Vec::new(),
            names: make_distinct(&names),
        };
        let mut used =
            columns.used().into_iter().chain(columns.userdata).map(|column| &names[column]);
        if let Some(name) = used.find(|name| names.iter().filter(|other| other == name).count() > 1)
        {
            return Err(NumberListError::DuplicateColumn(name.clone()));
        }
        let own = [Some(columns.number), columns.userdata, columns.area];
        let is_stored =
            |column: &usize| !own.contains(&Some(*column)) && !names[*column].is_empty();
        columns.stored = columns
            .list_columns
            .iter()
            .copied()
            .filter(is_stored)
            .take(MAX_STORED_COLUMNS)
            .collect();
        Ok(columns)
    }

    /// Turns the remaining named columns into variables, up to the variable limit.
    pub(super) fn include_extra_columns(&mut self) {
        let others =
            self.list_columns.iter().filter(|column| self.role(**column) == ColumnRole::Ignored);
        let named = others.map(|column| (self.names[*column].clone(), *column));
        let usable = named.filter(|(name, _)| (1..=MAX_NAME_BYTES).contains(&name.len()));
        self.extra = usable.take(MAX_VARIABLES).collect();
    }

    pub(super) fn stored_names(&self) -> Cells {
        self.stored.iter().map(|column| &self.names[*column]).collect()
    }

    /// From the column `split` on, cells are marked as incomplete, because a later message could
    /// speak them.
    fn stored_cells(&self, fields: &[String], split: Option<usize>) -> Cells {
        let value = |column: &usize| match cell(fields, *column) {
            value if !value.is_empty() && split.is_some_and(|split| split <= *column) => {
                Cow::Owned(format!("{value}{INCOMPLETE}"))
            }
            value => Cow::Borrowed(value),
        };
        self.stored.iter().map(value).collect()
    }

    /// Returns the columns whose values are validated.
    fn used(&self) -> Vec<usize> {
        let placeholder_columns = self.placeholders.iter().map(|(_, column)| *column);
        placeholder_columns.chain([self.number]).chain(self.area).collect()
    }

    /// Trailing empty fields are ignored.
    fn fits(&self, fields: &[String]) -> bool {
        fields.iter().skip(self.names.len()).all(|field| field.trim().is_empty())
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

    pub(super) fn describe(&self) -> Vec<Column> {
        let describe =
            |column: &usize| Column { name: self.names[*column].clone(), role: self.role(*column) };
        self.list_columns.iter().map(describe).collect()
    }

    pub(super) fn plain_values<'a>(
        &self,
        sheet: &'a Sheet,
        contents: &CampaignContents,
    ) -> PlainValues<'a> {
        PlainValues::new(sheet, contents, &self.placeholders, &self.extra)
    }

    pub(super) fn split_detector<'a>(
        &'a self,
        text: &'a str,
        amounts: &[usize],
    ) -> SplitAmountDetector<'a> {
        SplitAmountDetector::new(text, &self.names, self.used(), amounts)
    }

    /// Returns the columns that are spoken as money or a number.
    pub(super) fn amounts(&self, contents: &CampaignContents) -> Vec<usize> {
        let names = contents.amount_placeholders();
        let is_amount = |name: &str| {
            let in_yuan = format!("{{{name}}}元");
            names.contains(name)
                || contents.contents.iter().any(|item| item.content.contains(&in_yuan))
        };
        let amounts = self.placeholders.iter().filter(|(name, _)| is_amount(name));
        amounts.map(|(_, column)| *column).collect()
    }

    /// Whether the row is the header of a joined file, in which a column that is used has moved.
    pub(super) fn is_reordered_header(&self, fields: &[String]) -> bool {
        let has_moved = |column: usize| {
            let name = &self.names[column];
            cell(fields, column) != name && fields.iter().any(|field| field.trim() == name)
        };
        let variables = self.placeholders.iter().chain(&self.extra).map(|(_, column)| *column);
        // If the number has moved too, the rows below are rejected one by one.
        is_phone_header(cell(fields, self.number)) && variables.chain(self.userdata).any(has_moved)
    }

    /// Warns about an accepted row whose spoken amount may still have been split.
    pub(super) fn split_warning(
        &self,
        record: &Record,
        detector: &SplitAmountDetector<'_>,
    ) -> Option<String> {
        let mut variables = self.placeholders.iter().chain(&self.extra);
        let problem = variables.find_map(|(_, column)| detector.doubt(&record.fields, *column))?;
        Some(doubtful_values(record.line, &problem))
    }

    /// Warns about further columns of phone numbers, by their headers or by the first `rows`.
    pub(super) fn other_phones_warning(&self, rows: &[&Record]) -> Option<String> {
        let has_phones = |column: &usize| {
            let has_number = |row: &&Record| is_number(cell(&row.fields, *column));
            ![Some(self.number), self.userdata].contains(&Some(*column))
                && (is_phone_header(&self.names[*column]) || rows.iter().any(has_number))
        };
        let name = |column: usize| match self.names[column].as_str() {
            "" => format!("#{}", column + 1),
            name => name.to_owned(),
        };
        let others: Vec<String> =
            self.list_columns.iter().copied().filter(has_phones).map(name).collect();
        let (chosen, others) =
            (quote(&self.names[self.number]), quote_all(others.iter().map(String::as_str)));
        (!others.is_empty()).then(|| {
        format!(
            "the numbers in the column {chosen} are called, not those in {others}: to call another \
                 column, name it 号码 and rename or delete this one"
        )
    })
    }

    /// Warns about a damaged value in an accepted row that is passed on to a flow or a callback.
    pub(super) fn damage_warning(&self, Record { line, fields }: &Record) -> Option<String> {
        let passed_on = self.extra.iter().map(|(_, column)| *column).chain(self.userdata);
        let (_, problem) = self.damage(fields, passed_on).next()?;
        Some(doubtful_values(*line, &problem))
    }

    fn damage(
        &self,
        fields: &[String],
        columns: impl Iterator<Item = usize>,
    ) -> impl Iterator<Item = (Damage, String)> {
        columns.filter_map(|column| {
            let value = cell(fields, column);
            let damage = Damage::of(value)?;
            Some((damage, format!("{}: {}", self.names[column], damage.describe(value))))
        })
    }

    /// Checks the cells that may be spoken. A flow can speak any column, but programs write `null`
    /// in many that it does not.
    fn check_damage(&self, fields: &[String]) -> Result<(), String> {
        let spoken = self.damage(fields, self.placeholders.iter().map(|(_, column)| *column));
        let extra = self.damage(fields, self.extra.iter().map(|(_, column)| *column));
        let mut all = spoken.chain(extra.filter(|(damage, _)| *damage != Damage::Null));
        all.next().map_or(Ok(()), |(_, reason)| Err(reason))
    }

    fn read_number(&self, fields: &[String]) -> Result<Number, String> {
        if let Some(reason) = reason_not_to_call(&self.names, fields, self.number) {
            return Err(reason.to_owned());
        }
        let value = cell(fields, self.number);
        phone_number(value).map_err(|error| {
            let scan = CellScan::new(value);
            let hides_number = |field: &String| {
                field.contains(['，', '；']) && field.split(['，', '；']).any(is_number)
            };
            let lacks_cells = fields.len() < self.names.len() && scan.numbers.len() < 2;
            match Damage::of(value) {
                Some(Damage::Scientific) => error.to_string(),
                Some(damage) => damage.describe(value),
                None if lacks_cells && fields.iter().any(hides_number) => {
                    "the row is separated by Chinese punctuation: use the separator of the header"
                        .to_owned()
                }
                None if scan.numbers.len() > 1
                    || (scan.has_shorthand && error != NumberError::Extension) =>
                {
                    format!(
                        "{}: the cell has several numbers: write each in full, in a row of its own",
                        quote(value)
                    )
                }
                None => error.to_string(),
            }
        })
    }

    /// Reads a row, or returns the reason to reject it.
    pub(super) fn entry(
        &self,
        fields: &[String],
        detector: Option<&SplitAmountDetector<'_>>,
        contents: &CampaignContents,
        rules: &impl RowRules,
    ) -> Result<Entry, String> {
        let is_used = |column: usize| self.role(column) != ColumnRole::Ignored;
        // A split before the number would have moved it out of its column.
        let first = if is_number(cell(fields, self.number)) { self.number } else { 0 };
        let split = match detector.and_then(|detector| detector.find(fields, first)) {
            Some((column, reason)) if (column..self.names.len()).any(is_used) => {
                return Err(reason);
            }
            split => split.map(|(column, _)| column),
        };
        if !self.fits(fields) {
            return Err(format!("expected {} fields, found {}", self.names.len(), fields.len()));
        }
        let field = |column: usize| cell(fields, column);
        let non_empty = |column: Option<usize>| {
            column.map(field).filter(|text| !text.is_empty()).map(str::to_owned)
        };
        let number = self.read_number(fields)?;
        self.check_damage(fields)?;
        let mut variables: Variables = self
            .placeholders
            .iter()
            .map(|(placeholder, column)| (placeholder.clone(), field(*column).to_owned()))
            .collect();
        if contains_nul(fields) {
            return Err("a field contains NUL".to_owned());
        }
        check_row(contents, &variables, rules)?;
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
        Ok(Entry {
            number,
            variables,
            userdata: row_userdata,
            area,
            cells: self.stored_cells(fields, split),
        })
    }

    /// Formats a record with only the list's own columns.
    pub(super) fn row(&self, fields: &[String]) -> String {
        if !self.fits(fields) {
            return self.malformed_row(&fields.join(","));
        }
        let field =
            |column: &usize| fields.get(*column).map_or("", |field| strip_text_marker(field));
        to_csv_row(self.list_columns.iter().map(field))
    }

    /// Formats text that does not fit the columns as a row, with all of it in the first column.
    pub(super) fn malformed_row(&self, text: &str) -> String {
        to_csv_row(once(text).chain(repeat_n("", self.list_columns.len().saturating_sub(1))))
    }
}

fn cell(fields: &[String], column: usize) -> &str {
    fields.get(column).map_or("", |field| strip_text_marker(field).trim())
}

fn doubtful_values(line: u32, problem: &str) -> String {
    format!("doubtful values are imported as they are, first on line {line}: {problem}")
}

fn missing_column(placeholder: &str, names: &[String]) -> NumberListError {
    match names.iter().find(|name| name.split(['，', '；']).any(|part| part.trim() == placeholder))
    {
        Some(name) => NumberListError::JoinedColumns(name.clone()),
        None => NumberListError::NoColumn(placeholder.to_owned()),
    }
}

/// Numbers the repeats of a name, because stored columns and variables are found by name.
fn make_distinct(names: &[String]) -> Vec<String> {
    let mut taken: HashSet<String> = names.iter().cloned().collect();
    let distinct = |(column, name): (usize, &String)| {
        if name.is_empty() || !names[..column].contains(name) {
            return name.clone();
        }
        (2..)
            .map(|n| format!("{name}_{n}"))
            .find(|new| taken.insert(new.clone()))
            .unwrap_or_default()
    };
    names.iter().enumerate().map(distinct).collect()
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
