use super::described::document;
use super::document::{Reference, twice};
use super::{Document, Name, ResourceKind};
use crate::config::yaml::{FieldPath, Parsed, Text, Zone};
use chrono::NaiveDate;
use yunling_domain::campaign::TimeOfDay;

document! {
    /// When somebody is there: business hours, holidays, and working days that make up for them.
    pub struct ScheduleDoc {
        /// Its name.
        pub name: Parsed<Name>,
        /// For people.
        pub title: Option<Parsed<Text<128>>>,
        /// The zone of its hours and dates; absent: the account's.
        pub zone: Option<Zone>,
        /// The usual week. A day without hours is closed.
        pub hours: Vec<OpenHours>,
        /// Dates on which the usual week does not hold. Of two that hold a date the first one counts.
        pub special_days: Option<Vec<SpecialDays>>,
        /// Follows the operator's national calendar: closed on its holidays, and open with Monday's
        /// hours on its make-up workdays. `special_days` take precedence.
        pub national_calendar: Option<bool>,
    }
}

document! {
    /// Hours of some days of the week.
    pub struct OpenHours {
        /// The days; absent: every day.
        pub days: Option<Vec<Weekday>>,
        /// `HH:MM`
        pub from: Parsed<TimeOfDay>,
        /// `HH:MM`, later than `from`, up to `24:00`: a night shift is two rows.
        pub to: Parsed<TimeOfDay>,
    }
}

document! {
    /// One date or several in a row.
    pub struct SpecialDays {
        /// The first date, `YYYY-MM-DD`.
        pub from: Parsed<NaiveDate>,
        /// The last date; absent: the same.
        pub to: Option<Parsed<NaiveDate>>,
        /// For people: `Spring Festival`.
        pub title: Option<Parsed<Text<128>>>,
        /// The hours on these dates; absent: closed, a holiday.
        pub hours: Option<Vec<Hours>>,
    }
}

document! {
    /// Hours of a date.
    pub struct Hours {
        /// `HH:MM`
        pub from: Parsed<TimeOfDay>,
        /// `HH:MM`, later than `from`, up to `24:00`.
        pub to: Parsed<TimeOfDay>,
    }
}

document! {
    /// A day of the week.
    pub enum Weekday {
        /// Monday.
        Mon,
        /// Tuesday.
        Tue,
        /// Wednesday.
        Wed,
        /// Thursday.
        Thu,
        /// Friday.
        Fri,
        /// Saturday.
        Sat,
        /// Sunday.
        Sun,
    }
}

const NOT_LATER: &str = "expected a time later than from";

impl Document for ScheduleDoc {
    const KIND: ResourceKind = ResourceKind::Schedule;
    const NAMED_BY: &'static str = "name";

    fn name(&self) -> String {
        self.name.to_string()
    }

    fn problems(&self) -> Vec<(FieldPath, String)> {
        let mut problems = Vec::new();
        let hours = FieldPath::root().key("hours");
        for (index, open) in self.hours.iter().enumerate() {
            let at = hours.index(index);
            if open.to.0 <= open.from.0 {
                problems.push((at.key("to"), NOT_LATER.to_owned()));
            }
            if let Some(day) = open.days.as_deref().and_then(twice) {
                problems.push((at.key("days"), format!("{day:?} stands in the list twice")));
            }
        }
        let days = FieldPath::root().key("special_days");
        for (index, special) in self.special_days.iter().flatten().enumerate() {
            let at = days.index(index);
            if special.to.as_ref().is_some_and(|to| to.0 < special.from.0) {
                problems.push((at.key("to"), "expected a date not before from".to_owned()));
            }
            for (row, hours) in special.hours.iter().flatten().enumerate() {
                if hours.to.0 <= hours.from.0 {
                    let at = at.key("hours").index(row).key("to");
                    problems.push((at, NOT_LATER.to_owned()));
                }
            }
        }
        problems
    }

    fn references(&self) -> Vec<Reference> {
        Vec::new()
    }
}
