//! BatchVoiceNotices: takes a notice to many numbers (RESOLUTIONS, batch `to`). Its numbers are
//! written in turns that let live calls pass; only when the last one is in is the batch anything to
//! anybody, and only then is the request answered.

mod discard;
mod load;
mod numbers;
mod room;

pub use discard::{lost as discard_lost, unready as discard_unready};
pub use room::{BatchPlace, BatchRoom};

use crate::auth::{Granted, SendNotices};
use crate::compliance::caller_id_pools;
use crate::config::directory::{Account, Application};
use crate::notices;
use crate::notices::submit::validate;
use crate::notices::submit::validate::Checked;
use crate::notices::submit::{Envelope, NoticeRequest, Passed};
use crate::requests::fields::{FieldText, bad, number};
use crate::requests::idempotency;
use crate::{App, AppError, background};
use numbers::Numbers;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use yunling_domain::error_code::{
    ALL_TRUNKS_DOWN, DESTINATION_NOT_ALLOWED, EMERGENCY_NUMBER, INTERNAL, NO_CALLER_ID, QUEUE_FULL,
    ROUTE_WITHOUT_TRUNK, UNKNOWN_APPLICATION,
};
use yunling_domain::policy::CalleeFacts;
use yunling_domain::{Number, RequestId};
use yunling_store::batches;

/// The operation, as idempotency keys are stored for it.
const ROUTE: &str = "BatchVoiceNotices";
const KIND: &str = "batch";
/// When an account's batches are likely to have gone on, seconds.
const QUEUE_RETRY_S: u32 = 60;

/// The batch was taken.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AcceptedBatch {
    /// `requestid`
    pub request_id: RequestId,
    /// Whether this is the answer to an earlier request with the same `Idempotency-Key`.
    #[serde(skip)]
    pub replayed: bool,
}

/// Takes a batch. An entry that is no number, and a number that the gate lets nobody call, gets a
/// result of its own later.
///
/// # Errors
/// [`AppError`] as for a notice; for `to` `-4` where no entry is a number or there are too many, and
/// `-5` or `-6` where the gate lets through none.
pub async fn submit(
    app: &App,
    caller: &Granted<SendNotices>,
    request: NoticeRequest,
    envelope: Envelope,
    place: &BatchPlace,
) -> Result<AcceptedBatch, AppError> {
    let outcome = decide_and_store(app, caller, request, envelope, place).await;
    match &outcome {
        Ok(accepted) if accepted.replayed => {}
        Ok(_) => metrics::counter!("yunling_requests_accepted_total", "kind" => KIND).increment(1),
        Err(refusal) => notices::submit::count_refusal(KIND, refusal),
    }
    outcome
}

async fn decide_and_store(
    app: &App,
    caller: &Granted<SendNotices>,
    request: NoticeRequest,
    envelope: Envelope,
    place: &BatchPlace,
) -> Result<AcceptedBatch, AppError> {
    if let Some(key) = &envelope.idempotency {
        let earlier =
            idempotency::earlier_answer::<AcceptedBatch>(app, caller.account(), ROUTE, key).await?;
        if let Some(earlier) = earlier {
            return Ok(AcceptedBatch { replayed: true, ..earlier });
        }
    }
    app.takes_requests()?;
    let directory = app.directory();
    let account =
        directory.account(caller.account()).ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?;
    let application = notices::submit::application(account, &request.appid)?;
    if request.to == FieldText::NotText {
        let expected =
            "expected a string of comma-separated numbers, such as \"13800100001,13900100002\"";
        return Err(bad("to", expected));
    }
    let pool = caller_id_pools::read_name("from", &request.from, &request.from_pool)?;
    let from = match pool {
        Some(pool) => Some(caller_id_pools::check(account, application, "fromPool", &pool)?),
        None => request.from.text().and_then(|from| number("from", from).ok()),
    };
    let checked = examine(app, account, application, request, from, place).await?;
    let total = checked.to.total();
    room_for(app, account, total).await?;
    let answered = load::Answered { envelope, place: place.clone() };
    let accepted = load::run(app, account, application, checked, answered).await?;
    if !accepted.replayed {
        tracing::info!(request = %accepted.request_id, total, "batch accepted");
    }
    Ok(accepted)
}

/// Checks the fields, and asks the gate for number after number until it lets one through. Apart
/// from the threads that serve calls: a hundred thousand numbers take a while.
async fn examine(
    app: &App,
    account: &Arc<Account>,
    application: &Arc<Application>,
    request: NoticeRequest,
    from: Option<Number>,
    place: &BatchPlace,
) -> Result<Checked<Numbers>, AppError> {
    let (app, application, place) = (app.clone(), Arc::clone(application), place.clone());
    let account = Arc::clone(account);
    let examined = background::run(move || {
        let _place = place;
        let limit = app.settings().calls.batch_max_numbers;
        let now = app.clock().now();
        let mut asked: Option<Result<Passed, AppError>> = None;
        let ask = |to: &Number| {
            if asked.as_ref().is_none_or(depends_on_number) {
                // Of each callee is asked when its turn comes.
                let to = (to, CalleeFacts::default());
                let answer = notices::submit::ask_gate(&app, &application, to, from.as_ref(), now);
                // The first refusal is told, if no later number passes.
                if asked.is_none() || answer.is_ok() {
                    asked = Some(answer);
                }
            }
        };
        let read = |to: &str| numbers::read(to, limit, ask);
        let checked = validate::check(&app, &request, &account, &application, read)?;
        asked.unwrap_or_else(|| Err(AppError::new(NO_CALLER_ID)))?;
        Ok(checked)
    });
    examined.await.unwrap_or_else(|error| {
        tracing::error!(%error, "failed to read a batch's numbers");
        Err(AppError::new(INTERNAL))
    })
}

/// Whether another number may be answered otherwise: what the tenant has not configured, no number
/// has.
fn depends_on_number(answer: &Result<Passed, AppError>) -> bool {
    let of_number =
        [ALL_TRUNKS_DOWN, DESTINATION_NOT_ALLOWED, EMERGENCY_NUMBER, ROUTE_WITHOUT_TRUNK];
    answer.as_ref().is_err_and(|refusal| of_number.contains(&refusal.code))
}

/// Whether the account may have so many numbers more that wait.
async fn room_for(app: &App, account: &Account, total: u32) -> Result<(), AppError> {
    let most = app.settings().calls.batch_max_waiting;
    let waiting = batches::waiting_of(app.store().reader(), &account.id).await?;
    if waiting + u64::from(total) > u64::from(most) {
        let detail = format!(
            "the account's batches have {waiting} pending numbers and this batch adds {total}: the limit is {most}"
        );
        return Err(AppError::new(QUEUE_FULL).with_detail(detail).retry_after(QUEUE_RETRY_S));
    }
    Ok(())
}

#[cfg(test)]
mod tests;
