//! The ACKs and responses of an ended call, stored in case the peer retransmits (RFC 3261 §17.1.1.2
//! timer D, §17.2.2 timer J, RFC 6026 timer M).

use bytes::Bytes;

use super::{FinishedInvite, Hop, Message, StartLine};
use crate::sip::compose::retry_later;
use crate::sip::stack::Method;

#[derive(Debug, Clone)]
pub(crate) struct SentAck {
    pub cseq: u32,
    pub to_tag: String,
    pub bytes: Bytes,
    pub hop: Hop,
}

impl SentAck {
    /// Whether this ACK is for the final response with this CSeq and To tag.
    pub(super) fn is_for(&self, cseq: u32, to_tag: &str) -> bool {
        self.cseq == cseq && self.to_tag == to_tag
    }
}

/// Our last response to a request from the peer.
#[derive(Debug, Clone)]
pub(crate) struct SentReply {
    pub cseq: u32,
    pub branch: String,
    pub bytes: Bytes,
}

impl SentReply {
    pub(super) fn new(request: &Message, bytes: Bytes) -> Self {
        Self {
            cseq: request.cseq(),
            branch: request.branch().unwrap_or_default().to_owned(),
            bytes,
        }
    }

    /// Whether the request is a retransmission of the one that got this response.
    pub(super) fn is_for(&self, request: &Message) -> bool {
        self.cseq == request.cseq() && request.branch().unwrap_or_default() == self.branch
    }
}

/// The messages that an ended call may have to resend.
#[derive(Debug, Clone, Default)]
pub(crate) struct RetransmitCache {
    acks: Vec<SentAck>,
    last_reply: Option<SentReply>,
    inbound_invite: Option<FinishedInvite>,
    /// The call continues on another node, so a 481 would end it.
    has_moved: bool,
}

/// The reaction to a message that arrives after the call has ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum LateAction {
    /// Resend these bytes to this hop.
    Resend(Bytes, Hop),
    /// Resend these bytes to the message's source.
    ResendToSource(Bytes),
    /// The message is a new request for the ended call.
    NoSuchCall,
    Ignore,
}

impl RetransmitCache {
    pub(super) fn new(
        acks: Vec<SentAck>,
        last_reply: Option<SentReply>,
        inbound_invite: Option<FinishedInvite>,
    ) -> Self {
        Self { acks, last_reply, inbound_invite, has_moved: false }
    }

    /// The cache of a call that another node has taken.
    pub(crate) fn moved() -> Self {
        Self { has_moved: true, ..Self::default() }
    }

    pub(crate) fn on_message(&self, message: &Message) -> LateAction {
        if let Some(invite) = self.inbound_invite.as_ref().filter(|invite| invite.owns(message)) {
            return invite.response(message).map_or(LateAction::Ignore, LateAction::ResendToSource);
        }
        match message.start_line() {
            StartLine::Response { status, .. } if *status >= 200 => {
                let to_tag = message.to_tag().unwrap_or_default();
                let is_invite = message.cseq_method() == Method::Invite;
                let ack = self.acks.iter().find(|ack| ack.is_for(message.cseq(), to_tag));
                match ack.filter(|_| is_invite) {
                    Some(ack) => LateAction::Resend(ack.bytes.clone(), ack.hop.clone()),
                    None => LateAction::Ignore,
                }
            }
            StartLine::Response { .. } | StartLine::Request(Method::Ack) => LateAction::Ignore,
            StartLine::Request(method) if self.has_moved && *method != Method::Bye => {
                retry_later(message).map_or(LateAction::Ignore, LateAction::ResendToSource)
            }
            StartLine::Request(_) => match &self.last_reply {
                Some(reply) if reply.is_for(message) => {
                    LateAction::ResendToSource(reply.bytes.clone())
                }
                _ => LateAction::NoSuchCall,
            },
        }
    }
}
