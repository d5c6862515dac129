//! Pausing, resuming and cancelling a batch.

use sea_orm::ConnectionTrait;
use yunling_domain::batch::CANCELLED_RULE;
use yunling_domain::{AccountId, Micros, RequestId};

use super::BatchState;
use super::feed::NEVER;
use crate::db::backend;
use crate::requests::RequestState;
use crate::transition::{RunState, change};
use crate::{StoreError, transition};

/// The result of a change to a batch.
pub type BatchTransition = transition::Transition<BatchState>;

impl RunState for BatchState {
    const TABLE: &'static str = "batch";

    fn name(self) -> &'static str {
        self.as_str()
    }

    fn parse_visible(name: &str) -> Result<Option<Self>, StoreError> {
        Ok(Some(Self::parse(name)?).filter(|state| *state != Self::Loading))
    }
}

/// Updates the batch's unclaimed attempts.
async fn update_queued(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    set: &str,
    values: Vec<sea_orm::Value>,
) -> Result<(), StoreError> {
    let sql = format!("UPDATE attempt SET {set} WHERE request_id = ? AND state = 0");
    let mut params = values;
    params.push(id.as_str().into());
    tx.execute_raw(backend::statement(tx.get_database_backend(), &sql, params)).await?;
    Ok(())
}

/// Pauses a batch and defers its queued attempts. Returns `None` if there is no such batch.
pub async fn pause(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
) -> Result<Option<BatchTransition>, StoreError> {
    let changed = change(tx, account, id, &[BatchState::Running], BatchState::Paused).await?;
    if changed == Some(BatchTransition::Applied) {
        update_queued(tx, id, "due_at = ?", vec![NEVER.0.into()]).await?;
    }
    Ok(changed)
}

/// Resumes a paused batch. Returns `None` if there is no such batch.
pub async fn resume(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    now: Micros,
) -> Result<Option<BatchTransition>, StoreError> {
    let changed = change(tx, account, id, &[BatchState::Paused], BatchState::Running).await?;
    if changed == Some(BatchTransition::Applied) {
        update_queued(tx, id, "due_at = ?", vec![now.0.into()]).await?;
    }
    Ok(changed)
}

/// Cancels a batch. Calls in progress continue, and every other number gets a result without a
/// call. Returns `None` if there is no such batch.
pub async fn cancel(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    now: Micros,
) -> Result<Option<BatchTransition>, StoreError> {
    let from = [BatchState::Running, BatchState::Paused];
    let changed = change(tx, account, id, &from, BatchState::Cancelled).await?;
    if changed == Some(BatchTransition::Applied) {
        // Expire the attempts, so that the dispatcher writes their results.
        let values = vec![now.0.into(), CANCELLED_RULE.into()];
        update_queued(tx, id, "deadline_at = ?, rule = ?", values).await?;
        crate::requests::set_state(tx, account, id, RequestState::Cancelled).await?;
    }
    Ok(changed)
}
