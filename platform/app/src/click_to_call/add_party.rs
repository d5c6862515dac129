//! addCall: calls a third party into a conversation of two.

use super::submit::{ClickRequest, gate, validate};
use crate::auth::{Dial, Granted};
use crate::compliance::caller_id_pools;
use crate::conversations::{find, own};
use crate::ports::Command;
use crate::ports::CommandError;
use crate::requests::click_spec::AdditionSpec;
use crate::{App, AppError};
use yunling_domain::conversation::AddRefusal;
use yunling_domain::error_code::{
    ALREADY_THREE, CONVERSATION_ENDED, INTERNAL, NOT_BRIDGED, UNKNOWN_APPLICATION,
};
use yunling_domain::{ApplicationId, CallId, ConversationId};
use yunling_store::talks;

/// Checks the fields, asks the gate, and has the third party called. Gives the identifier of its
/// call. The answer does not wait for the phone.
///
/// # Errors
/// [`AppError`]: what is wrong with the request; `NOT_BRIDGED`, `ALREADY_THREE`,
/// `CONVERSATION_ENDED`; a limit; `CONVERSATION_ELSEWHERE`.
pub async fn add_party(
    app: &App,
    caller: &Granted<Dial>,
    application: &ApplicationId,
    conversation: &ConversationId,
    request: &ClickRequest,
) -> Result<CallId, AppError> {
    let account = caller.account();
    let click = find::find(app, account, application, conversation, None).await?;
    own::require(app, caller, &click).await?;
    app.forward_to_conversation(account, conversation).await?;
    let directory = app.directory();
    let application = directory
        .application(account, application)
        .ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?;
    let checked = validate::addition(request, application)?;
    let tenant = directory.account(account).ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?;
    let pool = ("calleeCliPool", checked.callee_pool.as_deref());
    let pooled =
        caller_id_pools::requested(app, tenant, application, pool, &checked.callee).await?;
    if talks::get(app.store().reader(), account, conversation).await?.is_some() {
        return Err(AppError::new(CONVERSATION_ENDED));
    }
    find::is_steered_here(app, &click).await?;
    let (callee, _) = gate::ask(
        app,
        application,
        ("callee", &checked.callee),
        ("calleeCli", pooled.as_ref().or(checked.callee_cli.as_ref())),
        app.clock().now(),
    )?;
    let addition = AdditionSpec {
        callee,
        voices: checked.voices,
        ringback: checked.ringback,
        record: checked.record,
        timeout_s: checked.timeout_s,
    };
    let Some(conversations) = app.conversations() else { return Err(AppError::new(NOT_BRIDGED)) };
    let turns = gate::Turns::begin(app);
    loop {
        match conversations
            .send(account, conversation, Command::AddParty(Box::new(addition.clone())))
            .await
        {
            Err(CommandError::Busy(busy)) if turns.next(&busy).await => {}
            outcome => {
                return outcome.map_err(refused)?.call.ok_or_else(|| AppError::new(INTERNAL));
            }
        }
    }
}

fn refused(refusal: CommandError) -> AppError {
    match refusal {
        // It has not begun yet.
        CommandError::Unknown | CommandError::Refused(AddRefusal::NotBridged) => {
            AppError::new(NOT_BRIDGED)
        }
        CommandError::Refused(AddRefusal::AlreadyThree) => AppError::new(ALREADY_THREE),
        CommandError::Refused(AddRefusal::Ended) => AppError::new(CONVERSATION_ENDED),
        CommandError::Busy(busy) => gate::busy(busy),
        CommandError::Stream(_) => AppError::new(INTERNAL),
    }
}
