//! Number prefixes, by which routes choose trunks. They are written like numbers and normalised, so
//! that `0086139`, `+86139` and `139` are the same prefix.

use std::fmt;
use std::str::FromStr;

use super::grammar::strip_area_code;
use super::{Number, NumberClass};

/// E.164 §6.2.1.
const MAX_DIGITS: usize = 15;
/// Mainland China.
const COUNTRY_CODE: &str = "86";

/// A number prefix. It prints as `+86139` for numbers that have an E.164 form (mobiles, landlines,
/// foreign numbers), and as `400`, `700` or `95` for those that have none.
/// The two kinds are distinct because `+8695588…` is a landline in area 0955.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Prefix {
    kind: Kind,
    digits: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Kind {
    /// A prefix of the E.164 form, without the +.
    E164,
    /// A prefix of the national form, for numbers that have no E.164 form.
    Service,
}

/// An invalid prefix. This is a configuration error.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "expected a number prefix, such as +86139, 0086139, 139, 010, +852 or 400, found {found:?}{hint}"
)]
pub struct BadPrefix {
    found: String,
    hint: &'static str,
}

impl Prefix {
    /// Returns every prefix of a number, longest first.
    pub(crate) fn prefixes_of(number: &Number) -> impl Iterator<Item = Self> {
        let (kind, digits) = match number.e164() {
            Some(e164) => (Kind::E164, e164.trim_start_matches('+').to_owned()),
            // `01095588` takes the route of `95588`.
            None => {
                let national = number.national();
                (Kind::Service, strip_area_code(national).unwrap_or(national).to_owned())
            }
        };
        // A privacy number stands for a mobile, so the route for +86 also covers it.
        let mainland = (number.class() == NumberClass::Privacy)
            .then(|| Self::e164(format!("{COUNTRY_CODE}{digits}")));
        std::iter::once(Self { kind, digits }).chain(mainland).flat_map(|Self { kind, digits }| {
            (1..=digits.len()).rev().map(move |len| Self { kind, digits: digits[..len].to_owned() })
        })
    }

    fn e164(digits: String) -> Self {
        Self { kind: Kind::E164, digits }
    }
}

impl fmt::Display for Prefix {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let plus = match self.kind {
            Kind::E164 => "+",
            Kind::Service => "",
        };
        write!(f, "{plus}{}", self.digits)
    }
}

impl FromStr for Prefix {
    type Err = BadPrefix;

    /// Text that starts with `+`, `00` or a bare `86` starts with a country code. Anything else is
    /// the start of a number as dialled within mainland China. Prefixes that match several kinds of
    /// number (`0`, `01`, `1`) are rejected.
    fn from_str(text: &str) -> Result<Self, BadPrefix> {
        let invalid = |hint| BadPrefix { found: text.chars().take(32).collect(), hint };
        let compact: String = text.chars().filter(|c| !matches!(c, ' ' | '-')).collect();
        let (is_international, digits) =
            match (compact.strip_prefix('+'), compact.strip_prefix("00")) {
                (Some(rest), _) | (None, Some(rest)) => (true, rest),
                (None, None) => (false, compact.as_str()),
            };
        if digits.is_empty() || digits.len() > MAX_DIGITS {
            return Err(invalid(": 1 to 15 digits"));
        }
        if !digits.bytes().all(|byte| byte.is_ascii_digit()) {
            return Err(invalid(": only digits and a leading + are allowed"));
        }
        if is_international {
            return match digits.strip_prefix('0') {
                Some(_) => Err(invalid(": no country code begins with 0")),
                None => Ok(Self::e164(digits.to_owned())),
            };
        }
        let mainland = |rest: &str| Self::e164(format!("{COUNTRY_CODE}{rest}"));
        match digits.as_bytes() {
            [b'8', b'6', ..] => Ok(Self::e164(digits.to_owned())),
            // A mobile, with or without the out-of-area 0.
            [b'0', b'1', b'3'..=b'9', ..] => Ok(mainland(&digits[1..])),
            [b'1', b'3'..=b'9', ..] => Ok(mainland(digits)),
            [b'0', b'1', b'0', ..] | [b'0', b'2'..=b'9', ..] => Ok(mainland(&digits[1..])),
            [b'0'] | [b'0', b'1', ..] | [b'1'] => {
                Err(invalid(": it matches several kinds of numbers, so use a longer prefix"))
            }
            [b'1', b'1', ..] => Err(invalid(": emergency numbers cannot be called")),
            [b'4' | b'8' | b'9', ..] | [b'1', b'0' | b'2', ..] | [b'7', b'0', b'0', ..] => {
                Ok(Self { kind: Kind::Service, digits: digits.to_owned() })
            }
            _ => {
                Err(invalid(": no dialable number has this prefix; landlines need their area code"))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn every_spelling_is_normalised() {
        let cases = [
            ("+86139", "+86139"),
            ("0086139", "+86139"),
            ("86139", "+86139"),
            ("139", "+86139"),
            ("0139", "+86139"),
            ("+86 139-0013", "+861390013"),
            ("010", "+8610"),
            ("0571", "+86571"),
            ("02", "+862"),
            ("+86", "+86"),
            ("86", "+86"),
            ("+852", "+852"),
            ("00852", "+852"),
            ("+1", "+1"),
            ("400", "400"),
            ("800", "800"),
            ("95588", "95588"),
            ("1010", "1010"),
            ("12", "12"),
        ];
        for (text, form) in cases {
            let prefix: Prefix = text.parse().unwrap();
            assert_eq!(prefix.to_string(), form, "{text:?}");
            assert_eq!(form.parse::<Prefix>().unwrap(), prefix, "{text:?} again");
        }
    }

    #[test]
    fn rejects_invalid_prefixes_with_a_reason() {
        let cases = [
            ("", "1 to 15 digits"),
            ("+", "1 to 15 digits"),
            ("00", "1 to 15 digits"),
            ("1234567890123456", "1 to 15 digits"),
            ("+0", "no country code"),
            ("0", "several kinds"),
            ("01", "several kinds"),
            ("011", "several kinds"),
            ("1", "several kinds"),
            ("110", "emergency"),
            ("5", "area code"),
            ("139*", "only digits and"),
            ("+86+139", "only digits and"),
        ];
        for (text, expected_reason) in cases {
            let problem = text.parse::<Prefix>().unwrap_err().to_string();
            assert!(problem.contains(expected_reason), "{text:?} gave {problem:?}");
        }
    }

    #[test]
    fn a_number_has_its_prefixes_and_no_others() {
        let cases = [
            ("13900000001", "139", true),
            ("13900000001", "+86", true),
            ("13900000001", "+8613900000001", true),
            ("13900000001", "138", false),
            ("01080001001", "010", true),
            ("01080001001", "139", false),
            ("+85221234567", "+852", true),
            ("+85221234567", "+8", true),
            ("4008001234", "400", true),
            ("4008001234", "+86", false),
            ("700123456789012", "7001", true),
            ("700123456789012", "+86", true),
            ("700123456789012", "+7", false),
            ("95588", "95", true),
            ("95588", "+86955", false),
            ("09558812345", "0955", true),
            ("09558812345", "95588", false),
        ];
        for (number, prefix, is_match) in cases {
            let (parsed_number, parsed_prefix) =
                (Number::parse_dialable(number).unwrap(), prefix.parse::<Prefix>().unwrap());
            assert_eq!(
                Prefix::prefixes_of(&parsed_number).any(|candidate| candidate == parsed_prefix),
                is_match,
                "{number} {prefix}"
            );
        }
    }
}
