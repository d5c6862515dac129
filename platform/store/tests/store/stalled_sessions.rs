//! Releasing the locks of a node that stalls in mid-transaction. PostgreSQL only.
use std::time::Duration;

use sqlx::postgres::PgConnectOptions;
use sqlx::{ConnectOptions as _, Executor as _, PgConnection};
use yunling_store::cluster::cluster_state::ClusterState;
use yunling_store::db::test_database;
use yunling_store::{OpenOptions, Store};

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
