//! The size and age of each queue's backlog.

use std::collections::BTreeMap;

use yunling_app::App;
use yunling_domain::Micros;
use yunling_store::cdrs::exports;
use yunling_store::{JobPool, StoreError, deliveries};

use super::exports::Exports;
use super::kinds::JOB_KINDS;
use super::retry_deliveries::RetryDeliveries;
use super::worker::Job as _;
use super::{postgres, sqlite, tables};

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct QueueDepth {
    /// The number of jobs that are due but not started.
    pub(crate) waiting: u64,
    /// When the oldest of them became due.
    pub(crate) since: Option<Micros>,
}

/// Returns every queue's depth. Queues whose jobs only trigger work on rows count the rows instead:
/// due callbacks and unclaimed exports.
///
/// # Errors
/// The read failed.
pub(crate) async fn read(app: &App) -> Result<BTreeMap<&'static str, QueueDepth>, StoreError> {
    let (store, now) = (app.store(), app.clock().now());
    let mut depths: BTreeMap<&'static str, QueueDepth> =
        JOB_KINDS.iter().map(|kind| (kind.queue.name, QueueDepth::default())).collect();
    // The job tables may not exist yet if a process without workers started first.
    if tables::pending(store).await? == 0 {
        let jobs = match store.job_pool() {
            JobPool::Sqlite(pool) => sqlite::waiting(pool, now).await,
            JobPool::Postgres(pool) => postgres::waiting(pool, now).await,
        };
        for (queue, waiting, since_s) in jobs.map_err(tables::to_store_error)? {
            if let Some(depth) = depths.get_mut(queue.as_str()) {
                let since = Micros(since_s.saturating_mul(1_000_000));
                *depth = QueueDepth { waiting: waiting.unsigned_abs(), since: Some(since) };
            }
        }
    }
    let (waiting, since) = deliveries::cross_tenant::overdue(store.reader(), now).await?;
    depths.insert(RetryDeliveries::QUEUE, QueueDepth { waiting, since });
    let (waiting, since) = exports::cross_tenant::backlog(store.reader(), now).await?;
    depths.insert(Exports::QUEUE, QueueDepth { waiting, since });
    Ok(depths)
}
