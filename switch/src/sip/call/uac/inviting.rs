//! An outbound INVITE until its final response, and its CANCEL at any point in between (RFC 3261
//! §9, §13).

use std::time::Instant;

use yunling_switch_contract::{HangUpReason, ReliableProvisionals, Termination, TerminationKind};

use super::early::{EarlyDialog, EarlyDialogs, ProvisionalOutcome};
use crate::sdp::{NegotiatedMedia, SdpError, accept_answer};
use crate::sip::authorizer::{AuthError, AuthTries};
use crate::sip::call::{
    Call, HeldAck, Hop, MAX_INTERVAL_RAISES, Message, OutgoingMessage, Output, Purpose,
    SessionTimerParams, Stage, termination_from, termination_text,
};
use crate::sip::dialog::Dialog;
use crate::sip::fields::options;
use crate::sip::fields::reason::{INCOMPATIBLE, hang_up_reason};
use crate::sip::invite::LocalEndpoint;
use crate::sip::stack::Method;
use crate::sip::transaction::{ClientTransaction, TimerAction};

/// The state of a pending INVITE.
#[derive(Debug)]
pub(in crate::sip::call) struct Inviting {
    invite: ClientTransaction,
    cseq: u32,
    authorization: Vec<(&'static str, String)>,
    cancel: CancelState,
    resent: bool,
    attempts: Attempts,
    pub early_dialogs: EarlyDialogs,
    /// The media of the last 18x with SDP, for peers whose 2xx does not repeat it.
    last_18x_media: Option<NegotiatedMedia>,
    /// The early media in use, from the early dialog that sent SDP last.
    reported_media: Option<NegotiatedMedia>,
}

/// The history of a call's INVITE across all its retries.
#[derive(Debug, Clone, Default)]
pub(in crate::sip::call) struct Attempts {
    auth_tries: AuthTries,
    /// How many times the session interval was raised after a 422.
    interval_raises: u32,
    /// The CSeq of the last INVITE that was resent over a new connection.
    reconnected_cseq: u32,
    response: ResponseState,
    pub(super) redirects: u8,
    /// An 18x was received.
    pub(super) has_rung: bool,
}

/// Whether any INVITE of the call has had a response.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
enum ResponseState {
    #[default]
    Awaited,
    /// A 1xx, or a response that required another INVITE.
    Received,
}

#[derive(Debug)]
enum CancelState {
    NotRequested,
    /// Requested, but not allowed before a provisional response (§9.1).
    Held(HangUpReason),
    Sent {
        /// `None` once the CANCEL has its final response.
        transaction: Option<ClientTransaction>,
        report_at: Instant,
        timeout_at: Instant,
    },
}

impl Inviting {
    pub(in crate::sip::call) fn deadline(&self, end_reported: bool) -> Option<Instant> {
        let cancel = match &self.cancel {
            CancelState::Sent { transaction, report_at, timeout_at } => {
                let resend = transaction.as_ref().and_then(ClientTransaction::deadline);
                let report = (!end_reported).then_some(*report_at);
                [resend, report, Some(*timeout_at)].into_iter().flatten().min()
            }
            CancelState::NotRequested | CancelState::Held(_) => None,
        };
        [self.invite.deadline(), cancel, self.early_dialogs.deadline()].into_iter().flatten().min()
    }

    /// Whether no INVITE of the call has had a response.
    pub(in crate::sip::call) fn has_no_response(&self) -> bool {
        self.attempts.response == ResponseState::Awaited
    }

    /// Whether the INVITE has had neither a response nor a retransmission.
    pub(in crate::sip::call) fn is_first_transmission(&self) -> bool {
        self.has_no_response() && !self.resent
    }

    fn is_cancelled(&self) -> bool {
        !matches!(self.cancel, CancelState::NotRequested)
    }
}

impl Call {
    /// Sends the first INVITE, or a retry that a response required.
    pub(in crate::sip::call) fn send_invite(
        &mut self,
        cseq: u32,
        attempts: Attempts,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let authorization = self.authorizer.headers("INVITE", &self.invite.uri);
        let sdp = self.session.offer();
        let mut extra_headers = authorization.clone();
        extra_headers.extend(self.timer_params.iter().flat_map(SessionTimerParams::headers));
        let request = self.invite.request(cseq, &sdp, &extra_headers);
        let reliable = self.trunk.is_reliable();
        self.send(request.clone(), Hop::Known(self.trunk), Purpose::Invite, out);
        self.stage = Stage::Inviting(Inviting {
            invite: ClientTransaction::invite(request, reliable, &self.timers, now),
            cseq,
            authorization,
            cancel: CancelState::NotRequested,
            resent: false,
            attempts,
            early_dialogs: EarlyDialogs::default(),
            last_18x_media: None,
            reported_media: None,
        });
    }

    /// Whether to resend the INVITE over a new connection if its own is lost. That is safe while it
    /// has had no response, because nothing is ringing. Many trunks close the connection after a
    /// challenge, and some close an idle one just as a call starts. A trunk that did receive the
    /// INVITE recognises its branch (RFC 3261 §17.2.3).
    pub(crate) fn wants_reconnection(&self) -> bool {
        let Stage::Inviting(inviting) = &self.stage else { return false };
        !self.end_reported
            && !inviting.invite_is_proceeding()
            && inviting.attempts.reconnected_cseq != inviting.cseq
    }

    /// Resends the INVITE over a new connection, on which our address is `local`.
    pub(crate) fn on_reconnected(
        &mut self,
        local: LocalEndpoint,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        match std::mem::replace(&mut self.stage, Stage::Terminated) {
            Stage::Inviting(Inviting { cseq, mut attempts, .. }) => {
                self.invite.local = local;
                attempts.reconnected_cseq = cseq;
                self.send_invite(cseq, attempts, now, out);
            }
            stage => self.stage = stage,
        }
    }

    pub(in crate::sip::call) fn on_invite_response(
        &mut self,
        response: &Message,
        status: u16,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        if self.dialog().is_some_and(|dialog| dialog.matches_response(response, Method::Invite)) {
            return self.on_reinvite_response(response, status, now, out);
        }
        if !self.invite.owns(response) {
            return;
        }
        if status >= 200 {
            let to_tag = response.to_tag().unwrap_or_default();
            let sent = self.acks.iter().find(|ack| ack.is_for(response.cseq(), to_tag));
            if let Some(ack) = sent {
                // A retransmission: our ACK was lost or misrouted.
                self.route_may_be_unreachable |= status < 300 && self.held_ack.is_none();
                self.send(ack.bytes.clone(), ack.hop.clone(), Purpose::BestEffort, out);
                self.held_ack = None;
                return;
            }
        }
        match std::mem::replace(&mut self.stage, Stage::Terminated) {
            Stage::Inviting(inviting) if inviting.cseq == response.cseq() => match status {
                ..200 => self.on_provisional(inviting, response, status, now, out),
                200..300 => self.on_answer(inviting, response, now, out),
                _ => self.on_failure(inviting, response, status, now, out),
            },
            stage => {
                self.stage = stage;
                if (200..300).contains(&status) {
                    self.end_extra_fork(response, now, out);
                } else if status >= 300 {
                    self.acknowledge_failure(response, out);
                }
            }
        }
    }

    fn on_provisional(
        &mut self,
        mut inviting: Inviting,
        response: &Message,
        status: u16,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let is_first_response = inviting.has_no_response();
        inviting.attempts.response = ResponseState::Received;
        inviting.attempts.has_rung |= (180..190).contains(&status);
        inviting.invite.on_provisional(&self.timers);
        let has_tag = status > 100 && response.to_tag().is_some();
        if has_tag
            && self.on_early_response(&mut inviting.early_dialogs, response, now, out)
                == ProvisionalOutcome::Dropped
        {
            self.stage = Stage::Inviting(inviting);
            return;
        }
        match inviting.cancel {
            CancelState::Held(reason) => return self.send_cancel(inviting, reason, now, out),
            // An 18x is reported even after our CANCEL, because the callee is ringing and must not
            // be rung again over another trunk.
            CancelState::NotRequested | CancelState::Sent { .. }
                if (180..190).contains(&status) =>
            {
                let response_media =
                    response.sdp().and_then(|sdp| accept_answer(sdp, &self.session).ok());
                inviting.last_18x_media = response_media.or(inviting.last_18x_media);
                if !self.end_reported {
                    out.push(Output::Ringing {
                        code: status,
                        early_media: response_media.is_some(),
                    });
                }
                let branch_media =
                    response.to_tag().and_then(|tag| inviting.early_dialogs.negotiated_for(tag));
                let early_media = response_media.and(branch_media).or(response_media);
                if early_media.is_some()
                    && early_media != inviting.reported_media
                    && !inviting.is_cancelled()
                {
                    inviting.reported_media = early_media;
                    out.extend(early_media.map(Output::EarlyMedia));
                }
            }
            CancelState::NotRequested if is_first_response => out.push(Output::Trying),
            CancelState::NotRequested | CancelState::Sent { .. } => {}
        }
        self.stage = Stage::Inviting(inviting);
    }

    fn on_answer(
        &mut self,
        inviting: Inviting,
        response: &Message,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let mut dialog = Dialog::from_response(&self.invite, response, self.trunk);
        let mut early = inviting.early_dialogs.into_answered(response.to_tag().unwrap_or_default());
        if let Some(early) = &mut early {
            dialog.continue_from(&early.dialog);
            self.move_prack_to_background(early);
            early.apply_sdp(response, &self.session);
        }
        let hop = dialog.hop();
        let ack = dialog.ack(response.cseq(), &inviting.authorization);
        self.remember_ack(response, ack.clone(), hop.clone());
        self.held_ack = Some(HeldAck { bytes: ack, hop, send_by: now + self.timers.ack_delay });
        let (final_media, early_media, mut peer) = match early {
            Some(EarlyDialog { peer, negotiated, has_final_sdp, .. }) => {
                (negotiated.filter(|_| has_final_sdp), negotiated.or(inviting.last_18x_media), peer)
            }
            None => (None, inviting.last_18x_media, Default::default()),
        };
        peer.learn_capabilities(response);
        if let CancelState::Held(_) | CancelState::Sent { .. } = inviting.cancel {
            let termination = termination_from(TerminationKind::CancelledAfterAnswer, response);
            return self.terminate(dialog, peer, termination, None, now, out);
        }
        let negotiation = match (final_media, response.sdp(), early_media) {
            (Some(final_media), _, _) => Ok(final_media),
            (None, Some(sdp), _) => accept_answer(sdp, &self.session),
            (None, None, Some(early)) => Ok(early),
            (None, None, None) => Err(SdpError::Missing),
        };
        match negotiation {
            Ok(negotiated) => {
                if self.timers.ack_delay.is_zero() {
                    self.acknowledge(out);
                }
                let timer = self
                    .timer_params
                    .as_ref()
                    .map(|params| params.timer_after_invite(response, &self.timers, now));
                self.establish(dialog, peer, negotiated, timer, now, out);
            }
            Err(reason) => {
                let mut termination = termination_from(TerminationKind::NoCommonMedia, response);
                termination.text = reason.to_string();
                self.terminate(dialog, peer, termination, Some(INCOMPATIBLE), now, out);
            }
        }
    }

    fn on_failure(
        &mut self,
        inviting: Inviting,
        response: &Message,
        status: u16,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        self.acknowledge_failure(response, out);
        if inviting.is_cancelled() {
            return self.report_end(termination_from(TerminationKind::Cancelled, response), out);
        }
        let Inviting { cseq, mut attempts, .. } = inviting;
        attempts.response = ResponseState::Received;
        if let Some(target) = self.redirect_target(&attempts, response, status) {
            self.trunk = target;
            self.invite.redirect(target.address);
            out.push(Output::Redirected(target));
            // The other server may send its own challenge.
            (attempts.redirects, attempts.auth_tries) =
                (attempts.redirects + 1, AuthTries::default());
            return self.send_invite(cseq + 1, attempts, now, out);
        }
        out.extend(self.forward_target(response, status).map(Output::Forwarded));
        let reason = match self.prepare_retry(&mut attempts, response, status) {
            Ok(()) => return self.send_invite(cseq + 1, attempts, now, out),
            Err(reason) => reason,
        };
        let mut termination = termination_from(TerminationKind::Rejected, response);
        if let Some(reason) = reason {
            termination.text = termination_text(&format!("the trunk {reason}"));
        }
        self.report_end(termination, out);
    }

    /// Prepares another INVITE if the failure only requires one. Otherwise returns an error, with a
    /// description of the trunk's behaviour if its reason phrase may not be enough.
    fn prepare_retry(
        &mut self,
        attempts: &mut Attempts,
        response: &Message,
        status: u16,
    ) -> Result<(), Option<String>> {
        match status {
            401 | 407 => {
                let result =
                    self.authorizer.on_challenge(&mut attempts.auth_tries, response, status);
                result.map_err(|reason: AuthError| Some(reason.to_string()))
            }
            422 => {
                let raised = attempts.interval_raises < MAX_INTERVAL_RAISES
                    && self
                        .timer_params
                        .as_mut()
                        .is_some_and(|params| params.raise_for_invite(response));
                attempts.interval_raises += 1;
                let reason =
                    "rejects every session interval as too small, including its own minimum";
                if raised { Ok(()) } else { Err(Some(reason.to_owned())) }
            }
            420 if self.invite.reliable == ReliableProvisionals::Required
                && options::contains(response.headers("Unsupported"), options::RELIABLE) =>
            {
                let reason =
                    "does not support reliable provisional responses, which its settings require";
                Err(Some(reason.to_owned()))
            }
            _ => Err(None),
        }
    }

    fn acknowledge_failure(&mut self, response: &Message, out: &mut Vec<Output>) {
        let (ack, hop) = (self.invite.failure_ack(response), Hop::Known(self.trunk));
        self.remember_ack(response, ack.clone(), hop.clone());
        self.send(ack, hop, Purpose::BestEffort, out);
    }

    /// Cancels the call before the answer. If the current INVITE has had no response, a CANCEL is
    /// not allowed yet: the end is reported at once and the CANCEL is held. A challenge does not
    /// count, because it ended the previous INVITE.
    pub(in crate::sip::call) fn cancel(
        &mut self,
        mut inviting: Inviting,
        reason: HangUpReason,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        match (&inviting.cancel, inviting.attempts.response) {
            (CancelState::NotRequested, ResponseState::Received)
                if inviting.invite_is_proceeding() =>
            {
                self.send_cancel(inviting, reason, now, out);
            }
            (CancelState::NotRequested, _) => {
                inviting.cancel = CancelState::Held(reason);
                inviting.invite.stop_retransmitting();
                let no_reply = matches!(reason, HangUpReason::NoReply | HangUpReason::RingTimeout);
                let kind =
                    if no_reply { TerminationKind::NoReply } else { TerminationKind::Cancelled };
                self.report_end(Termination::new(kind), out);
                self.stage = Stage::Inviting(inviting);
            }
            _ => self.stage = Stage::Inviting(inviting),
        }
    }

    fn send_cancel(
        &mut self,
        mut inviting: Inviting,
        reason: HangUpReason,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let request = self.invite.cancel(inviting.cseq, Some(hang_up_reason(reason)));
        self.send(request.clone(), Hop::Known(self.trunk), Purpose::Cancel, out);
        let reliable = self.trunk.is_reliable();
        inviting.cancel = CancelState::Sent {
            transaction: Some(ClientTransaction::non_invite(request, reliable, &self.timers, now)),
            report_at: now + self.timers.teardown,
            timeout_at: now + self.timers.t1x64(),
        };
        self.stage = Stage::Inviting(inviting);
    }

    pub(in crate::sip::call) fn on_cancel_response(&mut self, response: &Message, status: u16) {
        if !self.invite.owns(response) || status < 200 {
            return;
        }
        // The status is irrelevant: only the INVITE's final response counts.
        if let Stage::Inviting(Inviting { cancel: CancelState::Sent { transaction, .. }, .. }) =
            &mut self.stage
        {
            *transaction = None;
        }
    }

    pub(in crate::sip::call) fn inviting_on_timer(
        &mut self,
        mut inviting: Inviting,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        match inviting.invite.on_timer(&self.timers, now) {
            TimerAction::TimedOut => {
                self.report_end(Termination::new(TerminationKind::NoReply), out);
                return;
            }
            TimerAction::Retransmit => {
                inviting.resent = true;
                let bytes = inviting.invite.request().clone();
                self.send(bytes, Hop::Known(self.trunk), Purpose::Invite, out);
            }
            TimerAction::Wait => {}
        }
        self.early_dialogs_on_timer(&mut inviting.early_dialogs, now, out);
        if let CancelState::Sent { transaction, report_at, timeout_at } = &mut inviting.cancel {
            if let Some(cancel) = transaction
                && cancel.on_timer(&self.timers, now) == TimerAction::Retransmit
            {
                let bytes = cancel.request().clone();
                let hop = Hop::Known(self.trunk);
                out.push(Output::Send(OutgoingMessage { bytes, hop, purpose: Purpose::Cancel }));
            }
            if now >= *report_at && !self.end_reported {
                self.report_end(Termination::new(TerminationKind::Cancelled), out);
            }
            if now >= *timeout_at {
                return;
            }
        }
        self.stage = Stage::Inviting(inviting);
    }
}

impl Inviting {
    /// Whether the current INVITE has had a provisional response, which stops its timers.
    pub(in crate::sip::call) fn invite_is_proceeding(&self) -> bool {
        self.invite.deadline().is_none()
    }
}
