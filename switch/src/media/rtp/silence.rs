//! Detects a peer that has been silent for too long. Pure.

use std::time::{Duration, Instant};

/// The media expected from a peer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) enum Expect {
    /// The call is not answered.
    #[default]
    Nothing,
    /// The peer holds the call and need not send media, so only signalling can show that it has
    /// gone.
    Hold,
    Media,
}

/// A silence that has just exceeded the timeout.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Silence {
    /// Reported once, with its length.
    Lost(Duration),
    /// Reported each time that the timeout passes again, with its start.
    OnHold(Instant),
}

/// Watches one peer for silence.
#[derive(Debug, Default)]
pub(crate) struct SilenceWatch {
    /// The number of SDP exchanges after the first.
    pub(crate) sdp_updates: u64,
    /// The activity count and expectation at the last check.
    last: (u64, Expect),
    since: Option<Instant>,
    reported_at: Option<Instant>,
}

impl SilenceWatch {
    /// Forgets an unreported silence, because we were not listening.
    pub(crate) fn restart(&mut self) {
        self.since = self.reported_at.and(self.since);
    }

    /// Checks for silence. `activity` counts the packets received so far on either port, because a
    /// peer that suppresses silence still sends RTCP.
    pub(crate) fn check(
        &mut self,
        activity: u64,
        expect: Expect,
        timeout: Duration,
        now: Instant,
    ) -> Option<Silence> {
        if std::mem::replace(&mut self.last, (activity, expect)) != (activity, expect) {
            (self.since, self.reported_at) = (None, None);
        }
        let since = *self.since.get_or_insert(now);
        if now < self.reported_at.unwrap_or(since) + timeout {
            return None;
        }
        let is_first = self.reported_at.replace(now).is_none();
        match expect {
            Expect::Nothing => None,
            Expect::Hold => Some(Silence::OnHold(since)),
            Expect::Media => is_first.then(|| Silence::Lost(now - since)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_loss_is_reported_once_and_a_silent_hold_repeatedly() {
        use Expect::{Hold, Media, Nothing};
        const TIMEOUT: Duration = Duration::from_secs(3);
        let start = Instant::now();
        let at = |second| start + Duration::from_secs(second);
        let (lost, held) = (Some(Silence::Lost(TIMEOUT)), Some(Silence::OnHold(at(25))));
        let mut watch = SilenceWatch::default();
        // (second, activity so far, expectation, expected report)
        for (second, activity, expect, reported) in [
            (0, 0, Nothing, None),
            (8, 0, Nothing, None),
            (9, 0, Media, None),
            (11, 0, Media, None),
            (12, 0, Media, lost),
            (13, 0, Media, None),
            (20, 0, Media, None),
            (21, 1, Media, None),
            (23, 1, Media, None),
            (24, 1, Media, lost),
            (25, 1, Hold, None),
            (28, 1, Hold, held),
            (30, 1, Hold, None),
            (31, 1, Hold, held),
            (34, 2, Hold, None),
            (42, 2, Media, None),
            (43, 3, Media, None),
            (45, 3, Media, None),
            (46, 3, Media, lost),
        ] {
            assert_eq!(watch.check(activity, expect, TIMEOUT, at(second)), reported, "{second}");
        }
    }
}
