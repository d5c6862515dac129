//! Proves a PostgreSQL commit whose response was lost, by a row that the transaction wrote.
//!
//! A transaction ID is no proof: a promoted standby reuses the IDs that it never replicated.

use sea_orm::sea_query::{Expr, LockBehavior, LockType};
use sea_orm::{
    ColumnTrait, ConnectionTrait, DatabaseConnection, DbBackend, EntityTrait, QueryFilter,
    QuerySelect, QueryTrait,
};

use crate::db::backend;
use crate::db::backend::values;
use crate::entity::commit_receipt::{Column, Entity};
use crate::{DatabaseTransaction, StoreError};

/// The server's time in microseconds.
const NOW_SQL: &str = "(extract(epoch FROM now()) * 1000000)::bigint";
/// Receipts are needed for a minute. Older ones were left by failures and stopped processes.
const RETENTION_US: i64 = 3_600_000_000;

/// The random key of a transaction's row in `commit_receipt`.
#[derive(Debug, Clone)]
pub(super) struct Receipt(String);

impl Receipt {
    /// Returns a receipt for a transaction that is about to commit, or `None` on SQLite, where a
    /// commit always gets its response.
    pub(super) fn new(tx: &DatabaseTransaction) -> Option<Self> {
        // Use a new key each time: repeatedly updating one row gets slow during a long backup.
        (tx.get_database_backend() == DbBackend::Postgres).then(|| {
            let mut token = [0; 16];
            aws_lc_rs::rand::fill(&mut token).expect("the system provides random bytes");
            Self(hex::encode(token))
        })
    }

    /// Returns the statement that writes this receipt and deletes the writer's previous one. It has
    /// no parameters, so that it can share COMMIT's round trip. It fails if the transaction is
    /// already aborted, which COMMIT would not report.
    pub(super) fn insert_sql(&self, previous: Option<&Self>) -> String {
        let (token, previous) = (&self.0, previous.map_or("", |receipt| &receipt.0));
        format!(
            "WITH receipt AS (INSERT INTO commit_receipt (token, committed, written_at) \
             VALUES ('{token}', 1, {NOW_SQL})) DELETE FROM commit_receipt WHERE token = '{previous}'"
        )
    }

    /// Whether the transaction was committed.
    ///
    /// The check is a write to the same key. It therefore waits for a commit in progress, makes one
    /// that is still in transit fail, and returns only once a synchronous standby has the commit
    /// that it found.
    pub(super) async fn is_committed(
        &self,
        connection: &impl ConnectionTrait,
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
