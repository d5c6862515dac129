use std::fmt;
use std::iter::Sum;
use std::ops::{Add, AddAssign, Neg, Sub, SubAssign};
use std::str::FromStr;

use serde::{Deserialize, Serialize};

const DECIMALS: usize = 6;
const PER_YUAN: u64 = 1_000_000;
const MAX_WHOLE_DIGITS: usize = 9;

/// An amount in millionths of a yuan. It prints and parses as a decimal number of yuan, and
/// serialises as the integer. Arithmetic saturates.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct Money(pub i64);

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "expected an amount in yuan, such as 12.50, with at most 9 digits before the point and 6 after it, found {0:?}"
)]
pub struct BadAmount(String);

impl Money {
    pub const ZERO: Self = Self(0);

    #[must_use]
    pub const fn times(self, count: i64) -> Self {
        Self(self.0.saturating_mul(count))
    }
}

impl FromStr for Money {
    type Err = BadAmount;

    fn from_str(text: &str) -> Result<Self, BadAmount> {
        let invalid = || BadAmount(text.chars().take(32).collect());
        let (sign, number) = match text.trim().split_at_checked(1) {
            Some(("-", rest)) => (-1, rest),
            Some(("+", rest)) => (1, rest),
            _ => (1, text.trim()),
        };
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        let has_digits = !whole.is_empty() || !fraction.is_empty();
        let fraction = fraction.trim_end_matches('0');
        let is_valid = has_digits
            && whole.len() <= MAX_WHOLE_DIGITS
            && fraction.len() <= DECIMALS
            && whole.bytes().chain(fraction.bytes()).all(|byte| byte.is_ascii_digit());
        let millionths = is_valid.then(|| format!("{whole}{fraction:0<DECIMALS$}").parse().ok());
        millionths.flatten().map(|amount| Self(amount).times(sign)).ok_or_else(invalid)
    }
}

impl fmt::Display for Money {
    /// Prints the exact amount, with at least two decimals.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (sign, amount) = (if self.0 < 0 { "-" } else { "" }, self.0.unsigned_abs());
        let (mut fraction, mut width) = (amount % PER_YUAN, DECIMALS);
        while width > 2 && fraction.is_multiple_of(10) {
            (fraction, width) = (fraction / 10, width - 1);
        }
        write!(f, "{sign}{}.{fraction:0width$}", amount / PER_YUAN)
    }
}

impl Add for Money {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self(self.0.saturating_add(other.0))
    }
}

impl Sub for Money {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        Self(self.0.saturating_sub(other.0))
    }
}

impl Neg for Money {
    type Output = Self;

    fn neg(self) -> Self {
        Self(self.0.saturating_neg())
    }
}

impl AddAssign for Money {
    fn add_assign(&mut self, other: Self) {
        *self = *self + other;
    }
}

impl SubAssign for Money {
    fn sub_assign(&mut self, other: Self) {
        *self = *self - other;
    }
}

impl Sum for Money {
    fn sum<I: Iterator<Item = Self>>(amounts: I) -> Self {
        amounts.fold(Self::ZERO, Add::add)
    }
}
