//! Historical queue, agent and usage reports.

pub mod agents;
mod metrics;
pub mod queues;
pub mod usage;
mod window;

pub use metrics::QueueStats;
pub use window::{Interval, Window};

/// Formats a CSV cell, which is empty for an undefined metric.
fn cell(value: Option<impl ToString>) -> String {
    value.map(|value| value.to_string()).unwrap_or_default()
}
