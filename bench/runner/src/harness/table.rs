//! Benchmark results as a text table and as JSON.

use serde_json::{Value, json};

use super::usage::load_average;

/// One result.
#[derive(Debug, Clone)]
pub(crate) struct Row {
    /// The letter of the benchmark part.
    part: char,
    /// The metric's name and unit.
    label: String,
    ours: f64,
    reference: Option<f64>,
    target: Option<Target>,
    /// The machine's load average just after the measurement.
    load_average: f64,
    /// Supporting data for the JSON output.
    detail: Value,
}

/// The bound that a result should meet.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Target {
    AtMost(f64),
    AtLeast(f64),
}

impl Target {
    fn is_met(self, value: f64) -> bool {
        match self {
            Self::AtMost(max) => value <= max,
            Self::AtLeast(min) => value >= min,
        }
    }

    /// Returns how many times better `ours` is than `other`.
    fn times_better(self, ours: f64, other: f64) -> f64 {
        match self {
            Self::AtMost(_) => other / ours,
            Self::AtLeast(_) => ours / other,
        }
    }

    fn describe(self) -> String {
        match self {
            Self::AtMost(max) => format!("≤ {max}"),
            Self::AtLeast(min) => format!("≥ {min}"),
        }
    }

    fn value(self) -> f64 {
        match self {
            Self::AtMost(value) | Self::AtLeast(value) => value,
        }
    }
}

impl Row {
    pub(crate) fn new(part: char, label: impl Into<String>, ours: f64, detail: Value) -> Self {
        Self {
            part,
            label: label.into(),
            ours,
            reference: None,
            target: None,
            load_average: load_average(),
            detail,
        }
    }

    pub(crate) fn part(&self) -> char {
        self.part
    }

    pub(crate) fn target(mut self, target: Target) -> Self {
        self.target = Some(target);
        self
    }

    pub(crate) fn reference(mut self, reference: Option<f64>) -> Self {
        self.reference = reference;
        self
    }

    /// Returns how many times better our result is than the reference engine's.
    fn ratio(&self) -> Option<f64> {
        Some(self.target.unwrap_or(Target::AtMost(0.0)).times_better(self.ours, self.reference?))
    }

    fn cells(&self) -> [String; 7] {
        [
            self.part.to_string(),
            self.label.clone(),
            format_value(self.ours),
            self.reference.map_or_else(String::new, format_value),
            self.ratio().map_or_else(String::new, |ratio| format!("{}×", format_value(ratio))),
            self.target.map_or_else(String::new, |target| {
                let verdict = if target.is_met(self.ours) { "met" } else { "MISSED" };
                format!("{} {verdict}", target.describe())
            }),
            format!("{:.1}", self.load_average),
        ]
    }

    fn to_json(&self) -> Value {
        json!({
            "part": self.part.to_string(),
            "what": self.label,
            "ours": self.ours,
            "peer": self.reference,
            "times_better_than_peer": self.ratio(),
            "aim": self.target.map(Target::value),
            "aim_met": self.target.map(|target| target.is_met(self.ours)),
            "load_average": self.load_average,
            "detail": self.detail,
        })
    }
}

/// Builds the JSON document of a run.
pub(crate) fn document(rows: &[Row], machine: &Value) -> Value {
    json!({ "machine": machine, "rows": rows.iter().map(Row::to_json).collect::<Vec<_>>() })
}

/// Formats the rows as a text table.
pub(crate) fn render(rows: &[Row]) -> String {
    let header = ["", "what", "ours", "reference", "better", "aim", "load"].map(str::to_owned);
    let lines: Vec<[String; 7]> =
        std::iter::once(header).chain(rows.iter().map(Row::cells)).collect();
    let width = |column: usize| lines.iter().map(|line| line[column].chars().count()).max();
    let widths: [usize; 7] = std::array::from_fn(|column| width(column).unwrap_or(0));
    lines
        .iter()
        .map(|line| {
            let mut text = String::new();
            for (column, (cell, width)) in line.iter().zip(widths).enumerate() {
                let padding = " ".repeat(width - cell.chars().count());
                // Right-align the numeric columns.
                if (2..5).contains(&column) {
                    text.push_str(&padding);
                    text.push_str(cell);
                } else {
                    text.push_str(cell);
                    text.push_str(&padding);
                }
                text.push_str("  ");
            }
            text.truncate(text.trim_end().len());
            text.push('\n');
            text
        })
        .collect()
}

/// Formats a value with about three significant digits.
fn format_value(value: f64) -> String {
    match value.abs() {
        large if large >= 100.0 => format!("{value:.0}"),
        medium if medium >= 10.0 => format!("{value:.1}"),
        _ => format!("{value:.2}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn row_compares_result_with_reference_and_target() {
        let cost = Row::new('a', "CPU", 2.5, Value::Null)
            .target(Target::AtMost(2.7))
            .reference(Some(25.0));
        let rate = Row::new('c', "rate", 600.0, Value::Null)
            .target(Target::AtLeast(750.0))
            .reference(Some(150.0));
        assert_eq!((cost.ratio(), rate.ratio()), (Some(10.0), Some(4.0)));
        let text = render(&[cost, rate]);
        let lines: Vec<&str> = text.lines().collect();
        assert!(lines[1].contains("2.50") && lines[1].contains("10.0×"), "{text}");
        assert!(lines[1].contains("≤ 2.7 met"), "{text}");
        assert!(lines[2].contains("≥ 750 MISSED"), "{text}");
    }
}
