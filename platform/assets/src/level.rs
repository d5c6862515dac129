//! Measures a recording's level and clipping, and finds where its speech starts and ends.

use crate::encoded::TELEPHONE_RATE_HZ;

/// The target level of prompts: loud enough for a street, 9 dB below G.711's usual speech peaks.
pub(crate) const TARGET_DBFS: f32 = -20.0;
/// A level this close to the target causes no warning.
pub(crate) const TOLERANCE_DB: f32 = 3.0;
/// Audio below this level counts as silent.
pub(crate) const SILENT_DBFS: f32 = -60.0;
pub(crate) const FLOOR_DBFS: f32 = -120.0;
const FRAME_SAMPLES: usize = TELEPHONE_RATE_HZ as usize / 100;

/// Silence, relative to the active level. Weak consonants (f, s, h) lie up to 25 dB below vowels.
const SILENCE_BELOW_ACTIVE_DB: f32 = 26.0;
const LEADING_MARGIN_SAMPLES: usize = TELEPHONE_RATE_HZ as usize * 15 / 1000;
const TRAILING_MARGIN_SAMPLES: usize = TELEPHONE_RATE_HZ as usize * 30 / 1000;
/// 5 ms: short enough to preserve a plosive, long enough to avoid clicks.
const FADE_SAMPLES: usize = TELEPHONE_RATE_HZ as usize * 5 / 1000;

/// Converts a ratio of amplitudes to decibels.
fn decibels(amplitude: f32) -> f32 {
    (20.0 * amplitude.max(1e-9).log10()).max(FLOOR_DBFS)
}

pub(crate) fn gain(db: f32) -> f32 {
    10_f32.powf(db / 20.0)
}

fn rms(samples: &[f32]) -> f32 {
    let power: f64 = samples.iter().map(|s| f64::from(*s).powi(2)).sum();
    (power / samples.len().max(1) as f64).sqrt() as f32
}

/// Returns the speech level without pauses, in dB relative to a full-scale square wave. This is the
/// mean power of the 10 ms frames that pass two gates: 20 dB below the mean of all frames, then
/// 15.9 dB (the margin of ITU-T P.56) below the mean of the remainder.
pub(crate) fn active_dbfs(samples_8k: &[f32]) -> f32 {
    let mut frames: Vec<f32> = samples_8k.chunks(FRAME_SAMPLES).map(rms).collect();
    for margin_db in [20.0, 15.9] {
        let gate = rms(&frames) * gain(-margin_db);
        frames.retain(|&frame| frame > gate);
    }
    decibels(rms(&frames))
}

/// Returns how long the signal is clipped.
pub(crate) fn clipped_ms(samples: &[f32], rate_hz: u32) -> u64 {
    let mut detector = ClipDetector::default();
    detector.scan(samples);
    detector.duration_ms(rate_hz)
}

/// Detects clipping: three consecutive full-scale samples do not occur in speech recorded within
/// range.
#[derive(Debug, Default)]
pub(crate) struct ClipDetector {
    clipped: u64,
    run: u64,
}

impl ClipDetector {
    pub(crate) fn scan(&mut self, samples: &[f32]) {
        const FULL_SCALE: f32 = 0.999;
        const MIN_RUN: u64 = 3;
        for sample in samples {
            if sample.abs() < FULL_SCALE {
                self.run = 0;
                continue;
            }
            self.run += 1;
            self.clipped += match self.run.cmp(&MIN_RUN) {
                std::cmp::Ordering::Less => 0,
                std::cmp::Ordering::Equal => MIN_RUN,
                std::cmp::Ordering::Greater => 1,
            };
        }
    }

    /// Returns the clipped duration at this sample rate.
    pub(crate) fn duration_ms(&self, rate_hz: u32) -> u64 {
        (self.clipped * 1000).div_ceil(u64::from(rate_hz).max(1))
    }
}

/// Returns the sample range from the first loud frame to the last; `None` if all are silent.
fn speech_range(samples_8k: &[f32]) -> Option<std::ops::Range<usize>> {
    let active = active_dbfs(samples_8k);
    let threshold = gain(active - SILENCE_BELOW_ACTIVE_DB);
    let loud = |frame: &[f32]| active > SILENT_DBFS && rms(frame) > threshold;
    let frames = || samples_8k.chunks(FRAME_SAMPLES);
    let (first, last) = (frames().position(loud)?, frames().rposition(loud)?);
    Some(first * FRAME_SAMPLES..((last + 1) * FRAME_SAMPLES).min(samples_8k.len()))
}

/// Returns the leading and trailing silence; `None` if the whole recording is silent.
pub(crate) fn silent_ends_ms(samples_8k: &[f32]) -> Option<[u64; 2]> {
    let speech = speech_range(samples_8k)?;
    let ms = |samples: usize| samples as u64 * 1000 / u64::from(TELEPHONE_RATE_HZ);
    Some([ms(speech.start), ms(samples_8k.len() - speech.end)])
}

/// Trims leading and trailing silence, and fades the ends. A silent recording becomes empty.
pub(crate) fn trim_silence(samples_8k: &[f32]) -> Vec<f32> {
    let Some(speech) = speech_range(samples_8k) else {
        return Vec::new();
    };
    let start = speech.start.saturating_sub(LEADING_MARGIN_SAMPLES);
    let end = (speech.end + TRAILING_MARGIN_SAMPLES).min(samples_8k.len());
    let mut trimmed = samples_8k[start..end].to_vec();
    fade_ends(&mut trimmed);
    trimmed
}

fn fade_ends(samples: &mut [f32]) {
    let length = samples.len();
    let fade = FADE_SAMPLES.min(length / 2);
    for n in 0..fade {
        let factor = n as f32 / fade as f32;
        samples[n] *= factor;
        samples[length - 1 - n] *= factor;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hum(amplitude: f32, ms: usize) -> Vec<f32> {
        (0..ms * 8).map(|n| amplitude * if n % 16 < 8 { 1.0 } else { -1.0 }).collect()
    }

    #[test]
    fn pauses_do_not_count_as_level() {
        let speech = hum(0.1, 500);
        let with_pauses = [hum(0.0, 2000), speech.clone(), hum(0.0003, 3000)].concat();
        for samples in [speech, with_pauses] {
            let level = active_dbfs(&samples);
            assert!((level + 20.0).abs() < 0.1, "{level}");
        }
        assert_eq!(active_dbfs(&[]), FLOOR_DBFS);
        assert_eq!(active_dbfs(&hum(0.0, 100)), FLOOR_DBFS);
    }

    #[test]
    fn trimming_preserves_speech_with_a_margin() {
        let recording =
            [hum(0.0002, 700), hum(0.1, 300), hum(0.0, 100), hum(0.02, 100), hum(0.0, 900)];
        let trimmed = trim_silence(&recording.concat());
        assert_eq!(trimmed.len() / 8, 15 + 500 + 30);
        assert!(trimmed[0].abs() < 1e-6 && trimmed[trimmed.len() - 1].abs() < 1e-6);
        assert!(trim_silence(&hum(0.0, 500)).is_empty());
        assert!(trim_silence(&[]).is_empty());
    }

    #[test]
    fn trimming_twice_changes_no_length() {
        let once = trim_silence(&[hum(0.0, 300), hum(0.1, 300), hum(0.0, 300)].concat());
        assert_eq!(trim_silence(&once).len(), once.len());
    }

    #[test]
    fn clipping_is_runs_of_full_scale() {
        assert_eq!(clipped_ms(&[1.0, 0.5, -1.0, 1.0, 0.2], 8000), 0);
        assert_eq!(clipped_ms(&[1.0; 80], 8000), 10);
        assert_eq!(clipped_ms(&hum(0.9, 50), 8000), 0);
    }
}
