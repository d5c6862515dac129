use yunling_domain::Micros;
use yunling_store::cdrs::exports::platform_side;
use yunling_store::jobs::JobInfo;
use yunling_store::{ConnectionTrait, StoreError};

use super::QUEUE;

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
