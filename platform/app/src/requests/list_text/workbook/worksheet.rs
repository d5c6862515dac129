//! Streams the cells of a worksheet as they are stored.

use std::io::BufRead;

use quick_xml::Reader;
use quick_xml::events::Event;

use super::unreadable;
use super::xml::{self, attributes, is_true};

/// Excel's own limits.
const MAX_ROWS: u32 = 1 << 20;
const MAX_COLUMNS: u32 = 1 << 14;
/// A lower row has less than a pixel.
const MIN_VISIBLE_POINTS: f64 = 0.75;

/// Counted from 1.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub(super) struct Position {
    pub(super) row: u32,
    pub(super) column: u32,
}

impl Position {
    pub(super) const FIRST: Self = Self { row: 1, column: 1 };

    /// Parses a reference such as `AB12`. An invalid one is out of range.
    fn parse(reference: &str) -> Self {
        let letters = reference.bytes().take(3).take_while(u8::is_ascii_alphabetic).count();
        let (column, row) = reference.split_at(letters);
        let add = |sum, letter: u8| sum * 26 + u32::from(letter.to_ascii_uppercase() - b'A') + 1;
        Self { row: row.parse().unwrap_or(0), column: column.bytes().fold(0, add) }
    }

    pub(super) fn is_in_range(self) -> bool {
        (1..=MAX_ROWS).contains(&self.row) && (1..=MAX_COLUMNS).contains(&self.column)
    }
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum CellType {
    Number,
    SharedString,
    Text,
    Boolean,
    Error,
    IsoDate,
}

impl CellType {
    fn parse(attribute: &str) -> Self {
        match attribute {
            "s" => Self::SharedString,
            "str" | "inlineStr" => Self::Text,
            "b" => Self::Boolean,
            "e" => Self::Error,
            "d" => Self::IsoDate,
            _ => Self::Number,
        }
    }
}

pub(super) struct Cell {
    pub(super) position: Position,
    pub(super) is_row_hidden: bool,
    pub(super) kind: CellType,
    pub(super) style: usize,
    pub(super) is_formula: bool,
    /// Only a text can be empty.
    pub(super) value: Option<String>,
}

impl Cell {
    pub(super) fn is_zero_result(&self) -> bool {
        self.is_formula && self.kind == CellType::Number && self.value.as_deref() == Some("0")
    }
}

pub(super) struct Worksheet<R> {
    reader: Reader<R>,
    buffer: Vec<u8>,
    /// A row or cell without a reference follows the previous one.
    position: Position,
    is_row_hidden: bool,
}

impl<R: BufRead> Worksheet<R> {
    pub(super) fn new(xml: R) -> Self {
        let position = Position { row: 0, column: 0 };
        Self { reader: xml::reader(xml), buffer: Vec::new(), position, is_row_hidden: false }
    }

    pub(super) fn next_cell(&mut self) -> Result<Option<Cell>, String> {
        loop {
            self.buffer.clear();
            match self.reader.read_event_into(&mut self.buffer).map_err(unreadable)? {
                Event::Start(tag) if tag.local_name().into_inner() == "c" => {
                    let [reference, kind, style] = attributes(&tag, ["r", "t", "s"]);
                    match &*reference {
                        "" => self.position.column += 1,
                        reference => self.position = Position::parse(reference),
                    }
                    let (kind, style) = (CellType::parse(&kind), style.parse().unwrap_or(0));
                    return self.read_cell(kind, style).map(Some);
                }
                Event::Start(tag) if tag.local_name().into_inner() == "row" => {
                    let [row, hidden, height] = attributes(&tag, ["r", "hidden", "ht"]);
                    let row = row.parse().unwrap_or(self.position.row.saturating_add(1));
                    self.position = Position { row, column: 0 };
                    self.is_row_hidden = is_true(&hidden)
                        || height.parse().is_ok_and(|ht| (0.0..MIN_VISIBLE_POINTS).contains(&ht));
                }
                Event::End(tag)
                    if matches!(tag.local_name().into_inner(), "sheetData" | "worksheet") =>
                {
                    return Ok(None);
                }
                Event::Eof => return Err(xml::incomplete()),
                _ => {}
            }
        }
    }

    fn read_cell(&mut self, kind: CellType, style: usize) -> Result<Cell, String> {
        let content = xml::read_content(&mut self.reader, &mut self.buffer, "c")?;
        Ok(Cell {
            position: self.position,
            is_row_hidden: self.is_row_hidden,
            kind,
            style,
            is_formula: content.has_formula,
            value: content.text.filter(|text| kind == CellType::Text || !text.trim().is_empty()),
        })
    }
}
