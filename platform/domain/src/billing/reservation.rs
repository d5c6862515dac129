use serde::{Deserialize, Serialize};

use super::{Money, Rate};
use crate::AccountId;

/// The funds that are set aside for one leg. It is stored with the leg, and fixes its payer and rate.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Reservation {
    pub payer: AccountId,
    pub rate: Rate,
    /// The talk time that is paid for. `None` once the leg has ended unanswered.
    pub covered_s: Option<u32>,
}

/// What a tenant pays for one leg.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Charge {
    pub amount: Money,
    pub billed_s: u32,
    pub rate: Rate,
}

impl Reservation {
    /// Returns the reservation that a leg needs to start.
    pub fn opening(payer: AccountId, rate: Rate) -> Self {
        let covered_s = if rate.price == Money::ZERO { u32::MAX } else { Rate::OPENING_S };
        Self { payer, rate, covered_s: Some(rate.billed_s(covered_s)) }
    }

    pub fn amount(&self) -> Money {
        self.covered_s.map_or(Money::ZERO, |covered_s| self.rate.amount(covered_s))
    }

    /// Covers as much of `wanted_s` as is possible with `available` more funds.
    #[must_use]
    pub fn resized(&self, wanted_s: Option<u32>, available: Money) -> Self {
        let (rate, budget) = (self.rate, self.amount() + available.max(Money::ZERO));
        let covered_s = self.covered_s.zip(wanted_s).map(|(covered_s, wanted_s)| {
            let mut seconds = rate.billed_s(wanted_s);
            while seconds > covered_s && rate.amount(seconds) > budget {
                seconds -= rate.increment_s;
            }
            seconds
        });
        Self { covered_s, ..self.clone() }
    }

    /// Returns the charge for a leg that lasted `talk_s`, or was not answered. It never exceeds the
    /// reserved amount, so no call can overdraw a balance.
    pub fn charge(&self, talk_s: Option<u32>) -> Charge {
        let (rate, talk_s) = (self.rate, talk_s.min(self.covered_s));
        Charge {
            amount: talk_s.map_or(Money::ZERO, |talk_s| rate.amount(talk_s)),
            billed_s: talk_s.map_or(0, |talk_s| rate.billed_s(talk_s)),
            rate,
        }
    }
}
