//! Holds back the pending deliveries of a disabled receiver or URL: they are not attempted until
//! they are resent. If this stops half-way, the rest are attempted, get the same response, and are
//! held back then.

use yunling_app::App;
use yunling_store::deliveries::cross_tenant::{PendingFilter, hold_back, list_pending};
use yunling_store::{BULK_ROWS, Cursor, StoreError, WritePriority};

/// Holds back all matching pending deliveries and returns their number.
///
/// # Errors
/// A database error. Earlier transactions stay committed.
pub(crate) async fn hold_back_all(app: &App, filter: &PendingFilter) -> Result<u64, StoreError> {
    let store = app.store();
    let mut held_back = 0;
    let mut cursor: Option<Cursor> = None;
    loop {
        let rows = list_pending(store.reader(), filter, cursor.as_ref(), BULK_ROWS as u64).await?;
        let Some(last) = rows.last().cloned() else { return Ok(held_back) };
        let ids: Vec<String> = rows.into_iter().map(|row| row.id).collect();
        held_back += store
            .writer()
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move { hold_back(tx, &ids).await })
            })
            .await?;
        cursor = Some(last);
    }
}
