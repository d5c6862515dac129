//! The cases of a `choose` step. A phone number matches in any of its spellings.

use std::collections::BTreeMap;

use super::caller_list::{self, CallerList};
use crate::Number;
use crate::numbers::{NumberError, fold_to_ascii, is_invisible};

/// The rank of an exact match. That of a prefix is its length.
const EXACT: usize = usize::MAX;

/// Returns the step for the exact case, or else for the longest matching prefix.
pub(super) fn find<'a, T>(by: &str, cases: &'a BTreeMap<String, T>, value: &str) -> Option<&'a T> {
    let number = Number::parse_dialable(value).ok();
    let matches = cases.iter().filter_map(|(case, step)| {
        // In other variables, bare digits may be an order number, whose leading 0 or 86 matters.
        let is_formatted = !is_digits(value) || !is_digits(case.trim_end_matches('*'));
        let number = number.as_ref().filter(|_| holds_number(by) || is_formatted);
        let as_number = number.and_then(|number| Pattern::parse(case).ok()?.rank(number));
        let prefix = case.strip_suffix('*').filter(|prefix| value.starts_with(prefix));
        Some(((as_number.or(prefix.map(str::len))?, case.len()), step))
    });
    cases.get(value).or_else(|| matches.max_by_key(|(rank, _)| *rank).map(|(_, step)| step))
}

/// Describes the cases that no call can match, or that send one number to two steps.
pub fn problems<T: PartialEq>(by: &str, cases: &BTreeMap<String, T>) -> Vec<String> {
    if by == caller_list::VARIABLE {
        let unknown =
            cases.keys().filter(|case| !case.is_empty() && CallerList::parse(case).is_none());
        return unknown
            .map(|case| format!("the case {case:?} is no list: expected vip or blocked"))
            .collect();
    }
    let mut seen = BTreeMap::new();
    let problems = cases.iter().filter(|_| holds_number(by)).filter_map(|(case, step)| {
        match Pattern::parse(case) {
            Ok(pattern) => {
                let (other, other_step) = *seen.entry(pattern).or_insert((case, step));
                (other_step != step)
                    .then(|| format!("the cases {other:?} and {case:?} match the same numbers"))
            }
            // A withheld number.
            Err(_) if case.is_empty() => None,
            Err(NumberError::Unknown) if by == "caller" && is_internal_or_local(case) => None,
            Err(error) => Some(format!("the case {case:?} never matches: {error}")),
        }
    });
    problems.collect()
}

fn holds_number(variable: &str) -> bool {
    matches!(variable, "caller" | "called")
}

fn is_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Callers such as extensions arrive as bare digits. Those that start like a mobile or a landline
/// have a digit too many or too few instead.
fn is_internal_or_local(case: &str) -> bool {
    let is_mistyped = (10..=13).contains(&case.len())
        && matches!(case.as_bytes(), [b'0', ..] | [b'1', b'3'..=b'9', ..]);
    is_digits(case) && !is_mistyped
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Pattern {
    Exact(Number),
    /// The first digits of the national form.
    National(String),
    /// The first digits after +86, where an area code may lack its 0.
    Mainland(String),
}

impl Pattern {
    fn parse(case: &str) -> Result<Self, NumberError> {
        let folded: String =
            case.chars().filter(|c| !is_invisible(*c)).map(fold_to_ascii).collect();
        let Some(prefix) = folded.trim().strip_suffix('*') else {
            return Number::parse_dialable(case).map(Self::Exact);
        };
        let digits = prefix.replace([' ', '-', '(', ')'], "");
        let digits = digits.strip_prefix('+').map(|rest| format!("00{rest}")).unwrap_or(digits);
        if let Some(found) = digits.chars().find(|c| !c.is_ascii_digit()) {
            return Err(NumberError::Character { found });
        }
        let mainland = digits.strip_prefix("0086").or_else(|| digits.strip_prefix("86"));
        let digits = mainland.unwrap_or(&digits);
        Ok(match digits.as_bytes() {
            [b'0', b'1', b'3'..=b'9', ..] => Self::National(digits[1..].to_owned()),
            [b'1', b'3'..=b'9', ..] => Self::National(digits.to_owned()),
            _ if mainland.is_some() => Self::Mainland(digits.to_owned()),
            _ => Self::National(digits.to_owned()),
        })
    }

    fn rank(&self, number: &Number) -> Option<usize> {
        let rank = |prefix: &str| number.national().starts_with(prefix).then_some(prefix.len());
        match self {
            Self::Exact(exact) => (exact == number).then_some(EXACT),
            Self::National(digits) => rank(digits),
            Self::Mainland(_) if number.is_foreign() => None,
            Self::Mainland(digits) => rank(digits).or_else(|| rank(&format!("0{digits}"))),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each case leads to a step of its own name.
    fn cases<'a>(texts: &[&'a str]) -> BTreeMap<String, &'a str> {
        texts.iter().map(|text| ((*text).to_owned(), *text)).collect()
    }

    #[test]
    fn a_number_matches_in_any_spelling() {
        for (by, case, value, is_match) in [
            ("caller", "010-80001021", "01080001021", true),
            ("caller", "（010）8000 1021", "01080001021", true),
            ("caller", "8613800100001", "13800100001", true),
            ("called", "400-800-1234", "4008001234", true),
            ("caller", "010-8000*", "01080001021", true),
            ("caller", "+86 10*", "01080001021", true),
            ("caller", "+86１３８＊", "13800100001", true),
            ("caller", "0138*", "13800100001", true),
            ("caller", "+852*", "0085221234567", true),
            ("caller", "700*", "700123456789012", true),
            ("caller", "+86*", "0085221234567", false),
            ("caller", "0*", "13800100001", false),
            ("caller", "00*", "13800100001", false),
            ("caller", "8001", "8001", true),
            ("caller", "", "", true),
            ("phone", "138 0010 0001", "13800100001", true),
            ("phone", "138*", "+8613800100001", true),
            ("order", "013800100001", "13800100001", false),
            ("order", "1-2", "12", false),
            ("level", "gold*", "golden", true),
        ] {
            assert_eq!(find(by, &cases(&[case]), value).is_some(), is_match, "{case} {value}");
            assert_eq!(problems(by, &cases(&[case])), [""; 0]);
        }
    }

    #[test]
    fn the_case_with_the_most_digits_wins() {
        let cases = cases(&["*", "+86*", "+86 138*", "1380*", "138-0010-0001"]);
        for (caller, expected) in [
            ("13800100001", "138-0010-0001"),
            ("13800100002", "1380*"),
            ("13810100002", "+86 138*"),
            ("01080001021", "+86*"),
            ("", "*"),
        ] {
            assert_eq!(find("caller", &cases, caller), Some(&expected));
        }
    }

    #[test]
    fn a_case_that_cannot_work_is_named() {
        for texts in [
            &["138****0001"][..],
            &["138********"],
            &["13800100001,13800100002"],
            &["010-80001021转8"],
            &["1080001021"],
            &["1380010000"],
            &["anonymous"],
            &["010-80001021", "01080001021"],
            &["+86138*", "138*"],
        ] {
            let found = problems("caller", &cases(texts)).concat();
            assert!(texts.iter().all(|text| found.contains(text)), "{texts:?}: {found}");
        }
    }
}
