//! Reads records with the `csv` crate, which accepts any quoting. Each record is checked against its
//! text, so that a stray quote cannot take in the rows after it.

use std::io::{Cursor, SeekFrom};

use csv::{ByteRecord, Position, Reader, ReaderBuilder};

use super::cells::{is_number, number_column};
use super::{CsvError, CsvProblem, MAX_FIELD_BYTES, MAX_FIELDS, Record, SHOWN_CHARS};

const LINE_ENDS: [char; 2] = ['\r', '\n'];
/// In order of preference.
const DELIMITERS: [char; 4] = [',', '\t', ';', '|'];
/// How many lines are searched for the delimiter.
const SAMPLE_LINES: usize = 50;
/// More digits than a date has.
const MIN_NUMBER_DIGITS: usize = 9;
/// The most fields of a record in [`Records::lenient`]: a whole batch on one line fits.
const MAX_LENIENT_FIELDS: usize = 200_000;

/// The records of a text, with any line ends. Empty lines are skipped.
#[derive(Debug)]
pub struct Records<'a> {
    reader: Reader<Cursor<&'a [u8]>>,
    record: ByteRecord,
    delimiter: char,
    rest: &'a str,
    line: u32,
    /// While more than this is left, a record is one line. Lines that a stray quote took in are
    /// read again this way, which keeps the cost linear.
    single_lines_above: usize,
    is_lenient: bool,
    is_delimiter_named: bool,
}

impl<'a> Records<'a> {
    /// Detects the delimiter: comma, tab, semicolon or bar.
    pub fn of(text: &'a str) -> Self {
        let text = text.trim_start_matches('\u{feff}');
        // Excel's way to name the delimiter.
        let named = DELIMITERS.into_iter().find_map(|delimiter| {
            Some((delimiter, text.strip_prefix("sep=")?.strip_prefix(delimiter)?))
        });
        let (delimiter, rest) = named.unwrap_or_else(|| (detect_delimiter(text), text));
        let mut builder = ReaderBuilder::new();
        builder.has_headers(false).flexible(true).delimiter(delimiter as u8).buffer_capacity(256);
        Self {
            reader: builder.from_reader(Cursor::new(&[][..])),
            record: ByteRecord::new(),
            delimiter,
            rest,
            line: 1,
            single_lines_above: usize::MAX,
            is_lenient: false,
            is_delimiter_named: named.is_some(),
        }
    }

    /// For lists whose cells need not line up: stray quotes are dropped, and long rows are read.
    #[must_use]
    pub(super) fn lenient(self) -> Self {
        Self { is_lenient: true, ..self }
    }

    /// Whether an unquoted thousands separator may have split a cell. A file that names its delimiter
    /// was written by a program, which quotes such cells.
    pub(crate) fn may_split_amounts(&self) -> bool {
        self.delimiter == ',' && !self.is_delimiter_named
    }

    fn advance(&mut self, bytes: usize) {
        let (passed, rest) = self.rest.split_at(bytes);
        let lines = passed.matches(LINE_ENDS).count() - passed.matches("\r\n").count();
        self.line = self.line.saturating_add(u32::try_from(lines).unwrap_or(u32::MAX));
        self.rest = rest;
    }

    /// The first record of `text`: its own text, without the line end, and its fields.
    fn parse(&mut self, text: &'a str) -> (&'a str, Result<Vec<String>, CsvProblem>) {
        *self.reader.get_mut() = Cursor::new(text.as_bytes());
        self.reader.seek_raw(SeekFrom::Start(0), Position::new()).expect("memory can be read");
        self.reader.read_byte_record(&mut self.record).expect("memory can be read");
        let raw = text[..self.reader.position().byte() as usize].trim_end_matches(LINE_ENDS);
        if self.record.len() > if self.is_lenient { MAX_LENIENT_FIELDS } else { MAX_FIELDS } {
            return (raw, Err(CsvProblem::ManyFields));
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
                    .ok_or(CsvProblem::TextBehindQuote)?
                    .strip_prefix('"')
                    .ok_or(CsvProblem::OpenQuote)?,
                None => rest.strip_prefix(field).ok_or(CsvProblem::TextBehindQuote)?,
            };
            rest = rest.strip_prefix(self.delimiter).unwrap_or(rest);
            if field.len() > MAX_FIELD_BYTES && !self.is_lenient {
                return Err(CsvProblem::LongField);
            }
        }
        if self.holds_several_rows(raw, fields.len()) { Err(CsvProblem::OpenQuote) } else { Ok(()) }
    }

    /// Two stray quotes, such as ditto marks, make valid CSV. They show in a later line that has as
    /// many cells as the first line or the record, and a phone number, valid or not, in the same one.
    fn holds_several_rows(&self, raw: &str, fields: usize) -> bool {
        let Some((first, others)) = raw.split_once(LINE_ENDS) else { return false };
        let resembles_number = |cell: &str| {
            let digits = cell.bytes().filter(u8::is_ascii_digit).count();
            is_number(cell) || (digits >= MIN_NUMBER_DIGITS && !cell.contains(char::is_alphabetic))
        };
        let numbers: Vec<bool> = first.split(self.delimiter).map(resembles_number).collect();
        others.split(LINE_ENDS).any(|line| {
            let cells = || line.split(self.delimiter);
            [numbers.len(), fields].contains(&cells().count())
                && cells().zip(&numbers).any(|(cell, above)| *above && resembles_number(cell))
        })
    }
}

impl Iterator for Records<'_> {
    type Item = Result<Record, CsvError>;

    fn next(&mut self) -> Option<Self::Item> {
        // Joined files have a byte order mark where each began.
        self.advance(self.rest.find(|c| !matches!(c, '\r' | '\n' | '\u{feff}'))?);
        let (line, rest) = (self.line, self.rest);
        let first_line = &rest[..rest.find(LINE_ENDS).unwrap_or(rest.len())];
        let (mut raw, mut fields) =
            self.parse(if rest.len() > self.single_lines_above { first_line } else { rest });
        if fields.is_err() {
            self.single_lines_above = self.single_lines_above.min(rest.len() - raw.len());
            (raw, fields) = self.parse(first_line);
        }
        self.advance(raw.len());
        Some(match fields {
            Ok(fields) => Ok(Record { line, fields }),
            Err(CsvProblem::OpenQuote | CsvProblem::TextBehindQuote) if self.is_lenient => {
                let fields = raw.splitn(MAX_LENIENT_FIELDS, self.delimiter);
                Ok(Record { line, fields: fields.map(|field| field.replace('"', " ")).collect() })
            }
            Err(problem) => {
                Err(CsvError { line, problem, text: raw.chars().take(SHOWN_CHARS).collect() })
            }
        })
    }
}

/// The first delimiter that sets a number header or a phone number apart.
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
