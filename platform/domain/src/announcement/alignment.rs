//! Verification: follows a pattern through other audio, and fails at the first syllable that
//! differs.

use std::array;
use std::ops::Range;

use super::anchor::{ANCHOR_FRAMES, Anchor};
use super::frames::{BANDS, Frame, Kind, count_sound, frames};

/// Early media may start this late in an announcement.
const MAX_MISSED_START: usize = frames(400);
/// Less than a syllable, so that it cannot hide a different word.
const MAX_MISSED_END: usize = frames(80);
pub(super) const MAX_ANCHOR_START: usize = frames(2_000);
/// Each block of the pattern is aligned anew, because jitter buffers drop and insert packets.
const BLOCK: usize = frames(100);
const SHIFTS: [isize; 5] = [0, -1, 1, -2, 2];
const MAX_SHIFT: isize = 2;
/// The cost of shifting by one frame, without which the alignment would wander in pauses.
const SHIFT_COST_DB: f32 = 0.1;
/// The mean distance over every stretch of this length must stay within [`MAX_DISTANCE_DB`].
const SYLLABLE: usize = frames(120);
const MAX_DISTANCE_DB: f32 = 2.05;
/// The most that a lost frame counts. A short loss passes, but one that hides a syllable fails.
const GAP_DISTANCE_DB: f32 = 1.06 * MAX_DISTANCE_DB;
/// The most that any frame counts, so that a click or a concealed packet passes.
const OUTLIER_DISTANCE_DB: f32 = 1.55 * MAX_DISTANCE_DB;
/// Codecs and loss concealment fill the bands that are this far below their frame's level.
const MASKING_DB: f32 = 15.0;
/// How much the frequency responses of two lines may differ.
const MAX_FILTER_DB: f32 = 6.0;
/// Noise rarely exceeds its lowest decile by more than this.
const NOISE_SPREAD_DB: f32 = 9.0;
/// How far below the speech level bands are compared. The lower bound makes a very noisy call
/// differ from everything, rather than agree with everything.
const DEPTH_DB: Range<f32> = 24.0..36.0;

/// Audio that is searched for.
#[derive(Debug)]
pub(super) struct Pattern {
    pub(super) frames: Vec<Frame>,
    pub(super) anchor: Anchor,
    anchor_start: usize,
    speech_db: f32,
    noise_db: [f32; BANDS],
}

impl Pattern {
    /// Returns `None` if `frames` is shorter than an anchor.
    pub(super) fn new(frames: &[Frame]) -> Option<Self> {
        let latest = frames.len().checked_sub(ANCHOR_FRAMES)?.min(MAX_ANCHOR_START);
        // The first stretch that is mostly sound.
        let anchor_start = (MAX_MISSED_START.min(latest)..=latest).min_by_key(|&start| {
            (ANCHOR_FRAMES * 2 / 3).saturating_sub(count_sound(&frames[start..][..ANCHOR_FRAMES]))
        })?;
        let sound = frames.iter().filter(|frame| frame.kind == Kind::Sound);
        Some(Self {
            frames: frames.to_vec(),
            anchor: Anchor::new(&frames[anchor_start..]),
            anchor_start,
            speech_db: percentile(sound.map(|frame| frame.level_db), 70),
            noise_db: noise_db(frames),
        })
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Progress {
    /// The audio agrees with the pattern as far as it goes.
    Partial,
    Complete,
    Different,
}

/// One possible occurrence of a pattern in the audio that is heard.
#[derive(Debug)]
pub(super) struct Alignment {
    pub(super) progress: Progress,
    /// The heard frame at which the pattern starts. Negative if that frame is not available.
    pub(super) start: isize,
    /// The number of the pattern's frames that agree.
    pub(super) verified: usize,
    /// Brings the heard audio to the pattern's level.
    gain_db: f32,
    /// The same for each band, which also undoes the line's frequency response.
    band_gains_db: [f32; BANDS],
    /// Differences below this level are noise.
    floor_db: [f32; BANDS],
    recent_distances: [f32; SYLLABLE],
}

impl Alignment {
    /// Starts from the pattern's anchor, which was found at `heard[anchor_at]`.
    pub(super) fn new(pattern: &Pattern, heard: &[Frame], anchor_at: usize) -> Self {
        let start = anchor_at.cast_signed() - pattern.anchor_start.cast_signed();
        let missed = start.min(0).unsigned_abs();
        let heard = &heard[start.max(0).unsigned_abs()..anchor_at + ANCHOR_FRAMES];
        let pairs: Vec<_> = (pattern.frames[missed..].iter().zip(heard))
            .filter(|(ours, theirs)| ours.kind == Kind::Sound && !ours.has_gap && !theirs.has_gap)
            .collect();
        let gain_db =
            percentile(pairs.iter().map(|(ours, theirs)| ours.level_db - theirs.level_db), 50);
        let heard_noise_db = noise_db(heard);
        let floor_db: [f32; BANDS] = array::from_fn(|band| {
            (pattern.noise_db[band].max(heard_noise_db[band] + gain_db) + NOISE_SPREAD_DB)
                .clamp(pattern.speech_db - DEPTH_DB.end, pattern.speech_db - DEPTH_DB.start)
        });
        let band_gains_db = array::from_fn(|band| {
            let deviations = (pairs.iter())
                .map(|(ours, theirs)| (ours.bands_db[band], theirs.bands_db[band] + gain_db))
                .filter(|&(ours, theirs)| ours.midpoint(theirs) > floor_db[band])
                .map(|(ours, theirs)| ours - theirs);
            // The zeros outvote a band that is rarely audible.
            gain_db
                + percentile(deviations.chain([0.0; 3]), 50).clamp(-MAX_FILTER_DB, MAX_FILTER_DB)
        });
        Self {
            progress: if missed > MAX_MISSED_START {
                Progress::Different
            } else {
                Progress::Partial
            },
            start,
            verified: missed,
            gain_db,
            band_gains_db,
            floor_db,
            recent_distances: [MAX_DISTANCE_DB / 2.0; SYLLABLE],
        }
    }

    /// Returns the heard frame up to which the pattern is verified.
    pub(super) fn end(&self) -> isize {
        self.start + self.verified.cast_signed()
    }

    /// Verifies the blocks that have been heard in full.
    pub(super) fn advance(&mut self, pattern: &Pattern, heard: &[Frame]) {
        while self.progress == Progress::Partial
            && self.end() + BLOCK.cast_signed() + MAX_SHIFT < heard.len().cast_signed()
        {
            self.verify_block(pattern, heard, BLOCK);
        }
    }

    /// Verifies all that is left of audio that has ended.
    pub(super) fn finish(&mut self, pattern: &Pattern, heard: &[Frame]) {
        self.advance(pattern, heard);
        if self.progress == Progress::Partial {
            let left = heard.len().saturating_add_signed(-self.end());
            self.verify_block(pattern, heard, left.min(BLOCK));
        }
        if self.progress == Progress::Partial
            && self.verified + MAX_MISSED_END >= pattern.frames.len()
        {
            self.progress = Progress::Complete;
        }
    }

    fn verify_block(&mut self, pattern: &Pattern, heard: &[Frame], length: usize) {
        let block =
            &pattern.frames[self.verified..pattern.frames.len().min(self.verified + length)];
        let (shift, distances) = self.best_shift(block, heard);
        self.start += shift;
        for &distance in &distances[..block.len()] {
            self.recent_distances[self.verified % SYLLABLE] = distance;
            if self.recent_distances.iter().sum::<f32>() > MAX_DISTANCE_DB * SYLLABLE as f32 {
                self.progress = Progress::Different;
                return;
            }
            self.verified += 1;
        }
        if self.verified == pattern.frames.len() {
            self.progress = Progress::Complete;
        }
    }

    /// Returns the shift at which `block` fits best, and the distances of its frames there.
    fn best_shift(&self, block: &[Frame], heard: &[Frame]) -> (isize, [f32; BLOCK]) {
        let (mut best, mut best_cost) = ((0, [0.0; BLOCK]), f32::INFINITY);
        for shift in SHIFTS {
            let mut distances = [0.0; BLOCK];
            let mut cost = SHIFT_COST_DB * shift.abs() as f32;
            for (index, frame) in block.iter().enumerate() {
                let at = index.saturating_add_signed(self.end() + shift).min(heard.len() - 2);
                distances[index] = self.distance_db(frame, &heard[at], &heard[at + 1]);
                cost += distances[index] / BLOCK as f32;
                if cost >= best_cost {
                    break;
                }
            }
            if cost < best_cost {
                (best, best_cost) = ((shift, distances), cost);
            }
            if best_cost < MAX_DISTANCE_DB / 4.0 {
                break;
            }
        }
        best
    }

    /// Returns the root mean square difference of the bands that are above the noise. The two
    /// frame grids do not coincide, so any level between two successive heard frames agrees.
    fn distance_db(&self, ours: &Frame, before: &Frame, after: &Frame) -> f32 {
        let has_gap = ours.has_gap || before.has_gap || after.has_gap;
        // Nearly any level lies between a received frame and a lost one.
        let before = if before.has_gap { after } else { before };
        let after = if after.has_gap { before } else { after };
        let (mut sum, mut audible) = (0.0, 0);
        let masked_db = ours.level_db.max(before.level_db + self.gain_db) - MASKING_DB;
        for band in 0..BANDS {
            let floor = self.floor_db[band].max(masked_db);
            let level = ours.bands_db[band].max(floor);
            let (first, second) = (before.bands_db[band], after.bands_db[band]);
            let low = first.min(second) + self.band_gains_db[band];
            let high = (first.max(second) + self.band_gains_db[band]).max(floor);
            let difference = (low - level).max(level - high).max(0.0);
            sum += difference * difference;
            audible += usize::from(level.max(low) > floor);
        }
        let limit = if has_gap { GAP_DISTANCE_DB } else { OUTLIER_DISTANCE_DB };
        // A few bands are too little evidence to count in full.
        (sum / audible.max(BANDS / 4) as f32).sqrt().min(limit)
    }
}

fn noise_db(frames: &[Frame]) -> [f32; BANDS] {
    // Neighbouring frames overlap, so every second one is enough.
    let received = || frames.iter().step_by(2).filter(|frame| !frame.has_gap);
    array::from_fn(|band| percentile(received().map(|frame| frame.bands_db[band]), 10))
}

/// Returns 0 if there are no values.
fn percentile(values: impl Iterator<Item = f32>, percent: usize) -> f32 {
    let mut values: Vec<_> = values.collect();
    if values.is_empty() {
        return 0.0;
    }
    let index = values.len() * percent / 100;
    *values.select_nth_unstable_by(index, f32::total_cmp).1
}
