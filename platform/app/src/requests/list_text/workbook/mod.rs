//! Converts an .xlsx workbook to CSV, one line per row, so that line numbers are row numbers. Cells
//! are read as Excel displays them.
//!
//! The XML is read directly, because calamine reports no hidden rows and parses every string and
//! style, used or not.

mod cells;
mod number_format;
mod package;
#[cfg(test)]
pub(super) mod tests;
mod worksheet;
mod xml;

use std::fmt::Display;

use yunling_domain::csv::{Sheet, push_record};

use self::cells::CellDecoder;
use self::package::Package;
use self::worksheet::{Position, Worksheet};

/// The XML of a workbook may be this many times its text limit.
const UNPACKED_FACTOR: u64 = 4;

/// How a number or a date is read if its format shows only part of it.
#[derive(Clone, Copy)]
pub(super) enum Precision {
    Displayed,
    Stored,
}

/// Returns the worksheets that have data, in order. `max_mib` limits the text of all together.
pub(super) fn read(
    file: &[u8],
    max_mib: usize,
    precision: Precision,
) -> Result<Vec<Sheet>, String> {
    let mut package = Package::open(file, max_mib as u64 * UNPACKED_FACTOR)?;
    let manifest = package.manifest()?;
    let (strings, styles) = (package.load(&manifest.strings)?, package.load(&manifest.styles)?);
    let mut decoder = CellDecoder::new(&strings, &styles, manifest.epoch, precision);
    let (mut sheets, mut remaining_bytes) = (Vec::new(), max_mib << 20);
    for entry in manifest.sheets {
        // Unknown until a formula gives 0, because finding out takes a second pass.
        let mut has_results = (!manifest.recalculates_on_load).then_some(true);
        let mut second_reader = package.clone();
        let mut worksheet = Worksheet::new(package.stream(&entry.path)?);
        let mut sheet = Sheet { name: entry.name, is_hidden: entry.is_hidden, ..Sheet::default() };
        let mut last = None;
        while let Some(mut cell) = worksheet.next_cell()? {
            if cell.is_zero_result() {
                let check = || is_calculated(&mut second_reader, &entry.path);
                if !*has_results.get_or_insert_with(check) {
                    cell.value = None;
                }
            }
            let Some(text) = decoder.decode(&cell)? else { continue };
            if Some(cell.position) <= last || !cell.position.is_in_range() {
                return Err(unreadable("a cell is out of order or out of range"));
            }
            let previous = last.replace(cell.position).unwrap_or(Position::FIRST);
            push_cell(&mut sheet.text, previous, cell.position, &text.displayed);
            push_cell(&mut sheet.plain, previous, cell.position, &text.plain);
            if cell.is_row_hidden && sheet.hidden_lines.last() != Some(&cell.position.row) {
                sheet.hidden_lines.push(cell.position.row);
            }
            if text_bytes(&sheet) > remaining_bytes {
                return Err(format!("the workbook has more than {max_mib} MiB of text"));
            }
        }
        remaining_bytes -= text_bytes(&sheet);
        if !sheet.text.is_empty() {
            sheets.push(sheet);
        }
    }
    Ok(sheets)
}

fn unreadable(error: impl Display) -> String {
    format!("not a readable .xlsx workbook ({error}): save it again as .xlsx or CSV")
}

/// XlsxWriter stores 0 for every formula, and leaves it to Excel to calculate them on loading.
fn is_calculated(package: &mut Package<'_>, path: &str) -> bool {
    package.stream(path).map(Worksheet::new).is_ok_and(|mut worksheet| {
        std::iter::from_fn(|| worksheet.next_cell().ok()?)
            .any(|cell| cell.is_formula && cell.value.is_some() && !cell.is_zero_result())
    })
}

fn text_bytes(sheet: &Sheet) -> usize {
    sheet.text.len().max(sheet.plain.len())
}

fn push_cell(csv: &mut String, previous: Position, position: Position, text: &str) {
    let from_column = if position.row == previous.row { previous.column } else { 1 };
    *csv += &"\n".repeat((position.row - previous.row) as usize);
    *csv += &",".repeat((position.column - from_column) as usize);
    push_record(csv, [text]);
    csv.truncate(csv.len() - "\r\n".len());
}
