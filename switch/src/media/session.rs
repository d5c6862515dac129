//! The media state of a connected leg: its parameters, sender, receiver and RTCP.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use yunling_switch_contract::MediaStats;

use super::dtmf::queue::DtmfQueue;
use super::leg::SAMPLES_PER_MS;
use super::mixer::jitter_buffer::JitterBuffer;
use super::mixer::packet_batch::{PacketBatch, PayloadKind};
use super::mixer::relay::{DATAGRAM_LEN, Relay, RelayOutput};
use super::rtp::receiver::RtpReceiver;
use super::rtp::rtcp_session::RtcpSession;
use super::rtp::sender::Sender;
use super::rtp::silence::{Expect, Silence, SilenceWatch};
use super::shard::wheel;
use super::transport::socket::LegSockets;
use super::{MediaParams, Phase};
use crate::random;

/// The interval between silence packets before the answer. They open gateways and NATs that wait
/// for a packet before passing early media, at almost no cost.
const EARLY_PACKET_INTERVAL: Duration = Duration::from_millis(200);
/// The minimum time that a browser gets to reconnect.
const MIN_WEBRTC_SILENCE_TIMEOUT: Duration = Duration::from_secs(30);

/// A shorter call is not flagged for missing media.
const MEDIA_EXPECTED_AFTER: Duration = Duration::from_secs(1);
/// Packets of early media that may still arrive after the answer.
const EARLY_PACKETS_IN_FLIGHT: u64 = 10;

/// After this many packets since the answer, the peer is unlikely to move.
const SETTLED_AFTER_PACKETS: u64 = 5;

/// A leg's media state, which exists from the first SDP exchange.
pub(super) struct MediaSession {
    pub(super) params: MediaParams,
    pub(super) sender: Sender,
    pub(super) receiver: RtpReceiver,
    pub(super) rtcp: RtcpSession,
    /// Forwards other legs' packets to this leg's peer.
    pub(super) relay: Relay,
    pub(super) max_lateness: Duration,
    /// [`super::leg::DueFrame::skipped_slots`] at the last frame.
    skipped_slots: Option<u64>,
    /// The peer's audio. Created when another leg first hears it in a mix.
    pub(super) jitter_buffer: Option<Box<JitterBuffer>>,
    pub(super) silence: SilenceWatch,
    /// When the last silence packet was sent before the answer.
    early_packet_at: Option<Instant>,
    /// Digits that the platform sends to the peer.
    dtmf: Option<Box<DtmfQueue>>,
    /// When the call was answered, and how many packets had been received by then.
    answered: Option<(Instant, u64)>,
}

impl MediaSession {
    pub(super) fn new(params: MediaParams, now: Instant) -> Self {
        let [s0, s1, s2, s3, q0, q1, t0, t1, t2, t3, seed @ ..] = random::bytes::<18>();
        let ssrc = u32::from_be_bytes([s0, s1, s2, s3]);
        let timestamp = u32::from_be_bytes([t0, t1, t2, t3]);
        // An SRTP peer that misses the packets before an early wrap can decrypt none after it.
        let sequence = u16::from_be_bytes([q0, q1]) / 2;
        Self {
            sender: Sender::new(ssrc, sequence, timestamp),
            receiver: RtpReceiver::new(&params),
            rtcp: RtcpSession::new(&params, u64::from_be_bytes(seed), now),
            relay: Relay::new(),
            answered: (params.phase == Phase::Answered).then_some((now, 0)),
            params,
            max_lateness: Duration::ZERO,
            skipped_slots: None,
            jitter_buffer: None,
            silence: SilenceWatch::default(),
            early_packet_at: None,
            dtmf: None,
        }
    }

    /// Applies a new SDP exchange, or the answer.
    pub(super) fn update(&mut self, params: MediaParams, now: Instant) {
        if params.phase == Phase::Answered {
            self.answered.get_or_insert((now, self.receiver.reception().received()));
        }
        self.receiver.update(&params);
        self.rtcp.update(&params);
        if self.params.phase != params.phase {
            self.sender.begin_spurt();
        }
        self.silence.sdp_updates += 1;
        self.params = params;
    }

    pub(super) fn is_answered(&self) -> bool {
        self.params.phase == Phase::Answered
    }

    pub(super) fn answered_at(&self) -> Option<Instant> {
        self.answered.map(|(at, _)| at)
    }

    /// The address to connect a socket to, once it is known. There is none with relatching, which
    /// needs the packets of all sources in their order of arrival.
    pub(super) fn settled_peer(&mut self) -> Option<SocketAddr> {
        let (_, early_packets) = self.answered.filter(|_| !self.params.latching.relatch)?;
        let in_flight = early_packets.min(EARLY_PACKETS_IN_FLIGHT);
        let received = self.receiver.reception().received();
        (received >= early_packets + in_flight + SETTLED_AFTER_PACKETS)
            .then(|| self.receiver.peer())
    }

    /// Whether to send a frame of our own now. Always true after the answer, unless the peer holds
    /// the call.
    pub(super) fn take_send_slot(&mut self, now: Instant) -> bool {
        if self.is_answered() || !self.params.send {
            return self.params.send;
        }
        let is_due = self
            .early_packet_at
            .is_none_or(|early_packet_at| now >= early_packet_at + EARLY_PACKET_INTERVAL);
        if is_due {
            self.early_packet_at = Some(now);
        }
        is_due
    }

    /// Advances the timestamp over the slots that the shard skipped since the last frame.
    pub(super) fn skip_slots(&mut self, skipped: u64) {
        let slots = skipped - self.skipped_slots.replace(skipped).unwrap_or(skipped);
        if slots > 0 {
            let samples = slots.saturating_mul(wheel::SLOT_MS * u64::from(SAMPLES_PER_MS));
            // Timestamps wrap at 2^32.
            self.sender.skip(samples as u32);
        }
    }

    /// Checks whether the peer's silence has just exceeded `timeout`.
    pub(super) fn check_silence(
        &mut self,
        sockets: &LegSockets,
        timeout: Duration,
        now: Instant,
    ) -> Option<Silence> {
        // A peer that holds us with `sendonly` or address 0.0.0.0 need not send anything.
        let expect = match (self.is_answered(), self.params.receive && self.params.send) {
            (false, _) => Expect::Nothing,
            (true, false) => Expect::Hold,
            (true, true) => Expect::Media,
        };
        // An SDP exchange also counts as activity, except from a browser, whose reconnection may
        // fail.
        let rtp_and_rtcp_packets = self.receiver.reception().received() + self.rtcp.received();
        let (activity, timeout) = match &sockets.webrtc {
            Some(webrtc) if expect == Expect::Hold => (webrtc.received(), timeout),
            Some(webrtc) => (webrtc.received(), timeout.max(MIN_WEBRTC_SILENCE_TIMEOUT)),
            None => (rtp_and_rtcp_packets + self.silence.sdp_updates, timeout),
        };
        self.silence.check(activity, expect, timeout, now)
    }

    pub(super) fn send_report(&mut self, sockets: &mut LegSockets, now: Instant, bye: bool) {
        // The WebRTC transport sends its own reports.
        if sockets.webrtc.is_none() {
            self.rtcp.send(sockets, &self.sender, self.receiver.reception(), now, bye);
        }
    }

    /// Queues DTMF digits for the peer.
    pub(super) fn queue_dtmf(&mut self, digits: &str) {
        let new_queue = || Box::new(DtmfQueue::new(u32::from_be_bytes(random::bytes())));
        let queue = self.dtmf.get_or_insert_with(new_queue);
        digits.chars().for_each(|digit| queue.push(digit));
    }

    pub(super) fn has_dtmf(&self) -> bool {
        self.dtmf.as_ref().is_some_and(|queue| queue.is_active())
    }

    /// Sends this frame's part of a queued digit, as an event or a tone. Returns whether it did.
    pub(super) fn send_dtmf(
        &mut self,
        samples: u16,
        sockets: &mut LegSockets,
        buffer: &mut [u8; DATAGRAM_LEN],
        now: Instant,
    ) -> bool {
        let Some(queue) = &mut self.dtmf else { return false };
        let timestamp = self.sender.timestamp_at(now).unwrap_or(0);
        let Some(dtmf_packet) = queue.next(timestamp, samples).filter(|_| self.params.send) else {
            return false;
        };
        let mut batch = PacketBatch::default();
        batch.reset(true);
        batch.push(&dtmf_packet.packet(), PayloadKind::Event, 0);
        let forward = |relay: &mut Relay, output: &mut RelayOutput<'_>| {
            batch.packets().any(|packet| relay.forward(packet, output, now))
        };
        self.with_relay(sockets, buffer, |_| (), forward)
    }

    /// Runs `work` with the relay and the outgoing stream. `on_sent` receives whether each datagram
    /// was sent.
    pub(super) fn with_relay<T>(
        &mut self,
        sockets: &mut LegSockets,
        buffer: &mut [u8; DATAGRAM_LEN],
        mut on_sent: impl FnMut(bool),
        work: impl FnOnce(&mut Relay, &mut RelayOutput<'_>) -> T,
    ) -> T {
        let send = &mut |datagram: &[u8]| {
            let was_sent = sockets.send_rtp(datagram, self.receiver.peer());
            on_sent(was_sent);
            was_sent
        };
        let (params, sender) = (&self.params, &mut self.sender);
        work(&mut self.relay, &mut RelayOutput { params, sender, buffer, send })
    }

    pub(super) fn stats(&mut self) -> MediaStats {
        let foreign_packets = self.receiver.foreign() + self.rtcp.foreign();
        let reception = self.receiver.reception();
        let peer = self.rtcp.peer_stats();
        let no_media = self.answered.is_some_and(|(answered_at, early_packets)| {
            let in_flight = if early_packets > 0 { EARLY_PACKETS_IN_FLIGHT } else { 0 };
            answered_at.elapsed() >= MEDIA_EXPECTED_AFTER
                && reception.received() <= early_packets + in_flight
        });
        MediaStats {
            no_media,
            sent_packets: self.sender.packets(),
            received_packets: reception.received(),
            lost_packets: reception.lost(),
            foreign_packets,
            jitter_ms: reception.jitter() as f32 / f32::from(SAMPLES_PER_MS),
            reported_loss: peer.loss,
            round_trip_ms: peer.round_trip_ms,
            max_lateness_ms: self.max_lateness.as_secs_f32() * 1_000.0,
        }
    }
}
