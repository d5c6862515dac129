//! Cron expressions: minute, hour, day of the month, month, day of the week.
//!
//! Each field is `*`, a number, a range `1-5`, any of these with a step `/2`, or a comma-separated
//! list. Months and days of the week may be three-letter names, and 7 is also Sunday. If both day
//! fields are restricted, a day matching either applies (POSIX, crontab). Shortcuts such as
//! `@daily` replace all five fields.

use std::fmt;
use std::str::FromStr;

use chrono::{DateTime, NaiveDateTime, TimeDelta, TimeZone};
use chrono_tz::Tz;
use croner::parser::CronParser;
use serde::{Deserialize, Serialize};

use crate::Micros;

/// The step for searching past a time zone gap. Gaps are usually an hour, or a day when a zone
/// crosses the date line.
const GAP_STEP_MIN: i64 = 15;
const GAP_STEPS: i64 = 2 * 24 * 60 / GAP_STEP_MIN;
/// The name and range of each field.
const FIELDS: [(&str, &str); 5] = [
    ("minute", "0 to 59"),
    ("hour", "0 to 23"),
    ("day of the month", "1 to 31"),
    ("month", "1 to 12"),
    ("day of the week", "0 to 7"),
];
/// The shortcuts of crontab(5) that name a time.
const SHORTCUTS: [(&str, &str); 7] = [
    ("@hourly", "0 * * * *"),
    ("@daily", "0 0 * * *"),
    ("@midnight", "0 0 * * *"),
    ("@weekly", "0 0 * * 0"),
    ("@monthly", "0 0 1 * *"),
    ("@yearly", "0 0 1 1 *"),
    ("@annually", "0 0 1 1 *"),
];

/// A parsed cron expression.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Cron {
    text: String,
    pattern: Box<croner::Cron>,
}

/// An invalid cron expression (a client error).
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BadCron {
    /// Too few or too many fields.
    #[error(
        "expected five fields (minute, hour, day of the month, month, day of the week), found {0}"
    )]
    Fields(usize),
    /// A malformed or out-of-range field.
    #[error(
        "{field}: expected {range}; {found:?} is out of range or not of the form *, 5, 1-5 (ascending), */2 or a list of these"
    )]
    Field {
        field: &'static str,
        /// The field's valid range.
        range: &'static str,
        /// The invalid text.
        found: String,
    },
}

impl FromStr for Cron {
    type Err = BadCron;

    fn from_str(text: &str) -> Result<Self, BadCron> {
        let shortcut =
            SHORTCUTS.into_iter().find(|(name, _)| text.trim().eq_ignore_ascii_case(name));
        let text = shortcut.map_or(text, |(_, fields)| fields);
        let fields: Vec<&str> = text.split_ascii_whitespace().collect();
        let [_, _, days, _, weekdays] = fields[..] else {
            return Err(BadCron::Fields(fields.len()));
        };
        let must_match_both_day_fields = days.starts_with('*') || weekdays.starts_with('*');
        let parser = CronParser::builder()
            .sloppy_ranges(true)
            .dom_and_dow(must_match_both_day_fields)
            .build();
        // croner's errors do not name the field, so each field is first parsed alone.
        for (index, (field, range)) in FIELDS.into_iter().enumerate() {
            let mut single_field = ["*"; 5];
            single_field[index] = fields[index];
            if !fields[index].bytes().all(|byte| byte.is_ascii_graphic())
                || parser.parse(&single_field.join(" ")).is_err()
            {
                let found = fields[index].chars().take(32).collect();
                return Err(BadCron::Field { field, range, found });
            }
        }
        let text = fields.join(" ");
        let pattern = parser.parse(&text).map_err(|_| BadCron::Fields(fields.len()))?;
        let text = shortcut.map_or(text, |(name, _)| name.to_owned());
        Ok(Self { text, pattern: Box::new(pattern) })
    }
}

impl Cron {
    /// Returns the first occurrence after `after`. A time skipped by daylight saving occurs right
    /// after the gap, and a repeated time occurs once. Returns `None` if no day matches (30
    /// February).
    pub fn next_after(&self, zone: Tz, after: Micros) -> Option<Micros> {
        let next = |local: &NaiveDateTime| self.pattern.find_next_occurrence(local, false).ok();
        // Start a little earlier: a skipped time is moved forward by up to one step past the gap.
        let from = DateTime::from_timestamp(after.second() - GAP_STEP_MIN * 60, 0)?;
        let from = from.with_timezone(&zone).naive_local();
        std::iter::successors(next(&from), next)
            .filter_map(|local| resolve_local(zone, local))
            .find(|at| *at > after)
    }
}

fn resolve_local(zone: Tz, local: NaiveDateTime) -> Option<Micros> {
    (0..=GAP_STEPS)
        .find_map(|step| {
            zone.from_local_datetime(&(local + TimeDelta::minutes(step * GAP_STEP_MIN))).earliest()
        })
        .map(|at| Micros(at.timestamp_micros()))
}

impl fmt::Display for Cron {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl TryFrom<String> for Cron {
    type Error = BadCron;

    fn try_from(text: String) -> Result<Self, BadCron> {
        text.parse()
    }
}

impl From<Cron> for String {
    fn from(cron: Cron) -> Self {
        cron.text
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use proptest::prelude::*;

    use super::*;

    fn at(text: &str) -> Micros {
        Micros(DateTime::parse_from_rfc3339(text).unwrap().timestamp_micros())
    }

    #[test]
    fn finds_the_next_matching_time() {
        let shanghai = Tz::Asia__Shanghai;
        // 2026-11-24 is a Tuesday. (cron, zone, after, next)
        let cases = [
            ("* * * * *", shanghai, "2026-11-24T10:00:00+08:00", "2026-11-24T10:01:00+08:00"),
            ("0 9 * * *", shanghai, "2026-11-24T10:00:00+08:00", "2026-11-25T09:00:00+08:00"),
            ("0 9 * * *", shanghai, "2026-11-24T08:59:59+08:00", "2026-11-24T09:00:00+08:00"),
            ("0 9 * * 1-5", shanghai, "2026-11-27T09:00:00+08:00", "2026-11-30T09:00:00+08:00"),
            ("30 8,20 * * *", shanghai, "2026-11-24T08:30:00+08:00", "2026-11-24T20:30:00+08:00"),
            ("*/20 * * * *", shanghai, "2026-11-24T08:30:00+08:00", "2026-11-24T08:40:00+08:00"),
            ("5/25 * * * *", shanghai, "2026-11-24T08:30:00+08:00", "2026-11-24T08:55:00+08:00"),
            ("0 0 1 * *", shanghai, "2026-11-24T00:00:00+08:00", "2026-12-01T00:00:00+08:00"),
            ("0 0 1 * fri", shanghai, "2026-11-24T00:00:00+08:00", "2026-11-27T00:00:00+08:00"),
            ("0 0 29 feb *", shanghai, "2096-03-01T00:00:00+08:00", "2104-02-29T00:00:00+08:00"),
            ("0 12 * * SUN", shanghai, "2026-11-24T00:00:00+08:00", "2026-11-29T12:00:00+08:00"),
            ("0 12 * * 7", shanghai, "2026-11-24T00:00:00+08:00", "2026-11-29T12:00:00+08:00"),
            ("0 9 * * sat-sun", shanghai, "2026-11-24T00:00:00+08:00", "2026-11-28T09:00:00+08:00"),
            ("0 9 * * sat-sun", shanghai, "2026-11-28T09:00:00+08:00", "2026-11-29T09:00:00+08:00"),
            ("0 9 * * mon-sun", shanghai, "2026-11-28T09:00:00+08:00", "2026-11-29T09:00:00+08:00"),
            ("@daily", shanghai, "2026-11-24T10:00:00+08:00", "2026-11-25T00:00:00+08:00"),
            ("@Weekly", shanghai, "2026-11-24T10:00:00+08:00", "2026-11-29T00:00:00+08:00"),
            // 02:30 is skipped on 2026-03-29 and repeated on 2026-10-25.
            ("30 2 * * *", Tz::Europe__Berlin, "2026-03-28T12:00:00Z", "2026-03-29T01:00:00Z"),
            ("30 2 * * *", Tz::Europe__Berlin, "2026-10-25T00:30:00Z", "2026-10-26T01:30:00Z"),
        ];
        for (text, zone, after, next) in cases {
            let cron: Cron = text.parse().unwrap();
            assert_eq!(cron.next_after(zone, at(after)), Some(at(next)), "{text} after {after}");
        }
        let never: Cron = "0 0 30 2 *".parse().unwrap();
        assert_eq!(never.next_after(shanghai, at("2026-11-24T00:00:00Z")), None);
    }

    #[test]
    fn rejects_invalid_expressions() {
        let cases = [
            ("", "five fields"),
            ("* * * *", "five fields"),
            ("* * * * * *", "five fields"),
            ("60 * * * *", "minute: expected 0 to 59"),
            ("* 24 * * *", "hour: expected 0 to 23"),
            ("* * 0 * *", "day of the month: expected 1 to 31"),
            ("* * * 13 *", "month: expected 1 to 12"),
            ("* * * * 8", "day of the week: expected 0 to 7"),
            ("5-1 * * * *", "ascending"),
            ("*/0 * * * *", "not of the form"),
            ("a * * * *", "not of the form"),
            ("-1 * * * *", "not of the form"),
            ("1,,2 * * * *", "not of the form"),
            ("@reboot", "five fields"),
        ];
        for (text, expected) in cases {
            let problem = text.parse::<Cron>().unwrap_err().to_string();
            assert!(problem.contains(expected), "{text:?}: {problem}");
        }
    }

    proptest! {
        #[test]
        fn the_next_occurrence_is_always_later(
            minute in 0_u32..60,
            step in 1_u32..24,
            day in 0_u32..7,
            second in 1_600_000_000_i64..1_900_000_000,
        ) {
            let cron: Cron = format!("{minute} */{step} * * {day}").parse().unwrap();
            let mut now = Micros(second * 1_000_000);
            for _ in 0..5 {
                let next = cron.next_after(Tz::America__New_York, now).unwrap();
                prop_assert!(next > now);
                prop_assert!(next.ms_since(now) <= 8 * 24 * 3_600_000);
                now = next;
            }
        }
    }
}
