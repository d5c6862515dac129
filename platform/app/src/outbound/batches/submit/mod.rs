//! BatchVoiceNotices: accepts a notice to many numbers (docs/spec/RESOLUTIONS.md, batch `to`). The
//! numbers are written in chunks, so that live calls are not held up. The batch becomes visible,
//! and the response is sent, only after the last chunk.

mod capacity;
mod discard;
mod load;
mod numbers;

use std::sync::Arc;

pub use capacity::{BatchCapacity, BatchPermit};
pub use discard::{discard_orphaned, discard_partial_imports};
use numbers::Numbers;
use serde::{Deserialize, Serialize};
use yunling_domain::error_code::{
    ALL_TRUNKS_DOWN, DESTINATION_NOT_ALLOWED, EMERGENCY_NUMBER, INTERNAL, NO_CALLER_ID, NO_RATE,
    QUEUE_FULL, ROUTE_WITHOUT_TRUNK, UNKNOWN_APPLICATION,
};
use yunling_domain::policy::CalleeDetails;
use yunling_domain::{Number, RequestId};
use yunling_store::batches;

use crate::auth::{Granted, SendNotices};
use crate::billing::funds::{Dialling, FundsCheck};
use crate::compliance::caller_id_pools;
use crate::config::snapshot::{Account, Application};
use crate::outbound::notices;
use crate::outbound::notices::submit::validate::ValidatedNotice;
use crate::outbound::notices::submit::{NoticeRequest, PolicyApproval, RequestMetadata, validate};
use crate::requests::fields::{FieldText, bad_field, parse_dialable_number};
use crate::requests::idempotency;
use crate::{App, AppError, background};

/// The operation name under which idempotency keys are stored.
const OPERATION_ID: &str = "BatchVoiceNotices";
const KIND: &str = "batch";
/// The `Retry-After` when an account has too many pending numbers.
const QUEUE_RETRY_AFTER_S: u32 = 60;

/// The response to an accepted batch.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AcceptedBatch {
    /// `requestid`
    pub request_id: RequestId,
    /// Whether this replays the response to an earlier request with the same `Idempotency-Key`.
    #[serde(skip)]
    pub replayed: bool,
}

/// Accepts a batch. An invalid entry, or a number that the outbound policy rejects, later gets its
/// own result.
///
/// # Errors
/// [`AppError`] as for a notice. For `to`: `-4` if there is no valid number or there are too many,
/// and `-5` or `-6` if the policy rejects them all or none can be paid for.
pub async fn submit(
    app: &App,
    principal: &Granted<SendNotices>,
    request: NoticeRequest,
    metadata: RequestMetadata,
    permit: &BatchPermit,
) -> Result<AcceptedBatch, AppError> {
    let outcome = validate_and_store(app, principal, request, metadata, permit).await;
    match &outcome {
        Ok(accepted) if accepted.replayed => {}
        Ok(_) => metrics::counter!("yunling_requests_accepted_total", "kind" => KIND).increment(1),
        Err(error) => notices::submit::count_rejection(KIND, error),
    }
    outcome
}

async fn validate_and_store(
    app: &App,
    principal: &Granted<SendNotices>,
    request: NoticeRequest,
    metadata: RequestMetadata,
    permit: &BatchPermit,
) -> Result<AcceptedBatch, AppError> {
    if let Some(key) = &metadata.idempotency {
        let earlier = idempotency::find_response::<AcceptedBatch>(
            app,
            principal.account(),
            OPERATION_ID,
            key,
        )
        .await?;
        if let Some(earlier) = earlier {
            return Ok(AcceptedBatch { replayed: true, ..earlier });
        }
    }
    app.ensure_accepting_requests()?;
    let config = app.config();
    let account =
        config.account(principal.account()).ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?;
    let application = notices::submit::find_application(account, &request.appid)?;
    if request.to == FieldText::NotText {
        let expected =
            "expected a string of comma-separated numbers, such as \"13800100001,13900100002\"";
        return Err(bad_field("to", expected));
    }
    let pool = caller_id_pools::read_name("from", &request.from, &request.from_pool)?;
    let from = match pool {
        Some(pool) => Some(caller_id_pools::check(account, application, "fromPool", &pool)?),
        None => request.from.text().and_then(|from| parse_dialable_number("from", from).ok()),
    };
    let (validated, cheapest) =
        validate_batch(app, account, application, request, from, permit).await?;
    if let Some(funds) = cheapest
        && let Some(error) = funds.refusal(app.store().reader(), Dialling::Later).await?
    {
        return Err(error);
    }
    let total = validated.to.total();
    check_pending_limit(app, account, total).await?;
    let context = load::SubmitContext { metadata, permit: permit.clone() };
    let accepted = load::store_batch(app, account, application, validated, context).await?;
    if !accepted.replayed {
        tracing::info!(request = %accepted.request_id, total, "batch accepted");
    }
    Ok(accepted)
}

/// Validates the fields, and checks numbers against the outbound policy until one passes. Also
/// returns what the cheapest allowed number needs. Runs on a background thread, because 100,000
/// numbers take a while.
async fn validate_batch(
    app: &App,
    account: &Arc<Account>,
    application: &Arc<Application>,
    request: NoticeRequest,
    from: Option<Number>,
    permit: &BatchPermit,
) -> Result<(ValidatedNotice<Numbers>, Option<FundsCheck>), AppError> {
    let (app, application, permit) = (app.clone(), Arc::clone(application), permit.clone());
    let account = Arc::clone(account);
    let task = background::run(move || {
        let _permit = permit;
        let limit = app.settings().calls.batch_max_numbers;
        let now = app.clock().now();
        let mut policy_result: Option<Result<PolicyApproval, AppError>> = None;
        let mut cheapest: Option<FundsCheck> = None;
        let check_number = |to: &Number| {
            let funds = FundsCheck::new(&account, [to], now);
            let is_cheaper =
                funds.as_ref().map(FundsCheck::needed) < cheapest.as_ref().map(FundsCheck::needed);
            if is_cheaper || policy_result.as_ref().is_none_or(depends_on_number) {
                // Per-callee rules are checked when each number is due.
                let to = (to, CalleeDetails::default());
                let result = notices::submit::check_policy(
                    &app,
                    (&account.id, &application),
                    to,
                    from.as_ref(),
                    now,
                );
                if result.is_ok() {
                    cheapest = funds;
                }
                // The first rejection is reported if no later number passes.
                if policy_result.is_none() || result.is_ok() {
                    policy_result = Some(result);
                }
            }
        };
        let parse_numbers = |to: &str| numbers::parse(to, limit, check_number);
        let validated = validate::check(&app, &request, &account, &application, parse_numbers)?;
        policy_result.unwrap_or_else(|| Err(AppError::new(NO_CALLER_ID)))?;
        Ok((validated, cheapest))
    });
    task.await.unwrap_or_else(|error| {
        tracing::error!(%error, "failed to read a batch's numbers");
        Err(AppError::new(INTERNAL))
    })
}

/// Whether another number could get a different result. Missing tenant configuration affects all
/// numbers.
fn depends_on_number(result: &Result<PolicyApproval, AppError>) -> bool {
    let per_number =
        [ALL_TRUNKS_DOWN, DESTINATION_NOT_ALLOWED, EMERGENCY_NUMBER, NO_RATE, ROUTE_WITHOUT_TRUNK];
    result.as_ref().is_err_and(|error| per_number.contains(&error.code))
}

/// Checks that `total` more numbers fit the account's limit on pending numbers.
async fn check_pending_limit(app: &App, account: &Account, total: u32) -> Result<(), AppError> {
    let limit = app.settings().calls.batch_max_waiting;
    let waiting = batches::count_unqueued(app.store().reader(), &account.id).await?;
    if waiting + u64::from(total) > u64::from(limit) {
        let detail = format!(
            "the account's batches have {waiting} pending numbers and this batch adds {total}: the limit is {limit}"
        );
        return Err(AppError::new(QUEUE_FULL).with_detail(detail).retry_after(QUEUE_RETRY_AFTER_S));
    }
    Ok(())
}

#[cfg(test)]
mod tests;
