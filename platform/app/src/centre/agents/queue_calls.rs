//! Queue calls: outbound calls to customers, dialled when an agent of the queue is free.

use std::sync::Arc;

use yunling_domain::campaign::Variables;
use yunling_domain::centre::acd::QueueTicket;
use yunling_domain::centre::operation::Params;
use yunling_domain::{ApplicationId, ConversationId, IdKind, Number, error_code, policy};
use yunling_store::centre::queue_calls;
use yunling_store::centre::queue_calls::QueueCall;
use yunling_store::{RequestKind, StoreError, WritePriority};

use super::centre;
use crate::auth::{Dial, ReadCalls};
use crate::billing::funds::Dialling;
use crate::compliance::request_gate;
use crate::compliance::safeguards::LegPurpose;
use crate::compliance::{callee_caps, number_privacy};
use crate::config::snapshot::{Account, Application};
use crate::conversations::ownership;
use crate::ports::Centre;
use crate::requests::idempotency::{Idempotency, IdempotentOutcome, IdempotentRequest};
use crate::requests::policy_check;
use crate::{App, AppError, Granted};

/// Limit on the customers of one queue that wait to be dialled.
const MAX_PENDING: usize = 10_000;
const RETRY_AFTER_S: u32 = 60;

/// The fields that queue calls and flow calls share.
pub(super) struct DialParams<'a> {
    pub(super) application: &'a Application,
    pub(super) to: Number,
    pub(super) from: Option<Number>,
    pub(super) caller_id_pool: Option<String>,
}

impl<'a> DialParams<'a> {
    pub(super) fn parse(account: &'a Account, params: Params<'_>) -> Result<Self, AppError> {
        let id = ApplicationId::new(params.required("appSid", 64)?);
        let application = account.applications.get(&id).ok_or_else(|| {
            AppError::field(error_code::UNKNOWN_APPLICATION, "appSid", "application not found")
        })?;
        let number = |field: &str, text: String| {
            Number::parse_dialable(&text)
                .map_err(|error| AppError::field(error_code::BAD_NUMBER, field, error.to_string()))
        };
        let to = number("to", params.required("to", 64)?)?;
        let from = params.text("from", 64)?.map(|text| number("from", text)).transpose()?;
        let caller_id_pool = params.text("fromPool", 64)?;
        if caller_id_pool.as_ref().is_some_and(|pool| !account.caller_id_pools.contains_key(pool)) {
            return Err(unknown_reference("fromPool"));
        }
        Ok(Self { application, to, from, caller_id_pool })
    }
}

pub(super) fn unknown_reference(field: &str) -> AppError {
    AppError::field(error_code::UNKNOWN_REFERENCE, field, "does not exist in this account")
}

/// Validates and stores a call, and returns the ID that its conversation will have.
pub async fn submit(
    app: &App,
    principal: &Granted<Dial>,
    params: Params<'_>,
    idempotency: Option<Idempotency>,
) -> Result<IdempotentOutcome<ConversationId>, AppError> {
    let idempotent_request = IdempotentRequest::new(app, principal, "createQueueCall", idempotency);
    if let Some(earlier) = idempotent_request.find_replay().await? {
        return Ok(earlier);
    }
    let (centre, call) = prepare(app, principal, params).await?;
    let (account_id, stored) = (principal.account().clone(), call.clone());
    let response = idempotent_request
        .write(call.id.clone(), move |tx| {
            Box::pin(async move { queue_calls::insert(tx, &account_id, &stored).await })
        })
        .await?;
    if !response.replayed {
        centre.add_queue_call(principal.account(), call);
    }
    Ok(response)
}

/// Validates a call. Once it is stored, it must be added to the returned centre.
pub(crate) async fn prepare<'a>(
    app: &'a App,
    principal: &Granted<Dial>,
    params: Params<'_>,
) -> Result<(&'a dyn Centre, QueueCall), AppError> {
    app.ensure_accepting_requests()?;
    let (config, now) = (app.config(), app.clock().now());
    let account =
        config.account(principal.account()).ok_or_else(|| AppError::new(error_code::NOT_FOUND))?;
    let DialParams { application, to, from, caller_id_pool } = DialParams::parse(account, params)?;
    let (queue, _) = account
        .routing
        .queues
        .get_key_value(params.required("queue", 64)?.as_str())
        .ok_or_else(|| unknown_reference("queue"))?;
    policy_check::check_party(
        app,
        (&account.id, application),
        ("to", &to),
        ("from", from.as_ref()),
        now,
    )?;
    if let Some((code, rule)) = callee_refusal(app, account, &to).await? {
        return Err(AppError::field(code, "to", rule.en()));
    }
    app.forward_to_centre(&account.id, None).await?;
    request_gate::check(app, account, &[("to", &to, LegPurpose::Automated)], Dialling::Later)
        .await?;
    let centre = centre(app)?;
    if centre
        .queues(&account.id)
        .iter()
        .any(|view| view.queue.name == *queue && view.to_dial >= MAX_PENDING)
    {
        return Err(AppError::field(
            error_code::QUEUE_FULL,
            "queue",
            format!("already has {MAX_PENDING} customers to dial"),
        )
        .retry_after(RETRY_AFTER_S));
    }
    let call = QueueCall {
        id: ConversationId::new(app.ids().generate(IdKind::Conversation)),
        to,
        from,
        caller_id_pool,
        ticket: QueueTicket {
            priority: QueueTicket::BACKGROUND_PRIORITY,
            ..QueueTicket::new(Arc::clone(queue), application.id.clone(), now)
        },
        variables: Variables::new(),
        user_data: params.text("userData", 256)?,
        is_call_back: false,
        is_masked: false,
        created_by: principal.user().map(|user| user.user.email.to_string()),
        tries: 0,
        due_at: now,
    };
    Ok((centre, call))
}

/// Checks the do-not-call list and the caps, at submission and again before dialling.
pub async fn callee_refusal(
    app: &App,
    account: &Account,
    to: &Number,
) -> Result<Option<(yunling_domain::ErrorCode, policy::Rule)>, StoreError> {
    Ok(policy::check_callee(
        callee_caps::callee_details(app, account, RequestKind::Notice, to, app.clock().now())
            .await?,
    )
    .err())
}

/// Lists pending calls and call-backs, oldest first, each with the number that the client may see.
pub async fn list(
    app: &App,
    principal: &Granted<ReadCalls>,
) -> Result<Vec<(QueueCall, String)>, AppError> {
    let with_visible_number = |call: QueueCall| {
        let to = if call.is_masked && !number_privacy::can_see_numbers(principal) {
            yunling_domain::numbers::masked(call.to.national())
        } else {
            call.to.to_string()
        };
        (call, to)
    };
    Ok(queue_calls::all(app.store().reader(), principal.account())
        .await?
        .into_iter()
        .map(with_visible_number)
        .collect())
}

/// Withdraws a call that is not being dialled.
pub async fn cancel(
    app: &App,
    principal: &Granted<Dial>,
    id: ConversationId,
) -> Result<(), AppError> {
    let account = principal.account().clone();
    if let Some(user) = principal.limited_user()
        && let Some(call) = queue_calls::get(app.store().reader(), &account, &id).await?
        && call.created_by.as_deref() != Some(&*user.user.email)
    {
        return Err(ownership::not_own_call());
    }
    app.forward_to_centre(&account, None).await?;
    if !app.centre().is_some_and(|centre| centre.cancel_queue_call(&account, &id)) {
        return Err(
            AppError::new(error_code::NOT_FOUND).with_detail("pending queue call not found")
        );
    }
    Ok(app
        .store()
        .writer()
        .write_with_backpressure(WritePriority::Live, move |tx| {
            Box::pin(async move { queue_calls::delete(tx, &account, &id).await })
        })
        .await?)
}
