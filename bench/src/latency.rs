//! Latency samples and their quantiles.

use std::time::Duration;

use serde_json::{Value, json};

/// All latencies of a run in microseconds: at most a few hundred thousand.
#[derive(Debug, Clone, Default)]
pub(crate) struct Latencies(Vec<u32>);

impl Latencies {
    pub(crate) fn add(&mut self, latency: Duration) {
        self.0.push(u32::try_from(latency.as_micros()).unwrap_or(u32::MAX));
    }

    pub(crate) fn count(&self) -> usize {
        self.0.len()
    }

    /// Returns the count, p50, p99 and maximum as JSON.
    pub(crate) fn summary(&mut self) -> Value {
        let [p50, p99, max] = [0.5, 0.99, 1.0].map(|quantile| self.quantile_ms(quantile));
        json!({ "count": self.count(), "p50_ms": p50, "p99_ms": p99, "max_ms": max })
    }

    /// Returns the quantile in milliseconds, or 0 if there are no samples.
    pub(crate) fn quantile_ms(&mut self, quantile: f64) -> f64 {
        self.0.sort_unstable();
        let rank = (self.0.len() as f64 * quantile).ceil() as usize;
        self.0.get(rank.saturating_sub(1)).map_or(0.0, |us| f64::from(*us) / 1_000.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn computes_quantiles_of_samples() {
        let mut latencies = Latencies::default();
        assert_eq!(latencies.quantile_ms(0.5), 0.0);
        for ms in (1..=100).rev() {
            latencies.add(Duration::from_millis(ms));
        }
        for (quantile, ms) in [(0.5, 50.0), (0.99, 99.0), (1.0, 100.0)] {
            assert_eq!(latencies.quantile_ms(quantile), ms);
        }
    }
}
