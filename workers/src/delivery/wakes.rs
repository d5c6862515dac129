//! Wake-up times for retries. Near retries are timed in memory, to the millisecond. Later ones
//! are stored as jobs, which survive a restart. Either may be lost, because the sweep also
//! finds due deliveries.

use std::collections::BTreeSet;

use tokio::sync::mpsc;
use yunling_domain::Micros;

/// Retries that are due within this time are near.
const NEAR_MS: i64 = 60_000;
/// Near wake-ups are rounded up to a multiple of this, so that there are at most 1,200.
const GRANULARITY_US: i64 = 50_000;
/// Retries that may wait to be stored. If the queue is full, the sweep finds the delivery.
const SCHEDULED_RETRY_CAPACITY: usize = 4_096;

/// A retry for an endpoint, due at this second.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ScheduledRetry {
    pub(crate) endpoint: i64,
    pub(crate) second: i64,
}

/// Queues retries for storing, rounded up to whole seconds.
#[derive(Debug, Clone)]
pub(crate) struct ScheduledRetrySender(mpsc::Sender<ScheduledRetry>);

impl ScheduledRetrySender {
    pub(crate) fn channel() -> (Self, mpsc::Receiver<ScheduledRetry>) {
        let (sender, receiver) = mpsc::channel(SCHEDULED_RETRY_CAPACITY);
        (Self(sender), receiver)
    }

    fn add(&self, endpoint: i64, at: Micros) {
        if self.0.try_send(ScheduledRetry { endpoint, second: ceil_second(at) }).is_err() {
            metrics::counter!("yunling_delivery_wakes_dropped_total").increment(1);
        }
    }
}

/// Rounds up, because a job that runs before its row is due finds nothing and is not repeated.
fn ceil_second(at: Micros) -> i64 {
    at.second() + i64::from(at.micros_of_second() > 0)
}

#[derive(Debug)]
pub(crate) struct WakeTimers {
    near: BTreeSet<i64>,
    far: ScheduledRetrySender,
}

impl WakeTimers {
    pub(crate) fn new(far: ScheduledRetrySender) -> Self {
        Self { near: BTreeSet::new(), far }
    }

    /// Schedules a wake-up for a delivery that is due again at `at`.
    pub(crate) fn add(&mut self, endpoint: i64, at: Micros, now: Micros) {
        if at.ms_since(now) <= NEAR_MS {
            self.near
                .insert((at.0 + GRANULARITY_US - 1).div_euclid(GRANULARITY_US) * GRANULARITY_US);
        } else {
            self.far.add(endpoint, at);
        }
    }

    /// Returns the milliseconds until the next near wake-up, at least 1, and drops past ones.
    pub(crate) fn wait_ms(&mut self, now: Micros) -> Option<u64> {
        self.near = self.near.split_off(&(now.0 + 1));
        let next = self.near.first()?;
        let wait_us = u64::try_from(next - now.0).unwrap_or(0);
        Some(wait_us.div_ceil(1_000).max(1))
    }
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn near_retries_are_waited_for_and_far_ones_stored() {
        let (far, mut stored) = ScheduledRetrySender::channel();
        let mut wakes = WakeTimers::new(far);
        let now = Micros(1_000_000_000_000_000);
        assert_eq!(wakes.wait_ms(now), None);
        for wait_ms in [5_000, 1_010, 1_020, 60_000, 60_001, 300_000] {
            wakes.add(1, now.plus_ms(wait_ms), now);
        }
        assert_eq!(stored.try_recv().unwrap().second, 1_000_000_061, "rounded up to a second");
        assert_eq!(stored.try_recv().unwrap().second, 1_000_000_300, "a whole second is unchanged");
        assert!(stored.try_recv().is_err());
        assert_eq!(wakes.wait_ms(now), Some(1_050), "never wakes before a delivery is due");
        assert_eq!(wakes.wait_ms(now.plus_ms(1_049)), Some(1));
        assert_eq!(wakes.wait_ms(now.plus_ms(1_050)), Some(3_950));
        assert_eq!(wakes.wait_ms(now.plus_ms(59_999)), Some(1));
        assert_eq!(wakes.wait_ms(now.plus_ms(60_000)), None);
    }

    #[test]
    fn far_wakes_are_dropped_when_the_queue_is_full() {
        let (far, mut stored) = ScheduledRetrySender::channel();
        let mut wakes = WakeTimers::new(far);
        for second in 0..SCHEDULED_RETRY_CAPACITY as i64 + 10 {
            wakes.add(1, Micros(0).plus_ms(100_000 + second * 1_000), Micros(0));
        }
        let mut count = 0;
        while stored.try_recv().is_ok() {
            count += 1;
        }
        assert_eq!(count, SCHEDULED_RETRY_CAPACITY);
    }
}
