//! Tracks how long exports have made no progress. An export's age does not show this: a large one
//! takes days, and waits for other exports and for its receiver.

use std::collections::HashMap;

use parking_lot::Mutex;
use yunling_domain::Micros;
use yunling_store::cdrs::exports::Progress;

/// An entry is dropped this long after its stall began.
const ENTRY_TTL_MS: i64 = 7 * 24 * 3_600 * 1_000;

/// An export's record count and position when it failed.
type ProgressMark = (u64, Option<Micros>);

/// The exports that failed in this process, by ID, with their progress and the start of the stall.
#[derive(Debug, Default)]
pub(super) struct StallTracker(Mutex<HashMap<String, (ProgressMark, Micros)>>);

impl StallTracker {
    /// Records the failure of a slice that started at `progress`. Returns how long slices have been
    /// failing at that point, in milliseconds.
    pub(super) fn record_failure(&self, export: &str, progress: &Progress, now: Micros) -> i64 {
        let mark = (progress.records, progress.reached_at);
        let mut entries = self.0.lock();
        entries.retain(|_, (_, since)| now.ms_since(*since) < ENTRY_TTL_MS);
        let (last_mark, since) = entries.entry(export.to_owned()).or_insert((mark, now));
        if *last_mark != mark {
            (*last_mark, *since) = (mark, now);
        }
        now.ms_since(*since)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_time_without_progress_counts() {
        let tracker = StallTracker::default();
        // (export, records, minute, minutes without progress)
        let failures = [
            ("a", 0, 0, 0),
            ("a", 0, 9, 9),
            ("b", 0, 9, 0),
            ("a", 5, 10, 0),
            ("a", 5, 90, 80),
            ("b", 0, 90, 81),
        ];
        for (export, records, minute, expected) in failures {
            let progress = Progress { records, ..Progress::default() };
            let stalled_ms =
                tracker.record_failure(export, &progress, Micros(0).plus_ms(minute * 60_000));
            assert_eq!(stalled_ms, expected * 60_000, "{export} {minute}");
        }
    }
}
