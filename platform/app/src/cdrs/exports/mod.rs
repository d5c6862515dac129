//! CDR exports. A tenant or a schedule requests one, a worker writes it in time slices, and a
//! signed link serves it until it expires.
//!
//! An export reads newest first, a page at a time, with the same filter as the CDR list. Each
//! checkpoint stores the read position, the file length and the format's state; the next worker
//! truncates the file there and resumes. A slice ends after a fixed number of pages, so that a
//! large export does not hold up a small one. A *push* is an export without a file: each page is a
//! callback, written to the outbox in the transaction of its checkpoint, and so exactly once.

mod expire;
mod file;
mod format;
mod link;
mod notify;
mod open;
mod pages;
mod push;
mod requests;
mod schedule;
mod stalls;
mod worker;

use std::sync::Arc;

pub use expire::expire;
pub(super) use format::charge_headers;
pub use link::{check_link, link_for};
pub use open::{Download, find_by_link, open, open_for_principal};
pub(crate) use push::{MAX_RECORDS, batch_callback, by_application, push_url};
pub use requests::{ExportRequest, cancel, create, get, list, requested};
pub use schedule::{
    ExportScheduleRequest, MAX_SCHEDULES, add_schedule, delete_schedule, fire_due, list_schedules,
};
use stalls::StallTracker;
use tokio::sync::{Notify, Semaphore};
pub(crate) use worker::reopen;
pub use worker::{ExportLimits, ExportLimits as ExportPace, QUEUE, write_due};

/// Limit on the exports that a node writes at once, which leaves disk and CPU for calls.
const MAX_CONCURRENT: usize = 1;
/// The same for statements, which are built in memory.
const MAX_CONCURRENT_STATEMENTS: usize = 2;

/// This node's export state.
pub(crate) struct ExportContext {
    /// A worker that gets no permit leaves the work to the holder.
    write_permits: Semaphore,
    pub(super) statement_permits: Arc<Semaphore>,
    stalls: StallTracker,
    requested: Notify,
}

impl Default for ExportContext {
    fn default() -> Self {
        Self {
            write_permits: Semaphore::new(MAX_CONCURRENT),
            statement_permits: Arc::new(Semaphore::new(MAX_CONCURRENT_STATEMENTS)),
            stalls: StallTracker::default(),
            requested: Notify::new(),
        }
    }
}

#[cfg(test)]
mod tests;
