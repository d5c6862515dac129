//! Servers that failed recently. They are avoided for a while if there are others (RFC 3263 §4.3).

use std::collections::HashMap;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use yunling_switch_contract::Transport;

/// How long a server is avoided if it specifies no duration.
const DEFAULT_PENALTY: Duration = Duration::from_secs(20);

/// The longest that a server is avoided, whatever it specifies.
const MAX_PENALTY: Duration = Duration::from_secs(300);

/// At this size, expired entries are dropped. If there are none, the table is cleared.
const MAX_TARGETS: usize = 1_024;

/// When each failed server may be used again. Pure: time is an argument.
#[derive(Debug, Default)]
pub(super) struct FailedTargets {
    until: HashMap<(Transport, SocketAddr), Instant>,
}

impl FailedTargets {
    /// Marks a server that refused the connection, did not respond or is unavailable.
    pub(super) fn mark(&mut self, transport: Transport, address: SocketAddr, now: Instant) {
        self.mark_for(DEFAULT_PENALTY, transport, address, now);
    }

    /// Marks a server that has reported how long it is unavailable.
    pub(super) fn mark_for(
        &mut self,
        duration: Duration,
        transport: Transport,
        address: SocketAddr,
        now: Instant,
    ) {
        if self.until.len() >= MAX_TARGETS {
            self.until.retain(|_, until| *until > now);
            if self.until.len() >= MAX_TARGETS {
                self.until.clear();
            }
        }
        let until = now + duration.clamp(DEFAULT_PENALTY, MAX_PENALTY);
        let stored = self.until.entry((transport, address)).or_insert(until);
        *stored = until.max(*stored);
    }

    /// Whether a server should be avoided.
    pub(super) fn contains(&self, transport: Transport, address: SocketAddr, now: Instant) -> bool {
        self.until.get(&(transport, address)).is_some_and(|until| *until > now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failure_expires_and_the_table_is_bounded() {
        let (mut failed, now) = (FailedTargets::default(), Instant::now());
        let address = |port| SocketAddr::from(([127, 0, 0, 1], port));
        failed.mark(Transport::Udp, address(1), now);
        assert!(failed.contains(Transport::Udp, address(1), now));
        assert!(!failed.contains(Transport::Tcp, address(1), now));
        assert!(!failed.contains(Transport::Udp, address(1), now + DEFAULT_PENALTY));
        for (port, requested_s, penalty_s) in [(2, 1, 20), (3, 60, 60), (4, 86_400, 300)] {
            let (duration, penalty) =
                (Duration::from_secs(requested_s), Duration::from_secs(penalty_s));
            failed.mark_for(duration, Transport::Udp, address(port), now);
            // Another call's timeout does not shorten the penalty.
            failed.mark(Transport::Udp, address(port), now);
            let last = now + penalty - Duration::from_millis(1);
            assert!(failed.contains(Transport::Udp, address(port), last), "{duration:?}");
            assert!(!failed.contains(Transport::Udp, address(port), now + penalty), "{duration:?}");
        }
        for port in 0..2_000 {
            failed.mark(Transport::Udp, address(port), now);
            assert!(failed.until.len() <= MAX_TARGETS);
        }
    }
}
