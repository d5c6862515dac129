//! Receives a leg's RTP: checks its source, and detects DTMF and early media.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use yunling_switch_contract::{Codec, DtmfSource};

use super::header;
use super::reception::{Reception, SequenceCheck};
use crate::media::dtmf::dedup::{DtmfDedup, DtmfPath};
use crate::media::dtmf::goertzel::DtmfDetector;
use crate::media::dtmf::telephone_event::TelephoneEvents;
use crate::media::events::LegEvents;
use crate::media::mixer::packet_batch::{PacketBatch, PayloadKind};
use crate::media::shard::meter::Meter;
use crate::media::transport::latch::{Latch, Source};
use crate::media::transport::socket::Datagram;
use crate::media::{MediaParams, Phase, g711};

/// Comfort noise (RFC 3389), which is treated as silence.
const COMFORT_NOISE: u8 = 13;

/// The payload types that RTCP appears to have if it arrives on the RTP port (RFC 5761 §4).
const RTCP_PAYLOAD_TYPES: std::ops::RangeInclusive<u8> = 72..=76;

/// Early media has stopped after this long without a packet.
const EARLY_MEDIA_TIMEOUT: Duration = Duration::from_millis(800);
/// The timeout after comfort noise. It is longer than the gap between two rings.
const EARLY_PAUSE_TIMEOUT: Duration = Duration::from_secs(5);

/// The receiving side of a connected leg.
pub(crate) struct RtpReceiver {
    latch: Latch,
    reception: Reception,
    foreign: u64,
    telephone_events: TelephoneEvents,
    info_dedup: DtmfDedup,
    /// Pairs tones with telephone-events: gateways leak part of a tone before its event.
    tone_dedup: DtmfDedup,
    /// Whether the current telephone-event was already reported by SIP INFO.
    is_info_duplicate: bool,
    /// Present while in-band DTMF is expected.
    detector: Option<Box<DtmfDetector>>,
    early: EarlyMedia,
}

/// The state of audio before the answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum EarlyMedia {
    Absent,
    /// Holds the time of the last packet.
    Flowing(Instant),
    /// The peer has announced a pause with comfort noise, as between two rings.
    Paused(Instant),
}

/// The meaning of a payload type on this leg.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Payload {
    Audio(Codec),
    Event,
    ComfortNoise,
    Unknown,
}

impl RtpReceiver {
    pub(crate) fn new(params: &MediaParams) -> Self {
        Self {
            latch: Latch::new(params.remote, params.allowed_sources.clone())
                .with_latching(&params.latching),
            reception: Reception::default(),
            foreign: 0,
            telephone_events: TelephoneEvents::default(),
            info_dedup: DtmfDedup::default(),
            tone_dedup: DtmfDedup::default(),
            is_info_duplicate: false,
            detector: None,
            early: EarlyMedia::Absent,
        }
    }

    /// Applies new parameters after a re-INVITE.
    pub(crate) fn update(&mut self, params: &MediaParams) {
        self.latch.update(params.remote, params.allowed_sources.clone());
    }

    /// Turns in-band DTMF detection on or off.
    pub(crate) fn set_tone_detection(&mut self, on: bool) {
        if on != self.detector.is_some() {
            self.detector = on.then(|| Box::new(DtmfDetector::new()));
        }
    }

    /// The destination of our packets.
    pub(crate) fn peer(&self) -> SocketAddr {
        self.latch.destination()
    }

    /// Handles a datagram from the RTP port.
    pub(crate) fn on_datagram(
        &mut self,
        datagram: Datagram<'_>,
        params: &MediaParams,
        events: &LegEvents,
        batch: &mut PacketBatch,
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
        let Some(packet) = header::parse(datagram.bytes) else { return };
        if RTCP_PAYLOAD_TYPES.contains(&packet.payload_type) {
            return;
        }
        let payload = classify_payload(packet.payload_type, params);
        if source == Source::Candidate {
            if payload == Payload::Unknown {
                return;
            }
            self.latch.latch_to(datagram.from);
        }
        if !params.receive {
            return;
        }
        match self.reception.on_packet(packet.ssrc, packet.sequence) {
            SequenceCheck::Rejected => return,
            SequenceCheck::Accepted => {}
            SequenceCheck::NewSource => {
                self.telephone_events.reset();
                if let Some(detector) = &mut self.detector {
                    detector.reset();
                }
            }
        }
        meter.count_received();
        match payload {
            Payload::Audio(codec) => {
                batch.push(&packet, PayloadKind::Audio(codec), datagram.arrived);
                if params.phase == Phase::Early
                    && std::mem::replace(&mut self.early, EarlyMedia::Flowing(Instant::now()))
                        == EarlyMedia::Absent
                {
                    events.early_audio();
                }
                self.reception.update_jitter(packet.timestamp, datagram.arrived);
                if let Some(detector) = &mut self.detector {
                    let linear = g711::decode_table(codec);
                    let samples = packet.payload.iter().map(|code| linear[usize::from(*code)]);
                    let (info_dedup, tone_dedup) = (&mut self.info_dedup, &mut self.tone_dedup);
                    detector.feed(samples, |key| {
                        let now = Instant::now();
                        if tone_dedup.insert(DtmfPath::Tone, key, now)
                            && info_dedup.insert(DtmfPath::Media, key, now)
                        {
                            events.dtmf(key, DtmfSource::InBand);
                        }
                    });
                }
            }
            Payload::Event => {
                let (marker, timestamp) = (packet.marker, packet.timestamp);
                let now = Instant::now();
                match self.telephone_events.on_packet(marker, timestamp, packet.payload) {
                    Some(key) if params.phase == Phase::Answered => {
                        let is_new = self.tone_dedup.insert(DtmfPath::Media, key, now);
                        self.is_info_duplicate =
                            is_new && !self.info_dedup.insert(DtmfPath::Media, key, now);
                        if is_new && !self.is_info_duplicate {
                            events.dtmf(key, DtmfSource::TelephoneEvent);
                        }
                    }
                    // DTMF before the answer is not reported.
                    Some(_) => self.is_info_duplicate = false,
                    None => {
                        self.info_dedup.on_key_held(now);
                        self.tone_dedup.on_key_held(now);
                    }
                }
                // Restore the event's first timestamp, so that a listener does not see a second
                // digit.
                let timestamp = self.telephone_events.start_of(timestamp);
                let kind =
                    if self.is_info_duplicate { PayloadKind::Other } else { PayloadKind::Event };
                batch.push(&header::Packet { timestamp, ..packet }, kind, datagram.arrived);
            }
            Payload::ComfortNoise | Payload::Unknown => {
                if let (Payload::ComfortNoise, EarlyMedia::Flowing(at)) = (payload, self.early) {
                    self.early = EarlyMedia::Paused(at);
                }
                batch.push(&packet, PayloadKind::Other, datagram.arrived);
            }
        }
    }

    /// Returns true, once, when early media has stopped.
    pub(crate) fn poll_early_audio_stopped(&mut self, now: Instant) -> bool {
        let has_stopped = match self.early {
            EarlyMedia::Flowing(at) => now >= at + EARLY_MEDIA_TIMEOUT,
            EarlyMedia::Paused(at) => now >= at + EARLY_PAUSE_TIMEOUT,
            EarlyMedia::Absent => false,
        };
        if has_stopped {
            self.early = EarlyMedia::Absent;
        }
        has_stopped
    }

    /// Records a DTMF digit received by SIP INFO. Returns false if it already arrived in the media.
    pub(crate) fn on_info_dtmf(&mut self, key: char) -> bool {
        self.info_dedup.insert(DtmfPath::Signalling, key, Instant::now())
    }

    /// The reception statistics.
    pub(crate) fn reception(&mut self) -> &mut Reception {
        &mut self.reception
    }

    /// The number of packets from other sources.
    pub(crate) fn foreign(&self) -> u64 {
        self.foreign
    }
}

/// Either law is accepted regardless of the negotiated codec, because a peer may switch among those
/// offered (RFC 3264 §7).
fn classify_payload(payload_type: u8, params: &MediaParams) -> Payload {
    if [params.telephone_event, params.alt_telephone_event].contains(&Some(payload_type)) {
        return Payload::Event;
    }
    match payload_type {
        COMFORT_NOISE => Payload::ComfortNoise,
        _ if params.dynamic_type == Some(payload_type) => Payload::Audio(params.codec),
        _ => [Codec::Pcma, Codec::Pcmu]
            .into_iter()
            .find(|codec| codec.payload_type() == payload_type)
            .map_or(Payload::Unknown, Payload::Audio),
    }
}
