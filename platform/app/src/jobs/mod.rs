//! Tracks background jobs and their failures.
//!
//! Jobs run through [`attempt()`], which records each run before it starts and counts failures in
//! the database. A job that repeatedly crashes the process is put on hold, so that it cannot crash
//! the next one. A job that keeps failing becomes a *dead letter*, which an operator inspects,
//! retries or deletes.

mod attempt;
pub(crate) mod failure_policy;
mod recovery;
mod schedules;

use std::collections::HashSet;

pub use attempt::{AttemptError, JobError, attempt};
pub use failure_policy::is_held;
use parking_lot::Mutex;
pub use recovery::{recover_lost_runs, recover_previous_runs, release_runs};
pub use schedules::list as list_schedules;

/// The queue that exports are listed under.
pub const EXPORTS_QUEUE: &str = "exports";
/// The queue of jobs that feed batches.
pub const BATCHES_QUEUE: &str = "feed_batches";
/// The queue of jobs that feed campaigns.
pub const CAMPAIGNS_QUEUE: &str = "feed_campaigns";

/// The job runs in progress in this process.
#[derive(Default)]
pub(crate) struct RunningJobs {
    /// Holds only a few IDs at a time.
    run_ids: Mutex<HashSet<String>>,
}

#[cfg(test)]
mod tests;
