//! A histogram of the time between the arrivals of consecutive packets.

use serde::Serialize;

/// Width of a bin.
const BIN_US: u64 = 100;
/// Longer gaps share the last bin. The maximum is stored exactly.
const BINS: usize = 2_000;

#[derive(Debug)]
pub(crate) struct SpacingHistogram {
    bins: Box<[u32]>,
    gaps: u32,
    gaps_near_20ms: u32,
    max_gap_us: u64,
}

/// The summary that the `ended` event carries.
#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
pub(crate) struct SpacingStats {
    /// Median gap, milliseconds.
    pub(crate) spacing_p50_ms: f64,
    /// 99th percentile.
    pub(crate) spacing_p99_ms: f64,
    /// Longest gap.
    pub(crate) spacing_max_ms: f64,
    /// Share of gaps within 20 ± 2 ms, 0 to 1.
    pub(crate) share_20ms: f64,
}

impl Default for SpacingHistogram {
    fn default() -> Self {
        Self { bins: vec![0; BINS].into(), gaps: 0, gaps_near_20ms: 0, max_gap_us: 0 }
    }
}

impl SpacingHistogram {
    pub(crate) fn add(&mut self, gap_us: u64) {
        let bin = usize::try_from(gap_us / BIN_US).unwrap_or(BINS).min(BINS - 1);
        self.bins[bin] = self.bins[bin].saturating_add(1);
        self.gaps += 1;
        self.gaps_near_20ms += u32::from((18_000..=22_000).contains(&gap_us));
        self.max_gap_us = self.max_gap_us.max(gap_us);
    }

    /// Returns `None` if no two consecutive packets arrived.
    pub(crate) fn stats(&self) -> Option<SpacingStats> {
        (self.gaps > 0).then(|| SpacingStats {
            spacing_p50_ms: self.percentile_ms(0.50),
            spacing_p99_ms: self.percentile_ms(0.99),
            spacing_max_ms: self.max_gap_us as f64 / 1_000.0,
            share_20ms: f64::from(self.gaps_near_20ms) / f64::from(self.gaps),
        })
    }

    fn percentile_ms(&self, share: f64) -> f64 {
        let rank = (f64::from(self.gaps) * share).ceil() as u64;
        let mut cumulative = 0;
        for (bin, count) in self.bins.iter().enumerate() {
            cumulative += u64::from(*count);
            if cumulative >= rank {
                return bin as f64 * BIN_US as f64 / 1_000.0;
            }
        }
        self.max_gap_us as f64 / 1_000.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn summarises_gaps() {
        let mut spacing = SpacingHistogram::default();
        assert_eq!(spacing.stats(), None);
        for _ in 0..97 {
            spacing.add(20_040);
        }
        for gap_us in [23_000, 30_000, 900_000] {
            spacing.add(gap_us);
        }
        let expected = SpacingStats {
            spacing_p50_ms: 20.0,
            spacing_p99_ms: 30.0,
            spacing_max_ms: 900.0,
            share_20ms: 0.97,
        };
        assert_eq!(spacing.stats(), Some(expected));
    }
}
