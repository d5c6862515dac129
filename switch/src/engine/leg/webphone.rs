//! A WebPhone's leg is answered only when its media has connected.

use std::time::{Duration, Instant};

use tokio_util::sync::CancellationToken;
use yunling_switch_contract::{DialogState, Termination, TerminationKind};

use super::Leg;
use crate::sdp::Agreement;

/// The time that ICE and DTLS have after a 200.
const CONNECT_S: u32 = 5;
/// The time after the first 200, however often the leg is reconnected.
const TOTAL_S: u32 = 10;

/// A leg whose page has sent 200, and whose media has not connected yet.
pub(super) struct Connecting {
    /// The answer of the current dialog, if it has one.
    answer: Option<Answer>,
    wait: Wait,
}

struct Answer {
    dialog: Box<DialogState>,
    agreement: Agreement,
    connected: CancellationToken,
}

/// When the leg fails. Pure.
struct Wait {
    until: Instant,
    limit: Instant,
}

impl Wait {
    fn start(second: Duration, now: Instant) -> Self {
        Self { until: now + second * CONNECT_S, limit: now + second * TOTAL_S }
    }

    fn on_reconnect(&mut self) {
        self.until = self.limit;
    }

    fn on_answer(&mut self, second: Duration, now: Instant) {
        self.until = self.limit.min(now + second * CONNECT_S);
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

    pub(super) fn on_changed(&mut self, agreement: Agreement) {
        if let Some(answer) = &mut self.answer {
            answer.agreement = agreement;
        }
    }

    /// The current dialog is replaced or ending, so its media no longer counts.
    pub(super) fn forget_answer(&mut self) {
        self.answer = None;
        self.wait.on_reconnect();
    }

    /// A BYE does not end an answered call here, because the platform has seen no answer.
    pub(super) fn correct(termination: &mut Termination) {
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
        agreement: Agreement,
        connected: CancellationToken,
    ) {
        self.report_trying();
        let (second, now) = (self.core.timers.second, Instant::now());
        let connecting = self.connecting.get_or_insert_with(|| {
            Box::new(Connecting { answer: None, wait: Wait::start(second, now) })
        });
        connecting.wait.on_answer(second, now);
        connecting.answer = Some(Answer { dialog, agreement, connected });
    }

    pub(super) fn on_media_connected(&mut self) {
        if let Some(answer) = self.connecting.take().and_then(|connecting| connecting.answer) {
            self.report_answer(answer.dialog, answer.agreement);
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
        let (second, start) = (Duration::from_secs(1), Instant::now());
        let mut wait = Wait::start(second, start);
        assert_eq!(wait.until, start + second * 5);
        for (answered_s, until_s) in [(2, 7), (6, 10), (9, 10)] {
            wait.on_reconnect();
            assert_eq!(wait.until, start + second * 10);
            wait.on_answer(second, start + second * answered_s);
            assert_eq!(wait.until, start + second * until_s);
        }
    }
}
