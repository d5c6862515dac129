//! addCall: adds a third party to a two-party conversation.

use yunling_domain::conversation::AddRefusal;
use yunling_domain::error_code::{
    ALREADY_THREE, CONVERSATION_ENDED, INTERNAL, NOT_BRIDGED, UNKNOWN_APPLICATION,
};
use yunling_domain::{ApplicationId, CallId, ConversationId};
use yunling_store::conversations::conversation_ends;

use super::submit::{ClickToCallRequest, validate};
use crate::auth::{Dial, Granted};
use crate::billing::funds::Dialling;
use crate::compliance::caller_id_pools;
use crate::compliance::request_gate;
use crate::compliance::safeguards::LegPurpose;
use crate::conversations::{find, ownership};
use crate::ports::{Command, CommandError};
use crate::requests::click_to_call_spec::AddCallSpec;
use crate::requests::policy_check;
use crate::{App, AppError};

/// Validates the request, applies the outbound policy and dials the third party. Returns the new
/// call's ID without waiting for an answer.
///
/// # Errors
/// [`AppError`]: an invalid request; `NOT_BRIDGED`, `ALREADY_THREE`, `CONVERSATION_ENDED`; a limit;
/// `CONVERSATION_ELSEWHERE`.
pub async fn add_party(
    app: &App,
    principal: &Granted<Dial>,
    application: &ApplicationId,
    conversation: &ConversationId,
    request: &ClickToCallRequest,
) -> Result<CallId, AppError> {
    let account = principal.account();
    let start = find::find_click_to_call(app, account, application, conversation, None).await?;
    ownership::require_own_call(app, principal, &start).await?;
    app.forward_to_conversation(account, conversation).await?;
    let config = app.config();
    let application = config
        .application(account, application)
        .ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?;
    let checked = validate::validate_add_call(app, request, application)?;
    let tenant = config.account(account).ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?;
    let pool = ("calleeCliPool", checked.callee_pool.as_deref());
    let pool_caller_id =
        caller_id_pools::choose_requested(app, tenant, application, pool, &checked.callee).await?;
    if conversation_ends::get(app.store().reader(), account, conversation).await?.is_some() {
        return Err(AppError::new(CONVERSATION_ENDED));
    }
    find::require_local(app, &start).await?;
    let (callee, _) = policy_check::check_party(
        app,
        (account, application),
        ("callee", &checked.callee),
        ("calleeCli", pool_caller_id.as_ref().or(checked.callee_cli.as_ref())),
        app.clock().now(),
    )?;
    let legs = [("callee", &checked.callee, LegPurpose::Staff)];
    request_gate::check(app, tenant, &legs, Dialling::Now).await?;
    let addition = AddCallSpec {
        callee,
        voices: checked.voices,
        ringback: checked.ringback,
        record: checked.record,
        timeout_s: checked.timeout_s,
    };
    let Some(conversations) = app.conversations() else { return Err(AppError::new(NOT_BRIDGED)) };
    let pacing = policy_check::PacingWait::new(app);
    loop {
        match conversations
            .send(account, conversation, Command::AddParty(Box::new(addition.clone())))
            .await
        {
            Err(CommandError::Busy(busy)) if pacing.wait(&busy).await => {}
            outcome => {
                return outcome.map_err(to_app_error)?.call.ok_or_else(|| AppError::new(INTERNAL));
            }
        }
    }
}

fn to_app_error(error: CommandError) -> AppError {
    match error {
        // The conversation has not started yet.
        CommandError::Unknown | CommandError::Refused(AddRefusal::NotBridged) => {
            AppError::new(NOT_BRIDGED)
        }
        CommandError::Refused(AddRefusal::AlreadyThree) => AppError::new(ALREADY_THREE),
        CommandError::Refused(AddRefusal::Ended) => AppError::new(CONVERSATION_ENDED),
        CommandError::Busy(busy) => policy_check::busy_error(busy),
        CommandError::Stream(_) => AppError::new(INTERNAL),
    }
}
