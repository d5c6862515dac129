//! Database faults give typed errors while they last, and need no restart afterwards.
use std::time::Duration;

use sea_orm::ConnectionTrait;
use sqlx::{Connection, SqliteConnection};
use yunling_store::{OpenOptions, Store, StoreError, Unavailability, WritePriority};

use crate::database::{TestDatabase, execute, query_i64};

/// Writes a row of 8 KiB.
async fn insert_filler(store: &Store, n: i64) -> Result<u64, StoreError> {
    execute(store, &format!("INSERT INTO filler VALUES ({n}, zeroblob(8192))")).await
}

async fn create_filler_table(store: &Store) {
    execute(store, "CREATE TABLE filler (n BIGINT PRIMARY KEY, bytes BLOB)").await.unwrap();
}

/// Simulates a full disk. SQLite returns the same error code when it reaches its page limit.
async fn limit_pages(store: &Store, pages: i64) {
    store
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                tx.execute_unprepared(&format!("PRAGMA max_page_count = {pages}")).await?;
                Ok(())
            })
        })
        .await
        .unwrap();
}

#[tokio::test]
async fn full_disk_is_reported_and_recovers() {
    let database = TestDatabase::sqlite(OpenOptions::default()).await;
    let store = &database.store;
    create_filler_table(store).await;
    let pages = query_i64(store, "SELECT page_count FROM pragma_page_count").await;
    limit_pages(store, pages + 20).await;
    let mut acknowledged = Vec::new();
    let full = loop {
        let n = i64::try_from(acknowledged.len()).unwrap();
        match insert_filler(store, n).await {
            Ok(_) => acknowledged.push(n),
            Err(error) => break error,
        }
        assert!(n < 100, "the size limit is not enforced");
    };
    assert!(matches!(full, StoreError::Full(_)), "{full:?}");
    assert!(full.is_transient());
    assert!(!store.writer().is_available());
    assert!(!acknowledged.is_empty());
    limit_pages(store, 1_000_000).await;
    insert_filler(store, 1_000).await.unwrap();
    let stored = query_i64(store, "SELECT COUNT(*) FROM filler WHERE n < 1000").await;
    assert_eq!(stored, i64::try_from(acknowledged.len()).unwrap());
}

#[tokio::test]
async fn full_disk_never_acknowledges_a_lost_write() {
    let database = TestDatabase::sqlite(OpenOptions::default()).await;
    let store = &database.store;
    create_filler_table(store).await;
    for round in 0..10 {
        let pages = query_i64(store, "SELECT page_count FROM pragma_page_count").await;
        limit_pages(store, pages + 8).await;
        // Write concurrently, so that writes share transactions and a failure rolls others back
        // too.
        let tasks: Vec<_> = (0..32)
            .map(|n| {
                let (store, n) = (store.clone(), round * 100 + n);
                tokio::spawn(async move { (n, insert_filler(&store, n).await) })
            })
            .collect();
        let mut failures = 0;
        for task in tasks {
            let (n, result) = task.await.unwrap();
            let row_count =
                query_i64(store, &format!("SELECT COUNT(*) FROM filler WHERE n = {n}")).await;
            match result {
                Ok(_) => assert_eq!(row_count, 1, "acknowledged row {n} is stored"),
                Err(StoreError::Full(_)) => {
                    failures += 1;
                    assert_eq!(row_count, 0, "rejected row {n} is not stored");
                }
                Err(other) => panic!("{other:?}"),
            }
        }
        assert!(failures > 0, "no write failed with a full disk");
    }
}

#[tokio::test]
async fn external_lock_is_reported_after_the_timeout() {
    let options = OpenOptions { busy_timeout_ms: 50, ..OpenOptions::default() };
    let database = TestDatabase::sqlite(options).await;
    let store = &database.store;
    let mut other = SqliteConnection::connect(&database.url).await.unwrap();
    sqlx::query("BEGIN IMMEDIATE").execute(&mut other).await.unwrap();
    // All waiting writes fail together, not one timeout after another.
    let tasks: Vec<_> = (0..20)
        .map(|_| {
            let store = store.clone();
            tokio::spawn(async move { store.ping_writable().await })
        })
        .collect();
    for task in tasks {
        let refused = task.await.unwrap().unwrap_err();
        assert!(
            matches!(&refused, StoreError::Unavailable { reason: Unavailability::Locked, .. }),
            "{refused:?}"
        );
    }
    assert_eq!(query_i64(store, "SELECT value FROM meta WHERE key = 'ping'").await, 0);
    sqlx::query("ROLLBACK").execute(&mut other).await.unwrap();
    store.ping_writable().await.unwrap();
    assert_eq!(query_i64(store, "SELECT value FROM meta WHERE key = 'ping'").await, 1);
}

#[tokio::test]
async fn a_failed_or_hung_database_is_unavailable_until_it_returns() {
    for (case, busy_timeout_ms) in [("failed", 50), ("hung", 60_000)] {
        let options = OpenOptions { busy_timeout_ms, ..OpenOptions::default() };
        let database = TestDatabase::sqlite(options).await;
        let writer = database.store.writer();
        writer.confirm_available().await.unwrap();
        let mut other = SqliteConnection::connect(&database.url).await.unwrap();
        sqlx::query("BEGIN IMMEDIATE").execute(&mut other).await.unwrap();
        let confirmed = tokio::time::timeout(Duration::from_secs(10), writer.confirm_available());
        assert!(confirmed.await.expect(case).unwrap_err().is_transient(), "{case}");
        assert!(!writer.is_available(), "{case}");
        // No further write is needed.
        sqlx::query("ROLLBACK").execute(&mut other).await.unwrap();
        tokio::time::timeout(Duration::from_secs(10), writer.wait_until_available())
            .await
            .expect(case);
    }
}

#[tokio::test]
async fn a_long_transaction_or_a_refused_statement_is_no_outage() {
    let database = TestDatabase::fresh().await;
    let writer = database.store.writer();
    let long = writer.write(WritePriority::Live, |tx| {
        Box::pin(async move {
            for _ in 0..26 {
                tx.execute_unprepared("SELECT 1").await?;
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
            Ok(())
        })
    });
    tokio::try_join!(long, writer.confirm_available()).unwrap();
    execute(&database.store, "DELETE FROM no_such_table").await.unwrap_err();
    assert!(writer.is_available());
}

#[tokio::test]
async fn lock_released_in_time_causes_no_error() {
    let database = TestDatabase::sqlite(OpenOptions::default()).await;
    let mut other = SqliteConnection::connect(&database.url).await.unwrap();
    sqlx::query("BEGIN IMMEDIATE").execute(&mut other).await.unwrap();
    let store = database.store.clone();
    let ping = tokio::spawn(async move { store.ping_writable().await });
    tokio::task::yield_now().await;
    sqlx::query("ROLLBACK").execute(&mut other).await.unwrap();
    ping.await.unwrap().unwrap();
}

#[tokio::test]
async fn read_only_database_is_reported_and_recovers() {
    let database = TestDatabase::sqlite(OpenOptions::default()).await;
    let store = &database.store;
    execute(store, "PRAGMA query_only = ON").await.unwrap();
    let refused = store.ping_writable().await.unwrap_err();
    assert!(
        matches!(&refused, StoreError::Unavailable { reason: Unavailability::ReadOnly, .. }),
        "{refused:?}"
    );
    execute(store, "PRAGMA query_only = OFF").await.unwrap();
    store.ping_writable().await.unwrap();
}

#[tokio::test]
async fn the_readers_cannot_write() {
    let database = TestDatabase::fresh().await;
    let error = database
        .store
        .reader()
        .execute_unprepared("UPDATE meta SET value = 7")
        .await
        .map_err(StoreError::from)
        .unwrap_err();
    assert!(
        matches!(&error, StoreError::Unavailable { reason: Unavailability::ReadOnly, .. }),
        "{error:?}"
    );
}

#[tokio::test]
async fn non_database_file_is_reported_as_damaged() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("yunling.db");
    std::fs::write(&file, vec![b'x'; 8_192]).unwrap();
    let url = format!("sqlite://{}", file.display());
    let error = Store::open(&url, OpenOptions::default()).await.unwrap_err();
    assert!(
        matches!(&error, StoreError::Unavailable { reason: Unavailability::Damaged, .. }),
        "{error:?}"
    );
}

#[tokio::test]
async fn invalid_url_is_a_configuration_error() {
    for url in ["", "mysql://host/db", "sqlite::memory:", "sqlite://?mode=memory", "postgres://:x"]
    {
        let error = Store::open(url, OpenOptions::default()).await.unwrap_err();
        assert!(matches!(&error, StoreError::Configuration { .. }), "{url}: {error:?}");
    }
}

#[tokio::test]
async fn a_job_that_leaves_its_transaction_open_does_not_keep_the_lock() {
    let options = OpenOptions { busy_timeout_ms: 200, ..OpenOptions::default() };
    let database = TestDatabase::sqlite(options).await;
    let jobs = database.store.sqlite_pool().unwrap();
    let mut job = jobs.acquire().await.unwrap();
    sqlx::query("BEGIN IMMEDIATE").execute(&mut *job).await.unwrap();
    assert!(
        database.store.ping_writable().await.is_err(),
        "the write check fails while a job holds the lock"
    );
    drop(job);
    // The pool checks a returned connection in the background.
    let unlocked = async {
        while database.store.ping_writable().await.is_err() {
            tokio::task::yield_now().await;
        }
    };
    tokio::time::timeout(Duration::from_secs(10), unlocked).await.unwrap();
}
