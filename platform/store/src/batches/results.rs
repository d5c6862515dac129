//! Counts a batch's results. The transaction that ends a call appends a row, so calls never contend
//! for a counter. The rows are rolled up into the batch a minute later.

use sea_orm::{ActiveValue, ConnectionTrait, FromQueryResult};
use yunling_domain::batch::BatchOutcome;
use yunling_domain::{Micros, RequestId};

use super::BatchState;
use crate::StoreError;
use crate::db::backend;
use crate::db::backend::with_read_timeout;
use crate::entity::batches::batch_result::ActiveModel;

/// Records the outcome for one number.
pub async fn record_result(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    at: Micros,
    outcome: BatchOutcome,
) -> Result<(), StoreError> {
    record_results(tx, &[(id, at, outcome)]).await
}

/// [`record_result`] for many numbers.
pub async fn record_results(
    tx: &impl ConnectionTrait,
    results: &[(&RequestId, Micros, BatchOutcome)],
) -> Result<(), StoreError> {
    let mut rows = Vec::new();
    for (id, at, outcome) in results {
        rows.push(ActiveModel {
            id: ActiveValue::NotSet,
            request_id: ActiveValue::Set(id.to_string()),
            at: ActiveValue::Set(at.0),
            outcome: ActiveValue::Set(*outcome as i16),
        });
    }
    backend::insert_all(tx, rows).await
}

#[derive(FromQueryResult)]
struct ResultRow {
    outcome: i16,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RollUpStatus {
    /// Whether there are results older than the query's `before`.
    pub has_older: bool,
    /// Whether every number has a result.
    pub is_complete: bool,
}

#[derive(FromQueryResult)]
struct StatusRow {
    older: i64,
    remaining: i64,
}

/// Checks whether a batch has results to roll up, or can be finished.
pub async fn roll_up_status(
    connection: &impl ConnectionTrait,
    id: &RequestId,
    before: Micros,
) -> Result<RollUpStatus, StoreError> {
    let sql = "SELECT CASE WHEN EXISTS (SELECT 1 FROM batch_result \
               WHERE request_id = ? AND at < ?) THEN 1 ELSE 0 END + CAST(0 AS BIGINT) AS older, \
               total - answered - unanswered - failed - refused - invalid - cancelled - \
               (SELECT COUNT(*) FROM batch_result WHERE request_id = ?) AS remaining \
               FROM batch WHERE request_id = ?";
    let id = id.as_str();
    let values = vec![id.into(), before.0.into(), id.into(), id.into()];
    let statement = backend::statement(connection.get_database_backend(), sql, values);
    let found = StatusRow::find_by_statement(statement);
    let found = with_read_timeout(async { Ok(found.one(connection).await?) }).await?;
    Ok(found.map_or(RollUpStatus { has_older: false, is_complete: false }, |found| RollUpStatus {
        has_older: found.older != 0,
        is_complete: found.remaining <= 0,
    }))
}

/// Moves up to `limit` results older than `before` into the batch's counters. Returns the number
/// moved.
pub async fn roll_up(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    before: Micros,
    limit: u32,
) -> Result<u64, StoreError> {
    // Concurrent nodes take disjoint rows.
    let picked = backend::in_unlocked_rows(
        tx.get_database_backend(),
        "id",
        "SELECT id FROM batch_result WHERE request_id = ? AND at < ? LIMIT ?",
    );
    let sql = format!("DELETE FROM batch_result WHERE {picked} RETURNING outcome");
    let values = vec![id.as_str().into(), before.0.into(), i64::from(limit).into()];
    let statement = backend::statement(tx.get_database_backend(), &sql, values);
    let results = ResultRow::find_by_statement(statement).all(tx).await?;
    if results.is_empty() {
        return Ok(0);
    }
    let counts = BatchOutcome::ALL.map(|outcome| {
        let count = results.iter().filter(|row| row.outcome == outcome as i16).count();
        i32::try_from(count).unwrap_or(i32::MAX)
    });
    let sql = "UPDATE batch SET answered = answered + ?, unanswered = unanswered + ?, \
               failed = failed + ?, refused = refused + ?, invalid = invalid + ?, \
               cancelled = cancelled + ? WHERE request_id = ?";
    let mut values: Vec<sea_orm::Value> = counts.into_iter().map(Into::into).collect();
    values.push(id.as_str().into());
    tx.execute_raw(backend::statement(tx.get_database_backend(), sql, values)).await?;
    Ok(results.len() as u64)
}

/// Finishes a batch if every number's result has been rolled up. Returns whether it did.
pub async fn finish(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    now: Micros,
) -> Result<bool, StoreError> {
    let sql = "UPDATE batch SET finished_at = ?, \
               state = CASE WHEN state = ? THEN state ELSE ? END \
               WHERE request_id = ? AND finished_at IS NULL AND unqueued = 0 AND \
               answered + unanswered + failed + refused + invalid + cancelled >= total";
    let values = vec![
        now.0.into(),
        BatchState::Cancelled.as_str().into(),
        BatchState::Finished.as_str().into(),
        id.as_str().into(),
    ];
    let statement = backend::statement(tx.get_database_backend(), sql, values);
    if tx.execute_raw(statement).await?.rows_affected() == 0 {
        return Ok(false);
    }
    let sql = "UPDATE request SET state = 'finished' WHERE id = ? AND state = 'accepted'";
    tx.execute_raw(backend::statement(tx.get_database_backend(), sql, vec![id.as_str().into()]))
        .await?;
    Ok(true)
}
