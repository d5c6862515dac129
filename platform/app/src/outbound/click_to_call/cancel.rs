//! cancelCall: ends a click-to-call conversation in any state. It is idempotent, and cancelling an
//! ended conversation is not an error.

use yunling_domain::{ApplicationId, ConversationId};
use yunling_store::conversations::conversation_ends;
use yunling_store::conversations::conversation_starts::ConversationStart;
use yunling_store::{StoreError, WritePriority, attempts};

use crate::auth::{BrowserGrant, Dial, Granted};
use crate::conversations::{find, ownership};
use crate::ports::Command;
use crate::{App, AppError};

/// Cancels a conversation without waiting for the phones to hang up.
///
/// If no party has been dialled yet, the row is marked so that the node that claims it, or has just
/// claimed it, ends it without dialling. A conversation on another node is also marked in its row,
/// which that node polls every second.
///
/// # Errors
/// `UNKNOWN_APPLICATION`, `NOT_FOUND`; `SCOPE_MISSING` if an agent cancels another user's call.
pub async fn cancel(
    app: &App,
    principal: &Granted<Dial>,
    application: &ApplicationId,
    conversation: &ConversationId,
    browser_grant: Option<&BrowserGrant>,
) -> Result<(), AppError> {
    let account = principal.account();
    let start = find::find_any(app, account, application, conversation, browser_grant).await?;
    ownership::require_own_call(app, principal, &start).await?;
    // Not forwarded: the mark works even if the conversation's node is unreachable.
    let local = app
        .conversations()
        .filter(|conversations| conversations.phase(account, conversation).is_some());
    if let Some(conversations) = local {
        let _ = conversations.send(account, conversation, Command::Cancel).await;
        // If this node requeues the row undialled, the next node to claim it sees the mark.
        mark_cancelled(app, &start).await?;
        return Ok(());
    }
    if conversation_ends::get(app.store().reader(), account, conversation).await?.is_some() {
        return Ok(());
    }
    mark_cancelled(app, &start).await?;
    // If this node has already claimed the row, it does not read it again, so send the command too.
    if let Some(conversations) = app.conversations() {
        let _ = conversations.send(account, conversation, Command::Cancel).await;
    }
    app.wake().dispatcher();
    Ok(())
}

async fn mark_cancelled(app: &App, start: &ConversationStart) -> Result<(), StoreError> {
    let (account, now) = (start.account.clone(), app.clock().now());
    let (request, conversation) = (start.request.clone(), start.conversation.clone());
    app.store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                let (account, request, conversation) = (&account, &request, &conversation);
                if !attempts::mark_cancelled(tx, account, request, conversation, now).await? {
                    // A party has already been dialled.
                    attempts::request_hangup(tx, account, request, conversation, now).await?;
                }
                Ok(())
            })
        })
        .await
}
