//! Chooses a campaign call's caller ID: the one last used for the callee, a local one, or the least
//! used. Caller IDs in cooldown are skipped.

use serde::{Deserialize, Serialize};

use super::caps::PastCall;
use crate::{Micros, Number, NumberClass};

/// How a campaign chooses among its caller IDs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallerIdRules {
    /// The caller IDs in stored form, in order. If empty, the application's first is used.
    #[serde(default)]
    pub numbers: Vec<String>,
    /// Use all caller IDs equally often, instead of the first available one.
    #[serde(default)]
    pub rotate: bool,
    /// Reuse the caller ID that last called the callee.
    #[serde(default)]
    pub sticky: bool,
    /// Prefer a caller ID from the callee's area.
    #[serde(default)]
    pub local_presence: bool,
    /// When a caller ID enters cooldown.
    #[serde(rename = "rest", default, skip_serializing_if = "Option::is_none")]
    pub cooldown: Option<CooldownRule>,
}

/// Suspends a caller ID whose answer rate is low, a sign that callees or carriers treat it as spam.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct CooldownRule {
    /// The answer rate below which the caller ID enters cooldown, 1 to 100.
    pub below_percent: u8,
    /// The number of recent calls to measure, at least 1. With fewer calls, the rule does not
    /// apply.
    #[serde(rename = "over_calls")]
    pub sample_size: u32,
    /// At least 1. Measurement then restarts.
    #[serde(rename = "rest_min")]
    pub cooldown_minutes: u32,
}

/// A finished call, counted in its caller ID's answer rate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CallerIdCall {
    pub at: Micros,
    pub answered: bool,
}

impl CooldownRule {
    /// Returns the end of the cooldown if the recent calls trigger one. Calls before the last
    /// cooldown do not count.
    pub fn cooldown_until(&self, newest_first: &[CallerIdCall]) -> Option<Micros> {
        let cooldown_ms = i64::from(self.cooldown_minutes) * 60_000;
        let newest = newest_first.first()?;
        let gap =
            newest_first.windows(2).position(|pair| pair[0].at.ms_since(pair[1].at) >= cooldown_ms);
        let since_cooldown = &newest_first[..gap.map_or(newest_first.len(), |index| index + 1)];
        let sample_size = usize::try_from(self.sample_size.max(1)).unwrap_or(usize::MAX);
        let sample = since_cooldown.get(..sample_size)?;
        let answered = sample.iter().filter(|call| call.answered).count();
        (answered * 100 < usize::from(self.below_percent) * sample_size)
            .then(|| newest.at.plus_ms(cooldown_ms))
    }
}

/// The current state of one of a campaign's caller IDs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PoolCallerId {
    /// In stored form.
    pub number: String,
    /// The campaign's calls with this caller ID.
    pub calls: u64,
    pub cooldown_until: Option<Micros>,
}

impl PoolCallerId {
    fn is_available(&self, at: Micros) -> bool {
        self.cooldown_until.is_none_or(|until| until <= at)
    }
}

/// The result of choosing a caller ID.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CallerIdChoice<'a> {
    /// `None` means the application's first caller ID.
    Use(Option<&'a str>),
    /// All caller IDs are in cooldown. Holds the time when the first becomes available.
    AllCoolingDown(Micros),
}

impl CallerIdRules {
    /// Chooses a caller ID from `pool` for a call at `at`. Skips `avoid` if there is an
    /// alternative.
    pub fn choose<'a>(
        &self,
        pool: &'a [PoolCallerId],
        to: &Number,
        area: Option<&str>,
        past: &[PastCall],
        avoid: Option<&str>,
        at: Micros,
    ) -> CallerIdChoice<'a> {
        if pool.is_empty() {
            return CallerIdChoice::Use(None);
        }
        let available: Vec<&PoolCallerId> =
            pool.iter().filter(|caller_id| caller_id.is_available(at)).collect();
        if available.is_empty() {
            let soonest = pool.iter().filter_map(|caller_id| caller_id.cooldown_until).min();
            // Every caller ID is in cooldown, so `soonest` is set.
            return CallerIdChoice::AllCoolingDown(soonest.unwrap_or(at));
        }
        let eligible = prefer(available, |caller_id| Some(caller_id.number.as_str()) != avoid);
        if self.sticky {
            let last = past.iter().filter(|call| call.from.is_some()).max_by_key(|call| call.at);
            let last = last.and_then(|call| call.from.as_deref());
            if let Some(previous) =
                eligible.iter().find(|caller_id| Some(caller_id.number.as_str()) == last)
            {
                return CallerIdChoice::Use(Some(&previous.number));
            }
        }
        let candidates = match area.or_else(|| area_of(to)).filter(|_| self.local_presence) {
            Some(area) => prefer(eligible, |caller_id| has_area(caller_id, area)),
            None => eligible,
        };
        let chosen = if self.rotate {
            candidates.into_iter().min_by_key(|caller_id| caller_id.calls)
        } else {
            candidates.into_iter().next()
        };
        CallerIdChoice::Use(chosen.map(|caller_id| caller_id.number.as_str()))
    }
}

/// Returns the preferred caller IDs, or all if none is preferred.
fn prefer(
    caller_ids: Vec<&PoolCallerId>,
    is_preferred: impl Fn(&PoolCallerId) -> bool,
) -> Vec<&PoolCallerId> {
    if caller_ids.iter().any(|caller_id| is_preferred(caller_id)) {
        caller_ids.into_iter().filter(|caller_id| is_preferred(caller_id)).collect()
    } else {
        caller_ids
    }
}

fn has_area(caller_id: &PoolCallerId, area: &str) -> bool {
    Number::parse_dialable(&caller_id.number).is_ok_and(|number| area_of(&number) == Some(area))
}

/// Returns a mainland landline's area code: 010, 02x or four digits. A mobile number has none.
fn area_of(number: &Number) -> Option<&str> {
    if number.class() != NumberClass::Landline {
        return None;
    }
    let national = number.national();
    let digits = if national.starts_with("01") || national.starts_with("02") { 3 } else { 4 };
    national.get(..digits)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    const BEIJING: &str = "+861080001001";
    const SHANGHAI: &str = "+862180001001";
    const HANGZHOU: &str = "+8657180001001";

    fn minutes(n: i64) -> Micros {
        Micros(n * 60_000_000)
    }

    fn pool_entry(number: &str, calls: u64) -> PoolCallerId {
        PoolCallerId { number: number.to_owned(), calls, cooldown_until: None }
    }

    fn default_rules() -> CallerIdRules {
        CallerIdRules {
            numbers: Vec::new(),
            rotate: true,
            sticky: true,
            local_presence: true,
            cooldown: None,
        }
    }

    /// Returns the chosen caller ID, or the minute when the first becomes available.
    fn choose_caller_id(
        rules: &CallerIdRules,
        pool: &[PoolCallerId],
        to: &str,
        area: Option<&str>,
        last: Option<&str>,
        avoid: Option<&str>,
    ) -> Result<Option<String>, i64> {
        let to = Number::parse_dialable(to).unwrap();
        let past: Vec<PastCall> = last
            .map(|from| PastCall { at: minutes(1), from: Some(from.to_owned()) })
            .into_iter()
            .collect();
        match rules.choose(pool, &to, area, &past, avoid, minutes(100)) {
            CallerIdChoice::Use(number) => Ok(number.map(str::to_owned)),
            CallerIdChoice::AllCoolingDown(at) => Err(at.0 / 60_000_000),
        }
    }

    #[test]
    fn chooses_the_best_fitting_caller_id() {
        let pool = [pool_entry(BEIJING, 5), pool_entry(SHANGHAI, 3), pool_entry(HANGZHOU, 4)];
        let mobile = "13800100001";
        let off = CallerIdRules {
            rotate: false,
            sticky: false,
            local_presence: false,
            ..default_rules()
        };
        // (name, rules, callee, area, last caller ID, avoid, expected)
        let cases = [
            ("in order", &off, mobile, None, None, None, BEIJING),
            ("skips the avoided caller ID", &off, mobile, None, None, Some(BEIJING), SHANGHAI),
            ("rotation", &default_rules(), mobile, None, None, None, SHANGHAI),
            ("sticky caller ID", &default_rules(), mobile, None, Some(BEIJING), None, BEIJING),
            (
                "avoid overrides sticky",
                &default_rules(),
                mobile,
                None,
                Some(BEIJING),
                Some(BEIJING),
                SHANGHAI,
            ),
            (
                "sticky caller ID no longer in the pool",
                &default_rules(),
                mobile,
                None,
                Some("+8620"),
                None,
                SHANGHAI,
            ),
            (
                "matches the callee's area code",
                &default_rules(),
                "057112345678",
                None,
                None,
                None,
                HANGZHOU,
            ),
            (
                "matches the list's area code",
                &default_rules(),
                mobile,
                Some("010"),
                None,
                None,
                BEIJING,
            ),
            ("no matching area code", &default_rules(), "02012345678", None, None, None, SHANGHAI),
            (
                "avoid overrides the area code match",
                &default_rules(),
                "02112345678",
                None,
                None,
                Some(SHANGHAI),
                HANGZHOU,
            ),
        ];
        for (name, rules, to, area, last, avoid, expected) in cases {
            let found = choose_caller_id(rules, &pool, to, area, last, avoid);
            assert_eq!(found, Ok(Some(expected.to_owned())), "{name}");
        }
        assert_eq!(choose_caller_id(&default_rules(), &[], mobile, None, None, None), Ok(None));
        let alone = [pool_entry(BEIJING, 0)];
        let found = choose_caller_id(&default_rules(), &alone, mobile, None, None, Some(BEIJING));
        assert_eq!(
            found,
            Ok(Some(BEIJING.to_owned())),
            "the only caller ID is used even if it should be avoided"
        );
    }

    #[test]
    fn caller_id_in_cooldown_is_not_used() {
        let in_cooldown = |number: &str, until| PoolCallerId {
            cooldown_until: Some(minutes(until)),
            ..pool_entry(number, 0)
        };
        let pool = [in_cooldown(BEIJING, 130), pool_entry(SHANGHAI, 9)];
        let found =
            choose_caller_id(&default_rules(), &pool, "13800100001", None, Some(BEIJING), None);
        assert_eq!(found, Ok(Some(SHANGHAI.to_owned())));
        let pool = [in_cooldown(BEIJING, 130), in_cooldown(SHANGHAI, 120)];
        assert_eq!(
            choose_caller_id(&default_rules(), &pool, "13800100001", None, None, None),
            Err(120)
        );
        let pool = [in_cooldown(BEIJING, 100)];
        let found = choose_caller_id(&default_rules(), &pool, "13800100001", None, None, None);
        assert_eq!(found, Ok(Some(BEIJING.to_owned())), "the caller ID's cooldown has ended");
    }

    #[test]
    fn caller_id_enters_cooldown_when_its_answer_rate_drops() {
        let rule = CooldownRule { below_percent: 20, sample_size: 5, cooldown_minutes: 60 };
        // Each call's minute and whether it was answered, newest first.
        let cases: [(&str, &[(i64, bool)], Option<i64>); 6] = [
            ("too few calls to evaluate", &[(4, false), (3, false), (2, false), (1, false)], None),
            (
                "no call is answered",
                &[(5, false), (4, false), (3, false), (2, false), (1, false)],
                Some(65),
            ),
            (
                "one call in five is answered",
                &[(5, false), (4, true), (3, false), (2, false), (1, false)],
                None,
            ),
            (
                "older answers are ignored",
                &[(6, false), (5, false), (4, false), (3, false), (2, false), (1, true)],
                Some(66),
            ),
            (
                "evaluation restarts after a cooldown",
                &[(66, false), (5, false), (4, false), (3, false), (2, false), (1, false)],
                None,
            ),
            ("no call", &[], None),
        ];
        for (name, calls, expected) in cases {
            let calls: Vec<CallerIdCall> = calls
                .iter()
                .map(|(at, answered)| CallerIdCall { at: minutes(*at), answered: *answered })
                .collect();
            assert_eq!(rule.cooldown_until(&calls), expected.map(minutes), "{name}");
        }
    }
}
