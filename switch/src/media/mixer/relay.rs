//! Relays one leg's packets to another leg's peer, with a rate limit. Pure.
//!
//! Audio is cut to the listener's packet length if that differs. It is copied if the codecs match,
//! and translated by table otherwise. A telephone-event is sent with the listener's payload type,
//! or as a tone if the listener negotiated none. Packets that cannot be relayed leave no gap in the
//! sequence numbers, but lost packets do.

use std::time::{Duration, Instant};

use super::packet_batch::{PacketMeta, PayloadKind};
use crate::media::dtmf::tone as dtmf_tone;
use crate::media::dtmf::tone::DtmfToneGenerator;
use crate::media::rtp::header;
use crate::media::rtp::header::Header;
use crate::media::rtp::packetizer::Packetizer;
use crate::media::rtp::sender::Sender;
use crate::media::{MediaParams, g711};

/// The largest relayed datagram, which is the largest that is read.
pub(crate) const DATAGRAM_LEN: usize = crate::media::transport::socket::DATAGRAM_LEN;

/// No silence of our own is sent for this long after a relayed packet. A few lost packets are a gap
/// that the peer must see; many are silence.
const ACTIVE_TIMEOUT: Duration = Duration::from_millis(100);

/// A DTMF event is active for this long after its end packet, which is sent three times.
const DTMF_END_TIMEOUT: Duration = Duration::from_millis(70);

/// How long to wait for interrupted speech or a missing end packet, in case the rest is delayed.
const STALL_TIMEOUT: Duration = Duration::from_millis(600);

/// The end bit of an event (RFC 4733 §2.3).
const END_BIT: u8 = 0x80;

/// Only the DTMF event codes are negotiated (RFC 4733 §3.2).
const DTMF_CODES: u8 = 16;

/// The size of an event in bytes (RFC 4733 §2.3).
const EVENT_LEN: usize = 4;

/// The largest burst to one peer: two seconds of packets, which a network may delay and then
/// deliver together.
const MAX_BURST: u32 = 100;

/// The time to earn one token. 250 packets a second is more than 10 ms packets and DTMF need.
const REFILL_INTERVAL: Duration = Duration::from_millis(4);

/// The relay state for one listener.
#[derive(Debug)]
pub(crate) struct Relay {
    /// When the last packet was forwarded.
    forwarded_at: Option<Instant>,
    /// Whether the source's last packet was audio.
    is_speaking: bool,
    /// The last DTMF event forwarded.
    dtmf: Option<DtmfEvent>,
    tone: DtmfToneGenerator,
    packetizer: Packetizer,
    budget: TokenBucket,
}

/// Limits the packet rate.
#[derive(Debug)]
struct TokenBucket {
    tokens: u32,
    /// When the last token was added.
    refilled_at: Option<Instant>,
}

#[derive(Debug, Clone, Copy)]
struct DtmfEvent {
    /// The event's incoming SSRC and timestamp.
    source: (u32, u32),
    /// The event's outgoing timestamp.
    timestamp: Option<u32>,
    has_ended: bool,
    /// When its last packet was forwarded.
    at: Instant,
}

/// The stream to the listener.
pub(crate) struct RelayOutput<'a> {
    pub(crate) params: &'a MediaParams,
    pub(crate) sender: &'a mut Sender,
    /// Scratch space.
    pub(crate) buffer: &'a mut [u8; DATAGRAM_LEN],
    /// Sends a datagram, and returns whether it succeeded.
    pub(crate) send: &'a mut dyn FnMut(&[u8]) -> bool,
}

impl Relay {
    pub(crate) fn new() -> Self {
        Self {
            forwarded_at: None,
            is_speaking: false,
            dtmf: None,
            tone: DtmfToneGenerator::default(),
            packetizer: Packetizer::default(),
            budget: TokenBucket { tokens: MAX_BURST, refilled_at: None },
        }
    }

    /// Whether the peer is currently receiving relayed packets.
    pub(crate) fn is_active(&self, now: Instant) -> bool {
        self.forwarded_at.is_some_and(|at| now < at + ACTIVE_TIMEOUT) || self.is_sending_dtmf(now)
    }

    /// Whether the source's next audio may only be delayed. Silence in its place would cut into the
    /// speech, and move the delayed packets ahead of the clock.
    pub(crate) fn awaits_audio(&self, now: Instant) -> bool {
        self.is_speaking && self.forwarded_at.is_some_and(|at| now < at + STALL_TIMEOUT)
    }

    /// Whether a DTMF event is being sent. Nothing else may be sent meanwhile, or it would split
    /// the event.
    pub(crate) fn is_sending_dtmf(&self, now: Instant) -> bool {
        self.dtmf.is_some_and(|event| {
            now < event.at + if event.has_ended { DTMF_END_TIMEOUT } else { STALL_TIMEOUT }
        })
    }

    /// Takes a token for one packet, if available. This stops a flood on one leg from reaching its
    /// listeners.
    pub(crate) fn try_acquire(&mut self, now: Instant) -> bool {
        self.budget.spend(now)
    }

    /// Forwards a packet. Returns false if the listener cannot take it.
    pub(crate) fn forward(
        &mut self,
        (meta, payload): (&PacketMeta, &[u8]),
        output: &mut RelayOutput<'_>,
        now: Instant,
    ) -> bool {
        let forwarded = match meta.kind {
            PayloadKind::Audio(_) if self.overlaps_dtmf(payload, output.params, now) => None,
            PayloadKind::Audio(_) => self.forward_audio(meta, payload, output, now),
            PayloadKind::Event => self.forward_event(meta, payload, output, now),
            PayloadKind::Other => None,
        };
        self.is_speaking = matches!(meta.kind, PayloadKind::Audio(_));
        if forwarded.is_some() {
            self.forwarded_at = Some(now);
        } else {
            self.packetizer.pause();
            output.sender.omit(meta);
        }
        forwarded.is_some()
    }

    /// Sends the audio that waits for a full packet, if the source has stopped.
    pub(crate) fn flush_if_idle(&mut self, output: &mut RelayOutput<'_>, now: Instant) {
        if let Some(forwarded_at) =
            self.forwarded_at.filter(|forwarded_at| now >= *forwarded_at + ACTIVE_TIMEOUT)
            && !self.awaits_audio(now)
        {
            self.flush(output, forwarded_at);
        }
    }

    /// Drops the buffered audio and stops waiting, because the listener hears something else.
    pub(crate) fn discard(&mut self) {
        self.is_speaking = false;
        self.packetizer.flush(&mut |_, _| ());
    }

    fn flush(&mut self, output: &mut RelayOutput<'_>, now: Instant) {
        self.packetizer.flush(&mut |meta, frame| {
            if self.budget.spend(now) {
                output.send_audio(meta, frame, now);
            }
        });
    }

    /// Some peers send audio during a DTMF event. It cannot share the stream with the event's tone,
    /// or be repacketised between the event's packets.
    fn overlaps_dtmf(&self, audio: &[u8], params: &MediaParams, now: Instant) -> bool {
        self.dtmf.is_some_and(|event| !event.has_ended && now < event.at + DTMF_END_TIMEOUT)
            && (params.telephone_event.is_none() || audio.len() != params.frame_samples())
    }

    fn forward_audio(
        &mut self,
        meta: &PacketMeta,
        payload: &[u8],
        output: &mut RelayOutput<'_>,
        now: Instant,
    ) -> Option<()> {
        let frame = output.params.frame_samples();
        if payload.is_empty() {
            return None;
        }
        if payload.len() == frame && !self.packetizer.is_active() {
            return output.send_audio(meta, payload, now);
        }
        // The packet's own token covers one frame.
        let mut is_paid = true;
        self.packetizer.push(meta, payload, frame, &mut |meta, frame| {
            if std::mem::take(&mut is_paid) || self.budget.spend(now) {
                output.send_audio(meta, frame, now);
            }
        });
        Some(())
    }

    fn forward_event(
        &mut self,
        meta: &PacketMeta,
        payload: &[u8],
        output: &mut RelayOutput<'_>,
        now: Instant,
    ) -> Option<()> {
        let event = payload.first_chunk::<EVENT_LEN>().filter(|event| event[0] < DTMF_CODES)?;
        let source = (meta.ssrc, meta.timestamp);
        let mut dtmf = self.dtmf.filter(|dtmf| dtmf.source == source).unwrap_or_else(|| {
            self.flush(output, now);
            DtmfEvent { source, timestamp: None, has_ended: false, at: now }
        });
        let ends = !dtmf.has_ended && event[1] & END_BIT != 0;
        (dtmf.at, dtmf.has_ended) = (now, dtmf.has_ended || ends);
        let dtmf = self.dtmf.insert(dtmf);
        let Some(payload_type) = output.params.telephone_event else {
            let forwarded = self.forward_as_tone(meta, event, output, now);
            if ends {
                self.flush(output, now);
            }
            return forwarded;
        };
        let mut header = output.sender.relay_header(meta, payload_type, 0, now)?;
        // With another timestamp or a marker, the rest would be a second digit.
        header.marker &= dtmf.timestamp.is_none();
        header.timestamp = *dtmf.timestamp.get_or_insert(header.timestamp);
        output.buffer[header::HEADER_LEN..][..EVENT_LEN].copy_from_slice(event);
        output.send_buffer(header, EVENT_LEN);
        Some(())
    }

    fn forward_as_tone(
        &mut self,
        meta: &PacketMeta,
        event: &[u8],
        output: &mut RelayOutput<'_>,
        now: Instant,
    ) -> Option<()> {
        let (codec, mut codes) = (output.params.codec, [0; dtmf_tone::MAX_SAMPLES as usize]);
        let segment = self.tone.extend(meta.timestamp, event, codec, &mut codes, now)?;
        let timestamp = meta.timestamp.wrapping_add(segment.offset.into());
        let mut tone = PacketMeta::audio(codec, meta.ssrc, meta.sequence, timestamp);
        tone.marker = meta.marker;
        self.forward_audio(&tone, &codes[..segment.samples.into()], output, now)
    }
}

impl TokenBucket {
    fn spend(&mut self, now: Instant) -> bool {
        let refilled_at = *self.refilled_at.get_or_insert(now);
        let elapsed = now.saturating_duration_since(refilled_at);
        let refill =
            u32::try_from(elapsed.as_nanos() / REFILL_INTERVAL.as_nanos()).unwrap_or(u32::MAX);
        if refill > 0 {
            self.tokens = self.tokens.saturating_add(refill).min(MAX_BURST);
            self.refilled_at = Some(if self.tokens == MAX_BURST {
                now
            } else {
                refilled_at + REFILL_INTERVAL * refill
            });
        }
        let has_token = self.tokens > 0;
        self.tokens = self.tokens.saturating_sub(1);
        has_token
    }
}

impl RelayOutput<'_> {
    /// Sends one frame of the listener's length.
    fn send_audio(&mut self, meta: &PacketMeta, frame: &[u8], now: Instant) -> Option<()> {
        let PayloadKind::Audio(codec) = meta.kind else { return None };
        let header =
            self.sender.relay_header(meta, self.params.audio_type(), frame.len() as u16, now)?;
        let body = &mut self.buffer[header::HEADER_LEN..][..frame.len()];
        if codec == self.params.codec {
            body.copy_from_slice(frame);
        } else {
            let codes = g711::translation_table(codec, self.params.codec);
            for (code, source_code) in body.iter_mut().zip(frame) {
                *code = codes[usize::from(*source_code)];
            }
        }
        self.send_buffer(header, frame.len());
        Some(())
    }

    /// Sends the payload that is in the buffer.
    fn send_buffer(&mut self, header: Header, length: usize) {
        self.buffer[..header::HEADER_LEN].copy_from_slice(&header.to_bytes());
        if (self.send)(&self.buffer[..header::HEADER_LEN + length]) {
            self.sender.on_sent(length);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flood_is_rate_limited() {
        let start = Instant::now();
        let mut relay = Relay::new();
        let forwarded = (0..100_000_u64)
            .filter(|n| relay.try_acquire(start + Duration::from_micros(n * 20)))
            .count();
        // The flood lasts two seconds.
        assert!((590..=610).contains(&forwarded), "{forwarded}");
    }

    #[test]
    fn a_delayed_key_stays_one_event() {
        let params = crate::media::tests::hostile::hostile_params();
        for delay_ms in [200, 2_000] {
            let (mut relay, mut sender) = (Relay::new(), Sender::new(1, 1, 5_000));
            let (mut now, mut sent) = (Instant::now(), Vec::new());
            for step in 1..=6_u16 {
                for _ in 0..if step == 4 { delay_ms / 20 } else { 1 } {
                    now += Duration::from_millis(20);
                    if step > 1 && !relay.is_active(now) {
                        assert!(delay_ms > 600, "silence was sent in the middle of a key");
                        sender.next_header(8, 160, now);
                    }
                }
                let mut meta = PacketMeta::for_test(7, step, 800);
                meta.kind = PayloadKind::Event;
                let [high, low] = (step * 160).to_be_bytes();
                let (event, mut buffer) =
                    ([1, u8::from(step == 6) << 7, high, low], [0; DATAGRAM_LEN]);
                let (sender, send) = (&mut sender, &mut |_: &[u8]| true);
                let mut output = RelayOutput { params: &params, sender, buffer: &mut buffer, send };
                relay.forward((&meta, &event), &mut output, now);
                sent.extend(header::parse(&buffer).map(|packet| (packet.marker, packet.timestamp)));
            }
            let expected: Vec<_> = (0..6).map(|index| (index == 0, 5_000)).collect();
            assert_eq!(sent, expected, "{delay_ms} ms late");
            assert!(!relay.is_active(now + ACTIVE_TIMEOUT));
        }
    }

    #[test]
    fn a_real_time_stream_is_never_limited() {
        let start = Instant::now();
        let mut relay = Relay::new();
        for n in 0..10_000_u64 {
            assert!(relay.try_acquire(start + Duration::from_millis(n * 10)), "packet {n}");
        }
        // Packets are delayed for two seconds, then arrive together.
        let later = start + Duration::from_secs(102);
        assert!((0..100).all(|_| relay.try_acquire(later)));
        assert!(!relay.try_acquire(later));
    }
}
