//! The billing rules, written the slow and obvious way. No total is stored.

use super::decimal::Decimal;

#[derive(Debug, Clone, Copy)]
pub(super) struct ModelRate {
    pub(super) price: Decimal,
    pub(super) fee: Decimal,
    pub(super) first_block_s: u32,
    pub(super) increment_s: u32,
}

impl ModelRate {
    pub(super) fn billed_s(&self, talk_s: u32) -> u32 {
        let mut billed_s = self.first_block_s;
        while billed_s < talk_s {
            billed_s += self.increment_s;
        }
        billed_s
    }

    pub(super) fn amount(&self, talk_s: Option<u32>) -> Decimal {
        talk_s.map_or(Decimal::ZERO, |talk_s| {
            self.fee + self.price.times(self.billed_s(talk_s)).divided_by(60)
        })
    }
}

/// The billing settings of every payer.
#[derive(Debug, Clone)]
pub(super) struct Terms {
    pub(super) rates: [ModelRate; 3],
    pub(super) credit: Decimal,
    pub(super) daily: Option<Decimal>,
    pub(super) monthly: Option<Decimal>,
}

pub(super) struct Entry {
    pub(super) reference: String,
    pub(super) amount: Decimal,
    /// For a charge, the account that called and the day.
    pub(super) charged: Option<(&'static str, u32)>,
}

struct LiveLeg {
    call: String,
    rate: ModelRate,
    covered_s: Option<u32>,
}

#[derive(Default)]
pub(super) struct Payer {
    pub(super) entries: Vec<Entry>,
    legs: Vec<LiveLeg>,
}

/// Day 0 is 24 November 2026, when the fake clock starts.
fn month_of(day: u32) -> usize {
    [7, 38, 69, 97, 128, 158, 189].iter().filter(|first| **first <= day).count()
}

impl Payer {
    pub(super) fn balance(&self) -> Decimal {
        self.entries.iter().map(|entry| entry.amount).sum()
    }

    pub(super) fn reserved(&self) -> Decimal {
        self.legs.iter().map(|leg| leg.rate.amount(leg.covered_s)).sum()
    }

    /// Returns the charges of the day and of its month.
    pub(super) fn spent(&self, today: u32) -> [Decimal; 2] {
        let total = |counts: &dyn Fn(u32) -> bool| -> Decimal {
            let charges = self
                .entries
                .iter()
                .filter(|entry| entry.charged.is_some_and(|(_, day)| counts(day)));
            charges.map(|entry| -entry.amount).sum()
        };
        [total(&|day| day == today), total(&|day| month_of(day) == month_of(today))]
    }

    fn can_reserve(&self, more: Decimal, terms: &Terms, today: u32) -> bool {
        let total = self.reserved() + more;
        let mut limits = [terms.daily, terms.monthly].into_iter().zip(self.spent(today));
        more == Decimal::ZERO
            || (!total.exceeds(self.balance() + terms.credit)
                && limits.all(|(limit, spent)| {
                    limit.is_none_or(|limit| !(spent + total).exceeds(limit))
                }))
    }

    /// Returns whether it was a repeat, or `None` for a conflict.
    pub(super) fn post(&mut self, reference: &str, amount: Decimal) -> Option<bool> {
        if let Some(first) = self.entries.iter().find(|entry| entry.reference == reference) {
            return (first.amount == amount).then_some(true);
        }
        self.entries.push(Entry { reference: reference.to_owned(), amount, charged: None });
        Some(false)
    }

    pub(super) fn dial(&mut self, call: &str, rate: ModelRate, terms: &Terms, today: u32) -> bool {
        let covered_s = Some(rate.billed_s(60));
        let is_paid = self.can_reserve(rate.amount(covered_s), terms, today);
        self.legs.extend(is_paid.then(|| LiveLeg { call: call.to_owned(), rate, covered_s }));
        is_paid
    }

    pub(super) fn renew(&mut self, call: &str, wanted_s: Option<u32>, terms: &Terms, today: u32) {
        let Some(index) = self.legs.iter().position(|leg| leg.call == call) else { return };
        let LiveLeg { rate, covered_s, .. } = self.legs[index];
        let can_cover = |talk_s| {
            self.can_reserve(rate.amount(Some(talk_s)) - rate.amount(covered_s), terms, today)
        };
        let renewed_s = covered_s.zip(wanted_s).map(|(mut seconds, wanted_s)| {
            while seconds < wanted_s && can_cover(seconds + rate.increment_s) {
                seconds += rate.increment_s;
            }
            seconds.min(rate.billed_s(wanted_s))
        });
        self.legs[index].covered_s = renewed_s;
    }

    pub(super) fn end(
        &mut self,
        call: &str,
        talk_s: Option<u32>,
        account: &'static str,
        today: u32,
    ) {
        let Some(index) = self.legs.iter().position(|leg| leg.call == call) else { return };
        let LiveLeg { call, rate, covered_s } = self.legs.remove(index);
        let amount = -rate.amount(talk_s.zip(covered_s).map(|(talk_s, paid_s)| talk_s.min(paid_s)));
        if amount != Decimal::ZERO {
            self.entries.push(Entry { reference: call, amount, charged: Some((account, today)) });
        }
    }
}
