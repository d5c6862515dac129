//! Reads records with the `csv` crate, which accepts any quoting. Each record is checked against
//! its raw text, so that a stray quote cannot swallow the following rows.

use std::io::{Cursor, SeekFrom};

use csv::{ByteRecord, Position, Reader, ReaderBuilder};

use super::cells::is_number;
use super::delimiter::{self, DELIMITERS, LINE_ENDS};
use super::{CsvError, CsvProblem, MAX_ERROR_TEXT_CHARS, MAX_FIELD_BYTES, MAX_FIELDS, Record};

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
    /// Always ASCII.
    delimiter: char,
    /// The delimiter's full-width form, if the header has that.
    full_width: Option<char>,
    rest: &'a str,
    line: u32,
    /// While more than this many bytes remain, each record is a single line. Lines swallowed by a
    /// stray quote are reread this way, which keeps the cost linear.
    single_line_threshold: usize,
    is_lenient: bool,
    is_delimiter_declared: bool,
}

impl<'a> Records<'a> {
    /// Creates a reader and detects the delimiter: comma or semicolon in either width, tab or bar.
    pub fn new(text: &'a str) -> Self {
        Self::with_delimiter(text, delimiter::detect)
    }

    /// `choose` gives the delimiter of a text that declares none.
    pub(super) fn with_delimiter(text: &'a str, choose: impl FnOnce(&str) -> char) -> Self {
        let text = text.trim_start_matches('\u{feff}');
        // Excel's `sep=` line declares the delimiter.
        let declared = DELIMITERS.into_iter().find_map(|delimiter| {
            Some((delimiter, text.strip_prefix("sep=")?.strip_prefix(delimiter)?))
        });
        let (found, rest) = declared.unwrap_or_else(|| (choose(text), text));
        let delimiter = delimiter::ascii_form(found);
        let mut builder = ReaderBuilder::new();
        builder.has_headers(false).flexible(true).delimiter(delimiter as u8).buffer_capacity(256);
        Self {
            reader: builder.from_reader(Cursor::new(&[][..])),
            record: ByteRecord::new(),
            delimiter,
            full_width: (found != delimiter).then_some(found),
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

    fn max_fields(&self) -> usize {
        if self.is_lenient { MAX_LENIENT_FIELDS } else { MAX_FIELDS }
    }

    /// Parses a line that has the full-width delimiter, which the `csv` crate cannot use.
    fn parse_full_width(&self, line: &str) -> Option<Result<Vec<String>, CsvProblem>> {
        let fields = delimiter::split_full_width(line, self.full_width?, self.max_fields())?;
        Some(if fields.len() > self.max_fields() {
            Err(CsvProblem::TooManyFields)
        } else if !self.is_lenient && fields.iter().any(|field| field.len() > MAX_FIELD_BYTES) {
            Err(CsvProblem::FieldTooLong)
        } else {
            Ok(fields)
        })
    }

    /// Parses the next record, or only its first line if it is malformed.
    fn parse_next(&mut self) -> (&'a str, Result<Vec<String>, CsvProblem>) {
        let rest = self.rest;
        let first_line = &rest[..rest.find(LINE_ENDS).unwrap_or(rest.len())];
        if let Some(fields) = self.parse_full_width(first_line) {
            return (first_line, fields);
        }
        let (raw, fields) =
            self.parse(if rest.len() > self.single_line_threshold { first_line } else { rest });
        if fields.is_ok() {
            return (raw, fields);
        }
        self.single_line_threshold = self.single_line_threshold.min(rest.len() - raw.len());
        self.parse(first_line)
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
        if self.record.len() > self.max_fields() {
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
        let line = self.line;
        let (raw, fields) = self.parse_next();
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
