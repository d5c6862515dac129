//! The `month` parameter of monthly reports.

use std::fmt;
use std::ops::Range;

use chrono::{Datelike as _, Months, NaiveDate};
use chrono_tz::Tz;
use yunling_domain::error_code::BAD_PARAMETER;
use yunling_domain::time::parse_month;
use yunling_domain::{AccountId, Micros};

use crate::{App, AppError};

/// A calendar month in an account's time zone. It prints as `2026-11`.
#[derive(Debug, Clone, Copy)]
pub struct Month {
    first_day: NaiveDate,
    pub zone: Tz,
}

impl Month {
    /// Without a text, returns the current month.
    pub(crate) fn parse(
        app: &App,
        account: &AccountId,
        text: Option<&str>,
    ) -> Result<Self, AppError> {
        let zone =
            app.config().account(account).map_or(app.settings().zone.0, |config| config.zone);
        let first_day = match text {
            Some(text) => parse_month(text).filter(|day| (1970..=9998).contains(&day.year())),
            None => app.clock().now().date(zone).with_day(1),
        };
        let first_day = first_day.ok_or_else(|| {
            AppError::field(BAD_PARAMETER, "month", "expected a year and month, such as 2026-11")
        })?;
        Ok(Self { first_day, zone })
    }

    pub(crate) fn period(self) -> Range<Micros> {
        let end = self.first_day + Months::new(1);
        Micros::from_date(self.first_day, self.zone)..Micros::from_date(end, self.zone)
    }

    pub(crate) fn dates(self) -> impl Iterator<Item = NaiveDate> {
        self.first_day.iter_days().take_while(move |date| date.month() == self.first_day.month())
    }
}

impl fmt::Display for Month {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{:02}", self.first_day.year(), self.first_day.month())
    }
}
