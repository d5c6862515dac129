//! The files of exports: pure formatting onto a file that only grows. What a format has to know of
//! what it wrote before is small and is kept with each checkpoint, so that a file can be gone on with
//! from there, whatever was written behind it.

mod columns;
mod localised;
mod out;
mod workbook;
mod zip;

pub(super) use out::Out;

use columns::Layout;
use serde::{Deserialize, Serialize};
use std::io;
use workbook::{Times, Workbook};
use yunling_domain::cdr::CdrObject;
use yunling_domain::{Lang, csv};
use yunling_store::exports::{ExportFormat, PlainFormat};

/// What makes spreadsheets read UTF-8: without it Excel takes Chinese for another encoding.
const BYTE_ORDER_MARK: &str = "\u{feff}";

/// Enough for most records, so that a page's text is not copied as it grows.
const CSV_RECORD_BYTES: usize = 512;

/// A file in the making.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Sheet {
    /// A table of legs, RFC 4180.
    Csv,
    /// The same table for people.
    LocalisedCsv(Lang),
    /// An object a line.
    Lines,
    /// A workbook, in worksheets of a table of legs each.
    Workbook(Workbook),
}

impl Sheet {
    /// Begins a file; nothing for a format that has none.
    ///
    /// # Errors
    /// The disk does not take it.
    pub(super) fn begin(format: ExportFormat, out: &mut Out) -> io::Result<Option<Self>> {
        let language = format.language();
        Ok(match format.plain() {
            PlainFormat::Csv => {
                let mut head = BYTE_ORDER_MARK.to_owned();
                csv::push_record(&mut head, Layout::of(language).headers);
                out.append(head.as_bytes())?;
                Some(language.map_or(Self::Csv, Self::LocalisedCsv))
            }
            PlainFormat::Lines => Some(Self::Lines),
            PlainFormat::Workbook => {
                let times = if format.has_date_cells() { Times::Dates } else { Times::Text };
                Some(Self::Workbook(Workbook::begin(out, times, language)?))
            }
            PlainFormat::Push => None,
        })
    }

    /// Appends records.
    ///
    /// # Errors
    /// The disk does not take them.
    pub(super) fn write(&mut self, out: &mut Out, records: &[CdrObject]) -> io::Result<()> {
        match self {
            Self::Csv => {
                let mut text = String::with_capacity(records.len() * CSV_RECORD_BYTES);
                for record in records {
                    for row in columns::rows(record) {
                        csv::push_record(&mut text, row);
                    }
                }
                out.append(text.as_bytes())
            }
            Self::LocalisedCsv(language) => {
                let (mut text, layout) = (String::new(), Layout::of(Some(*language)));
                for row in records.iter().flat_map(|record| layout.rows(record)) {
                    let cells = row.iter().enumerate().map(|(column, cell)| {
                        let time = layout.is_time(column).then(|| columns::time(cell)).flatten();
                        time.map_or_else(|| (*cell).to_owned(), |time| time.to_string())
                    });
                    let cells: Vec<String> = cells.collect();
                    csv::push_record(&mut text, cells.iter().map(String::as_str));
                }
                out.append(text.as_bytes())
            }
            Self::Lines => {
                let mut text = String::new();
                for record in records {
                    text.push_str(&record.to_json());
                    text.push('\n');
                }
                out.append(text.as_bytes())
            }
            Self::Workbook(workbook) => workbook.write(out, records),
        }
    }

    /// Completes the file.
    ///
    /// # Errors
    /// The disk does not take it.
    pub(super) fn end(&mut self, out: &mut Out) -> io::Result<()> {
        match self {
            Self::Csv | Self::LocalisedCsv(_) | Self::Lines => Ok(()),
            Self::Workbook(workbook) => workbook.end(out),
        }
    }
}

/// A file's ending.
pub(super) const fn extension(format: ExportFormat) -> &'static str {
    match format.plain() {
        PlainFormat::Csv | PlainFormat::Lines | PlainFormat::Workbook => format.public_name(),
        PlainFormat::Push => "none",
    }
}

/// A file's media type.
pub(super) const fn media_type(format: ExportFormat) -> &'static str {
    match format.plain() {
        PlainFormat::Csv => "text/csv; charset=utf-8; header=present",
        PlainFormat::Lines => "application/jsonl; charset=utf-8",
        PlainFormat::Workbook => {
            "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
        }
        PlainFormat::Push => "application/octet-stream",
    }
}

#[cfg(test)]
mod tests;
