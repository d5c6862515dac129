//! Opening and migrating a database, and the cases in which each is refused.
use yunling_store::db::{backup, test_database};
use yunling_store::{Migrate, MigrationBackups, OpenOptions, Store, StoreError};

use crate::database::{TestDatabase, execute, query_i64};
use crate::rows::NOON;
use crate::stored_names;

#[tokio::test]
async fn opening_twice_migrates_once() {
    let database = TestDatabase::fresh().await;
    let again = Store::open(&database.url, OpenOptions::default()).await.unwrap();
    let state = Store::schema(&database.url).await.unwrap();
    assert!(state.pending.is_empty(), "{state:?}");
    let history = query_i64(&again, "SELECT COUNT(*) FROM seaql_migrations").await;
    assert_eq!(history, i64::try_from(state.applied.len()).unwrap());
    again.ping_writable().await.unwrap();
    // No migration rewrites stored names, so existing rows rely on them.
    stored_names::assert_unchanged();
}

#[tokio::test]
async fn concurrent_opens_migrate_once() {
    let folder = tempfile::tempdir().unwrap();
    let url = test_database::fresh(folder.path()).await;
    let tasks: Vec<_> = (0..6)
        .map(|_| {
            let url = url.clone();
            tokio::spawn(async move { Store::open(&url, OpenOptions::default()).await })
        })
        .collect();
    for task in tasks {
        task.await.unwrap().unwrap().ping_writable().await.unwrap();
    }
}

#[tokio::test]
async fn a_newer_schema_is_refused() {
    let database = TestDatabase::fresh().await;
    execute(
        &database.store,
        "INSERT INTO seaql_migrations (version, applied_at) VALUES ('m20990101_000001_x', 0)",
    )
    .await
    .unwrap();
    let error = Store::open(&database.url, OpenOptions::default()).await.unwrap_err();
    assert!(
        matches!(&error, StoreError::Schema(message) if message.contains("m20990101_000001_x")),
        "{error:?}"
    );
}

#[tokio::test]
async fn sqlite_is_configured_for_durability() {
    let database = TestDatabase::sqlite(OpenOptions::default()).await;
    let store = &database.store;
    // Read on the writer's connection, because these settings are per connection.
    let settings = store
        .writer()
        .write(yunling_store::WritePriority::Live, |tx| {
            Box::pin(async move {
                use sea_orm::{ConnectionTrait, DbBackend, Statement};
                let mut found = Vec::new();
                for name in ["synchronous", "foreign_keys", "busy_timeout"] {
                    let sql = format!("PRAGMA {name}");
                    let row = tx
                        .query_one_raw(Statement::from_string(DbBackend::Sqlite, sql))
                        .await?
                        .unwrap();
                    found.push(row.try_get_by_index::<i64>(0)?);
                }
                Ok(found)
            })
        })
        .await
        .unwrap();
    // FULL is 2 (sqlite.org/pragma.html#pragma_synchronous).
    assert_eq!(settings, [2, 1, 5_000]);
    assert!(store.sqlite_file().unwrap().with_file_name("yunling.db-wal").exists());
    let jobs = store.sqlite_pool().unwrap();
    let rows: i64 =
        sqlx::query_scalar("SELECT COUNT(*) FROM request").fetch_one(&jobs).await.unwrap();
    assert_eq!(rows, 0);
}

#[tokio::test]
async fn index_is_analysed_until_it_is_large() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    store.analyze().await.unwrap();
    if store.sqlite_file().is_none() {
        return;
    }
    let index = "audit_account_at_id";
    execute(store, "INSERT INTO audit (at, account, who, action, object, detail) VALUES (1, 'a', 'b', 'c', 'd', '{}')").await.unwrap();
    store.analyze().await.unwrap();
    let entry_count_sql =
        format!("SELECT CAST(stat AS INTEGER) FROM sqlite_stat1 WHERE idx = '{index}'");
    assert_eq!(
        query_i64(store, &entry_count_sql).await,
        1,
        "an index without statistics is analysed"
    );
    for (estimate, expected) in [(99_999, 1), (100_000, 100_000)] {
        let sql =
            format!("UPDATE sqlite_stat1 SET stat = '{estimate} 1 1 1' WHERE idx = '{index}'");
        execute(store, &sql).await.unwrap();
        store.analyze().await.unwrap();
        assert_eq!(query_i64(store, &entry_count_sql).await, expected);
    }
}

/// Marks the newest migration as not applied. Applying it again fails, because the schema has
/// already changed.
async fn forget_newest_migration(database: &TestDatabase) -> String {
    let newest = Store::schema(&database.url).await.unwrap().applied.pop().unwrap();
    let sql = format!("DELETE FROM seaql_migrations WHERE version = '{newest}'");
    execute(&database.store, &sql).await.unwrap();
    newest
}

#[tokio::test]
async fn outdated_schema_is_refused_under_manual_migration() {
    let database = TestDatabase::fresh().await;
    let manual = OpenOptions { migrate: Migrate::Manual, ..OpenOptions::default() };
    Store::open(&database.url, manual.clone()).await.unwrap().close().await.unwrap();
    let newest = forget_newest_migration(&database).await;
    assert_eq!(Store::schema(&database.url).await.unwrap().pending, std::slice::from_ref(&newest));
    let error = Store::open(&database.url, manual).await.unwrap_err();
    assert!(
        matches!(&error, StoreError::Schema(message)
            if message.contains(&newest) && message.contains("yunling migrate")),
        "{error:?}"
    );
}

#[tokio::test]
async fn inspecting_a_schema_creates_nothing() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("made/yunling.db");
    let state = Store::schema(&format!("sqlite://{}", file.display())).await.unwrap();
    assert!(state.applied.is_empty() && !state.pending.is_empty());
    assert!(!folder.path().join("made").exists());
}

#[tokio::test]
async fn a_copy_is_taken_before_a_migration_and_three_are_kept() {
    let database = TestDatabase::sqlite(OpenOptions::default()).await;
    execute(&database.store, "UPDATE meta SET value = 41 WHERE key = 'ping'").await.unwrap();
    let newest = forget_newest_migration(&database).await;
    let folder = database.folder().join("backups");
    let with_copies = |n: i64| OpenOptions {
        backups: Some(MigrationBackups { dir: folder.clone(), now: NOON.plus_ms(n) }),
        ..OpenOptions::default()
    };
    for n in 0..5 {
        // The migration fails, but a copy was taken first.
        Store::open(&database.url, with_copies(n)).await.unwrap_err();
    }
    let mut copies: Vec<_> =
        std::fs::read_dir(&folder).unwrap().map(|f| f.unwrap().path()).collect();
    copies.sort();
    assert_eq!(copies.len(), 3, "{copies:?}");
    assert!(copies[0].to_str().unwrap().contains(&newest), "{copies:?}");
    let state = backup::check_sqlite(&copies[2]).await.unwrap();
    assert_eq!(state.pending, [newest]);
}

#[tokio::test]
async fn nothing_is_migrated_if_the_copy_fails() {
    let database = TestDatabase::sqlite(OpenOptions::default()).await;
    let newest = forget_newest_migration(&database).await;
    let file = database.folder().join("no-folder");
    std::fs::write(&file, "").unwrap();
    let copies = Some(MigrationBackups { dir: file, now: NOON });
    let options = OpenOptions { backups: copies, ..OpenOptions::default() };
    let error = Store::open(&database.url, options).await.unwrap_err().to_string();
    assert!(error.contains("database.copy_before_migration: false"), "{error}");
    assert!(error.contains("nothing was changed"), "{error}");
    assert_eq!(Store::schema(&database.url).await.unwrap().pending, [newest]);
}

/// A copy is a consistent snapshot, and does not block writers.
#[tokio::test]
async fn a_copy_of_a_database_in_use_is_consistent() {
    let database = TestDatabase::sqlite(OpenOptions::default()).await;
    let store = database.store.clone();
    execute(&store, "CREATE TABLE pair (n BIGINT PRIMARY KEY, twice BIGINT)").await.unwrap();
    let writing = tokio::spawn(async move {
        let mut n: i64 = 0;
        loop {
            execute(&store, &format!("INSERT INTO pair VALUES ({n}, 2 * {n})")).await.unwrap();
            n += 1;
        }
    });
    while query_i64(&database.store, "SELECT COUNT(*) FROM pair").await < 50 {
        tokio::task::yield_now().await;
    }
    let copy = database.folder().join("copy.db");
    backup::copy_sqlite(&database.url, &copy).await.unwrap();
    let before = query_i64(&database.store, "SELECT COUNT(*) FROM pair").await;
    while query_i64(&database.store, "SELECT COUNT(*) FROM pair").await <= before {
        tokio::task::yield_now().await;
    }
    writing.abort();
    let url = format!("sqlite://{}", copy.display());
    let copied = Store::open(&url, OpenOptions::default()).await.unwrap();
    let rows = query_i64(&copied, "SELECT COUNT(*) FROM pair").await;
    assert!((50..=before).contains(&rows), "{rows} of {before}");
    assert_eq!(query_i64(&copied, "SELECT MAX(n) FROM pair").await, rows - 1, "no row is missing");
}

#[tokio::test]
async fn a_restore_covers_every_table() {
    let database = TestDatabase::sqlite(OpenOptions::default()).await;
    let sql = "SELECT name FROM sqlite_schema \
               WHERE type = 'table' AND name NOT LIKE 'sqlite%' ORDER BY name";
    let pool = database.store.sqlite_pool().unwrap();
    let tables: Vec<String> = sqlx::query_scalar(sql).fetch_all(&pool).await.unwrap();
    assert_eq!(tables, yunling_store::db::restore_target::TABLES);
}

#[ignore = "needs PostgreSQL: the suite store_postgres runs it"]
#[tokio::test]
async fn limits_are_set_in_the_session_and_not_as_startup_parameters() {
    let database = TestDatabase::fresh().await;
    let session_settings_sql = "SELECT COUNT(*) FROM pg_settings WHERE source = 'session' AND (name, setting) IN (\
               ('statement_timeout', '10000'), ('lock_timeout', '5000'), \
               ('idle_in_transaction_session_timeout', '20000'), ('default_transaction_read_only', 'on'))";
    assert_eq!(query_i64(&database.store, session_settings_sql).await, 4);
    // PgBouncer passes on only these.
    let other_startup_parameters_sql = "SELECT COUNT(*) FROM pg_settings WHERE source = 'client' AND name NOT IN (\
                  'application_name', 'client_encoding', 'DateStyle', 'TimeZone')";
    assert_eq!(query_i64(&database.store, other_startup_parameters_sql).await, 0);
}
