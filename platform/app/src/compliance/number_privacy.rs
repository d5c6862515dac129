//! Number masking for calls made with `maskedCallee`. A client without the `numbers:read` scope
//! sees `138****0001`. The database stores the full number.

use std::collections::BTreeSet;

use yunling_domain::conversation::Party;
use yunling_domain::conversation::centre::LegRole;
use yunling_domain::event::{ConversationEvent, EventBody};
use yunling_domain::numbers::masked;
use yunling_domain::{AccountId, ConversationId};
use yunling_store::attempts::Attempt;
use yunling_store::cdrs::calls::Cdr;
use yunling_store::conversations::conversation_starts;
use yunling_store::conversations::conversation_starts::ConversationStart;
use yunling_store::requests::Request;
use yunling_store::{RequestKind, StoreError};

use crate::auth::{Granted, ReadCalls, Scope};
use crate::{App, AppError};

/// Whether the client may see unmasked numbers.
pub(crate) fn can_see_numbers(principal: &Granted<ReadCalls>) -> bool {
    principal.scopes().includes(Scope::ReadNumbers)
}

/// Returns the masked form of a stored number.
pub(crate) fn mask_stored(stored: &str) -> String {
    masked(&national(stored))
}

/// Masks the numbers in CDRs that the client may not see.
///
/// # Errors
/// The database read fails.
pub(crate) async fn mask_cdrs(
    app: &App,
    principal: &Granted<ReadCalls>,
    records: &mut [Cdr],
) -> Result<(), StoreError> {
    let multi_leg = records
        .iter()
        .filter(|record| record.kind == RequestKind::ClickToCall || record.bye_type.is_some());
    let conversations = multi_leg.map(|record| record.conversation_id.clone()).collect();
    for start in masked_conversations(app, principal, conversations).await? {
        for record in records.iter_mut().filter(|leg| leg.conversation_id == start.conversation) {
            if record.call_id != start.caller_call {
                record.to_number = mask_stored(&record.to_number);
            }
            if record.is_inbound() {
                record.from_number = mask_stored(&record.from_number);
            }
        }
    }
    Ok(())
}

/// Masks the numbers of an unfinished call that the client may not see.
///
/// # Errors
/// The database read fails.
pub(crate) async fn mask_attempt(
    app: &App,
    principal: &Granted<ReadCalls>,
    attempt: &mut Attempt,
) -> Result<(), StoreError> {
    let conversations = [attempt.queued.conversation_id.clone()].into();
    for start in masked_conversations(app, principal, conversations).await? {
        let queued = &mut attempt.queued;
        if queued
            .info
            .as_ref()
            .is_some_and(|info| info.is_inbound && info.role == LegRole::Customer)
        {
            queued.from_number = queued.from_number.as_deref().map(mask_stored);
        }
        if queued.call_id != start.caller_call {
            (queued.to_number, queued.to_as_entered) =
                (mask_stored(&queued.to_number), masked(&queued.to_as_entered));
        }
    }
    Ok(())
}

/// Masks the called parties' numbers in a masked conversation's events.
pub(crate) fn mask_events(events: &mut [ConversationEvent]) {
    for event in events {
        if event.party != Some(Party::CALLER)
            && let EventBody::Accepted { to } = &mut event.body
        {
            *to = masked(&national(to));
        }
    }
}

/// Masks the numbers in a request that the client may not see.
pub(crate) fn mask_request(principal: &Granted<ReadCalls>, request: &mut Request) {
    let accepted = &mut request.accepted;
    let is_masked = accepted.spec.get("masked").and_then(serde_json::Value::as_bool) == Some(true);
    if is_masked && !can_see_numbers(principal) {
        if accepted.kind == RequestKind::Inbound {
            accepted.from_number = accepted.from_number.as_deref().map(mask_stored);
        } else {
            accepted.to_raw = mask_stored(&accepted.to_raw);
        }
    }
}

/// Denies access to data that would reveal masked numbers, such as SIP messages.
///
/// # Errors
/// `SCOPE_MISSING`.
pub(crate) async fn refuse_if_masked(
    app: &App,
    principal: &Granted<ReadCalls>,
    conversation: &ConversationId,
) -> Result<(), AppError> {
    if is_masked(app, principal, conversation).await? {
        let detail = "the numbers are masked: the API key lacks the scope numbers:read";
        return Err(AppError::new(yunling_domain::error_code::SCOPE_MISSING).with_detail(detail));
    }
    Ok(())
}

/// Whether a conversation's numbers are masked for this client.
///
/// # Errors
/// The database read fails.
pub(crate) async fn is_masked(
    app: &App,
    principal: &Granted<ReadCalls>,
    conversation: &ConversationId,
) -> Result<bool, StoreError> {
    let found = masked_conversations(app, principal, [conversation.clone()].into()).await?;
    Ok(!found.is_empty())
}

/// Returns the conversations whose numbers are masked for this client.
///
/// # Errors
/// The database read fails.
pub(crate) async fn masked_conversations(
    app: &App,
    principal: &Granted<ReadCalls>,
    conversations: BTreeSet<ConversationId>,
) -> Result<Vec<ConversationStart>, StoreError> {
    if can_see_numbers(principal) {
        return Ok(Vec::new());
    }
    let account: &AccountId = principal.account();
    conversation_starts::list_masked(app.store().reader(), account, &conversations).await
}

/// Formats a stored number as callbacks show it.
pub(crate) fn national(stored: &str) -> String {
    match yunling_domain::Number::parse_dialable(stored) {
        Ok(number) => number.national().to_owned(),
        Err(_) => stored.to_owned(),
    }
}
