//! The national calendar: public holidays, and the weekend days that are worked in exchange.

use std::collections::BTreeSet;

use chrono::{Datelike, NaiveDate, Weekday};
use serde::Deserialize;

/// The operator's calendar, for campaigns and schedules that opt in.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Calendar {
    holidays: Vec<Holiday>,
    workdays: BTreeSet<NaiveDate>,
}

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
struct Holiday {
    from: NaiveDate,
    to: Option<NaiveDate>,
}

impl Calendar {
    /// Whether it has no dates, as on a node without a calendar.
    pub fn is_empty(&self) -> bool {
        self.holidays.is_empty() && self.workdays.is_empty()
    }

    /// Whether the date is a public holiday.
    pub fn is_holiday(&self, date: NaiveDate) -> bool {
        self.holidays
            .iter()
            .any(|holiday| (holiday.from..=holiday.to.unwrap_or(holiday.from)).contains(&date))
    }

    /// Whether the date is a make-up workday.
    pub fn is_make_up_day(&self, date: NaiveDate) -> bool {
        self.workdays.contains(&date)
    }

    /// Returns the first invalid field and a description of the problem.
    pub fn problem(&self) -> Option<(&'static str, String)> {
        let is_reversed = |holiday: &&Holiday| holiday.to.is_some_and(|to| to < holiday.from);
        if let Some(holiday) = self.holidays.iter().find(is_reversed) {
            return Some((
                "holidays",
                format!("the holiday from {} ends before it starts", holiday.from),
            ));
        }
        let conflicting_date = self.workdays.iter().find(|date| self.is_holiday(**date))?;
        Some(("workdays", format!("{conflicting_date} is also a holiday")))
    }
}

/// The weekday whose hours apply on a make-up workday. Hours that cover Monday to Friday are a
/// working week, and use Monday's. Others, such as those of a weekly call, are not moved.
pub(crate) fn make_up_weekday(date: NaiveDate, has_hours: impl Fn(Weekday) -> bool) -> Weekday {
    let working_week = [Weekday::Mon, Weekday::Tue, Weekday::Wed, Weekday::Thu, Weekday::Fri];
    let weekday = date.weekday();
    if !working_week.contains(&weekday) && working_week.into_iter().all(has_hours) {
        Weekday::Mon
    } else {
        weekday
    }
}
