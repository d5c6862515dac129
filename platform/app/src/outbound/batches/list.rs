//! Lists an account's batches.

use yunling_domain::batch::RATE_WINDOW_MS;
use yunling_store::{Page, PageRequest, batches};

use super::get::BatchView;
use crate::auth::{Granted, ReadCalls};
use crate::{App, AppError};

/// Returns one page of the account's batches, newest first.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid cursor.
pub async fn list(
    app: &App,
    caller: &Granted<ReadCalls>,
    page: &PageRequest,
) -> Result<Page<BatchView>, AppError> {
    let now = app.clock().now();
    let since = now.plus_ms(-RATE_WINDOW_MS);
    let found = batches::list(app.store().reader(), caller.account(), since, page).await?;
    let rows = found.rows.into_iter().map(|progress| BatchView::new(app, progress, now)).collect();
    Ok(Page { rows, next: found.next })
}
