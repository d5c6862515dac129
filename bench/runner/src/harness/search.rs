//! Finds the highest clean rate, stepping up from the first rate or, if that fails, down.

use anyhow::Result;
use serde_json::{Value, json};

const STEP_DOWN_FACTOR: f64 = 2.0 / 3.0;
/// Enough to reach 4% of the first rate.
const MAX_STEPS_DOWN: usize = 8;

/// A search for the highest clean rate. The caller runs each attempt, so that several searches can
/// alternate.
pub(crate) struct RateSearch {
    name: String,
    /// The rates left to try, the next one last.
    rates: Vec<f64>,
    is_descending: bool,
    is_retry: bool,
    highest: f64,
    attempts: Vec<Value>,
}

impl RateSearch {
    /// `steps` are rates per second, in ascending order.
    pub(crate) fn new(name: &str, steps: &[f64]) -> Self {
        Self {
            name: name.to_owned(),
            rates: steps.iter().rev().copied().collect(),
            is_descending: false,
            is_retry: false,
            highest: 0.0,
            attempts: Vec::new(),
        }
    }

    pub(crate) fn is_finished(&self) -> bool {
        self.rates.is_empty()
    }

    /// Makes the next attempt, if there is one. A rate fails if it is not clean twice in a row.
    pub(crate) fn step(
        &mut self,
        attempt: impl FnOnce(f64) -> Result<(bool, Value)>,
    ) -> Result<()> {
        let Some(&per_s) = self.rates.last() else { return Ok(()) };
        let (is_clean, detail) = attempt(per_s)?;
        eprintln!("  {}, {per_s}/s: {}", self.name, if is_clean { "clean" } else { "not clean" });
        self.attempts.push(json!({ "per_s": per_s, "clean": is_clean, "seen": detail }));
        self.is_retry = !is_clean && !self.is_retry;
        if self.is_retry {
            return Ok(());
        }
        self.rates.pop();
        if is_clean {
            self.highest = per_s;
            if self.is_descending {
                self.rates.clear();
            }
        } else if self.highest > 0.0 {
            self.rates.clear();
        } else if !self.is_descending {
            self.is_descending = true;
            let lower =
                std::iter::successors(Some(per_s), |rate| Some((rate * STEP_DOWN_FACTOR).floor()));
            self.rates = lower.skip(1).take(MAX_STEPS_DOWN).filter(|rate| *rate > 0.0).collect();
            self.rates.reverse();
        }
        Ok(())
    }

    /// The highest clean rate, or 0 if there is none, and every attempt.
    pub(crate) fn finish(self) -> (f64, Value) {
        (self.highest, Value::Array(self.attempts))
    }
}

/// Runs one search to its end.
pub(crate) fn find_highest_rate(
    name: &str,
    steps: &[f64],
    mut attempt: impl FnMut(f64) -> Result<(bool, Value)>,
) -> Result<(f64, Value)> {
    let mut search = RateSearch::new(name, steps);
    while !search.is_finished() {
        search.step(&mut attempt)?;
    }
    Ok(search.finish())
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn search_ends_at_the_first_rate_that_fails_twice() {
        let mut tried = Vec::new();
        let (highest, _) = find_highest_rate("test", &[1.0, 2.0, 3.0, 4.0], |per_s| {
            tried.push(per_s);
            let is_second_try = tried.iter().filter(|rate| **rate == per_s).count() == 2;
            Ok((per_s < 2.0 || per_s == 2.0 && is_second_try, Value::Null))
        })
        .unwrap();
        assert_eq!(highest, 2.0);
        assert_eq!(tried, [1.0, 2.0, 2.0, 3.0, 3.0]);
    }

    #[test]
    fn a_search_steps_down_if_its_first_rate_fails() {
        let cases: [(f64, f64, &[f64]); 3] = [
            (99.0, 20.0, &[9.0, 20.0]),
            (5.0, 4.0, &[9.0, 9.0, 6.0, 6.0, 4.0]),
            (0.0, 0.0, &[9.0, 9.0, 6.0, 6.0, 4.0, 4.0, 2.0, 2.0, 1.0, 1.0]),
        ];
        for (capacity, expected, rates) in cases {
            let mut tried = Vec::new();
            let (highest, _) = find_highest_rate("test", &[9.0, 20.0], |per_s| {
                tried.push(per_s);
                Ok((per_s <= capacity, Value::Null))
            })
            .unwrap();
            assert_eq!((highest, &tried[..]), (expected, rates), "capacity {capacity}");
        }
    }
}
