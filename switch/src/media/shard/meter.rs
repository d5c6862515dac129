//! A shard's metrics, published once a second.

use std::time::{Duration, Instant};

use metrics::{counter, gauge};

const INTERVAL: Duration = Duration::from_secs(1);

/// A frame sent more than this after its due time counts as late. Receivers buffer at least two 20
/// ms frames.
const LATE_THRESHOLD: Duration = Duration::from_millis(10);

/// A shard's counters since they were last published.
#[derive(Debug)]
pub(crate) struct Meter {
    shard: String,
    sent: u64,
    unsent: u64,
    received: u64,
    foreign: u64,
    late: u64,
    skipped_ms: u64,
    max_lateness: Duration,
    due: Instant,
}

impl Meter {
    pub(crate) fn new(shard: usize, now: Instant) -> Self {
        Self {
            shard: shard.to_string(),
            sent: 0,
            unsent: 0,
            received: 0,
            foreign: 0,
            late: 0,
            skipped_ms: 0,
            max_lateness: Duration::ZERO,
            due: now + INTERVAL,
        }
    }

    /// Counts a frame that was sent or failed to send.
    pub(crate) fn count_frame(&mut self, was_sent: bool, lateness: Duration) {
        if was_sent {
            self.sent += 1
        } else {
            self.unsent += 1
        }
        self.late += u64::from(lateness > LATE_THRESHOLD);
        self.max_lateness = self.max_lateness.max(lateness);
    }

    /// Counts a relayed packet that was sent or failed to send.
    pub(crate) fn count_relayed(&mut self, was_sent: bool) {
        if was_sent { self.sent += 1 } else { self.unsent += 1 }
    }

    pub(crate) fn count_received(&mut self) {
        self.received += 1;
    }

    pub(crate) fn count_foreign(&mut self) {
        self.foreign += 1;
    }

    /// Records a shift of the shard's schedule.
    pub(crate) fn count_skipped(&mut self, ms: u64) {
        self.skipped_ms += ms;
    }

    pub(crate) fn is_due(&self, now: Instant) -> bool {
        now >= self.due
    }

    /// Publishes and resets the counters. The metrics are looked up each time, so that a recorder
    /// installed after start-up also gets them.
    pub(crate) fn publish(&mut self, now: Instant, legs: usize) {
        let shard = || self.shard.clone();
        counter!("media_sent_packets_total", "shard" => shard()).increment(self.sent);
        counter!("media_unsent_packets_total", "shard" => shard()).increment(self.unsent);
        counter!("media_received_packets_total", "shard" => shard()).increment(self.received);
        counter!("media_foreign_packets_total", "shard" => shard()).increment(self.foreign);
        counter!("media_late_frames_total", "shard" => shard()).increment(self.late);
        counter!("media_skipped_milliseconds_total", "shard" => shard()).increment(self.skipped_ms);
        gauge!("media_worst_lateness_seconds", "shard" => shard())
            .set(self.max_lateness.as_secs_f64());
        gauge!("media_legs", "shard" => shard()).set(legs as f64);
        let shard = std::mem::take(&mut self.shard);
        *self = Self { shard, ..Self::new(0, now) };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn publishing_resets_the_counters() {
        let start = Instant::now();
        let mut meter = Meter::new(3, start);
        meter.count_frame(true, Duration::from_millis(30));
        meter.count_frame(false, LATE_THRESHOLD);
        assert_eq!((meter.sent, meter.unsent, meter.late), (1, 1, 1));
        assert!(!meter.is_due(start + INTERVAL / 2));
        assert!(meter.is_due(start + INTERVAL));
        meter.publish(start + INTERVAL, 1);
        assert_eq!((meter.sent, meter.max_lateness, &*meter.shard), (0, Duration::ZERO, "3"));
        assert!(!meter.is_due(start + INTERVAL));
    }
}
