//! A campaign's settings and their validation.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{CallerIdRules, Caps, RetryRule, Schedule, TimeOfDay, Zones};
use crate::announcement::AnnouncementClass;
use crate::centre::Name;

const MAX_WINDOWS: usize = 50;
const MAX_RETRIES: usize = 10;
const MAX_CALLER_IDS: usize = 200;
const MAX_HOLIDAYS: usize = 366;
/// The longest retry delay or caller ID cooldown: one week.
const MAX_DELAY_MINUTES: u32 = 7 * 24 * 60;

/// A campaign's rules, as stored with it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rules {
    pub schedule: Schedule,
    /// The callees' time zones.
    pub zones: Zones,
    /// At most one rule per call result.
    #[serde(default)]
    pub retries: Vec<RetryRule>,
    /// At most one rule per class. A rule without delays means that the number is not called again.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub announcement_retries: Vec<RetryRule<AnnouncementClass>>,
    /// Per-callee frequency caps.
    #[serde(default)]
    pub caps: Caps,
    #[serde(rename = "lines")]
    pub caller_ids: CallerIdRules,
    /// The campaign waits for a DTMF confirmation key.
    #[serde(rename = "has_key")]
    pub has_confirmation_key: bool,
    /// The queue that customers join after they answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queue: Option<Name>,
    /// The flow that customers start in after they answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub flow: Option<Name>,
}

/// A validation error in the rules (a client error).
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{field}: {problem}")]
pub struct RuleProblem {
    /// The field's name in the API.
    pub field: String,
    pub problem: String,
}

fn problem(field: impl Into<String>, problem: impl Into<String>) -> RuleProblem {
    RuleProblem { field: field.into(), problem: problem.into() }
}

impl Rules {
    /// Validates the rules. `hours` are the widest calling hours that the operator allows.
    ///
    /// # Errors
    /// The first [`RuleProblem`].
    pub fn check(&self, hours: (TimeOfDay, TimeOfDay)) -> Result<(), RuleProblem> {
        self.check_schedule(hours)?;
        self.check_retries()?;
        self.check_caps_and_caller_ids()
    }

    fn check_schedule(&self, hours: (TimeOfDay, TimeOfDay)) -> Result<(), RuleProblem> {
        let schedule = &self.schedule;
        if let (Some(start), Some(end)) = (schedule.starts_at, schedule.ends_at)
            && end <= start
        {
            return Err(problem("endsAt", "expected a time after startsAt"));
        }
        let count = schedule.windows.len();
        if !(1..=MAX_WINDOWS).contains(&count) {
            return Err(problem("windows", format!("expected 1 to {MAX_WINDOWS}, found {count}")));
        }
        for (index, window) in schedule.windows.iter().enumerate() {
            let (from, to) = (window.from, window.to);
            if from >= to {
                let message = format!("expected from before to, found {from} to {to}");
                return Err(problem(format!("windows[{index}]"), message));
            }
            if from < hours.0 || to > hours.1 {
                let message = format!(
                    "expected hours within {} to {}, which the operator allows, found {from} to {to}",
                    hours.0, hours.1
                );
                return Err(problem(format!("windows[{index}]"), message));
            }
        }
        if schedule.holidays.len() > MAX_HOLIDAYS {
            return Err(problem("holidays", format!("expected at most {MAX_HOLIDAYS}")));
        }
        Ok(())
    }

    /// Whether a number must not be called again after this announcement.
    pub fn gives_up_after(&self, class: AnnouncementClass) -> bool {
        self.announcement_retries.iter().any(|rule| rule.on == class && rule.after_min.is_empty())
    }

    fn check_retries(&self) -> Result<(), RuleProblem> {
        let mut seen = BTreeSet::new();
        for (index, rule) in self.retries.iter().enumerate() {
            if !seen.insert(rule.on) {
                let message = format!("{} already has a rule", rule.on.name());
                return Err(problem(format!("retries[{index}].on"), message));
            }
            check_delays(format!("retries[{index}].afterMin"), &rule.after_min)?;
            if rule.on == super::RetryOn::Unconfirmed && !self.has_confirmation_key {
                let message = "unconfirmed requires a finishkey";
                return Err(problem(format!("retries[{index}].on"), message));
            }
        }
        let mut seen = BTreeSet::new();
        for (index, rule) in self.announcement_retries.iter().enumerate() {
            if !seen.insert(rule.on) {
                let message = format!("{} already has a rule", rule.on.as_str());
                return Err(problem(format!("announcementRetries[{index}].on"), message));
            }
            if !rule.after_min.is_empty() {
                check_delays(format!("announcementRetries[{index}].afterMin"), &rule.after_min)?;
            }
        }
        Ok(())
    }

    fn check_caps_and_caller_ids(&self) -> Result<(), RuleProblem> {
        let caps = [("caps.aDay", self.caps.a_day), ("caps.aWeek", self.caps.a_week)];
        if let Some((field, _)) = caps.iter().find(|(_, cap)| *cap == Some(0)) {
            return Err(problem(*field, "expected at least 1"));
        }
        let caller_ids = &self.caller_ids;
        if caller_ids.numbers.len() > MAX_CALLER_IDS {
            return Err(problem("callerIds.numbers", format!("expected at most {MAX_CALLER_IDS}")));
        }
        let mut seen = BTreeSet::new();
        if let Some(duplicate) =
            caller_ids.numbers.iter().find(|number| !seen.insert(number.as_str()))
        {
            return Err(problem("callerIds.numbers", format!("{duplicate} is listed twice")));
        }
        if let Some(cooldown) = caller_ids.cooldown {
            let is_valid = (1..=100).contains(&cooldown.below_percent)
                && (1..=500).contains(&cooldown.sample_size)
                && (1..=MAX_DELAY_MINUTES).contains(&cooldown.cooldown_minutes);
            if !is_valid {
                let message = format!(
                    "expected belowPercent 1 to 100, overCalls 1 to 500, restMin 1 to {MAX_DELAY_MINUTES}"
                );
                return Err(problem("callerIds.rest", message));
            }
        }
        Ok(())
    }
}

fn check_delays(field: String, after_min: &[u32]) -> Result<(), RuleProblem> {
    if !(1..=MAX_RETRIES).contains(&after_min.len()) {
        return Err(problem(field, format!("expected 1 to {MAX_RETRIES} retry intervals")));
    }
    if after_min.iter().any(|delay| !(1..=MAX_DELAY_MINUTES).contains(delay)) {
        let message = format!("expected retry intervals of 1 to {MAX_DELAY_MINUTES} minutes");
        return Err(problem(field, message));
    }
    Ok(())
}

#[cfg(test)]
pub(super) mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use chrono_tz::Tz;

    use super::*;
    use crate::Micros;
    use crate::campaign::{CooldownRule, RetryOn, Window, Workdays};

    /// Returns rules with only calling hours: 09:00 to 20:00 in Shanghai.
    pub(in crate::campaign) fn basic_rules() -> Rules {
        Rules {
            schedule: Schedule {
                starts_at: None,
                ends_at: None,
                windows: vec![Window::daily("09:00".parse().unwrap(), "20:00".parse().unwrap())],
                holidays: BTreeSet::new(),
                workdays: Workdays::default(),
            },
            zones: Zones::with_default(Tz::Asia__Shanghai),
            retries: Vec::new(),
            announcement_retries: Vec::new(),
            caps: Caps::default(),
            caller_ids: CallerIdRules {
                numbers: Vec::new(),
                rotate: false,
                sticky: false,
                local_presence: false,
                cooldown: None,
            },
            has_confirmation_key: false,
            queue: None,
            flow: None,
        }
    }

    #[test]
    fn invalid_rules_name_the_field() {
        let hours = ("08:00".parse().unwrap(), "21:00".parse().unwrap());
        assert_eq!(basic_rules().check(hours), Ok(()));
        let retry = |on, after_min: &[u32]| RetryRule {
            on,
            after_min: after_min.to_vec(),
            other_caller_id: false,
        };
        type Change = Box<dyn Fn(&mut Rules)>;
        fn change(by: impl Fn(&mut Rules) + 'static) -> Change {
            Box::new(by)
        }
        let window = |from: &str, to: &str| {
            let window = Window::daily(from.parse().unwrap(), to.parse().unwrap());
            change(move |rules| rules.schedule.windows = vec![window.clone()])
        };
        let retries =
            |retries: Vec<RetryRule>| change(move |rules| rules.retries.clone_from(&retries));
        let twice = vec![retry(RetryOn::Busy, &[1]), retry(RetryOn::Busy, &[2])];
        let cases: Vec<(Change, &str)> = vec![
            (change(|rules| rules.schedule.windows.clear()), "windows"),
            (window("12:00", "12:00"), "windows[0]"),
            (window("07:59", "12:00"), "windows[0]"),
            (window("12:00", "21:01"), "windows[0]"),
            (
                change(|rules| {
                    rules.schedule.starts_at = Some(Micros(2));
                    rules.schedule.ends_at = Some(Micros(2));
                }),
                "endsAt",
            ),
            (retries(twice), "retries[1].on"),
            (retries(vec![retry(RetryOn::Busy, &[])]), "retries[0].afterMin"),
            (retries(vec![retry(RetryOn::Busy, &[0])]), "retries[0].afterMin"),
            (retries(vec![retry(RetryOn::Unconfirmed, &[5])]), "retries[0].on"),
            (change(|rules| rules.caps.a_day = Some(0)), "caps.aDay"),
            (
                change(|rules| rules.caller_ids.numbers = vec!["a".into(), "a".into()]),
                "callerIds.numbers",
            ),
            (
                change(|rules| {
                    let cooldown =
                        CooldownRule { below_percent: 0, sample_size: 1, cooldown_minutes: 1 };
                    rules.caller_ids.cooldown = Some(cooldown);
                }),
                "callerIds.rest",
            ),
        ];
        for (change, field) in cases {
            let mut rules = basic_rules();
            change(&mut rules);
            assert_eq!(rules.check(hours).unwrap_err().field, field);
        }
    }

    #[test]
    fn rules_survive_storage() {
        let mut rules = basic_rules();
        rules.schedule.holidays.insert("2026-10-01".parse().unwrap());
        rules.retries =
            vec![RetryRule { on: RetryOn::Busy, after_min: vec![5], other_caller_id: true }];
        let stored = serde_json::to_value(&rules).unwrap();
        assert_eq!(serde_json::from_value::<Rules>(stored).unwrap(), rules);
    }
}
