//! Phone numbers: a grammar for mainland China, and the formats used on trunks.
//!
//! Source: docs/spec/RESOLUTIONS.md, "Numbers". libphonenumber is not used, because it rejects
//! 01080001001, the caller ID in the public API's own samples, and drops its zero.

mod error;
mod grammar;
mod masked;
pub mod mobile_areas;
mod normalise;
mod prefix;
mod trunk_format;

use std::fmt;

pub use error::NumberError;
pub use masked::masked;
pub(crate) use normalise::{fold_to_ascii, is_invisible, is_scientific};
pub use prefix::{BadPrefix, Prefix};
use serde::{Deserialize, Serialize};
pub use trunk_format::{BadNumberFormat, NumberFormat, for_trunk, for_trunk_with_area, from_trunk};

/// The kind of number. The outbound policy allows destinations by class.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NumberClass {
    /// A mainland mobile: `1[3-9]` and 9 digits.
    Mobile,
    /// A mainland landline with its area code.
    Landline,
    /// `400` and 7 digits: the caller pays the local part.
    TollFree400,
    /// `800` and 7 digits: the called party pays.
    TollFree800,
    /// A service number: 95xxx(xxx), 96xxx, 1010xxxx, 10xxx, 12xxx, with or without an area code.
    Short,
    /// 110, 119, 120, 122: never dialled automatically.
    Emergency,
    /// Outside mainland China. This includes Hong Kong, Macao and Taiwan, which have their own
    /// country codes.
    Foreign,
    /// `700` and 12 digits: a temporary number that forwards to a mobile, as on a parcel. It is too
    /// long for E.164.
    Privacy,
}

impl NumberClass {
    /// The stable name used in documents and records.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Mobile => "mobile",
            Self::Landline => "landline",
            Self::TollFree400 => "toll_free400",
            Self::TollFree800 => "toll_free800",
            Self::Short => "short",
            Self::Emergency => "emergency",
            Self::Foreign => "foreign",
            Self::Privacy => "privacy",
        }
    }
}

/// A well-formed number. Two spellings of the same number are equal.
#[derive(Clone, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Number {
    /// As dialled within mainland China: `13800100001`, `01080001001`, `4008001234`, `95588`,
    /// `0085221234567`.
    national: String,
    class: NumberClass,
}

impl Number {
    /// Parses the destination of a voice notice or captcha: a mobile, landline, privacy or
    /// well-formed foreign number (which the outbound policy refuses unless that class is allowed).
    ///
    /// # Errors
    /// [`NumberError`] for anything else, including service and emergency numbers. This is a client
    /// error.
    pub fn parse_voice(text: &str) -> Result<Self, NumberError> {
        let number = Self::parse_dialable(text)?;
        match number.class {
            NumberClass::Mobile
            | NumberClass::Landline
            | NumberClass::Privacy
            | NumberClass::Foreign => Ok(number),
            NumberClass::Emergency => Err(NumberError::Emergency),
            NumberClass::TollFree400 | NumberClass::TollFree800 | NumberClass::Short => {
                Err(NumberError::ServiceNumber)
            }
        }
    }

    /// Parses any number in the grammar: click-to-call and callOut destinations, caller IDs and
    /// inbound callers. Emergency numbers are recognised, so that the outbound policy can refuse
    /// them as such.
    ///
    /// # Errors
    /// [`NumberError`] if the text does not match the grammar. This is a client error.
    pub fn parse_dialable(text: &str) -> Result<Self, NumberError> {
        grammar::parse(&normalise::normalise(text)?)
    }

    /// The national form, shown in callbacks and consoles and dialled on plain trunks.
    pub fn national(&self) -> &str {
        &self.national
    }

    /// The E.164 form, such as `+8613800100001`. Only mobiles, landlines and foreign numbers have
    /// one.
    pub fn e164(&self) -> Option<String> {
        match self.class {
            NumberClass::Mobile => Some(format!("+86{}", self.national)),
            NumberClass::Landline => Some(format!("+86{}", &self.national[1..])),
            NumberClass::Foreign => Some(format!("+{}", &self.national[2..])),
            NumberClass::TollFree400
            | NumberClass::TollFree800
            | NumberClass::Short
            | NumberClass::Privacy
            | NumberClass::Emergency => None,
        }
    }

    /// The form used for storage and comparison: E.164 if there is one, or else national.
    pub fn stored(&self) -> String {
        self.e164().unwrap_or_else(|| self.national.clone())
    }

    /// Returns the landline that has the number `local` in this number's area.
    pub(crate) fn neighbour(&self, local: &str) -> Option<Self> {
        let area = self.national.strip_suffix(grammar::strip_area_code(&self.national)?)?;
        Self::parse_voice(&format!("{area}{local}")).ok()
    }

    pub const fn class(&self) -> NumberClass {
        self.class
    }

    /// Whether the number is outside mainland China.
    pub const fn is_foreign(&self) -> bool {
        matches!(self.class, NumberClass::Foreign)
    }
}

/// Returns a callback's `to` for a request entry: the national form, or the trimmed entry if it is
/// invalid.
pub fn display_entry(entry: &str) -> String {
    match Number::parse_voice(entry) {
        Ok(number) => number.national,
        Err(_) => entry.trim().to_owned(),
    }
}

impl fmt::Display for Number {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.national)
    }
}

impl fmt::Debug for Number {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ({})", self.national, self.class.name())
    }
}

impl TryFrom<String> for Number {
    type Error = NumberError;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        Self::parse_dialable(&text)
    }
}

impl From<Number> for String {
    fn from(number: Number) -> Self {
        number.national
    }
}

#[cfg(test)]
mod tests;
