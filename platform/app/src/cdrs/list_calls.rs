//! Lists an account's call records, newest first.

use yunling_store::cdrs::calls;
use yunling_store::cdrs::calls::{CallFilter, Cdr};
use yunling_store::{Page, PageRequest};

use crate::auth::{Granted, ReadCalls};
use crate::compliance::number_privacy;
use crate::{App, AppError};

/// Returns one page of the records that match the filter.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid cursor.
pub async fn list_calls(
    app: &App,
    caller: &Granted<ReadCalls>,
    filter: &CallFilter,
    page: &PageRequest,
) -> Result<Page<Cdr>, AppError> {
    let filter =
        CallFilter { masked_numbers: !number_privacy::can_see_numbers(caller), ..filter.clone() };
    let mut found = calls::list(app.store().reader(), caller.account(), &filter, page).await?;
    number_privacy::mask_cdrs(app, caller, &mut found.rows).await?;
    Ok(found)
}
