//! The INVITE server transaction (RFC 3261 §17.2.1) and its CANCEL (§9.2).

use std::time::Instant;

use bytes::Bytes;
use yunling_switch_contract::{DialogOrigin, DialogState, Termination, TerminationKind};

use super::validation::Status;
use crate::sip::call::{
    Hop, OutgoingMessage, Output, Purpose, RetransmitCache, SentReply, termination_from,
};
use crate::sip::compose::Composer;
use crate::sip::dialog::state_from_request;
use crate::sip::stack::{Message, Method, StartLine, Target};
use crate::sip::timers::Timers;
use crate::sip::transaction::{ClientTransaction, TimerAction};

/// An INVITE that we have not answered with 2xx. It exists before the platform accepts the call.
#[derive(Debug)]
pub(crate) struct InviteServer {
    request: Message,
    reply_to: Target,
    tag: String,
    timers: Timers,
    last_response: SentReply,
    /// Set with the failure response.
    termination: Option<Termination>,
    /// The failure response that awaits its ACK. Timers G and H run like timers E and F.
    unacknowledged: Option<ClientTransaction>,
}

impl InviteServer {
    /// Starts the transaction and sends 100 Trying.
    pub(crate) fn start(
        request: Message,
        reply_to: Target,
        tag: String,
        timers: Timers,
        out: &mut Vec<Output>,
    ) -> Self {
        let trying =
            SentReply::new(&request, Composer::standard_response(&request, 100, &tag).finish());
        out.push(reply(trying.bytes.clone(), reply_to));
        Self {
            request,
            reply_to,
            tag,
            timers,
            last_response: trying,
            termination: None,
            unacknowledged: None,
        }
    }

    pub(crate) fn request(&self) -> &Message {
        &self.request
    }

    /// Returns the destination of responses.
    pub(crate) fn reply_to(&self) -> Target {
        self.reply_to
    }

    /// Returns the dialog that a 2xx would confirm (§12.1.1).
    pub(crate) fn dialog(&self) -> DialogState {
        let invite = &self.request;
        DialogState {
            origin: Some(DialogOrigin {
                udp: (!self.reply_to.is_reliable()).then_some(self.reply_to.address),
                invite: Some((invite.cseq(), invite.headers("Via").map(str::to_owned).collect())),
            }),
            ..state_from_request(invite, self.tag.clone(), self.reply_to)
        }
    }

    /// Returns how the call ended, once it was rejected or cancelled.
    pub(crate) fn termination(&self) -> Option<&Termination> {
        self.termination.as_ref()
    }

    /// Whether the failure response was acknowledged or timed out.
    pub(crate) fn is_finished(&self) -> bool {
        self.termination.is_some() && self.unacknowledged.is_none()
    }

    /// Sends a response and stores it for retransmissions of the INVITE.
    pub(super) fn respond(&mut self, bytes: Bytes, out: &mut Vec<Output>) {
        self.last_response.bytes = bytes;
        self.resend(out);
    }

    pub(super) fn resend(&self, out: &mut Vec<Output>) {
        out.push(reply(self.last_response.bytes.clone(), self.reply_to));
    }

    /// Sends a failure response, unless one was sent before.
    pub(crate) fn reject(
        &mut self,
        status: &Status,
        termination: Termination,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        if self.termination.is_some() {
            return;
        }
        let bytes = Composer::standard_response(&self.request, status.code, &self.tag)
            .headers(&status.headers)
            .finish();
        self.respond(bytes.clone(), out);
        self.termination = Some(Termination { sip_code: Some(status.code), ..termination });
        self.unacknowledged = Some(ClientTransaction::non_invite(
            bytes,
            self.reply_to.is_reliable(),
            &self.timers,
            now,
        ));
    }

    /// Handles a message with the INVITE's Call-ID.
    pub(crate) fn on_message(
        &mut self,
        message: &Message,
        reply_to: Target,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let StartLine::Request(method) = *message.start_line() else { return };
        let in_transaction = self.last_response.is_for(message);
        let in_dialog = message.to_tag() == Some(&self.tag);
        let status = match method {
            Method::Ack => {
                if in_transaction || in_dialog {
                    self.unacknowledged = None;
                }
                return;
            }
            Method::Invite if in_transaction => return self.resend(out),
            // A new INVITE implies the lost ACK. Its retransmission starts a new transaction.
            Method::Invite if self.termination.is_some() => {
                self.unacknowledged = None;
                return;
            }
            Method::Invite if in_dialog => 500,
            Method::Invite => 482,
            Method::Cancel if in_transaction => 200,
            Method::Bye if in_dialog => 200,
            _ => 481,
        };
        out.push(reply(Composer::standard_response(message, status, &self.tag).finish(), reply_to));
        if status == 200 {
            self.reject(
                &Status::new(487),
                termination_from(TerminationKind::RemoteCancel, message),
                now,
                out,
            );
        }
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.unacknowledged.as_ref()?.deadline()
    }

    pub(crate) fn on_timer(&mut self, now: Instant, out: &mut Vec<Output>) {
        match self.unacknowledged.as_mut().map(|sent| sent.on_timer(&self.timers, now)) {
            Some(TimerAction::Retransmit) => self.resend(out),
            Some(TimerAction::TimedOut) => self.unacknowledged = None,
            Some(TimerAction::Wait) | None => {}
        }
    }

    /// Returns the key that identifies late copies of the INVITE and its CANCEL.
    pub(super) fn to_finished(&self) -> FinishedInvite {
        FinishedInvite { key: SentReply::new(&self.request, Bytes::new()), tag: self.tag.clone() }
    }

    pub(crate) fn retransmit_cache(&self) -> RetransmitCache {
        RetransmitCache::new(Vec::new(), None, Some(self.to_finished()))
    }
}

/// An INVITE that has its final response. A late copy must not start a second call.
#[derive(Debug, Clone)]
pub(in crate::sip::call) struct FinishedInvite {
    key: SentReply,
    tag: String,
}

impl FinishedInvite {
    /// Whether a request is this INVITE or its CANCEL.
    pub(in crate::sip::call) fn owns(&self, request: &Message) -> bool {
        matches!(request.start_line(), StartLine::Request(Method::Invite | Method::Cancel))
            && self.key.is_for(request)
    }

    /// Returns 200 for the CANCEL, which has no effect. The INVITE is absorbed (RFC 6026 §7.1).
    pub(in crate::sip::call) fn response(&self, request: &Message) -> Option<Bytes> {
        (request.cseq_method() == Method::Cancel)
            .then(|| Composer::standard_response(request, 200, &self.tag).finish())
    }
}

fn reply(bytes: Bytes, reply_to: Target) -> Output {
    Output::Send(OutgoingMessage {
        bytes,
        hop: Hop::ReplyTo(reply_to),
        purpose: Purpose::BestEffort,
    })
}
