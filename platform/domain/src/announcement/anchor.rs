//! The coarse search: correlates a low-resolution spectrogram of 0.8 s of each sample with the call.

use super::frames::{BANDS, Frame, frames};

pub(super) const ANCHOR_FRAMES: usize = frames(800);
/// The search tries every second frame.
pub(super) const SEARCH_STEP: usize = 2;
const CELL_FRAMES: usize = 4;
const CELL_BANDS: usize = BANDS / ROWS;
const COLUMNS: usize = ANCHOR_FRAMES / CELL_FRAMES;
const ROWS: usize = 8;
/// Anything further below the loudest cell may be noise.
const RANGE_DB: f32 = 28.0;
/// Cells are stored as bytes, because a clip has hundreds of anchors.
const SCALE: f32 = 256.0;
const MIN_CORRELATION: f32 = 0.72;

/// A spectrogram with each row's mean removed, scaled to length [`SCALE`].
#[derive(Debug, Clone)]
pub(super) struct Anchor([i8; ROWS * COLUMNS]);

impl Anchor {
    /// Summarises the first [`ANCHOR_FRAMES`] frames.
    pub(super) fn new(frames: &[Frame]) -> Self {
        let mut cells = [[0.0_f32; ROWS]; COLUMNS];
        for (at, frame) in frames[..ANCHOR_FRAMES].iter().enumerate() {
            let rows = frame.bands_db.as_chunks::<CELL_BANDS>().0;
            for (cell, bands) in cells[at / CELL_FRAMES].iter_mut().zip(rows) {
                // Unlike the mean, the maximum survives a lost packet.
                *cell = bands.iter().copied().fold(*cell, f32::max);
            }
        }
        let floor = cells.as_flattened().iter().copied().fold(0.0, f32::max) - RANGE_DB;
        for row in 0..ROWS {
            let sum: f32 = cells.iter().map(|column| column[row].max(floor)).sum();
            for column in &mut cells {
                column[row] = column[row].max(floor) - sum / COLUMNS as f32;
            }
        }
        let cells = cells.as_flattened();
        let length = cells.iter().map(|cell| cell * cell).sum::<f32>().sqrt().max(1.0);
        Self(std::array::from_fn(|at| (cells[at] * SCALE / length) as i8))
    }

    pub(super) fn correlation(&self, other: &Self) -> f32 {
        let mut sum = 0;
        for at in 0..ROWS * COLUMNS {
            sum += i32::from(self.0[at]) * i32::from(other.0[at]);
        }
        sum as f32 / (SCALE * SCALE)
    }
}

/// Finds the peaks in a series of correlations.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct PeakFinder {
    previous: f32,
    was_rising: bool,
}

impl PeakFinder {
    /// Returns whether the previous correlation was a peak that is worth verifying.
    pub(super) fn passed_peak(&mut self, correlation: f32) -> bool {
        let is_rising = correlation > self.previous;
        let passed = self.was_rising && !is_rising && self.previous >= MIN_CORRELATION;
        *self = Self { previous: correlation, was_rising: is_rising };
        passed
    }
}
