//! Calls that a trunk or a phone places to us.

use core::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use crate::{Codec, ConversationHandle, DialogState, LegId, Peer, PhoneId};

/// Identifies an INVITE until the platform accepts or refuses it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct IncomingId(pub u64);

/// A valid INVITE from a known source. It has been answered with 100.
///
/// The platform replies with [`crate::Command::Accept`] or [`crate::Engine::refuse`]. Without a
/// reply in 10 s, the engine sends 503.
#[derive(Debug, Clone)]
pub struct Incoming {
    pub id: IncomingId,
    /// When the INVITE arrived.
    pub at: Instant,
    pub source: Source,
    /// The Request-URI user, unescaped and without parameters. If the INVITE replaces the dialog of
    /// a [`crate::Lamp::Ringing`], it is that lamp's pickup number instead.
    pub request_user: String,
    /// The To user.
    pub to_user: String,
    /// The From user.
    pub from_user: String,
    /// The P-Asserted-Identity user.
    pub asserted_user: Option<String>,
    /// The Remote-Party-ID user.
    pub remote_party_user: Option<String>,
    /// Whether the caller asked for the number to be withheld.
    pub is_private: bool,
    /// The INVITE's Max-Forwards, from 1 to [`crate::MAX_FORWARDS`].
    pub max_forwards: u8,
    /// The dialog that an answer will confirm. The platform stores it before it answers.
    pub dialog: DialogState,
}

/// The authenticated sender of an INVITE.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Source {
    /// The trunks at the source IP and port, or else all that accept the IP. Never empty.
    Trunks(Vec<Arc<str>>),
    /// A phone that passed the digest challenge.
    Phone(PhoneId),
}

/// A request that belongs to no call of this engine, and may be meant for another node.
pub struct UnroutedRequest<'a> {
    pub call_id: &'a str,
    pub source: SocketAddr,
    pub purpose: RequestKind,
    /// Serialises the request as a datagram. `None` if it came on a connection, which cannot be
    /// handed over.
    pub datagram: Option<&'a dyn Fn() -> Vec<u8>>,
}

/// The kind of an [`UnroutedRequest`]. A phone is not authenticated yet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RequestKind {
    /// A phone's REGISTER.
    Register(PhoneId),
    /// A phone's SUBSCRIBE.
    Subscribe(PhoneId),
    /// A phone's INVITE.
    PhoneCall(PhoneId),
    /// A trunk's INVITE.
    TrunkCall {
        /// As in [`Source::Trunks`].
        trunks: Vec<Arc<str>>,
        /// The Request-URI user and the To user.
        users: [String; 2],
    },
    /// Any other request, such as a CANCEL or an ACK.
    FollowUp,
}

/// The routing decision for an [`UnroutedRequest`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RouteDecision {
    /// This engine handles it.
    Here,
    /// Another node's engine handles it, through [`crate::Engine::inject`].
    Forwarded,
    /// It belongs to another node, which the sender must try itself. This engine replies 503.
    Refused,
}

/// Turns an [`Incoming`] INVITE into a leg.
#[derive(Debug, Clone)]
pub struct Accept {
    pub incoming: IncomingId,
    /// The new leg.
    pub leg: LegId,
    /// Returned with every event of the leg.
    pub owner: ConversationHandle,
    /// The trunk; absent for a phone.
    pub peer: Option<Peer>,
    /// The allowed codecs, best first.
    pub codecs: Vec<Codec>,
}
