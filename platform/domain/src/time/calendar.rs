//! The national calendar: public holidays, and the weekend days that are worked in exchange.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{Datelike, NaiveDate, Weekday};
use serde::{Deserialize, Serialize};

use super::{DocumentDate, year_problem};

const MAX_NAME_CHARS: usize = 32;
/// A longer period is a mistyped date, which would close every hotline.
const MAX_PERIOD_DAYS: i64 = 31;

/// The periods of each year's arrangement, which may begin in the December before it.
pub type Years = BTreeMap<i32, Vec<Period>>;

/// The operator's calendar, for campaigns and schedules that opt in.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(from = "Setting")]
pub struct Calendar {
    years: Years,
}

/// Consecutive holidays or make-up workdays.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Period {
    pub from: NaiveDate,
    /// The last day.
    pub to: NaiveDate,
    pub kind: DayKind,
    /// May be empty.
    pub name: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DayKind {
    Holiday,
    Workday,
}

/// How far the calendar reaches from today.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Coverage {
    /// This year has no dates.
    Missing,
    /// It is December, and next year has no dates.
    Expiring,
    Current,
}

/// The node setting `calls.national_calendar`.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Setting {
    holidays: Vec<Holiday>,
    workdays: BTreeSet<DocumentDate>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Holiday {
    from: DocumentDate,
    to: Option<DocumentDate>,
}

impl From<Setting> for Calendar {
    fn from(Setting { holidays, workdays }: Setting) -> Self {
        let period = |kind, DocumentDate(from), DocumentDate(to)| Period {
            from,
            to,
            kind,
            name: String::new(),
        };
        let holidays = holidays
            .into_iter()
            .map(|Holiday { from, to }| period(DayKind::Holiday, from, to.unwrap_or(from)));
        let workdays = workdays.into_iter().map(|date| period(DayKind::Workday, date, date));
        Self { years: by_year(holidays.chain(workdays).collect()) }
    }
}

/// Groups periods by year. December dates without the rest of their year belong to the next year's
/// New Year holiday.
pub(crate) fn by_year(mut periods: Vec<Period>) -> Years {
    periods.sort();
    let before_december = periods.iter().filter(|period| period.to.month() < 12);
    let listed: BTreeSet<i32> = before_december.map(|period| period.to.year()).collect();
    let mut years = Years::new();
    for period in periods {
        let year = period.to.year();
        let is_early = !listed.contains(&year) && listed.contains(&(year + 1));
        years.entry(year + i32::from(is_early)).or_default().push(period);
    }
    years
}

impl Period {
    /// Returns the first invalid field and a description of the problem.
    pub fn problem(&self) -> Option<(&'static str, String)> {
        let Self { from, to, name, .. } = self;
        if name.chars().count() > MAX_NAME_CHARS || name.contains(char::is_control) {
            Some((
                "name",
                format!("expected a name of at most {MAX_NAME_CHARS} characters on one line"),
            ))
        } else if !(2000..2100).contains(&from.year()) {
            Some(("from", format!("expected a date in the years 2000 to 2099, found {from}")))
        } else if to < from {
            Some(("to", format!("the last day, {to}, is before the first, {from}")))
        } else if (*to - *from).num_days() >= MAX_PERIOD_DAYS {
            Some((
                "to",
                format!("{from} to {to} is more than {MAX_PERIOD_DAYS} days: check the dates"),
            ))
        } else {
            None
        }
    }

    /// Describes the first day that both periods have.
    pub fn overlap(&self, other: &Self) -> Option<String> {
        let date = Some(self.from.max(other.from)).filter(|date| *date <= self.to.min(other.to))?;
        Some(match other.kind {
            DayKind::Holiday => format!("{date} is already a holiday"),
            DayKind::Workday => format!("{date} is already a make-up workday"),
        })
    }
}

impl Calendar {
    /// Returns the calendar with these years in place of its own.
    #[must_use]
    pub fn with_years(&self, years: &Years) -> Self {
        Self { years: self.years.clone().into_iter().chain(years.clone()).collect() }
    }

    pub fn years(&self) -> &Years {
        &self.years
    }

    /// Whether it has no dates, as on a new installation.
    pub fn is_empty(&self) -> bool {
        self.years.is_empty()
    }

    fn periods(&self, kind: DayKind) -> impl Iterator<Item = &Period> {
        self.years.values().flatten().filter(move |period| period.kind == kind)
    }

    fn period_on(&self, kind: DayKind, date: NaiveDate) -> Option<&Period> {
        self.periods(kind).find(|period| (period.from..=period.to).contains(&date))
    }

    /// Whether the date is a public holiday.
    pub fn is_holiday(&self, date: NaiveDate) -> bool {
        self.period_on(DayKind::Holiday, date).is_some()
    }

    /// Returns the name of the date's holiday, if it has one.
    pub fn holiday_name(&self, date: NaiveDate) -> Option<&str> {
        Some(self.period_on(DayKind::Holiday, date)?.name.as_str()).filter(|name| !name.is_empty())
    }

    /// Whether the date is a make-up workday.
    pub fn is_make_up_day(&self, date: NaiveDate) -> bool {
        self.period_on(DayKind::Workday, date).is_some()
    }

    /// Returns the first year from today on whose holidays are not known.
    pub fn missing_year(&self, today: NaiveDate) -> i32 {
        // A year's list often ends with the next New Year's Day, which says nothing about that year.
        let is_known = |year: i32| {
            self.years
                .get(&year)
                .into_iter()
                .flatten()
                .any(|period| period.to.year() == year && period.to.ordinal() > 7)
        };
        // No public holiday falls after October, so a new installation then needs only next year's.
        let mut year = today.year() + i32::from(today.month() > 10 && is_known(today.year() + 1));
        while is_known(year) {
            year += 1;
        }
        year
    }

    pub fn coverage(&self, today: NaiveDate) -> Coverage {
        match self.missing_year(today) - today.year() {
            0 => Coverage::Missing,
            1 if today.month() == 12 => Coverage::Expiring,
            _ => Coverage::Current,
        }
    }

    /// Returns the warning for a schedule or campaign that follows the calendar from `first_day`
    /// to `last_day`, or without an end.
    pub fn warning(&self, first_day: NaiveDate, last_day: Option<NaiveDate>) -> Option<String> {
        let year = self.missing_year(first_day);
        let runs_out = last_day
            .map_or(self.coverage(first_day) != Coverage::Current, |last| last.year() >= year);
        runs_out.then(|| {
            format!(
                "the national calendar does not cover {year}: its holidays count as ordinary days \
                 until the operator adds them"
            )
        })
    }

    /// Describes the setting's first mistyped year. Earlier releases accepted these, so the node
    /// still starts.
    pub fn mistake(&self) -> Option<String> {
        self.years.values().flatten().find_map(|period| year_problem(period.from))
    }

    /// Returns the setting's first invalid field and a description of the problem.
    pub fn problem(&self) -> Option<(&'static str, String)> {
        if let Some(holiday) = self.periods(DayKind::Holiday).find(|days| days.to < days.from) {
            return Some((
                "holidays",
                format!("the holiday from {} ends before it starts", holiday.from),
            ));
        }
        let conflicting_date =
            self.periods(DayKind::Workday).find(|day| self.is_holiday(day.from))?.from;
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

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use serde_json::json;

    use super::*;

    fn calendar(dates: &[&str]) -> Calendar {
        let holidays: Vec<_> = dates.iter().map(|date| json!({ "from": date })).collect();
        serde_json::from_value(json!({ "holidays": holidays })).unwrap()
    }

    #[test]
    fn coverage_ends_at_the_first_unknown_year() {
        use Coverage::{Current, Expiring, Missing};
        for (dates, today, expected) in [
            (&[][..], "2026-06-01", (Missing, 2026)),
            (&["2026-10-01"], "2026-11-30", (Current, 2027)),
            (&["2026-10-01"], "2026-12-01", (Expiring, 2027)),
            (&["2026-10-01"], "2027-01-01", (Missing, 2027)),
            (&["2026-10-01", "2027-01-01"], "2026-12-01", (Expiring, 2027)),
            (&["2026-10-01", "2028-10-01"], "2026-12-01", (Expiring, 2027)),
            (&["2027-10-01"], "2026-11-01", (Current, 2028)),
            (&["2026-12-31", "2027-10-01"], "2026-09-01", (Missing, 2026)),
        ] {
            let (calendar, today) = (calendar(dates), today.parse().unwrap());
            let actual = (calendar.coverage(today), calendar.missing_year(today));
            assert_eq!(actual, expected, "{dates:?} on {today}");
        }
    }

    #[test]
    fn a_known_end_decides_the_warning() {
        let warns = |first: &str, last: &str| {
            calendar(&["2026-10-01"]).warning(first.parse().unwrap(), last.parse().ok()).is_some()
        };
        assert!(warns("2026-12-01", "") && warns("2026-06-01", "2027-01-01"));
        assert!(!warns("2026-06-01", "") && !warns("2026-12-01", "2026-12-31"));
    }
}
