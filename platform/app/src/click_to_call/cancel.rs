//! cancelCall: ends a click-to-call conversation in any state. The same again is answered the same,
//! and one that is over is no error.

use crate::auth::{Dial, Granted, Page};
use crate::conversations::{find, own};
use crate::ports::Command;
use crate::{App, AppError};
use yunling_domain::{ApplicationId, ConversationId};
use yunling_store::clicks::Click;
use yunling_store::{Lane, StoreError, attempts, talks};

/// Ends it. The answer does not wait for the phones. One that nobody was dialled for yet is marked in
/// its row, so that whichever node claims it, or has just claimed it, ends it undialled; one that
/// runs on another node is marked for that one, which looks every second.
///
/// # Errors
/// `UNKNOWN_APPLICATION`, `NOT_FOUND`; `SCOPE_MISSING` for an agent and another's call.
pub async fn cancel(
    app: &App,
    caller: &Granted<Dial>,
    application: &ApplicationId,
    conversation: &ConversationId,
    page: Option<&Page>,
) -> Result<(), AppError> {
    let account = caller.account();
    let click = find::find_any(app, account, application, conversation, page).await?;
    own::require(app, caller, &click).await?;
    // Not forwarded: the mark works even if the conversation's node is unreachable.
    let runs_here =
        app.conversations().filter(|talks| talks.phase(account, conversation).is_some());
    if let Some(conversations) = runs_here {
        let _ = conversations.send(account, conversation, Command::Cancel).await;
        // Should this node put its row back undialled, whoever claims it next obeys the row.
        mark(app, &click).await?;
        return Ok(());
    }
    if talks::get(app.store().reader(), account, conversation).await?.is_some() {
        return Ok(());
    }
    mark(app, &click).await?;
    // Claimed here already, it ends without another look at its row.
    if let Some(conversations) = app.conversations() {
        let _ = conversations.send(account, conversation, Command::Cancel).await;
    }
    app.poke().dispatcher();
    Ok(())
}

async fn mark(app: &App, click: &Click) -> Result<(), StoreError> {
    let (account, now) = (click.account.clone(), app.clock().now());
    let (request, conversation) = (click.request.clone(), click.conversation.clone());
    app.store()
        .writer()
        .write(Lane::Live, move |tx| {
            Box::pin(async move {
                let (account, request, conversation) = (&account, &request, &conversation);
                if !attempts::mark_cancelled(tx, account, request, conversation, now).await? {
                    // Somebody has been dialled.
                    attempts::mark_to_end(tx, account, request, conversation, now).await?;
                }
                Ok(())
            })
        })
        .await
}
