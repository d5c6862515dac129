//! Paging parameters, shared by the published and admin APIs.

use yunling_app::AppError;
use yunling_domain::error_code::BAD_PARAMETER;
use yunling_store::{Cursor, MAX_PAGE_SIZE, PageRequest};

const DEFAULT_LIMIT: u32 = 50;

/// Validates the paging parameters. `limit` is `None` if absent and `Some(None)` if it is not a
/// number.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid cursor, or a limit that is not a number from 1 to 500.
pub(super) fn parse_page(
    limit: Option<Option<u32>>,
    cursor: Option<&str>,
) -> Result<PageRequest, AppError> {
    let limit =
        limit.unwrap_or(Some(DEFAULT_LIMIT)).filter(|limit| (1..=MAX_PAGE_SIZE).contains(limit));
    let bad_limit =
        || AppError::field(BAD_PARAMETER, "limit", format!("expected 1 to {MAX_PAGE_SIZE}"));
    let limit = limit.ok_or_else(bad_limit)?;
    Ok(PageRequest { after: cursor.map(Cursor::decode).transpose()?, limit })
}
