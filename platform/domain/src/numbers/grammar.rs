//! Classifies digit strings as phone numbers (docs/spec/RESOLUTIONS.md, Numbers).

use super::normalise::Digits;
use super::{Number, NumberClass, NumberError};

/// The length of a foreign number with its country code. 7 is the shortest in use, and 15 is the
/// maximum in E.164 §6.2.1.
const FOREIGN_DIGITS: std::ops::RangeInclusive<usize> = 7..=15;
const PRIVACY_PREFIX: &str = "700";
const PRIVACY_DIGITS: usize = 15;

pub(super) fn parse(number: &Digits) -> Result<Number, NumberError> {
    let digits = number.digits.as_str();
    if number.has_plus {
        return international(digits);
    }
    if let Some(rest) = digits.strip_prefix("00") {
        return international(rest);
    }
    if let Some(found) = domestic(digits) {
        return Ok(found);
    }
    // A bare 86 is the country code, because no mainland number of ten or more digits starts with
    // it.
    digits
        .strip_prefix("86")
        .and_then(after_country_code)
        .filter(|found| {
            found.class() != NumberClass::Short && found.class() != NumberClass::Emergency
        })
        .ok_or_else(|| match landline(&format!("0{digits}")) {
            Some(_) => NumberError::MissingZero,
            None if digits.starts_with(PRIVACY_PREFIX) && digits.len() > 11 => {
                NumberError::PrivacyLength
            }
            None => NumberError::Unknown,
        })
}

/// Parses the digits after a + or 00.
fn international(digits: &str) -> Result<Number, NumberError> {
    if let Some(rest) = digits.strip_prefix("86") {
        return after_country_code(rest).ok_or(NumberError::Unknown);
    }
    let well_formed = FOREIGN_DIGITS.contains(&digits.len()) && !digits.starts_with('0');
    if !well_formed {
        return Err(NumberError::Unknown);
    }
    Ok(Number { national: format!("00{digits}"), class: NumberClass::Foreign })
}

/// Parses the digits after 86: the national form, or an area code without its 0.
fn after_country_code(digits: &str) -> Option<Number> {
    domestic(digits).or_else(|| with_area_code(&format!("0{digits}")))
}

fn domestic(digits: &str) -> Option<Number> {
    mobile(digits)
        .or_else(|| with_area_code(digits))
        .or_else(|| service(digits))
        .or_else(|| privacy(digits))
}

/// Parses a landline, or a service number with an area code such as `01095588`.
fn with_area_code(digits: &str) -> Option<Number> {
    landline(digits).or_else(|| {
        let class = service(strip_area_code(digits)?)?.class;
        (class == NumberClass::Short).then(|| Number { national: digits.to_owned(), class })
    })
}

/// Returns the digits after the area code, if there is one.
pub(super) fn strip_area_code(digits: &str) -> Option<&str> {
    match digits.as_bytes() {
        [b'0', b'1', b'0', ..] | [b'0', b'2', _, ..] => digits.get(3..),
        [b'0', b'3'..=b'9', _, _, ..] => digits.get(4..),
        _ => None,
    }
}

fn mobile(digits: &str) -> Option<Number> {
    let digits = digits.strip_prefix('0').unwrap_or(digits);
    match digits.as_bytes() {
        [b'1', b'3'..=b'9', rest @ ..] if rest.len() == 9 => {
            Some(Number { national: digits.to_owned(), class: NumberClass::Mobile })
        }
        _ => None,
    }
}

fn privacy(digits: &str) -> Option<Number> {
    let digits = digits.strip_prefix('0').unwrap_or(digits);
    (digits.len() == PRIVACY_DIGITS && digits.starts_with(PRIVACY_PREFIX))
        .then(|| Number { national: digits.to_owned(), class: NumberClass::Privacy })
}

fn landline(digits: &str) -> Option<Number> {
    let subscriber_fits = match digits.as_bytes() {
        [b'0', b'1', b'0', rest @ ..] | [b'0', b'2', _, rest @ ..] => rest.len() == 8,
        [b'0', b'3'..=b'9', _, _, rest @ ..] => matches!(rest.len(), 7 | 8),
        _ => false,
    };
    subscriber_fits.then(|| Number { national: digits.to_owned(), class: NumberClass::Landline })
}

fn service(digits: &str) -> Option<Number> {
    let class = match (digits, digits.len()) {
        ("110" | "119" | "120" | "122", _) => NumberClass::Emergency,
        (_, 10) if digits.starts_with("400") => NumberClass::TollFree400,
        (_, 10) if digits.starts_with("800") => NumberClass::TollFree800,
        (_, 5..=8) if digits.starts_with("95") => NumberClass::Short,
        (_, 5) if ["96", "10", "12"].iter().any(|prefix| digits.starts_with(prefix)) => {
            NumberClass::Short
        }
        (_, 8) if digits.starts_with("1010") => NumberClass::Short,
        _ => return None,
    };
    Some(Number { national: digits.to_owned(), class })
}
