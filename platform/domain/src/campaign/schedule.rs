//! A campaign's calling times: start, end, holidays, and weekly hours in the callee's zone.

use std::collections::BTreeSet;

use chrono::{
    DateTime, Datelike, Days, LocalResult, NaiveDate, NaiveDateTime, TimeDelta, TimeZone, Utc,
    Weekday,
};
use chrono_tz::Tz;
use serde::{Deserialize, Serialize};

use super::{TimeOfDay, Workdays};
use crate::Micros;
use crate::centre::Routing;
use crate::time::calendar::make_up_weekday;

/// How far ahead to search for an open day; longer than any run of holidays.
const LOOKAHEAD_DAYS: u64 = 400;
/// The step for searching past a time zone gap. Gaps are usually an hour, or a day when a zone
/// crosses the date line (Apia, 2011).
const GAP_STEP_MIN: i64 = 15;
const GAP_STEPS: i64 = 2 * 24 * 60 / GAP_STEP_MIN;

/// Calling hours on some days of the week.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Window {
    /// Empty means every day.
    #[serde(default)]
    pub days: Vec<Weekday>,
    pub from: TimeOfDay,
    /// Must be later than `from`.
    pub to: TimeOfDay,
}

impl Window {
    pub const fn daily(from: TimeOfDay, to: TimeOfDay) -> Self {
        Self { days: Vec::new(), from, to }
    }

    fn is_on(&self, day: Weekday) -> bool {
        self.days.is_empty() || self.days.contains(&day)
    }
}

/// The times at which a campaign may call.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Schedule {
    #[serde(default)]
    pub starts_at: Option<Micros>,
    /// Exclusive.
    #[serde(default)]
    pub ends_at: Option<Micros>,
    /// The hours, in the callee's zone.
    pub windows: Vec<Window>,
    /// Days without calls, in the callee's zone.
    #[serde(default)]
    pub holidays: BTreeSet<NaiveDate>,
    /// Further holidays, make-up workdays and hours; see [`Self::load_workdays`].
    #[serde(default, skip_serializing_if = "Workdays::is_empty")]
    pub workdays: Workdays,
}

/// Whether a schedule allows calls.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ScheduleState {
    /// Open now.
    Open {
        /// The closing time, exclusive.
        until: Micros,
    },
    /// Opens later.
    OpensLater {
        at: Micros,
        /// The campaign's start time has not been reached.
        before_start: bool,
    },
    /// Never opens again.
    Ended,
}

impl Schedule {
    /// Trims the windows to the given hours.
    pub fn clamp_hours(&mut self, from: TimeOfDay, to: TimeOfDay) {
        for window in &mut self.windows {
            window.from = window.from.max(from);
            window.to = window.to.min(to);
        }
        self.windows.retain(|window| window.from < window.to);
    }

    /// Loads the schedule resource and calendar that the campaign follows. If one is missing or
    /// never opens, clears the windows, so that the numbers wait until it is corrected.
    pub fn load_workdays(&mut self, routing: &Routing, now: Micros) {
        if self.workdays.is_empty() {
            return;
        }
        let from = self.starts_at.map_or(now, |start| start.max(now));
        if !self.workdays.load(routing) || self.next_span(routing.zone, from).is_none() {
            self.windows.clear();
        }
    }

    /// Whether the campaign has not ended but has no windows left, as after [`Self::clamp_hours`].
    /// Its numbers then wait for new hours.
    pub fn is_waiting_for_calling_hours(&self, now: Micros) -> bool {
        self.windows.is_empty() && self.ends_at.is_none_or(|end| now < end)
    }

    /// Returns the schedule's state at `now` for a callee in `zone`.
    pub fn at(&self, zone: Tz, now: Micros) -> ScheduleState {
        if self.ends_at.is_some_and(|end| now >= end) {
            return ScheduleState::Ended;
        }
        let from = self.starts_at.map_or(now, |start| start.max(now));
        let Some((opens, closes)) = self.next_span(zone, from) else { return ScheduleState::Ended };
        let start = opens.max(from);
        if self.ends_at.is_some_and(|end| start >= end) {
            return ScheduleState::Ended;
        }
        if start > now {
            return ScheduleState::OpensLater { at: start, before_start: from > now };
        }
        ScheduleState::Open { until: self.ends_at.map_or(closes, |end| end.min(closes)) }
    }

    /// Returns the first open span that ends after `from`.
    fn next_span(&self, zone: Tz, from: Micros) -> Option<(Micros, Micros)> {
        let today = local(zone, from).date();
        let days = (0..=LOOKAHEAD_DAYS).map_while(|ahead| today.checked_add_days(Days::new(ahead)));
        days.filter(|day| !self.holidays.contains(day) && !self.workdays.is_holiday(*day))
            .find_map(|day| self.spans(zone, day).into_iter().find(|(_, closes)| *closes > from))
    }

    /// Returns a day's open spans in order, merging those that overlap or touch.
    fn spans(&self, zone: Tz, day: NaiveDate) -> Vec<(Micros, Micros)> {
        let weekday = if self.workdays.is_make_up_day(day) {
            make_up_weekday(day, |day| self.windows.iter().any(|window| window.is_on(day)))
        } else {
            day.weekday()
        };
        let windows = self.windows.iter().filter(|window| window.is_on(weekday));
        let mut spans: Vec<(Micros, Micros)> = windows
            .flat_map(|window| {
                let opens = instant(zone, day, window.from, WindowEdge::Opening);
                self.workdays.clip(opens, instant(zone, day, window.to, WindowEdge::Closing))
            })
            .filter(|(opens, closes)| opens < closes)
            .collect();
        spans.sort_unstable();
        let mut merged: Vec<(Micros, Micros)> = Vec::with_capacity(spans.len());
        for (opens, closes) in spans {
            match merged.last_mut() {
                Some(last) if opens <= last.1 => last.1 = last.1.max(closes),
                _ => merged.push((opens, closes)),
            }
        }
        merged
    }
}

/// Which end of a window a time is. An ambiguous local time resolves to the instant that shortens
/// the window.
#[derive(Clone, Copy)]
pub(super) enum WindowEdge {
    Opening,
    Closing,
}

pub(super) fn instant(zone: Tz, day: NaiveDate, time: TimeOfDay, edge: WindowEdge) -> Micros {
    let midnight = day.and_time(chrono::NaiveTime::MIN);
    let wall_time = midnight + TimeDelta::minutes(i64::from(time.minutes()));
    let found = (0..=GAP_STEPS).find_map(|step| {
        // A skipped local time maps to the first valid time after it.
        let local_time = wall_time + TimeDelta::minutes(step * GAP_STEP_MIN);
        match (zone.from_local_datetime(&local_time), edge) {
            (LocalResult::Single(at), _) => Some(at),
            (LocalResult::Ambiguous(_, later), WindowEdge::Opening) => Some(later),
            (LocalResult::Ambiguous(earlier, _), WindowEdge::Closing) => Some(earlier),
            (LocalResult::None, _) => None,
        }
    });
    let at = found.map_or_else(|| Utc.from_utc_datetime(&wall_time), |at| at.to_utc());
    Micros(at.timestamp_micros())
}

/// Converts an instant to local time.
pub(super) fn local(zone: Tz, at: Micros) -> NaiveDateTime {
    let second = DateTime::from_timestamp(at.second(), at.micros_of_second() * 1_000);
    second.unwrap_or_default().with_timezone(&zone).naive_local()
}

/// Returns the start of a day in the zone.
pub(crate) fn midnight(zone: Tz, day: NaiveDate) -> Micros {
    instant(zone, day, TimeOfDay::from_minutes(0), WindowEdge::Opening)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use proptest::prelude::*;

    use super::*;

    fn utc(text: &str) -> Micros {
        Micros(DateTime::parse_from_rfc3339(text).unwrap().timestamp_micros())
    }

    fn window(days: &[Weekday], from: &str, to: &str) -> Window {
        Window { days: days.to_vec(), from: from.parse().unwrap(), to: to.parse().unwrap() }
    }

    const WORKDAYS: [Weekday; 5] =
        [Weekday::Mon, Weekday::Tue, Weekday::Wed, Weekday::Thu, Weekday::Fri];

    fn office() -> Schedule {
        Schedule {
            starts_at: None,
            ends_at: None,
            windows: vec![
                window(&WORKDAYS, "09:00", "12:00"),
                window(&WORKDAYS, "14:00", "18:00"),
                window(&[Weekday::Sat], "10:00", "11:00"),
            ],
            holidays: BTreeSet::from(["2026-10-01".parse().unwrap()]),
            workdays: Workdays::default(),
        }
    }

    #[test]
    fn hours_use_the_callees_zone() {
        let shanghai = Tz::Asia__Shanghai;
        let opens = |at: &str| ScheduleState::OpensLater { at: utc(at), before_start: false };
        let open = |until: &str| ScheduleState::Open { until: utc(until) };
        // 2026-11-24 is a Tuesday. (zone, now, expected)
        let cases = [
            (shanghai, "2026-11-24T00:59:59Z", opens("2026-11-24T09:00:00+08:00")),
            (shanghai, "2026-11-24T01:00:00Z", open("2026-11-24T12:00:00+08:00")),
            (shanghai, "2026-11-24T04:00:00Z", opens("2026-11-24T14:00:00+08:00")),
            (shanghai, "2026-11-24T09:59:59Z", open("2026-11-24T18:00:00+08:00")),
            (shanghai, "2026-11-24T10:00:00Z", opens("2026-11-25T09:00:00+08:00")),
            (shanghai, "2026-11-27T10:00:00Z", opens("2026-11-28T10:00:00+08:00")),
            (shanghai, "2026-11-28T05:00:00Z", opens("2026-11-30T09:00:00+08:00")),
            // The day before a holiday, in the evening.
            (shanghai, "2026-09-30T12:00:00Z", opens("2026-10-02T09:00:00+08:00")),
            (Tz::Europe__London, "2026-11-24T01:00:00Z", opens("2026-11-24T09:00:00Z")),
        ];
        for (zone, now, expected) in cases {
            assert_eq!(office().at(zone, utc(now)), expected, "{zone} {now}");
        }
    }

    #[test]
    fn a_campaign_has_a_start_and_an_end() {
        let schedule = Schedule {
            starts_at: Some(utc("2026-11-25T10:00:00+08:00")),
            ends_at: Some(utc("2026-11-25T17:00:00+08:00")),
            ..office()
        };
        let zone = Tz::Asia__Shanghai;
        let cases = [
            (
                "2026-11-24T10:00:00+08:00",
                ScheduleState::OpensLater {
                    at: utc("2026-11-25T10:00:00+08:00"),
                    before_start: true,
                },
            ),
            (
                "2026-11-25T10:00:00+08:00",
                ScheduleState::Open { until: utc("2026-11-25T12:00:00+08:00") },
            ),
            (
                "2026-11-25T16:59:59+08:00",
                ScheduleState::Open { until: utc("2026-11-25T17:00:00+08:00") },
            ),
            ("2026-11-25T17:00:00+08:00", ScheduleState::Ended),
        ];
        for (now, expected) in cases {
            assert_eq!(schedule.at(zone, utc(now)), expected, "{now}");
        }
        // The schedule ends before it opens.
        let late = Schedule { ends_at: Some(utc("2026-11-25T08:00:00+08:00")), ..office() };
        assert_eq!(late.at(zone, utc("2026-11-24T19:00:00+08:00")), ScheduleState::Ended);
        let closed = Schedule { windows: Vec::new(), ..office() };
        assert_eq!(closed.at(zone, utc("2026-11-24T10:00:00+08:00")), ScheduleState::Ended);
    }

    #[test]
    fn merges_adjacent_windows_and_handles_clock_changes() {
        let schedule = |from: &str, to: &str| Schedule {
            windows: vec![window(&[], from, "12:00"), window(&[], "12:00", to)],
            holidays: BTreeSet::new(),
            ..office()
        };
        let zone = Tz::Asia__Shanghai;
        assert_eq!(
            schedule("09:00", "18:00").at(zone, utc("2026-11-24T11:00:00+08:00")),
            ScheduleState::Open { until: utc("2026-11-24T18:00:00+08:00") }
        );
        // 02:00 to 03:00 is skipped on 2026-03-29 and 02:00 to 03:00 comes twice on 2026-10-25.
        let berlin = Tz::Europe__Berlin;
        assert_eq!(
            schedule("02:30", "24:00").at(berlin, utc("2026-03-28T23:30:00Z")),
            ScheduleState::OpensLater { at: utc("2026-03-29T01:00:00Z"), before_start: false }
        );
        assert_eq!(
            schedule("02:30", "24:00").at(berlin, utc("2026-10-25T00:40:00Z")),
            ScheduleState::OpensLater { at: utc("2026-10-25T01:30:00Z"), before_start: false }
        );
        // Apia skipped 30 December 2011.
        let apia = schedule("09:00", "18:00").at(Tz::Pacific__Apia, utc("2011-12-30T05:00:00Z"));
        let ScheduleState::OpensLater { at, .. } = apia else { panic!("{apia:?}") };
        assert_eq!(local(Tz::Pacific__Apia, at).to_string(), "2011-12-31 09:00:00");
    }

    fn any_zone() -> impl Strategy<Value = Tz> {
        prop::sample::select(vec![
            Tz::Asia__Shanghai,
            Tz::Europe__Berlin,
            Tz::America__New_York,
            Tz::Australia__Lord_Howe,
            Tz::Asia__Kathmandu,
        ])
    }

    proptest! {
        /// The schedule is open at the returned opening time, which falls on a window's day and not
        /// on a holiday.
        #[test]
        fn schedule_is_open_at_the_returned_time(
            zone in any_zone(),
            second in 1_700_000_000_i64..1_900_000_000,
            from in 0_u16..1_400,
            length in 1_u16..600,
            day in 0_u8..7,
        ) {
            let (from, to) = (TimeOfDay::from_minutes(from), TimeOfDay::from_minutes(from + length));
            let day = Weekday::try_from(day).unwrap();
            let now = Micros(second * 1_000_000);
            let holiday = local(zone, now).date();
            let schedule = Schedule {
                starts_at: None,
                ends_at: None,
                windows: vec![Window { days: vec![day, day.succ()], from, to }],
                holidays: BTreeSet::from([holiday]),
                workdays: Workdays::default(),
            };
            let (start, until) = match schedule.at(zone, now) {
                ScheduleState::Open { until } => (now, until),
                ScheduleState::OpensLater { at, .. } => {
                    prop_assert!(at > now);
                    match schedule.at(zone, at) {
                        ScheduleState::Open { until } => (at, until),
                        other => return Err(TestCaseError::fail(format!("{other:?}"))),
                    }
                }
                // The window lies entirely in a skipped hour.
                ScheduleState::Ended => return Ok(()),
            };
            prop_assert!(start < until);
            let local_time = local(zone, start);
            prop_assert_ne!(local_time.date(), holiday);
            prop_assert!([day, day.succ()].contains(&local_time.date().weekday()));
        }
    }
}
