//! Proves a PostgreSQL commit whose response was lost, by a row that the transaction wrote.
//!
//! A transaction ID is no proof: a promoted standby reuses the IDs that it never replicated.

use sea_orm::sea_query::{Expr, LockBehavior, LockType};
use sea_orm::{
    ColumnTrait, ConnectionTrait, DatabaseConnection, DatabaseTransaction, DbBackend, EntityTrait,
    QueryFilter, QuerySelect, QueryTrait,
};

use crate::StoreError;
use crate::db::backend;
use crate::db::backend::values;
use crate::entity::commit_receipt::{Column, Entity};

/// The server's time in microseconds.
const NOW_SQL: &str = "(extract(epoch FROM now()) * 1000000)::bigint";
/// Receipts are needed for a minute. Older ones were left by failures and stopped processes.
const RETENTION_US: i64 = 3_600_000_000;

/// The random key of a transaction's row in `commit_receipt`.
#[derive(Debug, Clone)]
pub(super) struct Receipt(String);

impl Receipt {
    /// Writes the receipt of a transaction that is about to commit, and deletes the writer's
    /// previous one. Returns `None` on SQLite, where a commit always gets its response.
    ///
    /// Fails if the transaction is already aborted, which COMMIT would not report.
    pub(super) async fn write(
        tx: &DatabaseTransaction,
        previous: Option<&Self>,
    ) -> Result<Option<Self>, StoreError> {
        if tx.get_database_backend() != DbBackend::Postgres {
            return Ok(None);
        }
        // Use a new key each time: repeatedly updating one row gets slow during a long backup.
        let sql = format!(
            "WITH previous AS (DELETE FROM commit_receipt WHERE token = ?) \
             INSERT INTO commit_receipt (token, committed, written_at) \
             VALUES (gen_random_uuid()::text, 1, {NOW_SQL}) RETURNING token"
        );
        let previous = previous.map_or("", |receipt| &receipt.0);
        let token = backend::query(tx, &sql, values![previous]).await?.pop();
        token.map(|token| Some(Self(token))).ok_or(StoreError::NotFound("receipt"))
    }

    /// Whether the transaction was committed.
    ///
    /// The check is a write to the same key. It therefore waits for a transaction that is still
    /// open, and returns only once a synchronous standby has the commit that it found.
    pub(super) async fn is_committed(
        &self,
        connection: &DatabaseConnection,
    ) -> Result<bool, StoreError> {
        let sql = format!(
            "INSERT INTO commit_receipt (token, committed, written_at) VALUES (?, 0, {NOW_SQL}) \
             ON CONFLICT (token) DO UPDATE SET written_at = excluded.written_at \
             RETURNING committed = 1"
        );
        let committed: Vec<bool> =
            backend::query(connection, &sql, values![self.0.as_str()]).await?;
        Ok(committed == [true])
    }
}

/// Deletes the receipts that no writer needs any more. Only for PostgreSQL.
pub(crate) async fn purge(connection: &DatabaseConnection) -> Result<(), StoreError> {
    let expired = Entity::find()
        .select_only()
        .column(Column::Token)
        .filter(Expr::cust(format!("written_at < {NOW_SQL} - {RETENTION_US}")))
        .lock_with_behavior(LockType::Update, LockBehavior::SkipLocked)
        .into_query();
    Entity::delete_many().filter(Column::Token.in_subquery(expired)).exec(connection).await?;
    Ok(())
}
