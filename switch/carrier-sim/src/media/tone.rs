//! A handset's identifying tone. Each sample is a function of the simulator's time, so that the
//! tones of two handsets can be compared wherever they are received.

use std::f64::consts::TAU;

use crate::media::g711::RATE_HZ;

/// Loud enough to detect under two other tones, and low enough that three together do not clip.
const AMPLITUDE: f64 = 6_000.0;

/// A steady or pulsed tone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Tone {
    pub(crate) hz: u16,
    /// The length of each pulse and each pause; 0 for a steady tone.
    pub(crate) beat_samples: u64,
}

impl Tone {
    /// Creates a tone that switches on and off every `beat_ms`, if given.
    pub(crate) fn new(hz: u16, beat_ms: Option<u16>) -> Self {
        let beat_samples = u64::from(beat_ms.unwrap_or(0)) * u64::from(RATE_HZ) / 1_000;
        Self { hz, beat_samples }
    }

    /// Returns the sample at `at`, in samples since the simulator started.
    pub(crate) fn sample(self, at: u64) -> i16 {
        if self.beat_samples > 0 && !(at / self.beat_samples).is_multiple_of(2) {
            return 0;
        }
        // A second holds whole periods, so reducing the time keeps the argument small and exact.
        let seconds = (at % u64::from(RATE_HZ)) as f64 / f64::from(RATE_HZ);
        (AMPLITUDE * (TAU * f64::from(self.hz) * seconds).sin()) as i16
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tone_is_continuous_across_seconds_and_silent_in_pauses() {
        let tone = Tone::new(610, None);
        let crossings =
            (7_000..15_000).filter(|at| tone.sample(*at) < 0 && tone.sample(at + 1) >= 0).count();
        assert!((609..=611).contains(&crossings), "{crossings} periods in a second");
        let beats = Tone::new(610, Some(500));
        assert!((0..4_000).any(|at| beats.sample(at) > 5_000));
        assert!((4_000..8_000).all(|at| beats.sample(at) == 0));
        assert_eq!(beats.sample(8_001), tone.sample(8_001));
    }
}
