//! Reads an account's requests and their calls.

use yunling_domain::RequestId;
use yunling_domain::error_code::NOT_FOUND;
use yunling_store::attempts::AttemptState;
use yunling_store::cdrs::calls;
use yunling_store::cdrs::calls::CallFilter;
use yunling_store::requests::Request;
use yunling_store::{Page, PageRequest, RequestKind, attempts, requests};

use crate::auth::{Granted, ReadCalls};
use crate::cdrs::CallView;
use crate::compliance::number_privacy;
use crate::{App, AppError};

/// Returns the request with this ID.
///
/// # Errors
/// `NOT_FOUND`, also for another account's request.
pub async fn get(
    app: &App,
    principal: &Granted<ReadCalls>,
    id: &RequestId,
) -> Result<Request, AppError> {
    let found = requests::get(app.store().reader(), principal.account(), id).await?;
    let mut found = found
        .ok_or_else(|| AppError::new(NOT_FOUND).with_detail(format!("request {id} not found")))?;
    number_privacy::mask_request(principal, &mut found);
    Ok(found)
}

/// Returns one page of a request's ended calls, newest first, or the live call of a single-number
/// request.
///
/// # Errors
/// `NOT_FOUND` if the account has no such request; `BAD_PARAMETER` for an invalid cursor.
pub async fn list_calls(
    app: &App,
    principal: &Granted<ReadCalls>,
    request: &RequestId,
    page: &PageRequest,
) -> Result<Page<CallView>, AppError> {
    let found = get(app, principal, request).await?;
    let reader = app.store().reader();
    let is_bulk = matches!(found.accepted.kind, RequestKind::Batch | RequestKind::Campaign);
    // Read before the CDRs, so that a call that ends between the two reads is found there.
    let attempts = if is_bulk {
        Vec::new()
    } else {
        attempts::for_request(reader, principal.account(), request).await?
    };
    let filter = CallFilter { request_id: Some(request.clone()), ..CallFilter::default() };
    let mut ended = calls::list(reader, principal.account(), &filter, page).await?;
    number_privacy::mask_cdrs(app, principal, &mut ended.rows).await?;
    let mut rows: Vec<CallView> =
        ended.rows.into_iter().map(|record| CallView::Ended(Box::new(record))).collect();
    if rows.is_empty() {
        for mut attempt in attempts {
            if attempt.state != AttemptState::Ended {
                number_privacy::mask_attempt(app, principal, &mut attempt).await?;
                rows.push(CallView::Live(Box::new(attempt)));
            }
        }
    }
    Ok(Page { rows, next: ended.next })
}
