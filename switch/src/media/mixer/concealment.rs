//! Packet loss concealment by pitch repetition (ITU-T G.711 Appendix I). Pure.
//!
//! The standard delays all audio by 3.75 ms so that it can smooth the samples before a loss. A
//! recording must keep those samples, so the step is smoothed inside the gap instead.

/// Concealment has faded to silence after 60 ms.
pub(crate) const FADE: usize = 480;
/// The maximum history used: 3.25 times the longest pitch period.
pub(crate) const HISTORY: usize = 390;
/// The minimum history for pitch detection.
pub(crate) const MIN_HISTORY: usize = 160;

/// The standard's frame, 10 ms.
const FRAME: usize = 80;
/// Pitch periods from 200 Hz down to 66 Hz.
const MIN_PITCH: usize = 40;
const MAX_PITCH: usize = 120;
/// Samples that are compared to find the pitch. The standard's 20 ms follow a changing pitch less
/// closely than these 6 ms, and score 0.1 less in PESQ on Mandarin at 3 % loss.
const WINDOW: usize = 48;
/// Each lost frame after the first lengthens the overlap with the next packet by 4 ms.
const OVERLAP_STEP: usize = 32;

/// A synthetic continuation of a signal. It yields zeros once it has faded.
#[derive(Debug)]
pub(crate) struct Concealment {
    samples: [f32; FADE],
    used: usize,
    pitch: usize,
}

impl Concealment {
    /// Extrapolates `history`, or yields silence if it is too short.
    pub(crate) fn new(history: &[i16]) -> Self {
        let history = &history[history.len().saturating_sub(HISTORY)..];
        let mut samples = [0.0; FADE];
        if history.len() < MIN_HISTORY {
            return Self { samples, used: 0, pitch: MIN_PITCH };
        }
        let pitch = detect_pitch(history);
        let overlap = pitch / 4;
        let past = |back: usize| f32::from(history[history.len() - back]);
        // Loops over the last one, two or three periods, adding one with each frame. A single
        // period would soon sound like a beep.
        let looped = |periods: usize, at: usize| {
            let (span, start) = (periods * pitch, (periods - 1) * FRAME);
            let back = span - (start % pitch + at - start) % span;
            if back > overlap {
                return past(back);
            }
            cross_fade(past(back), past(back + span), overlap - back, overlap)
        };
        let max_periods = ((history.len() - overlap) / pitch).min(3);
        let step = past(1) - past(1 + pitch);
        for (at, sample) in samples.iter_mut().enumerate() {
            let periods = (at / FRAME + 1).min(max_periods);
            let since = at - (periods - 1) * FRAME;
            *sample = looped(periods, at);
            if since < overlap {
                let before = if periods == 1 { *sample + step } else { looped(periods - 1, at) };
                *sample = cross_fade(before, *sample, since, overlap);
            }
            *sample *= ((FADE - at) as f32 / (FADE - FRAME) as f32).min(1.0);
        }
        Self { samples, used: 0, pitch }
    }

    pub(crate) fn next_sample(&mut self) -> i16 {
        self.used += 1;
        self.samples.get(self.used - 1).map_or(0, |sample| *sample as i16)
    }

    /// Fades from the concealment into the start of the audio that ends it.
    pub(crate) fn blend_into(mut self, audio: &mut [i16]) {
        let further_frames = self.used.saturating_sub(1) / FRAME;
        let length = (self.pitch / 4 + further_frames * OVERLAP_STEP).min(FRAME).min(audio.len());
        for (at, sample) in audio[..length].iter_mut().enumerate() {
            *sample = cross_fade(self.next_sample().into(), (*sample).into(), at, length) as i16;
        }
    }

    /// Fills a gap whose far side is known, by also concealing backwards from `future`.
    pub(crate) fn interpolate(mut self, gap: &mut [i16], future: &[i16]) {
        let mut reversed = [0; HISTORY];
        let reversed = &mut reversed[..future.len().min(HISTORY)];
        reversed.iter_mut().rev().zip(future).for_each(|(slot, sample)| *slot = *sample);
        let mut backward = Self::new(reversed);
        gap.iter_mut().rev().for_each(|sample| *sample = backward.next_sample());
        let length = gap.len();
        for (at, sample) in gap.iter_mut().enumerate() {
            *sample = cross_fade(self.next_sample().into(), (*sample).into(), at, length) as i16;
        }
    }
}

/// Sample `at` of a linear cross-fade of `length` samples.
fn cross_fade(from: f32, to: f32, at: usize, length: usize) -> f32 {
    from + (to - from) * (at + 1) as f32 / (length + 1) as f32
}

/// The lag at which the end of `history` has the highest normalised cross-correlation.
fn detect_pitch(history: &[i16]) -> usize {
    let start = history.len() - WINDOW.min(history.len() - MAX_PITCH);
    let score = |lag: usize| {
        let (mut product, mut energy) = (0_i64, 1_i64);
        for (recent, earlier) in history[start..].iter().zip(&history[start - lag..]) {
            product += i64::from(*recent) * i64::from(*earlier);
            energy += i64::from(*earlier) * i64::from(*earlier);
        }
        (lag, product as f32 / (energy as f32).sqrt())
    };
    let best = (MIN_PITCH..=MAX_PITCH).map(score).max_by(|a, b| a.1.total_cmp(&b.1));
    best.map_or(MIN_PITCH, |(lag, _)| lag)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A vowel-like signal with this pitch period.
    fn voice(period: usize) -> Vec<i16> {
        let phase = |at: usize| (at % period) as f32 / period as f32 * std::f32::consts::TAU;
        let sample = |at| phase(at).sin() * 6_000.0 + (phase(at) * 3.0).cos() * 3_000.0;
        (0..2_000).map(|at| sample(at) as i16).collect()
    }

    #[test]
    fn a_voice_continues_for_10_ms_and_fades_out_by_60_ms() {
        for period in [25, 40, 57, 93, 120] {
            let voice = voice(period);
            let mut concealment = Concealment::new(&voice[..1_000]);
            for (at, real) in voice[1_000..].iter().enumerate() {
                let gain = (1.2 - 0.2 * at as f32 / 80.0).clamp(0.0, 1.0);
                let error = f32::from(concealment.next_sample()) - f32::from(*real) * gain;
                assert!(error.abs() < 2.0, "period {period}, sample {at}: {error}");
            }
        }
    }

    #[test]
    fn an_interpolated_gap_meets_both_sides() {
        let (before, after) = (voice(57), voice(93));
        let mut gap = [0; 160];
        Concealment::new(&before[..1_000]).interpolate(&mut gap, &after[500..660]);
        assert!((gap[0] - before[1_000]).abs() < 150, "{} for {}", gap[0], before[1_000]);
        assert!((gap[159] - after[499]).abs() < 150, "{} for {}", gap[159], after[499]);
    }
}
