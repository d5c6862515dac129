//! A month's totals. They come from the ledger, so they outlast the call records.

use std::collections::BTreeMap;
use std::ops::Range;

use chrono::{Days, NaiveDate};
use yunling_domain::billing::Money;
use yunling_domain::{AccountId, Micros};
use yunling_store::StoreError;
use yunling_store::billing::statements::{self, LedgerRange, LedgerTotals};

use crate::auth::{Granted, ReadBilling};
use crate::requests::month::Month;
use crate::{App, AppError};

/// Bounds a workbook's memory, and the time for which its request waits.
const LEGS_PER_PART: u64 = 200_000;

#[derive(Debug, Clone)]
pub struct Statement {
    pub account: AccountId,
    pub month: Month,
    /// `None` if the account has no balance of its own.
    pub opening_balance: Option<Money>,
    pub total: LedgerTotals,
    /// The charges that came from the parent's balance.
    pub paid_by_parent: Money,
    /// Every day of the month.
    pub days: BTreeMap<NaiveDate, LedgerTotals>,
    pub accounts: BTreeMap<AccountId, AccountCharges>,
    /// The days that were summed, each with its number of charges.
    pub(crate) ranges: Vec<(LedgerRange, u64)>,
}

#[derive(Debug, Clone, Default)]
pub struct AccountCharges {
    /// `None` if the account was deleted.
    pub name: Option<String>,
    pub totals: LedgerTotals,
}

/// Returns the statement of a month (`2026-11`; by default the current one).
///
/// # Errors
/// `BAD_PARAMETER` for an invalid month.
pub async fn get(
    app: &App,
    principal: &Granted<ReadBilling>,
    month: Option<&str>,
) -> Result<Statement, AppError> {
    let (config, account) = (app.config(), principal.account());
    let month = Month::parse(app, account, month.filter(|month| !month.is_empty()))?;
    let mut statement = Statement {
        account: account.clone(),
        month,
        opening_balance: None,
        total: LedgerTotals::default(),
        paid_by_parent: Money::ZERO,
        days: month.dates().map(|date| (date, LedgerTotals::default())).collect(),
        accounts: BTreeMap::new(),
        ranges: Vec::new(),
    };
    // A sub-account may have gained or lost its own balance since, so both ledgers are read.
    if let Some(parent) = config.parent_of(account) {
        statement.add_ledger(app, &parent.id).await?;
        statement.paid_by_parent = statement.total.charges;
    }
    let has_ledger = statement.add_ledger(app, account).await?;
    let billing = config.account(account).and_then(|account| account.billing.as_ref());
    if has_ledger || billing.is_some_and(|billing| billing.payer == *account) {
        let last =
            statements::last_before(app.store().reader(), account, month.period().start).await?;
        statement.opening_balance = Some(last.map_or(Money::ZERO, |entry| entry.balance));
    }
    statement.ranges.sort_by_key(|(range, _)| range.period.start);
    statement.accounts.retain(|_, charges| charges.totals.legs > 0);
    for (id, charges) in &mut statement.accounts {
        charges.name = config.account(id).map(|account| account.name.clone());
    }
    Ok(statement)
}

impl Statement {
    pub fn closing_balance(&self) -> Option<Money> {
        let LedgerTotals { charges, top_ups, adjustments, .. } = self.total;
        Some(self.opening_balance? + top_ups + adjustments - charges + self.paid_by_parent)
    }

    /// The number of workbooks that list the charges.
    pub fn parts(&self) -> u64 {
        self.total.legs.div_ceil(LEGS_PER_PART).max(1)
    }

    /// Returns each range with the positions of those of its charges that are in a part, from 1.
    pub(crate) fn part(&self, part: u64) -> impl Iterator<Item = (&LedgerRange, Range<u64>)> {
        let counts = self.ranges.iter().map(|(_, legs)| *legs);
        let positions = split((part - 1) * LEGS_PER_PART..part * LEGS_PER_PART, counts);
        self.ranges.iter().map(|(range, _)| range).zip(positions)
    }

    /// Adds the entries that the account may see. Returns whether the ledger had begun by the
    /// month's end.
    async fn add_ledger(&mut self, app: &App, payer: &AccountId) -> Result<bool, StoreError> {
        let (reader, zone) = (app.store().reader(), self.month.zone);
        // Entries are committed in time order, so stopping at this one keeps all queries consistent
        // while calls end.
        let last = statements::last_before(reader, payer, self.month.period().end).await?;
        let Some(end) = last.map(|entry| Micros(entry.at.0 + 1)) else { return Ok(false) };
        let sub_account = (*payer != self.account).then(|| self.account.clone());
        for (&date, day) in &mut self.days {
            let day_end = Micros::from_date(date + Days::new(1), zone);
            let period = Micros::from_date(date, zone)..day_end.min(end);
            if period.is_empty() {
                continue;
            }
            let range =
                LedgerRange { payer: payer.clone(), sub_account: sub_account.clone(), period };
            let mut sum = LedgerTotals::default();
            for (account, totals) in statements::totals(reader, &range).await? {
                self.accounts.entry(account).or_default().totals += totals;
                sum += totals;
            }
            *day += sum;
            self.total += sum;
            self.ranges.push((range, sum.legs));
        }
        Ok(true)
    }
}

/// Converts positions in consecutive lists, taken as one, to positions in each list.
fn split(
    mut wanted: Range<u64>,
    lengths: impl Iterator<Item = u64>,
) -> impl Iterator<Item = Range<u64>> {
    lengths.map(move |length| {
        let within = wanted.start.min(length)..wanted.end.min(length);
        wanted = wanted.start - within.start..wanted.end - within.end;
        within
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_cover_each_charge_once() {
        let part = |wanted| split(wanted, [3, 0, 6, 1].into_iter()).collect::<Vec<_>>();
        assert_eq!(part(0..4), [0..3, 0..0, 0..1, 0..0]);
        assert_eq!(part(4..8), [3..3, 0..0, 1..5, 0..0]);
        assert_eq!(part(8..12), [3..3, 0..0, 5..6, 0..1]);
    }
}
