//! The operator's view of background jobs: running jobs, failures, queue statistics and cron
//! schedules. These rows belong to the platform, so there is no account parameter.
//!
//! The job library only wakes workers. These tables record how often a job was tried, and whether
//! it crashed its process.

mod failures;
mod pending;
mod runs;
mod schedules;
mod stats;

pub use failures::{
    JobFailure, clear, count_dead_letters, find, get_dead_letter, list_dead_letters, put,
};
pub use pending::{BatchSummary, LiveWork, has_due_exports, live_work};
pub use runs::{Run, begin, count_running, end, for_dead_nodes, for_node};
pub use schedules::{CronKind, CronSchedule, cron_schedules};
use serde_json::Value;
pub use stats::{JobOutcome, JobStats, queue_stats, record_outcome};

/// A background job, identified by its queue and subject.
#[derive(Debug, Clone, PartialEq)]
pub struct JobInfo {
    pub queue: String,
    /// The ID of the object that the job works on; empty for a recurring job that is always the
    /// same.
    pub subject: String,
    /// The IDs that the job carries.
    pub payload: Value,
    /// The progress of a resumable job when this attempt started.
    pub checkpoint: String,
}
