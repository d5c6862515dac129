//! Since when exports come no further. How long ago they were ordered says nothing of that: a long one
//! takes days, and waits for others and for its receiver.

use parking_lot::Mutex;
use std::collections::HashMap;
use yunling_domain::Micros;
use yunling_store::exports::Progress;

/// An export that nobody has asked about for so long is forgotten.
const FORGOTTEN_MS: i64 = 7 * 24 * 3_600 * 1_000;

/// How far an export was when it was stopped.
type Mark = (u64, Option<Micros>);

/// Exports that this process had to stop, by identifier: how far they were, and since when.
#[derive(Debug, Default)]
pub(super) struct Stuck(Mutex<HashMap<String, (Mark, Micros)>>);

impl Stuck {
    /// Notes that a turn which began with this progress was stopped; gives for how long every one has
    /// been that began there, milliseconds.
    pub(super) fn stopped(&self, export: &str, began: &Progress, now: Micros) -> i64 {
        let mark = (began.records, began.reached_at);
        let mut known = self.0.lock();
        known.retain(|_, (_, since)| now.ms_since(*since) < FORGOTTEN_MS);
        let (at, since) = known.entry(export.to_owned()).or_insert((mark, now));
        if *at != mark {
            (*at, *since) = (mark, now);
        }
        now.ms_since(*since)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_time_without_progress_counts() {
        let stuck = Stuck::default();
        // (export, records, minute, minutes without progress)
        let stops = [
            ("a", 0, 0, 0),
            ("a", 0, 9, 9),
            ("b", 0, 9, 0),
            ("a", 5, 10, 0),
            ("a", 5, 90, 80),
            ("b", 0, 90, 81),
        ];
        for (export, records, minute, expected) in stops {
            let began = Progress { records, ..Progress::default() };
            let stopped_ms = stuck.stopped(export, &began, Micros(0).plus_ms(minute * 60_000));
            assert_eq!(stopped_ms, expected * 60_000, "{export} {minute}");
        }
    }
}
