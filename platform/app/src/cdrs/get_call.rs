//! Reads one call: queued, live or ended.

use yunling_domain::error_code::NOT_FOUND;
use yunling_domain::event::ConversationEvent;
use yunling_domain::{CallId, ConversationId};
use yunling_store::attempts::{self, Attempt};
use yunling_store::cdrs::calls;
use yunling_store::cdrs::calls::Cdr;
use yunling_store::conversations;

use crate::auth::{Granted, ReadCalls};
use crate::compliance::number_privacy;
use crate::{App, AppError};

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
    caller: &Granted<ReadCalls>,
    id: &CallId,
) -> Result<CallView, AppError> {
    let reader = app.store().reader();
    // The order matters: a call that ends between the two reads is found by the second.
    let attempt = attempts::for_call(reader, caller.account(), id).await?;
    if let Some(mut record) = calls::get(reader, caller.account(), id).await? {
        number_privacy::mask_cdrs(app, caller, std::slice::from_mut(&mut record)).await?;
        return Ok(CallView::Ended(Box::new(record)));
    }
    match attempt {
        Some(mut attempt) => {
            number_privacy::mask_attempt(app, caller, &mut attempt).await?;
            Ok(CallView::Live(Box::new(attempt)))
        }
        None => Err(AppError::new(NOT_FOUND).with_detail(format!("call {id} not found"))),
    }
}

/// Returns the event log of an ended conversation.
///
/// # Errors
/// `NOT_FOUND` if it has not ended, or belongs to another account.
pub async fn event_log(
    app: &App,
    caller: &Granted<ReadCalls>,
    id: &ConversationId,
) -> Result<Vec<ConversationEvent>, AppError> {
    let found = conversations::get(app.store().reader(), caller.account(), id).await?;
    let conversation = found.ok_or_else(|| {
        AppError::new(NOT_FOUND)
            .with_detail(format!("conversation {id} was not found or has not ended"))
    })?;
    let mut events: Vec<ConversationEvent> = conversation.event_log.unpack()?;
    if number_privacy::is_masked(app, caller, id).await? {
        number_privacy::mask_events(&mut events);
    }
    Ok(events)
}
