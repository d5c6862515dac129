//! Discards partly written batches: at once after a failure, or at the next start after a crash.

use yunling_domain::{AccountId, RequestId};
use yunling_store::batches::cross_tenant::{loading_on_dead_nodes, loading_on_node};
use yunling_store::{BULK_ROWS, StoreError, WritePriority, batches};

use crate::App;

/// Longer than any batch takes to load.
const LOAD_TIMEOUT_MS: i64 = 10 * 60 * 1_000;

/// Discards the batches that this node was loading when it stopped, and returns their count. Call
/// it at start-up, before accepting batches.
///
/// # Errors
/// Database errors.
pub async fn discard_partial_imports(app: &App) -> Result<usize, StoreError> {
    let partial = loading_on_node(app.store().reader(), app.settings().node.0).await?;
    for (account, id) in &partial {
        drop_all(app, account, id).await?;
        tracing::info!(request = %id, "dropped an unacknowledged batch");
    }
    Ok(partial.len())
}

/// Discards the batches that dead nodes were loading, which count towards accounts' pending limits.
/// Returns their count.
///
/// # Errors
/// Database errors.
pub async fn discard_orphaned(app: &App) -> Result<usize, StoreError> {
    let now = app.clock().now();
    let partial =
        loading_on_dead_nodes(app.store().reader(), now.plus_ms(-LOAD_TIMEOUT_MS), now).await?;
    for (account, id) in &partial {
        drop_all(app, account, id).await?;
        tracing::info!(request = %id, "dropped a batch of a dead node");
    }
    Ok(partial.len())
}

/// Discards one batch. If that fails, the next start discards it.
pub(super) async fn discard_batch(app: &App, account: &AccountId, id: &RequestId) {
    if let Err(error) = drop_all(app, account, id).await {
        tracing::warn!(%error, request = %id, "failed to drop a rejected batch; the next start will drop it");
    }
}

async fn drop_all(app: &App, account: &AccountId, id: &RequestId) -> Result<(), StoreError> {
    let max_rows = u32::try_from(BULK_ROWS).unwrap_or(u32::MAX);
    loop {
        let (tenant, request) = (account.clone(), id.clone());
        let dropped = app
            .store()
            .writer()
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move {
                    let dropped = batches::drop_numbers(tx, &tenant, &request, max_rows).await?;
                    if dropped == 0 {
                        batches::drop_unfinished_load(tx, &tenant, &request).await?;
                    }
                    Ok::<_, StoreError>(dropped)
                })
            })
            .await?;
        if dropped == 0 {
            return Ok(());
        }
    }
}
