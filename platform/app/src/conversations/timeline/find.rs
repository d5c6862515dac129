//! Resolves an ID to a conversation.

use yunling_domain::error_code::{MANY_CONVERSATIONS, NOT_FOUND};
use yunling_domain::{CallId, ConversationId, RequestId};
use yunling_store::cdrs::calls;
use yunling_store::cdrs::calls::CallFilter;
use yunling_store::{PageRequest, RequestKind, attempts, requests};

use crate::auth::{Granted, ReadCalls};
use crate::{App, AppError};

/// Resolves a conversation, call or request ID to a conversation ID. A conversation ID is returned
/// without checking that it exists.
///
/// # Errors
/// `MANY_CONVERSATIONS` for a batch or campaign; `NOT_FOUND` for a request without a call.
pub(super) async fn find(
    app: &App,
    principal: &Granted<ReadCalls>,
    id: &str,
) -> Result<ConversationId, AppError> {
    let (reader, account) = (app.store().reader(), principal.account());
    let call = CallId::new(id);
    if let Some(record) = calls::get(reader, account, &call).await? {
        return Ok(record.conversation_id);
    }
    if let Some(attempt) = attempts::for_call(reader, account, &call).await? {
        return Ok(attempt.queued.conversation_id);
    }
    let request = RequestId::new(id);
    let Some(found) = requests::get(reader, account, &request).await? else {
        return Ok(ConversationId::new(id));
    };
    if matches!(found.accepted.kind, RequestKind::Batch | RequestKind::Campaign) {
        return Err(AppError::new(MANY_CONVERSATIONS));
    }
    let attempts = attempts::for_request(reader, account, &request).await?;
    if let Some(first) = attempts.into_iter().next() {
        return Ok(first.queued.conversation_id);
    }
    // Attempts are deleted long before CDRs are.
    let filter = CallFilter { request_id: Some(request), ..CallFilter::default() };
    let first_row = PageRequest { limit: 1, after: None };
    let records = calls::list(reader, account, &filter, &first_row).await?;
    let first = records.rows.into_iter().next();
    first.map(|record| record.conversation_id).ok_or_else(|| not_found(id))
}

pub(super) fn not_found(id: &str) -> AppError {
    let detail = format!("conversation, call or request {id} not found");
    AppError::new(NOT_FOUND).with_detail(detail)
}
