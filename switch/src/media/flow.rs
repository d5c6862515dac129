//! A connected leg's traffic: what was agreed on, what is sent, heard and reported.

use std::time::{Duration, Instant};

use yunling_switch_contract::MediaFigures;

use super::heard::{Heard, What};
use super::hearing::Hearing;
use super::jitter_buffer::JitterBuffer;
use super::leg::SAMPLES_PER_MS;
use super::pressed::Pressed;
use super::relay::{DATAGRAM_LEN, Outlet, Relay};
use super::reports::Reports;
use super::sender::Sender;
use super::silence::{Expect, Silence, SilenceWatch};
use super::socket::LegSockets;
use super::{Agreed, Phase, wheel};
use crate::random;

/// Before the answer the peer is sent a packet of silence so often: gateways and NATs that wait for
/// one let early media through, and a leg that nobody may speak to yet costs next to nothing.
const OPENING_PAUSE: Duration = Duration::from_millis(200);
/// The least time that a browser has to reconnect.
const WEBRTC_SILENCE: Duration = Duration::from_secs(30);

/// A shorter call is not flagged for missing media.
const MEDIA_EXPECTED_AFTER: Duration = Duration::from_secs(1);
/// Packets of early media that may still arrive after the answer.
const EARLY_STRAGGLERS: u64 = 10;

/// From the first description on.
pub(super) struct Flow {
    pub(super) agreed: Agreed,
    pub(super) sender: Sender,
    pub(super) hearing: Hearing,
    pub(super) reports: Reports,
    /// Other legs' packets on their way to this one's peer.
    pub(super) relay: Relay,
    pub(super) worst_lateness: Duration,
    /// [`super::leg::Due::skipped`] at the last frame.
    skipped: Option<u64>,
    /// What the peer says, once somebody hears it mixed.
    pub(super) jitter_buffer: Option<Box<JitterBuffer>>,
    pub(super) silence: SilenceWatch,
    /// When a packet opened the way before the answer.
    opened: Option<Instant>,
    /// Digits that the platform sends to the peer.
    dtmf: Option<Box<Pressed>>,
    /// When the call was answered, and how many packets had been received by then.
    answered: Option<(Instant, u64)>,
}

impl Flow {
    pub(super) fn new(agreed: Agreed, now: Instant) -> Self {
        let [s0, s1, s2, s3, q0, q1, t0, t1, t2, t3, seed @ ..] = random::bytes::<18>();
        let ssrc = u32::from_be_bytes([s0, s1, s2, s3]);
        let timestamp = u32::from_be_bytes([t0, t1, t2, t3]);
        Self {
            sender: Sender::new(ssrc, u16::from_be_bytes([q0, q1]), timestamp),
            hearing: Hearing::new(&agreed),
            reports: Reports::new(&agreed, u64::from_be_bytes(seed), now),
            relay: Relay::new(),
            answered: (agreed.phase == Phase::Answered).then_some((now, 0)),
            agreed,
            worst_lateness: Duration::ZERO,
            skipped: None,
            jitter_buffer: None,
            silence: SilenceWatch::default(),
            opened: None,
            dtmf: None,
        }
    }

    /// Another description, or the answer.
    pub(super) fn renew(&mut self, agreed: Agreed, now: Instant) {
        if agreed.phase == Phase::Answered {
            self.answered.get_or_insert((now, self.hearing.reception().received()));
        }
        self.hearing.renew(&agreed);
        self.reports.renew(&agreed);
        if self.agreed.phase != agreed.phase {
            self.sender.begin_spurt();
        }
        self.silence.descriptions += 1;
        self.agreed = agreed;
    }

    /// Whether the call was answered.
    pub(super) fn is_answered(&self) -> bool {
        self.agreed.phase == Phase::Answered
    }

    /// Whether a frame of our own may leave: always once the call is answered, unless the peer holds
    /// us.
    pub(super) fn may_send(&mut self, now: Instant) -> bool {
        if self.is_answered() || !self.agreed.send {
            return self.agreed.send;
        }
        let is_due = self.opened.is_none_or(|opened| now >= opened + OPENING_PAUSE);
        if is_due {
            self.opened = Some(now);
        }
        is_due
    }

    /// Moves the timestamp over slots that the shard left out since the last frame.
    pub(super) fn pass_over(&mut self, skipped: u64) {
        let slots = skipped - self.skipped.replace(skipped).unwrap_or(skipped);
        if slots > 0 {
            let samples = slots.saturating_mul(wheel::SLOT_MS * u64::from(SAMPLES_PER_MS));
            // Modulo 2^32, as timestamps are.
            self.sender.skip(samples as u32);
        }
    }

    /// Looks whether the peer has just been silent for longer than it may.
    pub(super) fn look_for_silence(
        &mut self,
        sockets: &LegSockets,
        longest: Duration,
        now: Instant,
    ) -> Option<Silence> {
        // A peer that holds us with `sendonly` or address 0.0.0.0 need not send anything.
        let expect = match (self.is_answered(), self.agreed.receive && self.agreed.send) {
            (false, _) => Expect::Nothing,
            (true, false) => Expect::Hold,
            (true, true) => Expect::Media,
        };
        // A description is a sign of life too, except from a browser, which may reconnect in vain.
        let plain = self.hearing.reception().received() + self.reports.taken();
        let (signs, longest) = match &sockets.webrtc {
            Some(webrtc) if expect == Expect::Hold => (webrtc.received(), longest),
            Some(webrtc) => (webrtc.received(), longest.max(WEBRTC_SILENCE)),
            None => (plain + self.silence.descriptions, longest),
        };
        self.silence.look(signs, expect, longest, now)
    }

    pub(super) fn report(&mut self, sockets: &mut LegSockets, now: Instant, bye: bool) {
        // The WebRTC transport sends its own reports.
        if sockets.webrtc.is_none() {
            self.reports.send(sockets, &self.sender, self.hearing.reception(), now, bye);
        }
    }

    /// Queues DTMF digits for the peer.
    pub(super) fn queue_dtmf(&mut self, digits: &str) {
        let new = || Box::new(Pressed::new(u32::from_be_bytes(random::bytes())));
        let queue = self.dtmf.get_or_insert_with(new);
        digits.chars().for_each(|digit| queue.press(digit));
    }

    pub(super) fn has_dtmf(&self) -> bool {
        self.dtmf.as_ref().is_some_and(|queue| queue.is_under_way())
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
        let Some(key) = queue.next(timestamp, samples).filter(|_| self.agreed.send) else {
            return false;
        };
        let mut heard = Heard::default();
        heard.begin(true);
        heard.keep(&key.packet(), What::Event, 0);
        let pass_on = |relay: &mut Relay, outlet: &mut Outlet<'_>| {
            heard.packets().any(|packet| relay.pass_on(packet, outlet, now))
        };
        self.with_relay(sockets, buffer, |_| (), pass_on)
    }

    /// Runs `work` on the relay and the stream to the peer. `count` learns whether each datagram
    /// left.
    pub(super) fn with_relay<T>(
        &mut self,
        sockets: &mut LegSockets,
        buffer: &mut [u8; DATAGRAM_LEN],
        mut count: impl FnMut(bool),
        work: impl FnOnce(&mut Relay, &mut Outlet<'_>) -> T,
    ) -> T {
        let send = &mut |datagram: &[u8]| {
            let left = sockets.send_rtp(datagram, self.hearing.peer());
            count(left);
            left
        };
        let (agreed, sender) = (&self.agreed, &mut self.sender);
        work(&mut self.relay, &mut Outlet { agreed, sender, buffer, send })
    }

    pub(super) fn figures(&mut self) -> MediaFigures {
        let foreign_packets = self.hearing.foreign() + self.reports.foreign();
        let reception = self.hearing.reception();
        let peer = self.reports.peer();
        let no_media = self.answered.is_some_and(|(at, before)| {
            let in_flight = if before > 0 { EARLY_STRAGGLERS } else { 0 };
            at.elapsed() >= MEDIA_EXPECTED_AFTER && reception.received() <= before + in_flight
        });
        MediaFigures {
            no_media,
            sent_packets: self.sender.packets(),
            received_packets: reception.received(),
            lost_packets: reception.lost(),
            foreign_packets,
            jitter_ms: reception.jitter() as f32 / f32::from(SAMPLES_PER_MS),
            reported_loss: peer.loss,
            round_trip_ms: peer.round_trip_ms,
            worst_lateness_ms: self.worst_lateness.as_secs_f32() * 1_000.0,
        }
    }
}
