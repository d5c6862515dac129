//! Business hours, holidays and make-up workdays.

use chrono::{Datelike, NaiveDate, Timelike, Weekday};
use chrono_tz::Tz;
use serde::Deserialize;

use crate::Micros;
use crate::campaign::TimeOfDay;

/// A stored schedule document.
#[derive(Debug, Clone, Deserialize)]
pub struct Schedule {
    zone: Option<String>,
    hours: Vec<Hours>,
    #[serde(default)]
    special_days: Vec<SpecialDays>,
}

#[derive(Debug, Clone, Deserialize)]
struct Hours {
    days: Option<Vec<Weekday>>,
    from: TimeOfDay,
    to: TimeOfDay,
}

#[derive(Debug, Clone, Deserialize)]
struct SpecialDays {
    from: NaiveDate,
    to: Option<NaiveDate>,
    #[serde(default)]
    hours: Vec<Hours>,
}

/// The state of a schedule at an instant.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Opening {
    /// Within the hours.
    Open,
    /// Outside the hours.
    Closed,
    /// On a special day without hours.
    Holiday,
}

impl Schedule {
    pub(super) fn at(&self, now: Micros, account_zone: Tz) -> Opening {
        let local = now
            .local(self.zone.as_ref().and_then(|zone| zone.parse().ok()).unwrap_or(account_zone));
        let (date, minute) = (local.date_naive(), local.hour() * 60 + local.minute());
        let special = self
            .special_days
            .iter()
            .find(|days| (days.from..=days.to.unwrap_or(days.from)).contains(&date));
        let covers = |hours: &Hours| {
            hours.days.as_ref().is_none_or(|days| days.contains(&date.weekday()))
                && (u32::from(hours.from.minutes())..u32::from(hours.to.minutes()))
                    .contains(&minute)
        };
        match special.map(|days| &days.hours) {
            Some(hours) if hours.is_empty() => Opening::Holiday,
            hours if hours.unwrap_or(&self.hours).iter().any(covers) => Opening::Open,
            _ => Opening::Closed,
        }
    }
}
