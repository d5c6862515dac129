//! The simulator's only source of time.

use std::time::{Instant, SystemTime, UNIX_EPOCH};

use crate::media::g711::RATE_HZ;

/// Wall time, read once and then advanced by the monotonic clock, so that a system clock step never
/// reorders the event log.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Clock {
    anchor: Instant,
    anchor_us: i64,
}

#[expect(clippy::disallowed_methods, reason = "the simulator's only clock")]
impl Clock {
    pub(crate) fn start() -> Self {
        let since_epoch = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        Self {
            anchor: Instant::now(),
            anchor_us: i64::try_from(since_epoch.as_micros()).unwrap_or(i64::MAX),
        }
    }

    pub(crate) fn now(&self) -> Instant {
        Instant::now()
    }

    /// The number of 8 kHz samples since the simulator started, shared by all handsets.
    pub(crate) fn samples(&self, at: Instant) -> u64 {
        let elapsed_us = at.saturating_duration_since(self.anchor).as_micros();
        u64::try_from(elapsed_us * u128::from(RATE_HZ) / 1_000_000).unwrap_or(u64::MAX)
    }

    /// Microseconds since the Unix epoch, UTC.
    pub(crate) fn unix_us(&self, at: Instant) -> i64 {
        let elapsed_us = at.saturating_duration_since(self.anchor).as_micros();
        self.anchor_us.saturating_add(i64::try_from(elapsed_us).unwrap_or(i64::MAX))
    }
}
