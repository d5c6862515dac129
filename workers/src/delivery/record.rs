//! Stores an attempt and its effects on the delivery and the endpoint in one transaction.

use std::time::Duration;

use yunling_app::App;
use yunling_domain::Micros;
use yunling_store::deliveries::Delivery;
use yunling_store::deliveries::cross_tenant::{
    DeliveryAttempt, FailureAction, postpone, record_failure,
};
use yunling_store::{DatabaseTransaction, StoreError, Urgency, WritePriority};

use super::acknowledged::AcknowledgedWrite;
use super::endpoint_status;
use super::schedule::NextStep;

/// Delays between writes after transient database errors.
const RETRY_DELAYS: [Duration; 6] = [
    Duration::from_millis(100),
    Duration::from_millis(300),
    Duration::from_secs(1),
    Duration::from_secs(2),
    Duration::from_secs(3),
    Duration::from_secs(3),
];

/// An attempt and the delivery's next step.
#[derive(Debug, Clone)]
pub(crate) struct AttemptRecord {
    /// The delivery as it was claimed.
    pub(crate) delivery: Delivery,
    /// The delivery's version after the claim.
    pub(crate) version: i64,
    pub(crate) attempt: DeliveryAttempt,
    pub(crate) next: NextStep,
    pub(crate) ended_at: Micros,
}

/// Stores the record, retrying transient database errors for a while. Returns the time of the next
/// attempt, if any.
///
/// # Errors
/// The record was not stored. The claim expires and the callback is sent again.
pub(crate) async fn write(app: &App, record: &AttemptRecord) -> Result<Option<Micros>, StoreError> {
    let mut delays = RETRY_DELAYS.iter();
    loop {
        match (write_once(app, record).await, delays.next()) {
            (Err(error), Some(wait)) if error.is_transient() => {
                tracing::warn!(%error, "failed to store a callback attempt; retrying");
                tokio::time::sleep(*wait).await;
            }
            (written, _) => return written.map(|()| next_attempt_at(record)),
        }
    }
}

fn next_attempt_at(record: &AttemptRecord) -> Option<Micros> {
    match record.next {
        NextStep::Retry(wait_ms) | NextStep::Postpone(wait_ms) => {
            Some(record.ended_at.plus_ms(wait_ms))
        }
        NextStep::Delivered | NextStep::GiveUp | NextStep::Disable => None,
    }
}

async fn write_once(app: &App, record: &AttemptRecord) -> Result<(), StoreError> {
    let writer = app.store().writer();
    let action = match record.next {
        NextStep::Delivered => {
            return writer
                .merge(WritePriority::Normal, Urgency::NextTick, AcknowledgedWrite::new(record))
                .await;
        }
        NextStep::Retry(wait_ms) | NextStep::Postpone(wait_ms) => {
            FailureAction::Retry(record.ended_at.plus_ms(wait_ms))
        }
        NextStep::GiveUp => FailureAction::GiveUp,
        NextStep::Disable => FailureAction::Disable,
    };
    let record = record.clone();
    writer
        .write_with_backpressure(WritePriority::Normal, move |tx| {
            Box::pin(async move { apply(tx, &record, action).await })
        })
        .await
}

async fn apply(
    tx: &DatabaseTransaction,
    record: &AttemptRecord,
    action: FailureAction,
) -> Result<(), StoreError> {
    let delivery = &record.delivery;
    let id = &delivery.event.id;
    if let (NextStep::Postpone(_), FailureAction::Retry(next_at)) = (record.next, action) {
        return postpone(tx, id, record.version, next_at).await.map(drop);
    }
    // If the delivery changed meanwhile (resent, disabled or claimed by another node), the attempt
    // is still stored and the change stands.
    record_failure(tx, id, record.version, &record.attempt, action).await?;
    if record.next == NextStep::Disable {
        let reason = "the receiver returned 410 Gone";
        endpoint_status::disable_url(tx, delivery, reason, record.ended_at).await?;
    }
    Ok(())
}
