//! The engine's configuration and start-up errors.

use std::io;
use std::net::{IpAddr, SocketAddr};

use yunling_switch_contract::Transport;

use crate::media::MediaConfig;
pub use crate::sip::timers::Timers;

/// A socket to listen on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SipListen {
    pub transport: Transport,
    /// The address to bind. Port 0 picks a free port, and is only for tests: an earlier process's
    /// orphaned calls can be ended only from the same port.
    pub address: SocketAddr,
    /// The address in Via and Contact. Defaults to the bound address. Required if `address` is a
    /// wildcard or behind a static NAT. Port 0 means the bound port.
    pub advertised: Option<SocketAddr>,
}

/// Rate limits for each unknown source (an IPv4 address or an IPv6 /64), counting both datagrams
/// and stream messages. Peers of calls and trunks are exempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FloodLimits {
    /// Sustained messages per second; at least 1. A new connection counts as ten.
    pub per_source_per_s: u32,
    /// The maximum burst of messages; at least 1.
    pub burst: u32,
}

impl Default for FloodLimits {
    /// Far more than a monitoring probe needs, and far less than a scanner sends.
    fn default() -> Self {
        Self { per_source_per_s: 50, burst: 100 }
    }
}

/// Our TLS identity, for listeners and for carriers that request a client certificate.
#[derive(Clone)]
pub struct TlsIdentity {
    /// The certificate chain, in PEM.
    pub certificate: Vec<u8>,
    /// The private key, in PEM: PKCS #8, PKCS #1 or SEC1.
    pub key: Vec<u8>,
}

/// Settings for agents' phones.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct PhoneConfig {
    /// Challenge SIP phones with SHA-256 instead of MD5. WebPhones always get MD5.
    pub digest_sha256: bool,
    /// The ICE candidate's address. Defaults to the address that plain RTP announces.
    pub webrtc_address: Option<IpAddr>,
}

/// The engine's configuration.
#[derive(Clone)]
pub struct SwitchConfig {
    /// The SIP listeners. Outbound calls use the first one with the trunk's transport and address
    /// family.
    pub sip_listen: Vec<SipListen>,
    /// Required for TLS listeners, and for TLS trunks that request a client certificate.
    pub tls: Option<TlsIdentity>,
    /// Name servers for resolving trunks, instead of the system's.
    pub dns: Option<Vec<SocketAddr>>,
    pub flood: FloodLimits,
    pub rtp: MediaConfig,
    pub phones: PhoneConfig,
    /// The User-Agent header.
    pub user_agent: String,
    /// The key from which Call-IDs, tags and branches are derived. It is secret, and must survive a
    /// restart so that orphaned calls can be ended.
    pub id_key: [u8; 32],
    /// SIP timers.
    pub timers: Timers,
    /// The command queue's capacity; further commands get [`yunling_switch_contract::Overloaded`].
    /// 8,192 covers a few seconds on a busy node.
    pub command_queue: usize,
}

/// The reason why an engine failed to start. All are configuration errors, except that
/// [`StartError::Media`] also reports a lack of descriptors or threads.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    #[error("sip.listen is empty: expected at least one address such as udp:0.0.0.0:5060")]
    NoListener,
    #[error("sip.listen {}:{} cannot be bound: {source}", listen.transport.as_str(), listen.address)]
    Bind { listen: SipListen, source: io::Error },
    /// A wildcard address cannot be advertised to peers.
    #[error(
        "sip.listen {}:{} binds every address: expected an advertised address for Via and Contact",
        listen.transport.as_str(), listen.address
    )]
    NoAdvertisedAddress { listen: SipListen },
    /// A TLS listener has no certificate.
    #[error("sip.listen has a tls: address, and sip.tls names no certificate and key for it")]
    NoTlsIdentity,
    /// The certificate or its key cannot be used.
    #[error("{0}")]
    Tls(String),
    /// The media plane failed to start.
    #[error("{0}")]
    Media(String),
}
