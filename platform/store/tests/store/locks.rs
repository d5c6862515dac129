//! Locks between nodes: stalled transactions and deadlocks. PostgreSQL only.
use std::time::Duration;

use sea_orm::ConnectionTrait as _;
use sqlx::postgres::PgConnectOptions;
use sqlx::{ConnectOptions as _, Executor as _, PgConnection};
use yunling_store::cluster::cluster_state::ClusterState;
use yunling_store::db::test_database;
use yunling_store::{
    DatabaseTransaction, MergeableWrite, OpenOptions, Store, StoreError, Unavailability, Urgency,
    WritePriority,
};

use crate::database::{execute, query_i64};

const TIMEOUT: Duration = Duration::from_secs(60);

async fn session(url: &str, application: &str, sql: &'static str) -> PgConnection {
    let options: PgConnectOptions = url.parse().unwrap();
    let mut session = options.application_name(application).connect().await.unwrap();
    session.execute(sql).await.unwrap();
    session
}

#[ignore = "needs PostgreSQL: the suite store_postgres runs it"]
#[tokio::test]
async fn only_a_node_that_blocks_another_loses_its_transaction() {
    let url = test_database::fresh_on(&std::env::var(test_database::SERVER_ENV_VAR).unwrap()).await;
    let store = Store::open(&url, OpenOptions::default()).await.unwrap();
    let state = ClusterState::from_store(&store).unwrap();
    let mut harmless = session(&url, "yunling", "BEGIN; SELECT pg_advisory_xact_lock(1)").await;
    let shared_lock_sql = "BEGIN; SELECT pg_advisory_xact_lock_shared(2)";
    let mut migration = session(&url, "yunling migrate", shared_lock_sql).await;
    let mut stalled = session(&url, "yunling", shared_lock_sql).await;

    let waiting = session(&url, "yunling", "SELECT pg_advisory_xact_lock(2)");
    let releasing = async {
        while state.end_stalled_sessions().await.unwrap() == 0 {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        assert!(stalled.execute("COMMIT").await.is_err());
        harmless.execute("COMMIT").await.unwrap();
        migration.execute("COMMIT").await.unwrap();
    };
    tokio::time::timeout(TIMEOUT, async { tokio::join!(waiting, releasing) }).await.unwrap();
}

/// Takes lock 1 and, the first time, holds it until the other node waits for it.
const FIRST_LOCK: &str = "DO $$ BEGIN
    PERFORM pg_advisory_xact_lock(1);
    INSERT INTO mark VALUES (1);
    IF nextval('runs') = 1 THEN
        WHILE NOT EXISTS (SELECT FROM pg_locks
            WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid)))
        LOOP PERFORM pg_sleep(0.01); END LOOP;
    END IF;
END $$";
const SECOND_LOCK: &str = "INSERT INTO mark VALUES (2); SELECT pg_advisory_xact_lock(2)";

/// Runs SQL. Writes with different values of `GROUP` do not merge.
struct Sql<const GROUP: u8>(String);

impl<const GROUP: u8> MergeableWrite for Sql<GROUP> {
    type Output = ();

    async fn write_all(tx: &DatabaseTransaction, writes: &[Self]) -> Result<Vec<()>, StoreError> {
        for write in writes {
            tx.execute_unprepared(&write.0).await?;
        }
        Ok(vec![(); writes.len()])
    }
}

async fn merge<const GROUP: u8>(store: &Store, sql: &str) -> Result<(), StoreError> {
    store.writer().merge(WritePriority::Live, Urgency::NextTick, Sql::<GROUP>(sql.to_owned())).await
}

async fn open_with_marks() -> (String, Store) {
    let url = test_database::fresh_on(&std::env::var(test_database::SERVER_ENV_VAR).unwrap()).await;
    let store = Store::open(&url, OpenOptions::default()).await.unwrap();
    execute(&store, "CREATE TABLE mark (n INT); CREATE SEQUENCE runs").await.unwrap();
    (url, store)
}

/// Runs `write` while another node takes the two locks in the opposite order.
async fn assert_survives_deadlock(write: impl AsyncFnOnce(&Store) -> Result<(), StoreError>) {
    let (url, store) = open_with_marks().await;
    // The long timeout makes the store's session the victim.
    let begin = "SET deadlock_timeout = '1min'; BEGIN; SELECT pg_advisory_xact_lock(2)";
    let mut other = session(&url, "yunling", begin).await;
    let finish = "DO $$ BEGIN
        WHILE NOT (SELECT is_called FROM runs) LOOP PERFORM pg_sleep(0.01); END LOOP;
        PERFORM pg_advisory_xact_lock(1);
    END $$; COMMIT";
    let (written, finished) = tokio::join!(write(&store), other.execute(finish));
    written.unwrap();
    finished.unwrap();
    assert_eq!(query_i64(&store, "SELECT COUNT(*) FROM mark").await, 2);
}

#[ignore = "needs PostgreSQL: the suite store_postgres runs it"]
#[tokio::test]
async fn deadlocked_write_is_retried_and_stored_once() {
    let sql = format!("{FIRST_LOCK}; {SECOND_LOCK}");
    assert_survives_deadlock(async |store| execute(store, &sql).await.map(drop)).await;
    assert_survives_deadlock(async |store| merge::<1>(store, &sql).await).await;
}

#[ignore = "needs PostgreSQL: the suite store_postgres runs it"]
#[tokio::test]
async fn earlier_writes_release_their_locks_before_a_deadlock_retry() {
    assert_survives_deadlock(async |store| {
        // The writes of one tick share a transaction.
        tokio::try_join!(merge::<1>(store, FIRST_LOCK), merge::<2>(store, SECOND_LOCK)).map(drop)
    })
    .await;
}

#[ignore = "needs PostgreSQL: the suite store_postgres runs it"]
#[tokio::test]
async fn deadlock_is_reported_after_three_retries() {
    let (_, store) = open_with_marks().await;
    let sql = "DO $$ BEGIN PERFORM nextval('runs'); RAISE deadlock_detected; END $$";
    let error = execute(&store, sql).await.unwrap_err();
    assert!(matches!(error, StoreError::Unavailable { reason: Unavailability::Deadlock, .. }));
    assert_eq!(query_i64(&store, "SELECT last_value FROM runs").await, 4);
}
