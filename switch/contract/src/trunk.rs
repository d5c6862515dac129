use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::Peer;

/// How the engine registers with and probes a trunk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TrunkConfig {
    /// The trunk's unique name, returned with its events.
    pub name: Arc<str>,
    /// The same peer settings as for calls.
    pub peer: Peer,
    /// `None` if we do not register.
    pub register: Option<RegistrationPlan>,
    /// The interval between OPTIONS probes (RFC 3261 §11). `None` disables them.
    pub probe_interval: Option<Duration>,
    /// Further sources of inbound calls, as network address and prefix length.
    pub accept_from: Vec<(core::net::IpAddr, u8)>,
}

/// Registration settings for a trunk (RFC 3261 §10.2). The credentials come from its [`Peer`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RegistrationPlan {
    /// User part of the address of record, and of Contact.
    pub user: String,
    /// The requested expiry. The registrar may grant a different one.
    pub expires_s: u32,
}

/// A trunk's registration or probe event.
#[derive(Debug, Clone)]
pub struct TrunkEvent {
    /// The trunk's name.
    pub trunk: Arc<str>,
    /// When the engine observed the event.
    pub at: Instant,
    pub kind: TrunkEventKind,
}

#[derive(Debug, Clone, PartialEq)]
pub enum TrunkEventKind {
    /// The registrar accepted a registration or a refresh.
    Registered {
        /// The granted expiry.
        expires_s: u32,
    },
    /// A registration or refresh failed, and will be retried.
    NotRegistered {
        /// The final status, if any.
        sip_code: Option<u16>,
        /// The registrar's reason phrase, or the local error.
        text: String,
        /// The delay until the next attempt.
        retry_ms: u64,
    },
    /// An OPTIONS got a response other than 408 or 503 (RFC 3261 §11.2).
    Alive { sip_code: u16, round_trip_ms: f32 },
    /// An OPTIONS could not be sent, got no response, or got 408 or 503.
    ProbeFailed {
        /// The status, if any.
        sip_code: Option<u16>,
        /// A description of the failure.
        text: String,
        /// Consecutive failures, including this one.
        failures: u32,
    },
}
