//! Reads CDRs, calls and event logs.

use yunling_domain::error_code::NOT_FOUND;
use yunling_domain::event::ConversationEvent;
use yunling_domain::records::cdr::CdrObject;
use yunling_domain::{AccountId, CallId, ConversationId};
use yunling_store::attempts::Attempt;
use yunling_store::cdrs::calls;
use yunling_store::cdrs::calls::{CallFilter, Cdr};
use yunling_store::{Page, PageRequest, StoreError, attempts, conversations};

use super::compose::Visibility;
use crate::auth::{Granted, ReadCalls};
use crate::compliance::number_privacy;
use crate::{App, AppError, cdrs};

/// Returns the record for a `conversationSid`, `callSid` or `callid`.
///
/// # Errors
/// `NOT_FOUND` if the account has no such conversation, or it has not ended.
pub async fn get(
    app: &App,
    principal: &Granted<ReadCalls>,
    id: &str,
) -> Result<CdrObject, AppError> {
    let account = principal.account();
    let row = find_first_leg(app, account, id).await?.ok_or_else(|| record_not_found(id))?;
    let composed =
        cdrs::compose(app, account, Visibility::for_principal(principal), &[row]).await?;
    composed.into_iter().next().ok_or_else(|| record_not_found(id))
}

/// Returns the first leg of the conversation that a call or conversation ID refers to.
///
/// # Errors
/// The database cannot be read.
pub(super) async fn find_first_leg(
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

pub(super) fn record_not_found(id: &str) -> AppError {
    AppError::new(NOT_FOUND).with_detail(format!("call record {id} not found"))
}

#[derive(Debug, Clone, PartialEq)]
pub enum CallView {
    /// The call is queued or in progress.
    Live(Box<Attempt>),
    Ended(Box<Cdr>),
}

/// Returns a call.
///
/// # Errors
/// `NOT_FOUND`, also for another account's call.
pub async fn get_call(
    app: &App,
    principal: &Granted<ReadCalls>,
    id: &CallId,
) -> Result<CallView, AppError> {
    let reader = app.store().reader();
    // The order matters: a call that ends between the two reads is found by the second.
    let attempt = attempts::for_call(reader, principal.account(), id).await?;
    if let Some(mut record) = calls::get(reader, principal.account(), id).await? {
        number_privacy::mask_cdrs(app, principal, std::slice::from_mut(&mut record)).await?;
        return Ok(CallView::Ended(Box::new(record)));
    }
    match attempt {
        Some(mut attempt) => {
            number_privacy::mask_attempt(app, principal, &mut attempt).await?;
            Ok(CallView::Live(Box::new(attempt)))
        }
        None => Err(AppError::new(NOT_FOUND).with_detail(format!("call {id} not found"))),
    }
}

/// Returns the event log of an ended conversation.
///
/// # Errors
/// `NOT_FOUND` if it has not ended, or belongs to another account.
pub async fn get_event_log(
    app: &App,
    principal: &Granted<ReadCalls>,
    id: &ConversationId,
) -> Result<Vec<ConversationEvent>, AppError> {
    let row = conversations::get(app.store().reader(), principal.account(), id).await?;
    let conversation = row.ok_or_else(|| {
        AppError::new(NOT_FOUND)
            .with_detail(format!("conversation {id} was not found or has not ended"))
    })?;
    let mut events: Vec<ConversationEvent> = conversation.event_log.unpack()?;
    if number_privacy::is_masked(app, principal, id).await? {
        number_privacy::mask_events(&mut events);
    }
    Ok(events)
}

/// Returns one page of the records that match the filter, newest first.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid cursor.
pub async fn list_calls(
    app: &App,
    principal: &Granted<ReadCalls>,
    filter: &CallFilter,
    page: &PageRequest,
) -> Result<Page<Cdr>, AppError> {
    let filter = CallFilter {
        masked_numbers: !number_privacy::can_see_numbers(principal),
        ..filter.clone()
    };
    let mut calls_page =
        calls::list(app.store().reader(), principal.account(), &filter, page).await?;
    number_privacy::mask_cdrs(app, principal, &mut calls_page.rows).await?;
    Ok(calls_page)
}
