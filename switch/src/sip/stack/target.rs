//! The destination of a SIP message.

use std::net::SocketAddr;

use yunling_switch_contract::Transport;

use super::Message;
use crate::sip::fields::Via;

/// A remote address, its transport, and our socket for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Target {
    pub transport: Transport,
    pub address: SocketAddr,
    /// The index of our socket. Values after the last socket identify a trunk that is reached over
    /// TLS, which uses none of them ([`super::tls`]).
    pub listener: usize,
}

impl Target {
    /// WebSockets are numbered from here in [`Target::listener`]. Their transport is TCP.
    pub(super) const FIRST_WEBSOCKET: usize = usize::MAX / 2;

    pub(crate) fn is_websocket(&self) -> bool {
        self.listener >= Self::FIRST_WEBSOCKET
    }

    /// Whether the transport is reliable, so that nothing is retransmitted over it.
    pub(crate) fn is_reliable(&self) -> bool {
        self.transport.is_reliable()
    }

    /// Returns the destination of the response to a message (RFC 3261 §18.2.2, RFC 3581 §4). That
    /// is the same stream or, for UDP, the source address with Via's port, or with the source port
    /// if `rport` is set.
    pub(super) fn for_response(
        message: &Message,
        transport: Transport,
        source: SocketAddr,
        listener: usize,
    ) -> Self {
        let mut address = source;
        if transport == Transport::Udp
            && let Some(via) = message.header("Via").and_then(Via::parse)
            && !via.wants_source_port()
        {
            address.set_port(via.port.unwrap_or(5060));
        }
        Self { transport, address, listener }
    }
}
