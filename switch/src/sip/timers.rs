//! The timers of RFC 3261, and our own timeouts.

use std::time::Duration;

/// Signalling timers. Tests shorten them; carriers rarely need other values than the defaults.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Timers {
    /// T1, the round-trip estimate of RFC 3261 §17.1.1.1: 500 ms. The RFC's timers are multiples of
    /// it.
    pub t1: Duration,
    /// T2, the longest interval between retransmissions: 4 s.
    pub t2: Duration,
    /// How long to wait for the final response after our CANCEL or BYE before reporting the leg as
    /// ended: 4 s. Retransmissions continue after the report until 64·T1.
    pub teardown: Duration,
    /// The TCP connect timeout: 4 s.
    pub connect: Duration,
    /// How long the ACK for a 2xx may wait for the platform to confirm that the answer is stored.
    /// Zero disables the wait. If the process is killed meanwhile, the peer retransmits its 2xx and
    /// the restarted engine can end the call. The platform uses a value below T1, when the first
    /// retransmission is due.
    pub ack_delay: Duration,
    /// How long an orphaned call's peer may take to respond after a restart: 5 s.
    pub orphan_timeout: Duration,
    /// The length of one second, for headers that count seconds (Session-Expires, Retry-After) and
    /// for the waits between session refreshes. Tests shorten it, so that RFC 4028's minimum
    /// interval of 90 s passes quickly.
    pub one_second: Duration,
}

impl Timers {
    /// 64·T1: timers B, D, F, H, L and M.
    pub(crate) fn t1x64(&self) -> Duration {
        self.t1 * 64
    }

    /// How long resuming a call may take: 4.5 s, so that it ends no later than an orphan would.
    pub(crate) fn resume_timeout(&self) -> Duration {
        self.orphan_timeout * 9 / 10
    }

    /// The timeout of an in-dialog probe of a phone that sends no media: 8 s.
    pub(crate) fn probe_timeout(&self) -> Duration {
        self.t1 * 16
    }
}

impl Default for Timers {
    fn default() -> Self {
        Self {
            t1: Duration::from_millis(500),
            t2: Duration::from_secs(4),
            teardown: Duration::from_secs(4),
            connect: Duration::from_secs(4),
            ack_delay: Duration::ZERO,
            orphan_timeout: Duration::from_secs(5),
            one_second: Duration::from_secs(1),
        }
    }
}
