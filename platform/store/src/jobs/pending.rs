//! Frequent polls for background work, each of one statement.

use sea_orm::ConnectionTrait;
use yunling_domain::{AccountId, Micros, RequestId};

use crate::StoreError;
use crate::batches::BatchState;
use crate::db::backend::{self, values, with_read_timeout};
use crate::db::error::parse_stored;

/// The unfinished batches and campaigns of all accounts.
#[derive(Debug, Default)]
pub struct LiveWork {
    /// Excludes batches that are still loading.
    pub batches: Vec<BatchSummary>,
    /// Whether any campaign has started and not finished.
    pub has_campaigns: bool,
}

#[derive(Debug)]
pub struct BatchSummary {
    pub request_id: RequestId,
    pub account: AccountId,
    pub state: BatchState,
    /// The numbers that are not attempts yet.
    pub unqueued: u32,
}

pub async fn live_work(connection: &impl ConnectionTrait) -> Result<LiveWork, StoreError> {
    // A row without an ID stands for the campaigns.
    let sql = "SELECT request_id, account, state, CAST(unqueued AS BIGINT) FROM batch \
               WHERE finished_at IS NULL AND state <> 'loading' \
               UNION ALL SELECT '', '', '', 0 WHERE EXISTS \
               (SELECT 1 FROM campaign WHERE finished_at IS NULL AND started_at IS NOT NULL)";
    let rows: Vec<(String, String, String, i64)> =
        with_read_timeout(backend::query(connection, sql, Vec::new())).await?;
    let mut work = LiveWork::default();
    for (id, account, state, unqueued) in rows {
        if id.is_empty() {
            work.has_campaigns = true;
        } else {
            work.batches.push(BatchSummary {
                request_id: RequestId::new(id),
                account: AccountId::new(account),
                state: parse_stored(&state, "batch", "state")?,
                unqueued: u32::try_from(unqueued).unwrap_or(0),
            });
        }
    }
    Ok(work)
}

/// Whether any unfinished export or export schedule is due, whichever node holds it.
pub async fn has_due_exports(
    connection: &impl ConnectionTrait,
    now: Micros,
) -> Result<bool, StoreError> {
    let sql = "SELECT id FROM cdr_export WHERE finished_at IS NULL AND due_at <= ? \
               UNION ALL SELECT id FROM cdr_export_schedule WHERE next_at <= ? LIMIT 1";
    let ids: Vec<String> =
        with_read_timeout(backend::query(connection, sql, values![now.0, now.0])).await?;
    Ok(!ids.is_empty())
}
