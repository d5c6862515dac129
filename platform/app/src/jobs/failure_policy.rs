//! When work is given up, and when it is held.

use yunling_domain::Micros;
use yunling_store::jobs::{Failing, Work};

/// So often work has to fail in a row before it is a dead letter…
const GIVEN_UP_ATTEMPTS: u32 = 4;
/// …and for so long: a database that is away for a minute makes none.
const GIVEN_UP_MS: i64 = 10 * 60 * 1_000;
/// Work whose process ended in its midst so often, without having come any further, is held.
const HELD_DEATHS: u32 = 3;

/// How an attempt went wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Failure {
    /// It failed, or panicked; the next one may go well.
    Attempt,
    /// It will never go well by itself.
    ForGood,
    /// Its process ended.
    Death,
}

/// Whether this work is not to be begun until an operator says so.
pub fn is_held(failing: &Failing) -> bool {
    failing.deaths >= HELD_DEATHS && !runs_continuously(&failing.work)
}

/// Any crash interrupts these jobs, so a crash is no evidence against them. Each export is counted
/// separately, under its own ID.
fn runs_continuously(work: &Work) -> bool {
    match work.queue.as_str() {
        super::EXPORTS_QUEUE => work.subject.is_empty(),
        super::BATCHES_QUEUE | super::CAMPAIGNS_QUEUE => true,
        _ => false,
    }
}

/// What is known of work after it has failed once more. `id` is for work that had not failed before.
pub(crate) fn after(
    before: Option<Failing>,
    id: String,
    work: Work,
    (failure, error): (Failure, String),
    now: Micros,
) -> Failing {
    // Whatever went further than the last time is not what its process died of.
    let before = before.filter(|before| before.work.mark == work.mark);
    let mut failing = before.unwrap_or_else(|| Failing {
        id,
        work: work.clone(),
        attempts: 0,
        deaths: 0,
        error: String::new(),
        since: now,
        at: now,
        given_up_at: None,
    });
    failing.attempts = failing.attempts.saturating_add(1);
    failing.deaths += u32::from(failure == Failure::Death);
    failing.error = error;
    failing.at = now;
    let is_old =
        failing.attempts >= GIVEN_UP_ATTEMPTS && now.ms_since(failing.since) >= GIVEN_UP_MS;
    if failure == Failure::ForGood || is_old || is_held(&failing) {
        failing.given_up_at = failing.given_up_at.or(Some(now));
    }
    failing
}

/// What is known of a dead letter that is to be tried again: one more failure makes it one again.
pub(crate) fn tried_again(mut failing: Failing) -> Failing {
    failing.deaths = failing.deaths.min(HELD_DEATHS - 1);
    failing.given_up_at = None;
    failing
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn work(mark: &str) -> Work {
        Work {
            queue: "q".to_owned(),
            subject: "s".to_owned(),
            payload: json!({}),
            mark: mark.to_owned(),
        }
    }

    /// Failures with the minute and the mark of each; the last one's standing: attempts, whether it
    /// is given up, whether it is held.
    #[test]
    fn work_is_given_up_after_a_while_and_held_when_processes_die_of_it() {
        use Failure::{Attempt, Death, ForGood};
        let cases: [(&[(Failure, i64, &str)], (u32, bool, bool)); 8] = [
            (&[(Attempt, 0, "")], (1, false, false)),
            (
                &[(Attempt, 0, ""), (Attempt, 1, ""), (Attempt, 2, ""), (Attempt, 9, "")],
                (4, false, false),
            ),
            (
                &[(Attempt, 0, ""), (Attempt, 1, ""), (Attempt, 2, ""), (Attempt, 10, "")],
                (4, true, false),
            ),
            (&[(Attempt, 0, ""), (Attempt, 60, "")], (2, false, false)),
            (&[(ForGood, 0, "")], (1, true, false)),
            (&[(Death, 0, ""), (Death, 0, "")], (2, false, false)),
            (&[(Death, 0, ""), (Attempt, 0, ""), (Death, 0, ""), (Death, 1, "")], (4, true, true)),
            // It had come further each time: the process was killed for another reason.
            (
                &[(Death, 0, "0"), (Death, 0, "1"), (Death, 0, "2"), (Death, 0, "2")],
                (2, false, false),
            ),
        ];
        for (failures, (attempts, given_up, held)) in cases {
            let mut known = None;
            for (failure, minute, mark) in failures {
                let now = Micros(0).plus_ms(minute * 60_000);
                let failure = (*failure, "it broke".to_owned());
                known = Some(after(known, "x".to_owned(), work(mark), failure, now));
            }
            let found = known.map(|one| (one.attempts, one.given_up_at.is_some(), is_held(&one)));
            assert_eq!(found, Some((attempts, given_up, held)), "{failures:?}");
        }
    }

    #[test]
    fn an_export_that_processes_die_of_is_held_without_the_others() {
        for (queue, subject, held) in [
            ("feed_batches", "a", false),
            ("feed_campaigns", "a", false),
            ("exports", "exp_1", true),
            ("exports", "", false),
            ("sweep", "", true),
        ] {
            let work = Work { queue: queue.to_owned(), subject: subject.to_owned(), ..work("") };
            let mut known = None;
            for _ in 0..5 {
                let death = (Failure::Death, "gone".to_owned());
                known = Some(after(known, "x".to_owned(), work.clone(), death, Micros(0)));
            }
            assert_eq!(known.as_ref().map(is_held), Some(held), "{queue} {subject:?}");
        }
    }

    #[test]
    fn a_dead_letter_that_is_tried_again_has_one_more_chance() {
        let death = || (Failure::Death, "gone".to_owned());
        let mut known = None;
        for _ in 0..3 {
            known = Some(after(known, "x".to_owned(), work(""), death(), Micros(0)));
        }
        let again = known.map(tried_again);
        assert_eq!(again.as_ref().map(|one| (one.given_up_at, is_held(one))), Some((None, false)));
        assert!(is_held(&after(again, "x".to_owned(), work(""), death(), Micros(0))));
    }
}
