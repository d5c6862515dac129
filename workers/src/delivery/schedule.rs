//! The retry schedule for callbacks. A round is one pass of a delivery through the schedule. Pure.

/// Delays before the second and later attempts. They add up to 75 h, which outlasts a weekend.
const RETRY_DELAYS_S: [u32; 9] =
    [5, 5 * 60, 30 * 60, 2 * 3_600, 5 * 3_600, 10 * 3_600, 10 * 3_600, 24 * 3_600, 24 * 3_600];
/// The delay before an extra attempt if the first of a round could not connect, in case the
/// receiver is restarting. It uses no step of the schedule.
const EXTRA_TRY_S: u32 = 1;
const MAX_RETRY_AFTER_MS: i64 = 24 * 3_600 * 1_000;
/// The delay for a callback that could not be signed, which the operator must fix.
const UNSIGNED_DELAY_MS: i64 = 60_000;
/// Jitter lengthens delays by at most this much, so that a recovering receiver does not get all its
/// callbacks at once.
pub(crate) const MAX_JITTER_PER_MILLE: u16 = 100;
/// The pause after a 429 without `Retry-After`.
const DEFAULT_PAUSE_MS: i64 = 1_000;
/// A pause delays every URL of a receiver, so it is capped.
const MAX_PAUSE_MS: i64 = 5 * 60_000;

/// The outcome of one attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Outcome {
    /// Any 2xx.
    Acknowledged,
    /// 410: the receiver wants no more callbacks at this URL.
    Gone,
    /// Any other status, a timeout or a blocked address.
    Failed,
    /// The connection failed, or broke before the response.
    NoConnection,
    /// Nothing was sent because the application's secret is unusable. The fault is ours, so it does
    /// not count as an attempt.
    Unsigned,
}

/// The next step for a delivery after an attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NextStep {
    Delivered,
    /// Retry after this many milliseconds.
    Retry(i64),
    /// Check again after this many milliseconds, without counting an attempt.
    Postpone(i64),
    /// The last attempt has failed.
    GiveUp,
    /// Disable the URL.
    Disable,
}

/// Returns the next step after an attempt. `tries` counts the earlier attempts of this round.
/// `extra_tried` is whether they include the extra try, which follows a first attempt that could
/// not connect. `retry_after_ms` comes from the receiver, and `jitter_per_mille` is drawn by the
/// caller.
///
/// `Retry-After` never shortens a delay, because attempts are few and must not be used up early.
pub(crate) fn next_step(
    tries: u32,
    extra_tried: bool,
    outcome: Outcome,
    retry_after_ms: Option<i64>,
    jitter_per_mille: u16,
) -> NextStep {
    let wait_s = match outcome {
        Outcome::Acknowledged => return NextStep::Delivered,
        Outcome::Gone => return NextStep::Disable,
        Outcome::Unsigned => return NextStep::Postpone(UNSIGNED_DELAY_MS),
        Outcome::NoConnection if tries == 0 => EXTRA_TRY_S,
        Outcome::Failed | Outcome::NoConnection => {
            let step = tries.saturating_sub(u32::from(extra_tried));
            let step = usize::try_from(step).unwrap_or(usize::MAX);
            let Some(wait_s) = RETRY_DELAYS_S.get(step) else { return NextStep::GiveUp };
            *wait_s
        }
    };
    let wait_ms = i64::from(wait_s) * 1_000;
    let jitter = i64::from(jitter_per_mille.min(MAX_JITTER_PER_MILLE));
    let requested_ms = retry_after_ms.unwrap_or(0).clamp(0, MAX_RETRY_AFTER_MS);
    let wait_ms = wait_ms.max(requested_ms);
    NextStep::Retry(wait_ms + wait_ms * jitter / 1_000)
}

/// Whether a status asks the sender to slow down, according to Standard Webhooks.
pub(crate) fn is_overload(status: Option<u16>) -> bool {
    matches!(status, Some(429 | 502 | 504))
}

/// Returns how long to pause a receiver that responded with this status.
pub(crate) fn pause_ms(status: Option<u16>, retry_after_ms: Option<i64>) -> Option<i64> {
    let requested_ms = retry_after_ms.filter(|ms| *ms > 0 && is_overload(status));
    let default_ms = (status == Some(429)).then_some(DEFAULT_PAUSE_MS);
    requested_ms.or(default_ms).map(|ms| ms.min(MAX_PAUSE_MS))
}

#[cfg(test)]
mod tests {
    use Outcome::{Acknowledged, Failed, Gone, NoConnection, Unsigned};

    use super::*;

    const HOUR: i64 = 3_600_000;

    #[test]
    fn next_step_depends_on_outcome_and_tries() {
        let cases: [(u32, Outcome, Option<i64>, u16, NextStep); 26] = [
            (0, Acknowledged, None, 0, NextStep::Delivered),
            (7, Acknowledged, Some(HOUR), 0, NextStep::Delivered),
            (0, Gone, None, 0, NextStep::Disable),
            (0, Failed, None, 0, NextStep::Retry(5_000)),
            (1, Failed, None, 0, NextStep::Retry(300_000)),
            (2, Failed, None, 0, NextStep::Retry(1_800_000)),
            (3, Failed, None, 0, NextStep::Retry(2 * HOUR)),
            (4, Failed, None, 0, NextStep::Retry(5 * HOUR)),
            (5, Failed, None, 0, NextStep::Retry(10 * HOUR)),
            (6, Failed, None, 0, NextStep::Retry(10 * HOUR)),
            (7, Failed, None, 0, NextStep::Retry(24 * HOUR)),
            (8, Failed, None, 0, NextStep::Retry(24 * HOUR)),
            (9, Failed, None, 0, NextStep::GiveUp),
            (u32::MAX, Failed, None, 0, NextStep::GiveUp),
            (0, NoConnection, None, 0, NextStep::Retry(1_000)),
            (0, Unsigned, None, 0, NextStep::Postpone(60_000)),
            (9, Unsigned, None, 0, NextStep::Postpone(60_000)),
            // Retry-After lengthens a delay up to a cap, and never shortens it.
            (0, Failed, Some(60_000), 0, NextStep::Retry(60_000)),
            (1, Failed, Some(60_000), 0, NextStep::Retry(300_000)),
            (0, Failed, Some(100 * HOUR), 0, NextStep::Retry(24 * HOUR)),
            (0, Failed, Some(-5), 0, NextStep::Retry(5_000)),
            (9, Failed, Some(60_000), 0, NextStep::GiveUp),
            // Jitter only lengthens a delay, by at most a tenth.
            (0, Failed, None, 100, NextStep::Retry(5_500)),
            (0, Failed, None, 50, NextStep::Retry(5_250)),
            (0, Failed, None, 9_999, NextStep::Retry(5_500)),
            (0, Failed, Some(60_000), 100, NextStep::Retry(66_000)),
        ];
        for (tries, outcome, retry_after, jitter, expected) in cases {
            let found = next_step(tries, false, outcome, retry_after, jitter);
            assert_eq!(found, expected, "{tries} {outcome:?} {retry_after:?} {jitter}");
        }
    }

    #[test]
    fn only_overload_statuses_pause_a_receiver() {
        for (status, retry_after_ms, expected) in [
            (429, Some(120_000), Some(120_000)),
            (429, Some(HOUR), Some(300_000)),
            (429, None, Some(1_000)),
            (502, Some(2_000), Some(2_000)),
            (504, None, None),
            (500, Some(2_000), None),
        ] {
            assert_eq!(pause_ms(Some(status), retry_after_ms), expected, "{status}");
        }
    }

    /// Returns every delay of a round in seconds, repeating the last outcome until the delivery is
    /// given up.
    fn waits(outcomes: &[Outcome]) -> Vec<i64> {
        let mut waits = Vec::new();
        for tries in 0.. {
            let at = |index: usize| outcomes[index.min(outcomes.len() - 1)];
            let extra_tried = tries > 0 && at(0) == NoConnection;
            match next_step(tries, extra_tried, at(tries as usize), None, 0) {
                NextStep::Retry(wait_ms) => waits.push(wait_ms / 1_000),
                _ => break,
            }
        }
        waits
    }

    #[test]
    fn the_extra_try_takes_no_step() {
        let steps = [5, 300, 1_800, 7_200, 18_000, 36_000, 36_000, 86_400, 86_400];
        let with_extra = [&[1][..], &steps].concat();
        let cases: [(&[Outcome], &[i64]); 6] = [
            (&[Failed], &steps),
            (&[NoConnection], &with_extra),
            // The receiver is restarting, and its proxy responds before it is ready.
            (&[NoConnection, Failed], &with_extra),
            (&[NoConnection, Failed, NoConnection, Failed], &with_extra),
            (&[Failed, NoConnection], &steps),
            (&[Failed, NoConnection, Failed], &steps),
        ];
        for (outcomes, expected) in cases {
            assert_eq!(waits(outcomes), expected, "{outcomes:?}");
        }
    }
}
