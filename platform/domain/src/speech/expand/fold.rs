//! Gives each digit and sign one spelling. Chinese punctuation stays, because it sets the pauses.

use super::vocabulary::{QUANTITY_LABELS, strip_last};
use crate::numbers::fold_to_ascii;

const SUPERSCRIPTS: &str = "⁰¹²³⁴⁵⁶⁷⁸⁹";
const FRACTIONS: [(char, &str); 6] =
    [('½', "1/2"), ('⅓', "1/3"), ('⅔', "2/3"), ('¼', "1/4"), ('¾', "3/4"), ('⅛', "1/8")];

pub(super) fn fold(text: &str) -> String {
    let is_digit = |c: char| fold_to_ascii(c).is_ascii_digit();
    let mut folded = String::with_capacity(text.len());
    for (at, c) in text.char_indices() {
        let (before, after) = (&text[..at], &text[at + c.len_utf8()..]);
        let is_in_number = before.ends_with(is_digit) && after.starts_with(is_digit);
        if let Some((_, fraction)) = FRACTIONS.iter().find(|(sign, _)| *sign == c) {
            folded.extend([if before.ends_with(is_digit) { " " } else { "" }, fraction]);
            continue;
        }
        if ('①'..='⑳').contains(&c) {
            let pause = if after.starts_with('号') { "" } else { "、" };
            folded += &format!(" {}{pause}", c as u32 - '①' as u32 + 1);
            continue;
        }
        let exponent = SUPERSCRIPTS.chars().position(|digit| digit == c);
        let continues_power = before.ends_with(|c| SUPERSCRIPTS.contains(c));
        if let Some(digit) = exponent.filter(|_| continues_power || before.ends_with(is_digit)) {
            folded += &format!("{}{digit}", if continues_power { "" } else { "^" });
            continue;
        }
        folded.push(match c {
            '：' | '∶' if is_in_number => ':',
            '，' if is_in_number && is_thousands_group(&folded, after) => ',',
            '，' | '：' | '；' | '！' | '？' | '（' | '）' => c,
            // The dash of Chinese or English prose is never a minus sign.
            '—' if before.ends_with(|c: char| c == '—' || c.is_ascii_lowercase()) => c,
            '—' if after.starts_with('—') => c,
            '﹣' | '﹘' | '⁻' | '₋' | '➖' | '─' | '˗' | '⁃' => '-',
            '〜' | '∼' | '⁓' | '〰' => '~',
            '⁄' | '∕' => '/',
            '﹢' | '⁺' | '➕' => '+',
            '﹡' | '∗' | '✱' => '*',
            '✕' | '✖' => '×',
            '﹟' => '#',
            '﹪' => '%',
            '﹩' => '$',
            '￥' => '¥',
            '￡' => '£',
            'º' | '˚' => '°',
            _ => fold_to_ascii(c),
        });
    }
    folded
}

/// Whether the digits after a Chinese comma continue a number: １，２３４, 5，000, 1，234.50 or 金额12，800.
fn is_thousands_group(before: &str, after: &str) -> bool {
    let label = before.trim_end_matches(|c: char| c.is_ascii_digit());
    let is_short = before.len() - label.len() < 3;
    let label = strip_last(label, "为 是 ： :").unwrap_or(label);
    let is_amount = strip_last(label, "额 ¥ $ ,").is_some()
        || (is_short && strip_last(label, QUANTITY_LABELS).is_some());
    is_amount
        || !after.starts_with(|c: char| c.is_ascii())
        || after.starts_with("000")
        || matches!(after.as_bytes(), [_, b'0'..=b'9', b'0'..=b'9', b'.', b'0'..=b'9', ..])
}
