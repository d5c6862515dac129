//! Lists the audit log, newest first: an account's own, or every account's for the operator.

use yunling_domain::AccountId;
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::{AuditFilter, StoredAuditEntry};
use yunling_store::{Page, PageRequest};

use crate::auth::{Granted, ReadAudit};
use crate::{App, AppError, Operator};

/// Returns one page of the account's entries that match the filter.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid cursor.
pub async fn list_audit(
    app: &App,
    principal: &Granted<ReadAudit>,
    filter: &AuditFilter,
    page: &PageRequest,
) -> Result<Page<StoredAuditEntry>, AppError> {
    Ok(audit::search(app.store().reader(), principal.account(), filter, page).await?)
}

/// Returns one page of matching entries, for one account or for all accounts and the platform.
///
/// # Errors
/// As [`list_audit()`].
pub async fn list_platform_audit(
    app: &App,
    _operator: &Operator,
    account: Option<&AccountId>,
    filter: &AuditFilter,
    page: &PageRequest,
) -> Result<Page<StoredAuditEntry>, AppError> {
    let reader = app.store().reader();
    Ok(match account {
        Some(account) => audit::search(reader, account, filter, page).await?,
        None => audit::cross_tenant::search(reader, filter, page).await?,
    })
}
