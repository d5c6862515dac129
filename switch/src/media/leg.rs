//! A leg on its shard (media thread): its plays and the frames that it sends.

use std::sync::Arc;
use std::time::{Duration, Instant};

use yunling_switch_contract::{
    Codec, DtmfSource, LegId, PlayEnd, PlayId, PlayItem, PlayMode, Tap, TapTrack,
};

use super::dtmf::queue::{DtmfPacket, DtmfQueue};
use super::ended_leg::EndedLeg;
use super::events::LegEvents;
use super::handle::{EndGuard, LegKey};
use super::mixer::jitter_buffer::JitterBuffer;
use super::mixer::packet_batch::{ClockPair, PacketBatch, PacketMeta, PayloadKind};
use super::mixer::relay::DATAGRAM_LEN;
use super::mixer::timeline::clip;
use super::playout::Playout;
use super::rtp::header;
use super::rtp::silence::Silence;
use super::session::MediaSession;
use super::shard::meter::Meter;
use super::shard::wheel;
use super::taps::Taps;
use super::transport::socket::{LegSockets, Port, RecvBuffers, SocketKind};
use super::transport::srtp::Srtp;
use super::transport::webrtc::WebRtc;
use super::{MediaParams, g711};
use crate::fence::Pause;
use crate::random;

pub(super) const SAMPLES_PER_MS: u16 = 8;

/// The frame length assumed before the first connect, when the leg sends no frames yet.
const DEFAULT_FRAME_MS: u8 = 20;

/// The frame that is due.
#[derive(Debug, Clone, Copy)]
pub(super) struct DueFrame {
    pub(super) at: Instant,
    /// The number of slots that the shard has skipped since it started.
    pub(super) skipped_slots: u64,
    /// Whether another leg's packets are relayed to this one.
    pub(super) is_relayed: bool,
}

/// A leg, owned by its shard.
pub(super) struct Leg {
    key: LegKey,
    events: LegEvents,
    pub(super) sockets: LegSockets,
    /// `None` until the first connect.
    session: Option<MediaSession>,
    playout: Option<Playout>,
    /// A play that is mixed over the leg's other audio.
    overlay: Option<Playout>,
    dtmf_awaited: bool,
    taps: Option<Box<Taps>>,
    /// Digits received by SIP INFO, to forward to listeners. Created with the first one.
    info_dtmf: Option<Box<DtmfQueue>>,
    /// Dropped last, so that the ports are back in the pool when the owner learns of the end.
    end_guard: EndGuard,
}

impl Leg {
    pub(super) fn new(
        key: LegKey,
        events: LegEvents,
        end_guard: EndGuard,
        sockets: LegSockets,
    ) -> Self {
        Self {
            key,
            events,
            sockets,
            session: None,
            playout: None,
            overlay: None,
            dtmf_awaited: false,
            taps: None,
            info_dtmf: None,
            end_guard,
        }
    }

    pub(super) fn key(&self) -> LegKey {
        self.key
    }

    /// Connects a socket to the peer. Returns whether that worked, or `None` if it does not apply yet.
    pub(super) fn connect_socket(&mut self) -> Option<bool> {
        let peer =
            self.session.as_mut().filter(|_| self.sockets.webrtc.is_none())?.settled_peer()?;
        Some(self.sockets.connect(peer).is_ok())
    }

    /// Whether the leg itself needs its peer's packets without delay.
    pub(super) fn is_listening(&self) -> bool {
        self.dtmf_awaited || self.taps.is_some() || self.sockets.webrtc.is_some()
    }

    pub(super) fn is_abandoned(&self) -> bool {
        self.end_guard.0.is_abandoned()
    }

    /// Starts or updates the media. `requested_at` is the time of the command since the Unix epoch.
    /// Returns true the first time.
    pub(super) fn connect(
        &mut self,
        params: MediaParams,
        requested_at: Duration,
        now: Instant,
    ) -> bool {
        self.taps.take_if(|taps| taps.is_early() && params.phase == super::Phase::Answered);
        let previous = self.sockets.srtp.take();
        self.sockets.srtp = params.srtp.map(|keys| Srtp::new(keys, previous));
        let is_first = match &mut self.session {
            Some(session) => {
                session.update(params, now);
                false
            }
            None => {
                // Earlier packets must not be used for latching.
                self.sockets.drain(requested_at);
                self.session = Some(MediaSession::new(params, now));
                true
            }
        };
        self.update_detector();
        is_first
    }

    /// The time between frames, in slots of the wheel.
    pub(super) fn period(&self) -> u64 {
        wheel::period(
            self.session.as_ref().map_or(DEFAULT_FRAME_MS, |session| session.params.frame_ms()),
        )
    }

    /// Starts a play, interrupting the current play or overlay. It is refused before the answer.
    pub(super) fn play(&mut self, play: PlayId, items: Vec<PlayItem>, mode: PlayMode) {
        let Some(session) = self.session.as_mut().filter(|session| session.is_answered()) else {
            self.events.play_finished(play, PlayEnd::Refused);
            return;
        };
        match mode {
            PlayMode::Overlay => {
                self.finish_overlay(PlayEnd::Interrupted);
                self.overlay = Some(Playout::new(play, items));
            }
            PlayMode::Once | PlayMode::Repeated => {
                session.sender.begin_spurt();
                self.finish_play(PlayEnd::Interrupted);
                self.playout = Some(match mode {
                    PlayMode::Repeated => Playout::repeated(play, items),
                    _ => Playout::new(play, items),
                });
            }
        }
    }

    pub(super) fn has_overlay(&self) -> bool {
        self.overlay.is_some()
    }

    pub(super) fn id(&self) -> &LegId {
        &self.events.leg
    }

    /// The number of samples in each frame that the leg sends.
    pub(super) fn frame_samples(&self) -> usize {
        let ms =
            self.session.as_ref().map_or(DEFAULT_FRAME_MS, |session| session.params.frame_ms());
        usize::from(ms) * usize::from(SAMPLES_PER_MS)
    }

    /// Queues the peer's packets for listeners that mix them.
    pub(super) fn buffer_for_mix(&mut self, batch: &PacketBatch, now: ClockPair) {
        let Some(session) = &mut self.session else { return };
        let buffer = session.jitter_buffer.get_or_insert_with(|| Box::new(JitterBuffer::new()));
        for (meta, payload) in batch.packets() {
            buffer.write(meta, payload, now.arrival(meta));
        }
    }

    /// Adds the peer's frame that ends at a position to a mix.
    pub(super) fn add_to(&mut self, position: i64, mix: &mut [i32]) {
        if let Some(buffer) =
            self.session.as_mut().and_then(|session| session.jitter_buffer.as_mut())
        {
            buffer.add_to(position, mix);
        }
    }

    /// Relays another leg's packets to this leg's peer, unless it is unanswered, on hold or hearing
    /// a play. A listener that hears a mix gets only the DTMF (`dtmf_only`).
    pub(super) fn forward(
        &mut self,
        batch: &PacketBatch,
        dtmf_only: bool,
        buffer: &mut [u8; DATAGRAM_LEN],
        meter: &mut Meter,
    ) {
        let can_hear = |session: &&mut MediaSession| session.params.send && session.is_answered();
        let Some(session) = self.session.as_mut().filter(can_hear) else { return };
        if self.playout.is_some() || session.has_dtmf() {
            return;
        }
        if let Some(taps) = self.taps.as_mut().filter(|_| !dtmf_only) {
            taps.on_packets(TapTrack::Outbound, batch);
        }
        let now = Instant::now();
        let is_forwarded = |meta: &PacketMeta| !dtmf_only || meta.kind == PayloadKind::Event;
        for packet in batch.packets().filter(|packet| is_forwarded(packet.0)) {
            if session.relay.try_acquire(now) {
                let on_sent = |was_sent| meter.count_relayed(was_sent);
                session.with_relay(&mut self.sockets, buffer, on_sent, |relay, output| {
                    relay.forward(packet, output, now)
                });
            } else {
                session.sender.omit(packet.0);
                meter.count_relayed(false);
            }
        }
    }

    /// Stops this play, if it is the current one.
    pub(super) fn stop(&mut self, play: PlayId) {
        if self.playout.as_ref().is_some_and(|playout| playout.play() == play) {
            self.finish_play(PlayEnd::Interrupted);
        }
        if self.overlay.as_ref().is_some_and(|overlay| overlay.play() == play) {
            self.finish_overlay(PlayEnd::Interrupted);
        }
    }

    /// Sets whether DTMF is expected.
    pub(super) fn await_dtmf(&mut self, on: bool) {
        self.dtmf_awaited = on;
        self.update_detector();
    }

    pub(super) fn set_taps(&mut self, taps: Vec<Arc<dyn Tap>>) {
        self.taps = Taps::replace(self.taps.take(), taps);
    }

    pub(super) fn tap_early_media(&mut self, tap: Arc<dyn Tap>) {
        if !self.session.as_ref().is_some_and(MediaSession::is_answered) {
            self.taps = Some(Taps::early(tap));
        }
    }

    pub(super) fn has_early_tap(&self) -> bool {
        self.taps.as_ref().is_some_and(|taps| taps.is_early())
    }

    pub(super) fn set_webrtc(&mut self, webrtc: Box<WebRtc>) {
        webrtc.install(&mut self.sockets.webrtc);
    }

    pub(super) fn send_dtmf(&mut self, digits: &str) {
        if let Some(session) = &mut self.session {
            session.queue_dtmf(digits);
        }
    }

    /// Reports and queues a digit received by SIP INFO, unless it also arrived in the media.
    pub(super) fn on_info_dtmf(&mut self, key: char) {
        if self.session.as_mut().is_some_and(|session| !session.receiver.on_info_dtmf(key)) {
            return;
        }
        self.events.dtmf(key, DtmfSource::Info);
        let new_queue = || Box::new(DtmfQueue::new(u32::from_be_bytes(random::bytes())));
        self.info_dtmf.get_or_insert_with(new_queue).push(key);
    }

    /// Whether an INFO digit is being forwarded. Meanwhile, the leg's own packets are not relayed.
    pub(super) fn has_info_dtmf(&self) -> bool {
        self.info_dtmf.as_ref().is_some_and(|queue| queue.is_active())
    }

    /// Returns the INFO digit's packet for the due frame. `timestamp` is the current time.
    pub(super) fn next_info_dtmf(&mut self, timestamp: u32) -> Option<DtmfPacket> {
        let samples = u16::try_from(self.frame_samples()).ok()?;
        self.info_dtmf.as_mut()?.next(timestamp, samples)
    }

    /// Sends the due frame, and an RTCP report if one is due. `buffer` is scratch space, and
    /// `background` is the leg's mix, if it has one.
    pub(super) fn send_frame(
        &mut self,
        due: DueFrame,
        background: Option<&mut [i32]>,
        buffer: &mut [u8; DATAGRAM_LEN],
        meter: &mut Meter,
    ) {
        let Some(session) = &mut self.session else { return };
        if !session.is_answered() && session.receiver.poll_early_audio_stopped(due.at) {
            self.events.early_audio_stopped();
        }
        let codec = session.params.codec;
        let samples = u16::from(session.params.frame_ms()) * SAMPLES_PER_MS;
        let carries_dtmf = session.has_dtmf() || session.relay.is_sending_dtmf(due.at);
        if session.params.send && (carries_dtmf || due.is_relayed && self.playout.is_none()) {
            let on_sent = |was_sent| meter.count_relayed(was_sent);
            session.with_relay(&mut self.sockets, buffer, on_sent, |relay, output| {
                relay.flush_if_idle(output, due.at);
            });
        } else {
            session.relay.discard();
        }
        let sent_dtmf = session.send_dtmf(samples, &mut self.sockets, buffer, due.at);
        let datagram = &mut buffer[..header::HEADER_LEN + usize::from(samples)];
        let (header, payload) = datagram.split_at_mut(header::HEADER_LEN);

        let mut filled = 0;
        let mut finished_play = None;
        // On hold or under an overlay, the play is paused and passes no mark.
        let is_audible = session.params.send && self.overlay.is_none();
        let can_advance = |playout: &&mut Playout| is_audible || playout.is_finished();
        if let Some(playout) = self.playout.as_mut().filter(can_advance) {
            let play = playout.play();
            filled = playout.fill(payload, codec, |mark| self.events.play_mark(play, mark));
            finished_play = (filled == 0).then_some(play);
        }
        let is_playing = self.playout.is_some() && finished_play.is_none();
        if let Some(taps) = self.taps.as_mut().filter(|_| !is_playing && session.params.send) {
            filled = taps.fill_frame(payload, codec);
        }
        let mut finished_overlay = None;
        let mut is_mixing = false;
        match background {
            Some(mix) if (!is_playing || self.overlay.is_some()) && session.is_answered() => {
                if is_playing {
                    mix.fill(0);
                }
                is_mixing = true;
                finished_overlay =
                    add_overlay(&mut self.overlay, codec, payload, mix, &self.events);
                for (code, sum) in payload.iter_mut().zip(mix.iter()) {
                    *code = g711::encode(clip(*sum), codec);
                }
            }
            _ => payload[filled..].fill(codec.silence()),
        }

        session.skip_slots(due.skipped_slots);
        let is_relay_sending = if is_mixing {
            session.relay.is_sending_dtmf(due.at)
        } else {
            session.relay.is_active(due.at) || session.relay.awaits_audio(due.at)
        };
        if sent_dtmf || (is_relay_sending && !is_playing && filled == 0 && !session.has_dtmf()) {
            // Send no frame: the peer is getting relayed packets or DTMF instead.
        } else if session.take_send_slot(due.at) {
            if let Some(taps) = &mut self.taps {
                taps.on_sent(payload, codec);
            }
            let rtp_header =
                session.sender.next_header(session.params.audio_type(), samples, due.at);
            header.copy_from_slice(&rtp_header.to_bytes());
            let was_sent = self.sockets.send_rtp(datagram, session.receiver.peer());
            if was_sent {
                session.sender.on_sent(usize::from(samples));
            }
            let lateness = due.at.elapsed();
            session.max_lateness = session.max_lateness.max(lateness);
            meter.count_frame(was_sent, lateness);
        } else {
            session.sender.skip_on_hold(u32::from(samples));
        }
        if let Some(taps) = &mut self.taps {
            taps.tick(usize::from(samples));
        }
        if let Some(webrtc) = &mut self.sockets.webrtc {
            webrtc.on_timer(&self.sockets.rtp, due.at);
        } else if session.rtcp.is_due(due.at) {
            session.send_report(&mut self.sockets, due.at, false);
        }
        if let Some(play) = finished_play {
            self.playout = None;
            self.events.play_finished(play, PlayEnd::Completed);
        }
        if let Some(play) = finished_overlay {
            self.overlay = None;
            self.events.play_finished(play, PlayEnd::Completed);
        }
    }

    /// Reads one batch from one of the leg's sockets.
    pub(super) fn receive(
        &mut self,
        kind: SocketKind,
        recv_buffers: &mut RecvBuffers,
        batch: &mut PacketBatch,
        meter: &mut Meter,
    ) {
        let Some(session) = &mut self.session else {
            if let Some(socket) = self.sockets.get(kind) {
                recv_buffers.receive(socket, |_| ());
            }
            return;
        };
        if self.taps.is_some() {
            batch.set_wanted();
        }
        let port = kind.port();
        self.sockets.receive(kind, recv_buffers, session.params.remote, |datagram| match port {
            Port::Rtp => {
                session.receiver.on_datagram(datagram, &session.params, &self.events, batch, meter)
            }
            Port::Rtcp => session.rtcp.on_datagram(datagram, &session.sender, meter),
        });
        if let Some(taps) = &mut self.taps {
            taps.on_packets(TapTrack::Inbound, batch);
        }
    }

    /// Handles a pause of the process, or the end of its effect.
    pub(super) fn on_pause(&mut self, pause: Pause) {
        let Some(session) = &mut self.session else { return };
        session.silence.restart();
        self.sockets.is_muted = self.end_guard.0.has_moved()
            || session.answered_at().is_some_and(|answered_at| pause.silences(answered_at));
    }

    /// Reports the peer's silence if it has exceeded `timeout`.
    pub(super) fn check_silence(&mut self, timeout: Duration, now: Instant) {
        let session = self.session.as_mut().filter(|_| !self.sockets.is_muted);
        match session.and_then(|session| session.check_silence(&self.sockets, timeout, now)) {
            Some(Silence::Lost(silence)) => self.events.media_lost(silence),
            Some(Silence::OnHold(since)) => self.end_guard.0.report_silent_hold(since),
            None => {}
        }
    }

    /// Ends the media: stores the statistics, sends an RTCP BYE and finishes the plays.
    pub(super) fn end(&mut self) {
        self.sockets.is_muted |= self.end_guard.0.has_moved();
        if let Some(session) = &mut self.session {
            self.end_guard.set_stats(session.stats());
            session.send_report(&mut self.sockets, Instant::now(), true);
        }
        self.finish_play(PlayEnd::LegEnded);
        self.finish_overlay(PlayEnd::LegEnded);
        for play in self.end_guard.0.take_lost_plays() {
            self.events.play_finished(play, PlayEnd::LegEnded);
        }
    }

    /// Releases the sockets. The result stands in for the leg until its handle is dropped.
    pub(super) fn into_ended(self) -> EndedLeg {
        EndedLeg::new(self.key, self.events, Arc::clone(&self.end_guard.0))
    }

    /// Finishes the play. If its last sample was sent, it is `Completed` regardless of `end`.
    fn finish_play(&mut self, end: PlayEnd) {
        if let Some(playout) = self.playout.take() {
            let end = if playout.is_finished() { PlayEnd::Completed } else { end };
            self.events.play_finished(playout.play(), end);
        }
    }

    fn finish_overlay(&mut self, end: PlayEnd) {
        if let Some(overlay) = self.overlay.take() {
            let end = if overlay.is_finished() { PlayEnd::Completed } else { end };
            self.events.play_finished(overlay.play(), end);
        }
    }

    fn update_detector(&mut self) {
        if let Some(session) = &mut self.session {
            // Gateways send tones even after negotiating telephone-event.
            session.receiver.set_tone_detection(self.dtmf_awaited && session.is_answered());
        }
    }
}

/// Adds the overlay's next frame to a mix, using `scratch` for the encoded samples. Returns the
/// play's ID if it has finished.
fn add_overlay(
    overlay: &mut Option<Playout>,
    codec: Codec,
    scratch: &mut [u8],
    mix: &mut [i32],
    events: &LegEvents,
) -> Option<PlayId> {
    let overlay = overlay.as_mut()?;
    let play = overlay.play();
    let filled = overlay.fill(scratch, codec, |mark| events.play_mark(play, mark));
    let linear = g711::decode_table(codec);
    for (sum, code) in mix.iter_mut().zip(&scratch[..filled]) {
        *sum += i32::from(linear[usize::from(*code)]);
    }
    (filled == 0).then_some(play)
}
