//! Measures and normalises perceived loudness.
//!
//! Measurement follows EBU R 128: ITU-T BS.1770 integrated loudness with its two gates, on the 8
//! kHz audio. The target is not broadcasting's -23 LUFS but the level of the prompt packs that are
//! played alongside (-20 to -22 LUFS), because G.711 has only about 38 dB of signal-to-noise ratio
//! and is often heard in the street.
//!
//! A limiter reduces peaks, including inter-sample peaks, which a gateway's converter would
//! reproduce.

use std::f64::consts::PI;

use ebur128::{EbuR128, Mode};

use crate::encoded::TELEPHONE_RATE_HZ;
use crate::level::{FLOOR_DBFS, SILENT_DBFS, active_dbfs, gain};

pub(crate) const TARGET_LUFS: f32 = -20.0;
/// More gain would only amplify the noise.
pub(crate) const MAX_GAIN_DB: f32 = 20.0;
/// True peaks stay below this.
pub(crate) const CEILING_DBTP: f32 = -1.0;

/// The oversampling factor for true peaks, as in BS.1770, annex 2.
const OVERSAMPLING: usize = 4;
/// The interpolation filter's taps on each side.
const HALF_TAPS: usize = 6;
/// The limiter's look-ahead and release time: 5 ms.
const LIMITER_RADIUS_SAMPLES: usize = TELEPHONE_RATE_HZ as usize * 5 / 1000;

#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Loudness {
    /// Integrated loudness; -120 for silence. For audio too short to gate (under 400 ms), the level
    /// of its loud frames.
    pub integrated_lufs: f32,
    /// The highest peak, including inter-sample peaks, in dB relative to full scale.
    pub true_peak_dbtp: f32,
}

impl Loudness {
    /// Measures a recording at 8 kHz.
    pub(crate) fn measure(samples_8k: &[f32]) -> Self {
        let peak = peaks(samples_8k).fold(0.0, f32::max);
        let level = active_dbfs(samples_8k);
        let integrated = if level < SILENT_DBFS { None } else { integrated(samples_8k) };
        Self {
            integrated_lufs: integrated.unwrap_or(level),
            true_peak_dbtp: (20.0 * peak.max(1e-9).log10()).max(FLOOR_DBFS),
        }
    }

    pub fn is_silent(&self) -> bool {
        self.integrated_lufs < SILENT_DBFS
    }
}

/// Returns `None` if every block was below the gates, or there was no whole block.
fn integrated(samples_8k: &[f32]) -> Option<f32> {
    // Cannot fail: one channel, at a rate that the standard's filter supports.
    let mut meter = EbuR128::new(1, TELEPHONE_RATE_HZ, Mode::I).ok()?;
    meter.add_frames_f32(samples_8k).ok()?;
    let lufs = meter.loudness_global().ok()? as f32;
    lufs.is_finite().then_some(lufs)
}

/// The changes made by normalisation.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct LevelAdjustment {
    /// The overall gain; negative for attenuation.
    pub(crate) gain_db: f32,
    /// The limiter's largest reduction; 0 if it was idle.
    pub(crate) limited_db: f32,
}

/// Brings a recording with loudness `measured` to the target, within `MAX_GAIN_DB`.
pub(crate) fn normalise(samples_8k: &mut [f32], measured: Loudness) -> LevelAdjustment {
    if measured.is_silent() {
        return LevelAdjustment { gain_db: 0.0, limited_db: 0.0 };
    }
    let gain_db = (TARGET_LUFS - measured.integrated_lufs).min(MAX_GAIN_DB);
    let factor = gain(gain_db);
    samples_8k.iter_mut().for_each(|sample| *sample *= factor);
    LevelAdjustment { gain_db, limited_db: limit(samples_8k) }
}

/// Limits peaks to the ceiling, and returns the largest reduction in dB.
fn limit(samples: &mut [f32]) -> f32 {
    let ceiling = gain(CEILING_DBTP);
    let required_factors: Vec<f32> =
        peaks(samples).map(|peak| (ceiling / peak.max(ceiling)).min(1.0)).collect();
    if required_factors.iter().all(|factor| *factor >= 1.0) {
        return 0.0;
    }
    // Take the minimum factor within the radius, then average over the same radius. At a peak,
    // every averaged value is at most the factor that the peak needs.
    let lowest = sliding_min(&required_factors, LIMITER_RADIUS_SAMPLES);
    let mut min_factor = 1.0_f32;
    let mut sum: f64 =
        lowest.iter().take(LIMITER_RADIUS_SAMPLES).map(|factor| f64::from(*factor)).sum();
    let mut window_len = lowest.len().min(LIMITER_RADIUS_SAMPLES);
    for (n, sample) in samples.iter_mut().enumerate() {
        if let Some(entering) = lowest.get(n + LIMITER_RADIUS_SAMPLES) {
            sum += f64::from(*entering);
            window_len += 1;
        }
        if n > LIMITER_RADIUS_SAMPLES {
            sum -= f64::from(lowest[n - LIMITER_RADIUS_SAMPLES - 1]);
            window_len -= 1;
        }
        let factor = (sum / window_len.max(1) as f64) as f32;
        min_factor = min_factor.min(factor);
        *sample *= factor;
    }
    -20.0 * min_factor.log10()
}

/// Returns, for each index, the minimum value within `radius` of it.
fn sliding_min(values: &[f32], radius: usize) -> Vec<f32> {
    // Indices with increasing values; the first is the window's minimum.
    let mut rising = std::collections::VecDeque::new();
    let mut minima = Vec::with_capacity(values.len());
    let mut next = 0;
    for n in 0..values.len() {
        while next < values.len() && next <= n + radius {
            while rising.back().is_some_and(|&last| values[last] >= values[next]) {
                rising.pop_back();
            }
            rising.push_back(next);
            next += 1;
        }
        while rising.front().is_some_and(|&first| first + radius < n) {
            rising.pop_front();
        }
        minima.push(rising.front().map_or(1.0, |&first| values[first]));
    }
    minima
}

/// Returns, for each sample, the highest magnitude from it up to the next sample.
fn peaks(samples: &[f32]) -> impl Iterator<Item = f32> {
    let rows = interpolation_taps();
    (0..samples.len()).map(move |n| {
        let first_tap = (HALF_TAPS - 1).saturating_sub(n);
        let first = (n + 1).saturating_sub(HALF_TAPS);
        let window = &samples[first..(n + 1 + HALF_TAPS).min(samples.len())];
        let interpolate = |row: &[f32; 2 * HALF_TAPS]| -> f32 {
            row[first_tap..].iter().zip(window).map(|(tap, sample)| tap * sample).sum::<f32>().abs()
        };
        rows.iter().map(interpolate).fold(samples[n].abs(), f32::max)
    })
}

/// Returns a windowed sinc filter for each quarter-sample offset.
fn interpolation_taps() -> [[f32; 2 * HALF_TAPS]; OVERSAMPLING - 1] {
    std::array::from_fn(|phase| {
        let offset = (phase + 1) as f64 / OVERSAMPLING as f64;
        std::array::from_fn(|tap| {
            let x = tap as f64 - (HALF_TAPS as f64 - 1.0) - offset;
            let window = 0.5 + 0.5 * (PI * x / HALF_TAPS as f64).cos();
            ((PI * x).sin() / (PI * x) * window) as f32
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sine(hz: f64, amplitude: f32, ms: usize, phase: f64) -> Vec<f32> {
        let step = 2.0 * PI * hz / f64::from(TELEPHONE_RATE_HZ);
        (0..ms * 8).map(|n| amplitude * (n as f64 * step + phase).sin() as f32).collect()
    }

    #[test]
    fn sine_of_1_khz_matches_the_standard() {
        // BS.1770: 997 Hz at full scale in one channel is -3.01 LUFS.
        for (amplitude, lufs) in [(1.0, -3.01), (0.1, -23.01), (0.01, -43.01)] {
            let found = Loudness::measure(&sine(997.0, amplitude, 3000, 0.0)).integrated_lufs;
            assert!((found - lufs).abs() < 0.1, "{amplitude}: {found}");
        }
    }

    #[test]
    fn peaks_between_samples_are_found() {
        // At a quarter of the rate, samples at 45° miss the peaks by 3 dB.
        let tone = sine(2000.0, 1.0, 500, PI / 4.0);
        let found = Loudness::measure(&tone).true_peak_dbtp;
        assert!(found.abs() < 0.3, "{found}");
    }

    #[test]
    fn pauses_do_not_count() {
        let speech = sine(997.0, 0.1, 2000, 0.0);
        let paused = [&speech[..], &[0.0; 8000 * 6], &speech[..]].concat();
        let found = Loudness::measure(&paused).integrated_lufs;
        assert!((found + 23.0).abs() < 0.4, "{found}");
    }

    #[test]
    fn short_and_silent_audio_is_measured() {
        for (case, samples, lufs) in [
            ("nothing", vec![], FLOOR_DBFS),
            ("one sample", vec![0.5], -6.0),
            ("silence", vec![0.0; 8000], FLOOR_DBFS),
            ("a short beep", sine(997.0, 0.1, 100, 0.0), -23.0),
        ] {
            let found = Loudness::measure(&samples);
            assert!((found.integrated_lufs - lufs).abs() < 0.3, "{case}: {found:?}");
            let mut normalised = samples.clone();
            let adjustment = normalise(&mut normalised, found);
            assert!(adjustment.gain_db.is_finite() && adjustment.limited_db.is_finite(), "{case}");
        }
    }

    #[test]
    fn target_is_met_and_peaks_are_limited() {
        let add_transient = |mut samples: Vec<f32>| {
            samples[9000] = 0.9;
            samples
        };
        // (case, samples, gain, whether the limiter acts)
        for (case, samples, gain_db, limits) in [
            ("usual", sine(997.0, 0.1413, 3000, 0.0), 0.0, false),
            ("quiet", sine(997.0, 0.02, 3000, 0.0), 17.0, false),
            ("loud", sine(997.0, 0.9, 3000, 0.0), -16.1, false),
            ("too quiet for the maximum gain", sine(997.0, 0.002, 3000, 0.0), 20.0, false),
            ("a loud transient", add_transient(sine(997.0, 0.04, 3000, 0.0)), 11.0, true),
        ] {
            let mut samples = samples;
            let found = Loudness::measure(&samples);
            let adjustment = normalise(&mut samples, found);
            assert!((adjustment.gain_db - gain_db).abs() < 0.5, "{case}: {adjustment:?}");
            assert_eq!(adjustment.limited_db > 0.0, limits, "{case}: {adjustment:?}");
            let after = Loudness::measure(&samples);
            assert!(after.true_peak_dbtp < CEILING_DBTP + 0.2, "{case}: {after:?}");
            if gain_db < MAX_GAIN_DB {
                assert!((after.integrated_lufs - TARGET_LUFS).abs() < 0.6, "{case}: {after:?}");
            }
        }
    }

    #[test]
    fn limiter_leaves_samples_far_from_the_peak_unchanged() {
        let mut samples = sine(440.0, 0.3, 1000, 0.0);
        samples[4000] = 3.0;
        let before = samples.clone();
        assert!(limit(&mut samples) > 9.0);
        assert_eq!(
            samples[..4000 - 3 * LIMITER_RADIUS_SAMPLES],
            before[..4000 - 3 * LIMITER_RADIUS_SAMPLES]
        );
        assert_eq!(
            samples[4000 + 3 * LIMITER_RADIUS_SAMPLES..],
            before[4000 + 3 * LIMITER_RADIUS_SAMPLES..]
        );
        assert!(samples[4000] <= gain(CEILING_DBTP) + 1e-6);
    }

    #[test]
    fn sliding_min_covers_the_radius() {
        let values = [1.0, 0.5, 1.0, 1.0, 1.0, 0.2, 1.0];
        assert_eq!(sliding_min(&values, 1), [0.5, 0.5, 0.5, 1.0, 0.2, 0.2, 0.2]);
        assert_eq!(sliding_min(&values, 9), [0.2; 7]);
        assert_eq!(sliding_min(&[], 3), [0.0; 0]);
    }
}
