//! The INVITE server transaction (RFC 3261 §17.2.1) and its CANCEL (§9.2).

use std::time::Instant;

use bytes::Bytes;
use yunling_switch_contract::{DialogOrigin, DialogState, Termination, TerminationKind};

use super::screening::Status;
use crate::sip::call::{Hop, Output, Purpose, Remains, Sending, SentReply, termination_of};
use crate::sip::compose::Composer;
use crate::sip::fields;
use crate::sip::stack::{Message, Method, Start, Target};
use crate::sip::timers::Timers;
use crate::sip::transaction::{ClientTransaction, Due};

/// An INVITE that we have not answered with 2xx. It exists before the platform accepts the call.
#[derive(Debug)]
pub(crate) struct InviteServer {
    request: Message,
    back: Target,
    tag: String,
    timers: Timers,
    last: SentReply,
    /// Set with the failure response.
    termination: Option<Termination>,
    /// The failure response until its ACK. Timers G and H run like timers E and F.
    unacknowledged: Option<ClientTransaction>,
}

impl InviteServer {
    /// Replies 100.
    pub(crate) fn start(
        request: Message,
        back: Target,
        tag: String,
        timers: Timers,
        out: &mut Vec<Output>,
    ) -> Self {
        let last = SentReply::to(&request, Composer::reply(&request, 100, &tag).bare());
        out.push(reply(last.bytes.clone(), back));
        Self { request, back, tag, timers, last, termination: None, unacknowledged: None }
    }

    pub(crate) fn request(&self) -> &Message {
        &self.request
    }

    /// Where responses go.
    pub(crate) fn back(&self) -> Target {
        self.back
    }

    /// The dialog that a 2xx would confirm (§12.1.1).
    pub(crate) fn dialog(&self) -> DialogState {
        let invite = &self.request;
        let from = invite.uri_of("From").unwrap_or_default();
        DialogState {
            call_id: invite.call_id().to_owned(),
            local_tag: self.tag.clone(),
            remote_tag: invite.tag_of_from().unwrap_or_default().to_owned(),
            local_uri: invite.uri_of("To").unwrap_or_default().to_owned(),
            remote_uri: from.to_owned(),
            remote_target: invite
                .contact()
                .map_or_else(|| format!("sip:{}", self.back.address), str::to_owned),
            routes: invite
                .headers("Record-Route")
                .flat_map(fields::list)
                .map(str::to_owned)
                .collect(),
            local_cseq: 0,
            origin: Some(DialogOrigin {
                udp: (!self.back.is_reliable()).then_some(self.back.address),
                invite: Some((invite.cseq(), invite.headers("Via").map(str::to_owned).collect())),
            }),
        }
    }

    /// How the call ended, once it was refused or cancelled.
    pub(crate) fn termination(&self) -> Option<&Termination> {
        self.termination.as_ref()
    }

    /// Whether the failure response was acknowledged or timed out.
    pub(crate) fn is_over(&self) -> bool {
        self.termination.is_some() && self.unacknowledged.is_none()
    }

    /// Sends a response and keeps it for retransmissions of the INVITE.
    pub(super) fn respond(&mut self, bytes: Bytes, out: &mut Vec<Output>) {
        self.last.bytes = bytes;
        self.resend(out);
    }

    pub(super) fn resend(&self, out: &mut Vec<Output>) {
        out.push(reply(self.last.bytes.clone(), self.back));
    }

    /// Sends a failure response, unless one was sent before.
    pub(crate) fn refuse(
        &mut self,
        status: &Status,
        termination: Termination,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        if self.termination.is_some() {
            return;
        }
        let bytes =
            Composer::reply(&self.request, status.code, &self.tag).headers(&status.headers).bare();
        self.respond(bytes.clone(), out);
        self.termination = Some(Termination { sip_code: Some(status.code), ..termination });
        self.unacknowledged =
            Some(ClientTransaction::other(bytes, self.back.is_reliable(), &self.timers, now));
    }

    /// Takes a message with the INVITE's Call-ID.
    pub(crate) fn on_message(
        &mut self,
        message: &Message,
        back: Target,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let Start::Request(method) = *message.start() else { return };
        let is_ours = self.last.is_for(message);
        let in_dialog = message.tag_of_to() == Some(&self.tag);
        let status = match method {
            Method::Ack => {
                if is_ours || in_dialog {
                    self.unacknowledged = None;
                }
                return;
            }
            Method::Invite if is_ours => return self.resend(out),
            // A retry implies the lost ACK. Its retransmission starts a new transaction.
            Method::Invite if self.termination.is_some() => {
                self.unacknowledged = None;
                return;
            }
            Method::Invite if in_dialog => 500,
            Method::Invite => 482,
            Method::Cancel if is_ours => 200,
            Method::Bye if in_dialog => 200,
            _ => 481,
        };
        out.push(reply(Composer::reply(message, status, &self.tag).bare(), back));
        if status == 200 {
            self.refuse(
                &Status::new(487),
                termination_of(TerminationKind::RemoteCancel, message),
                now,
                out,
            );
        }
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.unacknowledged.as_ref()?.deadline()
    }

    pub(crate) fn on_time(&mut self, now: Instant, out: &mut Vec<Output>) {
        match self.unacknowledged.as_mut().map(|sent| sent.on_time(&self.timers, now)) {
            Some(Due::Resend) => self.resend(out),
            Some(Due::GaveUp) => self.unacknowledged = None,
            Some(Due::Nothing) | None => {}
        }
    }

    /// What identifies late copies of the INVITE and its CANCEL.
    pub(super) fn finished(&self) -> FinishedInvite {
        FinishedInvite { key: SentReply::to(&self.request, Bytes::new()), tag: self.tag.clone() }
    }

    pub(crate) fn remains(&self) -> Remains {
        Remains::new(Vec::new(), None, Some(self.finished()))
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
        matches!(request.start(), Start::Request(Method::Invite | Method::Cancel))
            && self.key.is_for(request)
    }

    /// 200 for the CANCEL, which has no effect. The INVITE is absorbed (RFC 6026 §7.1).
    pub(in crate::sip::call) fn response(&self, request: &Message) -> Option<Bytes> {
        (request.cseq_method() == Method::Cancel)
            .then(|| Composer::reply(request, 200, &self.tag).bare())
    }
}

fn reply(bytes: Bytes, back: Target) -> Output {
    Output::Send(Sending { bytes, hop: Hop::Back(back), purpose: Purpose::Reply })
}
