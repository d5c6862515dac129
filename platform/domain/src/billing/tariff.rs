use std::collections::HashMap;

use serde::{Deserialize, Serialize};

use super::Money;
use crate::numbers::Prefix;
use crate::{Micros, Number};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Direction {
    Outbound,
    Inbound,
}

/// The price of an answered leg. Its amounts are never negative.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Rate {
    /// Per minute.
    pub price: Money,
    pub connection_fee: Money,
    pub first_block_s: u32,
    /// At least 1.
    pub increment_s: u32,
}

impl Rate {
    /// The time that must be affordable before a leg starts.
    pub(super) const OPENING_S: u32 = 60;

    /// Rounds a duration up to the first block and whole increments.
    pub fn billed_s(&self, duration_s: u32) -> u32 {
        let increments = duration_s.saturating_sub(self.first_block_s).div_ceil(self.increment_s);
        self.first_block_s.saturating_add(increments.saturating_mul(self.increment_s))
    }

    /// Returns the amount for an answered leg, rounded half up to a millionth of a yuan.
    pub fn amount(&self, duration_s: u32) -> Money {
        let time = (i128::from(self.price.0) * i128::from(self.billed_s(duration_s)) + 30) / 60;
        self.connection_fee + Money(time.try_into().unwrap_or(i64::MAX))
    }

    /// Returns the amount that is reserved when a leg starts.
    pub fn opening_amount(&self) -> Money {
        self.amount(Self::OPENING_S)
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TariffRow {
    /// A prefix of the called number, in either direction. `None` matches every number.
    pub prefix: Option<Prefix>,
    pub direction: Direction,
    /// `None` if the rate has always applied.
    pub effective_from: Option<Micros>,
    pub rate: Rate,
}

/// Rates by direction and prefix.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Tariff(HashMap<(Direction, Option<Prefix>), Vec<TariffRow>>);

impl Tariff {
    /// Returns the latest effective rate of the longest prefix that has one.
    pub fn find(&self, direction: Direction, called: &Number, at: Micros) -> Option<Rate> {
        Prefix::prefixes_of(called).map(Some).chain([None]).find_map(|prefix| {
            let rows = self.0.get(&(direction, prefix))?.iter();
            let effective = rows.filter(|row| row.effective_from <= Some(at));
            Some(effective.max_by_key(|row| row.effective_from)?.rate)
        })
    }

    /// Returns every row, unordered.
    pub fn rows(&self) -> impl Iterator<Item = &TariffRow> {
        self.0.values().flatten()
    }
}

impl FromIterator<TariffRow> for Tariff {
    fn from_iter<I: IntoIterator<Item = TariffRow>>(rows: I) -> Self {
        let mut tariff = Self::default();
        for row in rows {
            tariff.0.entry((row.direction, row.prefix.clone())).or_default().push(row);
        }
        tariff
    }
}
