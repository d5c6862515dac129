//! The time range of a report, and its intervals in the account's zone.

use std::ops::Range;

use chrono_tz::Tz;
use yunling_domain::error_code::BAD_PARAMETER;
use yunling_domain::{AccountId, Micros};
use yunling_store::TimeRange;

use crate::{App, AppError};

const HOUR_MS: i64 = 3_600_000;
/// The years 1970 to 2999.
const CALENDAR_S: Range<i64> = 0..32_503_680_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Interval {
    HalfHour,
    Hour,
    Day,
}

#[derive(Debug)]
pub struct Window {
    pub range: Range<Micros>,
    pub zone: Tz,
}

impl Window {
    /// Applies the defaults and the range limit.
    pub(super) fn new(
        app: &App,
        account: &AccountId,
        range: TimeRange,
        interval: Interval,
    ) -> Result<Self, AppError> {
        let zone =
            app.config().account(account).map_or(app.settings().zone.0, |account| account.zone);
        let until = range.to.unwrap_or_else(|| app.clock().now());
        let since = range.from.unwrap_or_else(|| until.day_start(zone));
        if !CALENDAR_S.contains(&since.second()) {
            return Err(AppError::field(
                BAD_PARAMETER,
                "since",
                "expected a year from 1970 to 2999",
            ));
        }
        let max_days = if interval == Interval::Day { 366 } else { 31 };
        // The extra hour allows for the end of daylight saving time.
        if until > since.plus_days(max_days).plus_ms(HOUR_MS) {
            let detail = format!("expected at most {max_days} days before until");
            return Err(AppError::field(BAD_PARAMETER, "since", detail));
        }
        Ok(Self { range: since..until.max(since), zone })
    }

    /// The start of each interval, then the end of the last.
    pub(super) fn bounds(&self, interval: Interval) -> Vec<Micros> {
        let next = |at: &Micros| {
            let hour = at.hour_start(self.zone);
            let next = match interval {
                Interval::HalfHour if at.ms_since(hour) < HOUR_MS / 2 => hour.plus_ms(HOUR_MS / 2),
                Interval::HalfHour | Interval::Hour => hour.plus_ms(HOUR_MS),
                // A local day is not always 24 hours long.
                Interval::Day => at.day_start(self.zone).plus_ms(36 * HOUR_MS).day_start(self.zone),
            };
            (*at < next && next < self.range.end).then_some(next)
        };
        std::iter::successors(Some(self.range.start), next).chain([self.range.end]).collect()
    }
}
