//! The system's wall clock, for RTCP and kernel timestamps.

use std::time::{Duration, SystemTime};

/// The time since the Unix epoch. Used for NTP timestamps in reports, to date stored dialogs and in
/// place of a datagram's kernel timestamp, but never for scheduling.
#[expect(
    clippy::disallowed_methods,
    reason = "RTCP needs wall-clock time, and the switch has no Clock port"
)]
pub(crate) fn since_epoch() -> Duration {
    SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default()
}
