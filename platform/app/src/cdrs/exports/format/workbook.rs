//! Excel workbooks (ECMA-376, Office Open XML). The table continues on a new worksheet when one is
//! full. Text cells are never interpreted as formulas.

use std::io;

use serde::{Deserialize, Serialize};
use yunling_domain::Lang;
use yunling_domain::records::cdr::CdrObject;

use super::OutputFile;
use super::columns::{self, Layout};
use super::zip::Zip;
use crate::requests::xlsx::parts::{self, MAX_ROWS, Style, StyleSet};

/// A worksheet is also full at this size, because a ZIP entry is limited to 4 GiB.
const MAX_BYTES: u32 = 3 << 30;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum TimeFormat {
    /// 14 digits, as in the API.
    #[default]
    Text,
    /// Date cells.
    Dates,
}

/// The state of a workbook that is being written.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(in crate::cdrs::exports) struct Workbook {
    zip: Zip,
    sheets: u32,
    /// Rows in the current worksheet, including the header.
    rows: u32,
    #[serde(default)]
    times: TimeFormat,
    #[serde(default)]
    language: Option<Lang>,
    #[serde(default)]
    per_conversation: bool,
    #[serde(default)]
    is_billed: bool,
}

impl Workbook {
    pub(super) fn begin(
        out: &mut OutputFile,
        times: TimeFormat,
        language: Option<Lang>,
        per_conversation: bool,
        is_billed: bool,
    ) -> io::Result<Self> {
        let zip = Zip::default();
        let mut workbook =
            Self { zip, sheets: 0, rows: 0, times, language, per_conversation, is_billed };
        workbook.begin_worksheet(out)?;
        Ok(workbook)
    }

    pub(super) fn write(&mut self, out: &mut OutputFile, records: &[CdrObject]) -> io::Result<()> {
        let (mut text, layout) = (String::new(), self.layout());
        let has_dates = self.times == TimeFormat::Dates;
        for row in records.iter().flat_map(|record| layout.rows(record)) {
            let is_full = self.rows >= MAX_ROWS
                || self.zip.uncompressed_size() as usize + text.len() >= MAX_BYTES as usize;
            if is_full {
                self.zip.write(out, text.as_bytes())?;
                text.clear();
                self.end_worksheet(out)?;
                self.begin_worksheet(out)?;
            }
            push_row(&mut text, &row, |n| layout.is_number(n), |n| has_dates && layout.is_time(n));
            self.rows += 1;
        }
        if text.is_empty() { Ok(()) } else { self.zip.write(out, text.as_bytes()) }
    }

    /// Ends the current worksheet and writes the package files that list all worksheets.
    pub(super) fn finish(&mut self, out: &mut OutputFile) -> io::Result<()> {
        self.end_worksheet(out)?;
        let names: Vec<String> = (1..=self.sheets).map(|n| format!("CDR {n}")).collect();
        let styles = (self.times == TimeFormat::Dates).then_some(StyleSet::Basic);
        for (name, text) in parts::package_files(&names, styles) {
            self.zip.begin_entry(out, name)?;
            self.zip.write(out, text.as_bytes())?;
            self.zip.end_entry(out)?;
        }
        self.zip.finish(out)
    }

    fn layout(&self) -> Layout {
        Layout::new(self.language, self.per_conversation).with_charges(self.is_billed)
    }

    fn begin_worksheet(&mut self, out: &mut OutputFile) -> io::Result<()> {
        self.sheets += 1;
        self.rows = 1;
        self.zip.begin_entry(out, &format!("xl/worksheets/sheet{}.xml", self.sheets))?;
        let mut text = parts::worksheet_start();
        let layout = self.layout();
        if self.times == TimeFormat::Dates {
            // A date in a column of the default width is shown as ####.
            text.push_str("<cols>");
            let is_wide = |n: &usize| self.language.is_some() || layout.is_time(n - 1);
            for n in (1..=layout.headers.len()).filter(is_wide) {
                text.push_str(&format!(
                    "<col min=\"{n}\" max=\"{n}\" width=\"20\" customWidth=\"1\"/>"
                ));
            }
            text.push_str("</cols>");
        }
        text.push_str("<sheetData>");
        push_row(&mut text, &layout.headers, |_| false, |_| false);
        self.zip.write(out, text.as_bytes())
    }

    fn end_worksheet(&mut self, out: &mut OutputFile) -> io::Result<()> {
        self.zip.write(out, b"</sheetData></worksheet>")?;
        self.zip.end_entry(out)
    }
}

fn push_row(
    to: &mut String,
    fields: &[&str],
    is_number: impl Fn(usize) -> bool,
    is_date: impl Fn(usize) -> bool,
) {
    to.push_str("<row>");
    for (column, field) in fields.iter().enumerate() {
        if field.is_empty() {
            to.push_str("<c/>");
        } else if is_date(column)
            && let Some(days) = serial_date(field)
        {
            parts::push_number(to, Style::Time, days);
        } else if is_number(column) && field.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'.'))
        {
            to.push_str("<c><v>");
            to.push_str(field);
            to.push_str("</v></c>");
        } else {
            to.push_str("<c t=\"inlineStr\"><is><t xml:space=\"preserve\">");
            parts::push_text(to, field);
            to.push_str("</t></is></c>");
        }
    }
    to.push_str("</row>");
}

/// Converts a 14-digit local time to a spreadsheet serial date, in days.
fn serial_date(stamp: &str) -> Option<f64> {
    columns::parse_time(stamp).map(parts::serial_date)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_digits_are_numbers() {
        let mut to = String::new();
        push_row(&mut to, &["7", "x", ""], |_| true, |_| false);
        let text = "<c t=\"inlineStr\"><is><t xml:space=\"preserve\">x</t></is></c>";
        assert_eq!(to, format!("<row><c><v>7</v></c>{text}<c/></row>"));
    }
}
