use chrono::Datelike;
use chrono_tz::Tz;

use super::Money;
use crate::error_code::{INSUFFICIENT_FUNDS, SPENDING_LIMIT};
use crate::policy::Rule;
use crate::{ErrorCode, Micros};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SpendingLimits {
    /// How far the balance may fall below zero.
    pub credit: Money,
    pub daily: Option<Money>,
    pub monthly: Option<Money>,
    /// The zone of the payer's days and months.
    pub zone: Tz,
}

/// A payer's funds.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Balance {
    /// The sum of the ledger.
    pub amount: Money,
    /// The sum of the live legs' reservations.
    pub reserved: Money,
    pub last_entry_at: Micros,
    /// The charges on the day of the last entry.
    pub day_charges: Money,
    /// The charges in the month of the last entry.
    pub month_charges: Money,
    /// Whether the low-balance alert has been sent since the balance was last above its threshold.
    pub is_alerted: bool,
}

/// The reason why an amount cannot be reserved.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Shortfall {
    /// `Funds`, `DailySpend` or `MonthlySpend`.
    pub rule: Rule,
    pub needed: Money,
    /// Whether live calls have reserved the funds, and so may yet release them.
    pub is_temporary: bool,
}

impl Shortfall {
    pub fn code(&self) -> ErrorCode {
        if self.rule == Rule::Funds { INSUFFICIENT_FUNDS } else { SPENDING_LIMIT }
    }
}

impl Balance {
    /// Returns the charges of today and of this month.
    pub fn spent(&self, zone: Tz, now: Micros) -> (Money, Money) {
        // Another node's clock may be ahead.
        let (last, today) = (self.last_entry_at.date(zone), now.max(self.last_entry_at).date(zone));
        (
            if last == today { self.day_charges } else { Money::ZERO },
            if last.with_day(1) == today.with_day(1) { self.month_charges } else { Money::ZERO },
        )
    }

    /// Returns what each rule allows, before reservations.
    fn allowances(
        &self,
        limits: &SpendingLimits,
        now: Micros,
    ) -> impl Iterator<Item = (Rule, Money)> + Clone + use<> {
        let (today, this_month) = self.spent(limits.zone, now);
        std::iter::once((Rule::Funds, self.amount + limits.credit))
            .chain(limits.monthly.map(|limit| (Rule::MonthlySpend, limit - this_month)))
            .chain(limits.daily.map(|limit| (Rule::DailySpend, limit - today)))
    }

    /// Returns how much can still be reserved. It is never negative.
    pub fn available(&self, limits: &SpendingLimits, now: Micros) -> Money {
        let least = self.allowances(limits, now).map(|(_, allowance)| allowance).min();
        (least.unwrap_or_default() - self.reserved).max(Money::ZERO)
    }

    /// Checks that `needed` can be reserved. A free call always can.
    ///
    /// # Errors
    /// The rule that refuses it.
    pub fn check(
        &self,
        needed: Money,
        limits: &SpendingLimits,
        now: Micros,
    ) -> Result<(), Shortfall> {
        let allowances = self.allowances(limits, now).filter(|_| needed > Money::ZERO);
        for (reserved, is_temporary) in [(Money::ZERO, false), (self.reserved, true)] {
            let mut exceeded =
                allowances.clone().filter(|(_, allowed)| *allowed < needed + reserved);
            if let Some((rule, _)) = exceeded.next() {
                return Err(Shortfall { rule, needed, is_temporary });
            }
        }
        Ok(())
    }

    /// Adds a ledger entry's signed amount, and returns the entry's time. The times of one payer's
    /// entries strictly increase, so they also identify and order them.
    pub fn post(&mut self, amount: Money, zone: Tz, now: Micros) -> Micros {
        let at = now.max(Micros(self.last_entry_at.0 + 1));
        (self.day_charges, self.month_charges) = self.spent(zone, at);
        self.amount += amount;
        self.last_entry_at = at;
        at
    }

    /// Like [`Self::post`], but deducts a charge and counts it towards the spending limits.
    pub fn post_charge(&mut self, charge: Money, zone: Tz, now: Micros) -> Micros {
        let at = self.post(-charge, zone, now);
        self.day_charges += charge;
        self.month_charges += charge;
        at
    }
}
