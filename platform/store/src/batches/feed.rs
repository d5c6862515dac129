//! Feeds a batch: moves its numbers into the dial queue, as attempts.

use sea_orm::{ConnectionTrait, DbBackend, EntityTrait, FromQueryResult, IdenStatic, Iterable};
use yunling_domain::{AccountId, Micros, NodeNumber};

use super::{Batch, BatchNumber};
use crate::StoreError;
use crate::attempts::cross_tenant::release;
use crate::db::backend;
use crate::db::backend::with_read_timeout;
use crate::entity::batches::batch::{Column, Model};
use crate::entity::batches::batch_number;

/// The due time of a paused batch's attempts: never.
pub const NEVER: Micros = Micros(i64::MAX);

/// A batch that is not finished.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LiveBatch {
    pub batch: Batch,
    /// The number of unclaimed attempts.
    pub queued: u32,
}

/// Returns the loaded, unfinished batches of one account or of all, oldest first.
pub async fn list_live(
    connection: &impl ConnectionTrait,
    account: Option<&AccountId>,
) -> Result<Vec<LiveBatch>, StoreError> {
    let columns: Vec<_> =
        Column::iter().map(|column| format!("batch.\"{}\"", column.as_str())).collect();
    // `|| ''` makes the query use the partial index of unfinished batches.
    let (attempt_filter, batch_filter) = match account {
        Some(_) => ("AND account = ?", "AND account || '' = ?"),
        None => ("", ""),
    };
    let sql = format!(
        "SELECT {}, COALESCE(waiting.attempts, 0) AS queued FROM batch LEFT JOIN (\
         SELECT request_id, COUNT(*) AS attempts FROM attempt \
         WHERE state = 0 AND lane = 2 {attempt_filter} GROUP BY request_id) AS waiting \
         ON waiting.request_id = batch.request_id \
         WHERE finished_at IS NULL AND state <> 'loading' {batch_filter} \
         ORDER BY created_at, batch.request_id",
        columns.join(", ")
    );
    let values: Vec<sea_orm::Value> =
        account.map_or_else(Vec::new, |account| vec![account.as_str().into(); 2]);
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    let rows = with_read_timeout(async { Ok(connection.query_all_raw(statement).await?) }).await?;
    rows.iter()
        .map(|row| {
            let queued = u32::try_from(row.try_get::<i64>("", "queued")?).unwrap_or(u32::MAX);
            Ok(LiveBatch { batch: Model::from_query_result(row, "")?.try_into()?, queued })
        })
        .collect()
}

/// Removes and returns up to `limit` of a batch's next numbers, in order. The caller turns them
/// into attempts in the same transaction. Returns nothing if the batch has since been paused.
pub async fn take_numbers(
    tx: &impl ConnectionTrait,
    batch: &Batch,
    limit: u32,
) -> Result<Vec<BatchNumber>, StoreError> {
    let id = batch.request_id.as_str();
    // Concurrent nodes skip each other's locked rows. SQLite has only one writer.
    let next = backend::in_unlocked_rows(
        tx.get_database_backend(),
        "n",
        "SELECT n FROM batch_number WHERE request_id = ? ORDER BY n LIMIT ?",
    );
    let sql = format!(
        "DELETE FROM batch_number WHERE request_id = ? AND {next} \
         AND EXISTS (SELECT 1 FROM batch WHERE request_id = ? AND state = ?) RETURNING *"
    );
    let values =
        vec![id.into(), id.into(), i64::from(limit).into(), id.into(), batch.state.as_str().into()];
    let statement = backend::statement(tx.get_database_backend(), &sql, values);
    let mut rows = batch_number::Entity::find().from_raw_sql(statement).all(tx).await?;
    // RETURNING does not guarantee an order.
    rows.sort_by_key(|row| row.n);
    if !rows.is_empty() {
        let taken = i32::try_from(rows.len()).unwrap_or(i32::MAX);
        let sql = "UPDATE batch SET unqueued = unqueued - ? WHERE request_id = ?";
        let values = vec![taken.into(), id.into()];
        tx.execute_raw(backend::statement(tx.get_database_backend(), sql, values)).await?;
    }
    Ok(rows
        .into_iter()
        .map(|row| BatchNumber {
            n: row.n.unsigned_abs(),
            to_number: row.to_number,
            to_as_entered: row.to_shown,
        })
        .collect())
}

/// Requeues rows that `node` has claimed from batches that it believes are paused. A row is
/// deferred if its batch is still paused, and is due at `due_at` if the batch has been resumed.
pub async fn requeue_paused(
    tx: &impl ConnectionTrait,
    node: NodeNumber,
    ids: &[i64],
    due_at: Micros,
) -> Result<(), StoreError> {
    if ids.is_empty() {
        return Ok(());
    }
    // The lock makes a concurrent resume wait for this transaction, and then find the rows queued.
    // SQLite has only one writer.
    let lock = match tx.get_database_backend() {
        DbBackend::Postgres => " FOR SHARE",
        _ => "",
    };
    let placeholders = vec!["?"; ids.len()].join(", ");
    let id_values = || ids.iter().map(|id| (*id).into()).collect::<Vec<sea_orm::Value>>();
    let sql = format!(
        "SELECT request_id FROM batch WHERE state = 'paused' AND request_id IN (\
         SELECT request_id FROM attempt WHERE id IN ({placeholders})){lock}"
    );
    let statement = backend::statement(tx.get_database_backend(), &sql, id_values());
    let paused = PausedRow::find_by_statement(statement).all(tx).await?;
    release(tx, node, ids, due_at).await?;
    for PausedRow { request_id } in paused {
        let sql = format!(
            "UPDATE attempt SET due_at = ? WHERE request_id = ? AND state = 0 AND id IN ({placeholders})"
        );
        let mut values = vec![NEVER.0.into(), request_id.into()];
        values.extend(id_values());
        tx.execute_raw(backend::statement(tx.get_database_backend(), &sql, values)).await?;
    }
    Ok(())
}

#[derive(FromQueryResult)]
struct PausedRow {
    request_id: String,
}

/// Returns the numbers that [`take_numbers`] would return now, without removing them.
pub async fn upcoming(
    connection: &impl ConnectionTrait,
    batch: &Batch,
    limit: u32,
) -> Result<Vec<String>, StoreError> {
    let sql = "SELECT to_number FROM batch_number WHERE request_id = ? ORDER BY n LIMIT ?";
    backend::query(connection, sql, backend::values![batch.request_id.as_str(), i64::from(limit)])
        .await
}
