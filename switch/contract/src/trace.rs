use core::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use crate::{ConversationHandle, LegId, Transport};

/// A leg's SIP message as sent or received, with secrets removed. Used for troubleshooting.
#[derive(Debug, Clone)]
pub struct SipTrace {
    pub owner: ConversationHandle,
    pub leg: LegId,
    /// The leg's dial attempt.
    pub attempt: u8,
    pub at: Instant,
    pub direction: TraceDirection,
    pub transport: Transport,
    pub local: SocketAddr,
    pub remote: SocketAddr,
    pub message: Arc<str>,
}

/// A trunk's SIP message that belongs to no call (REGISTER, OPTIONS and their responses), as sent
/// or received, with secrets removed.
#[derive(Debug, Clone)]
pub struct TrunkTrace {
    /// The trunk's name.
    pub trunk: Arc<str>,
    pub at: Instant,
    pub direction: TraceDirection,
    pub local: SocketAddr,
    pub remote: SocketAddr,
    pub message: Arc<str>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum TraceDirection {
    /// From us to the peer.
    Sent,
    /// From the peer to us.
    Received,
}
