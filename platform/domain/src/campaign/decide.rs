//! Decides whether a number may be called now and with which caller ID, or else when and why not.

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr};

use super::caller_ids::{CallerIdChoice, PoolCallerId};
use super::caps::{Capped, PastCall};
use super::{Rules, ScheduleState};
use crate::{Micros, Number, policy};

/// Caps, calling hours and caller ID cool-downs can each defer a call into another's limit. Each
/// pass advances by at least a day or a cool-down. If none decides, it is checked again
/// at the time reached.
const MAX_PASSES: usize = 16;

/// The inputs to the decision for one number.
#[derive(Debug, Clone, Copy)]
pub struct DecisionInput<'a> {
    /// The callee.
    pub to: &'a Number,
    /// The callee's area code (`0571`), if the tenant supplied it.
    pub area: Option<&'a str>,
    /// The number is on the account's do-not-call list.
    pub do_not_call: bool,
    /// The earliest time that the retry rules allow.
    pub not_before: Micros,
    /// Set while the number is at one of the operator's per-number limits.
    pub limited_until: Option<Micros>,
    /// A caller ID to avoid on the next call, in stored form.
    pub avoid: Option<&'a str>,
    /// The account's unsolicited calls to this number, at least since
    /// [`Caps::history_start`](super::Caps::history_start).
    pub past: &'a [PastCall],
    /// The campaign's caller IDs. If empty, the application's first is used.
    pub pool: &'a [PoolCallerId],
}

/// The decision for one number.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Decision {
    /// Call now.
    Call {
        /// The caller ID in stored form. `None` means the application's first.
        from: Option<String>,
        /// The call must start before this time.
        until: Micros,
    },
    /// Check again later.
    Later {
        /// The earliest time to check, always in the future.
        at: Micros,
        /// The rule that deferred the call.
        rule: Rule,
    },
    /// Do not call this number again.
    Never { rule: Rule },
}

/// A rule that defers or prevents a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr)]
#[cfg_attr(test, derive(strum::VariantArray))]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Rule {
    /// The account's do-not-call list.
    DoNotCall,
    /// The campaign's end.
    ScheduleOver,
    /// The campaign's start.
    NotStarted,
    /// The delay before a retry.
    #[serde(rename = "retry_pause")]
    #[strum(serialize = "retry_pause")]
    RetryDelay,
    /// The daily call cap.
    DayCap,
    /// The weekly call cap.
    WeekCap,
    /// The calling hours of the callee's zone, and holidays.
    CallingWindow,
    /// All caller IDs are cooling down.
    #[serde(rename = "caller_ids_rest")]
    #[strum(serialize = "caller_ids_rest")]
    CallerIdCooldown,
    /// The operator's per-number limits.
    NumberLimit,
    /// The operator's do-not-call list.
    PlatformDoNotCall,
}

impl Rule {
    /// Returns the stable name, as stored and displayed.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    pub fn by_name(name: &str) -> Option<Self> {
        name.parse().ok()
    }

    /// Describes the rule's decision in Chinese.
    pub const fn zh(self) -> &'static str {
        match self {
            Self::DoNotCall => "号码在该账号的免打扰名单中",
            Self::ScheduleOver => "任务已到结束时间",
            Self::NotStarted => "任务尚未到开始时间",
            Self::RetryDelay => "等待重呼间隔",
            Self::DayCap => "该号码当日呼叫次数已达上限",
            Self::WeekCap => "该号码本周呼叫次数已达上限",
            Self::CallingWindow => "不在被叫所在时区的允许呼叫时段内，或为节假日",
            Self::CallerIdCooldown => "所有显示号码均在冷却中",
            Self::NumberLimit => policy::Rule::NumberLimit.zh(),
            Self::PlatformDoNotCall => policy::Rule::PlatformDoNotCall.zh(),
        }
    }

    /// Describes the rule's decision in English.
    pub const fn en(self) -> &'static str {
        match self {
            Self::DoNotCall => "The number is on the account's do-not-call list",
            Self::ScheduleOver => "The campaign's end time has passed",
            Self::NotStarted => "The campaign's start time has not been reached",
            Self::RetryDelay => "The retry interval has not elapsed",
            Self::DayCap => "The number's daily call limit has been reached",
            Self::WeekCap => "The number's weekly call limit has been reached",
            Self::CallingWindow => {
                "Outside the calling hours in the callee's time zone, or a holiday"
            }
            Self::CallerIdCooldown => "All of the campaign's caller IDs are cooling down",
            Self::NumberLimit => policy::Rule::NumberLimit.en(),
            Self::PlatformDoNotCall => policy::Rule::PlatformDoNotCall.en(),
        }
    }
}

/// Decides whether to call one number. After [`Decision::Later`], the same inputs give
/// [`Decision::Call`] at the returned time, unless more than [`MAX_PASSES`] were needed.
pub fn decide(rules: &Rules, input: &DecisionInput<'_>, now: Micros) -> Decision {
    if input.do_not_call {
        return Decision::Never { rule: Rule::DoNotCall };
    }
    let zone = rules.zones.zone_for(input.to);
    let mut at = now;
    let mut rule = Rule::RetryDelay;
    if input.not_before > at {
        at = input.not_before;
    }
    if let Some(until) = input.limited_until.filter(|until| *until > at) {
        (at, rule) = (until, Rule::NumberLimit);
    }
    for _ in 0..MAX_PASSES {
        match rules.caps.reached(zone, input.past, at) {
            Some(Capped::Week(until)) if until > at => (at, rule) = (until, Rule::WeekCap),
            Some(Capped::Day(until)) if until > at => (at, rule) = (until, Rule::DayCap),
            Some(_) | None => {}
        }
        let until = match rules.schedule.at(zone, at) {
            ScheduleState::Ended => return Decision::Never { rule: Rule::ScheduleOver },
            ScheduleState::OpensLater { at: opens, before_start } => {
                at = opens;
                rule = match rule {
                    _ if before_start => Rule::NotStarted,
                    // The cap chose the day, and the calling hours only choose the time.
                    Rule::DayCap | Rule::WeekCap | Rule::NumberLimit => rule,
                    _ => Rule::CallingWindow,
                };
                // The new time may fall on another day, so check the caps again.
                continue;
            }
            ScheduleState::Open { until } => until,
        };
        let chosen =
            rules.caller_ids.choose(input.pool, input.to, input.area, input.past, input.avoid, at);
        match chosen {
            CallerIdChoice::AllCoolingDown(available_at) if available_at > at => {
                (at, rule) = (available_at, Rule::CallerIdCooldown);
            }
            CallerIdChoice::AllCoolingDown(_) => break,
            CallerIdChoice::Use(from) if at <= now => {
                return Decision::Call { from: from.map(str::to_owned), until };
            }
            CallerIdChoice::Use(_) => break,
        }
    }
    // Reached only after a pass has advanced the time.
    Decision::Later { at: at.max(now.plus_ms(1)), rule }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use chrono::DateTime;
    use proptest::prelude::*;
    use strum::VariantArray as _;

    use super::*;
    use crate::campaign::rules::tests::basic_rules;
    use crate::campaign::{CallerIdRules, Caps};

    fn at(text: &str) -> Micros {
        Micros(DateTime::parse_from_rfc3339(text).unwrap().timestamp_micros())
    }

    fn callee() -> Number {
        Number::parse_dialable("13800100001").unwrap()
    }

    fn input<'a>(
        to: &'a Number,
        past: &'a [PastCall],
        pool: &'a [PoolCallerId],
    ) -> DecisionInput<'a> {
        DecisionInput {
            to,
            area: None,
            do_not_call: false,
            not_before: Micros(0),
            limited_until: None,
            avoid: None,
            past,
            pool,
        }
    }

    #[test]
    fn reports_the_deciding_rule() {
        let to = callee();
        let caller_id = |until: Option<&str>| PoolCallerId {
            number: "+861080001001".to_owned(),
            calls: 0,
            cooldown_until: until.map(at),
        };
        let called = |texts: &[&str]| -> Vec<PastCall> {
            texts.iter().map(|text| PastCall { at: at(text), from: None }).collect()
        };
        let later = |text: &str, rule| Decision::Later { at: at(text), rule };
        let noon = at("2026-11-24T12:00:00+08:00");
        let today = ["2026-11-24T09:30:00+08:00"];
        let capped = Rules { caps: Caps { a_day: Some(1), a_week: Some(2) }, ..basic_rules() };
        let mut ending = basic_rules();
        ending.schedule.ends_at = Some(at("2026-11-24T19:00:00+08:00"));

        let available = [caller_id(None)];
        let in_cooldown = [caller_id(Some("2026-11-24T14:00:00+08:00"))];
        let in_long_cooldown = [caller_id(Some("2026-11-24T21:00:00+08:00"))];
        let none: [PastCall; 0] = [];
        let once = called(&today);
        let twice = called(&["2026-11-23T09:30:00+08:00", today[0]]);
        let from = Some("+861080001001".to_owned());
        let evening = at("2026-11-24T20:00:00+08:00");

        let cases = [
            (
                "no rule applies",
                basic_rules(),
                input(&to, &none, &available),
                Decision::Call { from: from.clone(), until: evening },
            ),
            (
                "the application's caller ID",
                basic_rules(),
                input(&to, &none, &[]),
                Decision::Call { from: None, until: evening },
            ),
            (
                "on the do-not-call list",
                basic_rules(),
                DecisionInput { do_not_call: true, ..input(&to, &none, &available) },
                Decision::Never { rule: Rule::DoNotCall },
            ),
            (
                "at a per-number limit",
                basic_rules(),
                DecisionInput {
                    limited_until: Some(noon.plus_ms(60_000)),
                    ..input(&to, &none, &available)
                },
                later("2026-11-24T12:01:00+08:00", Rule::NumberLimit),
            ),
            (
                "a retry later today",
                basic_rules(),
                DecisionInput { not_before: noon.plus_ms(60_000), ..input(&to, &none, &available) },
                later("2026-11-24T12:01:00+08:00", Rule::RetryDelay),
            ),
            (
                "a retry due at night",
                basic_rules(),
                DecisionInput {
                    not_before: noon.plus_ms(9 * 3_600_000),
                    ..input(&to, &none, &available)
                },
                later("2026-11-25T09:00:00+08:00", Rule::CallingWindow),
            ),
            (
                "the daily cap",
                capped.clone(),
                input(&to, &once, &available),
                later("2026-11-25T09:00:00+08:00", Rule::DayCap),
            ),
            (
                "the weekly cap",
                capped,
                input(&to, &twice, &available),
                later("2026-11-30T09:00:00+08:00", Rule::WeekCap),
            ),
            (
                "a cooldown",
                basic_rules(),
                input(&to, &none, &in_cooldown),
                later("2026-11-24T14:00:00+08:00", Rule::CallerIdCooldown),
            ),
            (
                "a cooldown that ends at night",
                basic_rules(),
                input(&to, &none, &in_long_cooldown),
                later("2026-11-25T09:00:00+08:00", Rule::CallingWindow),
            ),
            (
                "a cooldown that outlasts the campaign",
                ending.clone(),
                input(&to, &none, &in_long_cooldown),
                Decision::Never { rule: Rule::ScheduleOver },
            ),
            (
                "the campaign ends before the calling hours do",
                ending,
                input(&to, &none, &available),
                Decision::Call { from, until: at("2026-11-24T19:00:00+08:00") },
            ),
        ];
        for (name, rules, input, expected) in cases {
            assert_eq!(decide(&rules, &input, noon), expected, "{name}");
        }
    }

    #[test]
    fn rule_names_are_distinct() {
        for &rule in Rule::VARIANTS {
            assert_eq!(Rule::by_name(rule.name()), Some(rule));
            // Only these rules are shared with the outbound policy.
            let shared = [Rule::DoNotCall, Rule::PlatformDoNotCall, Rule::NumberLimit];
            let is_policy_rule = crate::policy::Rule::by_name(rule.name()).is_some();
            assert_eq!(is_policy_rule, shared.contains(&rule), "{rule:?}");
        }
        let names: Vec<_> = Rule::VARIANTS.iter().map(|rule| rule.name()).collect();
        insta::assert_snapshot!(names.join(" "), @"do_not_call schedule_over not_started retry_pause day_cap week_cap calling_window caller_ids_rest number_limit platform_do_not_call");
    }

    fn any_input() -> impl Strategy<Value = (Vec<i64>, Option<i64>, i64, Option<u32>, Option<u32>)>
    {
        (
            prop::collection::vec(-8 * 24 * 60..0_i64, 0..6),
            prop::option::of(-100..3 * 24 * 60_i64),
            -100..5 * 24 * 60_i64,
            prop::option::of(1..3_u32),
            prop::option::of(1..4_u32),
        )
    }

    proptest! {
        /// A deferral lies in the future and leads to a call at that time, and no call violates the
        /// calling hours or a cap.
        #[test]
        fn deferred_calls_happen_and_obey_the_rules(
            second in 1_700_000_000_i64..1_800_000_000,
            (past, cooldown, not_before, a_day, a_week) in any_input(),
        ) {
            let minutes = |n: i64| n * 60_000;
            let now = Micros(second * 1_000_000);
            let to = callee();
            let past: Vec<PastCall> = past
                .iter()
                .map(|ago| PastCall { at: now.plus_ms(minutes(*ago)), from: None })
                .collect();
            let pool = [PoolCallerId {
                number: "+861080001001".to_owned(),
                calls: 0,
                cooldown_until: cooldown.map(|in_min| now.plus_ms(minutes(in_min))),
            }];
            let rules = Rules {
                caps: Caps { a_day, a_week },
                caller_ids: CallerIdRules { rotate: true, ..basic_rules().caller_ids },
                ..basic_rules()
            };
            let input =
                DecisionInput { not_before: now.plus_ms(minutes(not_before)), ..input(&to, &past, &pool) };
            let called_at = match decide(&rules, &input, now) {
                Decision::Call { until, .. } => {
                    prop_assert!(until > now);
                    now
                }
                Decision::Later { at, .. } => {
                    prop_assert!(at > now);
                    match decide(&rules, &input, at) {
                        Decision::Call { .. } => at,
                        other => return Err(TestCaseError::fail(format!("{other:?}"))),
                    }
                }
                Decision::Never { rule } => {
                    return Err(TestCaseError::fail(format!("{rule:?}")));
                }
            };
            prop_assert!(called_at >= input.not_before);
            prop_assert!(pool[0].cooldown_until.is_none_or(|until| until <= called_at));
            let zone = chrono_tz::Tz::Asia__Shanghai;
            prop_assert!(rules.caps.reached(zone, &past, called_at).is_none());
            let open = matches!(rules.schedule.at(zone, called_at), ScheduleState::Open { .. });
            prop_assert!(open);
        }
    }
}
