//! click2call: accepts a request to connect two phones. It reserves a channel for the caller,
//! stores a row and wakes the dispatcher. The response never waits for SIP.

mod accept;
mod request;
pub(crate) mod validate;

pub use request::{Action, ClickToCallRequest};
use serde::{Deserialize, Serialize};
use yunling_domain::error_code::UNKNOWN_APPLICATION;
use yunling_domain::{ApplicationId, ConversationId, RequestId};

use super::link;
use crate::auth::{BrowserGrant, Dial, Granted};
use crate::billing::funds::Dialling;
use crate::compliance::caller_id_pools;
use crate::compliance::request_gate;
use crate::compliance::safeguards::LegPurpose;
use crate::requests::idempotency::Idempotency;
use crate::requests::{idempotency, policy_check};
use crate::{App, AppError};

/// The route that scopes this use case's idempotency keys.
const OPERATION_ID: &str = "ctc/Conversations";

/// Request metadata from outside the body.
#[derive(Debug, Clone, Default)]
pub struct ClickToCallMetadata {
    /// The path's SoftVersion; empty if absent.
    pub api_version: String,
    /// The `Idempotency-Key` with its request.
    pub idempotency: Option<Idempotency>,
    /// Links the call to the client's trace ([`crate::requests::trace_context`]).
    pub traceparent: Option<String>,
    /// The browser token's restrictions; `None` for other credentials.
    pub browser_grant: Option<BrowserGrant>,
}

/// The response to an accepted request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Accepted {
    /// `conversationSid`
    pub conversation: ConversationId,
    pub request: RequestId,
    /// Whether this replays the response to an earlier request with the same `Idempotency-Key`.
    #[serde(skip)]
    pub replayed: bool,
}

/// Accepts a click2call: validates it, applies the outbound policy to both parties, reserves a
/// channel for the caller, and stores the request and attempt in one transaction.
///
/// # Errors
/// [`AppError`] with the reason for the refusal. A refused request causes no call and no callback.
pub async fn submit(
    app: &App,
    principal: &Granted<Dial>,
    application: &ApplicationId,
    request: &ClickToCallRequest,
    metadata: ClickToCallMetadata,
) -> Result<Accepted, AppError> {
    let outcome = decide_and_store(app, principal, application, request, metadata).await;
    match &outcome {
        Ok(accepted) if accepted.replayed => {}
        Ok(_) => {
            metrics::counter!("yunling_requests_accepted_total", "kind" => "click").increment(1);
        }
        Err(error) => {
            metrics::counter!("yunling_requests_refused_total", "kind" => "click", "code" => error.code.name)
                .increment(1);
        }
    }
    outcome
}

async fn decide_and_store(
    app: &App,
    principal: &Granted<Dial>,
    application: &ApplicationId,
    request: &ClickToCallRequest,
    mut metadata: ClickToCallMetadata,
) -> Result<Accepted, AppError> {
    let (link_request, link_key) =
        link::fixed_request(app, principal.account(), metadata.browser_grant.as_ref())
            .await?
            .unzip();
    let request = link_request.as_ref().unwrap_or(request);
    metadata.idempotency = link_key.or(metadata.idempotency);
    if let Some(idempotency) = &metadata.idempotency
        && let Some(earlier) =
            idempotency::find_response(app, principal.account(), OPERATION_ID, idempotency).await?
    {
        return Ok(Accepted { replayed: true, ..earlier });
    }
    app.ensure_accepting_requests()?;
    let config = app.config();
    let found = config.account(principal.account()).and_then(|account| {
        let application = account.applications.get(application)?;
        Some((account, application))
    });
    let (account, application) = found.ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?;
    let checked = validate::validate_click_to_call(
        app,
        request,
        (account, application),
        principal,
        metadata.browser_grant.as_ref(),
    )?;
    // A call to an agent's phone runs on the agent's node, so that the ACD knows of it.
    let parties = [&checked.caller, &checked.callee];
    match parties.iter().find_map(|number| account.agent_phones.agent_at(&number.stored())) {
        Some(agent) => app.forward_to_centre(&account.id, Some(agent.as_str())).await?,
        None => app.forward_to_call_node()?,
    }

    let now = app.clock().now();
    let pool = ("callerCliPool", checked.caller_pool.as_deref());
    let pool_caller_id =
        caller_id_pools::choose_requested(app, account, application, pool, &checked.caller).await?;
    let (caller_party, rule) = policy_check::check_party(
        app,
        (&account.id, application),
        ("caller", &checked.caller),
        ("callerCli", pool_caller_id.as_ref().or(checked.caller_cli.as_ref())),
        now,
    )?;
    let pool = ("calleeCliPool", checked.callee_pool.as_deref());
    let pool_caller_id =
        caller_id_pools::choose_requested(app, account, application, pool, &checked.callee).await?;
    let (callee_party, _) = policy_check::check_party(
        app,
        (&account.id, application),
        ("callee", &checked.callee),
        ("calleeCli", pool_caller_id.as_ref().or(checked.callee_cli.as_ref())),
        now,
    )?;
    let legs = [
        ("caller", &checked.caller, LegPurpose::Staff),
        ("callee", &checked.callee, LegPurpose::Manual),
    ];
    // Before the channel is reserved, which counts against the trunk's calls per second.
    request_gate::check(app, account, &legs, Dialling::Now).await?;
    let allowed = accept::AllowedParties { caller: caller_party, callee: callee_party, rule };
    Box::pin(accept::store(app, account, application, checked, allowed, metadata, now)).await
}
