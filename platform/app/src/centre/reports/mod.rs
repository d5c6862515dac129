//! Inbound, queue, agent and usage reports, and the lists of waiting and missed callers.

pub mod agents;
pub mod inbound;
mod metrics;
pub mod missed_calls;
pub mod queues;
pub mod surveys;
pub mod usage;
pub mod waiting;
mod window;
mod workbooks;

pub use metrics::QueueStats;
pub use window::{Interval, Window};

/// Formats a CSV cell, which is empty for an undefined metric.
fn cell(value: Option<impl ToString>) -> String {
    value.map(|value| value.to_string()).unwrap_or_default()
}
