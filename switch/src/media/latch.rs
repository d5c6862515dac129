//! Symmetric RTP: where a leg's packets go, and whose packets it takes.
//!
//! SDP tells an address that may be wrong behind a NAT, so the peer's real source is learnt from
//! its first packet; but only an address that signalling vouches for is believed, or anybody could
//! take a call over by sending first. A packet from exactly where SDP says is never in doubt, and
//! corrects what another one of the same gateway taught us.

use std::net::{IpAddr, SocketAddr};

use super::Latching;

/// Packets (one second's) from where the peer was before it moved that are still under way and must
/// not draw us back. A peer that goes on from there has not moved, whatever its SDP says.
const STRAGGLERS: u8 = 50;

/// How long the latched source must be silent before another may take over: 200 ms.
const RELATCH_SAMPLES: u32 = 1_600;

/// One stream's destination and permitted source.
#[derive(Debug, Clone)]
pub(super) struct Latch {
    destination: SocketAddr,
    latched: bool,
    allowed: Vec<IpAddr>,
    /// What SDP said last.
    told: SocketAddr,
    /// Where the peer was before it moved, and how many more packets from there are thrown away.
    left: Option<(SocketAddr, u8)>,
    latching: Latching,
    /// When the peer's last packet arrived, in samples.
    heard_at: u32,
}

/// Whose packet it is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Source {
    /// The peer's.
    Peer,
    /// Perhaps the peer's: [`Latch::hold`] it if the packet proves to be sound.
    Candidate,
    /// The peer's, from before it moved: no longer of use.
    Straggler,
    /// Somebody else's.
    Foreign,
}

impl Latch {
    /// Before the first packet: send to where SDP said.
    pub(super) fn new(told: SocketAddr, allowed: Vec<IpAddr>) -> Self {
        let latching = Latching::default();
        Self { destination: told, latched: false, allowed, told, left: None, latching, heard_at: 0 }
    }

    /// The same latch with a trunk's exceptions.
    pub(super) fn with(self, latching: &Latching) -> Self {
        Self { latching: latching.clone(), ..self }
    }

    fn allows(&self, ip: IpAddr) -> bool {
        self.allowed.contains(&ip) || self.latching.ranges.iter().any(|range| range.contains(&ip))
    }

    /// After a re-INVITE: the next sound packet from an allowed address decides anew. Until then
    /// packets go to the new address, or, if SDP says what it said before, to where they went.
    pub(super) fn renew(&mut self, told: SocketAddr, allowed: Vec<IpAddr>) {
        self.left = None;
        self.allowed = allowed;
        if told != self.told || !self.allows(self.destination.ip()) {
            if self.latched && self.destination != told {
                self.left = Some((self.destination, STRAGGLERS));
            }
            self.destination = told;
        }
        self.told = told;
        self.latched = false;
    }

    /// Where to send.
    pub(super) fn destination(&self) -> SocketAddr {
        self.destination
    }

    /// Judges a packet by its source and its time of arrival, in samples.
    pub(super) fn judge_at(&mut self, from: SocketAddr, arrived: u32) -> Source {
        let is_silent = arrived.wrapping_sub(self.heard_at) > RELATCH_SAMPLES;
        let source = match self.judge(from) {
            Source::Foreign if self.latching.relatch && is_silent && self.allows(from.ip()) => {
                Source::Candidate
            }
            source => source,
        };
        if matches!(source, Source::Peer | Source::Candidate) {
            self.heard_at = arrived;
        }
        source
    }

    fn judge(&mut self, from: SocketAddr) -> Source {
        if self.latched && from == self.destination {
            return Source::Peer;
        }
        if let Some((left, stragglers @ 1..)) = &mut self.left
            && from == *left
        {
            *stragglers -= 1;
            return Source::Straggler;
        }
        // Exactly where SDP says that the peer is: whatever was first, such as the last packets of
        // a ringback server behind the same gateway, gives way to it. Only once, because nobody
        // takes over from there.
        let may_take_over = !self.latched || from == self.told;
        if may_take_over && self.allows(from.ip()) { Source::Candidate } else { Source::Foreign }
    }

    /// From now on this is the peer, and nobody else but where SDP says that it is.
    pub(super) fn hold(&mut self, from: SocketAddr) {
        self.destination = from;
        self.latched = true;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(text: &str) -> SocketAddr {
        text.parse().unwrap_or_else(|_| panic!("{text} is an address"))
    }

    fn latch() -> Latch {
        Latch::new(at("192.0.2.1:4000"), vec![at("192.0.2.1:0").ip(), at("192.0.2.9:0").ip()])
    }

    #[test]
    fn the_first_allowed_source_is_held() {
        let mut latch = latch();
        assert_eq!(latch.destination(), at("192.0.2.1:4000"));
        assert_eq!(latch.judge(at("198.51.100.7:4000")), Source::Foreign);
        assert_eq!(latch.judge(at("192.0.2.9:9999")), Source::Candidate);
        latch.hold(at("192.0.2.9:9999"));
        assert_eq!(latch.destination(), at("192.0.2.9:9999"));
        for (from, source) in [
            ("192.0.2.9:9999", Source::Peer),
            ("192.0.2.9:9998", Source::Foreign),
            ("192.0.2.9:4000", Source::Foreign),
            ("198.51.100.7:4000", Source::Foreign),
        ] {
            assert_eq!(latch.judge(at(from)), source, "{from}");
        }
    }

    #[test]
    fn a_trunk_may_allow_further_ranges() {
        let ranges = vec!["198.51.100.0/24".parse().unwrap_or_default()];
        let mut latch = latch().with(&Latching { ranges, relatch: false });
        assert_eq!(latch.judge_at(at("203.0.113.5:4000"), 0), Source::Foreign);
        assert_eq!(latch.judge_at(at("198.51.100.7:4000"), 0), Source::Candidate);
    }

    #[test]
    fn relatching_needs_the_setting_a_silent_peer_and_an_allowed_source() {
        for (relatch, from, arrived, source) in [
            (true, "192.0.2.9:7000", 11_601, Source::Candidate),
            (true, "192.0.2.9:7000", 10_160, Source::Foreign),
            (true, "198.51.100.7:7000", 11_601, Source::Foreign),
            (false, "192.0.2.9:7000", 11_601, Source::Foreign),
        ] {
            let mut latch = latch().with(&Latching { relatch, ..Latching::default() });
            latch.hold(at("192.0.2.9:9999"));
            assert_eq!(latch.judge_at(at("192.0.2.9:9999"), 10_000), Source::Peer);
            assert_eq!(latch.judge_at(at(from), arrived), source, "{relatch} {from} {arrived}");
        }
    }

    #[test]
    fn where_sdp_says_the_peer_is_takes_over_once() {
        for first in ["192.0.2.1:6000", "192.0.2.9:9999"] {
            let mut latch = latch();
            latch.hold(at(first));
            assert_eq!(latch.judge(at("192.0.2.1:4000")), Source::Candidate, "{first}");
            latch.hold(at("192.0.2.1:4000"));
            assert_eq!(latch.destination(), at("192.0.2.1:4000"));
            assert_eq!(latch.judge(at(first)), Source::Foreign, "there and not back");
        }
    }

    #[test]
    fn an_address_that_nobody_vouches_for_never_takes_over() {
        let mut latch = Latch::new(at("192.0.2.1:4000"), vec![at("192.0.2.9:0").ip()]);
        assert_eq!(latch.judge(at("192.0.2.1:4000")), Source::Foreign);
        latch.hold(at("192.0.2.9:9999"));
        assert_eq!(latch.judge(at("192.0.2.1:4000")), Source::Foreign);
    }

    #[test]
    fn the_same_sdp_again_keeps_sending_to_the_learnt_address() {
        let mut latch = latch();
        latch.hold(at("192.0.2.9:9999"));
        latch.renew(at("192.0.2.1:4000"), vec![at("192.0.2.1:0").ip(), at("192.0.2.9:0").ip()]);
        assert_eq!(latch.destination(), at("192.0.2.9:9999"));
        assert_eq!(latch.judge(at("192.0.2.1:4000")), Source::Candidate);
        latch.hold(at("192.0.2.1:4000"));
        assert_eq!(latch.judge(at("192.0.2.9:9999")), Source::Foreign);
    }

    #[test]
    fn another_sdp_moves_the_destination_at_once() {
        let mut latch = latch();
        latch.hold(at("192.0.2.9:9999"));
        latch.renew(at("203.0.113.5:6000"), vec![at("203.0.113.5:0").ip()]);
        assert_eq!(latch.destination(), at("203.0.113.5:6000"));
        assert_eq!(latch.judge(at("192.0.2.9:9999")), Source::Straggler);
        assert_eq!(latch.judge(at("203.0.113.5:6000")), Source::Candidate);
    }

    #[test]
    fn stragglers_do_not_draw_us_back_but_a_peer_that_stays_does() {
        let (before, now) = ("192.0.2.9:9999", "192.0.2.9:6000");
        let mut latch = latch();
        latch.hold(at(before));
        latch.renew(at(now), vec![at(now).ip()]);
        for _ in 0..STRAGGLERS {
            assert_eq!(latch.judge(at(before)), Source::Straggler);
        }
        assert_eq!(latch.judge(at(before)), Source::Candidate);
        latch.hold(at(now));
        assert_eq!(latch.judge(at(before)), Source::Foreign);
    }

    #[test]
    fn an_address_that_is_no_longer_allowed_is_left() {
        let mut latch = latch();
        latch.hold(at("192.0.2.9:9999"));
        latch.renew(at("192.0.2.1:4000"), vec![at("192.0.2.1:0").ip()]);
        assert_eq!(latch.destination(), at("192.0.2.1:4000"));
    }
}
