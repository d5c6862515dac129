//! Decodes an uploaded number list as spreadsheets save it: UTF-8, GB18030 (GBK, Excel's "CSV" on
//! Chinese Windows) or UTF-16. An .xlsx workbook is converted to CSV.

#[cfg(test)]
mod properties;
mod workbook;

use std::borrow::Cow;
use std::sync::Arc;

use encoding_rs::{Encoding, GB18030, UTF_8, UTF_16BE, UTF_16LE};
use yunling_domain::campaign::{Entry, NumberList};
use yunling_domain::csv::Column;
use yunling_domain::error_code::BAD_PARAMETER;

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
    /// Returns the decoded text; see [`decode`].
    pub(crate) fn text(&self) -> Result<Cow<'_, str>, AppError> {
        self.text_within(MAX_TEXT_MIB)
    }

    /// Like [`Self::text`], with another limit on a workbook's text.
    pub(crate) fn text_within(&self, max_mib: usize) -> Result<Cow<'_, str>, AppError> {
        let file = multipart::extract_file(&self.bytes)?;
        let declared = self.charset.as_deref().and_then(|charset| decode_declared(file, charset));
        declared.map_or_else(|| decode(file, max_mib), Ok)
    }
}

/// Short GBK text can also be valid UTF-8, and only the declared charset distinguishes them. HTTP
/// libraries also declare defaults such as ISO-8859-1, so a charset counts only if the bytes
/// support it.
fn decode_declared<'a>(file: &'a [u8], charset: &str) -> Option<Cow<'a, str>> {
    let encoding = Encoding::for_label(charset.as_bytes())?;
    let is_chinese = |text: &str| text.contains(|c| matches!(c, '\u{4e00}'..='\u{9fff}'));
    let is_doubtful = encoding.is_single_byte()
        || !encoding.is_ascii_compatible()
        || Encoding::for_bom(file).is_some()
        // Workbooks and UTF-16.
        || file.contains(&0)
        || str::from_utf8(file).is_ok_and(is_chinese);
    if is_doubtful {
        None
    } else {
        encoding.decode_without_bom_handling_and_without_replacement(file)
    }
}

/// Detects UTF-16 without a byte order mark, in which every digit has a zero byte.
fn detect_utf16(file: &[u8]) -> Option<&'static Encoding> {
    let start = &file[..file.len().min(4_096)];
    let zeros = |from| start.iter().skip(from).step_by(2).filter(|byte| **byte == 0).count();
    let (even, odd) = (zeros(0), zeros(1));
    (even.max(odd) > 4 + start.len() / 16).then_some(if odd > even { UTF_16LE } else { UTF_16BE })
}

/// Decodes a whole file, dropping any byte order mark. Other encodings than UTF-8 allocate up to
/// 1.5 times the file's size; the caller must bound the file.
///
/// # Errors
/// `BAD_PARAMETER` if the bytes are invalid in every supported encoding.
fn decode(file: &[u8], max_mib: usize) -> Result<Cow<'_, str>, AppError> {
    let invalid = |problem: &str| AppError::field(BAD_PARAMETER, "body", problem);
    if file.starts_with(b"PK\x03\x04") {
        let mut text = workbook::to_csv(file, max_mib).map_err(|problem| invalid(&problem))?;
        // Declares the separator, so that the CSV reader need not detect it. The prefix adds no
        // line, so line numbers remain row numbers.
        text.insert_str(0, "sep=,");
        return Ok(Cow::Owned(text));
    }
    if file.starts_with(b"\xd0\xcf\x11\xe0") {
        return Err(invalid(
            "this is an .xls or password-protected workbook: save it as .xlsx or CSV",
        ));
    }
    let text = match Encoding::for_bom(file).or_else(|| Some((detect_utf16(file)?, 0))) {
        Some((encoding, bom_bytes)) => {
            encoding.decode_without_bom_handling_and_without_replacement(&file[bom_bytes..])
        }
        // UTF-8 first: Chinese in UTF-8 is often valid GB18030 too, as different characters.
        None => UTF_8
            .decode_without_bom_handling_and_without_replacement(file)
            .or_else(|| GB18030.decode_without_bom_handling_and_without_replacement(file)),
    };
    text.ok_or_else(|| {
        let expected = "expected CSV in UTF-8 or GB18030 (GBK), found another encoding: save the file \
                        as CSV UTF-8";
        invalid(expected)
    })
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
            assert_eq!(decode(&file, MAX_TEXT_MIB).unwrap(), text, "{name}");
        }
        // A four-byte character, which GBK lacks.
        assert_eq!(decode(b"\x95\x32\x82\x36,1", MAX_TEXT_MIB).unwrap(), "\u{20000},1");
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
    fn undecodable_bytes_are_rejected() {
        let cases =
            [&b"number\n\xff\n"[..], b"number\n\xba", b"\xef\xbb\xbf\xba\xc5", b"\xff\xfea"];
        for file in cases {
            let error = decode(file, MAX_TEXT_MIB).unwrap_err();
            assert_eq!((error.code, error.field.as_deref()), (BAD_PARAMETER, Some("body")));
        }
    }
}
