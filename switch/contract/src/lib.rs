//! The interface between the platform and a call engine: plain types, no runtime, no I/O.
//!
//! The platform sends [`Command`]s to an [`Engine`] and receives [`Event`]s through an
//! [`EventSink`]. Nothing else is shared, so another engine only has to implement [`Engine`] and
//! honour the guarantees documented on each command and event.
//!
//! A *leg* is one party's call. The engine knows nothing of tenants, conversation rules or the
//! database. A [`ConversationHandle`] is an opaque number that it returns with every event.

mod codec;
mod command;
mod event;
mod incoming;
mod peer;
mod phone;
mod port;
mod prompt;
mod recording;
mod recovery;
mod tap;
mod termination;
mod trace;
mod trunk;

use std::fmt;
use std::sync::Arc;
use std::time::Instant;

pub use codec::{Codec, UnknownCodec};
pub use command::{
    Command, Dial, DtmfSource, HangUpReason, MAX_FORWARDS, Play, PlayId, PlayItem, PlayMode,
};
pub use event::{Event, EventKind, Media, MediaStats, PlayEnd};
pub use incoming::{
    Accept, Incoming, IncomingId, RequestKind, RouteDecision, Source, UnroutedRequest,
};
pub use peer::{
    Credentials, IdentityHeader, Peer, Refresher, ReliableProvisionals, SessionTimer, SrtpMode,
    TlsTrust, Transport,
};
pub use phone::{
    Binding, DialPhone, Lamp, NoLamp, PhoneCredential, PhoneId, WebSocket, WebSocketInput,
};
pub use port::PortReservation;
pub use prompt::{Prompt, SAMPLE_RATE_HZ};
pub use recording::{Recording, RecordingId};
pub use recovery::{
    DialogOrigin, DialogState, Orphan, OrphanOutcome, Resume, SdpState, SessionState,
};
pub use tap::{TAP_FRAME, Tap, TapTrack};
pub use termination::{Termination, TerminationKind};
pub use trace::{SipTrace, TraceDirection, TrunkTrace};
pub use trunk::{RegistrationPlan, TrunkConfig, TrunkEvent, TrunkEventKind};

/// Identifies a leg by the platform's call ID (`CA…`). The SIP Call-ID, From tag and Via branch are
/// derived from it, so a restarted engine can still send requests for the leg.
#[derive(Clone, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct LegId(Arc<str>);

impl LegId {
    /// Wraps the platform's call ID unchanged.
    pub fn new(call_id: impl Into<Arc<str>>) -> Self {
        Self(call_id.into())
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for LegId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl fmt::Display for LegId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// The platform's handle for a leg's owner (a conversation task). Opaque to the engine.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct ConversationHandle(pub u64);

/// A call engine.
pub trait Engine: Send + Sync + 'static {
    /// Queues a command and returns at once. Results arrive as events.
    ///
    /// # Errors
    /// [`Overloaded`] if the engine's queue is full. The command is not queued.
    fn send(&self, command: Command) -> Result<(), Overloaded>;

    /// Replaces the set of trunks to register and probe. Unchanged trunks continue undisturbed, and
    /// removed ones are unregistered. Calls are not affected.
    fn set_trunks(&self, trunks: Vec<TrunkConfig>);

    /// Reserves a port pair for a [`Dial`], provided that `spare_percent` of all pairs remain free.
    fn reserve_port(&self, _spare_percent: u32) -> Option<PortReservation> {
        Some(PortReservation::new(()))
    }

    /// Sets the time from which another node may have taken this node's calls. `None` means never.
    ///
    /// Once the deadline has passed and until it is moved, legs that were answered before it send
    /// no request: their hang-ups, refreshes and probes wait. Their audio continues, unless the
    /// process wakes from a pause after the deadline. They then send no media either, and ask the
    /// peer to retry a re-INVITE or UPDATE.
    fn set_fence(&self, _deadline: Option<Instant>) {}

    /// Refuses an INVITE with a status from 400 to 699.
    fn refuse(&self, _incoming: IncomingId, _code: u16) {}

    /// Handles a datagram that another node received, and replies directly to its source.
    fn inject(&self, _datagram: &[u8], _source: core::net::SocketAddr) {}

    /// Restores the UDP bindings that an earlier process reported.
    fn restore_bindings(&self, _phone: PhoneId, _bindings: Vec<Binding>) {}

    /// Removes the bindings that a phone registered with this [`PhoneCredential::id`].
    fn revoke_bindings(&self, _phone: &PhoneId, _credential: &str) {}

    /// Takes over a SIP WebSocket. Returns `None` if there is no capacity for it.
    fn open_websocket(&self, _socket: WebSocket) -> Option<Box<dyn WebSocketInput>> {
        None
    }
}

/// Receives an engine's events. Implementations must not block, because they are called from the
/// engine's signalling tasks and media threads.
pub trait EventSink: Send + Sync + 'static {
    /// Receives a leg event. Each leg's events arrive in order.
    fn deliver(&self, event: Event);

    /// Receives a trunk event. Each trunk's events arrive in order.
    fn trunk(&self, event: TrunkEvent);

    /// Whether to call [`EventSink::trace`] and [`EventSink::trunk_trace`].
    fn wants_trace(&self) -> bool {
        false
    }

    /// Receives a leg's SIP message. It is informational and may be dropped.
    fn trace(&self, _message: SipTrace) {}

    /// Receives a trunk's SIP message that belongs to no call. It may be dropped.
    fn trunk_trace(&self, _message: TrunkTrace) {}

    /// Receives an INVITE. If this returns false, the engine replies 503.
    fn incoming(&self, _call: Incoming) -> bool {
        false
    }

    /// Decides which node handles a request that belongs to no call here.
    fn route(&self, _request: &UnroutedRequest<'_>) -> RouteDecision {
        RouteDecision::Here
    }

    /// Whether an account has this SID. Distinguishes a phone from a carrier at a trunk's address.
    fn is_account(&self, _account: &str) -> bool {
        false
    }

    /// The credentials that a phone may use now; empty for an unknown phone.
    fn phone_credentials(&self, _phone: &PhoneId) -> Vec<PhoneCredential> {
        Vec::new()
    }

    /// Whether a SIP phone's new calls use SRTP.
    fn phone_srtp(&self, _phone: &PhoneId) -> SrtpMode {
        SrtpMode::Off
    }

    /// An agent's busy lamp. Called several times a second while a colleague watches it.
    ///
    /// # Errors
    /// [`NoLamp`] refuses or ends the subscriptions to this agent.
    fn lamp(&self, _agent: &PhoneId) -> Result<Lamp, NoLamp> {
        Err(NoLamp::Unknown)
    }

    /// Receives all of a phone's bindings when one is added, refreshed or removed. Called before
    /// the response to the REGISTER is sent.
    fn bindings(&self, _phone: &PhoneId, _bindings: Vec<Binding>) {}
}

/// The engine's command queue is full, because the platform gave this node too much work.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Overloaded;

impl fmt::Display for Overloaded {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the call engine's command queue is full")
    }
}

impl std::error::Error for Overloaded {}
