//! Outbound calls that start in a flow. They wait for a channel like voice notifications.

use serde::{Deserialize, Serialize};
use serde_json::json;
use yunling_domain::campaign::Variables;
use yunling_domain::centre::Name;
use yunling_domain::centre::operation::Params;
use yunling_domain::conversation::centre::LegInfo;
use yunling_domain::{AccountId, CallId, ConversationId, IdKind, RequestId, error_code};
use yunling_store::attempts::{DialPriority, NewAttempt};
use yunling_store::requests::NewRequest;
use yunling_store::{RequestKind, attempts, requests};

use super::queue_calls::{DialParams, unknown_reference};
use crate::auth::Dial;
use crate::billing::funds::Dialling;
use crate::compliance::request_gate;
use crate::compliance::safeguards::LegPurpose;
use crate::compliance::{callee_caps, caller_id_pools};
use crate::media::review::ContentGate;
use crate::outbound::notices::submit::check_policy;
use crate::requests::capacity::{self, ReserveMode};
use crate::requests::idempotency::{Idempotency, IdempotentOutcome, IdempotentRequest};
use crate::{App, AppError, Granted};

/// The starting point of an outbound call, as stored with its request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FlowSpec {
    pub flow: Name,
    /// The call's initial variables.
    pub variables: Variables,
}

/// Whether the flow still exists.
pub fn has_flow(app: &App, account: &AccountId, flow: &str) -> bool {
    app.config().account(account).is_some_and(|account| account.routing.flows.contains_key(flow))
}

/// Validates and stores a call, and returns its conversation's ID.
pub async fn submit(
    app: &App,
    principal: &Granted<Dial>,
    params: Params<'_>,
    idempotency: Option<Idempotency>,
) -> Result<IdempotentOutcome<ConversationId>, AppError> {
    let idempotent_request = IdempotentRequest::new(app, principal, "createFlowCall", idempotency);
    if let Some(earlier) = idempotent_request.find_replay().await? {
        return Ok(earlier);
    }
    app.ensure_accepting_requests()?;
    let (config, now) = (app.config(), app.clock().now());
    let account =
        config.account(principal.account()).ok_or_else(|| AppError::new(error_code::NOT_FOUND))?;
    let DialParams { application, to, from, caller_id_pool } = DialParams::parse(account, params)?;
    let spec = FlowSpec {
        flow: params.required("flow", 64)?.trim().into(),
        variables: params.variables("variables")?,
    };
    if !account.routing.flows.contains_key(&spec.flow) {
        return Err(unknown_reference("flow"));
    }
    ContentGate::new(app, application).check_flow(&spec.flow, &spec.variables)?;
    let userdata = params.text("userData", 256)?;
    let callee = callee_caps::callee_details(app, account, RequestKind::Flow, &to, now).await?;
    let pool = ("fromPool", caller_id_pool.as_deref());
    let pool_caller_id =
        caller_id_pools::choose_requested(app, account, application, pool, &to).await?;
    let approval = check_policy(
        app,
        (&account.id, application),
        (&to, callee),
        pool_caller_id.as_ref().or(from.as_ref()),
        now,
    )?;
    request_gate::check(app, account, &[("to", &to, LegPurpose::Automated)], Dialling::Now).await?;
    let max_wait_s = app.settings().calls.queue_max_wait.notices_s;
    let queue = (&**account, DialPriority::Notice);
    let reservation =
        capacity::reserve(app, queue, (1, ReserveMode::OnCommit), now, (max_wait_s / 2).max(1))
            .await?;
    let request = NewRequest {
        id: RequestId::new(app.ids().generate(IdKind::Request)),
        account: account.id.clone(),
        application: application.id.clone(),
        kind: RequestKind::Flow,
        spec: json!(spec),
        to_raw: to.to_string(),
        userdata,
        urls: json!({}),
        from_number: Some(approval.from.to_string()),
        api_version: "v1".to_owned(),
        created_at: now,
    };
    let attempt = NewAttempt {
        call_id: CallId::new(app.ids().generate(IdKind::Call)),
        conversation_id: ConversationId::new(app.ids().generate(IdKind::Conversation)),
        request_id: request.id.clone(),
        account: account.id.clone(),
        application: application.id.clone(),
        priority: DialPriority::Notice,
        to_number: to.stored(),
        to_as_entered: to.to_string(),
        from_number: Some(approval.from.stored()),
        due_at: approval.due_at,
        deadline_at: approval.due_at.plus_ms(i64::from(max_wait_s) * 1_000),
        rule: Some(approval.rule.to_owned()),
        created_at: now,
        info: Some(LegInfo::customer(false)),
    };
    let response = idempotent_request
        .write(attempt.conversation_id.clone(), move |tx| {
            Box::pin(async move {
                requests::insert(tx, &request).await?;
                attempts::insert(tx, &[attempt]).await.map(drop)
            })
        })
        .await?;
    if !response.replayed {
        reservation.commit();
        app.wake().dispatcher();
    }
    Ok(response)
}
