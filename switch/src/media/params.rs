use std::net::{IpAddr, SocketAddr};

use ipnet::IpNet;
use yunling_switch_contract::{Codec, SAMPLE_RATE_HZ};

use crate::sdp::SrtpKeys;

/// The stage of a leg's call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Phase {
    /// A provisional response carried SDP. The peer can be heard, but hears no other leg yet.
    Early,
    /// Media flows both ways.
    Answered,
}

/// A trunk's exceptions to strict latching.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Latching {
    /// Further addresses that the peer may send from.
    pub(crate) ranges: Vec<IpNet>,
    /// Another allowed source takes over once the latched one is silent.
    pub(crate) relatch: bool,
}

/// A leg's media parameters, as negotiated by offer and answer (RFC 3264).
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct MediaParams {
    pub(crate) phase: Phase,
    /// Where RTP goes until the peer's real source is known.
    pub(crate) remote: SocketAddr,
    /// Where RTCP goes until its real source is known (RFC 3605, or the port above `remote`).
    pub(crate) remote_rtcp: SocketAddr,
    /// The codec that we send. Either G.711 law is accepted from the peer.
    pub(crate) codec: Codec,
    /// The codec's payload type, if the peer uses one other than the static type.
    pub(crate) dynamic_type: Option<u8>,
    /// The payload type of telephone-event in packets to us (RFC 4733), if it was negotiated.
    pub(crate) telephone_event: Option<u8>,
    /// A second payload type accepted as telephone-event: the one that we offered, if the peer
    /// answered with another or none. RFC 3264 §5.1 requires the peer to send ours, but many send
    /// their own.
    pub(crate) alt_telephone_event: Option<u8>,
    /// The duration of each packet that we send. It is rounded down to a multiple of 10 and clamped
    /// to 10–60 ms.
    pub(crate) ptime_ms: u8,
    /// Whether the peer accepts our media (is not holding the call).
    pub(crate) send: bool,
    /// Whether we accept the peer's media.
    pub(crate) receive: bool,
    /// The peer's allowed source addresses, from its SDP and its signalling.
    pub(crate) allowed_sources: Vec<IpAddr>,
    pub(crate) latching: Latching,
    pub(crate) srtp: Option<SrtpKeys>,
}

impl MediaParams {
    /// The payload type of the audio that we send.
    pub(super) fn audio_type(&self) -> u8 {
        self.dynamic_type.unwrap_or(self.codec.payload_type())
    }

    /// [`Self::ptime_ms`] rounded to a frame length that the wheel supports.
    pub(super) fn frame_ms(&self) -> u8 {
        (self.ptime_ms / 10 * 10).clamp(10, 60)
    }

    /// The samples in each audio packet that we send.
    pub(super) fn frame_samples(&self) -> usize {
        usize::from(self.frame_ms()) * SAMPLE_RATE_HZ as usize / 1_000
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use super::*;

    #[test]
    fn odd_packet_times_are_rounded_down() {
        let params = |ptime_ms| MediaParams {
            phase: Phase::Answered,
            remote: (Ipv4Addr::LOCALHOST, 4000).into(),
            remote_rtcp: (Ipv4Addr::LOCALHOST, 4001).into(),
            codec: Codec::Pcma,
            telephone_event: None,
            alt_telephone_event: None,
            ptime_ms,
            send: true,
            receive: true,
            allowed_sources: Vec::new(),
            dynamic_type: None,
            latching: Latching::default(),
            srtp: None,
        };
        for (requested, expected) in [
            (0, 10),
            (5, 10),
            (10, 10),
            (20, 20),
            (25, 20),
            (30, 30),
            (60, 60),
            (100, 60),
            (255, 60),
        ] {
            assert_eq!(params(requested).frame_ms(), expected, "ptime {requested}");
        }
    }
}
