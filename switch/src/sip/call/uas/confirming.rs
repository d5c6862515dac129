//! An answered inbound call that needs its ACK: for the answer to a late offer, or before our BYE
//! (RFC 3261 §15).

use std::time::Instant;

use yunling_switch_contract::{Termination, TerminationKind};

use crate::sdp::{SdpError, accept_answer};
use crate::sip::call::{AwaitedAck, Call, Output, PeerSide, RunningSessionTimer, Stage};
use crate::sip::dialog::Dialog;
use crate::sip::fields::reason::INCOMPATIBLE;
use crate::sip::stack::Message;

#[derive(Debug)]
pub(in crate::sip::call) struct Confirming {
    pub dialog: Dialog,
    pub peer: PeerSide,
    /// `None` if the session timer is off.
    pub timer: Option<RunningSessionTimer>,
    pub bye: Option<DeferredBye>,
}

/// A BYE that waits for the ACK.
#[derive(Debug)]
pub(in crate::sip::call) struct DeferredBye {
    pub termination: Termination,
    pub reason: Option<&'static str>,
    pub report_at: Instant,
}

impl Confirming {
    pub(in crate::sip::call) fn deadline(&self, end_reported: bool) -> Option<Instant> {
        let report = self.bye.as_ref().filter(|_| !end_reported).map(|bye| bye.report_at);
        self.peer.awaited_ack.iter().map(AwaitedAck::deadline).chain(report).min()
    }
}

impl Call {
    pub(in crate::sip::call) fn on_first_ack(
        &mut self,
        ack: &Message,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let is_awaited = |peer: &PeerSide| {
            peer.awaited_ack.as_ref().is_some_and(|awaited| awaited.cseq == ack.cseq())
        };
        let Confirming { dialog, mut peer, timer, bye } =
            match std::mem::replace(&mut self.stage, Stage::Terminated) {
                Stage::Confirming(confirming) if is_awaited(&confirming.peer) => confirming,
                stage => {
                    self.stage = stage;
                    return;
                }
            };
        peer.awaited_ack = None;
        if let Some(bye) = bye {
            return self.terminate(dialog, peer, bye.termination, bye.reason, now, out);
        }
        match ack.sdp().ok_or(SdpError::Missing).and_then(|sdp| accept_answer(sdp, &self.session)) {
            Ok(negotiated) => self.establish(dialog, peer, negotiated, timer, now, out),
            Err(error) => {
                let termination = Termination {
                    text: error.to_string(),
                    ..Termination::new(TerminationKind::NoCommonMedia)
                };
                self.terminate(dialog, peer, termination, Some(INCOMPATIBLE), now, out);
            }
        }
    }

    pub(in crate::sip::call) fn confirming_on_timer(
        &mut self,
        mut confirming: Confirming,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        if let Some(bye) = confirming.bye.as_ref().filter(|bye| bye.report_at <= now) {
            self.report_end(bye.termination.clone(), out);
        }
        if self.resend_2xx(&mut confirming.peer, now, out) {
            self.stage = Stage::Confirming(confirming);
        } else {
            self.terminate_unacknowledged(confirming.dialog, confirming.peer, now, out);
        }
    }
}
