//! Reads records with the `csv` crate, which accepts any quoting. Each record is checked against
//! its raw text, so that a stray quote cannot swallow the following rows.

use std::io::{Cursor, SeekFrom};

use csv::{ByteRecord, Position, Reader, ReaderBuilder};

use super::cells::{is_number, number_column};
use super::{CsvError, CsvProblem, MAX_ERROR_TEXT_CHARS, MAX_FIELD_BYTES, MAX_FIELDS, Record};

const LINE_ENDS: [char; 2] = ['\r', '\n'];
/// In order of preference.
pub(super) const DELIMITERS: [char; 4] = [',', '\t', ';', '|'];
/// The number of lines searched for the delimiter.
pub(super) const SAMPLE_LINES: usize = 50;
/// More digits than a date has.
const MIN_NUMBER_DIGITS: usize = 9;
/// The maximum number of fields per record with [`Records::lenient`]. A whole batch on one line
/// fits.
const MAX_LENIENT_FIELDS: usize = 200_000;

/// An iterator over the records of a text, with any line endings. Empty lines are skipped.
#[derive(Debug)]
pub struct Records<'a> {
    reader: Reader<Cursor<&'a [u8]>>,
    record: ByteRecord,
    delimiter: char,
    rest: &'a str,
    line: u32,
    /// While more than this many bytes remain, each record is a single line. Lines swallowed by a
    /// stray quote are reread this way, which keeps the cost linear.
    single_line_threshold: usize,
    is_lenient: bool,
    is_delimiter_declared: bool,
}

impl<'a> Records<'a> {
    /// Creates a reader and detects the delimiter: comma, tab, semicolon or bar.
    pub fn new(text: &'a str) -> Self {
        Self::with_delimiter(text, detect_delimiter)
    }

    /// `choose` gives the delimiter of a text that declares none.
    pub(super) fn with_delimiter(text: &'a str, choose: impl FnOnce(&str) -> char) -> Self {
        let text = text.trim_start_matches('\u{feff}');
        // Excel's `sep=` line declares the delimiter.
        let declared = DELIMITERS.into_iter().find_map(|delimiter| {
            Some((delimiter, text.strip_prefix("sep=")?.strip_prefix(delimiter)?))
        });
        let (delimiter, rest) = declared.unwrap_or_else(|| (choose(text), text));
        let mut builder = ReaderBuilder::new();
        builder.has_headers(false).flexible(true).delimiter(delimiter as u8).buffer_capacity(256);
        Self {
            reader: builder.from_reader(Cursor::new(&[][..])),
            record: ByteRecord::new(),
            delimiter,
            rest,
            line: 1,
            single_line_threshold: usize::MAX,
            is_lenient: false,
            is_delimiter_declared: declared.is_some(),
        }
    }

    /// Drops stray quotes and accepts long rows, for lists whose cells need not line up.
    #[must_use]
    pub(super) fn lenient(self) -> Self {
        Self { is_lenient: true, ..self }
    }

    /// Whether an unquoted thousands separator may have split a cell. A file that declares its
    /// delimiter was written by a program, which quotes such cells.
    pub(crate) fn may_split_amounts(&self) -> bool {
        self.delimiter == ',' && !self.is_delimiter_declared
    }

    fn advance(&mut self, bytes: usize) {
        let (consumed, rest) = self.rest.split_at(bytes);
        let lines = consumed.matches(LINE_ENDS).count() - consumed.matches("\r\n").count();
        self.line = self.line.saturating_add(u32::try_from(lines).unwrap_or(u32::MAX));
        self.rest = rest;
    }

    /// Parses the first record of `text`. Returns its raw text, without the line ending, and its
    /// fields.
    fn parse(&mut self, text: &'a str) -> (&'a str, Result<Vec<String>, CsvProblem>) {
        *self.reader.get_mut() = Cursor::new(text.as_bytes());
        self.reader
            .seek_raw(SeekFrom::Start(0), Position::new())
            .expect("reading from memory cannot fail");
        self.reader.read_byte_record(&mut self.record).expect("reading from memory cannot fail");
        let raw = text[..self.reader.position().byte() as usize].trim_end_matches(LINE_ENDS);
        if self.record.len() > if self.is_lenient { MAX_LENIENT_FIELDS } else { MAX_FIELDS } {
            return (raw, Err(CsvProblem::TooManyFields));
        }
        let fields: Vec<String> =
            self.record.iter().map(|field| String::from_utf8_lossy(field).into_owned()).collect();
        (raw, self.check(raw, &fields).map(|()| fields))
    }

    fn check(&self, raw: &str, fields: &[String]) -> Result<(), CsvProblem> {
        let mut rest = raw;
        for field in fields {
            rest = match rest.strip_prefix('"') {
                Some(quoted) => quoted
                    .strip_prefix(&field.replace('"', "\"\""))
                    .ok_or(CsvProblem::TextAfterQuote)?
                    .strip_prefix('"')
                    .ok_or(CsvProblem::UnclosedQuote)?,
                None => rest.strip_prefix(field).ok_or(CsvProblem::TextAfterQuote)?,
            };
            rest = rest.strip_prefix(self.delimiter).unwrap_or(rest);
            if field.len() > MAX_FIELD_BYTES && !self.is_lenient {
                return Err(CsvProblem::FieldTooLong);
            }
        }
        if self.spans_several_rows(raw, fields.len()) {
            Err(CsvProblem::UnclosedQuote)
        } else {
            Ok(())
        }
    }

    /// Detects rows merged by two stray quotes, such as ditto marks, which form valid CSV. The sign
    /// is a later line with as many cells as the first line or the record, and a phone number,
    /// valid or not, in the same column.
    fn spans_several_rows(&self, raw: &str, fields: usize) -> bool {
        let Some((first, others)) = raw.split_once(LINE_ENDS) else { return false };
        let resembles_number = |cell: &str| {
            let digits = cell.bytes().filter(u8::is_ascii_digit).count();
            is_number(cell) || (digits >= MIN_NUMBER_DIGITS && !cell.contains(char::is_alphabetic))
        };
        let numbers: Vec<bool> = first.split(self.delimiter).map(resembles_number).collect();
        others.split(LINE_ENDS).any(|line| {
            let cells = || line.split(self.delimiter);
            [numbers.len(), fields].contains(&cells().count())
                && cells()
                    .zip(&numbers)
                    .any(|(cell, is_number_column)| *is_number_column && resembles_number(cell))
        })
    }
}

impl Iterator for Records<'_> {
    type Item = Result<Record, CsvError>;

    fn next(&mut self) -> Option<Self::Item> {
        // Concatenated files have a byte order mark at the start of each.
        self.advance(self.rest.find(|c| !matches!(c, '\r' | '\n' | '\u{feff}'))?);
        let (line, rest) = (self.line, self.rest);
        let first_line = &rest[..rest.find(LINE_ENDS).unwrap_or(rest.len())];
        let (mut raw, mut fields) =
            self.parse(if rest.len() > self.single_line_threshold { first_line } else { rest });
        if fields.is_err() {
            self.single_line_threshold = self.single_line_threshold.min(rest.len() - raw.len());
            (raw, fields) = self.parse(first_line);
        }
        self.advance(raw.len());
        Some(match fields {
            Ok(fields) => Ok(Record { line, fields }),
            Err(CsvProblem::UnclosedQuote | CsvProblem::TextAfterQuote) if self.is_lenient => {
                let fields = raw.splitn(MAX_LENIENT_FIELDS, self.delimiter);
                Ok(Record { line, fields: fields.map(|field| field.replace('"', " ")).collect() })
            }
            Err(problem) => Err(CsvError {
                line,
                problem,
                text: raw.chars().take(MAX_ERROR_TEXT_CHARS).collect(),
            }),
        })
    }
}

/// Returns the first delimiter that isolates a number header or a phone number.
fn detect_delimiter(text: &str) -> char {
    let lines = text.split(LINE_ENDS).filter(|line| !line.is_empty());
    let found = lines.take(SAMPLE_LINES).find_map(|line| {
        DELIMITERS.into_iter().filter(|delimiter| line.contains(*delimiter)).find(|delimiter| {
            let mut cells = line.split(*delimiter).take(MAX_FIELDS);
            cells.any(|cell| is_number(cell) || number_column(&[cell.trim_matches('"')]).is_some())
        })
    });
    found.unwrap_or(',')
}
