//! From a batch's numbers to attempts.

use sea_orm::QueryTrait;
use sea_orm::{
    ColumnTrait, ConnectionTrait, DbBackend, EntityTrait, FromQueryResult, QueryFilter, QueryOrder,
    sea_query::Expr,
};
use yunling_domain::{AccountId, Micros, NodeNumber, RequestId};

use super::{Batch, BatchNumber, BatchState};
use crate::{
    StoreError,
    attempts::platform_side::release,
    backend::{self, in_time},
    entity::{
        batch::{Column, Entity},
        batch_number,
    },
};

/// When the attempts of a paused batch are due: never.
pub const PARKED: Micros = Micros(i64::MAX);

/// A batch that is not finished.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LiveBatch {
    /// The batch.
    pub batch: Batch,
    /// Its attempts that no dispatcher has taken yet.
    pub queued: u32,
}

/// Every batch that was answered and is not finished, oldest first.
/// Without `account`, covers all accounts.
///
/// # Errors
/// Those of a read.
pub async fn live(
    connection: &impl ConnectionTrait,
    account: Option<&AccountId>,
) -> Result<Vec<LiveBatch>, StoreError> {
    let find = Entity::find()
        .apply_if(account, |find, account| {
            find.filter(crate::compare::besides(Column::Account, account.as_str()))
        })
        // The condition of the partial index, word for word.
        .filter(Expr::cust("finished_at IS NULL"))
        .filter(Column::State.ne(BatchState::Loading.as_str()))
        .order_by_asc(Column::CreatedAt)
        .order_by_asc(Column::RequestId);
    let rows = in_time(async { Ok(find.all(connection).await?) }).await?;
    if rows.is_empty() {
        return Ok(Vec::new());
    }
    let queued = crate::campaigns::platform_side::queued(connection, account).await?;
    rows.into_iter()
        .map(|row| {
            let queued = queued.get(&RequestId::new(row.request_id.as_str())).copied().unwrap_or(0);
            Ok(LiveBatch { batch: Batch::try_from(row)?, queued })
        })
        .collect()
}

/// Takes the next numbers of a batch out, in their order, at most `limit`: in the same transaction
/// they become attempts. A batch that was paused in the meantime gives none.
///
/// # Errors
/// Those of a write.
pub async fn take(
    tx: &impl ConnectionTrait,
    batch: &Batch,
    limit: u32,
) -> Result<Vec<BatchNumber>, StoreError> {
    let id = batch.request_id.as_str();
    // Nodes that feed at the same time pass by each other's rows; SQLite has one writer.
    let next = backend::among(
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
    // RETURNING has no order of its own.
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
            to_shown: row.to_shown,
        })
        .collect())
}

/// Puts rows that `node` has claimed, of batches that are believed to be paused, back into the queue:
/// parked where the batch is paused indeed, else due at `due_at`, because it was resumed in the meantime.
///
/// # Errors
/// Those of a write.
pub async fn park(
    tx: &impl ConnectionTrait,
    node: NodeNumber,
    ids: &[i64],
    due_at: Micros,
) -> Result<(), StoreError> {
    if ids.is_empty() {
        return Ok(());
    }
    // A node that resumes such a batch at this moment waits for the end of this transaction, and
    // then finds the rows in the queue; SQLite has one writer.
    let lock = match tx.get_database_backend() {
        DbBackend::Postgres => " FOR SHARE",
        _ => "",
    };
    let marks = vec!["?"; ids.len()].join(", ");
    let of_ids = || ids.iter().map(|id| (*id).into()).collect::<Vec<sea_orm::Value>>();
    let sql = format!(
        "SELECT request_id FROM batch WHERE state = 'paused' AND request_id IN (\
         SELECT request_id FROM attempt WHERE id IN ({marks})){lock}"
    );
    let statement = backend::statement(tx.get_database_backend(), &sql, of_ids());
    let paused = Paused::find_by_statement(statement).all(tx).await?;
    release(tx, node, ids, due_at).await?;
    for Paused { request_id } in paused {
        let sql = format!(
            "UPDATE attempt SET due_at = ? WHERE request_id = ? AND state = 0 AND id IN ({marks})"
        );
        let mut values = vec![PARKED.0.into(), request_id.into()];
        values.extend(of_ids());
        tx.execute_raw(backend::statement(tx.get_database_backend(), &sql, values)).await?;
    }
    Ok(())
}

#[derive(FromQueryResult)]
struct Paused {
    request_id: String,
}

/// The stored numbers that [`take`] would return now.
///
/// # Errors
/// Those of a read.
pub async fn upcoming(
    connection: &impl ConnectionTrait,
    batch: &Batch,
    limit: u32,
) -> Result<Vec<String>, StoreError> {
    let sql = "SELECT to_number FROM batch_number WHERE request_id = ? ORDER BY n LIMIT ?";
    backend::query(connection, sql, backend::values![batch.request_id.as_str(), i64::from(limit)])
        .await
}
