//! VoiceNotices: accepts a request for one voice notification call (a notice). The response never
//! waits for SIP: the request is stored and the dispatcher is woken.

pub(crate) mod accept;
mod contents;
mod request;
mod single;
pub(crate) mod validate;

use std::sync::Arc;

pub use request::NoticeRequest;
use serde::{Deserialize, Serialize};
pub(crate) use single::SingleCallKind;
use validate::{Callee, ValidatedNotice};
use yunling_domain::error_code::{MISSING_APPLICATION, UNKNOWN_APPLICATION};
use yunling_domain::policy::{CalleeDetails, Decision, PolicyInput, decide};
use yunling_domain::{AccountId, ApplicationId, CallId, Micros, Number, RequestId};

use crate::auth::{Granted, SendNotices};
use crate::compliance::caller_id_pools;
use crate::config::snapshot::{Account, Application};
use crate::requests::capacity::ReserveMode;
use crate::requests::fields::FieldText;
use crate::requests::idempotency;
use crate::requests::idempotency::Idempotency;
use crate::{App, AppError, compliance, requests};

/// A request's data from outside its body.
#[derive(Debug, Clone, Default)]
pub struct RequestMetadata {
    /// The API version in the URL path; empty if there was none.
    pub api_version: String,
    /// The `Idempotency-Key` with its request.
    pub idempotency: Option<Idempotency>,
    /// Links the call to the client's trace ([`crate::requests::trace_context`]).
    pub traceparent: Option<String>,
}

/// The response to an accepted request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AcceptedCall {
    pub request_id: RequestId,
    pub call_id: CallId,
    /// Whether this replays the response to an earlier request with the same `Idempotency-Key`.
    #[serde(skip)]
    pub replayed: bool,
}

impl AcceptedCall {
    fn into_replayed(self) -> Self {
        Self { replayed: true, ..self }
    }
}

/// Validates a notice request in the order of docs/spec/RESOLUTIONS.md ("Voice surface", codes),
/// checks the outbound policy, and stores the request and its attempt in one transaction.
///
/// # Errors
/// [`AppError`]: `-3` for the appid, `-4` for any other field, `-5` if the policy or the queue
/// limit rejects it or the platform fails, `-6` if every allowed trunk is known to be down. A
/// rejected request causes no call and no callback.
pub async fn submit(
    app: &App,
    principal: &Granted<SendNotices>,
    request: &NoticeRequest,
    metadata: RequestMetadata,
) -> Result<AcceptedCall, AppError> {
    let check = |account: &Account, application: &Application| {
        validate::check_single(app, request, account, application)
    };
    submit_single(app, SingleCallKind::Notice, principal, &request.appid, check, metadata).await
}

/// Accepts a request for one notice or captcha call.
pub(crate) async fn submit_single(
    app: &App,
    call_kind: SingleCallKind,
    principal: &Granted<SendNotices>,
    appid: &FieldText,
    check: impl FnOnce(&Account, &Application) -> Result<ValidatedNotice<Callee>, AppError>,
    metadata: RequestMetadata,
) -> Result<AcceptedCall, AppError> {
    let outcome = decide_and_store(app, call_kind, principal, appid, check, metadata).await;
    let kind = call_kind.kind().as_str();
    match &outcome {
        Ok(accepted) if accepted.replayed => {}
        Ok(_) => metrics::counter!("yunling_requests_accepted_total", "kind" => kind).increment(1),
        Err(error) => count_rejection(kind, error),
    }
    outcome
}

pub(crate) fn count_rejection(kind: &'static str, error: &AppError) {
    let code = error.code.name;
    metrics::counter!("yunling_requests_refused_total", "kind" => kind, "code" => code)
        .increment(1);
}

async fn decide_and_store(
    app: &App,
    call_kind: SingleCallKind,
    principal: &Granted<SendNotices>,
    appid: &FieldText,
    check: impl FnOnce(&Account, &Application) -> Result<ValidatedNotice<Callee>, AppError>,
    metadata: RequestMetadata,
) -> Result<AcceptedCall, AppError> {
    if let Some(key) = &metadata.idempotency {
        let account = principal.account();
        let earlier =
            idempotency::find_response::<AcceptedCall>(app, account, call_kind.route(), key)
                .await?;
        if let Some(earlier) = earlier {
            return Ok(earlier.into_replayed());
        }
    }
    app.ensure_accepting_requests()?;
    let config = app.config();
    let account =
        config.account(principal.account()).ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?;
    let application = find_application(account, appid)?;
    let validated = check(account, application)?;

    let now = app.clock().now();
    let to = &validated.to.number;
    let read_callee =
        || compliance::callee_caps::callee_details(app, account, call_kind.kind(), to, now);
    // The transaction that stores the call checks the do-not-call list.
    let callee = if account.callee_caps.is_none() {
        CalleeDetails::default()
    } else {
        read_callee().await?
    };
    let pool = ("fromPool", validated.from_pool.as_deref());
    let pool_number =
        caller_id_pools::choose_requested(app, account, application, pool, to).await?;
    let from = pool_number.as_ref().or(validated.from.as_ref());
    let reserve_mode = match metadata.idempotency {
        Some(_) => ReserveMode::OnCommit,
        None => ReserveMode::Immediate,
    };
    // Half the maximum wait: by then, part of the queue has drained.
    let retry_s = (call_kind.max_wait_s(app) / 2).max(1);
    let queue = (&**account, call_kind.priority());
    let admit = |callee| async move {
        let approval = check_policy(app, (&account.id, application), (to, callee), from, now)?;
        let reserved = requests::capacity::reserve(app, queue, (1, reserve_mode), now, retry_s);
        Ok::<_, AppError>((approval, reserved.await?))
    };
    let (approval, reservation) = match admit(callee).await {
        Ok(admitted) => admitted,
        // The do-not-call list takes precedence over errors that invite a retry.
        Err(_) => admit(read_callee().await?).await?,
    };
    let accepted =
        accept::store(app, call_kind, account, application, validated, approval, metadata).await?;
    if !accepted.replayed {
        reservation.commit();
    }
    Ok(accepted)
}

pub(crate) fn find_application<'a>(
    account: &'a Account,
    appid: &FieldText,
) -> Result<&'a Arc<Application>, AppError> {
    let Some(text) = appid.text() else {
        return Err(match appid {
            FieldText::Absent => AppError::field(MISSING_APPLICATION, "appid", "missing appid"),
            _ => AppError::field(
                UNKNOWN_APPLICATION,
                "appid",
                "expected the application's appid as a string",
            ),
        });
    };
    let id = ApplicationId::new(text.trim());
    account
        .applications
        .get(&id)
        .ok_or_else(|| AppError::field(UNKNOWN_APPLICATION, "appid", UNKNOWN_APPLICATION.en))
}

/// The outbound policy's decision to allow or defer a call.
#[derive(Debug)]
pub(crate) struct PolicyApproval {
    pub(crate) from: Number,
    pub(crate) rule: &'static str,
    pub(crate) due_at: Micros,
    pub(crate) checked_at: Micros,
}

pub(crate) fn check_policy(
    app: &App,
    (account, application): (&AccountId, &Application),
    (to, callee): (&Number, CalleeDetails),
    from: Option<&Number>,
    now: Micros,
) -> Result<PolicyApproval, AppError> {
    let (config, trunks_down) = (app.config(), app.trunks().known_down());
    let input = PolicyInput {
        to,
        from,
        caller_ids: &application.caller_ids,
        allowed_classes: &application.allowed_classes,
        routes: config.routes(),
        trunks_down: &trunks_down,
        tariff: config.tariff_of(account),
        callee,
    };
    match decide(&input, now) {
        Decision::Allow { from, rule, .. } => {
            Ok(PolicyApproval { from, rule: rule.name(), due_at: now, checked_at: now })
        }
        Decision::Refuse { code, rule } => Err(AppError::new(code).with_detail(rule.en())),
        // The final caller ID is chosen when the call is due; until then, the requested or default
        // one is stored.
        Decision::Defer { rule, until } => {
            let from = from
                .cloned()
                .or_else(|| application.caller_ids.first().map(|id| id.number.clone()));
            let from =
                from.ok_or_else(|| AppError::new(yunling_domain::error_code::NO_CALLER_ID))?;
            Ok(PolicyApproval { from, rule: rule.name(), due_at: until, checked_at: now })
        }
    }
}

#[cfg(test)]
mod tests;
