//! Lists of numbers as delimited text. Campaign and do-not-call uploads share the reader.

mod cells;
pub mod do_not_call;
mod records;

pub use cells::unmarked;
pub(crate) use cells::{is_note_header, is_number, number_column, phone_number};
pub use records::Records;

/// The longest field that is read, bytes.
pub const MAX_FIELD_BYTES: usize = 4 * 1_024;
/// The most fields of a record.
pub const MAX_FIELDS: usize = 100;
/// As much of a record that cannot be read as is given back, characters.
const SHOWN_CHARS: usize = 500;
/// What a formula begins with.
const FORMULA: [char; 6] = ['=', '+', '-', '@', '\t', '\r'];

/// One record of a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Record {
    /// The line of the file in which it begins, from 1.
    pub line: u32,
    /// Its fields, without their quotes.
    pub fields: Vec<String>,
}

/// A column that a header names.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Column {
    /// Its header.
    pub name: String,
    /// What an import does with it.
    pub role: ColumnRole,
}

/// What an import does with a column.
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
    /// The note of a do-not-call entry.
    Note,
    /// Not used.
    Ignored,
}

impl ColumnRole {
    /// Its name in the API.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Number => "number",
            Self::Content => "content",
            Self::Userdata => "userdata",
            Self::Area => "area",
            Self::Note => "note",
            Self::Ignored => "ignored",
        }
    }
}

/// A record that cannot be read: fault of the client.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {problem}")]
pub struct CsvError {
    /// The line in which the record begins, from 1.
    pub line: u32,
    /// What is wrong with it.
    pub problem: CsvProblem,
    /// The record as it stands in the file; the beginning of a long one.
    pub text: String,
}

/// What is wrong with a record.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum CsvProblem {
    /// A quoted field does not end, or takes in the rows after it.
    #[error("a quote is not closed")]
    OpenQuote,
    /// There is text behind a quoted field.
    #[error("expected a comma after a closing quote")]
    TextBehindQuote,
    /// [`MAX_FIELD_BYTES`]
    #[error("a field is longer than {MAX_FIELD_BYTES} bytes")]
    LongField,
    /// [`MAX_FIELDS`]
    #[error("there are more than {MAX_FIELDS} fields")]
    ManyFields,
}

/// Appends a record with its line's end. A field that a spreadsheet would take for a formula is given
/// an apostrophe in front (OWASP, CSV injection), but for what only is a number with its sign.
pub fn push_record<'a>(to: &mut String, fields: impl IntoIterator<Item = &'a str>) {
    for (index, field) in fields.into_iter().enumerate() {
        if index > 0 {
            to.push(',');
        }
        push_field(to, field);
    }
    to.push_str("\r\n");
}

fn push_field(to: &mut String, field: &str) {
    let formula = field.starts_with(FORMULA);
    let is_digit = |byte: &u8| byte.is_ascii_digit() || *byte == b'.';
    let is_number = || field.len() > 1 && field.as_bytes()[1..].iter().all(is_digit);
    let mark = if formula && !is_number() { "'" } else { "" };
    if field.bytes().any(|byte| matches!(byte, b',' | b'"' | b'\n' | b'\r')) {
        to.push('"');
        to.push_str(mark);
        to.push_str(&field.replace('"', "\"\""));
        to.push('"');
    } else {
        to.push_str(mark);
        to.push_str(field);
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn records_are_read_as_spreadsheets_write_them() {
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
            let found: Vec<Record> = Records::of(text).map(Result::unwrap).collect();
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
    fn a_record_that_cannot_be_read_costs_no_other() {
        let long = format!("a\n{}\nb", "x".repeat(MAX_FIELD_BYTES + 1));
        let many = format!("a\n{}\nb", ",".repeat(MAX_FIELDS));
        let (x, commas) = ("x".repeat(SHOWN_CHARS), ",".repeat(MAX_FIELDS));
        let cases = [
            ("a\n\"x\"y,1\r\nb", CsvProblem::TextBehindQuote, "\"x\"y,1"),
            (long.as_str(), CsvProblem::LongField, x.as_str()),
            (many.as_str(), CsvProblem::ManyFields, commas.as_str()),
            ("a\n1,\"x\nb", CsvProblem::OpenQuote, "1,\"x"),
        ];
        for (file, problem, text) in cases {
            let found: Vec<_> = Records::of(file).collect();
            let error = CsvError { line: 2, problem, text: text.to_owned() };
            assert_eq!(found[1], Err(error), "{problem:?}");
            assert_eq!(found.len(), 3, "{problem:?}");
            assert_eq!(found[2].as_ref().unwrap().fields, ["b"], "{problem:?}");
        }
    }

    #[test]
    fn a_stray_quote_costs_only_its_own_line() {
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
                Records::of(file).map(|row| row.map(|row| row.line).map_err(|row| row.line));
            assert_eq!(lines.collect::<Vec<_>>(), expected, "{file:?}");
        }
    }

    #[test]
    fn nothing_that_is_written_is_a_formula() {
        let mut text = String::new();
        let written = ["=1+1", "+8613800100001", "-5", "@a", "a\"b", "", "-", "'a"];
        push_record(&mut text, written);
        assert_eq!(text, "'=1+1,+8613800100001,-5,'@a,\"a\"\"b\",,'-,'a\r\n");
        let read = Records::of(&text).next().unwrap().unwrap();
        let fields: Vec<&str> = read.fields.iter().map(|field| unmarked(field)).collect();
        assert_eq!(fields, written);
    }

    proptest! {
        #[test]
        fn what_is_written_is_read_again(
            rows in prop::collection::vec(prop::collection::vec("[a-z,\"\\r\\n 号]{0,6}", 1..5), 1..5),
        ) {
            let mut text = String::new();
            for row in &rows {
                push_record(&mut text, row.iter().map(String::as_str));
            }
            let read: Vec<Vec<String>> =
                Records::of(&text).map(|record| record.unwrap().fields).collect();
            // A row of one empty field is an empty line, and a leading CR is marked.
            let expected: Vec<Vec<String>> = rows
                .into_iter()
                .filter(|row| row.len() > 1 || !row[0].is_empty())
                .map(|row| row.into_iter().map(marked).collect())
                .collect();
            prop_assert_eq!(read, expected);
        }

        #[test]
        fn any_text_comes_to_an_end(text in "[ab,\"\\r\\n]{0,40}") {
            prop_assert!(Records::of(&text).count() <= text.len());
        }
    }

    fn marked(field: String) -> String {
        if field.starts_with('\r') { format!("'{field}") } else { field }
    }
}
