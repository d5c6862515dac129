//! How much waits in each queue, and for how long.

use std::collections::BTreeMap;

use yunling_app::App;
use yunling_domain::Micros;
use yunling_store::{JobPool, StoreError, deliveries, exports};

use super::exports::Exports;
use super::kinds::KINDS;
use super::retry_deliveries::RetryDeliveries;
use super::worker::Job as _;
use super::{on_postgres, on_sqlite, tables};

/// What waits in a queue.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Depth {
    /// How many are due and not begun.
    pub(crate) waiting: u64,
    /// Since when the first of them is due.
    pub(crate) since: Option<Micros>,
}

/// Every queue's depth. Where jobs only wake whoever works on rows, the rows count: callbacks that
/// are due, exports that nobody writes yet.
///
/// # Errors
/// Those of a read.
pub(crate) async fn read(app: &App) -> Result<BTreeMap<&'static str, Depth>, StoreError> {
    let (store, now) = (app.store(), app.clock().now());
    let mut depths: BTreeMap<&'static str, Depth> =
        KINDS.iter().map(|kind| (kind.queue, Depth::default())).collect();
    // A process without workers may be the first one on a database.
    if tables::pending(store).await? == 0 {
        let jobs = match store.job_pool() {
            JobPool::Sqlite(pool) => on_sqlite::waiting(pool, now).await,
            JobPool::Postgres(pool) => on_postgres::waiting(pool, now).await,
        };
        for (queue, waiting, since_s) in jobs.map_err(tables::unreadable)? {
            if let Some(depth) = depths.get_mut(queue.as_str()) {
                let since = Micros(since_s.saturating_mul(1_000_000));
                *depth = Depth { waiting: waiting.unsigned_abs(), since: Some(since) };
            }
        }
    }
    let (waiting, since) = deliveries::platform_side::overdue(store.reader(), now).await?;
    depths.insert(RetryDeliveries::QUEUE, Depth { waiting, since });
    let (waiting, since) = exports::platform_side::waiting(store.reader(), now).await?;
    depths.insert(Exports::QUEUE, Depth { waiting, since });
    Ok(depths)
}
