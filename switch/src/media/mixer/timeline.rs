//! Decoded audio at positions of the shard's clock, which counts samples. Pure.

use super::concealment::{Concealment, HISTORY};
use super::packet_queue::Block;

/// Audio below this mean amplitude (about -52 dBov) is a pause in speech.
const PAUSE_LEVEL: u32 = 64;
/// The level doubles after each 2 s without a pause, so noise and music cannot postpone a
/// correction for ever.
const LEVEL_DOUBLING_SAMPLES: i64 = 16_000;

/// A span of audio that grows at its end.
#[derive(Debug, Default)]
pub(crate) struct Timeline {
    start: i64,
    samples: Vec<i16>,
}

impl Timeline {
    /// The position of the next sample.
    pub(crate) fn end(&self) -> i64 {
        self.start + self.samples.len() as i64
    }

    pub(crate) fn restart(&mut self, position: i64) {
        self.start = position;
        self.samples.clear();
    }

    /// Appends samples, and returns them.
    pub(crate) fn extend(&mut self, samples: impl Iterator<Item = i16>) -> &mut [i16] {
        let old_len = self.samples.len();
        self.samples.extend(samples);
        &mut self.samples[old_len..]
    }

    /// Appends silence up to a position, and returns it.
    pub(crate) fn pad(&mut self, until: i64) -> &mut [i16] {
        self.extend(std::iter::repeat_n(0, to_count(until - self.end())))
    }

    pub(crate) fn truncate(&mut self, end: i64) {
        self.samples.truncate(to_count(end - self.start));
    }

    /// Drops the audio before a position, except what concealment needs.
    pub(crate) fn discard_before(&mut self, position: i64) {
        let discarded = to_count(position.min(self.end()) - self.start).saturating_sub(HISTORY);
        self.samples.drain(..discarded);
        self.start += discarded as i64;
    }

    pub(crate) fn concealment(&self) -> Concealment {
        Concealment::new(&self.samples)
    }

    /// Whether the end of the audio and the next block are both quiet. `waited` is how long the
    /// caller has been looking for a pause.
    pub(crate) fn is_pause(&self, next: &Block, waited: i64) -> bool {
        let level = PAUSE_LEVEL << (waited / LEVEL_DOUBLING_SAMPLES).clamp(0, 10);
        let recent = &self.samples[self.samples.len().saturating_sub(HISTORY)..];
        is_below(next.samples(), level) && is_below(recent.iter().copied(), level)
    }

    /// Adds the audio from `position` onwards to a mix.
    pub(crate) fn add_to(&self, position: i64, mix: &mut [i32]) {
        let mix = mix.get_mut(to_count(self.start - position)..).unwrap_or_default();
        let samples = self.samples.get(to_count(position - self.start)..).unwrap_or_default();
        mix.iter_mut().zip(samples).for_each(|(sum, sample)| *sum += i32::from(*sample));
    }
}

fn is_below(samples: impl ExactSizeIterator<Item = i16>, level: u32) -> bool {
    let limit = level * samples.len() as u32;
    samples.map(|sample| u32::from(sample.unsigned_abs())).sum::<u32>() <= limit
}

/// A distance as a number of samples; zero if it is negative.
pub(crate) fn to_count(distance: i64) -> usize {
    usize::try_from(distance).unwrap_or(0)
}

/// Clips a mixed sample.
pub(crate) fn clip(sum: i32) -> i16 {
    sum.clamp(i16::MIN.into(), i16::MAX.into()) as i16
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loud_mixes_are_clipped() {
        assert_eq!([40_000, -40_000, 7].map(clip), [i16::MAX, i16::MIN, 7]);
    }

    #[test]
    fn a_reader_outside_the_audio_gets_silence() {
        let mut timeline = Timeline::default();
        timeline.restart(10);
        timeline.extend([1, 2].into_iter());
        for (position, expected) in
            [(0, [0; 4]), (9, [0, 1, 2, 0]), (11, [2, 0, 0, 0]), (99, [0; 4])]
        {
            let mut mix = [0; 4];
            timeline.add_to(position, &mut mix);
            assert_eq!(mix, expected, "at {position}");
        }
    }
}
