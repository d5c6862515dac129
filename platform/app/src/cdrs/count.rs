//! Adds ended calls to the overview's counts and the revenue totals, and deletes old counts.

use yunling_store::cdrs::call_counts::cross_tenant::{purge, roll_up};
use yunling_store::cdrs::revenue;
use yunling_store::{BULK_ROWS, StoreError, WritePriority};

use crate::App;

const RETENTION_DAYS: i64 = 400;

/// Adds up all pending rows and returns their count. Works in bulk chunks, so that no call waits.
///
/// # Errors
/// The database cannot be written.
pub async fn roll_up_counts(app: &App) -> Result<u64, StoreError> {
    let max_rows = u32::try_from(BULK_ROWS).unwrap_or(u32::MAX);
    let writer = app.store().writer();
    let mut counted = 0;
    loop {
        let (added, revenue_added) = writer
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move {
                    let added = roll_up(tx, max_rows).await?;
                    Ok((added, revenue::cross_tenant::roll_up(tx, max_rows).await?))
                })
            })
            .await?;
        counted += added;
        if added.max(revenue_added) < u64::from(max_rows) {
            break;
        }
    }
    let before = app.clock().now().plus_days(-RETENTION_DAYS);
    writer
        .write_with_backpressure(WritePriority::Bulk, move |tx| {
            Box::pin(async move { purge(tx, before, max_rows).await })
        })
        .await?;
    Ok(counted)
}
