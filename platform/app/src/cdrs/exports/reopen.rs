use super::QUEUE;
use yunling_domain::Micros;
use yunling_store::exports::platform_side;
use yunling_store::jobs::JobInfo;
use yunling_store::{ConnectionTrait, StoreError};

/// Makes an export due again when an operator retries it. Ignores other kinds of work.
pub(crate) async fn reopen(
    tx: &impl ConnectionTrait,
    work: &JobInfo,
    now: Micros,
) -> Result<(), StoreError> {
    if work.queue == QUEUE && !work.subject.is_empty() {
        platform_side::reopen(tx, &work.subject, now).await?;
    }
    Ok(())
}
