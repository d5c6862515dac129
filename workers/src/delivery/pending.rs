//! Disables the pending deliveries of a disabled receiver or URL: they are not attempted until
//! they are resent. If this stops half-way, the rest are attempted, get the same response, and are
//! disabled then.

use yunling_app::App;
use yunling_store::deliveries::cross_tenant::{PendingFilter, disable_pending, list_pending};
use yunling_store::{BULK_ROWS, Cursor, StoreError, WritePriority};

/// Disables all matching pending deliveries and returns their number.
///
/// # Errors
/// A database error. Earlier transactions stay committed.
pub(crate) async fn disable_all(app: &App, filter: &PendingFilter) -> Result<u64, StoreError> {
    let store = app.store();
    let mut disabled = 0;
    let mut cursor: Option<Cursor> = None;
    loop {
        let rows = list_pending(store.reader(), filter, cursor.as_ref(), BULK_ROWS as u64).await?;
        let Some(last) = rows.last().cloned() else { return Ok(disabled) };
        let ids: Vec<String> = rows.into_iter().map(|row| row.id).collect();
        disabled += store
            .writer()
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move { disable_pending(tx, &ids).await })
            })
            .await?;
        cursor = Some(last);
    }
}
