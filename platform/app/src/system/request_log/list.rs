use yunling_store::requests::api_requests;
use yunling_store::requests::api_requests::{ApiRequest, ApiRequestFilter, MAX_SCANNED_ROWS};
use yunling_store::{Page, PageRequest};

use crate::auth::{Granted, ReadAudit};
use crate::{App, AppError};

/// Returns one page of the account's logged requests that match the filter, newest first. Each page
/// scans a limited number of rows, so a short or empty page may still have a next one.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid cursor.
pub async fn list_requests(
    app: &App,
    caller: &Granted<ReadAudit>,
    filter: &ApiRequestFilter,
    page: &PageRequest,
) -> Result<Page<ApiRequest>, AppError> {
    let (reader, account) = (app.store().reader(), caller.account());
    Ok(api_requests::list(reader, account, filter, page, MAX_SCANNED_ROWS).await?)
}
