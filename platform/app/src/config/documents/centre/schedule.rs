use yunling_domain::campaign::TimeOfDay;
use yunling_domain::time::{DocumentDate, year_problem};

use crate::config::documents::document::{Reference, first_duplicate};
use crate::config::documents::schema::document;
use crate::config::documents::{Document, Name, ResourceKind};
use crate::config::yaml::{FieldPath, Parsed, Text, Zone};

document! {
    /// Business hours, holidays and make-up workdays.
    pub struct ScheduleDoc {
        /// The name.
        pub name: Parsed<Name>,
        /// A display name.
        pub title: Option<Parsed<Text<128>>>,
        /// The time zone of the hours and dates. Default: the account's.
        pub zone: Option<Zone>,
        /// Weekly hours. A day without hours is closed.
        pub hours: Vec<OpenHours>,
        /// Dates that override the weekly hours. The first matching entry applies.
        pub special_days: Option<Vec<SpecialDays>>,
        /// Follows the operator's national calendar: closed on its holidays, and open with Monday's
        /// hours on its make-up workdays. `special_days` take precedence.
        pub national_calendar: Option<bool>,
    }
}

document! {
    /// A time range on given days of the week.
    pub struct OpenHours {
        /// The days of the week. Default: every day.
        pub days: Option<Vec<Weekday>>,
        /// `HH:MM`
        pub from: Parsed<TimeOfDay>,
        /// `HH:MM`, later than `from`, up to `24:00`. Use two entries for an overnight range.
        pub to: Parsed<TimeOfDay>,
    }
}

document! {
    /// A date or date range.
    pub struct SpecialDays {
        /// The first date, `YYYY-MM-DD`.
        pub from: Parsed<DocumentDate>,
        /// The last date. Default: the first date.
        pub to: Option<Parsed<DocumentDate>>,
        /// A display name, such as `Spring Festival`.
        pub title: Option<Parsed<Text<128>>>,
        /// The hours on these dates. Default: closed.
        pub hours: Option<Vec<Hours>>,
    }
}

document! {
    /// A time range within a day.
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
    const KEY_FIELD: &'static str = "name";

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
            if let Some(day) = open.days.as_deref().and_then(first_duplicate) {
                problems.push((at.key("days"), format!("{day:?} is listed twice")));
            }
        }
        let days = FieldPath::root().key("special_days");
        for (index, special) in self.special_days.iter().flatten().enumerate() {
            let at = days.index(index);
            if let Some(Parsed(DocumentDate(to))) = special.to.filter(|to| *to < special.from) {
                let too_early = || "expected a date on or after from".to_owned();
                problems.push((at.key("to"), year_problem(to).unwrap_or_else(too_early)));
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

    fn mistakes(&self) -> Vec<(FieldPath, String)> {
        let days = self.special_days.iter().flatten().enumerate();
        days.filter_map(|(index, special)| {
            let Parsed(DocumentDate(from)) = special.from;
            let at = FieldPath::root().key("special_days").index(index).key("from");
            Some((at, year_problem(from)?))
        })
        .collect()
    }

    fn references(&self) -> Vec<Reference> {
        Vec::new()
    }
}
