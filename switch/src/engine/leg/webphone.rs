//! A WebPhone's leg is answered only when its media has connected.

use std::time::{Duration, Instant};

use tokio_util::sync::CancellationToken;
use yunling_switch_contract::{DialogState, Termination, TerminationKind};

use super::Leg;
use crate::sdp::NegotiatedMedia;

/// The time allowed for ICE and DTLS after a 200.
const CONNECT_TIMEOUT_S: u32 = 5;
/// The time allowed after the first 200, across all reconnections.
const TOTAL_TIMEOUT_S: u32 = 10;

/// A leg whose page has sent 200, and whose media has not connected yet.
pub(super) struct Connecting {
    /// The current dialog's answer, if any.
    answer: Option<Answer>,
    wait: ConnectDeadline,
}

struct Answer {
    dialog: Box<DialogState>,
    negotiated: NegotiatedMedia,
    connected: CancellationToken,
}

/// The deadline for the media to connect. Pure.
struct ConnectDeadline {
    until: Instant,
    limit: Instant,
}

impl ConnectDeadline {
    fn start(one_second: Duration, now: Instant) -> Self {
        Self {
            until: now + one_second * CONNECT_TIMEOUT_S,
            limit: now + one_second * TOTAL_TIMEOUT_S,
        }
    }

    fn on_reconnect(&mut self) {
        self.until = self.limit;
    }

    fn on_answer(&mut self, one_second: Duration, now: Instant) {
        self.until = self.limit.min(now + one_second * CONNECT_TIMEOUT_S);
    }
}

impl Connecting {
    pub(super) fn deadline(&self) -> Instant {
        self.wait.until
    }

    /// Cancelled when the current dialog's media connects.
    pub(super) fn connected(&self) -> Option<&CancellationToken> {
        self.answer.as_ref().map(|answer| &answer.connected)
    }

    pub(super) fn on_changed(&mut self, negotiated: NegotiatedMedia) {
        if let Some(answer) = &mut self.answer {
            answer.negotiated = negotiated;
        }
    }

    /// Discards the answer of a dialog that is being replaced or ended, so that its media does not
    /// count.
    pub(super) fn clear_answer(&mut self) {
        self.answer = None;
        self.wait.on_reconnect();
    }

    /// Maps a BYE to a pre-answer termination, because the platform has seen no answer.
    pub(super) fn adjust_termination(termination: &mut Termination) {
        termination.kind = match termination.kind {
            TerminationKind::RemoteBye => TerminationKind::MediaFailed,
            TerminationKind::LocalBye => TerminationKind::CancelledAfterAnswer,
            kind => kind,
        };
    }
}

impl Leg {
    /// Holds back a WebPhone's answer until `connected` is cancelled.
    pub(super) fn await_media(
        &mut self,
        dialog: Box<DialogState>,
        negotiated: NegotiatedMedia,
        connected: CancellationToken,
    ) {
        self.report_trying();
        let (one_second, now) = (self.core.timers.one_second, Instant::now());
        let connecting = self.connecting.get_or_insert_with(|| {
            Box::new(Connecting { answer: None, wait: ConnectDeadline::start(one_second, now) })
        });
        connecting.wait.on_answer(one_second, now);
        connecting.answer = Some(Answer { dialog, negotiated, connected });
    }

    pub(super) fn on_media_connected(&mut self) {
        if let Some(answer) = self.connecting.take().and_then(|connecting| connecting.answer) {
            self.report_answer(answer.dialog, answer.negotiated);
        }
    }

    pub(super) async fn on_media_timeout(&mut self) {
        self.abandon(TerminationKind::MediaFailed, "ICE and DTLS did not connect").await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reconnections_extend_the_wait_up_to_a_limit() {
        let (one_second, start) = (Duration::from_secs(1), Instant::now());
        let mut wait = ConnectDeadline::start(one_second, start);
        assert_eq!(wait.until, start + one_second * 5);
        for (answered_s, until_s) in [(2, 7), (6, 10), (9, 10)] {
            wait.on_reconnect();
            assert_eq!(wait.until, start + one_second * 10);
            wait.on_answer(one_second, start + one_second * answered_s);
            assert_eq!(wait.until, start + one_second * until_s);
        }
    }
}
