//! A trunk's call results and call rate.

use std::collections::BTreeMap;

use yunling_domain::Micros;

/// The number of buckets in the one-second rate window.
const SLOTS: usize = 10;
const SLOT_US: i64 = 1_000_000 / SLOTS as i64;

/// The results of the calls sent to a trunk.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct TrunkTotals {
    /// INVITEs sent.
    pub dialled: u64,
    pub answered: u64,
    /// Calls that ended unanswered, by SIP status or other cause. Bounded by the number of
    /// statuses.
    pub failed: BTreeMap<String, u64>,
    /// Calls retried on the next trunk.
    pub failed_over: u64,
    /// Calls that skipped the trunk while it was down or draining.
    pub skipped: u64,
}

impl TrunkTotals {
    /// Answered calls as a share of answered and failed ones, from 0 to 1; `None` before the first.
    pub fn answer_seizure_ratio(&self) -> Option<f64> {
        let failed: u64 = self.failed.values().sum();
        let decided = self.answered + failed;
        (decided > 0).then(|| self.answered as f64 / decided as f64)
    }
}

/// Totals, and the calls of the last second.
#[derive(Debug, Default)]
pub(super) struct TrunkCounters {
    pub(super) counts: TrunkTotals,
    /// (tenths of a second since the epoch, calls in that tenth).
    slots: [(i64, u32); SLOTS],
}

impl TrunkCounters {
    pub(super) fn counts(&self) -> &TrunkTotals {
        &self.counts
    }

    pub(super) fn record_dialled(&mut self, now: Micros) {
        self.counts.dialled += 1;
        let slot_number = now.0.div_euclid(SLOT_US);
        let index = usize::try_from(slot_number.rem_euclid(SLOTS as i64)).unwrap_or(0);
        let slot = &mut self.slots[index];
        if slot.0 != slot_number {
            *slot = (slot_number, 0);
        }
        slot.1 += 1;
    }

    pub(super) fn record_failed(&mut self, cause: &str) {
        match self.counts.failed.get_mut(cause) {
            Some(count) => *count += 1,
            None => drop(self.counts.failed.insert(cause.to_owned(), 1)),
        }
    }

    /// Calls within the last second.
    pub(super) fn cps(&self, now: Micros) -> u32 {
        let newest = now.0.div_euclid(SLOT_US);
        let oldest = newest - SLOTS as i64 + 1;
        let recent =
            self.slots.iter().filter(|(slot_number, _)| (oldest..=newest).contains(slot_number));
        recent.map(|(_, calls)| calls).sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_second_is_counted() {
        let mut counters = TrunkCounters::default();
        let at = |ms: i64| Micros(1_795_500_000_000_000).plus_ms(ms);
        for ms in [0, 50, 400, 990, 1_100] {
            counters.record_dialled(at(ms));
        }
        let cases = [(0, 2), (999, 4), (1_100, 3), (1_399, 3), (1_400, 2), (2_000, 1), (2_100, 0)];
        for (ms, cps) in cases {
            assert_eq!(counters.cps(at(ms)), cps, "at {ms} ms");
        }
        assert_eq!(counters.counts().dialled, 5);
    }

    #[test]
    fn computes_answer_seizure_ratio() {
        let mut counters = TrunkCounters::default();
        assert_eq!(counters.counts().answer_seizure_ratio(), None);
        counters.record_failed("503");
        counters.record_failed("503");
        counters.record_failed("no_reply");
        counters.counts.answered = 1;
        assert_eq!(counters.counts().failed["503"], 2);
        assert_eq!(counters.counts().answer_seizure_ratio(), Some(0.25));
    }
}
