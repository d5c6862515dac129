//! Restricts a user with the `agent` role to their own calls.

use yunling_domain::centre::Agent;
use yunling_domain::conversation::centre::LegRole;
use yunling_domain::error_code::SCOPE_MISSING;
use yunling_store::attempts::{self, Attempt, AttemptState};
use yunling_store::conversations::conversation_starts::ConversationStart;
use yunling_store::requests;

use crate::auth::{Dial, Granted};
use crate::config::snapshot::Account;
use crate::{App, AppError};

pub(crate) fn not_own_call() -> AppError {
    AppError::new(SCOPE_MISSING).with_detail("your role can control only your own calls")
}

/// Checks that the client may control every call, requested this one, or is the agent handling it.
///
/// # Errors
/// `SCOPE_MISSING`.
pub(crate) async fn require_own_call(
    app: &App,
    principal: &Granted<Dial>,
    start: &ConversationStart,
) -> Result<(), AppError> {
    let Some(user) = principal.limited_user() else { return Ok(()) };
    let (reader, email) = (app.store().reader(), &*user.user.email);
    let legs =
        attempts::for_conversation(reader, &start.account, &start.request, &start.conversation)
            .await?;
    // A contact-centre call belongs to its current agent.
    let is_centre_call = legs.iter().any(|leg| leg.queued.info.is_some());
    if !is_centre_call {
        let request = requests::get(reader, &start.account, &start.request).await?;
        if request.is_some_and(|request| request.accepted.spec["created_by"] == email) {
            return Ok(());
        }
    }
    let config = app.config();
    let is_ended = legs.iter().all(|leg| leg.state == AttemptState::Ended);
    let is_own = config.account(&start.account).is_some_and(|account| {
        let mut current = legs.iter().filter(|leg| is_ended || leg.ended_at.is_none());
        current.any(|leg| {
            handling_agent(account, start, leg)
                .is_some_and(|agent| agent.user.as_deref() == Some(email))
        })
    });
    if is_own { Ok(()) } else { Err(not_own_call()) }
}

/// Returns the agent who handles the customer on this leg, or whose phone a click-to-call rings
/// first.
fn handling_agent<'a>(
    account: &'a Account,
    start: &ConversationStart,
    leg: &Attempt,
) -> Option<&'a Agent> {
    let number = match &leg.queued.info {
        Some(info) if info.role == LegRole::Handler => info.agent.as_deref()?,
        None if leg.queued.call_id == start.caller_call => {
            account.agent_phones.agent_at(&leg.queued.to_number)?.as_str()
        }
        _ => return None,
    };
    account.routing.agents.get(number).map(AsRef::as_ref)
}
