//! Hangs up a live conversation of any type, on whichever node it runs.

use yunling_domain::ConversationId;
use yunling_domain::error_code::{CONFLICT, NOT_FOUND, SCOPE_MISSING};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::{WritePriority, attempts};

use super::timeline::read_event_log;
use crate::auth::{Dial, Granted, Scope};
use crate::ports::Command;
use crate::{App, AppError};

/// Ends every leg without waiting for the phones. Hanging up an ended conversation is not an error.
///
/// # Errors
/// `SCOPE_MISSING` without `calls:read`; `NOT_FOUND`, also for another account's conversation;
/// `CONFLICT` if no party has been dialled yet.
pub async fn hang_up(
    app: &App,
    principal: &Granted<Dial>,
    conversation: &ConversationId,
) -> Result<(), AppError> {
    // Agents may dial, but must not end their colleagues' calls.
    if !principal.scopes().includes(Scope::ReadCalls) {
        let detail = "hanging up a call requires the scope calls:read";
        return Err(AppError::new(SCOPE_MISSING).with_detail(detail));
    }
    let account = principal.account();
    let rows = attempts::for_live_conversation(app.store().reader(), account, conversation).await?;
    let Some(first) = rows.first() else {
        let detail = format!("conversation {conversation} not found");
        let event_log = read_event_log(app, account, conversation).await?;
        return event_log.map(drop).ok_or_else(|| AppError::new(NOT_FOUND).with_detail(detail));
    };
    if rows.iter().all(|row| row.invited_at.is_none()) {
        return Err(AppError::new(CONFLICT).with_detail("the call has not been dialled yet"));
    }
    let entry = AuditEntry {
        at: app.clock().now(),
        account: account.clone(),
        actor: principal.actor().to_owned(),
        action: "conversation.hang_up".to_owned(),
        object: format!("conversation/{conversation}"),
        detail: serde_json::json!({}),
    };
    let (request, id) = (first.queued.request_id.clone(), conversation.clone());
    // A conversation on another node polls for this mark every second.
    app.store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                if attempts::request_hangup(tx, &entry.account, &request, &id, entry.at).await? {
                    audit::append(tx, &entry).await?;
                }
                Ok(())
            })
        })
        .await?;
    if let Some(conversations) = app.conversations() {
        let _ = conversations.send(account, conversation, Command::Cancel).await;
    }
    Ok(())
}
