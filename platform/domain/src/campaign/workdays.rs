//! The schedule resource and national calendar that a campaign follows.

use std::sync::Arc;

use chrono::NaiveDate;
use chrono_tz::Tz;
use serde::{Deserialize, Serialize};

use super::schedule::{WindowEdge, instant, local};
use crate::Micros;
use crate::centre::{self, Name, Routing};
use crate::time::calendar::Calendar;

/// A campaign's choice of schedule resource and calendar. Only the choice is stored. The contents
/// are loaded for each use, so that edits apply to running campaigns.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Workdays {
    /// The schedule resource that must be open.
    pub schedule: Option<Name>,
    /// Whether the national calendar applies.
    pub national_calendar: bool,
    #[serde(skip)]
    resource: Option<(Arc<centre::Schedule>, Tz)>,
    #[serde(skip)]
    calendar: Option<Arc<Calendar>>,
}

impl Workdays {
    /// Creates the choice without loading its contents.
    pub fn new(schedule: Option<Name>, national_calendar: bool) -> Self {
        Self { schedule, national_calendar, resource: None, calendar: None }
    }

    /// Whether the campaign follows neither a schedule resource nor the calendar.
    pub fn is_empty(&self) -> bool {
        self.schedule.is_none() && !self.national_calendar
    }

    /// Returns false if the schedule or the calendar no longer exists.
    pub(super) fn load(&mut self, routing: &Routing) -> bool {
        let resource = self.schedule.as_ref().and_then(|name| routing.schedules.get(name));
        self.resource =
            resource.map(|resource| (Arc::clone(resource), resource.zone(routing.zone)));
        let uses_calendar =
            self.national_calendar || resource.is_some_and(|resource| resource.uses_calendar());
        self.calendar = uses_calendar.then(|| Arc::clone(&routing.calendar));
        self.schedule.is_some() == resource.is_some()
            && !(self.national_calendar && routing.calendar.is_empty())
    }

    pub(super) fn is_holiday(&self, date: NaiveDate) -> bool {
        self.national_calendar
            && self.calendar.as_ref().is_some_and(|calendar| calendar.is_holiday(date))
    }

    pub(super) fn is_make_up_day(&self, date: NaiveDate) -> bool {
        self.calendar.as_ref().is_some_and(|calendar| calendar.is_make_up_day(date))
            || self.resource.as_ref().is_some_and(|(schedule, _)| schedule.is_make_up_day(date))
    }

    /// Returns the parts of a time span in which the schedule resource is open, in its own zone.
    /// Some may be empty.
    pub(super) fn clip(&self, opens: Micros, closes: Micros) -> Vec<(Micros, Micros)> {
        let Some((schedule, zone)) = &self.resource else { return vec![(opens, closes)] };
        let (first, last) = (local(*zone, opens).date(), local(*zone, closes).date());
        let mut parts = Vec::new();
        for day in first.iter_days().take_while(|day| *day <= last) {
            for (from, to) in schedule.hours_on(day, self.calendar.as_deref()).unwrap_or_default() {
                let from = instant(*zone, day, from, WindowEdge::Opening);
                let to = instant(*zone, day, to, WindowEdge::Closing);
                parts.push((from.max(opens), to.min(closes)));
            }
        }
        parts
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use chrono::DateTime;
    use serde_json::{from_value, json};

    use super::*;
    use crate::campaign::{Schedule, ScheduleState};

    const WEEK: [&str; 5] = ["mon", "tue", "wed", "thu", "fri"];

    /// A time of 2026 in Shanghai. 1 October is a Thursday, and 10 October a Saturday.
    fn at(text: &str) -> Micros {
        let time = DateTime::parse_from_rfc3339(&format!("2026-{text}:00+08:00"));
        Micros(time.unwrap().timestamp_micros())
    }

    fn routing() -> Routing {
        let hours = json!([{ "days": WEEK, "from": "10:00", "to": "17:00" }]);
        let special = json!([
            { "from": "2026-10-01", "to": "2026-10-08" },
            { "from": "2026-10-10", "hours": [{ "from": "11:00", "to": "15:00" }] },
        ]);
        let schedules = json!({
            "own": { "hours": hours, "special_days": special },
            "national": { "hours": hours, "national_calendar": true },
            "plain": { "hours": hours },
            "urumqi": { "hours": hours, "zone": "Asia/Urumqi" },
            "never": { "hours": [] },
        });
        let calendar = json!({
            "holidays": [{ "from": "2026-10-01", "to": "2026-10-07" }], "workdays": ["2026-10-10"],
        });
        Routing {
            zone: Tz::Asia__Shanghai,
            schedules: from_value(schedules).unwrap(),
            calendar: from_value(calendar).unwrap(),
            ..Routing::default()
        }
    }

    fn campaign(days: &[&str], name: Option<&str>, national_calendar: bool) -> Schedule {
        let stored = json!({
            "windows": [{ "days": days, "from": "09:00", "to": "18:00" }],
            "workdays": { "schedule": name, "national_calendar": national_calendar },
        });
        let mut schedule: Schedule = from_value(stored).unwrap();
        schedule.load_workdays(&routing(), at("09-30T20:00"));
        schedule
    }

    #[test]
    fn campaigns_skip_holidays_and_call_on_make_up_workdays() {
        // (campaign, now, when it opens)
        let cases = [
            (campaign(&WEEK, None, false), "09-30T20:00", "10-01T09:00"),
            (campaign(&WEEK, None, false), "10-09T20:00", "10-12T09:00"),
            (campaign(&WEEK, None, true), "09-30T20:00", "10-08T09:00"),
            (campaign(&WEEK, None, true), "10-09T20:00", "10-10T09:00"),
            (campaign(&["mon"], None, true), "10-09T20:00", "10-12T09:00"),
            (campaign(&[], Some("own"), false), "09-30T20:00", "10-09T10:00"),
            (campaign(&WEEK, Some("own"), false), "10-09T20:00", "10-10T11:00"),
            (campaign(&[], Some("national"), false), "09-30T20:00", "10-08T10:00"),
            (campaign(&WEEK, Some("national"), false), "10-09T20:00", "10-10T10:00"),
            (campaign(&[], Some("plain"), true), "10-09T20:00", "10-10T10:00"),
            (campaign(&[], Some("urumqi"), false), "10-09T20:00", "10-12T12:00"),
        ];
        for (schedule, now, opens) in cases {
            let expected = ScheduleState::OpensLater { at: at(opens), before_start: false };
            assert_eq!(schedule.at(Tz::Asia__Shanghai, at(now)), expected, "{schedule:?}");
        }
        let open = campaign(&[], Some("own"), false).at(Tz::Asia__Shanghai, at("10-10T12:00"));
        assert_eq!(open, ScheduleState::Open { until: at("10-10T15:00") });
    }

    #[test]
    fn numbers_wait_for_a_schedule_that_is_missing_or_never_opens() {
        for name in ["deleted", "never"] {
            assert!(
                campaign(&[], Some(name), false).is_waiting_for_calling_hours(at("09-30T20:00")),
                "{name}"
            );
        }
    }

    #[test]
    fn only_schedules_that_opt_in_follow_the_calendar() {
        let cases = [
            ("national", "10-01T12:00", centre::ScheduleState::Holiday),
            ("national", "10-10T12:00", centre::ScheduleState::Open),
            ("plain", "10-01T12:00", centre::ScheduleState::Open),
            ("plain", "10-10T12:00", centre::ScheduleState::Closed),
        ];
        for (name, now, expected) in cases {
            assert_eq!(routing().schedule_state(name, at(now)), expected, "{name} {now}");
        }
    }
}
