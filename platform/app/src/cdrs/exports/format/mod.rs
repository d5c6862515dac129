//! Export file formats, written to an append-only file. A writer's state is small and is stored
//! with each checkpoint, so a file can be resumed from there regardless of what was written after
//! it.

mod columns;
mod localised;
mod output_file;
mod workbook;
mod zip;

use std::io;

use columns::Layout;
pub(in crate::cdrs) use localised::charge_headers;
pub(super) use output_file::OutputFile;
use serde::{Deserialize, Serialize};
use workbook::{TimeFormat, Workbook};
use yunling_domain::records::cdr::CdrObject;
use yunling_domain::{Lang, csv};
use yunling_store::cdrs::exports::{BaseFormat, ExportFormat};

/// Makes spreadsheets read the file as UTF-8. Without it, Excel decodes Chinese with the wrong
/// encoding.
const BYTE_ORDER_MARK: &str = "\u{feff}";

/// Large enough for most records, so that a page's buffer is not reallocated.
const CSV_RECORD_BYTES: usize = 512;

/// The state of an export file that is being written.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum FormatWriter {
    /// CSV with one row per leg (RFC 4180).
    Csv,
    /// CSV with localised headers and values.
    LocalisedCsv(Lang),
    /// Either of the above, with the charge's columns.
    BilledCsv(Option<Lang>),
    /// One JSON object per line.
    Lines,
    /// An Excel workbook.
    Workbook(Workbook),
}

/// Records that are ready to be appended.
pub(super) enum EncodedPage {
    Text(String),
    /// For a workbook, whose encoding depends on what precedes them.
    Records(Vec<CdrObject>),
}

impl FormatWriter {
    /// Starts a file. Returns `None` for a format that has no file.
    ///
    /// # Errors
    /// The disk write fails.
    pub(super) fn begin(
        format: ExportFormat,
        is_billed: bool,
        out: &mut OutputFile,
    ) -> io::Result<Option<Self>> {
        let language = format.language();
        Ok(match format.base_format() {
            BaseFormat::Csv => {
                let mut header = BYTE_ORDER_MARK.to_owned();
                let layout = Layout::new(language, false).with_charges(is_billed);
                csv::push_record(&mut header, layout.headers);
                out.append(header.as_bytes())?;
                Some(match is_billed {
                    true => Self::BilledCsv(language),
                    false => language.map_or(Self::Csv, Self::LocalisedCsv),
                })
            }
            BaseFormat::Lines => Some(Self::Lines),
            BaseFormat::Workbook => {
                let time_format =
                    if format.has_date_cells() { TimeFormat::Dates } else { TimeFormat::Text };
                Some(Self::Workbook(Workbook::begin(
                    out,
                    time_format,
                    language,
                    format.is_per_conversation(),
                    is_billed,
                )?))
            }
            BaseFormat::Push => None,
        })
    }

    /// How many encoded pages each reading thread may queue.
    pub(super) const fn queued_pages(&self) -> usize {
        match self {
            // Enough to keep reading while a checkpoint is synced.
            Self::Csv | Self::LocalisedCsv(_) | Self::BilledCsv(_) | Self::Lines => 4,
            // Writing is the slowest step, so more would only take memory.
            Self::Workbook(_) => 1,
        }
    }

    /// Does the work that is independent of the file's state, so that it can run in parallel.
    pub(super) fn encode(&self, records: impl ExactSizeIterator<Item = CdrObject>) -> EncodedPage {
        let mut text = String::new();
        match self {
            Self::Csv => {
                text.reserve(records.len() * CSV_RECORD_BYTES);
                for record in records {
                    for row in columns::rows(&record) {
                        csv::push_record(&mut text, row);
                    }
                }
            }
            Self::BilledCsv(None) => {
                let layout = Layout::new(None, false).with_charges(true);
                for record in records {
                    layout.rows(&record).for_each(|row| csv::push_record(&mut text, row));
                }
            }
            Self::LocalisedCsv(language) | Self::BilledCsv(Some(language)) => {
                let is_billed = matches!(self, Self::BilledCsv(_));
                let layout = Layout::new(Some(*language), false).with_charges(is_billed);
                records.for_each(|record| push_localised(&mut text, &layout, &record));
            }
            Self::Lines => {
                for record in records {
                    text.push_str(&record.to_json());
                    text.push('\n');
                }
            }
            Self::Workbook(_) => return EncodedPage::Records(records.collect()),
        }
        EncodedPage::Text(text)
    }

    /// Appends the result of [`encode`](Self::encode).
    ///
    /// # Errors
    /// The disk write fails.
    pub(super) fn write(&mut self, out: &mut OutputFile, page: EncodedPage) -> io::Result<()> {
        match (self, page) {
            (Self::Workbook(workbook), EncodedPage::Records(records)) => {
                workbook.write(out, &records)
            }
            (
                Self::Csv | Self::LocalisedCsv(_) | Self::BilledCsv(_) | Self::Lines,
                EncodedPage::Text(text),
            ) => out.append(text.as_bytes()),
            _ => Err(io::Error::other("a page was encoded for another format")),
        }
    }

    /// Completes the file.
    ///
    /// # Errors
    /// The disk write fails.
    pub(super) fn finish(&mut self, out: &mut OutputFile) -> io::Result<()> {
        match self {
            Self::Csv | Self::LocalisedCsv(_) | Self::BilledCsv(_) | Self::Lines => Ok(()),
            Self::Workbook(workbook) => workbook.finish(out),
        }
    }
}

fn push_localised(text: &mut String, layout: &Layout, record: &CdrObject) {
    for row in layout.rows(record) {
        let cells = row.iter().enumerate().map(|(column, cell)| {
            let time = layout.is_time(column).then(|| columns::parse_time(cell)).flatten();
            time.map_or_else(|| (*cell).to_owned(), |time| time.to_string())
        });
        let cells: Vec<String> = cells.collect();
        csv::push_record(text, cells.iter().map(String::as_str));
    }
}

pub(super) const fn extension(format: ExportFormat) -> &'static str {
    match format.base_format() {
        BaseFormat::Csv | BaseFormat::Lines | BaseFormat::Workbook => format.public_name(),
        BaseFormat::Push => "none",
    }
}

pub(super) const fn media_type(format: ExportFormat) -> &'static str {
    match format.base_format() {
        BaseFormat::Csv => "text/csv; charset=utf-8; header=present",
        BaseFormat::Lines => "application/jsonl; charset=utf-8",
        BaseFormat::Workbook => "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
        BaseFormat::Push => "application/octet-stream",
    }
}

#[cfg(test)]
mod tests;
