//! Adds up what the ends of calls have left for the overview, and forgets counts that nobody looks at.

use crate::App;
use yunling_store::call_counts::platform_side::{add_up, purge};
use yunling_store::{BULK_ROWS, Lane, StoreError};

/// How long counts are kept.
const KEEP_DAYS: i64 = 400;

/// Adds everything up, in bulk turns, so that no call waits for it. Gives how many rows.
///
/// # Errors
/// The database cannot be written.
pub async fn count(app: &App) -> Result<u64, StoreError> {
    let turn = u32::try_from(BULK_ROWS).unwrap_or(u32::MAX);
    let writer = app.store().writer();
    let mut counted = 0;
    loop {
        let some = writer
            .write_patiently(Lane::Bulk, move |tx| Box::pin(async move { add_up(tx, turn).await }))
            .await?;
        counted += some;
        if some < u64::from(turn) {
            break;
        }
    }
    let before = app.clock().now().plus_days(-KEEP_DAYS);
    writer
        .write_patiently(Lane::Bulk, move |tx| {
            Box::pin(async move { purge(tx, before, turn).await })
        })
        .await?;
    Ok(counted)
}
