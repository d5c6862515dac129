//! Agents' SIP phones and WebPhones.

use std::net::IpAddr;

use serde::Deserialize;

use crate::secrets::Plain;

/// The `phones` section.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Phones {
    /// Whether to challenge SIP phones with SHA-256 instead of MD5.
    pub digest_sha256: bool,
    /// The address in ICE candidates. Default: the one that plain RTP announces.
    #[serde(deserialize_with = "super::address::some_ip_address")]
    pub webrtc_address: Option<IpAddr>,
    /// STUN and TURN servers for browsers.
    pub ice_servers: Vec<IceServer>,
}

/// A server as `RTCPeerConnection` takes it. Signed-in agents receive its credential.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct IceServer {
    /// Its `stun:`, `turn:` or `turns:` URLs.
    pub urls: Vec<String>,
    /// The TURN user.
    pub username: Option<String>,
    /// The TURN password.
    pub credential: Option<Plain>,
}
