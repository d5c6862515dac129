//! Reads the named columns of a list whose rows are not phone numbers.

use super::cells::strip_decoration;
use super::delimiter::{DELIMITERS, SAMPLE_LINES};
use super::{Damage, ImportNotes, Records, Resemblance, Sheet, strip_text_marker};
use crate::numbers::{fold_to_ascii, is_invisible};

/// The rows below a header. Titles above it, blank rows and repeated headers are skipped.
#[derive(Debug)]
pub struct Table<'a, const N: usize> {
    records: Records<'a>,
    header: Vec<String>,
    positions: [Option<usize>; N],
}

impl<'a, const N: usize> Table<'a, N> {
    /// Finds the delimiter and the header, which must have the first `required` columns. Each
    /// column has its possible headers, best first, in lower case and without spaces.
    pub fn open(text: &'a str, columns: [&[&str]; N], required: usize) -> Option<Self> {
        let candidates = DELIMITERS.into_iter().filter_map(|delimiter| {
            let mut records = Records::with_delimiter(text, |_| delimiter);
            let (header, positions) =
                records.by_ref().take(SAMPLE_LINES).flatten().find_map(|record| {
                    let names: Vec<String> =
                        record.fields.iter().map(|cell| header_name(cell)).collect();
                    let positions = columns.map(|known| {
                        known.iter().find_map(|known| names.iter().position(|name| name == known))
                    });
                    let is_header = positions.iter().take(required).all(Option::is_some);
                    is_header.then_some((record.fields, positions))
                })?;
            Some(Self { records, header, positions })
        });
        candidates.min_by_key(|table| N - table.positions.iter().flatten().count())
    }

    /// Whether the sheet has such a table, and rows in it.
    pub fn resemblance(sheet: &'a Sheet, columns: [&[&str]; N], required: usize) -> Resemblance {
        match Self::open(&sheet.text, columns, required).map(|mut table| table.next()) {
            Some(Some(_)) => Resemblance::Strong,
            Some(None) => Resemblance::Weak,
            None => Resemblance::None,
        }
    }

    /// The headers of the columns that are not read.
    pub fn ignored(&self) -> Vec<String> {
        let unread =
            self.header.iter().enumerate().filter(|(at, _)| !self.positions.contains(&Some(*at)));
        unread.map(|(_, name)| trim(name).to_owned()).filter(|name| !name.is_empty()).collect()
    }

    /// The column's header as the file has it. Empty for a missing column.
    pub fn header(&self, column: usize) -> &str {
        self.positions.get(column).copied().flatten().map_or("", |at| trim(&self.header[at]))
    }

    /// Whether the file has this column.
    pub fn has(&self, column: usize) -> bool {
        self.positions.get(column).is_some_and(Option::is_some)
    }
}

impl<const N: usize> Iterator for Table<'_, N> {
    /// The line, and its cells or its problem. The cell of a missing column is empty.
    type Item = (u32, Result<[String; N], String>);

    fn next(&mut self) -> Option<Self::Item> {
        let may_shift = self.records.may_split_amounts();
        self.records.find_map(|record| match record {
            Err(error) => Some((error.line, Err(error.problem.to_string()))),
            Ok(record) if record.fields == self.header => None,
            Ok(record) if record.fields.iter().all(|cell| trim(cell).is_empty()) => None,
            // An unquoted comma has shifted the cells.
            Ok(record)
                if may_shift
                    && record
                        .fields
                        .iter()
                        .skip(self.header.len())
                        .any(|cell| !trim(cell).is_empty()) =>
            {
                let problem =
                    format!("expected {} fields, found {}", self.header.len(), record.fields.len());
                Some((record.line, Err(problem)))
            }
            Ok(record) => {
                let cell =
                    |position: Option<usize>| Some(trim(record.fields.get(position?)?).to_owned());
                let cells = self.positions.map(|at| cell(at).unwrap_or_default());
                // Each import has its own words for an empty cell.
                let damage = cells.iter().zip(self.positions).find_map(|(cell, at)| {
                    let damage = Damage::of(cell).filter(|damage| *damage != Damage::Null)?;
                    Some(format!("{}: {}", trim(&self.header[at?]), damage.describe(cell)))
                });
                Some((record.line, damage.map_or(Ok(cells), Err)))
            }
        })
    }
}

/// Converts full-width characters to ASCII and drops invisible ones.
pub fn fold(cell: &str) -> String {
    cell.chars().filter(|c| !is_invisible(*c)).map(fold_to_ascii).collect()
}

fn trim(cell: &str) -> &str {
    let is_blank = |c: char| c.is_whitespace() || is_invisible(c);
    strip_text_marker(cell.trim_matches(is_blank)).trim_matches(is_blank)
}

/// Reduces a header or a keyword to lower case, without spaces and decoration.
pub(super) fn header_name(cell: &str) -> String {
    let name = trim(cell).chars().map(fold_to_ascii);
    let name: String =
        name.filter(|c| !c.is_whitespace() && !matches!(c, '_' | '-' | '"')).collect();
    strip_decoration(&name.to_lowercase())
}

/// What an import made of a file's rows.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct RowCounts {
    /// Rows that repeat an earlier one.
    pub duplicates: u64,
    pub rejected: u64,
    /// The line and reason of the first 100 rejected rows.
    pub reasons: Vec<(u32, String)>,
    pub notes: ImportNotes,
}

impl RowCounts {
    pub fn reject(&mut self, line: u32, reason: String) {
        self.rejected += 1;
        if self.reasons.len() < 100 {
            self.reasons.push((line, reason));
        }
    }
}
