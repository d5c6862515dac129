//! Agents' phones: SIP phones, and WebPhones on a WebSocket.

use core::net::SocketAddr;
use std::sync::Arc;

use crate::{ConversationHandle, LegId};

/// A phone's SIP identity: `user@account`, or `user.account` in any domain.
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct PhoneId {
    /// The account's SID. Opaque to the engine.
    pub account: Arc<str>,
    /// The agent's number.
    pub user: Arc<str>,
}

/// A password that a phone may use.
#[derive(Clone)]
pub struct PhoneCredential {
    /// Identifies the credential in bindings, so that they can be revoked. Opaque to the engine,
    /// and not secret.
    pub id: String,
    /// The digest password.
    pub password: String,
}

/// One registered contact of a phone.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Binding {
    /// The Contact URI.
    pub contact: String,
    /// Where the REGISTER came from, and where requests go.
    pub source: SocketAddr,
    /// `udp`, `tcp`, `tls` or `ws`.
    pub transport: String,
    /// [`WebSocket::page`], for a WebPhone.
    pub page: Option<String>,
    /// The User-Agent header, at most 128 characters.
    pub user_agent: String,
    /// Seconds until the binding expires.
    pub expires_s: u32,
    /// The [`PhoneCredential::id`] of its last REGISTER. Empty if schema 32 or older stored it.
    #[serde(default)]
    pub credential: String,
    /// False from an unanswered INVITE or keep-alive until the address is heard from again. Such a
    /// binding is not called.
    #[serde(default = "reachable")]
    pub is_reachable: bool,
}

const fn reachable() -> bool {
    true
}

/// A call to a registered phone.
#[derive(Debug, Clone)]
pub struct DialPhone {
    pub leg: LegId,
    /// Returned with every event of the leg.
    pub owner: ConversationHandle,
    pub phone: PhoneId,
    /// The WebPhone's page. `None` calls the reachable SIP phones, newest first.
    pub page: Option<String>,
    /// The From user; empty for an anonymous caller.
    pub from: String,
    /// Text that the phone shows before the number, such as a queue's name. Cut to 32 characters.
    pub label: Option<String>,
    /// Whether to send `Call-Info: <…>;answer-after=0`.
    pub auto_answer: bool,
    /// As [`crate::Dial::max_forwards`].
    pub max_forwards: u8,
}

/// What an agent's busy lamp shows on colleagues' phones.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Lamp {
    Idle,
    Ringing {
        /// The number that a colleague dials to take the call.
        pickup: String,
    },
    Busy,
}

/// Why an agent cannot be watched.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NoLamp {
    /// There is no such agent.
    Unknown,
    /// This node does not have the agent's state. The phone should subscribe again.
    Unavailable,
}

/// A SIP WebSocket (RFC 7118) that the HTTP server has accepted.
pub struct WebSocket {
    /// The client's address.
    pub remote: SocketAddr,
    /// The only identity that may be used on this socket.
    pub phone: PhoneId,
    /// Distinguishes an agent's browser pages.
    pub page: String,
    /// Sends one message without blocking. Returns false if the socket is closed or full.
    pub send: Box<dyn Fn(String) -> bool + Send + Sync>,
}

/// The engine's end of a [`WebSocket`]. Dropping it reports that the socket has closed.
pub trait WebSocketInput: Send + Sync {
    /// Passes one message to the engine without blocking. Returns false if the socket should be
    /// closed.
    fn receive(&self, message: &[u8]) -> bool;
}
