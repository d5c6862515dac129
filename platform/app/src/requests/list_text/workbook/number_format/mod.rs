//! Applies Excel's number format codes (ECMA-376, 18.8.31), including the Chinese ones. The `ssfmt`
//! crate lacks those, and rounds in binary: 1.005 becomes 1.00, where Excel shows 1.01.
//!
//! The text will be dialled or spoken, so it departs from the display where that would lose a
//! phone number, a sign or a value. docs/reference/workbooks.md lists these cases.

pub(super) mod built_in;
mod date;
mod number;
mod numerals;
mod section;

use yunling_domain::csv::phone_number;

pub(super) use self::date::Epoch;
use self::section::{Section, Token};

/// From here on, a whole number may be a phone number, such as 4008001234.
const MIN_PHONE_NUMBER: f64 = 1e9;
/// From here on, a whole number without a unit is more likely an ID than a quantity.
const MIN_ID: f64 = 1e10;
/// Excel stores 15 digits, so a longer ID has lost its last ones.
const MIN_INEXACT: f64 = 1e15;
/// Longer texts are not formatted, because `@@@` would multiply them.
const MAX_FORMATTED_TEXT_BYTES: usize = 4_096;
const SIGN_SUFFIXES: [&str; 11] =
    ["欠", "借", "贷", "亏", "退", "降", "减", "CR", "Cr", "DR", "Dr"];

pub(super) struct CellText {
    pub(super) displayed: String,
    /// A bare number or an ISO date, at the displayed precision.
    pub(super) plain: String,
}

impl CellText {
    pub(super) fn unformatted(text: impl Into<String>) -> Self {
        let plain = text.into();
        Self { displayed: plain.clone(), plain }
    }

    /// A value that its format hides or shows as a dash is still read.
    fn or_plain(self) -> Self {
        let is_visible = self.displayed.contains(char::is_alphanumeric);
        if is_visible { self } else { Self::unformatted(self.plain) }
    }
}

pub(super) struct NumberFormat {
    /// For positive numbers, negative numbers and zero, unless they have conditions.
    numbers: Vec<Section>,
    text: Option<Section>,
}

impl NumberFormat {
    /// An invalid code is General.
    pub(super) fn parse(code: &str) -> Self {
        let is_general = code.eq_ignore_ascii_case("General");
        let mut numbers = section::parse(code).filter(|_| !is_general).unwrap_or_default();
        let count = numbers.len();
        let text = numbers.pop_if(|last| count == 4 || last.has(&Token::Text));
        Self { numbers, text }
    }

    pub(super) fn is_date(&self) -> bool {
        self.numbers.iter().any(Section::is_date)
    }

    pub(super) fn text(&self, plain: String) -> CellText {
        let section = self.text.as_ref().filter(|_| plain.len() <= MAX_FORMATTED_TEXT_BYTES);
        let Some(section) = section else { return CellText::unformatted(plain) };
        let tokens = section.tokens.iter();
        let displayed: String = tokens
            .map(|token| match token {
                Token::Text | Token::General => &plain,
                other => other.literal(),
            })
            .collect();
        if spoils_phone_number(&plain, &displayed) {
            return CellText::unformatted(plain);
        }
        CellText { displayed: displayed.trim().to_owned(), plain }.or_plain()
    }

    pub(super) fn number(&self, value: f64, epoch: Epoch) -> CellText {
        if value.abs() >= MIN_INEXACT {
            let displayed = format!("{value:.14E}").replace('E', "E+");
            return CellText { displayed, plain: number::general(value) };
        }
        let general = || CellText::unformatted(number::general(value));
        let Some(section) = self.section(value) else { return general() };
        let mut text = if section.is_date() {
            date::format(section, value, epoch).unwrap_or_else(|| CellText::unformatted("####"))
        } else {
            self.signed_number(section, value)
        };
        // Padding only aligns a column.
        text.displayed = text.displayed.split_whitespace().collect::<Vec<_>>().join(" ");
        if spoils_identifier(value, &text.displayed) { general() } else { text.or_plain() }
    }

    /// Returns a whole date, or all of a number's digits with the displayed unit and leading zeros.
    pub(super) fn unrounded(&self, value: f64, epoch: Epoch) -> CellText {
        if self.is_date() {
            let code = if value.fract() == 0.0 { "yyyy-mm-dd" } else { "yyyy-mm-dd hh:mm:ss" };
            return Self::parse(code).number(value, epoch);
        }
        let (shown, exact) = (self.number(value, epoch).displayed, number::general(value));
        let is_digit = |c: char| c.is_ascii_digit();
        let digits = shown.find(|c| is_digit(c) || c == '.').zip(shown.rfind(is_digit));
        CellText::unformatted(match digits.filter(|(first, last)| first <= last && value >= 0.0) {
            Some((first, last))
                if shown.contains('%') || shown[first..=last].trim_start_matches('0') == exact =>
            {
                shown
            }
            Some((first, last)) => format!("{}{exact}{}", &shown[..first], &shown[last + 1..]),
            None => exact,
        })
    }

    fn section(&self, value: f64) -> Option<&Section> {
        let count = self.numbers.len();
        let applies = |(index, section): &(usize, &Section)| match (&section.condition, index) {
            (Some(condition), _) => condition.holds(value),
            _ if index + 1 == count => true,
            (None, 0) => value > 0.0 || (value == 0.0 && count == 2),
            (None, _) => value < 0.0,
        };
        self.numbers.iter().enumerate().find(applies).map(|(_, section)| section)
    }

    fn signed_number(&self, section: &Section, value: f64) -> CellText {
        let mut displayed = number::format(section, value.abs());
        if value < 0.0 && !self.names_the_sign(&displayed, value) {
            displayed = with_minus(&displayed);
        }
        if let Some(numerals) = section.numerals {
            let (whole, _) = number::split_at_point(&section.tokens);
            displayed = numerals.rewrite(&displayed, number::count_digits(whole) <= 1);
        }
        // 3.85% is never 0.0385 to a listener.
        let is_percentage = section.has(&Token::Percent);
        let plain =
            if is_percentage { displayed.trim().to_owned() } else { number::plain(section, value) };
        CellText { displayed, plain }
    }

    /// Whether a negative number's text has a word that positive ones lack, such as 欠费. A word
    /// after the digits is a unit, unless it is one of [`SIGN_SUFFIXES`].
    fn names_the_sign(&self, displayed: &str, value: f64) -> bool {
        let positive = [-value, f64::MIN_POSITIVE].map(|value| self.section(value));
        let common: String = positive.into_iter().flatten().flat_map(Section::letters).collect();
        let (prefix, rest) =
            displayed.split_once(|c: char| c.is_ascii_digit()).unwrap_or((displayed, ""));
        prefix.chars().any(|c| c.is_alphabetic() && !common.contains(c))
            || SIGN_SUFFIXES.iter().any(|word| rest.contains(word) && !common.contains(word))
    }
}

/// A listener cannot hear a colour, parentheses or a trailing minus.
fn with_minus(magnitude: &str) -> String {
    let first_digit = magnitude.find(|c: char| c.is_ascii_digit()).unwrap_or(0);
    let (before, mut after) = (&magnitude[..first_digit], magnitude[first_digit..].to_owned());
    if before.contains(['-', '−', '－']) {
        return magnitude.to_owned();
    }
    if before.contains(['(', '（']) {
        after = after.replacen([')', '）'], "", 1);
    }
    let is_zero = !after.contains(|c| matches!(c, '1'..='9'));
    let sign = if is_zero { "" } else { "-" };
    let before = before.replace(['(', '（'], "");
    format!("{sign}{}{}", before.trim_start(), after.trim_end_matches([' ', '-']))
}

/// Whether the display is a phone number or ID dressed as a quantity: `1.39E+10`, `13,900,100,001`.
fn spoils_identifier(value: f64, displayed: &str) -> bool {
    if value < MIN_PHONE_NUMBER || value.fract() != 0.0 {
        return false;
    }
    let is_quantity = displayed.contains(['.', ',', 'E'])
        && displayed.bytes().all(|byte| b"0123456789.,E+".contains(&byte));
    let digits = number::general(value);
    (is_quantity && (value >= MIN_ID || phone_number(&digits).is_ok()))
        || (spoils_phone_number(&digits, displayed) && !displayed.contains(['万', '亿']))
}

fn spoils_phone_number(plain: &str, displayed: &str) -> bool {
    let parse = |text| phone_number(text).ok().map(|number| number.stored());
    plain != displayed && parse(plain).is_some_and(|number| parse(displayed) != Some(number))
}
