//! A handset's send path: chooses the content of each 20 ms packet.

use std::collections::VecDeque;

use crate::media::g711::{FRAME_SAMPLES, Law};
use crate::media::sounds::{KEY_MS, Sound};
use crate::media::tone::Tone;

/// Packets sent while a key is held. The end packets cover its last 20 ms.
const KEY_HELD_PACKETS: u16 = (KEY_MS / 20 - 1) as u16;
/// The end packet is sent three times (RFC 4733 §2.5.1.4).
const KEY_END_PACKETS: u16 = 3;
/// Audio packets between two keys, without which a receiver could merge them.
const KEY_GAP_PACKETS: u16 = 5;

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum PacketContent {
    /// The frame was filled with audio.
    Audio,
    /// A telephone-event payload (RFC 4733 §2.3), and whether it is the first of its key. All
    /// packets of a key carry the timestamp of the first.
    Key { payload: [u8; 4], first: bool },
}

/// The audio sender of one call.
#[derive(Debug)]
pub(crate) struct AudioSender {
    law: Law,
    background: Sound,
    background_position: usize,
    tone: Option<Tone>,
    queue: VecDeque<Sound>,
    position: usize,
    keys: VecDeque<u8>,
    key_packet_count: u16,
}

impl AudioSender {
    pub(crate) fn new(law: Law, background: Sound) -> Self {
        Self {
            law,
            background,
            background_position: 0,
            tone: None,
            queue: VecDeque::new(),
            position: 0,
            keys: VecDeque::new(),
            key_packet_count: 0,
        }
    }

    /// Sets the sound that loops when nothing else is playing.
    pub(crate) fn set_background(&mut self, background: Sound) {
        self.background = background;
        self.background_position = 0;
    }

    /// Sets a tone that replaces the background. `None` restores the background.
    pub(crate) fn set_tone(&mut self, tone: Option<Tone>) {
        self.tone = tone;
    }

    /// Queues a sound.
    pub(crate) fn play(&mut self, sound: Sound) {
        self.queue.push_back(sound);
    }

    /// Queues a key as a telephone-event. Returns false if the key is invalid.
    pub(crate) fn press(&mut self, key: char) -> bool {
        let event = event_code(key);
        self.keys.extend(event);
        event.is_some()
    }

    /// Produces the next packet. `at` is the time of its first sample, in samples since the
    /// simulator started.
    pub(crate) fn next_packet(
        &mut self,
        frame: &mut [u8; FRAME_SAMPLES],
        at: u64,
    ) -> PacketContent {
        if let Some(&event) = self.keys.front() {
            self.key_packet_count += 1;
            if self.key_packet_count <= KEY_HELD_PACKETS + KEY_END_PACKETS {
                let ended = self.key_packet_count > KEY_HELD_PACKETS;
                let steps = self.key_packet_count.min(KEY_HELD_PACKETS + 1);
                let duration = steps * FRAME_SAMPLES as u16;
                // E bit, and a power of −10 dBm0.
                let flags = if ended { 0x80 | 10 } else { 10 };
                let [high, low] = duration.to_be_bytes();
                return PacketContent::Key {
                    payload: [event, flags, high, low],
                    first: self.key_packet_count == 1,
                };
            }
            if self.key_packet_count == KEY_HELD_PACKETS + KEY_END_PACKETS + KEY_GAP_PACKETS {
                self.keys.pop_front();
                self.key_packet_count = 0;
            }
        }
        for (byte, at) in frame.iter_mut().zip(at..) {
            *byte = self.next_byte(at);
        }
        PacketContent::Audio
    }

    fn next_byte(&mut self, at: u64) -> u8 {
        while let Some(sound) = self.queue.front() {
            if let Some(&byte) = sound.bytes(self.law).get(self.position) {
                self.position += 1;
                return byte;
            }
            self.queue.pop_front();
            self.position = 0;
        }
        if let Some(tone) = self.tone {
            return self.law.encode(tone.sample(at));
        }
        let background = self.background.bytes(self.law);
        let byte = background[self.background_position % background.len()];
        self.background_position = (self.background_position + 1) % background.len();
        byte
    }
}

const DTMF_KEYS: &str = "0123456789*#ABCD";

/// The event code of a key (RFC 4733 §3.2).
pub(crate) fn event_code(key: char) -> Option<u8> {
    DTMF_KEYS.find(key.to_ascii_uppercase()).and_then(|index| u8::try_from(index).ok())
}

pub(crate) fn key_for_event(event: u8) -> Option<char> {
    DTMF_KEYS.chars().nth(usize::from(event))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::media::sounds::Sounds;

    #[test]
    fn a_key_is_held_for_100_ms_and_ends_three_times() {
        let mut sender = AudioSender::new(Law::Pcma, Sounds::new().background);
        assert!(sender.press('1') && sender.press('#') && !sender.press('x'));
        let mut frame = [0; FRAME_SAMPLES];
        for event in [1, 11] {
            let packets: Vec<_> = (0..7).map(|_| sender.next_packet(&mut frame, 0)).collect();
            let expected: Vec<_> =
                [(10, 160), (10, 320), (10, 480), (10, 640), (138, 800), (138, 800), (138, 800)]
                    .into_iter()
                    .map(|(flags, duration): (u8, u16)| {
                        let [high, low] = duration.to_be_bytes();
                        PacketContent::Key {
                            payload: [event, flags, high, low],
                            first: duration == 160,
                        }
                    })
                    .collect();
            assert_eq!(packets, expected);
            for _ in 0..5 {
                assert_eq!(sender.next_packet(&mut frame, 0), PacketContent::Audio);
            }
        }
        assert_eq!(sender.next_packet(&mut frame, 0), PacketContent::Audio);
    }

    #[test]
    fn queued_sound_precedes_the_background_without_a_gap() {
        let sounds = Sounds::new();
        let mut sender = AudioSender::new(Law::Pcmu, sounds.ringback.clone());
        sender.play(sounds.hello.clone());
        let mut sent = Vec::new();
        let mut frame = [0; FRAME_SAMPLES];
        for _ in 0..(40 + 300) {
            sender.next_packet(&mut frame, 0);
            sent.extend_from_slice(&frame);
        }
        let ringback = sounds.ringback.bytes(Law::Pcmu);
        let expected = [sounds.hello.bytes(Law::Pcmu), ringback, ringback].concat();
        assert_eq!(sent, expected[..sent.len()]);
    }

    #[test]
    fn event_codes_and_keys_round_trip() {
        for (event, key) in (0..16).zip("0123456789*#ABCD".chars()) {
            assert_eq!((event_code(key), key_for_event(event)), (Some(event), Some(key)));
        }
        assert_eq!(key_for_event(16), None);
    }
}
