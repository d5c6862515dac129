//! Measurements that take turns. A ratio is computed within each round, so that a change in the
//! machine's speed affects both of its sides.

use serde_json::{Value, json};

use super::table::Row;

/// One figure per round.
#[derive(Default)]
pub(super) struct Series {
    figures: Vec<f64>,
    details: Vec<Value>,
}

impl Series {
    pub(super) fn add(&mut self, (figure, detail): (f64, Value)) {
        self.figures.push(figure);
        self.details.push(detail);
    }

    /// The median. None if nothing was measured.
    pub(super) fn median(&self) -> Option<f64> {
        let mut sorted = self.figures.clone();
        sorted.sort_by(f64::total_cmp);
        let middle = sorted.len().checked_sub(1)?;
        Some(sorted[middle / 2].midpoint(sorted[middle.div_ceil(2)]))
    }

    /// The lowest and the highest figure.
    pub(super) fn range(&self) -> (f64, f64) {
        let figures = || self.figures.iter().copied();
        (figures().fold(f64::NAN, f64::min), figures().fold(f64::NAN, f64::max))
    }

    /// The median as a row.
    pub(super) fn row(&self, part: char, what: &str) -> Option<Row> {
        let detail = json!({ "rounds": self.figures, "seen": self.details });
        Some(Row::new(part, what, self.median()?, detail))
    }

    /// Each round's figure divided by the other's.
    pub(super) fn over(&self, other: &Self) -> Self {
        let figures = self.figures.iter().zip(&other.figures).map(|(a, b)| a / b).collect();
        Self { figures, details: Vec::new() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bench::table::document;

    fn series(figures: &[f64]) -> Series {
        Series { figures: figures.to_vec(), details: Vec::new() }
    }

    fn median(series: &Series) -> Option<f64> {
        document(&[series.row('a', "")?], &Value::Null)["rows"][0]["ours"].as_f64()
    }

    #[test]
    fn a_ratio_is_the_median_of_the_ratios_of_the_rounds() {
        let ratios = series(&[4.0, 30.0, 5.0]).over(&series(&[2.0, 10.0, 1.0]));
        assert_eq!(median(&ratios), Some(3.0));
        assert_eq!(median(&series(&[4.0, 1.0])), Some(2.5));
        assert_eq!(median(&series(&[4.0]).over(&Series::default())), None);
    }
}
