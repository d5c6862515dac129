pub(crate) mod scalar;

use std::collections::HashMap;
use std::fmt;

use chrono::NaiveDate;
use chrono_tz::Tz;
use yunling_domain::Micros;
use yunling_domain::billing::{Direction, Money, Rate, TariffRow};
use yunling_domain::time::{DocumentDate, year_problem};

use self::scalar::{Price, RatePrefix};
use super::document::{Reference, field_problem};
use super::schema::document;
use super::{Document, Name, ResourceKind, Within};
use crate::config::yaml::{FieldPath, Parsed, Text};

/// A tariff is one document, which is written in one transaction.
pub const MAX_RATES: usize = 10_000;
const MAX_PROBLEMS: usize = 100;
const DEFAULT_BLOCK_S: u32 = 60;

document! {
    /// A price list. Accounts are charged by one, and trunks can have one for their costs.
    pub struct TariffDoc {
        /// The name that accounts and trunks refer to.
        pub name: Parsed<Name>,
        /// A display name.
        pub title: Option<Parsed<Text<128>>>,
        /// Up to 10,000 rates. A call gets the latest effective rate of the longest matching prefix.
        #[serde(default)]
        pub rates: Vec<RateDoc>,
    }
}

document! {
    /// The price of calls to one prefix.
    pub struct RateDoc {
        /// A prefix of the called number, such as `139`, `010` or `+852`, or `*` for every number.
        pub prefix: Parsed<RatePrefix>,
        /// The direction of the calls. Default: outbound.
        pub direction: Option<DirectionName>,
        /// Yuan per minute, from 0 to 1000, with up to 6 decimals.
        pub price: Parsed<Price>,
        /// Yuan per answered call. Default: 0.
        pub connection_fee: Option<Parsed<Price>>,
        /// The least time that is billed, in seconds. Default: 60.
        pub first_block_s: Option<Within<0, 3_600>>,
        /// Further time is rounded up to this many seconds. Default: 60.
        pub increment_s: Option<Within<1, 3_600>>,
        /// The rate applies from the start of this day in the node's time zone. Default: always.
        pub effective_from: Option<Parsed<DocumentDate>>,
    }
}

document! {
    /// The direction of a call over a trunk.
    pub enum DirectionName {
        /// To the carrier.
        Outbound,
        /// From the carrier.
        Inbound,
    }
}

/// Identifies a rate within its tariff. It prints as `+86139` or `* inbound 2027-01-01`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct RateKey {
    pub(crate) direction: Direction,
    pub(crate) prefix: RatePrefix,
    pub(crate) effective_from: Option<NaiveDate>,
}

impl fmt::Display for RateKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.prefix.fmt(f)?;
        if self.direction == Direction::Inbound {
            f.write_str(" inbound")?;
        }
        self.effective_from.map_or(Ok(()), |date| write!(f, " {date}"))
    }
}

impl RateDoc {
    pub(crate) fn key(&self) -> RateKey {
        RateKey {
            direction: match self.direction {
                Some(DirectionName::Outbound) | None => Direction::Outbound,
                Some(DirectionName::Inbound) => Direction::Inbound,
            },
            prefix: self.prefix.0.clone(),
            effective_from: self.effective_from.map(|date| date.0.0),
        }
    }

    pub(crate) fn rate(&self) -> Rate {
        Rate {
            price: self.price.get(),
            connection_fee: self.connection_fee.map_or(Money::ZERO, |fee| fee.get()),
            first_block_s: self.first_block_s.map_or(DEFAULT_BLOCK_S, Within::get),
            increment_s: self.increment_s.map_or(DEFAULT_BLOCK_S, Within::get),
        }
    }

    pub(crate) fn to_row(&self, zone: Tz) -> TariffRow {
        let RateKey { direction, prefix, effective_from } = self.key();
        let effective_from = effective_from.map(|date| Micros::from_date(date, zone));
        TariffRow { prefix: prefix.0, direction, effective_from, rate: self.rate() }
    }
}

impl Document for TariffDoc {
    const KIND: ResourceKind = ResourceKind::Tariff;
    const KEY_FIELD: &'static str = "name";

    fn name(&self) -> String {
        self.name.to_string()
    }

    fn problems(&self) -> Vec<(FieldPath, String)> {
        let count = self.rates.len();
        if count > MAX_RATES {
            let problem = format!("a tariff may have at most {MAX_RATES} rates, found {count}");
            return vec![field_problem("rates", problem)];
        }
        let mut first_indexes = HashMap::new();
        let problems = self.rates.iter().enumerate().filter_map(|(index, rate)| {
            let at = |field: &str| FieldPath::root().key("rates").index(index).key(field);
            let key = rate.key();
            if let Some(problem) = key.effective_from.and_then(year_problem) {
                return Some((at("effective_from"), problem));
            }
            let (first, prefix) = (*first_indexes.entry(key).or_insert(index), &rate.prefix);
            (first != index).then(|| {
                let problem = format!(
                    "{prefix} already has a rate with this direction and date, at rates[{first}]"
                );
                (at("prefix"), problem)
            })
        });
        problems.take(MAX_PROBLEMS).collect()
    }

    fn references(&self) -> Vec<Reference> {
        Vec::new()
    }
}
