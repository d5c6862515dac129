use core::net::IpAddr;
use std::fmt;
use std::sync::Arc;

/// A SIP transport.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Transport {
    Udp,
    Tcp,
    /// TLS over TCP (RFC 3261 §26.2.1). The peer's certificate is verified.
    Tls,
}

impl Transport {
    /// The value of the URI's `transport` parameter, lower case.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Udp => "udp",
            Self::Tcp => "tcp",
            Self::Tls => "tls",
        }
    }

    /// The port to use if neither the URI nor an SRV record has one (RFC 3261 §19.1.2).
    pub const fn default_port(self) -> u16 {
        match self {
            Self::Udp | Self::Tcp => 5060,
            Self::Tls => 5061,
        }
    }

    /// Whether the transport is reliable, so that no retransmissions are needed.
    pub const fn is_reliable(self) -> bool {
        !matches!(self, Self::Udp)
    }
}

/// The trunk settings that the engine needs to place a call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Peer {
    /// The trunk's name ([`crate::TrunkConfig::name`]), used in logs and to look up its registrar's
    /// service route.
    pub name: String,
    /// Host name or address, without port.
    pub host: String,
    /// The port, 1 to 65535. If `None`, the SRV records of `host` are tried in order, or the
    /// transport's default port if there are none (RFC 3263 §4.2). An IP address has no SRV
    /// records.
    pub port: Option<u16>,
    pub transport: Transport,
    /// Credentials for a 401 or 407. If `None`, a challenge ends the call.
    pub credentials: Option<Credentials>,
    /// The header that asserts the caller's number, in addition to From.
    pub identity: IdentityHeader,
    /// The host of the Request-URI, To and the registration. It is never resolved.
    pub domain: Option<String>,
    /// The domain of From and the identity header. Defaults to `domain`, then to our own address.
    pub from_domain: Option<String>,
    /// The From user. Defaults to the caller ID.
    pub from_user: Option<String>,
    /// Whether URIs carry `;user=phone`.
    pub user_phone: bool,
    /// Address ranges (address and prefix length) that may send media, besides the addresses of
    /// the SDP and of the trunk.
    pub media_from: Vec<(IpAddr, u8)>,
    /// Whether media follows a peer whose source address or port changes without a re-INVITE.
    pub relatch: bool,
    /// Whether media is encrypted.
    pub srtp: SrtpMode,
    /// The certificates to trust. Applies only to [`Transport::Tls`].
    pub trust: TlsTrust,
    pub session_timer: SessionTimer,
    pub reliable: ReliableProvisionals,
}

impl Peer {
    /// Creates a peer with default settings.
    pub fn new(name: impl Into<String>, host: impl Into<String>, transport: Transport) -> Self {
        Self {
            name: name.into(),
            host: host.into(),
            port: None,
            transport,
            credentials: None,
            identity: IdentityHeader::default(),
            domain: None,
            from_domain: None,
            from_user: None,
            user_phone: false,
            media_from: Vec::new(),
            relatch: false,
            srtp: SrtpMode::default(),
            trust: TlsTrust::default(),
            session_timer: SessionTimer::default(),
            reliable: ReliableProvisionals::default(),
        }
    }
}

/// Digest credentials (RFC 7616, RFC 8760).
#[derive(Clone, PartialEq, Eq)]
pub struct Credentials {
    pub username: String,
    /// Never printed.
    pub password: String,
}

impl fmt::Debug for Credentials {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Credentials({}, …)", self.username)
    }
}

/// The header that carries the caller's identity in addition to From.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum IdentityHeader {
    /// From only.
    None,
    /// `P-Asserted-Identity` (RFC 3325 §9.1).
    #[default]
    PAssertedIdentity,
    /// `Remote-Party-ID` (a draft that many gateways support).
    RemotePartyId,
}

/// The certificates trusted for a TLS trunk. The name must match [`Peer::host`] (RFC 5922 §7.2).
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub enum TlsTrust {
    /// The system's trust store.
    #[default]
    System,
    /// Only these certificate authorities, in PEM.
    Authorities(Arc<[u8]>),
    /// The certificate with this SHA-256 fingerprint, regardless of its contents.
    Pinned([u8; 32]),
}

/// Session timers (RFC 4028). A call that is not refreshed is ended, so that a call to a dead peer
/// does not last for hours.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SessionTimer {
    /// Not offered, but still accepted if the peer requests a timer and refreshes it.
    Off,
    Offered {
        /// The Session-Expires that we request; at least `min_s`.
        interval_s: u32,
        /// The shortest interval that we accept; at least 90 (§5).
        min_s: u32,
        /// The refresher that we request. If `None`, the peer chooses, and we refresh if it does
        /// not.
        refresher: Option<Refresher>,
    },
}

impl Default for SessionTimer {
    /// Half an hour, as §4 recommends.
    fn default() -> Self {
        Self::Offered { interval_s: 1_800, min_s: 90, refresher: None }
    }
}

/// The side that sends session refreshes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Refresher {
    Us,
    Peer,
}

/// Reliable provisional responses (RFC 3262).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub enum ReliableProvisionals {
    /// Not offered, for peers that handle it badly.
    Off,
    /// Offered: the peer may require a PRACK.
    #[default]
    Supported,
    /// Required of the peer.
    Required,
}

/// SRTP with keys in the SDP (SDES, RFC 4568).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub enum SrtpMode {
    /// Plain RTP only.
    #[default]
    Off,
    /// Offered over RTP/AVP, and used if the peer sends a key.
    Optional,
    /// Offered as RTP/SAVP. A call without a key is refused.
    Required,
}
