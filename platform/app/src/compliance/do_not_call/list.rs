//! Reads the account's do-not-call list.

use yunling_store::compliance::do_not_call;
use yunling_store::compliance::do_not_call::DoNotCallEntry;
use yunling_store::{Page, PageRequest};

use super::parse_number;
use crate::auth::{Granted, ReadCalls};
use crate::{App, AppError};

/// Returns one page of the list, newest first, optionally filtered to one `number`.
///
/// # Errors
/// `BAD_NUMBER`; `BAD_PARAMETER` for an invalid cursor.
pub async fn list_numbers(
    app: &App,
    caller: &Granted<ReadCalls>,
    number: Option<&str>,
    page: &PageRequest,
) -> Result<Page<DoNotCallEntry>, AppError> {
    let number = number.map(|text| parse_number("number", text)).transpose()?;
    let reader = app.store().reader();
    Ok(do_not_call::list(reader, caller.account(), number.as_deref(), page).await?)
}
