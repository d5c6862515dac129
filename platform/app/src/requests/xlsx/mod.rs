//! Tables as Excel workbooks for people to read: localised headers, and typed cells that can be
//! summed and sorted. Text cells are never interpreted as formulas.

pub(crate) mod parts;

use std::io::{Cursor, Write as _};

use chrono::{DateTime, NaiveDate};
use chrono_tz::Tz;
use parts::{MAX_ROWS, Style, StyleSet};
use yunling_domain::billing::Money;
use yunling_domain::{Lang, Micros};
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

/// Rows are compressed in chunks of this size. The first chunk decides the column widths.
const CHUNK_BYTES: usize = 64 << 10;
const IN_MEMORY: &str = "an archive in memory can be written";
const FROZEN_HEADER: &str = "<sheetViews><sheetView workbookViewId=\"0\"><pane ySplit=\"1\" \
    topLeftCell=\"A2\" activePane=\"bottomLeft\" state=\"frozen\"/></sheetView></sheetViews>";

#[derive(Debug, Clone, Default, PartialEq)]
pub enum Cell {
    #[default]
    Empty,
    Text(String),
    Int(i64),
    Decimal(f64),
    /// Shown in yuan, with two to six decimals.
    Money(Money),
    /// A ratio from 0 to 1.
    Percent(f64),
    DurationMs(i64),
    /// Shown in the workbook's zone.
    Time(Micros),
    Date(NaiveDate),
}

macro_rules! cell_from {
    ($($source:ty => $variant:ident),*) => {$(
        impl From<$source> for Cell {
            fn from(value: $source) -> Self {
                Self::$variant(value.into())
            }
        }
    )*};
}
cell_from!(&str => Text, String => Text, i64 => Int, u32 => Int, Micros => Time, NaiveDate => Date);
cell_from!(Money => Money);

impl<T: Into<Cell>> From<Option<T>> for Cell {
    fn from(value: Option<T>) -> Self {
        value.map_or(Self::Empty, Into::into)
    }
}

/// A finished workbook.
#[derive(Debug, Clone)]
pub struct XlsxDocument {
    /// The file name, with its extension.
    pub name: String,
    pub bytes: Vec<u8>,
}

/// A workbook that is being written. Only its compressed form is kept in memory.
pub struct Spreadsheet {
    lang: Lang,
    zone: Tz,
    zip: Box<ZipWriter<Cursor<Vec<u8>>>>,
    names: Vec<String>,
    sheet: Sheet,
}

#[derive(Default)]
struct Sheet {
    title: String,
    headers: Vec<String>,
    columns: Vec<ColumnFormat>,
    /// Including the header.
    rows: u32,
    pending: String,
    is_started: bool,
}

#[derive(Clone, Default)]
struct ColumnFormat {
    width: usize,
    has_numbers: bool,
}

impl Spreadsheet {
    pub fn new(lang: Lang, zone: Tz) -> Self {
        let zip = Box::new(ZipWriter::new(Cursor::new(Vec::new())));
        Self { lang, zone, zip, names: Vec::new(), sheet: Sheet::default() }
    }

    /// Picks the text in the workbook's language.
    pub fn t<'a>(&self, zh: &'a str, en: &'a str) -> &'a str {
        match self.lang {
            Lang::Zh => zh,
            Lang::En => en,
        }
    }

    /// Starts a worksheet. Its title and headers are in Chinese and English.
    pub fn sheet(&mut self, title: (&str, &str), headers: &[(&str, &str)]) {
        // Excel allows 31 characters, and a continuation needs room for its number.
        let title = self.t(title.0, title.1).chars().filter(|ch| !"\\/?*[]:\"'".contains(*ch));
        let headers = headers.iter().map(|(zh, en)| self.t(zh, en).to_owned()).collect();
        self.begin_sheet(title.take(27).collect(), headers);
    }

    /// Appends a row. A full worksheet continues on a new one.
    pub fn row(&mut self, cells: impl IntoIterator<Item = Cell>) {
        if self.sheet.rows >= MAX_ROWS {
            self.begin_sheet(self.sheet.title.clone(), self.sheet.headers.clone());
        }
        self.push_row(&mut cells.into_iter(), Style::Text);
    }

    /// Completes the workbook. `name` has no extension.
    pub fn finish(mut self, name: &str) -> XlsxDocument {
        self.end_sheet();
        for (path, text) in parts::package_files(&self.names, Some(StyleSet::WithMoney)) {
            self.begin_entry(path, &text);
        }
        let name = name.replace(|ch: char| ch.is_control() || "\\/:*?\"<>|".contains(ch), "_");
        let bytes = self.zip.finish().expect(IN_MEMORY).into_inner();
        XlsxDocument { name: format!("{name}.xlsx"), bytes }
    }

    fn begin_sheet(&mut self, title: String, headers: Vec<String>) {
        self.end_sheet();
        self.names.push(match self.names.contains(&title) {
            true => format!("{title} {}", self.names.len() + 1),
            false => title.clone(),
        });
        let columns = vec![ColumnFormat::default(); headers.len().max(1)];
        self.sheet = Sheet { title, headers: headers.clone(), columns, ..Sheet::default() };
        self.push_row(&mut headers.into_iter().map(Cell::Text), Style::Header);
    }

    fn push_row(&mut self, cells: &mut dyn Iterator<Item = Cell>, text_style: Style) {
        let Sheet { columns, rows, pending, .. } = &mut self.sheet;
        pending.push_str("<row>");
        for (at, cell) in cells.enumerate() {
            let width = push_cell(pending, &cell, text_style, self.zone);
            if let Some(column) = columns.get_mut(at) {
                column.width = column.width.max(width);
                column.has_numbers |= !matches!(cell, Cell::Empty | Cell::Text(_));
            }
        }
        pending.push_str("</row>");
        *rows += 1;
        if pending.len() >= CHUNK_BYTES {
            self.flush(19);
        }
    }

    fn end_sheet(&mut self) {
        if self.sheet.rows > 0 {
            self.sheet.pending.push_str("</sheetData></worksheet>");
            self.flush(11);
        }
    }

    /// A number that is wider than its column is shown as ####, so `min_width` must leave room for
    /// any rows that follow.
    fn flush(&mut self, min_width: usize) {
        if !std::mem::replace(&mut self.sheet.is_started, true) {
            let mut start = format!("{}{FROZEN_HEADER}<cols>", parts::worksheet_start());
            for (n, column) in (1..).zip(&self.sheet.columns) {
                // What a user types into a text column keeps its leading zeros.
                let style = if column.has_numbers { Style::General } else { Style::Text };
                start.push_str(&format!(
                    "<col min=\"{n}\" max=\"{n}\" width=\"{}\" style=\"{}\" customWidth=\"1\"/>",
                    column.width.clamp(min_width, 60) + 2,
                    style as u8,
                ));
            }
            start.push_str("</cols><sheetData>");
            self.begin_entry(&format!("xl/worksheets/sheet{}.xml", self.names.len()), &start);
        }
        self.zip.write_all(self.sheet.pending.as_bytes()).expect(IN_MEMORY);
        self.sheet.pending.clear();
    }

    fn begin_entry(&mut self, path: &str, text: &str) {
        let options = SimpleFileOptions::default().compression_level(Some(3));
        self.zip.start_file(path, options).expect(IN_MEMORY);
        self.zip.write_all(text.as_bytes()).expect(IN_MEMORY);
    }
}

/// Appends a cell and returns its width in digits.
fn push_cell(to: &mut String, cell: &Cell, text_style: Style, zone: Tz) -> usize {
    let (style, value, width) = match cell {
        Cell::Text(text) if !text.is_empty() => {
            let style = text_style as u8;
            to.push_str(&format!(
                "<c s=\"{style}\" t=\"inlineStr\"><is><t xml:space=\"preserve\">"
            ));
            parts::push_text(to, text);
            to.push_str("</t></is></c>");
            return text.chars().map(|ch| if ch.is_ascii() { 1 } else { 2 }).sum();
        }
        Cell::Money(amount) => {
            let yuan = amount.to_string();
            parts::push_number(to, Style::Money, &yuan);
            return yuan.len();
        }
        Cell::Int(number) => (Style::General, *number as f64, 10),
        Cell::Decimal(number) if number.is_finite() => (Style::General, *number, 10),
        Cell::Percent(ratio) if ratio.is_finite() => (Style::Percent, *ratio, 6),
        Cell::DurationMs(ms) => (Style::Duration, (*ms).max(0) as f64 / 86_400_000.0, 11),
        Cell::Time(at) => {
            let time = DateTime::from_timestamp(at.second(), 0).unwrap_or_default();
            (Style::Time, parts::serial_date(time.with_timezone(&zone).naive_local()), 19)
        }
        Cell::Date(date) => (Style::Date, parts::serial_date((*date).into()), 10),
        Cell::Empty | Cell::Text(_) | Cell::Decimal(_) | Cell::Percent(_) => {
            to.push_str("<c/>");
            return 0;
        }
    };
    parts::push_number(to, style, value);
    width
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use calamine::{Data, Reader as _, Xlsx};

    use super::*;

    #[test]
    fn cells_keep_their_types_and_a_full_sheet_continues() {
        let mut book = Spreadsheet::new(Lang::Zh, chrono_tz::Asia::Shanghai);
        book.sheet(("汇总/<a>", "Totals"), &[("名称", "Name")]);
        book.row([
            "=1+1".into(),
            Cell::Int(7),
            Cell::Percent(0.25),
            Cell::Percent(f64::NAN),
            Cell::DurationMs(43_200_000),
            Micros(4 * 3_600_000_000).into(),
        ]);
        book.sheet.rows = MAX_ROWS;
        for _ in 0..3_000 {
            book.row(["0571".into()]);
        }
        let file = book.finish("a/\"b\"\n");
        assert_eq!(file.name, "a__b__.xlsx");

        let mut read = Xlsx::new(Cursor::new(file.bytes)).unwrap();
        let first = read.worksheet_range("汇总<a>").unwrap();
        let row = first.rows().nth(1).unwrap();
        let formula = Data::String("=1+1".to_owned());
        assert_eq!(row[..4], [formula, Data::Float(7.0), Data::Float(0.25), Data::Empty]);
        assert!(matches!(&row[4], Data::DateTime(d) if d.is_duration() && d.as_f64() == 0.5));
        assert!(matches!(&row[5], Data::DateTime(noon) if noon.as_f64() == 25_569.5));
        let second = read.worksheet_range("汇总<a> 2").unwrap();
        assert_eq!(second[(0, 0)].to_string(), "名称");
        assert_eq!(second[(3_000, 0)].to_string(), "0571");
    }
}
