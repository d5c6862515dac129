use super::QUEUE;
use yunling_domain::Micros;
use yunling_store::exports::platform_side;
use yunling_store::jobs::Work;
use yunling_store::{ConnectionTrait, StoreError};

/// Makes an export due that an operator wants tried again; other work is none of its business.
pub(crate) async fn reopen(
    tx: &impl ConnectionTrait,
    work: &Work,
    now: Micros,
) -> Result<(), StoreError> {
    if work.queue == QUEUE && !work.subject.is_empty() {
        platform_side::reopen(tx, &work.subject, now).await?;
    }
    Ok(())
}
