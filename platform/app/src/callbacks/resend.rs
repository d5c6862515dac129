//! Resends callbacks with the same ID and body: one, or all failing ones that match a filter.

use serde_json::json;
use yunling_domain::{AccountId, Micros};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::deliveries::{self, DeliveryFilter, Resend};
use yunling_store::{BULK_ROWS, Cursor, StoreError, WritePriority};

use crate::auth::{Granted, ResendDeliveries};
use crate::requests::idempotency::{Idempotency, IdempotentOutcome, IdempotentRequest};
use crate::{App, AppError};

/// The operation name under which idempotency keys are stored.
const OPERATION_ID: &str = "resendCallbackDeliveries";

/// Makes the deliveries due now and returns their count. A range is committed in chunks, so
/// repeating a failed request continues with the rest. A repeat with the same `Idempotency-Key`
/// also continues until the first request has finished; after that it only replays the result.
///
/// # Errors
/// `NOT_FOUND` if the account has no such delivery; `Idempotency-Key` errors.
pub async fn resend(
    app: &App,
    principal: &Granted<ResendDeliveries>,
    selection: Resend,
    idempotency: Option<Idempotency>,
) -> Result<IdempotentOutcome<u64>, AppError> {
    let idempotent_request = IdempotentRequest::new(app, principal, OPERATION_ID, idempotency);
    if let Some(replay) = idempotent_request.find_replay().await? {
        return Ok(replay);
    }
    let now = app.clock().now();
    let account = principal.account().clone();
    let (object, filter) = match &selection {
        Resend::One(id) => (format!("delivery/{id}"), json!({})),
        Resend::Matching(filter) => {
            let filter = json!({
                "state": filter.state.map(deliveries::DeliveryState::as_str),
                "failing": filter.failing,
                "endpoint": filter.endpoint_id,
                "conversation": filter.conversation_id,
                "from": filter.created.from,
                "to": filter.created.to,
            });
            ("delivery/*".to_owned(), filter)
        }
    };
    let mut entry = AuditEntry {
        at: now,
        account: account.clone(),
        actor: principal.actor().to_owned(),
        action: "delivery.resend".to_owned(),
        object,
        detail: filter,
    };
    // Spawned, so that a large range is finished and audited even if the client stops waiting.
    let app = app.clone();
    let resending = tokio::spawn(async move {
        let mut resent = 0;
        let outcome = match selection {
            Resend::One(id) => resend_one(&app, &account, id, now).await.map(|()| resent = 1),
            Resend::Matching(filter) => {
                resend_matching(&app, &account, filter, now, &mut resent).await
            }
        };
        if resent > 0 || outcome.is_ok() {
            entry.detail["resent"] = json!(resent);
            app.store()
                .writer()
                .write(WritePriority::Live, move |tx| {
                    Box::pin(async move { audit::append(tx, &entry).await })
                })
                .await?;
        }
        outcome?;
        idempotent_request.store_outcome(resent).await
    });
    resending.await.map_err(|error| StoreError::Panicked(error.to_string()))?
}

async fn resend_one(
    app: &App,
    account: &AccountId,
    id: String,
    now: Micros,
) -> Result<(), StoreError> {
    let account = account.clone();
    app.store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move { deliveries::resend_one(tx, &account, &id, now).await })
        })
        .await?;
    app.wake().deliveries();
    Ok(())
}

/// How far a callback's timestamp may be ahead of the wall clock. A call uses its own monotonic
/// clock, which ignores wall-clock steps.
const CLOCK_SKEW_MS: i64 = 60_000;

/// Works in chunks, because a range may hold millions of rows and a live write must wait for at
/// most one chunk. Skips deliveries created after `now`, allowing for clock skew.
async fn resend_matching(
    app: &App,
    account: &AccountId,
    mut filter: DeliveryFilter,
    now: Micros,
    resent: &mut u64,
) -> Result<(), StoreError> {
    let end = now.plus_ms(CLOCK_SKEW_MS);
    filter.created.to = Some(filter.created.to.map_or(end, |to| to.min(end)));
    let store = app.store();
    let mut after: Option<Cursor> = None;
    loop {
        let chunk_size = BULK_ROWS as u64;
        let chunk = deliveries::list_resendable(
            store.reader(),
            account,
            &filter,
            after.as_ref(),
            chunk_size,
        )
        .await?;
        let Some(last) = chunk.last().cloned() else { return Ok(()) };
        let ids: Vec<String> = chunk.into_iter().map(|delivery| delivery.id).collect();
        let (account, filter) = (account.clone(), filter.clone());
        *resent += store
            .writer()
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(
                    async move { deliveries::resend_many(tx, &account, &filter, &ids, now).await },
                )
            })
            .await?;
        app.wake().deliveries();
        after = Some(last);
    }
}
