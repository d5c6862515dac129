//! Takes over a dialog that another process stored. Its re-INVITE is an ordinary session refresh
//! (`refreshing`) with our own Contact and media address, except that the call ends if it fails.

use std::time::Instant;

use yunling_switch_contract::{DialogState, HangUpReason, Termination, TerminationKind};

use crate::sdp::{SdpError, accept_answer};
use crate::sip::call::{Call, Output, PeerSide, Purpose, Stage, Talking, termination_from};
use crate::sip::dialog::{Dialog, RESTORED_CSEQ_GAP, restored_gap};
use crate::sip::fields::reason::hang_up_reason;
use crate::sip::fields::session_expires::delta_seconds;
use crate::sip::stack::Message;

/// The state of a call whose media has not moved to this process yet.
#[derive(Debug)]
pub(in crate::sip::call) struct Resuming {
    /// When to send the re-INVITE, unless one is pending.
    pub send_at: Instant,
    pub deadline: Instant,
    /// Reported at the deadline.
    failure: Termination,
}

impl Call {
    /// Turns a new call into the continuation of a stored one, and makes its re-INVITE due.
    /// `now_ms` is the Unix time.
    pub(crate) fn resume(
        &mut self,
        mut state: DialogState,
        deadline: Instant,
        (now, now_ms): (Instant, u64),
        out: &mut Vec<Output>,
    ) {
        let gap = restored_gap(&state, now_ms);
        let stored = state.session.take();
        self.is_inbound = state.origin.is_some();
        self.route_may_be_unreachable =
            stored.as_ref().is_some_and(|stored| stored.copies_to_server);
        self.session.restore(stored.as_ref().map(|stored| &stored.sdp));
        let mut dialog = Dialog::inbound(state, &self.invite, self.trunk);
        if let Some(cseq) = stored.and_then(|stored| stored.pending_cseq) {
            // A peer that awaits this ACK may refuse our re-INVITE, and hangs up after 64·T1.
            self.send(dialog.ack(cseq, &[]), dialog.hop(), Purpose::BestEffort, out);
        }
        self.skip_numbers(&mut dialog, gap);
        let timer = self.timer_params.map(|params| params.timer_for_resume(&self.timers, now));
        let failure = Termination::new(TerminationKind::NoReply);
        self.stage = Stage::Talking(Talking {
            resuming: Some(Box::new(Resuming { send_at: now, deadline, failure })),
            ..Talking::new(dialog, PeerSide::default(), None, timer)
        });
    }

    /// Returns when a call that is being resumed is given up.
    pub(crate) fn resume_deadline(&self) -> Option<Instant> {
        let Stage::Talking(talking) = &self.stage else { return None };
        talking.resuming.as_ref().map(|resuming| resuming.deadline)
    }

    /// Reports the answer once media is negotiated, by our offer or by one from the peer.
    pub(in crate::sip::call) fn finish_resuming(&mut self, out: &mut Vec<Output>) {
        if let Stage::Talking(talking) = &mut self.stage
            && let Some(negotiated) = talking.negotiated
            && talking.resuming.take().is_some()
        {
            self.report_answer(negotiated, out);
        }
    }

    /// Gives up at the deadline. Returns the stage, or `None` if the call has left it.
    pub(super) fn resuming_on_timer(
        &mut self,
        mut talking: Talking,
        now: Instant,
        out: &mut Vec<Output>,
    ) -> Option<Talking> {
        let Some(overdue) = talking.resuming.take_if(|resuming| now >= resuming.deadline) else {
            return Some(talking);
        };
        self.fail_resume(talking, overdue.failure, now, out);
        None
    }

    /// Handles a final response to the re-INVITE that did not cause an immediate retry.
    pub(super) fn on_resume_response(
        &mut self,
        mut talking: Talking,
        response: &Message,
        status: u16,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let failure = termination_from(TerminationKind::Rejected, response);
        // The platform would take a Retry-After as the trunk's refusal of new calls.
        let failure = Termination { retry_after_s: None, ..failure };
        let wait = match (status, response.header("Retry-After").and_then(delta_seconds)) {
            (..300, _) => return self.on_resume_accepted(talking, response, now, out),
            (481, _) => return self.report_end(failure, out),
            (491, _) => self.glare_wait(response.cseq()),
            // The peer picks up to 10 s at random (RFC 3261 §14.2), which we cannot afford.
            (500, Some(wait_s)) => self.timers.one_second * wait_s.clamp(1, 2),
            // The CSeq may be out of order (§12.2.2), if the nodes' clocks differ.
            (500, None) => {
                self.skip_numbers(&mut talking.dialog, RESTORED_CSEQ_GAP);
                self.timers.one_second
            }
            _ => return self.fail_resume(talking, failure, now, out),
        };
        if let Some(resuming) = &mut talking.resuming {
            (resuming.send_at, resuming.failure) = (now + wait, failure);
        }
        self.stage = Stage::Talking(talking);
    }

    fn on_resume_accepted(
        &mut self,
        mut talking: Talking,
        response: &Message,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let answer = response.sdp().ok_or(SdpError::Missing);
        match answer.and_then(|sdp| accept_answer(sdp, &self.session)) {
            Ok(negotiated) => {
                talking.negotiated = Some(negotiated);
                self.stage = Stage::Talking(talking);
                self.finish_resuming(out);
            }
            Err(error) => {
                let mut failure = termination_from(TerminationKind::NoCommonMedia, response);
                failure.text = error.to_string();
                self.fail_resume(talking, failure, now, out);
            }
        }
    }

    fn skip_numbers(&mut self, dialog: &mut Dialog, count: u32) {
        dialog.skip_cseqs(count);
        self.session.skip_versions(count);
    }

    /// Reports the end first, because the BYE may wait for a connection.
    fn fail_resume(
        &mut self,
        talking: Talking,
        failure: Termination,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        self.report_end(failure.clone(), out);
        let reason = hang_up_reason(HangUpReason::PlatformFault);
        self.terminate(talking.dialog, talking.peer, failure, Some(reason), now, out);
    }
}
