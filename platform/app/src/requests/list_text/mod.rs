//! Opens an uploaded list, which is text or an .xlsx workbook. Every import starts here.

mod encoding;
#[cfg(test)]
mod properties;
mod workbook;

use std::sync::Arc;

use yunling_domain::campaign::{CampaignContents, Entry, NumberList, RowRules, read_number_list};
use yunling_domain::csv::{Column, ImportNotes, Resemblance, Sheet};
use yunling_domain::error_code::BAD_PARAMETER;

use self::workbook::Precision;
use super::multipart;
use crate::AppError;

/// A workbook can repeat a shared string in every cell, so its text has a limit of its own.
const MAX_TEXT_MIB: usize = 32;

/// An uploaded list.
#[derive(Debug, Clone)]
pub struct ListFile {
    /// The request's body.
    pub bytes: Arc<[u8]>,
    /// The `charset` of its Content-Type.
    pub charset: Option<String>,
}

impl From<&[u8]> for ListFile {
    fn from(bytes: &[u8]) -> Self {
        Self { bytes: bytes.into(), charset: None }
    }
}

impl From<Vec<u8>> for ListFile {
    fn from(bytes: Vec<u8>) -> Self {
        Self { bytes: bytes.into(), charset: None }
    }
}

impl ListFile {
    /// Returns the decoded text, or the workbook's sheet that most resembles the expected list.
    ///
    /// # Errors
    /// `BAD_PARAMETER` if the file is unreadable, or has two such sheets.
    pub(crate) fn open(
        &self,
        resemblance: fn(&Sheet) -> Resemblance,
    ) -> Result<(Sheet, ImportNotes), AppError> {
        self.open_within(MAX_TEXT_MIB, resemblance)
    }

    /// Like [`Self::open`], with another limit on a workbook's text.
    pub(crate) fn open_within(
        &self,
        max_mib: usize,
        resemblance: fn(&Sheet) -> Resemblance,
    ) -> Result<(Sheet, ImportNotes), AppError> {
        self.open_as(max_mib, Precision::Displayed, resemblance)
    }

    /// Like [`Self::open`], but a cell's format cannot round a number or hide part of a date.
    pub(crate) fn open_unrounded(
        &self,
        resemblance: fn(&Sheet) -> Resemblance,
    ) -> Result<(Sheet, ImportNotes), AppError> {
        self.open_as(MAX_TEXT_MIB, Precision::Stored, resemblance)
    }

    fn open_as(
        &self,
        max_mib: usize,
        precision: Precision,
        resemblance: fn(&Sheet) -> Resemblance,
    ) -> Result<(Sheet, ImportNotes), AppError> {
        let file = multipart::extract_file(&self.bytes)?;
        let mut notes = ImportNotes::default();
        let sheet = if file.starts_with(b"PK\x03\x04") {
            read_sheets(file, max_mib, precision)
                .and_then(|sheets| Sheet::choose(sheets, resemblance, &mut notes))
        } else if file.starts_with(b"\xd0\xcf\x11\xe0") {
            Err("this is an .xls or password-protected workbook: save it as .xlsx or CSV"
                .to_owned())
        } else {
            let text = encoding::decode(file, self.charset.as_deref(), &mut notes);
            text.and_then(text_sheet)
        };
        Ok((sheet.map_err(bad_file)?, notes))
    }

    /// Reads the file as numbers to call; see [`read_number_list`].
    pub(crate) fn number_list(
        &self,
        contents: &CampaignContents,
        rules: impl RowRules,
        limit: usize,
    ) -> Result<NumberList, AppError> {
        let (sheet, notes) = self.open(NumberList::resemblance)?;
        read_number_list(&sheet, notes, contents, rules, limit)
            .map_err(|error| bad_file(error.to_string()))
    }

    #[cfg(test)]
    pub(crate) fn text(&self) -> Result<String, AppError> {
        Ok(self.open(NumberList::resemblance)?.0.text)
    }
}

fn bad_file(problem: String) -> AppError {
    AppError::field(BAD_PARAMETER, "body", problem)
}

/// Rejects the HTML and XML tables that many programs export under the name .xls.
fn text_sheet(text: String) -> Result<Sheet, String> {
    const ROW_ENDS: [&str; 3] = ["</tr>", "</TR>", "</Row>"];
    if text.trim_start().starts_with('<') && ROW_ENDS.iter().any(|end| text.contains(end)) {
        return Err("the file is HTML or XML: open it in Excel or WPS and save it as .xlsx or CSV"
            .to_owned());
    }
    Ok(Sheet { text, ..Sheet::default() })
}

fn read_sheets(file: &[u8], max_mib: usize, precision: Precision) -> Result<Vec<Sheet>, String> {
    let mut sheets = workbook::read(file, max_mib, precision)?;
    // Declares the separator, so that the CSV reader need not detect it. The prefix adds no line,
    // so line numbers remain row numbers.
    let texts = sheets.iter_mut().flat_map(|sheet| [&mut sheet.text, &mut sheet.plain]);
    for text in texts.filter(|text| !text.is_empty()) {
        text.insert_str(0, "sep=,");
    }
    Ok(sheets)
}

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
    pub notes: ImportNotes,
}

impl ImportPreview {
    /// `texts` returns the values to show beside a number.
    pub(crate) fn from_number_list(
        list: NumberList,
        texts: impl Fn(&Entry) -> Vec<String>,
    ) -> Self {
        let row = |entry: &Entry| (entry.number.national().to_owned(), texts(entry));
        let reasons = list.rejected.iter().take(PREVIEW_REASONS);
        Self {
            rows: list.entries.iter().take(PREVIEW_ROWS).map(row).collect(),
            numbers: list.entries.len() as u64,
            duplicates: list.duplicates.into(),
            rejected: list.rejected.len() as u64,
            reasons: reasons.map(|row| (row.line, row.reason.clone())).collect(),
            columns: list.columns,
            notes: list.notes,
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn decodes_spreadsheet_encodings() {
        let text = "号码,金额\n";
        let utf16 = |bytes: fn(u16) -> [u8; 2]| -> Vec<u8> {
            "\u{feff}号码,金额\n".encode_utf16().flat_map(bytes).collect()
        };
        let cases = [
            ("UTF-8", text.as_bytes().to_vec()),
            ("UTF-8 with a BOM", format!("\u{feff}{text}").into_bytes()),
            ("GBK", b"\xba\xc5\xc2\xeb,\xbd\xf0\xb6\xee\n".to_vec()),
            ("UTF-16LE", utf16(u16::to_le_bytes)),
            ("UTF-16BE", utf16(u16::to_be_bytes)),
        ];
        for (name, file) in cases {
            assert_eq!(ListFile::from(file).text().unwrap(), text, "{name}");
        }
        // A four-byte character, which GBK lacks.
        assert_eq!(ListFile::from(&b"\x95\x32\x82\x36,1"[..]).text().unwrap(), "\u{20000},1");
    }

    #[test]
    fn a_declared_charset_counts_where_the_bytes_support_it() {
        let cases: [(&[u8], &str, &str); 5] = [
            (b"\xd0\xa1\xd0\xbb", "GBK", "小谢"),
            ("号码".as_bytes(), "GBK", "号码"),
            ("é".as_bytes(), "ISO-8859-1", "é"),
            (b"\xba\xc5\xc2\xeb", "utf-8", "号码"),
            (b"12", "utf-16", "12"),
        ];
        for (bytes, charset, text) in cases {
            let file = ListFile { bytes: bytes.into(), charset: Some(charset.to_owned()) };
            assert_eq!(file.text().unwrap(), text, "{charset}");
        }
    }

    #[test]
    fn an_html_table_is_rejected() {
        let text = |file: &str| ListFile::from(file.as_bytes()).text();
        let error = text("<TABLE>\n<TR><TD>\n13800100001\n</TD></TR></TABLE>\n").unwrap_err();
        assert!(format!("{error:?}").contains("HTML or XML"), "{error:?}");
        assert!(text("<名单>\n13800100001,<b>VIP</b>").is_ok());
    }

    #[test]
    fn undecodable_bytes_are_rejected() {
        let cases =
            [&b"number\n\xff\n"[..], b"number\n\xba", b"\xef\xbb\xbf\xba\xc5", b"\xff\xfea"];
        for file in cases {
            let error = ListFile::from(file).text().unwrap_err();
            assert_eq!((error.code, error.field.as_deref()), (BAD_PARAMETER, Some("body")));
        }
    }
}
