//! Whether and when a number is called again.

use serde::{Deserialize, Serialize};

use super::{CallResult, Rules};
use crate::Micros;
use crate::announcement::AnnouncementClass;

/// A call result that may be retried.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RetryOn {
    Busy,
    NoAnswer,
    /// The carrier or this platform could not connect the call.
    Failed,
    /// The callee answered but did not press the confirmation key. Applies only if the campaign has
    /// one.
    Unconfirmed,
}

impl RetryOn {
    /// All conditions, in display order.
    pub const ALL: [Self; 4] = [Self::Busy, Self::NoAnswer, Self::Failed, Self::Unconfirmed];

    /// Returns the stable name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Busy => "busy",
            Self::NoAnswer => "no_answer",
            Self::Failed => "failed",
            Self::Unconfirmed => "unconfirmed",
        }
    }
}

/// The retry schedule for one call result, or for one class of carrier announcement.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetryRule<On = RetryOn> {
    pub on: On,
    /// The delay in minutes before each retry. The length is the number of retries.
    pub after_min: Vec<u32>,
    /// Retry with a different caller ID, if the campaign has one.
    #[serde(default)]
    pub other_caller_id: bool,
}

impl<On> RetryRule<On> {
    /// Returns the retry, if any, after the rule has applied to `count` calls.
    fn retry(&self, count: u16, ended_at: Micros) -> Option<Retry> {
        let wait_min = self.after_min.get(usize::from(count).checked_sub(1)?)?;
        Some(Retry {
            at: ended_at.plus_ms(i64::from(*wait_min) * 60_000),
            other_caller_id: self.other_caller_id,
        })
    }
}

/// A number's calls so far, counted by retry condition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct RetryCounts {
    /// In the order of [`RetryOn::ALL`].
    pub by_kind: [u16; RetryOn::ALL.len()],
    /// The calls that an announcement's rule applied to, in the order of [`AnnouncementClass::ALL`].
    pub by_announcement: [u16; AnnouncementClass::ALL.len()],
    /// The announcement of the last call that was dialled.
    pub last_announcement: Option<AnnouncementClass>,
}

/// A scheduled retry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Retry {
    /// The earliest time to call.
    pub at: Micros,
    pub other_caller_id: bool,
}

impl RetryCounts {
    /// Counts a call and returns its retry, if any. A rule for the call's announcement replaces the
    /// rule for its result.
    pub fn record_call(
        &mut self,
        rules: &Rules,
        result: CallResult,
        announcement: Option<AnnouncementClass>,
        ended_at: Micros,
    ) -> Option<Retry> {
        if result.was_dialled() {
            self.last_announcement = announcement;
        }
        let rule = rules.announcement_retries.iter().find(|rule| Some(rule.on) == announcement);
        if let Some(rule) = rule.filter(|_| result != CallResult::OutcomeUnknown) {
            let count = &mut self.by_announcement[rule.on as usize];
            *count = count.saturating_add(1);
            return rule.retry(*count, ended_at);
        }
        self.record(result, rules.has_confirmation_key);
        self.next_retry(&rules.retries, result, rules.has_confirmation_key, ended_at)
    }

    fn record(&mut self, result: CallResult, has_confirmation_key: bool) {
        if let Some(on) = result.retried_on(has_confirmation_key) {
            let count = &mut self.by_kind[on as usize];
            *count = count.saturating_add(1);
        }
    }

    /// Returns the retry, if any, for a call that ended at `ended_at` and has been recorded.
    fn next_retry(
        &self,
        rules: &[RetryRule],
        result: CallResult,
        has_confirmation_key: bool,
        ended_at: Micros,
    ) -> Option<Retry> {
        let on = result.retried_on(has_confirmation_key)?;
        let rule = rules.iter().find(|rule| rule.on == on)?;
        rule.retry(self.by_kind[on as usize], ended_at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_result_has_its_own_retry_intervals() {
        let rules = [
            RetryRule { on: RetryOn::Busy, after_min: vec![5, 15], other_caller_id: false },
            RetryRule { on: RetryOn::NoAnswer, after_min: vec![60], other_caller_id: true },
        ];
        let minutes = |n: i64| Micros(n * 60_000_000);
        let mut counts = RetryCounts::default();
        // (result, has confirmation key, retry delay in minutes, other caller ID)
        let script = [
            (CallResult::Busy, true, Some((5, false))),
            (CallResult::NoAnswer, true, Some((60, true))),
            (CallResult::Busy, true, Some((15, false))),
            (CallResult::Busy, true, None),
            (CallResult::NoAnswer, true, None),
            (CallResult::Failed, true, None),
            (CallResult::Declined, true, None),
            (CallResult::NoSuchNumber, true, None),
            (CallResult::Answered, true, None),
            (CallResult::Confirmed, true, None),
        ];
        for (index, (result, has_confirmation_key, expected)) in script.into_iter().enumerate() {
            counts.record(result, has_confirmation_key);
            let next = counts.next_retry(&rules, result, has_confirmation_key, minutes(100));
            let expected = expected.map(|(after, other_caller_id)| Retry {
                at: minutes(100 + after),
                other_caller_id,
            });
            assert_eq!(next, expected, "call {index}: {result:?}");
        }
        assert_eq!(counts.by_kind, [3, 2, 1, 1]);
    }

    #[test]
    fn calls_ended_by_a_platform_failure_are_not_retried() {
        let rule = |on| RetryRule { on, after_min: vec![1, 1], other_caller_id: false };
        let rules = RetryOn::ALL.map(rule);
        for result in [CallResult::OutcomeUnknown, CallResult::Interrupted] {
            let mut counts = RetryCounts::default();
            counts.record(result, true);
            assert_eq!(counts.next_retry(&rules, result, true, Micros(0)), None, "{result:?}");
        }
    }

    #[test]
    fn answered_call_is_retried_only_if_confirmation_was_required() {
        let rules =
            [RetryRule { on: RetryOn::Unconfirmed, after_min: vec![30], other_caller_id: false }];
        for (has_confirmation_key, is_retried) in [(true, true), (false, false)] {
            let mut counts = RetryCounts::default();
            counts.record(CallResult::Answered, has_confirmation_key);
            let next =
                counts.next_retry(&rules, CallResult::Answered, has_confirmation_key, Micros(0));
            assert_eq!(next.is_some(), is_retried);
        }
    }
}
