//! Quotas on the resources that an account creates itself.

use yunling_domain::error_code::CONFLICT;
use yunling_store::config::resources;

use super::documents::ResourceKind;
use crate::{App, AppError};

/// The number of resources of one kind that an account may create itself. Each is held in every
/// node's memory and is reread on any configuration change. The operator may add more.
pub(crate) const MAX_PER_KIND: u64 = 1_000;

/// Checks that the account may create another resource of this kind.
///
/// # Errors
/// `CONFLICT`.
pub(crate) async fn check_quota(
    app: &App,
    kind: ResourceKind,
    account: &str,
) -> Result<(), AppError> {
    let count = resources::count(app.store().reader(), kind.as_str(), account).await?;
    if count < MAX_PER_KIND { Ok(()) } else { Err(limit_reached(kind.list_name(), MAX_PER_KIND)) }
}

/// Returns the error for an account that has reached a quota.
pub(crate) fn limit_reached(noun: &str, limit: u64) -> AppError {
    AppError::new(CONFLICT).with_detail(format!(
        "the account has reached its limit of {limit} {noun}: delete one first, or contact the platform operator"
    ))
}
