//! What one leg's peer says on its way to another leg's peer: the datagrams that go out for those
//! that came in, and how many may.
//!
//! Audio is cut to the listener's packet length if it has another. Equal codecs are copied, the two
//! laws translated by table. A key goes on as the key that it is,
//! under the payload type that the other side agreed on; where it agreed on none, its tone is made.
//! What cannot be passed on leaves no gap in the numbering, what was lost does. Pure.

use std::time::{Duration, Instant};

use super::heard::{Said, What};
use super::key_tone::{self, KeyTone};
use super::packetizer::Packetizer;
use super::rtp::{self, Header};
use super::sender::Sender;
use super::{Agreed, g711};

/// The longest datagram that is passed on: the longest that is read.
pub(super) const DATAGRAM_LEN: usize = super::socket::DATAGRAM_LEN;

/// Within this time of a packet that was passed on, no silence of our own goes out: a few lost ones
/// are a gap that the peer must see, many are silence.
const PASSED_FOR: Duration = Duration::from_millis(100);

/// A key that has ended is over after this long: its end packet comes three times.
const PRESSED_FOR: Duration = Duration::from_millis(70);

/// Speech that breaks off, or a key without its end packet, is waited for this long, in case the
/// rest is delayed.
const STALLED_FOR: Duration = Duration::from_millis(600);

/// The end bit of an event (RFC 4733 §2.3).
const END: u8 = 0x80;

/// Events beyond the keys (RFC 4733 §3.2) were not agreed on.
const KEYS: u8 = 16;

/// Octets of an event (RFC 4733 §2.3).
const EVENT_LEN: usize = 4;

/// Packets to one peer at once: those of two seconds, which a network may hold back and then
/// deliver together.
const MOST_AT_ONCE: u32 = 100;

/// The time in which one more may follow: 250 a second are more than 10 ms a packet and keys make.
const PACE: Duration = Duration::from_millis(4);

/// The way to one peer.
#[derive(Debug)]
pub(super) struct Relay {
    /// When a packet was passed on last.
    passed: Option<Instant>,
    /// The source's last packet was audio.
    is_speaking: bool,
    /// The key that was passed on last.
    key: Option<Key>,
    tone: KeyTone,
    packetizer: Packetizer,
    budget: Budget,
}

/// Limits the packet rate.
#[derive(Debug)]
struct Budget {
    /// Packets that may follow now.
    room: u32,
    /// When the last one of `room` was gained.
    gained: Option<Instant>,
}

#[derive(Debug, Clone, Copy)]
struct Key {
    /// The SSRC and timestamp that the event came with.
    source: (u32, u32),
    /// The timestamp that it was sent with.
    timestamp: Option<u32>,
    has_ended: bool,
    /// When its last packet was passed on.
    at: Instant,
}

/// The stream to the listener.
pub(super) struct Outlet<'a> {
    pub(super) agreed: &'a Agreed,
    pub(super) sender: &'a mut Sender,
    /// Scratch space.
    pub(super) buffer: &'a mut [u8; DATAGRAM_LEN],
    /// Sends a datagram, and returns whether it left.
    pub(super) send: &'a mut dyn FnMut(&[u8]) -> bool,
}

impl Relay {
    /// Nothing was passed on yet.
    pub(super) fn new() -> Self {
        Self {
            passed: None,
            is_speaking: false,
            key: None,
            tone: KeyTone::default(),
            packetizer: Packetizer::default(),
            budget: Budget { room: MOST_AT_ONCE, gained: None },
        }
    }

    /// Whether another leg's packets keep the peer supplied.
    pub(super) fn supplies(&self, now: Instant) -> bool {
        self.passed.is_some_and(|at| now < at + PASSED_FOR) || self.is_pressing(now)
    }

    /// Whether the source's next audio may only be delayed. Silence in its place would cut into the
    /// speech, and move the delayed packets ahead of the clock.
    pub(super) fn awaits_audio(&self, now: Instant) -> bool {
        self.is_speaking && self.passed.is_some_and(|at| now < at + STALLED_FOR)
    }

    /// Whether a key is under way to the peer. Nothing else goes out meanwhile, or its packets would
    /// not belong together.
    pub(super) fn is_pressing(&self, now: Instant) -> bool {
        self.key
            .is_some_and(|key| now < key.at + if key.has_ended { PRESSED_FOR } else { STALLED_FOR })
    }

    /// Whether one more packet may go: a peer that is flooded floods nobody else.
    pub(super) fn has_room(&mut self, now: Instant) -> bool {
        self.budget.spend(now)
    }

    /// Passes a packet on. Returns false if the listener cannot take it.
    pub(super) fn pass_on(
        &mut self,
        (said, payload): (&Said, &[u8]),
        outlet: &mut Outlet<'_>,
        now: Instant,
    ) -> bool {
        let passed = match said.what {
            What::Audio(_) if self.is_covered_by_key(payload, outlet.agreed, now) => None,
            What::Audio(_) => self.audio(said, payload, outlet, now),
            What::Event => self.event(said, payload, outlet, now),
            What::Other => None,
        };
        self.is_speaking = matches!(said.what, What::Audio(_));
        if passed.is_some() {
            self.passed = Some(now);
        } else {
            self.packetizer.pause();
            outlet.sender.leave_out(said);
        }
        passed.is_some()
    }

    /// Sends the audio that waits for a full packet, if the source has stopped.
    pub(super) fn flush_if_idle(&mut self, outlet: &mut Outlet<'_>, now: Instant) {
        if let Some(passed) = self.passed.filter(|passed| now >= *passed + PASSED_FOR)
            && !self.awaits_audio(now)
        {
            self.flush(outlet, passed);
        }
    }

    /// Drops that audio and stops waiting, because the listener hears something else.
    pub(super) fn discard(&mut self) {
        self.is_speaking = false;
        self.packetizer.flush(&mut |_, _| ());
    }

    fn flush(&mut self, outlet: &mut Outlet<'_>, now: Instant) {
        self.packetizer.flush(&mut |said, frame| {
            if self.budget.spend(now) {
                outlet.audio(said, frame, now);
            }
        });
    }

    /// Some peers send audio during a key. It cannot share the stream with the key's tone, or be cut
    /// to another length between the key's packets.
    fn is_covered_by_key(&self, audio: &[u8], agreed: &Agreed, now: Instant) -> bool {
        self.key.is_some_and(|key| !key.has_ended && now < key.at + PRESSED_FOR)
            && (agreed.telephone_event.is_none() || audio.len() != agreed.frame_samples())
    }

    fn audio(
        &mut self,
        said: &Said,
        payload: &[u8],
        outlet: &mut Outlet<'_>,
        now: Instant,
    ) -> Option<()> {
        let frame = outlet.agreed.frame_samples();
        if payload.is_empty() {
            return None;
        }
        if payload.len() == frame && !self.packetizer.is_active() {
            return outlet.audio(said, payload, now);
        }
        // The packet has paid for one frame.
        let mut is_paid = true;
        self.packetizer.push(said, payload, frame, &mut |said, frame| {
            if std::mem::take(&mut is_paid) || self.budget.spend(now) {
                outlet.audio(said, frame, now);
            }
        });
        Some(())
    }

    fn event(
        &mut self,
        said: &Said,
        payload: &[u8],
        outlet: &mut Outlet<'_>,
        now: Instant,
    ) -> Option<()> {
        let event = payload.first_chunk::<EVENT_LEN>().filter(|event| event[0] < KEYS)?;
        let source = (said.ssrc, said.timestamp);
        let mut key = self.key.filter(|key| key.source == source).unwrap_or_else(|| {
            self.flush(outlet, now);
            Key { source, timestamp: None, has_ended: false, at: now }
        });
        let ends = !key.has_ended && event[1] & END != 0;
        (key.at, key.has_ended) = (now, key.has_ended || ends);
        let key = self.key.insert(key);
        let Some(payload_type) = outlet.agreed.telephone_event else {
            let passed = self.tone(said, event, outlet, now);
            if ends {
                self.flush(outlet, now);
            }
            return passed;
        };
        let mut header = outlet.sender.pass_on(said, payload_type, 0, now)?;
        // With another timestamp or a marker, the rest would be a second key.
        header.marker &= key.timestamp.is_none();
        header.timestamp = *key.timestamp.get_or_insert(header.timestamp);
        outlet.buffer[rtp::HEADER_LEN..][..EVENT_LEN].copy_from_slice(event);
        outlet.finish(header, EVENT_LEN);
        Some(())
    }

    fn tone(
        &mut self,
        said: &Said,
        event: &[u8],
        outlet: &mut Outlet<'_>,
        now: Instant,
    ) -> Option<()> {
        let (codec, mut codes) = (outlet.agreed.codec, [0; key_tone::MOST as usize]);
        let stretch = self.tone.extend(said.timestamp, event, codec, &mut codes, now)?;
        let timestamp = said.timestamp.wrapping_add(stretch.offset.into());
        let mut tone = Said::audio(codec, said.ssrc, said.sequence, timestamp);
        tone.marker = said.marker;
        self.audio(&tone, &codes[..stretch.samples.into()], outlet, now)
    }
}

impl Budget {
    fn spend(&mut self, now: Instant) -> bool {
        let gained = *self.gained.get_or_insert(now);
        let time = now.saturating_duration_since(gained);
        let more = u32::try_from(time.as_nanos() / PACE.as_nanos()).unwrap_or(u32::MAX);
        if more > 0 {
            self.room = self.room.saturating_add(more).min(MOST_AT_ONCE);
            self.gained = Some(if self.room == MOST_AT_ONCE { now } else { gained + PACE * more });
        }
        let has_room = self.room > 0;
        self.room = self.room.saturating_sub(1);
        has_room
    }
}

impl Outlet<'_> {
    /// Sends one frame of the listener's length.
    fn audio(&mut self, said: &Said, frame: &[u8], now: Instant) -> Option<()> {
        let What::Audio(codec) = said.what else { return None };
        let header =
            self.sender.pass_on(said, self.agreed.audio_type(), frame.len() as u16, now)?;
        let body = &mut self.buffer[rtp::HEADER_LEN..][..frame.len()];
        if codec == self.agreed.codec {
            body.copy_from_slice(frame);
        } else {
            let codes = g711::translation(codec, self.agreed.codec);
            for (code, said) in body.iter_mut().zip(frame) {
                *code = codes[usize::from(*said)];
            }
        }
        self.finish(header, frame.len());
        Some(())
    }

    /// Sends the payload that is in the buffer.
    fn finish(&mut self, header: Header, length: usize) {
        self.buffer[..rtp::HEADER_LEN].copy_from_slice(&header.to_bytes());
        if (self.send)(&self.buffer[..rtp::HEADER_LEN + length]) {
            self.sender.sent(length);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flood_is_passed_on_as_a_trickle() {
        let start = Instant::now();
        let mut relay = Relay::new();
        let passed = (0..100_000_u64)
            .filter(|n| relay.has_room(start + Duration::from_micros(n * 20)))
            .count();
        // Two seconds of it.
        assert!((590..=610).contains(&passed), "{passed}");
    }

    #[test]
    fn a_delayed_key_stays_one_event() {
        let agreed = crate::media::tests::hostile::agreed();
        for delay_ms in [200, 2_000] {
            let (mut relay, mut sender) = (Relay::new(), Sender::new(1, 1, 5_000));
            let (mut now, mut sent) = (Instant::now(), Vec::new());
            for step in 1..=6_u16 {
                for _ in 0..if step == 4 { delay_ms / 20 } else { 1 } {
                    now += Duration::from_millis(20);
                    if step > 1 && !relay.supplies(now) {
                        assert!(delay_ms > 600, "silence was sent in the middle of a key");
                        sender.next(8, 160, now);
                    }
                }
                let mut said = Said::for_test(7, step, 800);
                said.what = What::Event;
                let [high, low] = (step * 160).to_be_bytes();
                let (event, mut buffer) =
                    ([1, u8::from(step == 6) << 7, high, low], [0; DATAGRAM_LEN]);
                let (sender, send) = (&mut sender, &mut |_: &[u8]| true);
                let mut outlet = Outlet { agreed: &agreed, sender, buffer: &mut buffer, send };
                relay.pass_on((&said, &event), &mut outlet, now);
                sent.extend(rtp::parse(&buffer).map(|packet| (packet.marker, packet.timestamp)));
            }
            let expected: Vec<_> = (0..6).map(|index| (index == 0, 5_000)).collect();
            assert_eq!(sent, expected, "{delay_ms} ms late");
            assert!(!relay.supplies(now + PASSED_FOR));
        }
    }

    #[test]
    fn who_sends_in_time_is_never_held_up() {
        let start = Instant::now();
        let mut relay = Relay::new();
        for n in 0..10_000_u64 {
            assert!(relay.has_room(start + Duration::from_millis(n * 10)), "packet {n}");
        }
        // Held back for two seconds, then all at once.
        let later = start + Duration::from_secs(102);
        assert!((0..100).all(|_| relay.has_room(later)));
        assert!(!relay.has_room(later));
    }
}
