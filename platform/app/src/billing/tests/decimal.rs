//! Schoolbook arithmetic on decimal digits. It shares nothing with `Money`; the two are compared as
//! text.

use std::fmt;
use std::iter::Sum;
use std::ops::{Add, Neg, Sub};

const WHOLE: usize = 14;
const FRACTION: usize = 10;

/// Digits in ten's complement, most significant first.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Decimal([u32; WHOLE + FRACTION]);

impl Decimal {
    pub(super) const ZERO: Self = Self([0; WHOLE + FRACTION]);

    pub(super) fn new(text: &str) -> Self {
        if let Some(positive) = text.strip_prefix('-') {
            return -Self::new(positive);
        }
        let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
        let digits = format!("{whole:0>WHOLE$}{fraction:0<FRACTION$}").into_bytes();
        Self(std::array::from_fn(|place| u32::from(digits[place] - b'0')))
    }

    fn carried(mut self) -> Self {
        let mut carry = 0;
        for digit in self.0.iter_mut().rev() {
            (carry, *digit) = ((*digit + carry) / 10, (*digit + carry) % 10);
        }
        self
    }

    pub(super) fn exceeds(self, other: Self) -> bool {
        (other - self).0[0] >= 5
    }

    pub(super) fn times(self, count: u32) -> Self {
        Self(self.0.map(|digit| digit * count)).carried()
    }

    /// Divides a non-negative number, and rounds half up to six decimals.
    pub(super) fn divided_by(mut self, divisor: u32) -> Self {
        let mut rest = 0;
        for digit in &mut self.0 {
            let part = rest * 10 + *digit;
            (*digit, rest) = (part / divisor, part % divisor);
        }
        let mut rounded = self + Self::new("0.0000005");
        rounded.0[WHOLE + 6..].fill(0);
        rounded
    }
}

impl Add for Decimal {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self(std::array::from_fn(|place| self.0[place] + other.0[place])).carried()
    }
}

impl Neg for Decimal {
    type Output = Self;

    fn neg(self) -> Self {
        Self(self.0.map(|digit| 9 - digit)) + Self::new("0.0000000001")
    }
}

impl Sub for Decimal {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        self.add(-other)
    }
}

impl Sum for Decimal {
    fn sum<I: Iterator<Item = Self>>(terms: I) -> Self {
        terms.fold(Self::ZERO, Add::add)
    }
}

impl fmt::Display for Decimal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if Self::ZERO.exceeds(*self) {
            return write!(f, "-{}", -*self);
        }
        let digits: String = self.0.iter().map(u32::to_string).collect();
        let (whole, fraction) = digits.split_at(WHOLE);
        write!(f, "{:0>1}.{:0<2}", whole.trim_start_matches('0'), fraction.trim_end_matches('0'))
    }
}

impl fmt::Debug for Decimal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

#[test]
fn matches_known_results() {
    let new = Decimal::new;
    assert_eq!((new("0.1") + new("0.2")).to_string(), "0.30");
    assert_eq!((new("1") - new("10.005")).to_string(), "-9.005");
    assert_eq!(new("0.1").times(7).divided_by(60).to_string(), "0.011667");
    assert_eq!(new("0.00003").divided_by(60).to_string(), "0.000001");
    assert_eq!(new("0.000029").divided_by(60).to_string(), "0.00");
}
