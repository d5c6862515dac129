//! Recognises a cell whose value was lost before the upload, and so must not be spoken or stored.

use super::{NO_RESULT, contains_any, quote};
use crate::numbers::is_scientific;

/// The error values of Excel, WPS, LibreOffice and Google Sheets.
#[rustfmt::skip]
const ERROR_VALUES: [&str; 22] = [
    "#N/A", "#REF!", "#VALUE!", "#DIV/0!", "#NAME?", "#NUM!", "#NULL!", "#SPILL!", "#CALC!",
    "#FIELD!", "#BLOCKED!", "#CONNECT!", "#BUSY!", "#UNKNOWN!", "#PYTHON!", "#GETTING_DATA",
    "#ERROR!", "#名称?", "#值!", "#引用!", "#溢出!", "#数字!",
];
/// LibreOffice's other errors, such as `Err:502`.
const ERROR_PREFIXES: [&str; 2] = ["Err:5", "错误:5"];
/// What programs and databases write for a missing value. `Nan` and `Null` are people's names.
#[rustfmt::skip]
const NULL_VALUES: [&str; 18] = [
    "null", "NULL", "(null)", "(NULL)", "\\N", "None", "undefined", "NaN", "nan", "NaT", "<NA>",
    "N/A", "n/a", "inf", "-inf", "Infinity", "-Infinity", "[object Object]",
];
/// An empty cell in a date format.
const NULL_DATES: [&str; 6] =
    ["1900/1/0", "1900/01/00", "1900-1-0", "1900-01-00", "1900年1月0日", "0000-00-00"];
/// The replacement character, and how it looks when read as GBK or Latin-1.
const REPLACEMENTS: [&str; 3] = ["\u{fffd}", "锟斤拷", "ï¿½"];
/// The longest Chinese name.
const MAX_NAME_CHARS: usize = 4;

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Damage {
    #[error("the cell holds a spreadsheet error: correct its formula, or type the value")]
    ErrorValue,
    #[error("a formula has no stored result: open the file in Excel or WPS and save it again")]
    NoResult,
    #[error("the spreadsheet could not display the value: check it, and widen the column")]
    Hashes,
    #[error(
        "scientific notation may have lost digits: format the column as text and enter the value again"
    )]
    Scientific,
    #[error(
        "characters were lost in a change of encoding: type them again and save as .xlsx or CSV UTF-8"
    )]
    Garbled,
    #[error("the cell stands for a missing value")]
    Null,
}

impl Damage {
    /// Checks a trimmed cell.
    pub(crate) fn of(cell: &str) -> Option<Self> {
        if cell == NO_RESULT || is_formula(cell) {
            Some(Self::NoResult)
        } else if is_error_value(cell) {
            Some(Self::ErrorValue)
        } else if cell.len() > 1 && cell.bytes().all(|byte| byte == b'#') {
            Some(Self::Hashes)
        } else if is_scientific(cell) {
            Some(Self::Scientific)
        } else if contains_any(cell, &REPLACEMENTS)
            || has_lost_character(cell)
            || is_mojibake(cell)
            || is_gbk_as_utf8(cell)
        {
            Some(Self::Garbled)
        } else {
            let first_word = cell.split(' ').next().unwrap_or(cell);
            (NULL_VALUES.contains(&cell) || NULL_DATES.contains(&first_word)).then_some(Self::Null)
        }
    }

    /// The reason to reject the cell's row.
    pub(crate) fn describe(self, cell: &str) -> String {
        if cell == NO_RESULT { self.to_string() } else { format!("{}: {self}", quote(cell)) }
    }
}

fn is_error_value(cell: &str) -> bool {
    (cell.contains('#') && contains_any(&cell.to_ascii_uppercase(), &ERROR_VALUES))
        || ERROR_PREFIXES.iter().any(|prefix| cell.starts_with(prefix))
}

/// Whether the cell is the text of a formula, such as `=B2*C2`.
fn is_formula(cell: &str) -> bool {
    cell.strip_prefix('=').is_some_and(|formula| {
        formula.starts_with(|c: char| c.is_ascii_alphabetic() || matches!(c, '$' | '('))
            && formula.contains(|c: char| c.is_ascii_digit() || c == '(')
    })
}

/// Saving in an encoding that lacks a character leaves `?`, as in the name `刘?`.
fn has_lost_character(cell: &str) -> bool {
    let is_name = || {
        cell.chars().count() <= MAX_NAME_CHARS
            && cell.chars().all(|c| c == '?' || !c.is_ascii())
            && !cell.contains(['吗', '呢'])
    };
    cell.contains('?') && (cell.trim_matches('?').is_empty() || is_name())
}

/// Whether Chinese was read as Windows-1252: 李四 becomes `ÀîËÄ` from GBK and `æŽå››` from UTF-8.
fn is_mojibake(cell: &str) -> bool {
    let is_western = |c: char| matches!(c, '\u{80}'..='\u{2dc}' | '\u{2013}'..='\u{2122}');
    let letters = cell.chars().filter(|c| matches!(c, 'À'..='ÿ'));
    cell.chars().all(is_western) && cell.chars().count() >= 4 && letters.count() >= 2
}

/// Some names in GBK, such as 郑伟, are valid UTF-8, in which they are a jumble of alphabets.
fn is_gbk_as_utf8(cell: &str) -> bool {
    // Greek, Cyrillic, Armenian, Hebrew and Arabic, which follow Latin.
    const ALPHABET_STARTS: [char; 5] = ['\u{370}', '\u{400}', '\u{530}', '\u{590}', '\u{600}'];
    let mut alphabets = cell.chars().map(|c| ALPHABET_STARTS.partition_point(|start| *start <= c));
    cell.chars().all(|c| c.len_utf8() == 2)
        && alphabets.next().is_some_and(|first| alphabets.any(|other| other != first))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn damage_is_distinguished_from_values_that_resemble_it() {
        let cases: [(Option<Damage>, &[&str]); 7] = [
            (
                Some(Damage::ErrorValue),
                &["#N/A", "#n/a", "#REF!", "#DIV/0!元", "#名称?", "Err:502"],
            ),
            (Some(Damage::NoResult), &[NO_RESULT, "=B2*C2", "=TODAY()"]),
            (Some(Damage::Hashes), &["##", "########"]),
            (Some(Damage::Scientific), &["1.39E+10", "1E+11", "1.2345678E7", "-2.5e-05"]),
            (
                Some(Damage::Garbled),
                &["张\u{fffd}", "锟斤拷", "?????", "刘?", "\u{5a3}\u{3b0}", "ÀîËÄ", "æŽå››"],
            ),
            (
                Some(Damage::Null),
                &["null", "NaN", "n/a", "inf", "\\N", "1900/1/0", "0000-00-00 00:00:00"],
            ),
            (
                None,
                &[
                    "",
                    "#",
                    "3#楼",
                    "#12",
                    "3E-201",
                    "12E3",
                    "好吗?",
                    "Why?",
                    "Nan",
                    "Éloïse",
                    "Иван",
                    "————",
                ],
            ),
        ];
        for (damage, cells) in cases {
            for cell in cells {
                assert_eq!(Damage::of(cell), damage, "{cell}");
            }
        }
    }
}
