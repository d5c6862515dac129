//! Our BYE, from sending it to its final response (RFC 3261 §15.1.1).

use std::time::Instant;

use yunling_switch_contract::Termination;

use crate::sip::authorizer::AuthTries;
use crate::sip::call::{Call, Confirming, DeferredBye, Message, Output, PeerSide, Purpose, Stage};
use crate::sip::dialog::Dialog;
use crate::sip::stack::Method;
use crate::sip::transaction::{ClientTransaction, TimerAction};

/// The state of a call whose BYE is pending.
#[derive(Debug)]
pub(in crate::sip::call) struct Terminating {
    pub dialog: Dialog,
    pub peer: PeerSide,
    pub termination: Termination,
    reason: Option<&'static str>,
    tries: AuthTries,
    bye: ClientTransaction,
    resent_after_reconnect: bool,
    report_at: Instant,
}

impl Terminating {
    pub(in crate::sip::call) fn deadline(&self, end_reported: bool) -> Option<Instant> {
        let report = (!end_reported).then_some(self.report_at);
        [self.bye.deadline(), report].into_iter().flatten().min()
    }
}

impl Call {
    /// Ends an answered call with BYE. The termination is reported on the peer's response, or after
    /// the teardown timeout.
    pub(in crate::sip::call) fn terminate(
        &mut self,
        dialog: Dialog,
        peer: PeerSide,
        termination: Termination,
        reason: Option<&'static str>,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        // No in-dialog request may precede the ACK (RFC 3261 §15).
        self.acknowledge(out);
        out.push(Output::StopMedia);
        let report_at = now + self.timers.teardown;
        if peer.awaited_ack.as_ref().is_some_and(|awaited| awaited.is_initial) {
            let bye = Some(DeferredBye { termination, reason, report_at });
            self.stage = Stage::Confirming(Confirming { dialog, peer, timer: None, bye });
            return;
        }
        let tries = AuthTries::default();
        self.send_bye(dialog, peer, termination, reason, (tries, report_at), now, out);
    }

    #[expect(clippy::too_many_arguments, reason = "they are the stage's fields")]
    fn send_bye(
        &mut self,
        mut dialog: Dialog,
        peer: PeerSide,
        termination: Termination,
        reason: Option<&'static str>,
        (tries, report_at): (AuthTries, Instant),
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let authorization = self.authorizer.headers("BYE", dialog.request_uri());
        let request = dialog.bye(&authorization, reason);
        let hop = dialog.hop();
        self.send(request.clone(), hop, Purpose::Bye, out);
        let bye =
            ClientTransaction::non_invite(request, self.trunk.is_reliable(), &self.timers, now);
        self.stage = Stage::Terminating(Terminating {
            dialog,
            peer,
            termination,
            reason,
            tries,
            bye,
            resent_after_reconnect: false,
            report_at,
        });
    }

    /// Handles the loss of our BYE's connection before its response. The BYE may not have arrived,
    /// so it is resent once. A peer that already processed it responds 481, which also ends the
    /// call.
    pub(in crate::sip::call) fn on_bye_lost(&mut self, out: &mut Vec<Output>) {
        let Stage::Terminating(terminating) = &mut self.stage else { return };
        if std::mem::replace(&mut terminating.resent_after_reconnect, true) {
            let termination = terminating.termination.clone();
            self.report_end(termination, out);
            self.stage = Stage::Terminated;
            return;
        }
        let (bytes, hop) = (terminating.bye.request().clone(), terminating.dialog.hop());
        self.send(bytes, hop, Purpose::Bye, out);
    }

    pub(in crate::sip::call) fn on_bye_response(
        &mut self,
        response: &Message,
        status: u16,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        if let Stage::Terminating(terminating) = &mut self.stage
            && terminating.dialog.state().local_cseq == response.cseq()
            && terminating.dialog.matches_response(response, Method::Bye)
        {
            if status < 200 {
                terminating.bye.on_provisional(&self.timers);
                return;
            }
            let Stage::Terminating(mut terminating) =
                std::mem::replace(&mut self.stage, Stage::Terminated)
            else {
                return;
            };
            if self.authorizer.on_challenge(&mut terminating.tries, response, status).is_ok() {
                let Terminating { dialog, peer, termination, reason, tries, report_at, .. } =
                    terminating;
                self.send_bye(dialog, peer, termination, reason, (tries, report_at), now, out);
            } else {
                self.report_end(terminating.termination, out);
            }
        } else if status >= 200 {
            self.background_requests.on_response(response);
        }
    }

    pub(in crate::sip::call) fn terminating_on_timer(
        &mut self,
        mut terminating: Terminating,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        match terminating.bye.on_timer(&self.timers, now) {
            TimerAction::TimedOut => {
                self.report_end(terminating.termination, out);
                return;
            }
            TimerAction::Retransmit => {
                let hop = terminating.dialog.hop();
                self.send(terminating.bye.request().clone(), hop, Purpose::Bye, out);
            }
            TimerAction::Wait => {}
        }
        if now >= terminating.report_at && !self.end_reported {
            self.report_end(terminating.termination.clone(), out);
        }
        self.stage = Stage::Terminating(terminating);
    }
}
