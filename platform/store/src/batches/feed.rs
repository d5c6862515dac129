//! Feeds a batch: moves its numbers into the dial queue, as attempts.

use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, ConnectionTrait, DbBackend, EntityTrait, FromQueryResult, QueryFilter, QueryOrder,
    QueryTrait,
};
use yunling_domain::{AccountId, Micros, NodeNumber, RequestId};

use super::{Batch, BatchNumber, BatchState};
use crate::StoreError;
use crate::attempts::cross_tenant::release;
use crate::db::backend;
use crate::db::backend::with_read_timeout;
use crate::entity::batches::batch::{Column, Entity};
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
    let find = Entity::find()
        .apply_if(account, |find, account| {
            find.filter(crate::db::compare::eq_unindexed(Column::Account, account.as_str()))
        })
        // Must match the partial index's condition exactly.
        .filter(Expr::cust("finished_at IS NULL"))
        .filter(Column::State.ne(BatchState::Loading.as_str()))
        .order_by_asc(Column::CreatedAt)
        .order_by_asc(Column::RequestId);
    let rows = with_read_timeout(async { Ok(find.all(connection).await?) }).await?;
    if rows.is_empty() {
        return Ok(Vec::new());
    }
    let queued = crate::campaigns::cross_tenant::queued_counts(connection, account).await?;
    rows.into_iter()
        .map(|row| {
            let queued = queued.get(&RequestId::new(row.request_id.as_str())).copied().unwrap_or(0);
            Ok(LiveBatch { batch: Batch::try_from(row)?, queued })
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
