//! Decides when a failing job becomes a dead letter, and when it is put on hold.

use yunling_domain::Micros;
use yunling_store::jobs::{JobFailure, JobInfo};

/// Consecutive failures required for a dead letter.
const GIVE_UP_AFTER_ATTEMPTS: u32 = 4;
/// A job must also fail for this long, so that a brief database outage creates no dead letters.
const GIVE_UP_AFTER_MS: i64 = 10 * 60 * 1_000;
/// A job is put on hold after the process crashes during it this many times without progress.
const HOLD_AFTER_CRASHES: u32 = 3;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FailureKind {
    /// The job failed or panicked; a retry may succeed.
    Transient,
    /// Retries cannot succeed.
    Permanent,
    /// The process died during the job.
    Crash,
}

/// Whether the job is on hold until an operator retries it.
pub fn is_held(record: &JobFailure) -> bool {
    record.crashes >= HOLD_AFTER_CRASHES && !runs_continuously(&record.job)
}

/// Any crash interrupts these jobs, so a crash is no evidence against them. Each export is counted
/// separately, under its own ID.
fn runs_continuously(work: &JobInfo) -> bool {
    match work.queue.as_str() {
        super::EXPORTS_QUEUE => work.subject.is_empty(),
        super::BATCHES_QUEUE | super::CAMPAIGNS_QUEUE => true,
        _ => false,
    }
}

/// Returns the job's failure record after one more failure. `id` is used only for a new record.
pub(crate) fn add_failure(
    previous: Option<JobFailure>,
    id: String,
    work: JobInfo,
    (failure, error): (FailureKind, String),
    now: Micros,
) -> JobFailure {
    // If the job has made progress, the earlier failures do not count against it.
    let previous = previous.filter(|previous| previous.job.checkpoint == work.checkpoint);
    let mut record = previous.unwrap_or_else(|| JobFailure {
        id,
        job: work.clone(),
        attempts: 0,
        crashes: 0,
        error: String::new(),
        since: now,
        at: now,
        given_up_at: None,
    });
    record.attempts = record.attempts.saturating_add(1);
    record.crashes += u32::from(failure == FailureKind::Crash);
    record.error = error;
    record.at = now;
    let is_exhausted =
        record.attempts >= GIVE_UP_AFTER_ATTEMPTS && now.ms_since(record.since) >= GIVE_UP_AFTER_MS;
    if failure == FailureKind::Permanent || is_exhausted || is_held(&record) {
        record.given_up_at = record.given_up_at.or(Some(now));
    }
    record
}

/// Prepares a dead letter for a retry. One more failure makes it a dead letter again.
pub(crate) fn reset_for_retry(mut record: JobFailure) -> JobFailure {
    record.crashes = record.crashes.min(HOLD_AFTER_CRASHES - 1);
    record.given_up_at = None;
    record
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn work(checkpoint: &str) -> JobInfo {
        JobInfo {
            queue: "q".to_owned(),
            subject: "s".to_owned(),
            payload: json!({}),
            checkpoint: checkpoint.to_owned(),
        }
    }

    /// Each case lists failures as (kind, minute, checkpoint), then the expected (attempts, given
    /// up, held).
    #[test]
    fn job_is_given_up_after_repeated_failures_and_held_after_crashes() {
        use FailureKind::{Crash, Permanent, Transient};
        let cases: [(&[(FailureKind, i64, &str)], (u32, bool, bool)); 8] = [
            (&[(Transient, 0, "")], (1, false, false)),
            (
                &[(Transient, 0, ""), (Transient, 1, ""), (Transient, 2, ""), (Transient, 9, "")],
                (4, false, false),
            ),
            (
                &[(Transient, 0, ""), (Transient, 1, ""), (Transient, 2, ""), (Transient, 10, "")],
                (4, true, false),
            ),
            (&[(Transient, 0, ""), (Transient, 60, "")], (2, false, false)),
            (&[(Permanent, 0, "")], (1, true, false)),
            (&[(Crash, 0, ""), (Crash, 0, "")], (2, false, false)),
            (
                &[(Crash, 0, ""), (Transient, 0, ""), (Crash, 0, ""), (Crash, 1, "")],
                (4, true, true),
            ),
            // The job made progress each time, so the crashes had another cause.
            (
                &[(Crash, 0, "0"), (Crash, 0, "1"), (Crash, 0, "2"), (Crash, 0, "2")],
                (2, false, false),
            ),
        ];
        for (failures, (attempts, given_up, held)) in cases {
            let mut record = None;
            for (failure, minute, checkpoint) in failures {
                let now = Micros(0).plus_ms(minute * 60_000);
                let failure = (*failure, "test failure".to_owned());
                record = Some(add_failure(record, "x".to_owned(), work(checkpoint), failure, now));
            }
            let found = record.map(|failing| {
                (failing.attempts, failing.given_up_at.is_some(), is_held(&failing))
            });
            assert_eq!(found, Some((attempts, given_up, held)), "{failures:?}");
        }
    }

    #[test]
    fn crashes_hold_a_single_export_but_not_continuous_jobs() {
        for (queue, subject, held) in [
            ("feed_batches", "a", false),
            ("feed_campaigns", "a", false),
            ("exports", "exp_1", true),
            ("exports", "", false),
            ("sweep", "", true),
        ] {
            let work = JobInfo { queue: queue.to_owned(), subject: subject.to_owned(), ..work("") };
            let mut record = None;
            for _ in 0..5 {
                let crash = (FailureKind::Crash, "gone".to_owned());
                record = Some(add_failure(record, "x".to_owned(), work.clone(), crash, Micros(0)));
            }
            assert_eq!(record.as_ref().map(is_held), Some(held), "{queue} {subject:?}");
        }
    }

    #[test]
    fn retried_dead_letter_gets_one_more_attempt() {
        let crash = || (FailureKind::Crash, "gone".to_owned());
        let mut record = None;
        for _ in 0..3 {
            record = Some(add_failure(record, "x".to_owned(), work(""), crash(), Micros(0)));
        }
        let retried = record.map(reset_for_retry);
        assert_eq!(
            retried.as_ref().map(|failing| (failing.given_up_at, is_held(failing))),
            Some((None, false))
        );
        assert!(is_held(&add_failure(retried, "x".to_owned(), work(""), crash(), Micros(0))));
    }
}
