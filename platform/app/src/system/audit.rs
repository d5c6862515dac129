//! Who changed what, newest first: an account's own log, and for the platform's operator everybody's.

use crate::auth::{Granted, ReadAudit};
use crate::{App, AppError, Operator};
use yunling_domain::AccountId;
use yunling_store::audit::{self, AuditFilter, Logged};
use yunling_store::{Page, PageRequest};

/// One page of the account's entries that the filter picks.
///
/// # Errors
/// `BAD_PARAMETER` for a cursor that is none of ours.
pub async fn list_audit(
    app: &App,
    caller: &Granted<ReadAudit>,
    filter: &AuditFilter,
    page: &PageRequest,
) -> Result<Page<Logged>, AppError> {
    Ok(audit::search(app.store().reader(), caller.account(), filter, page).await?)
}

/// One page of the entries that the filter picks, of one account or of all and the platform itself.
///
/// # Errors
/// As [`list_audit()`].
pub async fn of_all(
    app: &App,
    _operator: &Operator,
    account: Option<&AccountId>,
    filter: &AuditFilter,
    page: &PageRequest,
) -> Result<Page<Logged>, AppError> {
    let reader = app.store().reader();
    Ok(match account {
        Some(account) => audit::search(reader, account, filter, page).await?,
        None => audit::platform_side::search(reader, filter, page).await?,
    })
}
