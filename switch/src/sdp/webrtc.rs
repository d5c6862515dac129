//! The ICE and DTLS attributes of a WebRTC description (RFC 8839, RFC 8842).
//!
//! We are ICE-lite and learn the browser's address from its checks, so its candidates are ignored.

use std::net::SocketAddr;

pub(super) const PROTOCOL: &str = "UDP/TLS/RTP/SAVPF";

/// One side's ICE credentials and certificate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct WebRtcKeys {
    pub ufrag: String,
    pub password: String,
    /// SHA-256 of the DTLS certificate.
    pub fingerprint: [u8; 32],
}

/// Our side of one dialog's transport.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct LocalWebRtc {
    pub keys: WebRtcKeys,
    pub candidate: SocketAddr,
    pub ssrc: u32,
}

/// The browser's side.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct RemoteWebRtc {
    pub keys: WebRtcKeys,
    /// The browser waits for us to start the DTLS handshake.
    pub is_passive: bool,
}

impl RemoteWebRtc {
    /// Parses a description that has one transport.
    pub(crate) fn parse(sdp: &str) -> Option<Self> {
        let values = |name: &'static str| {
            sdp.lines().rev().filter_map(move |line| Some(line.strip_prefix(name)?.trim()))
        };
        let credential =
            |name| values(name).find(|value| (4..=256).contains(&value.len())).map(str::to_owned);
        let (_, digits) = values("a=fingerprint:")
            .filter_map(|value| value.split_once(' '))
            .find(|(hash, _)| hash.eq_ignore_ascii_case("sha-256"))?;
        let fingerprint = hex::decode(digits.replace(':', "")).ok()?.try_into().ok()?;
        let keys = WebRtcKeys {
            ufrag: credential("a=ice-ufrag:")?,
            password: credential("a=ice-pwd:")?,
            fingerprint,
        };
        Some(Self { keys, is_passive: values("a=setup:").next() == Some("passive") })
    }
}

impl LocalWebRtc {
    /// Returns the attributes of the audio section.
    pub(super) fn attributes(&self, setup: &str) -> String {
        let Self { keys: WebRtcKeys { ufrag, password, fingerprint }, candidate, ssrc } = self;
        let fingerprint = fingerprint.map(|byte| format!("{byte:02X}")).join(":");
        let (ip, port) = (candidate.ip(), candidate.port());
        format!(
            "a=mid:0\r\na=rtcp-mux\r\na=ice-ufrag:{ufrag}\r\na=ice-pwd:{password}\r\n\
             a=fingerprint:sha-256 {fingerprint}\r\na=setup:{setup}\r\n\
             a=candidate:1 1 udp 2130706431 {ip} {port} typ host\r\na=end-of-candidates\r\n\
             a=msid:call audio\r\na=ssrc:{ssrc} cname:{ssrc:x}\r\n"
        )
    }
}
