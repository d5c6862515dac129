//! Ends the orphaned calls that an earlier process left behind. A pure state machine, driven like
//! [`super::call`]. [`Output::OrphanEnded`] is emitted exactly once. The machine then runs on until
//! 64·T1, to acknowledge and end a late answer.

mod inbound;
#[cfg(test)]
mod tests;

use std::net::SocketAddr;
use std::ops::Range;
use std::time::Instant;

use bytes::Bytes;
use yunling_switch_contract::{
    HangUpReason, OrphanOutcome, SessionTimer, Termination, TerminationKind,
};

use super::authorizer::{AuthTries, Authorizer, MAX_AUTH_ATTEMPTS};
use super::call::{Hop, MAX_INTERVAL_RAISES, OutgoingMessage, Purpose, termination_from};
use super::compose::Composer;
use super::dialog::Dialog;
use super::fields::reason::hang_up_reason;
use super::invite::Invite;
use super::stack::{Message, Method, StartLine, Target};
use super::timers::Timers;
use super::transaction::{ClientTransaction, TimerAction};

/// An action or event for the task that drives the cleanup.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Output {
    Send(OutgoingMessage),
    /// A host other than the trunk sent a challenge. Reported for metrics.
    ChallengeFromUnknownHost(SocketAddr),
    /// Emitted exactly once.
    OrphanEnded(OrphanOutcome),
}

/// The state machine that ends one orphaned call.
#[derive(Debug)]
pub(crate) struct OrphanCleanup {
    trunk: Target,
    timers: Timers,
    authorizer: Authorizer,
    tries: AuthTries,
    /// `None` if the leg was answered.
    invite: Option<Invite>,
    /// One for each INVITE of the earlier process that may be pending: the first, and the retries
    /// after challenges.
    cancels: Vec<PendingCancel>,
    /// CSeqs to cancel only if none of `cancels` is pending. They belong to retries with a longer
    /// session interval, which are rare.
    deferred_cseqs: Range<u32>,
    bye: Option<PendingBye>,
    /// The final response to an inbound INVITE, and the latest time to send it.
    pending_rejection: Option<(Bytes, Instant)>,
    /// That response, while it awaits its ACK.
    sent_rejection: Option<ClientTransaction>,
    tag: String,
    report_at: Instant,
    finish_at: Instant,
    reported: bool,
}

#[derive(Debug)]
struct PendingCancel {
    cseq: u32,
    transaction: Option<ClientTransaction>,
    /// The CANCEL got a 481.
    not_found: bool,
    /// The INVITE's final response required a retry.
    challenged: bool,
}

#[derive(Debug)]
struct PendingBye {
    dialog: Dialog,
    transaction: Option<ClientTransaction>,
    /// Reported when the BYE gets its response.
    outcome: OrphanOutcome,
}

impl OrphanCleanup {
    /// Cancels an INVITE that may be pending.
    pub(crate) fn cancel_invite(
        invite: Invite,
        trunk: Target,
        authorizer: Authorizer,
        timers: Timers,
        now: Instant,
        out: &mut Vec<Output>,
    ) -> Self {
        // With a password, a challenged INVITE was retried with the next CSeq. The pending one is
        // unknown, and an unmatched CANCEL is harmless.
        let max_attempts = if authorizer.has_password() { MAX_AUTH_ATTEMPTS } else { 1 };
        let raises =
            if invite.session_timer == SessionTimer::Off { 0 } else { MAX_INTERVAL_RAISES };
        let tag = invite.ids.tag.clone();
        let mut cleanup = Self::new(Some(invite), tag, (authorizer, trunk, timers), now);
        cleanup.send_cancels(1..max_attempts + 1, now, out);
        cleanup.deferred_cseqs = max_attempts + 1..max_attempts + 1 + raises;
        cleanup
    }

    fn send_cancels(&mut self, cseqs: Range<u32>, now: Instant, out: &mut Vec<Output>) {
        let Some(invite) = &self.invite else { return };
        let reason = hang_up_reason(HangUpReason::PlatformFault);
        for cseq in cseqs {
            let request = invite.cancel(cseq, Some(reason));
            out.push(send_output(request.clone(), Hop::Known(self.trunk)));
            let transaction =
                ClientTransaction::non_invite(request, self.trunk.is_reliable(), &self.timers, now);
            let transaction = Some(transaction);
            self.cancels.push(PendingCancel {
                cseq,
                transaction,
                not_found: false,
                challenged: false,
            });
        }
    }

    /// Ends a stored dialog with BYE.
    pub(crate) fn end_dialog(
        dialog: Dialog,
        trunk: Target,
        authorizer: Authorizer,
        timers: Timers,
        now: Instant,
        out: &mut Vec<Output>,
    ) -> Self {
        let tag = dialog.state().local_tag.clone();
        let mut cleanup = Self::new(None, tag, (authorizer, trunk, timers), now);
        let outcome = OrphanOutcome::Ended(Termination::new(TerminationKind::LocalBye));
        cleanup.pending_rejection =
            inbound::rejection(dialog.state()).map(|bytes| (bytes, now + timers.t1 * 4));
        cleanup.send_bye(dialog, outcome, now, out);
        cleanup
    }

    fn new(
        invite: Option<Invite>,
        tag: String,
        (authorizer, trunk, timers): (Authorizer, Target, Timers),
        now: Instant,
    ) -> Self {
        Self {
            trunk,
            authorizer,
            tries: AuthTries::default(),
            invite,
            cancels: Vec::new(),
            deferred_cseqs: 0..0,
            bye: None,
            pending_rejection: None,
            sent_rejection: None,
            tag,
            report_at: now + timers.orphan_timeout,
            finish_at: now + timers.t1x64(),
            timers,
            reported: false,
        }
    }

    pub(crate) fn is_finished(&self, now: Instant) -> bool {
        self.reported && now >= self.finish_at
    }

    /// Returns when [`OrphanCleanup::on_timer`] is next due.
    pub(crate) fn deadline(&self) -> Instant {
        let report = (!self.reported).then_some(self.report_at);
        self.transactions()
            .filter_map(ClientTransaction::deadline)
            .chain(report)
            .chain(self.pending_rejection.as_ref().map(|(_, at)| *at))
            .fold(self.finish_at, Instant::min)
    }

    fn transactions(&self) -> impl Iterator<Item = &ClientTransaction> {
        let bye = self.bye.as_ref().and_then(|bye| bye.transaction.as_ref());
        self.cancels
            .iter()
            .filter_map(|cancel| cancel.transaction.as_ref())
            .chain(bye)
            .chain(&self.sent_rejection)
    }

    /// Handles a message with the orphaned call's Call-ID.
    pub(crate) fn on_message(
        &mut self,
        message: &Message,
        reply_to: Target,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let status = match message.start_line() {
            StartLine::Request(method) => return self.on_request(message, *method, reply_to, out),
            StartLine::Response { status, .. } => *status,
        };
        if self.authorizer.is_foreign_challenge(status, reply_to) {
            out.push(Output::ChallengeFromUnknownHost(reply_to.address));
            return;
        }
        match message.cseq_method() {
            Method::Invite => self.on_invite_response(message, status, now, out),
            Method::Cancel if status >= 200 => self.on_cancel_response(message, status, now, out),
            Method::Bye if status >= 200 => self.on_bye_response(message, status, now, out),
            _ => {}
        }
    }

    /// Runs the timers that are due.
    pub(crate) fn on_timer(&mut self, now: Instant, out: &mut Vec<Output>) {
        for cancel in &mut self.cancels {
            if let Some(transaction) = &mut cancel.transaction
                && transaction.on_timer(&self.timers, now) == TimerAction::Retransmit
            {
                out.push(send_output(transaction.request().clone(), Hop::Known(self.trunk)));
            }
        }
        if let Some(bye) = &mut self.bye
            && let Some(transaction) = &mut bye.transaction
            && transaction.on_timer(&self.timers, now) == TimerAction::Retransmit
        {
            let hop = bye.dialog.hop();
            out.push(send_output(transaction.request().clone(), hop));
        }
        if self.pending_rejection.as_ref().is_some_and(|(_, at)| *at <= now) {
            self.send_rejection(now, out);
        }
        if let Some(sent_rejection) = &mut self.sent_rejection
            && sent_rejection.on_timer(&self.timers, now) == TimerAction::Retransmit
        {
            out.push(send_output(sent_rejection.request().clone(), Hop::Known(self.trunk)));
        }
        if now >= self.report_at {
            let outcome = match &self.bye {
                // We received the 200, so the call was answered whatever happens to the BYE.
                Some(bye) if self.invite.is_some() => bye.outcome.clone(),
                _ => self.unknown_outcome(),
            };
            self.report(outcome, out);
        }
    }

    fn on_invite_response(
        &mut self,
        response: &Message,
        status: u16,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let Some(invite) = self.invite.as_ref().filter(|invite| invite.owns(response)) else {
            return;
        };
        match status {
            ..200 => {}
            200..300 => {
                let dialog = Dialog::from_response(invite, response, self.trunk);
                let hop = dialog.hop();
                out.push(send_output(dialog.ack(response.cseq(), &[]), hop));
                let kind = TerminationKind::CancelledAfterAnswer;
                let outcome = OrphanOutcome::Ended(termination_from(kind, response));
                if self.bye.is_none() {
                    for cancel in &mut self.cancels {
                        cancel.transaction = None;
                    }
                    self.send_bye(dialog, outcome, now, out);
                }
            }
            _ => {
                out.push(send_output(invite.failure_ack(response), Hop::Known(self.trunk)));
                let has_successor = match status {
                    401 | 407 => self.authorizer.has_password(),
                    422 => true,
                    _ => false,
                };
                let last_cseq = self.cancels.iter().map(|cancel| cancel.cseq).max();
                let is_last = last_cseq == Some(response.cseq()) && self.deferred_cseqs.is_empty();
                let cancel = self.cancels.iter_mut().find(|c| c.cseq == response.cseq());
                if let Some(cancel) = cancel
                    && has_successor
                    && !is_last
                {
                    // The retry of this INVITE decides the outcome.
                    (cancel.challenged, cancel.transaction) = (true, None);
                    self.settle_if_nothing_is_pending(now, out);
                    return;
                }
                let kind = if status == 487 {
                    TerminationKind::Cancelled
                } else {
                    TerminationKind::Rejected
                };
                self.report(OrphanOutcome::NeverAnswered(termination_from(kind, response)), out);
            }
        }
    }

    fn on_cancel_response(
        &mut self,
        response: &Message,
        status: u16,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        if !self.invite.as_ref().is_some_and(|invite| invite.owns(response)) {
            return;
        }
        let cancel = self.cancels.iter_mut().find(|cancel| cancel.cseq == response.cseq());
        if let Some(cancel) = cancel {
            cancel.transaction = None;
            cancel.not_found = status == 481;
        }
        self.settle_if_nothing_is_pending(now, out);
    }

    /// If an INVITE was challenged and the peer knows no later one, the call never rang. If there
    /// were only 481s, a 200 may still be in transit, so the report waits until `report_at`.
    fn settle_if_nothing_is_pending(&mut self, now: Instant, out: &mut Vec<Output>) {
        if !self.cancels.iter().all(|cancel| cancel.challenged || cancel.not_found) {
            return;
        }
        let deferred_cseqs = std::mem::replace(&mut self.deferred_cseqs, 0..0);
        if !deferred_cseqs.is_empty() {
            return self.send_cancels(deferred_cseqs, now, out);
        }
        if self.cancels.iter().any(|cancel| cancel.challenged) {
            let termination = Termination::new(TerminationKind::Cancelled);
            self.report(OrphanOutcome::NeverAnswered(termination), out);
        }
    }

    fn send_bye(
        &mut self,
        mut dialog: Dialog,
        outcome: OrphanOutcome,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let authorization = self.authorizer.headers("BYE", dialog.request_uri());
        let reason = hang_up_reason(HangUpReason::PlatformFault);
        let request = dialog.bye(&authorization, Some(reason));
        out.push(send_output(request.clone(), dialog.hop()));
        let transaction =
            ClientTransaction::non_invite(request, self.trunk.is_reliable(), &self.timers, now);
        self.bye = Some(PendingBye { dialog, transaction: Some(transaction), outcome });
    }

    fn on_bye_response(
        &mut self,
        response: &Message,
        status: u16,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let matches_response = |bye: &&mut PendingBye| {
            bye.dialog.state().local_cseq == response.cseq()
                && bye.dialog.matches_response(response, Method::Bye)
        };
        let Some(bye) = self.bye.as_mut().filter(matches_response) else { return };
        bye.transaction = None;
        if self.authorizer.on_challenge(&mut self.tries, response, status).is_ok() {
            let (dialog, outcome) = (bye.dialog.clone(), bye.outcome.clone());
            return self.send_bye(dialog, outcome, now, out);
        }
        let outcome = if self.invite.is_none() && !(200..300).contains(&status) {
            OrphanOutcome::Unknown(termination_from(TerminationKind::LocalBye, response))
        } else {
            bye.outcome.clone()
        };
        self.send_rejection(now, out);
        if status >= 300 && self.sent_rejection.is_some() {
            // An ACK will show that the call was still ringing.
            return;
        }
        self.sent_rejection = None;
        self.report(outcome, out);
    }

    fn on_request(
        &mut self,
        request: &Message,
        method: Method,
        reply_to: Target,
        out: &mut Vec<Output>,
    ) {
        let in_dialog = self.bye.as_ref().is_some_and(|bye| bye.dialog.owns(request));
        let (status, phrase) = match method {
            Method::Ack if in_dialog && self.sent_rejection.take().is_some() => {
                let termination = Termination {
                    sip_code: Some(inbound::REJECTION_STATUS),
                    ..Termination::new(TerminationKind::Cancelled)
                };
                return self.report(OrphanOutcome::NeverAnswered(termination), out);
            }
            Method::Ack => return,
            Method::Bye if in_dialog => (200, "OK"),
            _ => (481, "Call/Transaction Does Not Exist"),
        };
        let response = Composer::response(request, status, phrase, &self.tag).finish();
        out.push(send_output(response, Hop::ReplyTo(reply_to)));
        if status == 200 {
            let termination = Termination::new(TerminationKind::RemoteBye);
            self.report(OrphanOutcome::Ended(termination), out);
        }
    }

    fn unknown_outcome(&self) -> OrphanOutcome {
        let mut termination = Termination::new(TerminationKind::NoReply);
        if self.cancels.iter().any(|cancel| cancel.not_found) {
            termination.sip_code = Some(481);
        }
        OrphanOutcome::Unknown(termination)
    }

    fn report(&mut self, outcome: OrphanOutcome, out: &mut Vec<Output>) {
        if !self.reported {
            self.reported = true;
            out.push(Output::OrphanEnded(outcome));
        }
    }
}

fn send_output(bytes: Bytes, hop: Hop) -> Output {
    Output::Send(OutgoingMessage { bytes, hop, purpose: Purpose::BestEffort })
}
