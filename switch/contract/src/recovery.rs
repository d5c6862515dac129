use core::net::{IpAddr, SocketAddr};

use crate::{Codec, ConversationHandle, LegId, Peer, Termination, Transport};

/// The dialog state (RFC 3261 §12) that another process needs to end or resume an answered leg. It
/// is stored with the call on answer.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct DialogState {
    pub call_id: String,
    /// From tag.
    pub local_tag: String,
    /// To tag.
    pub remote_tag: String,
    /// URI of From, without tag.
    pub local_uri: String,
    /// URI of To, without tag.
    pub remote_uri: String,
    /// The peer's Contact, to which requests are sent.
    pub remote_target: String,
    /// Route set, in the order in which a request lists it.
    pub routes: Vec<String>,
    /// The last CSeq that we used.
    pub local_cseq: u32,
    /// Set for inbound calls and for calls with a phone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub origin: Option<DialogOrigin>,
    /// Set for answered trunk calls, unless an older release stored them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub session: Option<Box<SessionState>>,
}

/// What a re-INVITE from another process needs besides the dialog's identifiers.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct SessionState {
    /// When the engine reported this state, since the Unix epoch.
    pub reported_at_ms: u64,
    /// The dialog's transport. An inbound call need not use that of its trunk.
    pub transport: Transport,
    /// The trunk's server that has the call.
    pub server: SocketAddr,
    /// Requests also go to `server`, because the peer's Contact or route may be unreachable.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub copies_to_server: bool,
    /// The CSeq of a resuming re-INVITE whose 2xx may still need an ACK.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pending_cseq: Option<u32>,
    pub sdp: SdpState,
}

/// Our last session description.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct SdpState {
    /// The address in `o=`, which is part of the session's name.
    pub origin: IpAddr,
    pub version: u32,
    /// The media sections, without their direction and SRTP key.
    pub media: String,
}

/// An answered trunk call to take over from another process.
#[derive(Debug, Clone)]
pub struct Resume {
    pub leg: LegId,
    /// Returned with every event of the leg.
    pub owner: ConversationHandle,
    /// The trunk.
    pub peer: Peer,
    /// The state that was stored last.
    pub dialog: DialogState,
    /// The allowed codecs, best first.
    pub codecs: Vec<Codec>,
}

/// The address that a dialog's peer sent its messages from.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct DialogOrigin {
    /// The peer's UDP address. Absent for a connection, which does not survive a restart.
    pub udp: Option<SocketAddr>,
    /// The CSeq and Via headers of the peer's INVITE, if it may still need a final response.
    pub invite: Option<(u32, Vec<String>)>,
}

/// A leg left by an earlier process.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Orphan {
    /// An INVITE may have been sent, but no answer was stored. It is cancelled; if a 200 arrives,
    /// it is acknowledged and ended with BYE.
    Invited { peer: Peer, attempt: u8, to: String, from: String },
    /// An answered call. It is ended with BYE.
    Answered { peer: Peer, dialog: DialogState },
    /// A call with a SIP phone. It is ended with BYE if the phone is still reachable.
    Phone { dialog: DialogState },
}

/// The result of ending an orphaned leg.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum OrphanOutcome {
    /// The call had not been answered (487, or another final failure).
    NeverAnswered(Termination),
    /// The call had been answered, and has now been ended.
    Ended(Termination),
    /// The peer replied 481 or did not reply. The call has ended, but the outcome is unknown.
    Unknown(Termination),
}
