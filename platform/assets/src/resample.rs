//! Resamples audio to 8 kHz with rubato's anti-aliasing sinc filter.
#![expect(
    clippy::expect_used,
    reason = "rubato fails only on a zero rate or on wrong buffer sizes"
)]

use rubato::audioadapter_buffers::direct::InterleavedSlice;
use rubato::{
    Async, FixedAsync, Resampler as _, SincInterpolationParameters, SincInterpolationType,
    WindowFunction,
};

use crate::encoded::TELEPHONE_RATE_HZ;

/// Passes speech up to 3.4 kHz and stops 4.3 kHz.
const CUTOFF_HZ: f32 = 3800.0;
const FILTER_MS: usize = 6;
/// Input samples per call to rubato.
const CHUNK: usize = 1024;

/// Resamples to 8 kHz. Audio at 8 kHz is returned as it is.
pub(crate) fn to_telephone_rate(samples: Vec<f32>, rate_hz: u32) -> Vec<f32> {
    if rate_hz == TELEPHONE_RATE_HZ || rate_hz == 0 {
        return samples;
    }
    let mut resampler = Resampler::from_rate(rate_hz);
    let mut resampled = Vec::new();
    resampler.push(&samples, &mut resampled);
    resampler.finish(&mut resampled);
    resampled
}

/// Resamples to 8 kHz piece by piece, so that a long file is never whole in memory at its own rate.
pub(crate) struct Resampler {
    rate_hz: u32,
    /// `None` for audio that is at 8 kHz already.
    /// In `f64`, so that the result does not depend on the processor's SIMD instructions.
    filter: Option<Async<f64>>,
    /// Input that does not fill a chunk yet.
    pending: Vec<f64>,
    inputs: u64,
    outputs: u64,
    /// Outputs of the leading silence that are still to be dropped.
    skip: usize,
}

impl Resampler {
    /// `rate_hz` must not be 0.
    pub(crate) fn from_rate(rate_hz: u32) -> Self {
        let mut this =
            Self { rate_hz, filter: None, pending: Vec::new(), inputs: 0, outputs: 0, skip: 0 };
        if rate_hz == TELEPHONE_RATE_HZ {
            return this;
        }
        let (from, to) = (rate_hz as usize, TELEPHONE_RATE_HZ as usize);
        let taps = (from * FILTER_MS).div_ceil(1000).next_multiple_of(8);
        // A whole ratio needs one filter phase, which keeps the prompt packs quick to load.
        let (phases, interpolation) = if from.is_multiple_of(to) {
            (1, SincInterpolationType::Nearest)
        } else {
            (128, SincInterpolationType::Linear)
        };
        let parameters = SincInterpolationParameters {
            f_cutoff: Some(2.0 * CUTOFF_HZ / to as f32),
            interpolation,
            oversampling_factor: phases,
            ..SincInterpolationParameters::new(taps, WindowFunction::Blackman)
        };
        let filter =
            Async::new_sinc(to as f64 / from as f64, 1.0, &parameters, CHUNK, 1, FixedAsync::Input);
        this.filter = Some(filter.expect("a positive ratio"));
        // Silence pads the filter's delay to a whole number of output samples.
        let periods =
            (taps..taps + to).find(|outputs| (outputs * from).is_multiple_of(to)).unwrap_or(to);
        this.pending = vec![0.0; (periods * from / to).saturating_sub(taps / 2 - 1 / phases)];
        this.skip = periods - 1;
        this
    }

    /// Takes more input and appends the output that is ready.
    pub(crate) fn push(&mut self, samples: &[f32], resampled: &mut Vec<f32>) {
        let Some(filter) = &mut self.filter else {
            return resampled.extend_from_slice(samples);
        };
        self.inputs += samples.len() as u64;
        self.pending.extend(samples.iter().copied().map(f64::from));
        for chunk in self.pending.chunks_exact(CHUNK) {
            let capacity = filter.output_frames_max();
            let mut block = vec![0.0; capacity];
            let input = InterleavedSlice::new(chunk, 1, CHUNK).expect("one channel");
            let mut output =
                InterleavedSlice::new_mut(&mut block, 1, capacity).expect("one channel");
            let (_, written_samples) =
                filter.process_into_buffer(&input, &mut output, None).expect("a full chunk");
            let skipped = self.skip.min(written_samples);
            resampled.extend(block[skipped..written_samples].iter().map(|sample| *sample as f32));
            self.skip -= skipped;
            self.outputs += (written_samples - skipped) as u64;
        }
        self.pending.drain(..self.pending.len() / CHUNK * CHUNK);
    }

    /// Appends the rest, as if silence followed.
    pub(crate) fn finish(&mut self, resampled: &mut Vec<f32>) {
        let length = (self.inputs * u64::from(TELEPHONE_RATE_HZ)).div_ceil(self.rate_hz.into());
        while self.outputs < length {
            self.push(&[0.0; CHUNK], resampled);
        }
        resampled.truncate(resampled.len() - (self.outputs - length) as usize);
    }
}

#[cfg(test)]
mod tests {
    use std::f64::consts::PI;

    use super::*;

    const RATES_HZ: [u32; 8] = [11_025, 12_000, 16_000, 22_050, 24_000, 32_000, 44_100, 48_000];

    fn tone(frequency_hz: f64, rate_hz: u32) -> Vec<f32> {
        let sample = |n| (2.0 * PI * frequency_hz * f64::from(n) / f64::from(rate_hz)).sin() as f32;
        (0..rate_hz).map(sample).collect()
    }

    /// Returns the level in dB relative to a full-scale sine, excluding the filter's transients at
    /// both ends.
    fn level_db(samples: &[f32]) -> f64 {
        let inner = &samples[400..samples.len() - 400];
        let power = inner.iter().map(|s| f64::from(*s).powi(2)).sum::<f64>() / inner.len() as f64;
        10.0 * (2.0 * power).max(1e-15).log10()
    }

    #[test]
    fn telephone_speech_passes() {
        for rate_hz in RATES_HZ {
            for frequency_hz in [50.0, 300.0, 1000.0, 2500.0, 3400.0] {
                let resampled = to_telephone_rate(tone(frequency_hz, rate_hz), rate_hz);
                let db = level_db(&resampled);
                assert!(db.abs() < 0.5, "{frequency_hz} Hz at {rate_hz}: {db:.2} dB");
                let expected = tone(frequency_hz, TELEPHONE_RATE_HZ);
                let difference: Vec<f32> =
                    resampled.iter().zip(&expected).map(|(a, b)| a - b).collect();
                // Also checks timing: a shift of 1/50 of a sample would fail.
                let db = level_db(&difference);
                assert!(
                    db < -24.0,
                    "{frequency_hz} Hz at {rate_hz} is delayed or distorted: {db:.1} dB"
                );
            }
        }
    }

    #[test]
    fn frequencies_above_the_passband_are_filtered() {
        for rate_hz in RATES_HZ {
            for frequency_hz in (4300..rate_hz / 2).step_by(371) {
                let db = level_db(&to_telephone_rate(tone(frequency_hz.into(), rate_hz), rate_hz));
                assert!(db < -50.0, "{frequency_hz} Hz at {rate_hz} leaks with {db:.1} dB");
            }
        }
    }

    #[test]
    fn chunked_input_gives_the_same_output() {
        for rate_hz in [8000, 11_025, 44_100, 48_000, 47_999] {
            let whole = tone(1234.0, rate_hz);
            let expected = to_telephone_rate(whole.clone(), rate_hz);
            for piece in [1, 7, 160, 4096, 100_000] {
                let (mut resampler, mut resampled) = (Resampler::from_rate(rate_hz), Vec::new());
                for samples in whole.chunks(piece) {
                    resampler.push(samples, &mut resampled);
                    assert!(
                        resampler.pending.len() < 2000 + piece,
                        "held {}",
                        resampler.pending.len()
                    );
                }
                resampler.finish(&mut resampled);
                assert!(resampled == expected, "{rate_hz} Hz in chunks of {piece}");
            }
        }
    }

    #[test]
    fn length_follows_the_rates() {
        for (length, rate_hz, expected) in [
            (1, 48_000, 1),
            (48_000, 48_000, 8000),
            (44_100, 44_100, 8000),
            (441, 44_100, 80),
            (16_000, 8000, 16_000),
            (8001, 8001, 8000),
            (47_999, 47_999, 8000),
            (0, 44_100, 0),
        ] {
            let resampled = to_telephone_rate(vec![0.5; length], rate_hz);
            assert_eq!(resampled.len(), expected, "{length} at {rate_hz}");
        }
    }
}
