//! The provider's health, derived from its recent responses. Pure: time is an argument.

use std::time::Duration;

use tokio::time::Instant;

/// Without `Retry-After`, the pause doubles from this up to `MAX_BACKOFF`.
const INITIAL_BACKOFF: Duration = Duration::from_secs(1);
const MAX_BACKOFF: Duration = Duration::from_secs(15);
const MAX_RETRY_AFTER: Duration = Duration::from_secs(3_600);

#[derive(Debug, Default)]
pub(super) struct ProviderHealth {
    succeeded_at: Option<Instant>,
    paused_until: Option<Instant>,
    /// The last pause since a success.
    backoff: Duration,
}

impl ProviderHealth {
    pub(super) fn record_success(&mut self, now: Instant) {
        (self.succeeded_at, self.backoff) = (Some(now), Duration::ZERO);
    }

    pub(super) fn has_succeeded_since(&self, since: Instant) -> bool {
        self.succeeded_at.is_some_and(|at| at >= since)
    }

    /// Pauses all requests (RFC 6585 §4).
    pub(super) fn record_throttle(&mut self, retry_after: Option<Duration>, now: Instant) {
        self.backoff = (self.backoff * 2).clamp(INITIAL_BACKOFF, MAX_BACKOFF);
        let pause = retry_after
            .map_or(self.backoff, |requested| requested.clamp(INITIAL_BACKOFF, MAX_RETRY_AFTER));
        self.paused_until = self.paused_until.max(Some(now + pause));
    }

    /// Whole seconds until the next request may be sent, if it must wait.
    pub(super) fn pause_s(&self, now: Instant) -> Option<u32> {
        let left = self.paused_until.filter(|until| *until > now)? - now;
        Some(left.as_secs_f64().ceil() as u32)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pause_follows_retry_after_or_doubles() {
        let (mut health, mut now) = (ProviderHealth::default(), Instant::now());
        let requested = [None, None, None, Some(60), None, None, Some(0), Some(u64::MAX)];
        for (requested, expected) in requested.into_iter().zip([1, 2, 4, 60, 15, 15, 1, 3_600]) {
            health.record_throttle(requested.map(Duration::from_secs), now);
            assert_eq!(health.pause_s(now), Some(expected), "{requested:?}");
            now += Duration::from_secs(expected.into());
            assert_eq!(health.pause_s(now), None);
        }
        health.record_success(now);
        health.record_throttle(None, now);
        assert_eq!(health.pause_s(now), Some(1));
    }
}
