//! What an attempt came to, written in one transaction: the attempt, what follows for the delivery,
//! and what follows for its endpoint.

use std::time::Duration;

use yunling_app::App;
use yunling_domain::Micros;
use yunling_store::deliveries::Delivery;
use yunling_store::deliveries::platform_side::{After, DeliveryAttempt, postpone, record_failure};
use yunling_store::{DatabaseTransaction, Lane, StoreError, Urgency};

use super::acknowledged::Fact;
use super::alarm;
use super::schedule::Next;

/// Waits between tries to write, while the database does not take it.
const PATIENCE: [Duration; 6] = [
    Duration::from_millis(100),
    Duration::from_millis(300),
    Duration::from_secs(1),
    Duration::from_secs(2),
    Duration::from_secs(3),
    Duration::from_secs(3),
];

/// An attempt and what follows from it.
#[derive(Debug, Clone)]
pub(crate) struct Record {
    /// The delivery as it was claimed.
    pub(crate) delivery: Delivery,
    /// The version that the claim gave it.
    pub(crate) version: i64,
    pub(crate) attempt: DeliveryAttempt,
    pub(crate) next: Next,
    /// When the attempt was over.
    pub(crate) ended_at: Micros,
}

/// Writes it, again and again for a while where the database does not take it. Gives when the
/// delivery is due again, if it is.
///
/// # Errors
/// It was not written: the claim runs out and the callback is sent again.
pub(crate) async fn write(app: &App, record: &Record) -> Result<Option<Micros>, StoreError> {
    let mut patience = PATIENCE.iter();
    loop {
        match (write_once(app, record).await, patience.next()) {
            (Err(error), Some(wait)) if error.is_transient() => {
                tracing::warn!(%error, "some callback attempts were not stored yet");
                tokio::time::sleep(*wait).await;
            }
            (written, _) => return written.map(|()| due_again(record)),
        }
    }
}

fn due_again(record: &Record) -> Option<Micros> {
    match record.next {
        Next::After(wait_ms) | Next::Postpone(wait_ms) => Some(record.ended_at.plus_ms(wait_ms)),
        Next::Delivered | Next::GiveUp | Next::Disable => None,
    }
}

async fn write_once(app: &App, record: &Record) -> Result<(), StoreError> {
    let writer = app.store().writer();
    let after = match record.next {
        Next::Delivered => {
            return writer.merge(Lane::Record, Urgency::NextTick, Fact::of(record)).await;
        }
        Next::After(wait_ms) | Next::Postpone(wait_ms) => {
            After::Retry(record.ended_at.plus_ms(wait_ms))
        }
        Next::GiveUp => After::GivenUp,
        Next::Disable => After::HeldBack,
    };
    let record = record.clone();
    writer
        .write_patiently(Lane::Record, move |tx| {
            Box::pin(async move { apply(tx, &record, after).await })
        })
        .await
}

async fn apply(tx: &DatabaseTransaction, record: &Record, after: After) -> Result<(), StoreError> {
    let delivery = &record.delivery;
    let id = &delivery.caused.id;
    if let (Next::Postpone(_), After::Retry(next_at)) = (record.next, after) {
        return postpone(tx, id, record.version, next_at).await.map(drop);
    }
    // Where the delivery was changed meanwhile (re-sent, held back, claimed by another node), the
    // attempt is kept all the same and the change stands.
    record_failure(tx, id, record.version, &record.attempt, after).await?;
    if record.next == Next::Disable {
        let reason = "the receiver returned 410 Gone";
        alarm::disable_address(tx, delivery, reason, record.ended_at).await?;
    }
    Ok(())
}
