//! Lists as delimited text. Every import shares the reader, the checks of cells and the report.

pub mod calendar;
mod cells;
mod damage;
mod delimiter;
pub mod do_not_call;
pub mod expiry;
pub mod mobile_areas;
mod notes;
mod records;
mod scan;
mod sheet;
mod table;

pub(crate) use cells::{
    contains_any, is_author_label, is_note_header, is_number, is_phone_header, number_column,
    strip_decoration,
};
pub use cells::{phone_number, strip_text_marker};
pub(crate) use damage::Damage;
pub use notes::ImportNotes;
pub(crate) use notes::{quote, quote_all};
pub use records::Records;
pub(crate) use scan::CellScan;
pub use sheet::{NO_RESULT, Resemblance, Sheet};
pub use table::{RowCounts, Table, fold};

/// How many rows above the header of a number list are skipped as titles.
pub(crate) const MAX_TITLE_ROWS: usize = 20;
pub const MAX_FIELD_BYTES: usize = 4 * 1_024;
/// The maximum number of fields in a record.
pub const MAX_FIELDS: usize = 100;
/// The maximum length of a malformed record's text in its error.
const MAX_ERROR_TEXT_CHARS: usize = 500;
/// The characters that start a spreadsheet formula.
const FORMULA_PREFIXES: [char; 6] = ['=', '+', '-', '@', '\t', '\r'];

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Record {
    /// The 1-based line on which the record starts.
    pub line: u32,
    /// The fields, unquoted.
    pub fields: Vec<String>,
}

/// A column named in the header row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Column {
    /// The header text.
    pub name: String,
    pub role: ColumnRole,
}

/// How an import uses a column.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ColumnRole {
    /// Phone numbers.
    Number,
    /// Fills a placeholder of a campaign's contents.
    Content,
    /// Echoed in callbacks.
    Userdata,
    /// The callee's area code.
    Area,
    /// The note of a do-not-call entry or a listed caller.
    Note,
    /// When a listed caller's entry ends.
    Expiry,
    /// Not used.
    Ignored,
}

impl ColumnRole {
    /// The name used in the API.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Number => "number",
            Self::Content => "content",
            Self::Userdata => "userdata",
            Self::Area => "area",
            Self::Note => "note",
            Self::Expiry => "expiry",
            Self::Ignored => "ignored",
        }
    }
}

/// A malformed record. This is a client error.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {problem}")]
pub struct CsvError {
    /// The 1-based line on which the record starts.
    pub line: u32,
    pub problem: CsvProblem,
    /// The raw record, truncated if it is long.
    pub text: String,
}

/// The reason that a record is malformed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum CsvProblem {
    /// A quoted field is never closed, or swallows the following rows.
    #[error("a quote is not closed")]
    UnclosedQuote,
    #[error("expected a comma after a closing quote")]
    TextAfterQuote,
    /// A field exceeds [`MAX_FIELD_BYTES`].
    #[error("a field is longer than {MAX_FIELD_BYTES} bytes")]
    FieldTooLong,
    /// The record exceeds [`MAX_FIELDS`].
    #[error("there are more than {MAX_FIELDS} fields")]
    TooManyFields,
}

/// Appends a record and its line ending. A field that a spreadsheet would treat as a formula is
/// prefixed with an apostrophe (OWASP, CSV injection), unless it is just a signed number.
pub fn push_record<'a>(out: &mut String, fields: impl IntoIterator<Item = &'a str>) {
    for (index, field) in fields.into_iter().enumerate() {
        if index > 0 {
            out.push(',');
        }
        push_field(out, field);
    }
    out.push_str("\r\n");
}

fn push_field(out: &mut String, field: &str) {
    let is_formula = field.starts_with(FORMULA_PREFIXES);
    let is_digit = |byte: &u8| byte.is_ascii_digit() || *byte == b'.';
    let is_number = || field.len() > 1 && field.as_bytes()[1..].iter().all(is_digit);
    let mark = if is_formula && !is_number() { "'" } else { "" };
    if field.bytes().any(|byte| matches!(byte, b',' | b'"' | b'\n' | b'\r')) {
        out.push('"');
        out.push_str(mark);
        out.push_str(&field.replace('"', "\"\""));
        out.push('"');
    } else {
        out.push_str(mark);
        out.push_str(field);
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn parses_spreadsheet_output() {
        // (text, records: line and fields)
        type Case = (&'static str, &'static [(u32, &'static [&'static str])]);
        let cases: [Case; 12] = [
            ("", &[]),
            ("\r\n\n", &[]),
            ("a,b\r\n1,2\r\n", &[(1, &["a", "b"]), (2, &["1", "2"])]),
            ("a,b\n1,2", &[(1, &["a", "b"]), (2, &["1", "2"])]),
            ("\u{feff}号码,金额\n\n1,\n", &[(1, &["号码", "金额"]), (3, &["1", ""])]),
            ("\"a,\"\"b\"\"\",\"x\ny\"\nz", &[(1, &["a,\"b\"", "x\ny"]), (3, &["z"])]),
            ("姓名\t手机\na,b\t1", &[(1, &["姓名", "手机"]), (2, &["a,b", "1"])]),
            ("13800100001;1,5", &[(1, &["13800100001", "1,5"])]),
            ("sep=;\na;b", &[(2, &["a", "b"])]),
            (",", &[(1, &["", ""])]),
            (" a , b ", &[(1, &[" a ", " b "])]),
            ("a\rb\n", &[(1, &["a"]), (2, &["b"])]),
        ];
        for (text, expected) in cases {
            let found: Vec<Record> = Records::new(text).map(Result::unwrap).collect();
            let expected: Vec<Record> = expected
                .iter()
                .map(|(line, fields)| Record {
                    line: *line,
                    fields: fields.iter().map(|field| (*field).to_owned()).collect(),
                })
                .collect();
            assert_eq!(found, expected, "{text:?}");
        }
    }

    #[test]
    fn a_malformed_record_does_not_affect_others() {
        let long = format!("a\n{}\nb", "x".repeat(MAX_FIELD_BYTES + 1));
        let many = format!("a\n{}\nb", ",".repeat(MAX_FIELDS));
        let (x, commas) = ("x".repeat(MAX_ERROR_TEXT_CHARS), ",".repeat(MAX_FIELDS));
        let cases = [
            ("a\n\"x\"y,1\r\nb", CsvProblem::TextAfterQuote, "\"x\"y,1"),
            (long.as_str(), CsvProblem::FieldTooLong, x.as_str()),
            (many.as_str(), CsvProblem::TooManyFields, commas.as_str()),
            ("a\n1,\"x\nb", CsvProblem::UnclosedQuote, "1,\"x"),
        ];
        for (file, problem, text) in cases {
            let found: Vec<_> = Records::new(file).collect();
            let error = CsvError { line: 2, problem, text: text.to_owned() };
            assert_eq!(found[1], Err(error), "{problem:?}");
            assert_eq!(found.len(), 3, "{problem:?}");
            assert_eq!(found[2].as_ref().unwrap().fields, ["b"], "{problem:?}");
        }
    }

    #[test]
    fn a_stray_quote_affects_only_its_own_line() {
        let cases: [(&str, &[Result<u32, u32>]); 6] = [
            ("a\n\"x\n\"y,1\nb", &[Ok(1), Err(2), Err(3), Ok(4)]),
            ("1,\"a\r\n2,b\r\n3,\"c\"\r\n4,d", &[Err(1), Ok(2), Ok(3), Ok(4)]),
            ("13800100001,\"\n13800100002,\"\n13800100003,a", &[Err(1), Err(2), Ok(3)]),
            ("1380010000,\"\n13800100002,\"", &[Err(1), Err(2)]),
            ("13800100001,\"1,000\",\"\n13800100002,8,\"", &[Err(1), Err(2)]),
            ("13800100001,\"two\nlines\"\n13800100003,a", &[Ok(1), Ok(3)]),
        ];
        for (file, expected) in cases {
            let lines =
                Records::new(file).map(|row| row.map(|row| row.line).map_err(|row| row.line));
            assert_eq!(lines.collect::<Vec<_>>(), expected, "{file:?}");
        }
    }

    #[test]
    fn formulas_are_escaped_on_write() {
        let mut text = String::new();
        let written = ["=1+1", "+8613800100001", "-5", "@a", "a\"b", "", "-", "'a"];
        push_record(&mut text, written);
        assert_eq!(text, "'=1+1,+8613800100001,-5,'@a,\"a\"\"b\",,'-,'a\r\n");
        let read = Records::new(&text).next().unwrap().unwrap();
        let fields: Vec<&str> = read.fields.iter().map(|field| strip_text_marker(field)).collect();
        assert_eq!(fields, written);
    }

    proptest! {
        #[test]
        fn written_records_round_trip(
            rows in prop::collection::vec(prop::collection::vec("[a-z,\"\\r\\n 号]{0,6}", 1..5), 1..5),
        ) {
            let mut text = String::new();
            for row in &rows {
                push_record(&mut text, row.iter().map(String::as_str));
            }
            let read: Vec<Vec<String>> =
                Records::new(&text).map(|record| record.unwrap().fields).collect();
            // A row of one empty field is an empty line, and a leading CR gets an apostrophe.
            let expected: Vec<Vec<String>> = rows
                .into_iter()
                .filter(|row| row.len() > 1 || !row[0].is_empty())
                .map(|row| row.into_iter().map(marked).collect())
                .collect();
            prop_assert_eq!(read, expected);
        }

        #[test]
        fn parsing_always_terminates(text in "[ab,\"\\r\\n]{0,40}") {
            prop_assert!(Records::new(&text).count() <= text.len());
        }
    }

    fn marked(field: String) -> String {
        if field.starts_with('\r') { format!("'{field}") } else { field }
    }
}
