//! Business hours, holidays and make-up workdays.

use chrono::{Datelike, NaiveDate, Timelike, Weekday};
use chrono_tz::Tz;
use serde::{Deserialize, Serialize};

use super::{Name, Routing};
use crate::Micros;
use crate::campaign::TimeOfDay;
use crate::event::EventBody;
use crate::time::calendar::{Calendar, make_up_weekday};

/// A stored schedule document.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct Schedule {
    pub(super) title: Option<String>,
    zone: Option<String>,
    hours: Vec<Hours>,
    #[serde(default)]
    special_days: Vec<SpecialDays>,
    #[serde(default)]
    national_calendar: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
struct Hours {
    days: Option<Vec<Weekday>>,
    from: TimeOfDay,
    to: TimeOfDay,
}

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
struct SpecialDays {
    from: NaiveDate,
    to: Option<NaiveDate>,
    title: Option<String>,
    #[serde(default)]
    hours: Vec<Hours>,
}

/// The state of a schedule at an instant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ScheduleState {
    Open,
    Closed,
    /// On a special day without hours.
    Holiday,
}

impl Hours {
    fn is_on(&self, day: Weekday) -> bool {
        self.days.as_ref().is_none_or(|days| days.contains(&day))
    }
}

impl Routing {
    /// Returns the timeline event that explains a schedule's state.
    pub(crate) fn hours_event(&self, name: &Name, now: Micros) -> EventBody {
        let day = self.schedules.get(name).and_then(|schedule| {
            let date = now.local(schedule.zone(self.zone)).date_naive();
            match schedule.special_days_on(date) {
                Some(days) => days.title.as_deref(),
                None => self.calendar.holiday_name(date).filter(|_| schedule.national_calendar),
            }
        });
        EventBody::HoursChecked {
            schedule: name.clone(),
            state: self.schedule_state(name, now),
            day: day.map(str::to_owned),
        }
    }
}

impl Schedule {
    pub(super) fn at(&self, now: Micros, account_zone: Tz, calendar: &Calendar) -> ScheduleState {
        let local = now.local(self.zone(account_zone));
        let (date, minute) = (local.date_naive(), local.hour() * 60 + local.minute());
        let covers = |(from, to): &(TimeOfDay, TimeOfDay)| {
            (u32::from(from.minutes())..u32::from(to.minutes())).contains(&minute)
        };
        match self.hours_on(date, self.national_calendar.then_some(calendar)) {
            None => ScheduleState::Holiday,
            Some(hours) if hours.iter().any(covers) => ScheduleState::Open,
            Some(_) => ScheduleState::Closed,
        }
    }

    pub(crate) fn zone(&self, account_zone: Tz) -> Tz {
        self.zone.as_ref().and_then(|zone| zone.parse().ok()).unwrap_or(account_zone)
    }

    /// Whether it follows the national calendar.
    pub fn uses_calendar(&self) -> bool {
        self.national_calendar
    }

    /// Whether the date is a special day with hours.
    pub(crate) fn is_make_up_day(&self, date: NaiveDate) -> bool {
        self.special_days_on(date).is_some_and(|days| !days.hours.is_empty())
    }

    /// Returns a date's open hours, or `None` on a holiday. Special days override the calendar.
    pub(crate) fn hours_on(
        &self,
        date: NaiveDate,
        calendar: Option<&Calendar>,
    ) -> Option<Vec<(TimeOfDay, TimeOfDay)>> {
        let (hours, weekday) = match (self.special_days_on(date), calendar) {
            (Some(days), _) if days.hours.is_empty() => return None,
            (Some(days), _) => (&days.hours, date.weekday()),
            (None, Some(calendar)) if calendar.is_holiday(date) => return None,
            (None, Some(calendar)) if calendar.is_make_up_day(date) => {
                let has_hours = |day| self.hours.iter().any(|hours| hours.is_on(day));
                (&self.hours, make_up_weekday(date, has_hours))
            }
            (None, _) => (&self.hours, date.weekday()),
        };
        let today = hours.iter().filter(|hours| hours.is_on(weekday));
        Some(today.map(|hours| (hours.from, hours.to)).collect())
    }

    fn special_days_on(&self, date: NaiveDate) -> Option<&SpecialDays> {
        let mut all = self.special_days.iter();
        all.find(|days| (days.from..=days.to.unwrap_or(days.from)).contains(&date))
    }
}
