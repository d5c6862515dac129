//! Cancels the batches, campaigns and export schedules of deleted accounts. No user can cancel
//! them, and they are never deleted unless they end.

use yunling_store::accounts::deleted_accounts::cross_tenant::cancel_unfinished;
use yunling_store::{StoreError, WritePriority};

use crate::App;

/// Batches and campaigns per transaction; each has a few hundred queued numbers.
const MAX_PER_TRANSACTION: u32 = 20;

/// Cancels the work of deleted accounts, as its owner would, and returns the count.
///
/// # Errors
/// The database cannot be read or written.
pub async fn cancel_orphans(app: &App) -> Result<u64, StoreError> {
    let mut cancelled = 0;
    loop {
        let now = app.clock().now();
        let count = app
            .store()
            .writer()
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move { cancel_unfinished(tx, now, MAX_PER_TRANSACTION).await })
            })
            .await?;
        if count == 0 {
            return Ok(cancelled);
        }
        cancelled += count;
        app.wake().dispatcher();
    }
}
