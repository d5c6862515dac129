//! A leg's RTCP session: sends periodic reports and processes the peer's.

use std::time::{Duration, Instant};

use super::cname::cname;
use super::peer_stats::PeerStats;
use super::reception::Reception;
use super::rtcp::{self, SenderInfo, SinceSenderReport};
use super::sender::Sender;
use super::wall_clock;
use crate::media::MediaParams;
use crate::media::shard::meter::Meter;
use crate::media::transport::latch::{Latch, Source};
use crate::media::transport::socket::{Datagram, LegSockets, Port};
use crate::random::FastRng;

/// The mean report interval (RFC 3550 §6.2). Each interval is randomised from 0.5 to 1.5 times
/// this, and the first is halved (§6.3.1).
const INTERVAL_MS: u64 = 5_000;

/// Seconds from the NTP epoch (1900) to the Unix epoch.
const NTP_OFFSET_S: u64 = 2_208_988_800;

/// The RTCP side of a connected leg.
pub(crate) struct RtcpSession {
    latch: Latch,
    cname: [u8; rtcp::CNAME_LEN],
    rng: FastRng,
    due: Instant,
    /// The peer's last sender report, and when it arrived.
    sender_report: Option<(u32, Instant)>,
    peer_stats: PeerStats,
    received: u64,
    foreign: u64,
}

impl RtcpSession {
    pub(crate) fn new(params: &MediaParams, seed: u64, now: Instant) -> Self {
        let mut rng = FastRng::new(seed);
        let first_ms = INTERVAL_MS / 4 + rng.below(INTERVAL_MS / 2);
        Self {
            latch: Latch::new(params.remote_rtcp, params.allowed_sources.clone())
                .with_latching(&params.latching),
            cname: cname(),
            rng,
            due: now + Duration::from_millis(first_ms),
            sender_report: None,
            peer_stats: PeerStats::default(),
            received: 0,
            foreign: 0,
        }
    }

    /// Applies new parameters after a re-INVITE.
    pub(crate) fn update(&mut self, params: &MediaParams) {
        self.latch.update(params.remote_rtcp, params.allowed_sources.clone());
    }

    pub(crate) fn is_due(&self, now: Instant) -> bool {
        now >= self.due
    }

    /// Sends a report and schedules the next.
    pub(crate) fn send(
        &mut self,
        sockets: &mut LegSockets,
        sender: &Sender,
        reception: &mut Reception,
        now: Instant,
        bye: bool,
    ) {
        let info = sender.timestamp_at(now).map(|timestamp| SenderInfo {
            ntp: ntp_now(),
            timestamp,
            // Both wrap (RFC 3550 §6.4.1).
            packets: sender.packets() as u32,
            bytes: sender.bytes() as u32,
        });
        let since =
            self.sender_report.map_or_else(SinceSenderReport::default, |(last, arrived_at)| {
                let delay =
                    now.saturating_duration_since(arrived_at).as_micros() * 65_536 / 1_000_000;
                SinceSenderReport {
                    last_report: last,
                    delay: u32::try_from(delay).unwrap_or(u32::MAX),
                }
            });
        let report = rtcp::Report {
            ssrc: sender.ssrc(),
            sender: info,
            block: reception.report().map(|block| (block, since)),
            cname: &self.cname,
            bye,
        };
        let mut buffer = [0; rtcp::MAX_LEN];
        let length = rtcp::build(&report, &mut buffer);
        // A lost report is harmless, because the next replaces it.
        sockets.send(Port::Rtcp, &buffer[..length], self.latch.destination());
        let wait_ms = INTERVAL_MS / 2 + self.rng.below(INTERVAL_MS);
        self.due = now + Duration::from_millis(wait_ms);
    }

    /// Handles a datagram from the RTCP port.
    pub(crate) fn on_datagram(
        &mut self,
        datagram: Datagram<'_>,
        sender: &Sender,
        meter: &mut Meter,
    ) {
        let source = self.latch.classify_at(datagram.from, datagram.arrived);
        match source {
            Source::Peer | Source::Candidate => {}
            Source::Previous => return,
            Source::Foreign => {
                self.foreign += 1;
                meter.count_foreign();
                return;
            }
        }
        let Some(report) = rtcp::parse(datagram.bytes, sender.ssrc()) else { return };
        if source == Source::Candidate {
            self.latch.latch_to(datagram.from);
        }
        self.received += 1;
        if let Some(sender_report) = report.sender_report {
            self.sender_report = Some((sender_report, Instant::now()));
        }
        if let Some(block) = report.our_stream {
            let now = (ntp_now() >> 16) as u32;
            self.peer_stats.update(&block, now, sender.packets(), sender.first_sequence());
        }
    }

    /// The peer's latest statistics on our stream.
    pub(crate) fn peer_stats(&self) -> PeerStats {
        self.peer_stats
    }

    /// The number of packets from the peer.
    pub(crate) fn received(&self) -> u64 {
        self.received
    }

    /// The number of packets from other sources.
    pub(crate) fn foreign(&self) -> u64 {
        self.foreign
    }
}

/// The wall clock as an NTP time, 32.32 bits (RFC 3550 §4).
fn ntp_now() -> u64 {
    let now = wall_clock::since_epoch();
    let fraction = (u64::from(now.subsec_nanos()) << 32) / 1_000_000_000;
    (now.as_secs().wrapping_add(NTP_OFFSET_S) << 32) | fraction
}
