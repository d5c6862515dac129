//! What agents record about a call, and the masking of phone numbers that they type.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::numbers::masked;

/// In UTF-16 units, as browsers and Java count. JSON needs at most six bytes for each, so a note
/// fits a CTI frame however it is escaped.
pub const MAX_LENGTH: usize = 1_000;

/// A local landline number.
const MIN_PHONE_DIGITS: usize = 7;
/// More digits without a break are an order number or the like.
const MAX_PHONE_DIGITS: usize = 15;
const MAX_SEPARATOR_CHARS: usize = 3;

/// One agent's disposition and note for a call. Either may be empty.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct AgentNote {
    pub disposition: String,
    pub text: String,
}

/// A conversation's notes, by agent number.
pub type CallNotes = BTreeMap<String, AgentNote>;

/// A new value for one part of an [`AgentNote`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NoteEdit {
    Disposition(String),
    Text(String),
}

impl AgentNote {
    pub fn apply(&mut self, edit: &NoteEdit) {
        match edit {
            NoteEdit::Disposition(disposition) => self.disposition.clone_from(disposition),
            NoteEdit::Text(text) => self.text.clone_from(text),
        }
    }

    pub fn mask(&mut self) {
        self.text = mask_numbers(&self.text);
    }
}

/// Masks everything in a text that could be a phone number.
pub fn mask_numbers(text: &str) -> String {
    let mut result = text.to_owned();
    for range in phone_numbers(text).into_iter().rev() {
        result.replace_range(range.clone(), &mask_digits(&text[range]));
    }
    result
}

/// Puts the numbers of `original` back into a text that was edited from its masked form.
pub fn restore_numbers(edited: &str, original: &str) -> String {
    let mut result = edited.to_owned();
    for number in phone_numbers(original).into_iter().map(|range| &original[range]) {
        let shown = mask_digits(number);
        // Adjacent digits could turn the number into something that is not masked.
        let found = result.match_indices(&shown).map(|(at, _)| at..at + shown.len()).find(|at| {
            let restored = [&result[..at.start], number, &result[at.end..]].concat();
            let covers = |phone: &Range<usize>| {
                phone.start <= at.start && at.start + number.len() <= phone.end
            };
            phone_numbers(&restored).iter().any(covers)
        });
        if let Some(range) = found {
            result.replace_range(range, number);
        }
    }
    result
}

fn is_digit(c: char) -> bool {
    matches!(c, '0'..='9' | '０'..='９') || "零〇一幺二三四五六七八九".contains(c)
}

fn digit_count(text: &str) -> usize {
    text.chars().filter(|c| is_digit(*c)).count()
}

fn mask_digits(number: &str) -> String {
    let digits = masked(&number.replace(|c| !is_digit(c), ""));
    let mut digits = digits.chars();
    number.chars().filter_map(|c| if is_digit(c) { digits.next() } else { Some(c) }).collect()
}

/// Returns the byte ranges of possible phone numbers, which may be written in groups.
fn phone_numbers(text: &str) -> Vec<Range<usize>> {
    let is_separator = |gap: &str| {
        gap.chars().count() <= MAX_SEPARATOR_CHARS
            && gap.chars().all(|c| " \u{a0}\u{3000}-－–—_.·()（）".contains(c))
    };
    let digits = text.match_indices(is_digit).map(|(at, digit)| at..at + digit.len());
    let groups = join(text, digits, str::is_empty);
    let (mut candidates, mut rest) = (Vec::new(), groups.as_slice());
    while let [group, later @ ..] = rest {
        rest = later;
        if later.get(1).is_some_and(|day| is_date(&text[group.start..day.end])) {
            rest = &later[2..];
        } else if digit_count(&text[group.clone()]) <= MAX_PHONE_DIGITS {
            candidates.push(group.clone());
        }
    }
    let mut numbers = join(text, candidates, is_separator);
    numbers.retain(|range| digit_count(&text[range.clone()]) >= MIN_PHONE_DIGITS);
    numbers
}

/// Merges consecutive ranges if `is_joined` accepts the text between them.
fn join(
    text: &str,
    ranges: impl IntoIterator<Item = Range<usize>>,
    is_joined: impl Fn(&str) -> bool,
) -> Vec<Range<usize>> {
    let mut joined: Vec<Range<usize>> = Vec::new();
    for range in ranges {
        match joined.last_mut() {
            Some(last) if is_joined(&text[last.end..range.start]) => last.end = range.end,
            _ => joined.push(range),
        }
    }
    joined
}

fn is_date(text: &str) -> bool {
    let parts: Vec<Option<u16>> = text.split(['-', '.']).map(|part| part.parse().ok()).collect();
    text.len() <= "2026-12-28".len()
        && matches!(parts[..], [Some(1900..2100), Some(1..=12), Some(1..=31)])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn phone_numbers_are_masked_however_they_are_typed() {
        for (text, expected) in [
            ("改打13800100001。", "改打138****0001。"),
            ("138 0010 0001", "138 **** 0001"),
            ("+86 138-0010-0001", "+86 1**-****-0001"),
            ("（010）8000 1001", "（010）**** 1001"),
            ("１３８００１００００１", "１３８****０００１"),
            ("幺三八零零一零零零零一", "幺三八****零零零一"),
            ("13800100001、13900100002", "138****0001、139****0002"),
            ("2026-12-28 13800100001", "2026-12-28 138****0001"),
        ] {
            assert_eq!(mask_numbers(text), expected);
            assert_eq!(restore_numbers(&format!("{expected}😀"), text), format!("{text}😀"));
        }
        for text in ["", "2026-12-28 14:30 退 1299.50 元", "订单 2026122800001234", "工号 1001"]
        {
            assert_eq!(mask_numbers(text), text);
        }
    }

    #[test]
    fn an_edit_keeps_each_number_and_reveals_none() {
        let original = "13811110001，13822220001";
        assert_eq!(
            restore_numbers("家 138****0001，公司 138****0001", original),
            "家 13811110001，公司 13822220001"
        );
        for edited in ["138****000100000", "139****0001", "无"] {
            assert_eq!(restore_numbers(edited, original), edited);
        }
    }
}
