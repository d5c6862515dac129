//! The early dialogs of an INVITE, one per ringing fork (RFC 3261 §12.1), and the PRACKs for
//! their reliable responses (RFC 3262 §4, client side).

use std::time::Instant;

use crate::sdp::{NegotiatedMedia, Session, accept_answer};
use crate::sip::authorizer::AuthTries;
use crate::sip::call::{Call, Message, OutgoingMessage, Output, PeerSide, Purpose, Stage};
use crate::sip::dialog::Dialog;
use crate::sip::fields::options;
use crate::sip::stack::Method;
use crate::sip::transaction::{ClientTransaction, TimerAction};

/// The maximum number of early dialogs of an INVITE. Further ones are neither acknowledged nor
/// reported, and their peers time out.
const MAX_EARLY_DIALOGS: usize = 16;

/// The dialog with one fork of the INVITE, before the answer.
#[derive(Debug)]
pub(in crate::sip::call) struct EarlyDialog {
    pub dialog: Dialog,
    pub peer: PeerSide,
    /// The media negotiated by the last SDP.
    pub negotiated: Option<NegotiatedMedia>,
    /// A reliable response carried the answer to our offer. No later response may carry another
    /// (RFC 3261 §13.2.1), and either side may make the next offer.
    pub has_final_sdp: bool,
    /// The SDP of the dialog's last response.
    last_sdp: String,
    prack: Option<Prack>,
}

/// The last PRACK of an early dialog.
#[derive(Debug)]
struct Prack {
    /// The RSeq of the acknowledged response.
    rseq: u32,
    rack: String,
    tries: AuthTries,
    cseq: u32,
    transaction: ClientTransaction,
    is_finished: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::sip::call) enum ProvisionalOutcome {
    /// The response is new and should be reported.
    New,
    /// The response is not reported, for example because it is a duplicate or out of order.
    Dropped,
}

impl EarlyDialog {
    /// Applies a response's SDP if it has changed. RFC 3261 §13.2.1 allows one answer, but carriers
    /// move the media in a later response, and only the newest description works. A mere repetition
    /// must not undo an UPDATE.
    pub(in crate::sip::call) fn apply_sdp(&mut self, response: &Message, session: &Session) {
        if let Some(sdp) = response.sdp().filter(|sdp| *sdp != self.last_sdp)
            && let Ok(negotiated) = accept_answer(sdp, session)
        {
            (self.negotiated, self.last_sdp) = (Some(negotiated), sdp.to_owned());
        }
    }

    fn new(dialog: Dialog) -> Self {
        let peer = PeerSide::default();
        Self {
            dialog,
            peer,
            negotiated: None,
            has_final_sdp: false,
            last_sdp: String::new(),
            prack: None,
        }
    }

    pub(in crate::sip::call) fn deadline(&self) -> Option<Instant> {
        let prack = self.prack.as_ref().filter(|prack| !prack.is_finished)?;
        prack.transaction.deadline()
    }
}

/// The early dialogs of one INVITE.
#[derive(Debug, Default)]
pub(in crate::sip::call) struct EarlyDialogs(Vec<EarlyDialog>);

impl EarlyDialogs {
    pub(in crate::sip::call) fn deadline(&self) -> Option<Instant> {
        self.0.iter().filter_map(EarlyDialog::deadline).min()
    }

    /// Returns the early dialog that a request from the peer belongs to.
    pub(in crate::sip::call) fn owner_of(&mut self, request: &Message) -> Option<&mut EarlyDialog> {
        self.0.iter_mut().find(|early| early.dialog.owns(request))
    }

    /// Returns the early dialog that answered and drops the others.
    pub(in crate::sip::call) fn into_answered(mut self, to_tag: &str) -> Option<EarlyDialog> {
        let answered = self.0.iter().position(|early| early.dialog.remote_tag() == to_tag)?;
        Some(self.0.swap_remove(answered))
    }

    /// Returns the media negotiated in the early dialog with this tag.
    pub(in crate::sip::call) fn negotiated_for(&self, to_tag: &str) -> Option<NegotiatedMedia> {
        self.0.iter().find(|early| early.dialog.remote_tag() == to_tag)?.negotiated
    }

    fn find(&mut self, to_tag: &str) -> Option<usize> {
        self.0.iter().position(|early| early.dialog.remote_tag() == to_tag)
    }
}

impl Call {
    /// Handles a provisional response with a To tag: records its dialog, and sends a PRACK if it is
    /// reliable. `early_dialogs` belong to the response's INVITE.
    pub(in crate::sip::call) fn on_early_response(
        &mut self,
        early_dialogs: &mut EarlyDialogs,
        response: &Message,
        now: Instant,
        out: &mut Vec<Output>,
    ) -> ProvisionalOutcome {
        let to_tag = response.to_tag().unwrap_or_default();
        let index = match early_dialogs.find(to_tag) {
            Some(index) => index,
            None if early_dialogs.0.len() >= MAX_EARLY_DIALOGS => {
                return ProvisionalOutcome::Dropped;
            }
            None => {
                let dialog = Dialog::from_response(&self.invite, response, self.trunk);
                early_dialogs.0.push(EarlyDialog::new(dialog));
                early_dialogs.0.len() - 1
            }
        };
        let early = &mut early_dialogs.0[index];
        let reliable = options::contains(response.headers("Require"), options::RELIABLE);
        let rseq = response.header("RSeq").and_then(|rseq| rseq.trim().parse::<u32>().ok());
        let rseq = rseq.filter(|_| reliable);
        if let Some(rseq) = rseq {
            match early.prack.as_ref().map(|prack| prack.rseq) {
                // Our PRACK was lost or is in transit. Resend it unchanged, so that a proxy sees a
                // retransmission.
                Some(last) if rseq == last => {
                    early.resend_prack(out);
                    return ProvisionalOutcome::Dropped;
                }
                // An earlier response is missing. The peer will retransmit it, and then this one.
                Some(last) if rseq != last.wrapping_add(1) => return ProvisionalOutcome::Dropped,
                Some(_) | None => {}
            }
        }
        early.dialog.refresh_target(response);
        early.peer.learn_capabilities(response);
        early.apply_sdp(response, &self.session);
        early.has_final_sdp |=
            rseq.is_some() && response.sdp().is_some() && early.negotiated.is_some();
        if let Some(rseq) = rseq {
            let rack = format!("{rseq} {} {}", response.cseq(), Method::Invite.as_str());
            self.send_prack(early, (rseq, rack), AuthTries::default(), now, out);
        }
        ProvisionalOutcome::New
    }

    fn send_prack(
        &mut self,
        early: &mut EarlyDialog,
        (rseq, rack): (u32, String),
        tries: AuthTries,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let authorization =
            self.authorizer.headers(Method::Prack.as_str(), early.dialog.request_uri());
        let request =
            early.dialog.next_request(Method::Prack, &authorization).header("RAck", &rack).finish();
        self.send(request.clone(), early.dialog.hop(), Purpose::BestEffort, out);
        let transaction =
            ClientTransaction::non_invite(request, self.trunk.is_reliable(), &self.timers, now);
        let cseq = early.dialog.state().local_cseq;
        early.prack = Some(Prack { rseq, rack, tries, cseq, transaction, is_finished: false });
    }

    /// Handles a response to a PRACK. A failure or timeout does not end the call: the peer then
    /// rejects the INVITE (RFC 3262 §3), and that is reported.
    pub(in crate::sip::call) fn on_prack_response(
        &mut self,
        response: &Message,
        status: u16,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let Stage::Inviting(inviting) = &mut self.stage else {
            if status >= 200 {
                self.background_requests.on_response(response);
            }
            return;
        };
        let mut early_dialogs = std::mem::take(&mut inviting.early_dialogs);
        let matches_response =
            |early: &&mut EarlyDialog| early.dialog.matches_response(response, Method::Prack);
        if let Some(early) = early_dialogs.0.iter_mut().find(matches_response) {
            self.handle_prack_response(early, response, status, now, out);
        }
        if let Stage::Inviting(inviting) = &mut self.stage {
            inviting.early_dialogs = early_dialogs;
        }
    }

    fn handle_prack_response(
        &mut self,
        early: &mut EarlyDialog,
        response: &Message,
        status: u16,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let Some(prack) = early.prack.as_mut().filter(|prack| prack.cseq == response.cseq()) else {
            return;
        };
        if prack.is_finished {
            return;
        }
        if status < 200 {
            return prack.transaction.on_provisional(&self.timers);
        }
        prack.is_finished = true;
        let mut tries = std::mem::take(&mut prack.tries);
        if self.authorizer.on_challenge(&mut tries, response, status).is_ok() {
            let rack = (prack.rseq, std::mem::take(&mut prack.rack));
            self.send_prack(early, rack, tries, now, out);
        }
    }

    /// Continues a PRACK that the 2xx overtook as a background request.
    pub(in crate::sip::call) fn move_prack_to_background(&mut self, early: &mut EarlyDialog) {
        if let Some(prack) = early.prack.take()
            && !prack.is_finished
        {
            self.background_requests.add(Method::Prack, early.dialog.clone(), prack.transaction);
        }
    }

    pub(in crate::sip::call) fn early_dialogs_on_timer(
        &self,
        early_dialogs: &mut EarlyDialogs,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        for early in &mut early_dialogs.0 {
            let Some(prack) = early.prack.as_mut().filter(|prack| !prack.is_finished) else {
                continue;
            };
            match prack.transaction.on_timer(&self.timers, now) {
                TimerAction::TimedOut => prack.is_finished = true,
                TimerAction::Retransmit => early.resend_prack(out),
                TimerAction::Wait => {}
            }
        }
    }
}

impl EarlyDialog {
    fn resend_prack(&self, out: &mut Vec<Output>) {
        if let Some(prack) = &self.prack {
            let (bytes, hop) = (prack.transaction.request().clone(), self.dialog.hop());
            out.push(Output::Send(OutgoingMessage { bytes, hop, purpose: Purpose::BestEffort }));
        }
    }
}
