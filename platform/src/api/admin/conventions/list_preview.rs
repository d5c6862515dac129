//! The preview of a number list, and what every import reports.

use poem_openapi::Object;
use yunling_app::requests::list_text::ImportPreview;
use yunling_domain::csv;

use crate::api::language::localized;

/// A file as an import would read it. Numbers that are already on the list count as `numbers`.
#[derive(Debug, Object)]
pub(crate) struct ListPreview {
    /// The detected columns. Empty for a do-not-call file without a header.
    columns: Vec<PreviewColumn>,
    /// The first 5 numbers.
    rows: Vec<PreviewRow>,
    /// Distinct valid numbers.
    numbers: u64,
    /// Numbers that the file repeats.
    duplicates: u64,
    /// Rejected rows.
    rejected: u64,
    /// The first 100 rejected rows.
    reasons: Vec<RejectedLine>,
    #[oai(flatten)]
    notes: ImportNotes,
    /// For a batch only: all valid numbers, separated by commas, to send as its `to`.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) to: Option<String>,
    /// For a campaign only: the columns that are stored and shown with the results.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) stored: Option<Vec<String>>,
}

/// A column of a file.
#[derive(Debug, Object)]
struct PreviewColumn {
    /// The column's header.
    name: String,
    /// `number`, `content`, `userdata`, `area`, `note`, `expiry` or `ignored`.
    role: String,
}

/// A number in a file.
#[derive(Debug, Object)]
struct PreviewRow {
    /// The number in national format.
    number: String,
    /// For a campaign, each content as it is spoken, or its audio file's name. For the do-not-call
    /// list, the note.
    texts: Vec<String>,
}

/// A rejected line.
#[derive(Debug, Object)]
pub(crate) struct RejectedLine {
    /// The line number, from 1.
    pub(crate) line: u32,
    pub(crate) reason: String,
}

impl RejectedLine {
    pub(crate) fn list(reasons: Vec<(u32, String)>) -> Vec<Self> {
        reasons.into_iter().map(|(line, reason)| Self { line, reason: localized(reason) }).collect()
    }
}

#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
pub(crate) struct ImportNotes {
    /// What to check in the file, such as a second phone column or a sheet that was not read.
    warnings: Option<Vec<String>>,
    /// Rows left out on purpose, which do not count as rejected: hidden rows, repeats of a number
    /// with different values, and titles with a number. At most 1,000 of each kind.
    skipped: Option<Vec<RejectedLine>>,
    /// The count of hidden or filtered rows that were skipped.
    hidden_rows: Option<u64>,
}

impl From<csv::ImportNotes> for ImportNotes {
    fn from(notes: csv::ImportNotes) -> Self {
        let warnings: Vec<String> = notes.warnings().iter().map(localized).collect();
        Self {
            warnings: (!warnings.is_empty()).then_some(warnings),
            hidden_rows: (notes.hidden_skipped > 0).then_some(notes.hidden_skipped),
            skipped: (!notes.skipped.is_empty()).then(|| RejectedLine::list(notes.skipped)),
        }
    }
}

impl From<ImportPreview> for ListPreview {
    fn from(preview: ImportPreview) -> Self {
        let ImportPreview { columns, rows, numbers, duplicates, rejected, reasons, notes } =
            preview;
        let columns = columns
            .into_iter()
            .map(|column| PreviewColumn { name: column.name, role: column.role.name().to_owned() });
        Self {
            columns: columns.collect(),
            rows: rows.into_iter().map(|(number, texts)| PreviewRow { number, texts }).collect(),
            numbers,
            duplicates,
            rejected,
            to: None,
            stored: None,
            reasons: RejectedLine::list(reasons),
            notes: notes.into(),
        }
    }
}
