use crate::auth::{Granted, ReadAudit};
use crate::{App, AppError};
use yunling_store::api_requests::{self, ApiRequest, ApiRequestFilter, SCANNED_ROWS};
use yunling_store::{Page, PageRequest};

/// One page of the account's logged requests that the filter picks, newest first. It may be short, or
/// empty, and yet have a next one: only so many requests are looked at for a page.
///
/// # Errors
/// `BAD_PARAMETER` for a cursor that is none of ours.
pub async fn run(
    app: &App,
    caller: &Granted<ReadAudit>,
    filter: &ApiRequestFilter,
    page: &PageRequest,
) -> Result<Page<ApiRequest>, AppError> {
    let (reader, account) = (app.store().reader(), caller.account());
    Ok(api_requests::list(reader, account, filter, page, SCANNED_ROWS).await?)
}
