//! Converts telephone-events to DTMF tones (ITU-T Q.23), packet by packet, for a peer that did not
//! negotiate telephone-event. Pure.

use std::time::{Duration, Instant};

use yunling_switch_contract::{Codec, SAMPLE_RATE_HZ};

use crate::media::g711;

/// Rows and columns of the keypad.
const LOW_HZ: [f32; 4] = [697.0, 770.0, 852.0, 941.0];
const HIGH_HZ: [f32; 4] = [1_209.0, 1_336.0, 1_477.0, 1_633.0];

/// Row and column of each event code: `0` to `9`, `*`, `#`, `A` to `D` (RFC 4733 §3.2).
const KEYPAD_POSITIONS: [(usize, usize); 16] = [
    (3, 1),
    (0, 0),
    (0, 1),
    (0, 2),
    (1, 0),
    (1, 1),
    (1, 2),
    (2, 0),
    (2, 1),
    (2, 2),
    (3, 0),
    (3, 2),
    (0, 3),
    (1, 3),
    (2, 3),
    (3, 3),
];

/// About −9 and −7 dBm0. The high tone is louder, because lines attenuate it more.
const LOW_AMPLITUDE: f32 = 8_000.0;
const HIGH_AMPLITUDE: f32 = 10_000.0;

/// The most samples that one packet may add: 60 ms. If more was lost, the tone starts late.
pub(crate) const MAX_SAMPLES: u16 = 480;

/// How far tones may run ahead of the clock, so that a peer cannot trigger them faster than real
/// time.
const MAX_LEAD: Duration = Duration::from_millis(100);

/// Every detector recognises a tone of 50 ms.
const DETECTABLE_SAMPLES: u16 = 400;
/// A longer delay empties the receiver's jitter buffer.
const MAX_GAP: Duration = Duration::from_millis(100);

/// Generates the tone of the current DTMF key.
#[derive(Debug, Default)]
pub(crate) struct DtmfToneGenerator {
    key: Option<Key>,
    /// When the audio generated so far ends.
    ends_at: Option<Instant>,
}

#[derive(Debug, Clone, Copy)]
struct Key {
    code: u8,
    timestamp: u32,
    /// The number of samples generated.
    generated: u16,
}

/// The part of a tone that one packet adds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ToneSegment {
    /// The offset from the start of the tone, in samples.
    pub(crate) offset: u16,
    pub(crate) samples: u16,
}

impl DtmfToneGenerator {
    /// Writes the samples that an event packet adds to its tone into `frame`. Returns `None` if the
    /// packet adds nothing, is not a DTMF event or arrives faster than real time.
    pub(crate) fn extend(
        &mut self,
        timestamp: u32,
        event: &[u8],
        codec: Codec,
        frame: &mut [u8],
        now: Instant,
    ) -> Option<ToneSegment> {
        let &[code, _, high, low] = event.first_chunk::<4>()?;
        let (row, column) = *KEYPAD_POSITIONS.get(usize::from(code))?;
        let duration = u16::from_be_bytes([high, low]);
        let generated = match self.key {
            Some(key) if (key.code, key.timestamp) == (code, timestamp) => key.generated,
            _ => 0,
        };
        // After a gap, the rest of an already detectable tone would be heard as a second digit.
        if generated >= DETECTABLE_SAMPLES
            && self.ends_at.is_some_and(|ends_at| now > ends_at + MAX_GAP)
        {
            return None;
        }
        let start = self.ends_at.filter(|ends_at| *ends_at > now).unwrap_or(now);
        if duration <= generated || start > now + MAX_LEAD {
            return None;
        }
        let offset = generated.max(duration.saturating_sub(MAX_SAMPLES));
        let samples = (duration - offset).min(u16::try_from(frame.len()).unwrap_or(MAX_SAMPLES));
        let tone = |hz: f32, sample: f32| {
            (std::f32::consts::TAU * hz * sample / SAMPLE_RATE_HZ as f32).sin()
        };
        for (at, out) in (offset..duration).zip(&mut frame[..usize::from(samples)]) {
            let sample = f32::from(at);
            let sum = LOW_AMPLITUDE * tone(LOW_HZ[row], sample)
                + HIGH_AMPLITUDE * tone(HIGH_HZ[column], sample);
            *out = g711::encode(sum as i16, codec);
        }
        self.key = Some(Key { code, timestamp, generated: offset + samples });
        let time_ms = u64::from(samples) * 1_000 / u64::from(SAMPLE_RATE_HZ);
        self.ends_at = Some(start + Duration::from_millis(time_ms));
        Some(ToneSegment { offset, samples })
    }
}

#[cfg(test)]
mod tests {
    use super::super::goertzel::DtmfDetector;
    use super::*;

    #[test]
    fn a_tone_is_not_resumed_after_a_gap() {
        for (delay_ms, is_resumed) in [(80, true), (260, false)] {
            let (mut tone, mut frame, now) =
                (DtmfToneGenerator::default(), [0; 480], Instant::now());
            assert!(tone.extend(1, &[1, 0, 1, 224], Codec::Pcma, &mut frame, now).is_some());
            let later = now + Duration::from_millis(delay_ms);
            let rest = tone.extend(1, &[1, 0, 2, 128], Codec::Pcma, &mut frame, later);
            assert_eq!(rest.is_some(), is_resumed, "{delay_ms} ms");
        }
    }

    fn event(code: u8, duration: u16) -> [u8; 4] {
        let [high, low] = duration.to_be_bytes();
        [code, 10, high, low]
    }

    #[test]
    fn each_tone_is_detected_as_its_digit() {
        for (code, key) in (0..16).zip("0123456789*#ABCD".chars()) {
            let (mut tone, mut detector) = (DtmfToneGenerator::default(), DtmfDetector::new());
            let mut detected = String::new();
            let start = Instant::now();
            let silence = |detector: &mut DtmfDetector, detected: &mut String| {
                detector.feed(std::iter::repeat_n(0, 800), |key| detected.push(key));
            };
            silence(&mut detector, &mut detected);
            for n in 1..=5 {
                let mut frame = [0; 480];
                let now = start + Duration::from_millis(20) * u32::from(n);
                let segment = tone.extend(7, &event(code, n * 160), Codec::Pcmu, &mut frame, now);
                assert_eq!(segment, Some(ToneSegment { offset: (n - 1) * 160, samples: 160 }));
                let linear = g711::decode_table(Codec::Pcmu);
                let samples = frame[..160].iter().map(|code| linear[usize::from(*code)]);
                detector.feed(samples, |key| detected.push(key));
            }
            silence(&mut detector, &mut detected);
            assert_eq!(detected, key.to_string());
        }
    }

    #[test]
    fn repeated_or_invalid_events_generate_nothing() {
        let now = Instant::now();
        let mut tone = DtmfToneGenerator::default();
        let mut frame = [0; 480];
        let mut extend = |timestamp, event: &[u8]| {
            let segment = tone.extend(timestamp, event, Codec::Pcma, &mut frame, now);
            segment.map(|segment| (segment.offset, segment.samples))
        };
        assert_eq!(extend(1, &event(5, 0)), None);
        assert_eq!(extend(1, &event(5, 160)), Some((0, 160)));
        assert_eq!(extend(1, &event(5, 160)), None, "a retransmitted end adds no audio");
        assert_eq!(extend(1, &event(16, 160)), None, "event 16 is not a DTMF key");
        assert_eq!(extend(1, &[5, 0]), None, "a truncated event is ignored");
        assert_eq!(extend(2, &event(5, 1_000)), Some((520, 480)), "first packets lost");
        assert_eq!(extend(3, &event(5, u16::MAX)), Some((65_055, 480)), "maximum duration");
    }

    #[test]
    fn tones_are_limited_to_real_time() {
        let now = Instant::now();
        let (mut tone, mut frame) = (DtmfToneGenerator::default(), [0; 480]);
        let generated: u16 = (0..1_000)
            .filter_map(|n| tone.extend(n, &event(1, 480), Codec::Pcma, &mut frame, now))
            .map(|segment| segment.samples)
            .sum();
        assert!(generated <= 2 * 800, "{generated}");
    }
}
