//! Authorises, audits and performs agents' operations, for CTI and the REST API.

use std::sync::Arc;

use serde_json::{Value, json};
use yunling_domain::centre::acd::{AgentView, QueueView};
use yunling_domain::centre::operation::{Action, BadParam, Operation, Params, Refused};
use yunling_domain::centre::presence::Unavailable;
use yunling_domain::centre::{Agent, Destination};
use yunling_domain::{AccountId, ConversationId, Number, error_code};
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::{StoreError, WritePriority};

use super::{centre, targets};
use crate::accounts::sign_in;
use crate::auth::{Dial, ReadCalls};
use crate::billing::funds::{Dialling, outside_line};
use crate::compliance::request_gate;
use crate::compliance::safeguards::LegPurpose;
use crate::config::snapshot::Account;
use crate::ports::AgentRef;
use crate::requests::policy_check;
use crate::secrets::{PlainSecret, SealedValue};
use crate::{App, AppError, Granted};

fn forbidden() -> AppError {
    AppError::new(error_code::SCOPE_MISSING)
        .with_detail("requires the role supervisor, admin or owner")
}

pub(super) fn agent_not_found() -> AppError {
    AppError::new(error_code::NOT_FOUND).with_detail("agent not found")
}

/// Whether the agent's user may monitor, whisper and barge.
pub fn is_supervisor(app: &App, agent: &AgentRef) -> bool {
    let snapshot = app.config();
    let email = snapshot
        .account(&agent.account)
        .and_then(|account| account.routing.agents.get(&agent.number)?.user.as_ref());
    email
        .and_then(|email| sign_in::active_user(app, &agent.account, email))
        .is_some_and(|user| user.role.supervises())
}

/// Returns an opaque stand-in for a number, which `callOut` accepts within the account.
pub fn number_token(app: &App, account: &AccountId, number: &str, is_masked: bool) -> String {
    app.keyring()
        .seal(&seal_context(account, is_masked), &PlainSecret::new(number), app.random())
        .as_stored()
        .to_owned()
}

/// Returns the number behind a token, and whether it must stay masked.
pub fn read_number_token(app: &App, account: &AccountId, token: &str) -> Option<(String, bool)> {
    [false, true].into_iter().find_map(|is_masked| {
        let number = app
            .keyring()
            .unseal(&seal_context(account, is_masked), &SealedValue::from_stored(token))
            .ok()?;
        Some((number.expose().to_owned(), is_masked))
    })
}

fn seal_context(account: &AccountId, is_masked: bool) -> String {
    format!("number/{account}/{is_masked}")
}

/// Applies the outbound policy to a number before the agent's phone is rung.
pub fn check_destination(
    app: &App,
    agent: &AgentRef,
    field: &str,
    to: &Number,
) -> Result<(), AppError> {
    let snapshot = app.config();
    let application = snapshot
        .application(&agent.account, &agent.application)
        .ok_or_else(|| AppError::new(error_code::UNKNOWN_APPLICATION))?;
    let config = snapshot
        .account(&agent.account)
        .and_then(|account| account.routing.agents.get(&agent.number))
        .ok_or_else(agent_not_found)?;
    match policy_check::check_party(
        app,
        (&agent.account, application),
        (field, to),
        ("caller_id", config.caller_id.as_ref()),
        app.clock().now(),
    ) {
        // A pool's caller ID, and so its trunks, are chosen when the leg is dialled.
        Err(error)
            if config.caller_id_pool.is_none()
                || [
                    error_code::EMERGENCY_NUMBER,
                    error_code::DESTINATION_NOT_ALLOWED,
                    error_code::NO_RATE,
                ]
                .contains(&error.code) =>
        {
            Err(error)
        }
        _ => Ok(()),
    }
}

/// The way in which an agent reaches a destination.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AgentDial {
    /// The platform rings the agent first.
    CallOut,
    DeskPhone,
    /// A consultation, a transfer or a desk phone's second line.
    InCall,
}

/// Checks the operator's safeguards and the funds for the legs that an agent's command would dial.
pub async fn check_legs(
    app: &App,
    agent: &AgentRef,
    to: &Destination,
    dial: AgentDial,
) -> Result<(), AppError> {
    let config = app.config();
    let account = config.account(&agent.account).ok_or_else(agent_not_found)?;
    let line_of = |number: &str| outside_line(&app.centre()?.agent(&account.id, number)?).cloned();
    let own_line = (dial == AgentDial::CallOut).then(|| line_of(&agent.number)).flatten();
    let (field, target, purpose) = match to {
        Destination::Number(to) if dial == AgentDial::InCall => {
            ("number", Some(to.clone()), LegPurpose::Staff)
        }
        Destination::Number(to) => ("userNumber", Some(to.clone()), LegPurpose::Manual),
        Destination::Agent(colleague) => ("agentNo", line_of(colleague), LegPurpose::Staff),
        Destination::Queue(_) | Destination::Flow(_) => ("", None, LegPurpose::Staff),
    };
    let mut legs = Vec::from_iter(target.as_ref().map(|to| (field, to, purpose)));
    legs.extend(own_line.as_ref().map(|line| ("pstn_number", line, LegPurpose::Staff)));
    request_gate::check(app, account, &legs, Dialling::Now).await
}

/// Performs an operation of an authenticated agent. `actor` is their name in the audit log.
pub async fn perform_operation(
    app: &App,
    agent: &AgentRef,
    actor: &str,
    page: Option<&str>,
    action: Action,
) -> Result<Option<ConversationId>, AppError> {
    let operation = action.operation.clone();
    if action.if_available
        && let Some(cause) = targets::unavailable_callee(app, agent, &operation)
    {
        return Err(cause.into());
    }
    let result = authorise_and_operate(app, agent, actor, page, action).await;
    result.map_err(|error| targets::explain(app, agent, &operation, error))
}

async fn authorise_and_operate(
    app: &App,
    agent: &AgentRef,
    actor: &str,
    page: Option<&str>,
    action: Action,
) -> Result<Option<ConversationId>, AppError> {
    let centre = centre(app)?;
    match &action.operation {
        Operation::Supervise { .. } if !is_supervisor(app, agent) => return Err(forbidden()),
        Operation::Supervise { mode, agent: target } => {
            // Audits first, so that no call is monitored without a record.
            let conversation = centre
                .agent(&agent.account, target)
                .and_then(|view| view.conversation)
                .ok_or(Refused::TargetUnavailable)?;
            audit(
                app,
                &agent.account,
                actor,
                mode.name(),
                target,
                json!({ "agentNo": agent.number, "conversationId": conversation }),
            )
            .await?;
            let target = target.clone();
            let result = centre.operate(agent, page, action).await;
            if let Err(error) = &result {
                let detail = json!({ "agentNo": agent.number, "code": error.code.number });
                audit(app, &agent.account, actor, "supervision_refused", &target, detail).await?;
            }
            return result;
        }
        Operation::ListCaller { list, remark } => {
            app.store().writer().confirm_available().await?;
            let call = action.conversation.as_ref();
            super::list_caller::list_customer(app, agent, actor, call, *list, remark.as_deref())
                .await?;
            return Ok(None);
        }
        Operation::ForceLogout(None) | Operation::ForceHangUp(None) if page.is_some() => {
            return Err(AppError::field(error_code::BAD_PARAMETER, "agentNo", "is required"));
        }
        Operation::ForceLogout(Some(_)) | Operation::ForceHangUp(Some(_))
            if !is_supervisor(app, agent) =>
        {
            return Err(forbidden());
        }
        Operation::ForceLogout(target) => {
            let target = target.as_ref().unwrap_or(&agent.number);
            app.forward_to_centre(&agent.account, Some(target)).await?;
            let view = centre.agent(&agent.account, target).ok_or(Unavailable::Unknown)?;
            if view.sign_in.is_some() && !view.is_signing_out {
                let detail = view.conversation.map(|id| json!({ "conversationId": id }));
                let detail = detail.unwrap_or_else(|| json!({}));
                audit(app, &agent.account, actor, "forceLogout", target, detail).await?;
            }
        }
        Operation::ForceHangUp(target) => {
            let target = target.as_ref().unwrap_or(&agent.number);
            return force_hang_up(app, agent, actor, target, action.conversation.as_ref()).await;
        }
        Operation::CallOut { .. } => app.ensure_accepting_requests()?,
        _ => {}
    }
    centre.operate(agent, page, action).await
}

/// Audits first, and then ends only the call that the audit entry names.
async fn force_hang_up(
    app: &App,
    agent: &AgentRef,
    actor: &str,
    target: &str,
    requested_id: Option<&ConversationId>,
) -> Result<Option<ConversationId>, AppError> {
    app.forward_to_centre(&agent.account, Some(target)).await?;
    let view = centre(app)?.agent(&agent.account, target).ok_or(Unavailable::Unknown)?;
    let id = view.conversation.ok_or(Unavailable::NoCall)?;
    if requested_id.is_some_and(|requested_id| *requested_id != id) {
        return Err(Refused::NoCall.into());
    }
    let detail = json!({ "conversationId": id });
    audit(app, &agent.account, actor, "forceHangup", target, detail).await?;
    let operation = Operation::ForceHangUp(Some(target.into()));
    let action = Action { conversation: Some(id), ..Action::new(operation) };
    centre(app)?.operate(agent, None, action).await
}

/// Performs an operation through the REST API. A user acts as their own agent; a supervisor may
/// also change another agent's status, or disconnect them. An API credential acts as any agent.
pub async fn perform_operation_as(
    app: &App,
    principal: &Granted<Dial>,
    number: &str,
    action: &str,
    params: Params<'_>,
) -> Result<Option<ConversationId>, AppError> {
    let snapshot = app.config();
    let account = snapshot.account(principal.account()).ok_or_else(agent_not_found)?;
    let config = account.routing.agents.get(number).ok_or_else(agent_not_found)?;
    let parsed = Action::parse(action, params).map_err(|error| {
        if error.field == "op" { BadParam { field: "action".to_owned(), ..error } } else { error }
    })?;
    if matches!(parsed.operation, Operation::Supervise { .. }) {
        principal.scopes().ensure_can_listen()?;
    }
    let is_status = matches!(parsed.operation, Operation::Status(_));
    let user = principal.user().map(|user| &user.user);
    let is_own = user.is_some_and(|user| {
        user.account == account.id && config.user.as_deref() == Some(&*user.email)
    });
    let is_for_supervisors = is_status
        || matches!(parsed.operation, Operation::ForceLogout(None) | Operation::ForceHangUp(None));
    if !is_own && user.is_some_and(|user| !(is_for_supervisors && user.role.supervises())) {
        return Err(forbidden());
    }
    app.forward_to_centre(&account.id, Some(number)).await?;
    let agent = agent_ref(app, account, config, params.text("appSid", 64)?)?;
    let conversation = perform_operation(app, &agent, principal.actor(), None, parsed).await?;
    if is_status && !is_own {
        // The change has been made, so a database outage must not fail the request.
        let entry = audit_entry(app, &account.id, principal.actor(), action, number, json!({}));
        centre(app)?.audit(entry).await;
    }
    Ok(conversation)
}

/// Resolves the agent's application: the requested one, else the one that they signed in with, else
/// their first.
pub fn agent_ref(
    app: &App,
    account: &Account,
    agent: &Agent,
    requested: Option<String>,
) -> Result<AgentRef, AppError> {
    let current = app
        .centre()
        .and_then(|centre| centre.agent(&account.id, &agent.number)?.sign_in)
        .map(|sign_in| sign_in.application);
    let allowed = account.applications.keys().filter(|id| {
        agent.works_for(id) && requested.as_ref().is_none_or(|requested| requested == id.as_str())
    });
    let application = allowed.min_by_key(|id| (Some(*id) != current.as_ref(), *id)).cloned();
    let application = application.ok_or_else(|| {
        AppError::field(
            error_code::UNKNOWN_APPLICATION,
            "appSid",
            "expected an application of this agent",
        )
    })?;
    Ok(AgentRef { account: account.id.clone(), application, number: Arc::clone(&agent.number) })
}

fn audit_entry(
    app: &App,
    account: &AccountId,
    actor: &str,
    action: &str,
    agent: &str,
    detail: Value,
) -> AuditEntry {
    AuditEntry {
        at: app.clock().now(),
        account: account.clone(),
        actor: actor.to_owned(),
        action: format!("agent.{action}"),
        object: format!("agent/{agent}"),
        detail,
    }
}

async fn audit(
    app: &App,
    account: &AccountId,
    actor: &str,
    action: &str,
    agent: &str,
    detail: Value,
) -> Result<(), StoreError> {
    let entry = audit_entry(app, account, actor, action, agent, detail);
    let writer = app.store().writer();
    // A write to a hung database would block the agent's other commands.
    writer.confirm_available().await?;
    writer
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move { yunling_store::accounts::audit::append(tx, &entry).await })
        })
        .await
}

/// Returns one agent's live state.
pub async fn get_state(
    app: &App,
    principal: &Granted<ReadCalls>,
    number: &str,
) -> Result<AgentView, AppError> {
    app.config()
        .account(principal.account())
        .filter(|account| account.routing.agents.contains_key(number))
        .ok_or_else(agent_not_found)?;
    app.forward_to_centre(principal.account(), Some(number)).await?;
    centre(app)?.agent(principal.account(), number).ok_or_else(agent_not_found)
}

/// Returns the live state of every queue and agent.
pub async fn get_wallboard(
    app: &App,
    principal: &Granted<ReadCalls>,
) -> Result<(Vec<QueueView>, Vec<AgentView>), AppError> {
    app.forward_to_centre(principal.account(), None).await?;
    let centre = centre(app)?;
    Ok((centre.queues(principal.account()), centre.agents(principal.account())))
}
