//! Tracks background jobs and their failures.
//!
//! Jobs run through [`attempt()`], which records each run before it starts and counts failures in
//! the database. A job that repeatedly crashes the process is put on hold, so that it cannot crash
//! the next one. A job that keeps failing becomes a *dead letter*, which an operator inspects,
//! retries or deletes.

mod attempt;
pub(crate) mod failure_policy;
mod live_work;
mod recovery;

use std::collections::HashSet;

pub use attempt::{AttemptError, JobError, attempt};
pub use failure_policy::is_held;
pub use live_work::LiveWorkPoll;
use parking_lot::Mutex;
pub use recovery::{recover_orphaned_runs, recover_previous_runs, release_runs};
use yunling_store::jobs::{CronSchedule, cron_schedules};
use yunling_store::{Cursor, Page, PageRequest};

use crate::{App, AppError, Operator};

/// The queue that exports are listed under.
pub const EXPORTS_QUEUE: &str = "exports";
/// The queue of jobs that feed batches: they queue each batch's next numbers for the dispatcher.
pub const BATCHES_QUEUE: &str = "feed_batches";
/// The queue of jobs that feed campaigns.
pub const CAMPAIGNS_QUEUE: &str = "feed_campaigns";

/// The job runs in progress in this process.
#[derive(Default)]
pub(crate) struct RunningJobs {
    /// Holds only a few IDs at a time.
    run_ids: Mutex<HashSet<String>>,
}

/// Returns a page of all accounts' cron schedules, ordered by their next run.
///
/// # Errors
/// The database cannot be read.
pub async fn list_schedules(
    app: &App,
    _operator: &Operator,
    page: &PageRequest,
) -> Result<Page<CronSchedule>, AppError> {
    let after = page.after.as_ref().map(|cursor| (cursor.at, cursor.id.as_str()));
    let limit = page.limit.max(1);
    let mut rows = cron_schedules(app.store().reader(), after, u64::from(limit) + 1).await?;
    let has_more = rows.len() > limit as usize;
    rows.truncate(limit as usize);
    let last = rows.last().filter(|_| has_more);
    let next = last.map(|last| Cursor { at: last.next_at, id: last.id.clone() });
    Ok(Page { rows, next })
}

#[cfg(test)]
mod tests;
