//! The audio that a phone received, with per-packet tone detection (Goertzel).

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;

use super::sound::{Law, RATE_HZ};

/// The detection threshold. Phones send at 6,000, prompts and tones at 4,500 or more, and music is
/// weaker at these frequencies.
pub(crate) const MIN_AMPLITUDE: f32 = 2_000.0;
/// Anything shorter is spectral splatter from a click.
const MIN_TONE_US: i64 = 60_000;
/// Shorter gaps are ignored, because a packet may be late on a busy machine.
const MIN_PAUSE_US: i64 = 90_000;
const PACKET_US: i64 = 20_000;

/// All the audio that a phone received in one call.
#[derive(Debug, Default, Clone)]
pub(crate) struct ReceivedAudio {
    packets: Vec<Packet>,
}

#[derive(Debug, Clone)]
struct Packet {
    /// Arrival, microseconds since the Unix epoch.
    at_us: i64,
    samples: Vec<i16>,
}

impl ReceivedAudio {
    /// Reads the simulator's packet log (switch/carrier-sim/src/media/packet_log.rs).
    pub(crate) fn from_packet_log(path: &Path, law: Law) -> Self {
        let text = std::fs::read_to_string(path).unwrap();
        // The last line may be incomplete.
        let lines = text.split_inclusive('\n').filter(|line| line.ends_with('\n'));
        let packets = lines.map(|line| {
            let fields: Vec<&str> = line.trim_end_matches('\n').split(' ').collect();
            let [at_us, _, _, payload] = fields[..] else {
                panic!("malformed packet log line {line:?}")
            };
            let codes: Vec<u8> = (0..payload.len() / 2)
                .map(|at| u8::from_str_radix(&payload[2 * at..2 * at + 2], 16).unwrap())
                .collect();
            Packet { at_us: at_us.parse().unwrap(), samples: law.decode(&codes) }
        });
        Self { packets: packets.collect() }
    }

    pub(crate) fn push(&mut self, at_us: i64, samples: Vec<i16>) {
        self.packets.push(Packet { at_us, samples });
    }

    /// Returns the spans in which this tone was heard, in microseconds since the Unix epoch.
    pub(crate) fn tone_spans(&self, hz: u16) -> Vec<Range<i64>> {
        let mut spans: Vec<Range<i64>> = Vec::new();
        for packet in &self.packets {
            if amplitude(&packet.samples, hz) < MIN_AMPLITUDE {
                continue;
            }
            match spans.last_mut() {
                Some(last) if packet.at_us - last.end < MIN_PAUSE_US => {
                    last.end = packet.at_us + PACKET_US;
                }
                _ => spans.push(packet.at_us..packet.at_us + PACKET_US),
            }
        }
        spans.retain(|span| span.end - span.start >= MIN_TONE_US);
        spans
    }

    /// The samples of each packet, in order of arrival.
    pub(crate) fn frames(&self) -> Vec<&[i16]> {
        self.packets.iter().map(|packet| packet.samples.as_slice()).collect()
    }

    /// Returns the span of a tone that must have been heard exactly once.
    pub(crate) fn expect_once(&self, name: &str, hz: u16) -> Range<i64> {
        let spans = self.tone_spans(hz);
        let [span] = &spans[..] else {
            panic!("{name}: {hz} Hz was heard {} times in {:?}", spans.len(), self.summary())
        };
        span.clone()
    }

    /// Panics if this tone was heard.
    pub(crate) fn assert_absent(&self, name: &str, hz: u16) {
        let spans = self.tone_spans(hz);
        assert!(spans.is_empty(), "{name}: {hz} Hz was heard: {:?}", self.summary());
    }

    /// Returns the RMS level in this time range, or 0 if no packets arrived.
    pub(crate) fn rms(&self, between: &Range<i64>) -> f64 {
        let within = self.packets.iter().filter(|packet| between.contains(&packet.at_us));
        let samples: Vec<f64> =
            within.flat_map(|packet| &packet.samples).map(|sample| f64::from(*sample)).collect();
        let sum: f64 = samples.iter().map(|sample| sample * sample).sum();
        if samples.is_empty() { 0.0 } else { (sum / samples.len() as f64).sqrt() }
    }

    /// The arrival time of the last packet.
    pub(crate) fn last_us(&self) -> i64 {
        self.packets.last().map_or(0, |packet| packet.at_us)
    }

    /// Lists every test tone heard, with its spans in milliseconds since the first packet, for
    /// failure messages.
    pub(crate) fn summary(&self) -> BTreeMap<u16, Vec<Range<i64>>> {
        let start = self.packets.first().map_or(0, |packet| packet.at_us);
        let ms = |at_us: i64| (at_us - start) / 1_000;
        (450..=3_050)
            .step_by(200)
            .map(|hz| {
                let spans = self.tone_spans(hz).into_iter();
                (hz, spans.map(|range| ms(range.start)..ms(range.end)).collect::<Vec<_>>())
            })
            .filter(|(_, spans)| !spans.is_empty())
            .collect()
    }
}

/// The amplitude of a tone in these samples; exact for whole periods.
pub(crate) fn amplitude(samples: &[i16], hz: u16) -> f32 {
    let angle = std::f32::consts::TAU * f32::from(hz) / RATE_HZ as f32;
    let factor = 2.0 * angle.cos();
    let (mut a, mut b) = (0.0_f32, 0.0_f32);
    for sample in samples {
        (a, b) = (f32::from(*sample) + factor * a - b, a);
    }
    let power = (a * a + b * b - factor * a * b).max(0.0);
    2.0 * power.sqrt() / samples.len().max(1) as f32
}
