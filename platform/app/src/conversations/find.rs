//! Finds a conversation that the client may see: it must belong to the account and the path's
//! application and, for a browser token, to the token's subject. Any other is reported as not
//! found.

use yunling_domain::error_code::{CONVERSATION_ELSEWHERE, NOT_FOUND, UNKNOWN_APPLICATION};
use yunling_domain::{AccountId, ApplicationId, ConversationId};
use yunling_store::attempts::{self, AttemptState};
use yunling_store::conversations::conversation_starts;
use yunling_store::conversations::conversation_starts::ConversationStart;
use yunling_store::{RequestKind, requests};

use crate::auth::BrowserGrant;
use crate::{App, AppError};

/// Like [`find_any`], but only for click-to-call.
pub(crate) async fn find_click_to_call(
    app: &App,
    account: &AccountId,
    application: &ApplicationId,
    conversation: &ConversationId,
    browser_grant: Option<&BrowserGrant>,
) -> Result<ConversationStart, AppError> {
    let start = find_any(app, account, application, conversation, browser_grant).await?;
    match requests::get(app.store().reader(), account, &start.request).await? {
        Some(request) if request.accepted.kind == RequestKind::ClickToCall => Ok(start),
        _ => Err(not_found(conversation)),
    }
}

/// Returns the stored start of a click-to-call or contact-centre conversation.
///
/// # Errors
/// `UNKNOWN_APPLICATION`, `NOT_FOUND`.
pub(crate) async fn find_any(
    app: &App,
    account: &AccountId,
    application: &ApplicationId,
    conversation: &ConversationId,
    browser_grant: Option<&BrowserGrant>,
) -> Result<ConversationStart, AppError> {
    if app.config().application(account, application).is_none() {
        return Err(AppError::new(UNKNOWN_APPLICATION));
    }
    let found = conversation_starts::get(app.store().reader(), account, conversation).await?;
    found
        .filter(|start| start.application == *application)
        .filter(|start| {
            browser_grant.is_none_or(|browser_grant| {
                start.subject.as_deref() == Some(browser_grant.subject.as_str())
            })
        })
        .ok_or_else(|| not_found(conversation))
}

fn not_found(conversation: &ConversationId) -> AppError {
    let detail = format!("conversation {conversation} not found in this application");
    AppError::field(NOT_FOUND, "conversationSid", detail)
}

/// Checks that this node can control an unfinished conversation: it runs here, or has not started
/// anywhere.
///
/// # Errors
/// `CONVERSATION_ELSEWHERE`.
pub(crate) async fn require_local(app: &App, start: &ConversationStart) -> Result<(), AppError> {
    let elsewhere = |node: &str| {
        let detail = format!("the conversation runs on node {node}");
        AppError::new(CONVERSATION_ELSEWHERE).with_detail(detail)
    };
    let Some(conversations) = app.conversations() else {
        return Err(elsewhere("with the calls role, which this node lacks"));
    };
    if conversations.phase(&start.account, &start.conversation).is_some() {
        return Ok(());
    }
    let this_node = app.settings().node.0.to_string();
    let attempts =
        attempts::for_request(app.store().reader(), &start.account, &start.request).await?;
    let is_unfinished = |attempt: &&attempts::Attempt| attempt.state != AttemptState::Ended;
    let other_node = attempts
        .iter()
        .filter(is_unfinished)
        .filter_map(|attempt| attempt.node.as_deref())
        .find(|node| *node != this_node);
    other_node.map_or(Ok(()), |node| Err(elsewhere(node)))
}
