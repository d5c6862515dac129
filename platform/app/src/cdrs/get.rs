//! Reads one CDR, by its conversation or by any of its calls.

use yunling_domain::error_code::NOT_FOUND;
use yunling_domain::records::cdr::CdrObject;
use yunling_domain::{AccountId, CallId, ConversationId};
use yunling_store::StoreError;
use yunling_store::cdrs::calls;
use yunling_store::cdrs::calls::Cdr;

use super::compose::Visibility;
use crate::auth::{Granted, ReadCalls};
use crate::{App, AppError, cdrs};

/// Returns the record for a `conversationSid`, `callSid` or `callid`.
///
/// # Errors
/// `NOT_FOUND` if the account has no such conversation, or it has not ended.
pub async fn get(app: &App, caller: &Granted<ReadCalls>, id: &str) -> Result<CdrObject, AppError> {
    let account = caller.account();
    let row = find_first_leg(app, account, id).await?.ok_or_else(|| record_not_found(id))?;
    let composed = cdrs::compose(app, account, Visibility::for_caller(caller), &[row]).await?;
    composed.into_iter().next().ok_or_else(|| record_not_found(id))
}

/// Returns the first leg of the conversation that a call or conversation ID refers to.
///
/// # Errors
/// The database cannot be read.
pub(crate) async fn find_first_leg(
    app: &App,
    account: &AccountId,
    id: &str,
) -> Result<Option<Cdr>, StoreError> {
    let reader = app.store().reader();
    let conversation = match calls::get(reader, account, &CallId::new(id)).await? {
        Some(call) => call.conversation_id,
        None => ConversationId::new(id),
    };
    let legs = calls::for_conversation(reader, account, &conversation).await?;
    Ok(legs.into_iter().min_by_key(|leg| leg.leg))
}

pub(crate) fn record_not_found(id: &str) -> AppError {
    AppError::new(NOT_FOUND).with_detail(format!("call record {id} not found"))
}
