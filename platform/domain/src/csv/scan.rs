//! Finds the phone numbers in a cell of free text.

use std::ops::Range;

use super::fold;
use crate::numbers::{NumberError, is_scientific};
use crate::{Number, NumberClass};

/// The maximum number of space-separated groups in one number, as in `+86 138 0010 0001`.
const MAX_GROUPS: usize = 4;
const RANGE_SIGNS: [&str; 10] = ["~", "〜", "-", "--", "至", "到", "…", "……", "...", "to"];
/// What joins a number to the last digits of another, as in `01080001021/22`.
const LIST_SIGNS: [&str; 13] =
    ["/", "\\", "、", "&", "+", "或", "或者", "和", "及", "与", "尾号", "or", "and"];

#[derive(Default)]
pub(crate) struct CellScan {
    pub(crate) numbers: Vec<Number>,
    /// What looks like a phone number but is invalid.
    pub(super) invalid: Vec<String>,
    /// Whether a range, or digits after a number, stand for further numbers.
    pub(crate) has_shorthand: bool,
    /// The text around the numbers.
    pub(super) text: String,
}

impl CellScan {
    pub(crate) fn new(cell: &str) -> Self {
        let mut scan = Self::default();
        scan.invalid.extend(is_scientific(cell).then(|| cell.to_owned()));
        let cell = fold(cell).replace('+', " +").replace("( +", " (+");
        let mut spans = Vec::new();
        for run in groups(&cell).chunk_by(|a, b| cell[a.end..b.start].bytes().all(|c| c == b' ')) {
            scan.read_run(&cell, run, &mut spans);
        }
        scan.has_shorthand = spans.iter().enumerate().any(|(index, span)| {
            let next = spans.get(index + 1).map(|next| next.start);
            let after = &cell[span.end..next.unwrap_or(cell.len())];
            (next.is_some() && RANGE_SIGNS.contains(&after.trim()))
                || starts_with_last_digits(after)
                || has_local_number(after, &scan.numbers[index])
        });
        cell.trim_matches(|c: char| !c.is_alphabetic()).clone_into(&mut scan.text);
        scan
    }

    /// Reads groups that only spaces separate, and adds the position of each number to `spans`.
    fn read_run(&mut self, cell: &str, mut run: &[Range<usize>], spans: &mut Vec<Range<usize>>) {
        let (mut unparsed, invalid_before) = (String::new(), self.invalid.len());
        while let Some(first) = run.first() {
            let found = (1..=run.len().min(MAX_GROUPS)).rev().find_map(|length| {
                let text = &cell[first.start..run[length - 1].end];
                let digits = text.find(is_digit)?..text.rfind(is_digit)? + 1;
                Some((length, digits, parse_phone(text)?))
            });
            if let Some((length, digits, number)) = found {
                self.numbers.push(number);
                spans.push(first.start + digits.start..first.start + digits.end);
                run = &run[length..];
            } else {
                let group = &cell[first.clone()];
                self.invalid.extend(resembles_phone(group).then(|| group.to_owned()));
                unparsed += group;
                run = &run[1..];
            }
        }
        if self.invalid.len() == invalid_before && resembles_phone(&unparsed) {
            self.invalid.push(unparsed);
        }
    }

    /// Whether the cell holds numbers and no other text.
    pub(super) fn is_bare(&self) -> bool {
        !self.numbers.is_empty() && self.text.is_empty()
    }
}

fn is_digit(c: char) -> bool {
    c.is_ascii_digit()
}

/// Returns the stretches of characters that a number can have. 转 (extension) is one: listing the
/// whole switchboard for one extension would be a guess.
fn groups(cell: &str) -> Vec<Range<usize>> {
    let mut groups: Vec<Range<usize>> = Vec::new();
    for (at, found) in cell.match_indices(|c| is_digit(c) || "+-()转".contains(c)) {
        match groups.last_mut() {
            Some(last) if last.end == at => last.end += found.len(),
            _ => groups.push(at..at + found.len()),
        }
    }
    groups
}

/// Whether the text after a number goes on as `/22` or `至25` does, unlike a date or `3次`.
fn starts_with_last_digits(text: &str) -> bool {
    let (sign, rest) = text.split_at(text.find(is_digit).unwrap_or(text.len()));
    let (digits, after) = rest.split_at(rest.find(|c| !is_digit(c)).unwrap_or(rest.len()));
    let is_decimal_zero = sign == "." && digits.trim_matches('0').is_empty();
    if !matches!(digits.len(), 1..=9) || is_decimal_zero {
        return false;
    }
    let sign = sign.trim_matches([' ', ',', ';', '(', ')']);
    let is_date = is_compact_date(digits)
        || (digits.len() == 4 && digits.starts_with("20") && after.starts_with(['-', '/', '.']));
    let has_unit = after.starts_with(|c: char| c.is_alphabetic() || c == ':');
    LIST_SIGNS.iter().chain(&RANGE_SIGNS).any(|known| sign.ends_with(known))
        || !(sign.contains(char::is_alphabetic) || is_date || has_unit)
}

fn is_compact_date(digits: &str) -> bool {
    digits.len() == 8 && digits.starts_with("20")
}

/// Whether the text has a number that borrows the area code of the landline before it.
fn has_local_number(text: &str, previous: &Number) -> bool {
    let is_local = |digits: &str| matches!(digits.len(), 7 | 8) && !is_compact_date(digits);
    previous.national().starts_with('0') && text.split(|c| !is_digit(c)).any(is_local)
}

/// Whether a cell of its own abbreviates a further number, as in `01080001021,22`. A count or an ID
/// is rarely so close to the last digits of `previous`.
pub(super) fn abbreviates(cell: &str, previous: &Number) -> bool {
    let national = previous.national();
    let distance = || {
        let last_digits = national.get(national.len().checked_sub(cell.len())?..)?;
        cell.parse::<u32>().ok()?.checked_sub(last_digits.parse().ok()?)
    };
    has_local_number(cell, previous) || (cell.len() > 1 && matches!(distance(), Some(1..=5)))
}

/// Whether the number could as well be a count or an ID.
pub(super) fn is_short(number: &Number) -> bool {
    matches!(number.class(), NumberClass::Short | NumberClass::Emergency)
}

fn parse_phone(text: &str) -> Option<Number> {
    let trimmed = || Number::parse_dialable(text.trim_matches(['(', ')', '-', '转']));
    Number::parse_dialable(text).or_else(|_| trimmed()).ok().filter(|number| !is_short(number))
}

fn resembles_phone(text: &str) -> bool {
    let digits: String = text.chars().filter(char::is_ascii_digit).collect();
    let national = digits.strip_prefix("86").unwrap_or(&digits);
    // 17 or 18 digits are an identity card number.
    (national.starts_with(['0', '1']) && matches!(national.len(), 10..=16 | 19..))
        || (digits == text && Number::parse_dialable(text) == Err(NumberError::MissingZero))
}
