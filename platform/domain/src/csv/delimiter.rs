//! Detects what separates the cells of a number list.

use super::MAX_FIELDS;
use super::cells::{is_number, is_phone_header, number_column};

pub(super) const LINE_ENDS: [char; 2] = ['\r', '\n'];
/// In order of preference. The last two are typed with a Chinese input method.
pub(super) const DELIMITERS: [char; 6] = [',', '\t', ';', '|', '，', '；'];
/// The number of lines searched for the delimiter.
pub(super) const SAMPLE_LINES: usize = 50;
/// How much of each is searched. A whole list may be on one line.
const SAMPLE_CHARS: usize = 4_096;

/// Returns the delimiter of the header, or else the first that isolates a phone number.
pub(super) fn detect(text: &str) -> char {
    let lines = text.split(LINE_ENDS).filter(|line| !line.trim().is_empty());
    let lines: Vec<&str> = lines.take(SAMPLE_LINES).map(start).collect();
    let find = |delimiters: &[char], fits: fn(&[&str]) -> bool| {
        lines.iter().enumerate().find_map(|(index, line)| {
            let mut present = delimiters.iter().filter(|delimiter| line.contains(**delimiter));
            Some((index, *present.find(|delimiter| fits(&split_roughly(line, **delimiter)))?))
        })
    };
    let (ascii, full_width) = DELIMITERS.split_at(4);
    // Full-width punctuation also occurs in the title of a single column.
    let has_cells_below = |(index, _): &(usize, char)| {
        lines.get(index + 1).is_none_or(|next| next.contains(DELIMITERS))
    };
    find(ascii, is_header)
        .or_else(|| find(full_width, is_header).filter(has_cells_below))
        .or_else(|| find(ascii, has_number))
        .map_or(',', |(_, delimiter)| delimiter)
}

fn start(line: &str) -> &str {
    line.char_indices().nth(SAMPLE_CHARS).map_or(line, |(end, _)| &line[..end])
}

fn split_roughly(line: &str, delimiter: char) -> Vec<&str> {
    let cells = line.split([delimiter, ascii_form(delimiter)]).take(MAX_FIELDS);
    cells.map(|cell| cell.trim_matches('"')).collect()
}

fn has_number(cells: &[&str]) -> bool {
    cells.iter().any(|cell| is_number(cell))
}

fn is_header(cells: &[&str]) -> bool {
    let phone_headers = cells.iter().filter(|cell| is_phone_header(cell));
    let mut parts = cells.iter().flat_map(|cell| cell.split(DELIMITERS)).take(MAX_FIELDS);
    (number_column(cells).is_some() || phone_headers.count() > 1) && !parts.any(is_number)
}

pub(super) fn ascii_form(delimiter: char) -> char {
    match delimiter {
        '，' => ',',
        '；' => ';',
        ascii => ascii,
    }
}

/// Splits a line that was typed with a full-width delimiter. Typists mix both forms, but in such a
/// line an ASCII comma before three digits is a thousands separator. Returns `None` if the
/// full-width form separates nothing, or a quote is left open.
pub(super) fn split_full_width(line: &str, delimiter: char, max: usize) -> Option<Vec<String>> {
    let groups_digits = |at: usize| {
        let before = line[..at].bytes().rev().take_while(u8::is_ascii_digit).count();
        let after = line[at + 1..].bytes().take_while(u8::is_ascii_digit).count();
        delimiter == '，' && matches!(before, 1..=3) && after == 3
    };
    let unquote = |cell: &str| match cell.strip_prefix('"').and_then(|cell| cell.strip_suffix('"'))
    {
        Some(quoted) => quoted.replace("\"\"", "\""),
        None => cell.to_owned(),
    };
    let (mut cells, mut start, mut is_quoted, mut is_used) = (Vec::new(), 0, false, false);
    for (at, c) in line.char_indices() {
        is_quoted ^= c == '"' && line[start..].starts_with('"');
        let separates = c == delimiter || (c == ascii_form(delimiter) && !groups_digits(at));
        if separates && !is_quoted && cells.len() < max {
            cells.push(unquote(&line[start..at]));
            start = at + c.len_utf8();
            is_used |= c == delimiter;
        }
    }
    cells.push(unquote(&line[start..]));
    (is_used && !is_quoted).then_some(cells)
}
