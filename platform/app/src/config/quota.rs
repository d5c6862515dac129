//! How many resources of a kind an account may create itself.

use super::documents::ResourceKind;
use crate::{App, AppError};
use yunling_domain::error_code::CONFLICT;
use yunling_store::resources;

/// Resources of one kind that an account makes itself: each stands in every node's memory, and is read
/// whenever anybody changes anything. The operator may give it more.
pub(crate) const MOST_OF_A_KIND: u64 = 1_000;

/// Whether an account may make one more resource of a kind itself.
///
/// # Errors
/// `CONFLICT`.
pub(crate) async fn has_room(app: &App, kind: ResourceKind, account: &str) -> Result<(), AppError> {
    let there = resources::count(app.store().reader(), kind.as_str(), account).await?;
    if there < MOST_OF_A_KIND { Ok(()) } else { Err(full(kind.list(), MOST_OF_A_KIND)) }
}

/// What an account is told that has `most` of something.
pub(crate) fn full(what: &str, most: u64) -> AppError {
    AppError::new(CONFLICT).with_detail(format!(
        "the account has reached its limit of {most} {what}: delete one first, or contact the platform operator"
    ))
}
