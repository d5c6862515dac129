//! The operator's table of area codes by mobile prefix. A full one has about 500,000 rows, so each
//! is packed into eight bytes.

use std::fmt;
use std::str::FromStr;

use super::{fold_to_ascii, is_invisible};

pub const MAX_PREFIXES: usize = 1_000_000;
const MIN_DIGITS: usize = 3;
const MAX_DIGITS: usize = 11;

/// The message for a table above [`MAX_PREFIXES`].
pub fn too_many_prefixes() -> String {
    format!("the table may have at most {MAX_PREFIXES} prefixes")
}

/// The first digits of a mobile number: padded with zeros, then four bits for their count. This
/// sorts as the text does.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct MobilePrefix(u64);

/// A prefix, then 16 bits for its area code.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MobileArea(u64);

/// Sorted by prefix.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct AreaTable(Vec<MobileArea>);

/// Returns the digits of a cell, which a spreadsheet may have formatted as a number.
fn digits(text: &str) -> Option<String> {
    let text = text.strip_suffix(".0").or(text.strip_suffix(".00")).unwrap_or(text);
    let chars = text.chars().filter(|c| !is_invisible(*c)).map(fold_to_ascii);
    chars
        .filter(|c| !matches!(c, ' ' | '-' | ','))
        .map(|c| c.is_ascii_digit().then_some(c))
        .collect()
}

impl MobilePrefix {
    fn from_digits(digits: &str) -> Option<Self> {
        let padding = MAX_DIGITS.checked_sub(digits.len())?;
        let padded = digits.parse::<u64>().ok()? * 10_u64.pow(padding as u32);
        matches!(digits.as_bytes(), [b'1', b'3'..=b'9', _, ..])
            .then_some(Self((padded << 4) | digits.len() as u64))
    }
}

impl FromStr for MobilePrefix {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let prefix = digits(text.trim().trim_start_matches("+86"));
        prefix.and_then(|digits| Self::from_digits(&digits)).ok_or_else(|| {
            format!("expected the first 3 to 11 digits of a mobile number, found \"{text:.40}\"")
        })
    }
}

impl fmt::Display for MobilePrefix {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (padded, length) = ((self.0 >> 4).to_string(), (self.0 & 0xF) as usize);
        f.write_str(padded.get(..length).unwrap_or(&padded))
    }
}

impl MobileArea {
    /// The area code may lack its 0, which spreadsheets drop.
    ///
    /// # Errors
    /// The text is not an area code.
    pub fn new(prefix: MobilePrefix, text: &str) -> Result<Self, String> {
        match digits(text).and_then(|digits| digits.parse::<u64>().ok()) {
            Some(code @ (10 | 20..=29 | 300..=999)) => Ok(Self((prefix.0 << 16) | code)),
            _ => Err(format!("expected an area code such as 010 or 0571, found {text:?}")),
        }
    }

    pub const fn prefix(self) -> MobilePrefix {
        MobilePrefix(self.0 >> 16)
    }

    /// The area code, such as `0571`.
    pub fn code(self) -> String {
        format!("0{}", self.0 & 0xFFFF)
    }
}

impl AreaTable {
    pub fn rows(&self) -> &[MobileArea] {
        &self.0
    }

    pub fn get(&self, prefix: MobilePrefix) -> Option<MobileArea> {
        self.0.binary_search_by_key(&prefix, |area| area.prefix()).ok().map(|index| self.0[index])
    }

    /// Returns the row with the longest prefix of these digits.
    pub fn longest_match(&self, digits: &str) -> Option<MobileArea> {
        (MIN_DIGITS..=MAX_DIGITS)
            .rev()
            .find_map(|length| self.get(MobilePrefix::from_digits(digits.get(..length)?)?))
    }

    /// Returns the rows whose prefix starts with this one.
    pub fn under(&self, prefix: MobilePrefix) -> &[MobileArea] {
        let rest = &self.0[self.0.partition_point(|area| area.prefix() < prefix)..];
        let digits = prefix.to_string();
        &rest[..rest.partition_point(|area| area.prefix().to_string().starts_with(&digits))]
    }

    /// Returns the stored form.
    pub fn to_bytes(&self) -> Vec<u8> {
        self.0.iter().map(|area| area.0.to_le_bytes()).collect::<Vec<_>>().into_flattened()
    }

    /// Reads the result of [`Self::to_bytes`].
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let row = |row: &[u8]| Some(MobileArea(u64::from_le_bytes(row.try_into().ok()?)));
        bytes.chunks(8).map(row).collect::<Option<_>>().map(Self)
    }
}

/// The first row with each prefix is used.
impl FromIterator<MobileArea> for AreaTable {
    fn from_iter<I: IntoIterator<Item = MobileArea>>(rows: I) -> Self {
        let mut rows: Vec<_> = rows.into_iter().collect();
        rows.sort_by_key(|area| area.prefix());
        rows.dedup_by_key(|area| area.prefix());
        Self(rows)
    }
}

impl fmt::Debug for AreaTable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("AreaTable").field(&self.0.len()).finish()
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn packed_rows_behave_as_their_text(
            rows in prop::collection::btree_map("13[01]{1,9}", "0[3-9][0-9]{2}", 0..40),
            digits in "13[01]{1,9}",
        ) {
            let row = |(prefix, code): (&String, &String)| MobileArea::new(prefix.parse().unwrap(), code).unwrap();
            let table: AreaTable = rows.iter().rev().map(row).collect();
            let table = AreaTable::from_bytes(&table.to_bytes()).unwrap();
            let longest = rows.iter().rfind(|(prefix, _)| digits.starts_with(*prefix));
            prop_assert_eq!(table.longest_match(&digits).map(MobileArea::code), longest.map(|row| row.1.clone()));
            let under = table.under(digits.parse().unwrap()).iter().map(|area| area.prefix().to_string());
            prop_assert!(under.eq(rows.into_keys().filter(|prefix| prefix.starts_with(&digits))));
        }
    }
}
