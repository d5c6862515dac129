//! A read-only connection for a thread that reads many records.

use parking_lot::Mutex;
use rusqlite::OpenFlags;
use sea_orm::{
    ConnectionTrait, DatabaseConnection, DbBackend, DbErr, ExecResult, QueryResult, RuntimeErr,
    Statement,
};
use tokio::sync::Semaphore;

use super::calls::Cdr;
use super::columns::{self, CdrSource};
use crate::db::error::sqlite_error;
use crate::db::sqlite;
use crate::{Store, StoreError};

/// The pooled connections that bulk readers use at once. The others stay free for calls.
static POOL_SHARE: Semaphore = Semaphore::const_new(2);

/// Its futures block, so they must run on a thread of their own, under the runtime's `block_on`.
/// That thread may have a low priority, because it never holds a connection of the shared pool.
#[derive(Debug)]
pub struct BulkReader(Backend);

#[derive(Debug)]
enum Backend {
    /// Runs on the calling thread. The pool would copy each row to another.
    Sqlite(Mutex<rusqlite::Connection>),
    /// A task fetches the rows, and the calling thread decodes them.
    Postgres(DatabaseConnection),
}

impl BulkReader {
    /// # Errors
    /// The database file cannot be opened.
    pub fn open(store: &Store) -> Result<Self, StoreError> {
        let Some(file) = store.sqlite_file() else {
            return Ok(Self(Backend::Postgres(store.reader().clone())));
        };
        let flags = OpenFlags::SQLITE_OPEN_READ_ONLY | OpenFlags::SQLITE_OPEN_NO_MUTEX;
        Ok(Self(Backend::Sqlite(Mutex::new(rusqlite::Connection::open_with_flags(file, flags)?))))
    }
}

impl CdrSource for BulkReader {
    async fn read_cdrs(&self, statement: Statement) -> Result<Vec<Cdr>, StoreError> {
        match &self.0 {
            Backend::Sqlite(connection) => columns::read_sqlite(&connection.lock(), &statement),
            Backend::Postgres(_) => columns::read_postgres(self, statement).await,
        }
    }
}

#[async_trait::async_trait]
impl ConnectionTrait for BulkReader {
    fn get_database_backend(&self) -> DbBackend {
        match self.0 {
            Backend::Sqlite(_) => DbBackend::Sqlite,
            Backend::Postgres(_) => DbBackend::Postgres,
        }
    }

    async fn execute_raw(&self, _: Statement) -> Result<ExecResult, DbErr> {
        Err(read_only())
    }

    async fn execute_unprepared(&self, _: &str) -> Result<ExecResult, DbErr> {
        Err(read_only())
    }

    async fn query_one_raw(&self, statement: Statement) -> Result<Option<QueryResult>, DbErr> {
        Ok(self.query_all_raw(statement).await?.into_iter().next())
    }

    async fn query_all_raw(&self, statement: Statement) -> Result<Vec<QueryResult>, DbErr> {
        match &self.0 {
            Backend::Sqlite(connection) => {
                sqlite::query(&connection.lock(), &statement, usize::MAX).map_err(sqlite_error)
            }
            Backend::Postgres(pool) => {
                let pool = pool.clone();
                let fetch = tokio::spawn(async move {
                    let _permit = POOL_SHARE.acquire().await;
                    pool.query_all_raw(statement).await
                });
                fetch
                    .await
                    .map_err(|error| DbErr::Query(RuntimeErr::Internal(error.to_string())))?
            }
        }
    }
}

fn read_only() -> DbErr {
    DbErr::Exec(RuntimeErr::Internal("the connection is read-only".to_owned()))
}
