//! Measurements that alternate in rounds. Ratios are computed within each round, so that a change
//! in the machine's speed affects both sides.

use serde_json::{Value, json};

use super::table::Row;

/// One value per round.
#[derive(Default)]
pub(crate) struct Series {
    values: Vec<f64>,
    details: Vec<Value>,
}

impl Series {
    pub(crate) fn add(&mut self, (value, detail): (f64, Value)) {
        self.values.push(value);
        self.details.push(detail);
    }

    /// Returns the median, or `None` if the series is empty.
    pub(crate) fn median(&self) -> Option<f64> {
        let mut sorted = self.values.clone();
        sorted.sort_by(f64::total_cmp);
        let middle = sorted.len().checked_sub(1)?;
        Some(sorted[middle / 2].midpoint(sorted[middle.div_ceil(2)]))
    }

    /// Returns the minimum and maximum.
    pub(crate) fn range(&self) -> (f64, f64) {
        let values = || self.values.iter().copied();
        (values().fold(f64::NAN, f64::min), values().fold(f64::NAN, f64::max))
    }

    /// Returns the median as a table row.
    pub(crate) fn row(&self, part: char, label: &str) -> Option<Row> {
        let detail = json!({ "rounds": self.values, "seen": self.details });
        Some(Row::new(part, label, self.median()?, detail))
    }

    /// Divides each round's value by that of `other`.
    pub(crate) fn divided_by(&self, other: &Self) -> Self {
        let values = self.values.iter().zip(&other.values).map(|(a, b)| a / b).collect();
        Self { values, details: Vec::new() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::harness::table::document;

    fn series(values: &[f64]) -> Series {
        Series { values: values.to_vec(), details: Vec::new() }
    }

    fn median(series: &Series) -> Option<f64> {
        document(&[series.row('a', "")?], &Value::Null)["rows"][0]["ours"].as_f64()
    }

    #[test]
    fn a_ratio_is_the_median_of_the_ratios_of_the_rounds() {
        let ratios = series(&[4.0, 30.0, 5.0]).divided_by(&series(&[2.0, 10.0, 1.0]));
        assert_eq!(median(&ratios), Some(3.0));
        assert_eq!(median(&series(&[4.0, 1.0])), Some(2.5));
        assert_eq!(median(&series(&[4.0]).divided_by(&Series::default())), None);
    }
}
