//! A preview of a list import.

use yunling_domain::campaign::{Entry, Roster};
use yunling_domain::csv::Column;

/// How many accepted rows a preview shows.
pub(crate) const PREVIEW_ROWS: usize = 5;
/// How many rejected rows a preview shows.
pub(crate) const PREVIEW_REASONS: usize = 100;

/// A file as an import would read it. The target list is not consulted.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ImportPreview {
    /// The detected columns; none for a do-not-call file without a header.
    pub columns: Vec<Column>,
    /// The first numbers in national form, each with its spoken contents or its note.
    pub rows: Vec<(String, Vec<String>)>,
    /// Distinct valid numbers.
    pub numbers: u64,
    /// Numbers that the file repeats.
    pub duplicates: u64,
    /// Rejected rows.
    pub rejected: u64,
    /// The line and reason of the first rejected rows.
    pub reasons: Vec<(u32, String)>,
}

impl ImportPreview {
    /// `texts` returns the values to show beside a number.
    pub(crate) fn from_roster(roster: Roster, texts: impl Fn(&Entry) -> Vec<String>) -> Self {
        let row = |entry: &Entry| (entry.number.national().to_owned(), texts(entry));
        let reasons = roster.rejected.iter().take(PREVIEW_REASONS);
        Self {
            rows: roster.entries.iter().take(PREVIEW_ROWS).map(row).collect(),
            numbers: roster.entries.len() as u64,
            duplicates: roster.duplicates.into(),
            rejected: roster.rejected.len() as u64,
            reasons: reasons.map(|row| (row.line, row.reason.clone())).collect(),
            columns: roster.columns,
        }
    }
}
