//! Batch logic: classifying results, sharing the dispatcher's queue and estimating completion.

use std::collections::HashMap;

use serde::{Deserialize, Serialize};

use crate::{AccountId, Micros};

/// The rule stored with numbers that were not called because their batch was cancelled.
pub const CANCELLED_RULE: &str = "batch_cancelled";
/// The maximum numbers queued for the dispatcher per account. Few rows keep its indexes small.
pub const MAX_QUEUED_PER_ACCOUNT: u32 = 256;
/// The numbers that a batch may queue, however many batches the account has.
const MIN_QUEUED_PER_BATCH: u32 = 16;
/// How many numbers of a cancelled batch are given a result at a time.
const CANCEL_CHUNK_SIZE: u32 = 500;
/// The period over which a batch's rate is measured.
pub const RATE_WINDOW_MS: i64 = 60_000;

/// The outcome for one number of a batch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[repr(i16)]
pub enum BatchOutcome {
    Answered = 0,
    /// The call rang and was not answered (reason 1).
    Unanswered = 1,
    /// The call was dialled and failed (reason 2).
    Failed = 2,
    /// The outbound policy or a limit blocked the call.
    Refused = 3,
    /// The entry is not a callable number.
    Invalid = 4,
    /// The batch was cancelled before this number was dialled.
    Cancelled = 5,
}

/// The final state of the call to one number.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NumberResult<'a> {
    pub answered: bool,
    /// The result callback's reason.
    pub reason: Option<u8>,
    pub dialled: bool,
    /// The entry parsed as a number.
    pub readable: bool,
    /// The rule that decided the result.
    pub rule: Option<&'a str>,
}

impl BatchOutcome {
    /// All outcomes, in storage and display order.
    pub const ALL: [Self; 6] = [
        Self::Answered,
        Self::Unanswered,
        Self::Failed,
        Self::Refused,
        Self::Invalid,
        Self::Cancelled,
    ];

    pub fn from_result(result: &NumberResult<'_>) -> Self {
        match result {
            NumberResult { answered: true, .. } => Self::Answered,
            NumberResult { dialled: true, reason: Some(1), .. } => Self::Unanswered,
            NumberResult { dialled: true, .. } => Self::Failed,
            NumberResult { rule: Some(CANCELLED_RULE), .. } => Self::Cancelled,
            NumberResult { readable: false, .. } => Self::Invalid,
            NumberResult { .. } => Self::Refused,
        }
    }
}

/// A batch whose numbers are not all queued yet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Backlog {
    pub account: AccountId,
    /// The batch was cancelled, so its numbers get results without being dialled.
    pub is_cancelled: bool,
    /// Numbers already queued for the dispatcher.
    pub queued: u32,
    /// Numbers not yet queued.
    pub remaining: u32,
}

/// Returns how many numbers of each batch to queue now, at most `budget` in total. An account's
/// running batches share its [`MAX_QUEUED_PER_ACCOUNT`] equally, so that they progress together.
pub fn feed_counts(backlogs: &[Backlog], budget: u32) -> Vec<u32> {
    let mut running: HashMap<&AccountId, u32> = HashMap::new();
    for backlog in backlogs.iter().filter(|backlog| !backlog.is_cancelled) {
        *running.entry(&backlog.account).or_default() += 1;
    }
    let demands: Vec<u32> = backlogs
        .iter()
        .map(|backlog| {
            let batch_count = running.get(&backlog.account).copied().unwrap_or(1).max(1);
            let queue_limit = if backlog.is_cancelled {
                CANCEL_CHUNK_SIZE
            } else {
                (MAX_QUEUED_PER_ACCOUNT / batch_count).max(MIN_QUEUED_PER_BATCH)
            };
            queue_limit.saturating_sub(backlog.queued).min(backlog.remaining)
        })
        .collect();
    fair_shares(&demands, budget)
}

/// Divides `total` fairly among the demands, satisfying the smallest first.
fn fair_shares(demands: &[u32], total: u32) -> Vec<u32> {
    let mut allocations = vec![0; demands.len()];
    let mut by_size: Vec<usize> = (0..demands.len()).collect();
    by_size.sort_by_key(|index| demands[*index]);
    let mut remaining = total;
    for (position, index) in by_size.iter().enumerate() {
        let unserved = u32::try_from(demands.len() - position).unwrap_or(u32::MAX);
        let share = demands[*index].min(remaining.div_ceil(unserved));
        allocations[*index] = share;
        remaining -= share;
    }
    allocations
}

/// A batch's rate of progress.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Pace {
    /// Results per second over the last [`RATE_WINDOW_MS`], or since the batch started.
    pub per_s: f64,
    /// The estimated completion time. `None` if there is no recent or remaining work.
    pub done_at: Option<Micros>,
}

/// Computes the pace from `recent` results within the last [`RATE_WINDOW_MS`], with `remaining`
/// numbers to go.
pub fn pace(started_at: Micros, recent: u32, remaining: u32, now: Micros) -> Pace {
    let window_ms = now.ms_since(started_at).clamp(1_000, RATE_WINDOW_MS);
    #[expect(clippy::cast_precision_loss, reason = "at most 60,000")]
    let per_s = f64::from(recent) * 1_000.0 / window_ms as f64;
    let done_at = (recent > 0 && remaining > 0).then(|| {
        let remaining_ms = i64::from(remaining) * window_ms / i64::from(recent);
        now.plus_ms(remaining_ms)
    });
    Pace { per_s, done_at }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn classifies_every_result() {
        let result = NumberResult {
            answered: false,
            reason: Some(2),
            dialled: false,
            readable: true,
            rule: None,
        };
        let cases = [
            (NumberResult { answered: true, dialled: true, ..result }, BatchOutcome::Answered),
            (NumberResult { dialled: true, reason: Some(1), ..result }, BatchOutcome::Unanswered),
            (NumberResult { dialled: true, ..result }, BatchOutcome::Failed),
            (NumberResult { rule: Some("destination_class"), ..result }, BatchOutcome::Refused),
            (
                NumberResult { readable: false, rule: Some("number_readable"), ..result },
                BatchOutcome::Invalid,
            ),
            (NumberResult { rule: Some(CANCELLED_RULE), ..result }, BatchOutcome::Cancelled),
            // A cancelled batch's invalid entry is never validated.
            (
                NumberResult { readable: false, rule: Some(CANCELLED_RULE), ..result },
                BatchOutcome::Cancelled,
            ),
            // Dialled, and cancelled while it rang.
            (
                NumberResult { dialled: true, rule: Some(CANCELLED_RULE), ..result },
                BatchOutcome::Failed,
            ),
        ];
        for (result, expected) in cases {
            assert_eq!(BatchOutcome::from_result(&result), expected, "{result:?}");
        }
    }

    fn backlog(account: &str, queued: u32, remaining: u32) -> Backlog {
        Backlog { account: AccountId::new(account), is_cancelled: false, queued, remaining }
    }

    #[test]
    fn the_batches_of_an_account_share_its_queue_limit() {
        let cancelled = Backlog { is_cancelled: true, ..backlog("a", 100, 9_000) };
        let many: Vec<_> = (0..64).map(|_| backlog("a", 0, 9_000)).collect();
        let cases: [(&str, Vec<Backlog>, u32, Vec<u32>); 7] = [
            ("a single batch", vec![backlog("a", 0, 9_000)], 500, vec![256]),
            ("a partly filled queue", vec![backlog("a", 200, 9_000)], 500, vec![56]),
            ("the last numbers of a batch", vec![backlog("a", 0, 9)], 500, vec![9]),
            (
                "two batches of one account",
                vec![backlog("a", 256, 9_000), backlog("a", 0, 9_000)],
                500,
                vec![0, 128],
            ),
            (
                "the budget is shared between batches",
                vec![backlog("a", 0, 9_000), backlog("b", 0, 9_000), backlog("c", 0, 9)],
                100,
                vec![46, 45, 9],
            ),
            ("cancelled", vec![cancelled, backlog("a", 0, 9_000)], 1_000, vec![400, 256]),
            ("every batch gets a share", many, 10_000, vec![16; 64]),
        ];
        for (name, backlogs, budget, expected) in cases {
            let mut counts = feed_counts(&backlogs, budget);
            if name == "the budget is shared between batches" {
                counts[..2].sort_unstable_by(|a, b| b.cmp(a));
            }
            assert_eq!(counts, expected, "{name}");
        }
    }

    #[test]
    fn pace_is_measured_over_the_last_minute() {
        let started = Micros(0);
        // (elapsed ms, recent, remaining, per second, done after ms)
        let cases = [
            (600_000, 600, 1_200, 10.0, Some(120_000)),
            (10_000, 100, 50, 10.0, Some(5_000)),
            (0, 5, 10, 5.0, Some(2_000)),
            (600_000, 0, 1_200, 0.0, None),
            (600_000, 60, 0, 1.0, None),
        ];
        for (elapsed_ms, recent, remaining, per_s, after_ms) in cases {
            let now = started.plus_ms(elapsed_ms);
            let found = pace(started, recent, remaining, now);
            assert!((found.per_s - per_s).abs() < 1e-9, "{elapsed_ms} {recent}: {found:?}");
            assert_eq!(found.done_at, after_ms.map(|ms| now.plus_ms(ms)), "{elapsed_ms} {recent}");
        }
    }
}
