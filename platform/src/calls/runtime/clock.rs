//! A conversation's clock. Wall time is read once and then advanced monotonically, so a clock step
//! cannot give a call a negative duration.

use std::time::Instant;

use yunling_domain::Micros;

/// The start of a conversation on the wall clock and the monotonic clock.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ConversationClock {
    wall: Micros,
    monotonic: Instant,
}

impl ConversationClock {
    /// Pairs the current wall time with the current monotonic time.
    pub(crate) fn new(wall: Micros) -> Self {
        Self { wall, monotonic: Instant::now() }
    }

    pub(crate) fn clocks(&self) -> (Micros, Instant) {
        (self.wall, self.monotonic)
    }

    /// Converts a monotonic instant to wall time.
    pub(crate) fn at(&self, instant: Instant) -> Micros {
        let micros =
            |duration: std::time::Duration| i64::try_from(duration.as_micros()).unwrap_or(i64::MAX);
        match instant.checked_duration_since(self.monotonic) {
            Some(after) => Micros(self.wall.0.saturating_add(micros(after))),
            None => Micros(self.wall.0.saturating_sub(micros(self.monotonic - instant))),
        }
    }

    pub(crate) fn now(&self) -> Micros {
        self.at(Instant::now())
    }
}
