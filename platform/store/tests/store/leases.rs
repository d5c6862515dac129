//! A node number belongs to one live process.
use yunling_store::cluster::lease::NodeLease;
use yunling_store::{OpenOptions, Store, StoreError};

use crate::database::{TestDatabase, execute, query_i64};
use crate::rows::{NOON, node};

#[tokio::test]
async fn node_number_can_be_claimed_only_when_free() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let until = NOON.plus_ms(15_000);
    let lease =
        NodeLease::claim(store, node(10_001), database.folder(), NOON, until).await.unwrap();
    let second_store = Store::open(&database.url, OpenOptions::default()).await.unwrap();
    let refused = NodeLease::claim(&second_store, node(10_001), database.folder(), NOON, until)
        .await
        .unwrap_err();
    assert!(
        matches!(&refused, StoreError::NodeTaken { node, .. } if node == "10001"),
        "{refused:?}"
    );
    // A different number is free.
    NodeLease::claim(&second_store, node(10_002), database.folder(), NOON, until).await.unwrap();
    lease.renew(NOON.plus_ms(30_000)).await.unwrap();
    assert_eq!(
        query_i64(store, "SELECT until FROM node_lease WHERE node = '10001'").await,
        NOON.plus_ms(30_000).0
    );
    lease.release().await.unwrap();
    NodeLease::claim(&second_store, node(10_001), database.folder(), NOON, until).await.unwrap();
}

#[tokio::test]
async fn crashed_nodes_number_is_free_at_once_in_the_same_folder() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let until = NOON.plus_ms(15_000);
    // Drop without releasing, as after `kill -9`: the row stays, and the lock file is unlocked.
    drop(NodeLease::claim(store, node(10_001), database.folder(), NOON, until).await.unwrap());
    assert_eq!(query_i64(store, "SELECT COUNT(*) FROM node_lease").await, 1);
    let next = NodeLease::claim(store, node(10_001), database.folder(), NOON, until.plus_ms(1));
    assert_eq!(next.await.unwrap().previous_until(), Some(until));
}

#[tokio::test]
async fn a_lease_that_was_lost_cannot_be_renewed() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let until = NOON.plus_ms(15_000);
    let lease =
        NodeLease::claim(store, node(10_001), database.folder(), NOON, until).await.unwrap();
    execute(store, "UPDATE node_lease SET holder = 'another'").await.unwrap();
    let error = lease.renew(NOON.plus_ms(30_000)).await.unwrap_err();
    assert!(matches!(&error, StoreError::NodeTaken { .. }), "{error:?}");
}

/// On PostgreSQL, the lease row decides claims from other folders. On SQLite there are no such
/// claims, because the folder is the database's.
#[tokio::test]
async fn number_is_free_in_another_folder_once_its_lease_expires() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let (folder, elsewhere) = (database.folder(), tempfile::tempdir().unwrap());
    let until = NOON.plus_ms(15_000);
    drop(NodeLease::claim(store, node(10_001), folder, NOON, until).await.unwrap());
    let claim = NodeLease::claim(store, node(10_001), elsewhere.path(), NOON, until).await;
    if store.sqlite_file().is_some() {
        claim.unwrap();
        return;
    }
    let refused = claim.unwrap_err();
    assert!(matches!(&refused, StoreError::NodeTaken { .. }), "{refused:?}");
    // A refused claimant is not mistaken for the holder when it tries again.
    let again = NodeLease::claim(store, node(10_001), elsewhere.path(), NOON, until).await;
    assert!(again.is_err());
    let later = until.plus_ms(1);
    NodeLease::claim(store, node(10_001), elsewhere.path(), later, later.plus_ms(15_000))
        .await
        .unwrap();
    // The second folder now holds the lease, so the first is refused.
    let first = NodeLease::claim(store, node(10_001), folder, later, later.plus_ms(15_000)).await;
    assert!(first.is_err());
}
