//! Historical queue, agent and usage reports.
#![expect(missing_docs, reason = "docs/reference/reports.md defines each figure")]

pub mod agents;
mod metrics;
pub mod queues;
pub mod usage;
mod window;

pub use metrics::Metrics;
pub use window::{Interval, Window};

/// A CSV cell that is empty for an undefined figure.
fn cell(value: Option<impl ToString>) -> String {
    value.map(|value| value.to_string()).unwrap_or_default()
}
