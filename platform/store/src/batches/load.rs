//! Loads a batch: first its row, then its numbers in chunks, and finally one update that makes it
//! visible. A load interrupted by a crash is dropped at the next start.

use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, FromQueryResult, QueryFilter, QuerySelect,
};
use yunling_domain::{AccountId, ApplicationId, Micros, NodeNumber, RequestId};

use super::{BatchState, node_text};
use crate::StoreError;
use crate::db::backend;
use crate::entity::batches::batch::{ActiveModel, Column, Entity};
use crate::entity::batches::batch_number;
use crate::entity::requests::request;
use crate::requests::RequestState;

/// A batch to load. Its request is stored in the same transaction.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewBatch {
    /// The `requestid` of the public API.
    pub request_id: RequestId,
    pub account: AccountId,
    pub application: ApplicationId,
    /// The node that loads the batch.
    pub node: NodeNumber,
    /// The caller ID; `None` to choose it when dialling.
    pub from_number: Option<String>,
    /// The pool that chooses a caller ID for each number.
    pub from_pool: Option<String>,
    /// The count of distinct numbers.
    pub total: u32,
    /// The count of entries dropped as repeats.
    pub duplicates: u32,
    pub created_at: Micros,
}

/// One number of a batch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BatchNumber {
    /// The position in the request, from 0.
    pub n: u32,
    /// The callee, in the form of [`NewAttempt::to_number`](crate::attempts::NewAttempt); empty for
    /// an invalid entry.
    pub to_number: String,
    /// The callee as callbacks echo it.
    pub to_as_entered: String,
}

/// Inserts a batch in the state [`BatchState::Loading`].
///
/// # Errors
/// [`StoreError::Conflict`] if the ID exists.
pub async fn begin(tx: &impl ConnectionTrait, new: &NewBatch) -> Result<(), StoreError> {
    let row = ActiveModel {
        request_id: Set(new.request_id.to_string()),
        account: Set(new.account.to_string()),
        application: Set(new.application.to_string()),
        state: Set(BatchState::Loading.as_str().to_owned()),
        pause_reason: Set(None),
        unpaid_numbers: Set(None),
        node: Set(node_text(new.node)),
        from_number: Set(new.from_number.clone()),
        from_pool: Set(new.from_pool.clone()),
        total: Set(saturating_i32(new.total)),
        duplicates: Set(saturating_i32(new.duplicates)),
        unqueued: Set(saturating_i32(new.total)),
        answered: Set(0),
        unanswered: Set(0),
        failed: Set(0),
        refused: Set(0),
        invalid: Set(0),
        cancelled: Set(0),
        created_at: Set(new.created_at.0),
        finished_at: Set(None),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    Ok(())
}

fn saturating_i32(value: u32) -> i32 {
    i32::try_from(value).unwrap_or(i32::MAX)
}

/// Adds up to [`BULK_ROWS`](crate::BULK_ROWS) numbers.
pub async fn add(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    numbers: &[BatchNumber],
) -> Result<(), StoreError> {
    let rows = numbers.iter().map(|number| batch_number::ActiveModel {
        request_id: Set(id.to_string()),
        n: Set(saturating_i32(number.n)),
        to_number: Set(number.to_number.clone()),
        to_shown: Set(number.to_as_entered.clone()),
    });
    batch_number::Entity::insert_many(rows).exec_without_returning(tx).await?;
    Ok(())
}

/// Completes the load, making the batch visible and running.
///
/// # Errors
/// [`StoreError::NotFound`] if the account has no such loading batch.
pub async fn make_ready(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
) -> Result<(), StoreError> {
    let changed = Entity::update_many()
        .col_expr(Column::State, Expr::value(BatchState::Running.as_str()))
        .filter(Column::RequestId.eq(id.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::State.eq(BatchState::Loading.as_str()))
        .exec(tx)
        .await?;
    if changed.rows_affected == 0 {
        return Err(StoreError::NotFound("batch"));
    }
    crate::requests::set_state(tx, account, id, RequestState::Accepted).await
}

/// Deletes up to `limit` numbers of a batch whose load never completed. Returns the number deleted.
pub async fn drop_numbers(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    limit: u32,
) -> Result<u64, StoreError> {
    let sql = "DELETE FROM batch_number WHERE request_id = ? AND n IN (\
               SELECT n FROM batch_number WHERE request_id = ? LIMIT ?) \
               AND EXISTS (SELECT 1 FROM batch WHERE request_id = ? AND account = ? \
               AND state = 'loading')";
    let values = vec![
        id.as_str().into(),
        id.as_str().into(),
        i64::from(limit).into(),
        id.as_str().into(),
        account.as_str().into(),
    ];
    let statement = backend::statement(tx.get_database_backend(), sql, values);
    Ok(tx.execute_raw(statement).await?.rows_affected())
}

/// Deletes a batch whose load never completed, and its request. Call this after its numbers are
/// gone.
pub async fn drop_unfinished_load(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
) -> Result<(), StoreError> {
    let dropped = Entity::delete_many()
        .filter(Column::RequestId.eq(id.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::State.eq(BatchState::Loading.as_str()))
        .exec(tx)
        .await?;
    if dropped.rows_affected > 0 {
        request::Entity::delete_many()
            .filter(request::Column::Id.eq(id.as_str()))
            .filter(request::Column::Account.eq(account.as_str()))
            .exec(tx)
            .await?;
    }
    Ok(())
}

/// Returns the batches that a node was loading when it died. Call this at startup, before the node
/// loads any others.
pub async fn loading_on_node(
    connection: &impl ConnectionTrait,
    node: NodeNumber,
) -> Result<Vec<(AccountId, RequestId)>, StoreError> {
    let rows = Entity::find()
        .select_only()
        .column(Column::Account)
        .column(Column::RequestId)
        .filter(Expr::cust("finished_at IS NULL"))
        .filter(Column::State.eq(BatchState::Loading.as_str()))
        .filter(Column::Node.eq(node_text(node)))
        .into_tuple::<(String, String)>()
        .all(connection)
        .await?;
    let ids = |(account, id)| (AccountId::new(account), RequestId::new(id));
    Ok(rows.into_iter().map(ids).collect())
}

#[derive(FromQueryResult)]
struct LoadingRow {
    account: String,
    request_id: String,
}

/// Returns the batches that began loading before `before` on nodes that now have no lease. `before`
/// must be older than any real load, so that a brief database outage does not match one.
pub async fn loading_on_dead_nodes(
    connection: &impl ConnectionTrait,
    before: Micros,
    now: Micros,
) -> Result<Vec<(AccountId, RequestId)>, StoreError> {
    // Must match the partial index's condition exactly.
    let sql = "SELECT account, request_id FROM batch WHERE finished_at IS NULL \
               AND state = 'loading' AND created_at < ? AND NOT EXISTS (SELECT 1 FROM node_lease \
               WHERE node_lease.node = batch.node AND node_lease.until > ?)";
    let values = vec![before.0.into(), now.0.into()];
    let statement = backend::statement(connection.get_database_backend(), sql, values);
    let rows = LoadingRow::find_by_statement(statement).all(connection).await?;
    let ids = |row: LoadingRow| (AccountId::new(row.account), RequestId::new(row.request_id));
    Ok(rows.into_iter().map(ids).collect())
}
