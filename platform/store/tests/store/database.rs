//! Databases for tests.
use std::path::Path;
use std::sync::atomic::{AtomicU32, Ordering};

use sea_orm::{ConnectionTrait, DatabaseConnection, Statement};
use tempfile::TempDir;
use yunling_store::db::test_database;
use yunling_store::{OpenOptions, Store, StoreError};

/// A database for one test. It is deleted on drop, or on PostgreSQL with the server.
pub(crate) struct TestDatabase {
    pub(crate) url: String,
    pub(crate) store: Store,
    folder: TempDir,
}

impl TestDatabase {
    /// Opens a SQLite database, for tests of SQLite-only behaviour.
    pub(crate) async fn sqlite(options: OpenOptions) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let url = format!("sqlite://{}/made/yunling.db", folder.path().display());
        let store = Store::open(&url, options).await.unwrap();
        Self { url, store, folder }
    }

    /// Opens a database on the test run's PostgreSQL server, or on SQLite if there is none.
    pub(crate) async fn fresh() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let url = test_database::migrated(&folder.path().join("made")).await;
        let store = Store::open(&url, OpenOptions::default()).await.unwrap();
        Self { url, store, folder }
    }

    /// Returns the test's temporary directory.
    pub(crate) fn folder(&self) -> &Path {
        self.folder.path()
    }
}

/// Runs a query that returns a single integer.
pub(crate) async fn query_i64(store: &Store, sql: &str) -> i64 {
    let reader = store.reader();
    let statement = Statement::from_string(reader.get_database_backend(), sql);
    reader.query_one_raw(statement).await.unwrap().unwrap().try_get_by_index(0).unwrap()
}

/// Returns a reader that calls `write` after each of its statements, with the statement's index.
/// Needs the multi-threaded runtime.
pub(crate) fn reader_with_writes<F: Future<Output = ()>>(
    store: &Store,
    write: impl Fn(Store, u32) -> F + Send + Sync + 'static,
) -> DatabaseConnection {
    let (store, mut reader, index) = (store.clone(), store.reader().clone(), AtomicU32::new(0));
    reader.set_metric_callback(move |_| {
        let write = write(store.clone(), index.fetch_add(1, Ordering::Relaxed));
        tokio::task::block_in_place(|| tokio::runtime::Handle::current().block_on(write));
    });
    reader
}

/// Executes raw SQL at live priority.
pub(crate) async fn execute(store: &Store, sql: &str) -> Result<u64, StoreError> {
    let sql = sql.to_owned();
    store
        .writer()
        .write(yunling_store::WritePriority::Live, move |tx| {
            Box::pin(async move { Ok(tx.execute_unprepared(&sql).await?.rows_affected()) })
        })
        .await
}

/// Writes at live priority: `write!(store, |tx| requests::insert(tx, &request))`.
macro_rules! write {
    ($store:expr, |$tx:ident| $operation:expr) => {
        $store
            .writer()
            .write(yunling_store::WritePriority::Live, move |$tx| {
                Box::pin(async move { $operation.await })
            })
            .await
    };
}
pub(crate) use write;
