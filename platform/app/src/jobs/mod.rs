//! Background work and what becomes of it.
//!
//! Whoever does work says so through [`attempt()`]: it is noted before it begins, and how often it failed
//! is counted in rows that outlive the process. So work whose process dies of it again and again is
//! held, instead of ending the next process too; and work that keeps failing is a *dead letter*,
//! which an operator looks at, has tried again or deletes.

mod attempt;
pub(crate) mod failure_policy;
mod schedules;
mod settle;

use parking_lot::Mutex;
use std::collections::HashSet;

pub use attempt::{Trouble, Unfinished, attempt};
pub use failure_policy::is_held;
pub use schedules::list as list_schedules;
pub use settle::{leave, settle_earlier, settle_lost};

/// The queue that exports are listed under.
pub const EXPORTS_QUEUE: &str = "exports";
/// The queue of jobs that feed batches.
pub const BATCHES_QUEUE: &str = "feed_batches";
/// The queue of jobs that feed campaigns.
pub const CAMPAIGNS_QUEUE: &str = "feed_campaigns";

/// What this process has begun.
#[derive(Default)]
pub(crate) struct RunningJobs {
    /// A few at a time.
    under_way: Mutex<HashSet<String>>,
}

#[cfg(test)]
mod tests;
