//! The writer's connection, which operations see as their transaction.

use std::fmt;

use sea_orm::{ConnectionTrait, DbBackend, DbErr, ExecResult, QueryResult, Statement, Values};
use sea_query_sqlx::SqlxValues;
use sqlx::query::Query;
use sqlx::{AssertSqlSafe, Connection, Executor, PgConnection, Postgres};

use super::receipt::Receipt;
use crate::StoreError;
use crate::db::backend::record_statement;
use crate::db::error::{driver_error, sqlite_error};
use crate::db::sqlite;

/// The transaction in which the writer runs an operation.
pub struct DatabaseTransaction(Driver);

enum Driver {
    /// Blocks, so the writer needs its own thread.
    Sqlite(parking_lot::Mutex<rusqlite::Connection>),
    /// Not pooled, because a pool checks the connection after every transaction.
    Postgres(tokio::sync::Mutex<PgConnection>),
}

impl DatabaseTransaction {
    pub(crate) fn sqlite(connection: rusqlite::Connection) -> Self {
        Self(Driver::Sqlite(connection.into()))
    }

    pub(crate) fn postgres(connection: PgConnection) -> Self {
        Self(Driver::Postgres(connection.into()))
    }

    pub(super) async fn begin(&self) -> Result<(), DbErr> {
        match self.0 {
            // See `backend::write_transaction`.
            Driver::Sqlite(_) => self.control(&["BEGIN IMMEDIATE"]).await,
            Driver::Postgres(_) => self.control(&["BEGIN"]).await,
        }
    }

    /// Commits, together with the transaction's receipt if it has one.
    pub(super) async fn commit(
        &self,
        receipt: Option<&Receipt>,
        previous: Option<&Receipt>,
    ) -> Result<(), DbErr> {
        match receipt {
            Some(receipt) => self.control(&[&receipt.insert_sql(previous), "COMMIT"]).await,
            None => self.control(&["COMMIT"]).await,
        }
    }

    /// Runs transaction control statements: cached on SQLite, and in one round trip on PostgreSQL.
    pub(super) async fn control(&self, statements: &[&str]) -> Result<(), DbErr> {
        if let Driver::Postgres(_) = self.0 {
            return self.execute_unprepared(&statements.join("; ")).await.map(drop);
        }
        for sql in statements {
            self.execute_raw(Statement::from_string(DbBackend::Sqlite, *sql)).await?;
        }
        Ok(())
    }

    /// Closes the connection, which rolls back an open transaction.
    pub(super) async fn close(self) -> Result<(), StoreError> {
        match self.0 {
            Driver::Sqlite(connection) => {
                connection.into_inner().close().map_err(|(_, error)| error.into())
            }
            Driver::Postgres(connection) => {
                connection.into_inner().close().await.map_err(|error| StoreError::from_sqlx(&error))
            }
        }
    }

    async fn query(&self, statement: Statement, limit: usize) -> Result<Vec<QueryResult>, DbErr> {
        record_statement("writer", &statement.sql);
        match &self.0 {
            Driver::Sqlite(connection) => {
                on_sqlite(connection, |sqlite| sqlite::query(sqlite, &statement, limit)).await
            }
            Driver::Postgres(connection) => {
                let rows = bind(statement).fetch_all(&mut *connection.lock().await).await;
                Ok(rows.map_err(driver_error)?.into_iter().take(limit).map(Into::into).collect())
            }
        }
    }
}

#[async_trait::async_trait]
impl ConnectionTrait for DatabaseTransaction {
    fn get_database_backend(&self) -> DbBackend {
        match self.0 {
            Driver::Sqlite(_) => DbBackend::Sqlite,
            Driver::Postgres(_) => DbBackend::Postgres,
        }
    }

    async fn execute_raw(&self, statement: Statement) -> Result<ExecResult, DbErr> {
        record_statement("writer", &statement.sql);
        match &self.0 {
            Driver::Sqlite(connection) => {
                on_sqlite(connection, |sqlite| sqlite::execute(sqlite, &statement)).await
            }
            Driver::Postgres(connection) => {
                let result = bind(statement).execute(&mut *connection.lock().await).await;
                Ok(result.map_err(driver_error)?.into())
            }
        }
    }

    async fn execute_unprepared(&self, sql: &str) -> Result<ExecResult, DbErr> {
        record_statement("writer", sql);
        match &self.0 {
            Driver::Sqlite(connection) => {
                on_sqlite(connection, |sqlite| sqlite::execute_script(sqlite, sql)).await
            }
            Driver::Postgres(connection) => {
                let result = connection.lock().await.execute(AssertSqlSafe(sql.to_owned())).await;
                Ok(result.map_err(driver_error)?.into())
            }
        }
    }

    async fn query_one_raw(&self, statement: Statement) -> Result<Option<QueryResult>, DbErr> {
        Ok(self.query(statement, 1).await?.pop())
    }

    async fn query_all_raw(&self, statement: Statement) -> Result<Vec<QueryResult>, DbErr> {
        self.query(statement, usize::MAX).await
    }
}

impl fmt::Debug for DatabaseTransaction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("DatabaseTransaction").field(&self.get_database_backend()).finish()
    }
}

async fn on_sqlite<T>(
    connection: &parking_lot::Mutex<rusqlite::Connection>,
    run: impl FnOnce(&rusqlite::Connection) -> rusqlite::Result<T>,
) -> Result<T, DbErr> {
    // Lets the operation's timeout fire, and shows `Availability::watch` that SQLite is responding.
    tokio::task::yield_now().await;
    run(&connection.lock()).map_err(sqlite_error)
}

fn bind(statement: Statement) -> Query<'static, Postgres, SqlxValues> {
    let values = statement.values.unwrap_or(Values(Vec::new()));
    sqlx::query_with(AssertSqlSafe(statement.sql), SqlxValues(values))
}
