//! Estimates the delay that the jitter buffer needs from how late packets arrive. Pure.
//!
//! Times are in samples. A packet is on time if it is as fast as the fastest of the last second.

use super::packet_queue::{Gap, Stamp};

/// The delay on a clean network, 20 ms.
const MIN_DELAY: i64 = 160;
/// The longest delay, 500 ms. A later packet restarts the measurement.
pub(crate) const MAX_DELAY: i64 = 4_000;
/// Added to the expected lateness, 10 ms.
const MARGIN: i64 = 80;

const SECOND: i64 = 8_000;
/// Seconds for which a single stall counts.
const RECENT_S: usize = 3;
/// Seconds for which stalls count if they recur.
const HISTORY_S: usize = 20;

#[derive(Debug, Default)]
pub(crate) struct DelayEstimator {
    /// The newest packet, and when it was due by the last second's fastest packet.
    newest: Option<(Stamp, i64)>,
    /// When the current second ends.
    second_end: i64,
    /// The minimum and maximum lateness in the current second.
    range: Option<(i64, i64)>,
    /// The spread of lateness in each past second, newest first.
    spreads: [i64; HISTORY_S],
    /// The expected lateness, based on the past seconds.
    expected: i64,
}

impl DelayEstimator {
    /// Measures a packet that arrived `at`, and returns when it would have arrived on time.
    pub(crate) fn measure(&mut self, packet: Stamp, at: i64) -> i64 {
        if at >= self.second_end {
            self.close_second(at);
        }
        let fastest = self.fastest();
        let mut due = at - fastest;
        let mut is_newest = true;
        if let Some((newest, newest_due)) = self.newest {
            let by_timestamp = newest_due + i64::from(packet.since(&newest).1);
            let lateness = at - by_timestamp - fastest;
            is_newest = !packet.is_behind(&newest);
            let has_jumped = match newest.gap_to(&packet) {
                Gap::None => false,
                Gap::Loss(_) => lateness < -MAX_DELAY,
                Gap::Pause(_) => lateness < -MIN_DELAY,
                Gap::Unknown => is_newest || lateness < -MIN_DELAY,
            };
            if !has_jumped && lateness <= MAX_DELAY {
                due = by_timestamp;
            }
        }
        if is_newest {
            self.newest = Some((packet, due));
        }
        let lateness = at - due;
        let (min, max) = self.range.unwrap_or((lateness, lateness));
        self.range = Some((min.min(lateness), max.max(lateness)));
        due + self.fastest()
    }

    /// How long after its on-time arrival a packet should be played.
    pub(crate) fn target(&self) -> i64 {
        let current = self.range.map_or(0, |(_, max)| max - self.fastest());
        let lateness = self.expected.max(current);
        (lateness + lateness / 8 + MARGIN).clamp(MIN_DELAY, MAX_DELAY)
    }

    /// The lowest lateness. Negative if a packet in this second was faster than all in the previous
    /// one.
    fn fastest(&self) -> i64 {
        self.range.map_or(0, |(min, _)| min.min(0))
    }

    fn close_second(&mut self, now: i64) {
        self.second_end = now + SECOND;
        let Some((min, max)) = self.range.take() else { return };
        // This follows clock drift and route changes.
        if let Some((_, due)) = &mut self.newest {
            *due += min;
        }
        self.spreads.rotate_right(1);
        self.spreads[0] = max - min;
        let recent = self.spreads[..RECENT_S].iter().copied().max().unwrap_or(0);
        let mut sorted = self.spreads;
        sorted.sort_unstable();
        let [.., second_worst, worst] = sorted;
        self.expected = recent.max(worst.min(2 * second_worst));
    }
}
