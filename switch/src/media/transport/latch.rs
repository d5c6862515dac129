//! Symmetric RTP: chooses a leg's destination and accepted source.
//!
//! The SDP address may be wrong behind a NAT, so the peer's real source is learnt from its first
//! packet. Only addresses known from signalling are accepted, or an attacker could hijack a call by
//! sending first. A packet from the exact SDP address overrides a source learnt earlier from the
//! same gateway.

use std::net::{IpAddr, SocketAddr};

use crate::media::Latching;

/// Packets (one second's worth) from the peer's previous address that are ignored as still in
/// flight. A peer that sends more from there has not moved, whatever its SDP says.
const MAX_STALE_PACKETS: u8 = 50;

/// How long the latched source must be silent before another may take over: 200 ms.
const RELATCH_SAMPLES: u32 = 1_600;

/// One stream's destination and permitted source.
#[derive(Debug, Clone)]
pub(crate) struct Latch {
    destination: SocketAddr,
    latched: bool,
    allowed: Vec<IpAddr>,
    /// The address in the latest SDP.
    sdp_address: SocketAddr,
    /// The peer's address before it moved, and how many more packets from there to drop.
    previous: Option<(SocketAddr, u8)>,
    latching: Latching,
    /// When the peer's last packet arrived, in samples.
    last_packet_at: u32,
}

/// The classification of a packet's source.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Source {
    /// The latched peer.
    Peer,
    /// Possibly the peer. Call [`Latch::latch_to`] if the packet is valid.
    Candidate,
    /// The peer's previous address. The packet is stale.
    Previous,
    /// Any other source.
    Foreign,
}

impl Latch {
    /// Creates a latch that sends to the SDP address until the first packet arrives.
    pub(crate) fn new(sdp_address: SocketAddr, allowed: Vec<IpAddr>) -> Self {
        let latching = Latching::default();
        Self {
            destination: sdp_address,
            latched: false,
            allowed,
            sdp_address,
            previous: None,
            latching,
            last_packet_at: 0,
        }
    }

    /// Applies a trunk's exceptions.
    pub(crate) fn with_latching(self, latching: &Latching) -> Self {
        Self { latching: latching.clone(), ..self }
    }

    fn allows(&self, ip: IpAddr) -> bool {
        self.allowed.contains(&ip) || self.latching.ranges.iter().any(|range| range.contains(&ip))
    }

    /// Unlatches after a re-INVITE, so that the next valid packet from an allowed address decides.
    /// Until then, packets go to the new SDP address, or to the previous destination if the SDP
    /// address is unchanged.
    pub(crate) fn update(&mut self, sdp_address: SocketAddr, allowed: Vec<IpAddr>) {
        self.previous = None;
        self.allowed = allowed;
        if sdp_address != self.sdp_address || !self.allows(self.destination.ip()) {
            if self.latched && self.destination != sdp_address {
                self.previous = Some((self.destination, MAX_STALE_PACKETS));
            }
            self.destination = sdp_address;
        }
        self.sdp_address = sdp_address;
        self.latched = false;
    }

    pub(crate) fn destination(&self) -> SocketAddr {
        self.destination
    }

    /// Classifies a packet by its source and its arrival time, in samples.
    pub(crate) fn classify_at(&mut self, from: SocketAddr, arrived: u32) -> Source {
        let is_silent = arrived.wrapping_sub(self.last_packet_at) > RELATCH_SAMPLES;
        let source = match self.classify(from) {
            Source::Foreign if self.latching.relatch && is_silent && self.allows(from.ip()) => {
                Source::Candidate
            }
            source => source,
        };
        if matches!(source, Source::Peer | Source::Candidate) {
            self.last_packet_at = arrived;
        }
        source
    }

    fn classify(&mut self, from: SocketAddr) -> Source {
        if self.latched && from == self.destination {
            return Source::Peer;
        }
        if let Some((previous, stale_packets @ 1..)) = &mut self.previous
            && from == *previous
        {
            *stale_packets -= 1;
            return Source::Previous;
        }
        // The exact SDP address overrides an earlier source, such as a ringback server behind the
        // same gateway. This happens only once, because no other source overrides the SDP address.
        let may_take_over = !self.latched || from == self.sdp_address;
        if may_take_over && self.allows(from.ip()) { Source::Candidate } else { Source::Foreign }
    }

    /// Latches to this source. Unless relatching is on, only the SDP address can override it.
    pub(crate) fn latch_to(&mut self, from: SocketAddr) {
        self.destination = from;
        self.latched = true;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn addr(text: &str) -> SocketAddr {
        text.parse().unwrap_or_else(|_| panic!("invalid address: {text}"))
    }

    fn latch() -> Latch {
        Latch::new(addr("192.0.2.1:4000"), vec![addr("192.0.2.1:0").ip(), addr("192.0.2.9:0").ip()])
    }

    #[test]
    fn latches_to_the_first_allowed_source() {
        let mut latch = latch();
        assert_eq!(latch.destination(), addr("192.0.2.1:4000"));
        assert_eq!(latch.classify(addr("198.51.100.7:4000")), Source::Foreign);
        assert_eq!(latch.classify(addr("192.0.2.9:9999")), Source::Candidate);
        latch.latch_to(addr("192.0.2.9:9999"));
        assert_eq!(latch.destination(), addr("192.0.2.9:9999"));
        for (from, source) in [
            ("192.0.2.9:9999", Source::Peer),
            ("192.0.2.9:9998", Source::Foreign),
            ("192.0.2.9:4000", Source::Foreign),
            ("198.51.100.7:4000", Source::Foreign),
        ] {
            assert_eq!(latch.classify(addr(from)), source, "{from}");
        }
    }

    #[test]
    fn a_trunk_may_allow_further_ranges() {
        let ranges = vec!["198.51.100.0/24".parse().unwrap_or_default()];
        let mut latch = latch().with_latching(&Latching { ranges, relatch: false });
        assert_eq!(latch.classify_at(addr("203.0.113.5:4000"), 0), Source::Foreign);
        assert_eq!(latch.classify_at(addr("198.51.100.7:4000"), 0), Source::Candidate);
    }

    #[test]
    fn relatching_needs_the_setting_a_silent_peer_and_an_allowed_source() {
        for (relatch, from, arrived, source) in [
            (true, "192.0.2.9:7000", 11_601, Source::Candidate),
            (true, "192.0.2.9:7000", 10_160, Source::Foreign),
            (true, "198.51.100.7:7000", 11_601, Source::Foreign),
            (false, "192.0.2.9:7000", 11_601, Source::Foreign),
        ] {
            let mut latch = latch().with_latching(&Latching { relatch, ..Latching::default() });
            latch.latch_to(addr("192.0.2.9:9999"));
            assert_eq!(latch.classify_at(addr("192.0.2.9:9999"), 10_000), Source::Peer);
            assert_eq!(
                latch.classify_at(addr(from), arrived),
                source,
                "{relatch} {from} {arrived}"
            );
        }
    }

    #[test]
    fn the_sdp_address_takes_over_once() {
        for first in ["192.0.2.1:6000", "192.0.2.9:9999"] {
            let mut latch = latch();
            latch.latch_to(addr(first));
            assert_eq!(latch.classify(addr("192.0.2.1:4000")), Source::Candidate, "{first}");
            latch.latch_to(addr("192.0.2.1:4000"));
            assert_eq!(latch.destination(), addr("192.0.2.1:4000"));
            assert_eq!(latch.classify(addr(first)), Source::Foreign, "the latch never moves back");
        }
    }

    #[test]
    fn a_disallowed_address_never_takes_over() {
        let mut latch = Latch::new(addr("192.0.2.1:4000"), vec![addr("192.0.2.9:0").ip()]);
        assert_eq!(latch.classify(addr("192.0.2.1:4000")), Source::Foreign);
        latch.latch_to(addr("192.0.2.9:9999"));
        assert_eq!(latch.classify(addr("192.0.2.1:4000")), Source::Foreign);
    }

    #[test]
    fn the_same_sdp_again_keeps_sending_to_the_learnt_address() {
        let mut latch = latch();
        latch.latch_to(addr("192.0.2.9:9999"));
        latch.update(
            addr("192.0.2.1:4000"),
            vec![addr("192.0.2.1:0").ip(), addr("192.0.2.9:0").ip()],
        );
        assert_eq!(latch.destination(), addr("192.0.2.9:9999"));
        assert_eq!(latch.classify(addr("192.0.2.1:4000")), Source::Candidate);
        latch.latch_to(addr("192.0.2.1:4000"));
        assert_eq!(latch.classify(addr("192.0.2.9:9999")), Source::Foreign);
    }

    #[test]
    fn another_sdp_moves_the_destination_at_once() {
        let mut latch = latch();
        latch.latch_to(addr("192.0.2.9:9999"));
        latch.update(addr("203.0.113.5:6000"), vec![addr("203.0.113.5:0").ip()]);
        assert_eq!(latch.destination(), addr("203.0.113.5:6000"));
        assert_eq!(latch.classify(addr("192.0.2.9:9999")), Source::Previous);
        assert_eq!(latch.classify(addr("203.0.113.5:6000")), Source::Candidate);
    }

    #[test]
    fn old_address_is_accepted_again_only_after_the_stale_packet_limit() {
        let (old_address, new_address) = ("192.0.2.9:9999", "192.0.2.9:6000");
        let mut latch = latch();
        latch.latch_to(addr(old_address));
        latch.update(addr(new_address), vec![addr(new_address).ip()]);
        for _ in 0..MAX_STALE_PACKETS {
            assert_eq!(latch.classify(addr(old_address)), Source::Previous);
        }
        assert_eq!(latch.classify(addr(old_address)), Source::Candidate);
        latch.latch_to(addr(new_address));
        assert_eq!(latch.classify(addr(old_address)), Source::Foreign);
    }

    #[test]
    fn an_address_that_is_no_longer_allowed_is_dropped() {
        let mut latch = latch();
        latch.latch_to(addr("192.0.2.9:9999"));
        latch.update(addr("192.0.2.1:4000"), vec![addr("192.0.2.1:0").ip()]);
        assert_eq!(latch.destination(), addr("192.0.2.1:4000"));
    }
}
