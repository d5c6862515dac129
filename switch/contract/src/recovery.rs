use core::net::SocketAddr;

use crate::{Peer, Termination};

/// The dialog state (RFC 3261 §12) that another process needs to end an answered leg. It is stored
/// with the call on answer.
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
