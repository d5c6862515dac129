//! Keeps a user with the role `agent` to their own calls.

use yunling_domain::centre::Agent;
use yunling_domain::conversation::centre::LegRole;
use yunling_domain::error_code::SCOPE_MISSING;
use yunling_store::attempts::{self, Attempt, AttemptState};
use yunling_store::clicks::Click;
use yunling_store::requests;

use crate::auth::{Dial, Granted};
use crate::config::directory::Account;
use crate::{App, AppError};

pub(crate) fn not_own() -> AppError {
    AppError::new(SCOPE_MISSING).with_detail("your role can control only your own calls")
}

/// Passes if the caller may control every call, has requested this one, or handles it as an agent.
///
/// # Errors
/// `SCOPE_MISSING`.
pub(crate) async fn require(
    app: &App,
    caller: &Granted<Dial>,
    click: &Click,
) -> Result<(), AppError> {
    let Some(user) = caller.limited_user() else { return Ok(()) };
    let (reader, email) = (app.store().reader(), &*user.user.email);
    let legs =
        attempts::of_conversation(reader, &click.account, &click.request, &click.conversation)
            .await?;
    // A contact-centre call belongs to the agent who has it now.
    let is_centre_call = legs.iter().any(|leg| leg.queued.info.is_some());
    if !is_centre_call {
        let request = requests::get(reader, &click.account, &click.request).await?;
        if request.is_some_and(|request| request.accepted.spec["created_by"] == email) {
            return Ok(());
        }
    }
    let directory = app.directory();
    let is_over = legs.iter().all(|leg| leg.state == AttemptState::Ended);
    let is_own = directory.account(&click.account).is_some_and(|account| {
        let mut current = legs.iter().filter(|leg| is_over || leg.ended_at.is_none());
        current.any(|leg| {
            handler(account, click, leg).is_some_and(|agent| agent.user.as_deref() == Some(email))
        })
    });
    if is_own { Ok(()) } else { Err(not_own()) }
}

/// The agent who talks to the customer on this leg, or whose phone a click-to-call rings first.
fn handler<'a>(account: &'a Account, click: &Click, leg: &Attempt) -> Option<&'a Agent> {
    let number = match &leg.queued.info {
        Some(info) if info.role == LegRole::Handler => info.agent.as_deref()?,
        None if leg.queued.call_id == click.caller_call => {
            account.agent_phones.agent_at(&leg.queued.to_number)?.as_str()
        }
        _ => return None,
    };
    account.routing.agents.get(number).map(AsRef::as_ref)
}
