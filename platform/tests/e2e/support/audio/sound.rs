//! Audio analysis for tests: G.711, downsampling of studio recordings, and cross-correlation. No
//! code is shared with the product.

use std::ops::Range;
use std::path::Path;

use yunling_testkit::signal::dot;

/// The telephony sample rate.
pub(crate) const RATE_HZ: usize = 8_000;

/// Samples in a 20 ms packet.
const PACKET_SAMPLES: usize = RATE_HZ / 50;

/// A G.711 companding law.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Law {
    Pcma,
    Pcmu,
}

impl Law {
    /// Decodes to 16-bit samples (ITU-T G.711, tables 1 and 2).
    pub(crate) fn decode(self, codes: &[u8]) -> Vec<i16> {
        codes.iter().map(|code| self.decode_one(*code)).collect()
    }

    /// Returns the code nearest to this sample.
    pub(crate) fn encode(self, sample: i16) -> u8 {
        let distance = |code: &u8| self.decode_one(*code).abs_diff(sample);
        (0..=u8::MAX).min_by_key(distance).expect("the range is not empty")
    }

    /// The decoded value of the silence code.
    pub(crate) fn silence(self) -> i16 {
        match self {
            Self::Pcma => self.decode_one(0xD5),
            Self::Pcmu => self.decode_one(0xFF),
        }
    }

    fn decode_one(self, code: u8) -> i16 {
        match self {
            Self::Pcma => {
                let code = code ^ 0x55;
                let (segment, step) = ((code >> 4) & 7, i16::from(code & 15));
                let magnitude = match segment {
                    0 => (step << 4) + 8,
                    _ => ((step << 4) + 0x108) << (segment - 1),
                };
                if code & 0x80 == 0 { -magnitude } else { magnitude }
            }
            Self::Pcmu => {
                let code = !code;
                let magnitude = ((i16::from(code & 15) << 3) + 0x84) << ((code >> 4) & 7);
                if code & 0x80 == 0 { magnitude - 0x84 } else { 0x84 - magnitude }
            }
        }
    }
}

pub(crate) fn to_floats(samples: &[i16]) -> Vec<f32> {
    samples.iter().map(|sample| f32::from(*sample)).collect()
}

/// Reads a 16 kHz recording, downsamples it to 8 kHz and trims the silence around it.
pub(crate) fn studio_recording(path: &Path) -> Vec<f32> {
    let mut reader = hound::WavReader::open(path).unwrap();
    assert_eq!((reader.spec().sample_rate, reader.spec().channels), (16_000, 1), "{path:?}");
    let samples: Vec<i16> = reader.samples().map(Result::unwrap).collect();
    trim_silence(&downsample_by_two(&to_floats(&samples)))
}

/// Low-pass filters at the new Nyquist frequency (a 63-tap windowed sinc) and takes every second
/// sample.
fn downsample_by_two(samples: &[f32]) -> Vec<f32> {
    const HALF_TAPS: i32 = 31;
    let tap = |n: i32| {
        let x = n as f32 * std::f32::consts::FRAC_PI_2;
        let sinc = if n == 0 { 0.5 } else { x.sin() / (x * 2.0) };
        let phase = std::f32::consts::PI * n as f32 / (HALF_TAPS + 1) as f32;
        sinc * (0.5 + 0.5 * phase.cos())
    };
    let taps: Vec<f32> = (-HALF_TAPS..=HALF_TAPS).map(tap).collect();
    let half_taps = HALF_TAPS as usize;
    (0..samples.len())
        .step_by(2)
        .map(|at| {
            let from = at.saturating_sub(half_taps);
            let to = (at + half_taps + 1).min(samples.len());
            let taps = &taps[from + half_taps - at..];
            samples[from..to].iter().zip(taps).map(|(sample, tap)| sample * tap).sum()
        })
        .collect()
}

/// Returns the span from the first to the last 10 ms frame within 30 dB of the loudest.
fn trim_silence(samples: &[f32]) -> Vec<f32> {
    const FRAME: usize = RATE_HZ / 100;
    let energy = |frame: &[f32]| frame.iter().map(|sample| sample * sample).sum::<f32>();
    let energies: Vec<f32> = samples.chunks(FRAME).map(energy).collect();
    let threshold = energies.iter().copied().fold(0.0, f32::max) / 1_000.0;
    let first = energies.iter().position(|energy| *energy > threshold).unwrap_or(0);
    let last = energies.iter().rposition(|energy| *energy > threshold).unwrap_or(0);
    samples[first * FRAME..((last + 1) * FRAME).min(samples.len())].to_vec()
}

/// The best match of one signal within another.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Match {
    /// The index of the first sample.
    pub(crate) at: usize,
    /// Normalised cross-correlation, at most 1.
    pub(crate) correlation: f32,
}

/// Finds the offset within `starts` at which `heard` best matches `wanted`.
pub(crate) fn find(wanted: &[f32], heard: &[f32], starts: Range<usize>) -> Match {
    let wanted_energy = dot(wanted, wanted);
    let mut best = Match { at: starts.start, correlation: -1.0 };
    for at in starts {
        let Some(window) = heard.get(at..at + wanted.len()) else { break };
        let product = dot(window, wanted);
        // Only a positive product can be the best, so skip the energy, which would double the cost.
        if product < 0.0 && best.correlation >= 0.0 {
            continue;
        }
        let correlation =
            product / (wanted_energy * dot(window, window)).sqrt().max(f32::MIN_POSITIVE);
        if correlation > best.correlation {
            best = Match { at, correlation };
        }
    }
    best
}

/// Correlates two signals, skipping lost packets, which appear as runs of one value.
pub(crate) fn correlation_ignoring_loss(wanted: &[f32], heard: &[f32]) -> f32 {
    const MIN_LOST_SAMPLES: usize = RATE_HZ / 100;
    let mut received = vec![true; heard.len()];
    let mut from = 0;
    for run in heard.chunk_by(|a, b| a == b) {
        if run.len() >= MIN_LOST_SAMPLES {
            received[from..from + run.len()].fill(false);
        }
        from += run.len();
    }
    let [mut product, mut wanted_energy, mut heard_energy] = [0.0_f32; 3];
    for ((a, b), _) in wanted.iter().zip(heard).zip(received).filter(|(_, received)| *received) {
        (product, wanted_energy, heard_energy) =
            (product + a * b, wanted_energy + a * a, heard_energy + b * b);
    }
    product / (wanted_energy * heard_energy).sqrt().max(f32::MIN_POSITIVE)
}

/// Formats a sample offset for failure messages.
pub(crate) fn format_seconds(samples: usize) -> String {
    format!("{:.3} s", samples as f64 / RATE_HZ as f64)
}

/// Checks a recording in order, as silence and segments that must match sample for sample.
pub(crate) struct RecordingCursor<'a> {
    heard: &'a [i16],
    silence: i16,
    position: usize,
}

impl<'a> RecordingCursor<'a> {
    pub(crate) fn new(heard: &'a [i16], law: Law) -> Self {
        Self { heard, silence: law.silence(), position: 0 }
    }

    pub(crate) fn position(&self) -> usize {
        self.position
    }

    /// Skips silence, then expects all of `wanted`, sample for sample. Returns the index of its
    /// first sample.
    pub(crate) fn expect(&mut self, name: &str, wanted: &[i16]) -> usize {
        let (start, length) = self.match_prefix(name, wanted);
        assert!(
            length == wanted.len(),
            "{name}: heard as expected from {} on for {} of {}, then {:?} instead of {:?}",
            format_seconds(start),
            format_seconds(length),
            format_seconds(wanted.len()),
            self.heard[start + length..].iter().take(8).collect::<Vec<_>>(),
            wanted[length..].iter().take(8).collect::<Vec<_>>(),
        );
        self.position = start + length;
        start
    }

    /// Skips silence, then expects a prefix of `wanted` that ends at a packet boundary. Returns its
    /// range.
    pub(crate) fn expect_cut(&mut self, name: &str, wanted: &[i16]) -> Range<usize> {
        let (start, length) = self.match_prefix(name, wanted);
        assert!(length < wanted.len(), "{name}: played in full instead of being cut off");
        // The following audio may match by chance for a few samples.
        self.position = (start + length) / PACKET_SAMPLES * PACKET_SAMPLES;
        assert!(self.position > start, "{name}: not heard at all");
        start..self.position
    }

    /// Asserts that only silence is left.
    pub(crate) fn expect_end(&self) {
        let next_sound =
            self.heard[self.position..].iter().position(|sample| *sample != self.silence);
        assert_eq!(
            next_sound.map(|n| format_seconds(self.position + n)),
            None,
            "unexpected audio after the end"
        );
    }

    /// Skips silence, and returns the start and length of the audio that matches `wanted`.
    fn match_prefix(&self, name: &str, wanted: &[i16]) -> (usize, usize) {
        let is_sound = |sample: &i16| *sample != self.silence;
        let leading_silence =
            wanted.iter().position(is_sound).expect("the expected audio is not silent");
        let silence_len = self.heard[self.position..].iter().position(is_sound);
        let silence_len = silence_len.unwrap_or_else(|| panic!("{name}: nothing more is heard"));
        assert!(
            silence_len >= leading_silence,
            "{name}: begins too early, at {}",
            format_seconds(self.position + silence_len)
        );
        let start = self.position + silence_len - leading_silence;
        let pairs = self.heard[start..].iter().zip(wanted);
        (start, pairs.take_while(|(heard, wanted)| heard == wanted).count())
    }
}
