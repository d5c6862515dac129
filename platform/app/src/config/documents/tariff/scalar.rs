//! Amounts and prefixes in documents.

use std::fmt;
use std::str::FromStr;

use yunling_domain::billing::Money;
use yunling_domain::numbers::Prefix;

const ONE_YUAN: Money = Money(1_000_000);
/// The starts of the numbers that have no country code.
const SERVICE_PREFIXES: [&str; 7] = ["400", "800", "700", "95", "96", "10", "12"];

/// An amount from 0 to `MAX` yuan. It is stored as decimal text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Yuan<const MAX: i64 = 999_999_999>(Money);

pub type Price = Yuan<1_000>;

impl<const MAX: i64> Yuan<MAX> {
    pub const fn get(self) -> Money {
        self.0
    }
}

impl<const MAX: i64> fmt::Display for Yuan<MAX> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<const MAX: i64> FromStr for Yuan<MAX> {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        // JSON encoders write 0.000001 as 1e-6. A float prints the same digits without the exponent.
        let float = text.parse::<f64>().ok().filter(|_| text.contains(['e', 'E']));
        let amount = float.map_or_else(|| text.parse(), |float| float.to_string().parse::<Money>());
        let range = Money::ZERO..=ONE_YUAN.times(MAX);
        amount.ok().filter(|amount| range.contains(amount)).map(Self).ok_or_else(|| {
            let found: String = text.chars().take(32).collect();
            format!("expected 0 to {MAX} yuan with at most 6 decimals, found {found:?}")
        })
    }
}

/// A rate's prefix. `None` is `*`, which matches every number.
///
/// A mistyped prefix would silently leave its calls to a shorter prefix's price, so this refuses
/// more than [`Prefix`] does.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RatePrefix(pub Option<Prefix>);

impl fmt::Display for RatePrefix {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0 {
            Some(prefix) => prefix.fmt(f),
            None => f.write_str("*"),
        }
    }
}

impl FromStr for RatePrefix {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let text = text.trim();
        if text == "*" {
            return Ok(Self(None));
        }
        let is_bare = text.len() <= 15 && text.bytes().all(|byte| byte.is_ascii_digit());
        let unmatched = || {
            format!(
                "no number starts with {text}: write 0{text} for an area code, or +{text} for a country code"
            )
        };
        let prefix = text.parse::<Prefix>().map_err(|error| {
            let lacks_start = is_bare && text.starts_with(|first| matches!(first, '2'..='9'));
            if lacks_start { unmatched() } else { error.to_string() }
        })?;
        let normal = prefix.to_string();
        if is_list_or_range(text) {
            Err(format!("{text:?} looks like several prefixes: give each its own rate"))
        } else if normal.starts_with("+860") {
            Err(format!("{text:?} has a 0 after the country code: remove it"))
        } else if normal.starts_with('+')
            || SERVICE_PREFIXES.iter().any(|start| normal.starts_with(start))
        {
            Ok(Self(Some(prefix)))
        } else {
            Err(unmatched())
        }
    }
}

/// Whether the text is like `130-139` or `010 0571`, which [`Prefix`] reads as one long prefix.
fn is_list_or_range(text: &str) -> bool {
    let mut groups = text.split([' ', '-']).filter(|group| !group.is_empty());
    groups.next().zip(groups.next()).is_some_and(|(first, second)| {
        first.get(..1) == second.get(..1)
            && (first.len() == second.len() || (first.starts_with('0') && first != "0086"))
    })
}
