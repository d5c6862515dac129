//! Simulates a month of a campaign with the production functions, and checks that every call obeys
//! the rules. Covers thousands of callees in three zones, retries, caps, a growing do-not-call list
//! and caller ID cooldowns.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};

use chrono::{DateTime, Datelike, NaiveDate, Timelike, Weekday};
use chrono_tz::Tz;

use super::caps::PastCall;
use super::schedule::local;
use super::*;
use crate::{Micros, Number};

const MINUTE_MS: i64 = 60_000;

/// A deterministic random number generator (Knuth, MMIX).
struct Rng(u64);

impl Rng {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 =
            self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) % bound
    }
}

/// A callee and its call history.
struct Callee {
    number: Number,
    zone: Tz,
    tries: RetryCounts,
    not_before: Micros,
    avoid: Option<String>,
    past: Vec<PastCall>,
    /// When the callee joins the do-not-call list, if ever.
    listed_at: Option<Micros>,
    end: Option<(Micros, Result<CallResult, Rule>)>,
}

fn at(text: &str) -> Micros {
    Micros(DateTime::parse_from_rfc3339(text).unwrap().timestamp_micros())
}

const CALLER_IDS: [&str; 3] = ["+861080001001", "+862180001001", "+8657180001001"];

fn rules() -> Rules {
    let window = |days: &[Weekday], from: &str, to: &str| Window {
        days: days.to_vec(),
        from: from.parse().unwrap(),
        to: to.parse().unwrap(),
    };
    let workdays = [Weekday::Mon, Weekday::Tue, Weekday::Wed, Weekday::Thu, Weekday::Fri];
    let retry = |on, after_min: &[u32], other_caller_id| RetryRule {
        on,
        after_min: after_min.to_vec(),
        other_caller_id,
    };
    Rules {
        schedule: Schedule {
            starts_at: Some(at("2026-10-01T00:00:00+08:00")),
            ends_at: Some(at("2026-11-01T00:00:00+08:00")),
            windows: vec![
                window(&workdays, "09:00", "12:00"),
                window(&workdays, "14:00", "20:00"),
                window(&[Weekday::Sat], "10:00", "12:00"),
            ],
            holidays: (1..=7).map(|day| NaiveDate::from_ymd_opt(2026, 10, day).unwrap()).collect(),
            workdays: Workdays::default(),
        },
        zones: Zones::with_default(Tz::Asia__Shanghai)
            .with_prefix("+1212".parse().unwrap(), Tz::America__New_York),
        announcement_retries: Vec::new(),
        retries: vec![
            retry(RetryOn::Busy, &[10, 60, 240], false),
            retry(RetryOn::NoAnswer, &[120, 24 * 60], true),
            retry(RetryOn::Failed, &[1, 5, 15], true),
            retry(RetryOn::Unconfirmed, &[24 * 60], false),
        ],
        caps: Caps { a_day: Some(2), a_week: Some(3) },
        caller_ids: CallerIdRules {
            numbers: CALLER_IDS.map(str::to_owned).to_vec(),
            rotate: true,
            sticky: true,
            local_presence: true,
            cooldown: Some(CooldownRule {
                below_percent: 15,
                sample_size: 30,
                cooldown_minutes: 180,
            }),
        },
        has_confirmation_key: true,
        queue: None,
        flow: None,
    }
}

fn callees(count: u32, rng: &mut Rng) -> Vec<Callee> {
    let month_min = 31 * 24 * 60;
    (0..count)
        .map(|n| {
            let (text, zone) = match n % 10 {
                0 => (format!("+44207{n:07}"), Tz::Europe__London),
                1 => (format!("+1212555{n:04}"), Tz::America__New_York),
                2 => (format!("0571{n:08}"), Tz::Asia__Shanghai),
                _ => (format!("138{n:08}"), Tz::Asia__Shanghai),
            };
            let listed_min = i64::try_from(rng.below(month_min)).unwrap();
            let listed_at = (n % 17 == 0)
                .then(|| rules().schedule.starts_at.unwrap().plus_ms(listed_min * MINUTE_MS));
            Callee {
                number: Number::parse_dialable(&text).unwrap(),
                zone,
                tries: RetryCounts::default(),
                not_before: Micros(0),
                avoid: None,
                past: Vec::new(),
                listed_at,
                end: None,
            }
        })
        .collect()
}

/// Picks a call's result. One caller ID is rarely answered for a few days.
fn outcome(from: &str, called_at: Micros, rng: &mut Rng) -> CallResult {
    let is_blocked =
        (at("2026-10-12T00:00:00+08:00")..at("2026-10-16T00:00:00+08:00")).contains(&called_at);
    if from == CALLER_IDS[1] && is_blocked {
        return if rng.below(20) == 0 { CallResult::Answered } else { CallResult::NoAnswer };
    }
    match rng.below(100) {
        0..35 => CallResult::Confirmed,
        35..45 => CallResult::Answered,
        45..60 => CallResult::Busy,
        60..85 => CallResult::NoAnswer,
        85..90 => CallResult::Declined,
        90..93 => CallResult::NoSuchNumber,
        _ => CallResult::Failed,
    }
}

/// The history of a caller ID.
#[derive(Default)]
struct CallerIdHistory {
    calls: u64,
    newest_first: Vec<CallerIdCall>,
}

impl CallerIdHistory {
    fn to_pool_entry(&self, number: &str, rule: CooldownRule) -> PoolCallerId {
        PoolCallerId {
            number: number.to_owned(),
            calls: self.calls,
            cooldown_until: rule.cooldown_until(&self.newest_first),
        }
    }
}

#[test]
fn a_month_of_calls_obeys_every_rule() {
    let rules = rules();
    let cooldown = rules.caller_ids.cooldown.unwrap();
    let mut rng = Rng(20_261_124);
    let mut callees = callees(3_000, &mut rng);
    let mut histories: BTreeMap<&str, CallerIdHistory> =
        CALLER_IDS.into_iter().map(|number| (number, CallerIdHistory::default())).collect();
    // As in production, each number is evaluated when it is due. Numbers are added over three
    // weeks.
    let first = at("2026-09-30T00:00:00+08:00");
    let mut added = || first.plus_ms(i64::try_from(rng.below(21 * 24 * 60)).unwrap() * MINUTE_MS);
    let mut due: BinaryHeap<Reverse<(Micros, usize)>> =
        (0..callees.len()).map(|index| Reverse((added(), index))).collect();
    let (mut decisions, mut calls, mut calls_during_cooldown) = (0_u32, 0_u32, 0_u32);

    while let Some(Reverse((now, index))) = due.pop() {
        decisions += 1;
        assert!(decisions < 200_000, "too many decisions: the simulation is looping");
        let pool: Vec<PoolCallerId> = CALLER_IDS
            .iter()
            .map(|number| histories[number].to_pool_entry(number, cooldown))
            .collect();
        let callee = &mut callees[index];
        let input = DecisionInput {
            to: &callee.number,
            area: None,
            do_not_call: callee.listed_at.is_some_and(|listed| listed <= now),
            not_before: callee.not_before,
            limited_until: None,
            avoid: callee.avoid.as_deref(),
            past: &callee.past,
            pool: &pool,
        };
        match decide(&rules, &input, now) {
            Decision::Never { rule } => callee.end = Some((now, Err(rule))),
            Decision::Later { at, rule } => {
                assert!(at > now, "{rule:?} must defer to a later time");
                due.push(Reverse((at, index)));
            }
            Decision::Call { from, until } => {
                let from = from.unwrap();
                assert_call_allowed(&rules, callee, &pool, &from, now, until);
                calls += 1;
                calls_during_cooldown +=
                    u32::from(pool[1].cooldown_until.is_some_and(|until| until > now));
                let result = outcome(&from, now, &mut rng);
                let ended_at = now.plus_ms(30_000);
                let history = histories.get_mut(from.as_str()).unwrap();
                history.calls += 1;
                let answered = result.is_answered();
                history.newest_first.insert(0, CallerIdCall { at: now, answered });
                history.newest_first.truncate(100);
                callee.past.push(PastCall { at: now, from: Some(from.clone()) });
                match callee.tries.record_call(&rules, result, None, ended_at) {
                    Some(retry) => {
                        callee.not_before = retry.at;
                        callee.avoid = retry.other_caller_id.then_some(from);
                        due.push(Reverse((retry.at, index)));
                    }
                    None => callee.end = Some((ended_at, Ok(result))),
                }
            }
        }
    }

    assert!(
        callees.iter().all(|callee| callee.end.is_some()),
        "every number reaches a final state"
    );
    let ended_by = |rule: Rule| {
        callees
            .iter()
            .filter(|callee| matches!(callee.end, Some((_, Err(by))) if by == rule))
            .count()
    };
    let with_result =
        callees.iter().filter(|callee| matches!(callee.end, Some((_, Ok(_))))).count();
    assert!(ended_by(Rule::DoNotCall) > 10 && with_result > 1_000, "{with_result}");
    assert_eq!(
        ended_by(Rule::DoNotCall) + ended_by(Rule::ScheduleOver) + with_result,
        callees.len(),
        "no other rule ends a number"
    );
    assert!(calls > 3_000, "retries were made: {calls}");
    assert!(
        calls_during_cooldown > 10,
        "the unanswered caller ID went into cooldown: {calls_during_cooldown}"
    );
    assert!(
        CALLER_IDS.iter().all(|number| histories[number].calls > 500),
        "every caller ID is used"
    );
}

fn assert_call_allowed(
    rules: &Rules,
    callee: &Callee,
    pool: &[PoolCallerId],
    from: &str,
    now: Micros,
    until: Micros,
) {
    let local_time = local(callee.zone, now);
    let context = format!("{} at {local_time} in {}", callee.number, callee.zone);
    assert!(callee.end.is_none(), "{context}: the number was already finished");
    assert!(now >= callee.not_before && until > now, "{context}");
    assert!(
        callee.listed_at.is_none_or(|listed| listed > now),
        "{context}: the number is on the do-not-call list"
    );
    let schedule = &rules.schedule;
    assert!(schedule.starts_at <= Some(now) && Some(now) < schedule.ends_at, "{context}");
    assert!(!schedule.holidays.contains(&local_time.date()), "{context}: a holiday");
    let minute = local_time.hour() * 60 + local_time.minute();
    let is_open = match local_time.weekday() {
        Weekday::Sun => false,
        Weekday::Sat => (600..720).contains(&minute),
        _ => (540..720).contains(&minute) || (840..1_200).contains(&minute),
    };
    assert!(is_open, "{context}: outside the calling hours");
    let same_day = |call: &&PastCall| local(callee.zone, call.at).date() == local_time.date();
    let week = local_time.date().iso_week();
    let same_week = |call: &&PastCall| local(callee.zone, call.at).date().iso_week() == week;
    assert!(callee.past.iter().filter(same_day).count() < 2, "{context}: daily cap exceeded");
    assert!(callee.past.iter().filter(same_week).count() < 3, "{context}: weekly cap exceeded");
    let caller_id = pool.iter().find(|caller_id| caller_id.number == from).unwrap();
    assert!(
        caller_id.cooldown_until.is_none_or(|until| until <= now),
        "{context}: {from} is in cooldown"
    );
    let has_other = pool.iter().any(|caller_id| {
        caller_id.number != from && caller_id.cooldown_until.is_none_or(|until| until <= now)
    });
    assert!(
        callee.avoid.as_deref() != Some(from) || !has_other,
        "{context}: an avoided caller ID was reused"
    );
}
