//! Configuration documents, credentials, media and idempotency keys.
use serde_json::json;
use yunling_store::StoreError;
use yunling_store::accounts::credentials;
use yunling_store::accounts::credentials::{Credential, CredentialKind};
use yunling_store::cluster::trunk_states;
use yunling_store::cluster::trunk_states::DrainingTrunk;
use yunling_store::config::media_blobs::MediaBlob;
use yunling_store::config::resources::NewResource;
use yunling_store::config::{media_blobs, resources};
use yunling_store::requests::idempotency;
use yunling_store::requests::idempotency::{IdempotencyKey, KeyState};

use crate::database::{TestDatabase, write};
use crate::rows::{NOON, account};

fn trunk(uri: &str) -> NewResource {
    NewResource {
        kind: "trunk".to_owned(),
        account_sid: String::new(),
        key: "carrier-a".to_owned(),
        doc: json!({"uri": uri, "max_calls": 500}),
        applied: Some(json!({"uri": uri})),
        owner: "tenant.yaml".to_owned(),
    }
}

#[tokio::test]
async fn every_change_bumps_the_version() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let version = async || resources::config_version(store.reader()).await.unwrap();
    let start = version().await;
    let first = write!(store, |tx| resources::upsert(tx, &trunk("sip:1"), Some(0), NOON));
    assert_eq!(first.unwrap(), 1);
    assert_eq!(version().await, start + 1);
    let stale = write!(store, |tx| resources::upsert(tx, &trunk("sip:2"), Some(0), NOON));
    assert!(matches!(&stale, Err(StoreError::Conflict(_))), "{stale:?}");
    assert_eq!(version().await, start + 1);
    let later = NOON.plus_ms(5);
    let second = write!(store, |tx| resources::upsert(tx, &trunk("sip:2"), Some(1), later));
    assert_eq!(second.unwrap(), 2);
    let all = resources::load_all(store.reader()).await.unwrap();
    assert_eq!(all.len(), 1);
    assert_eq!(all[0].doc, json!({"uri": "sip:2", "max_calls": 500}));
    assert_eq!((all[0].version, all[0].updated_at), (2, later));
    let stored = resources::get(store.reader(), "trunk", "", "carrier-a").await.unwrap();
    assert_eq!(stored.as_ref(), all.first());
    let before = version().await;
    assert!(write!(store, |tx| resources::delete(tx, "trunk", "", "carrier-a")).unwrap());
    assert_eq!(version().await, before + 1);
    assert!(!write!(store, |tx| resources::delete(tx, "trunk", "", "carrier-a")).unwrap());
    assert_eq!(version().await, before + 1);
}

#[tokio::test]
async fn draining_is_recorded_once_and_bumps_the_version() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let version = async || resources::config_version(store.reader()).await.unwrap();
    let list_draining = async || trunk_states::list_draining(store.reader()).await.unwrap();
    let drained_by = |actor: &str| DrainingTrunk {
        trunk: "carrier-a".to_owned(),
        since: NOON,
        actor: actor.to_owned(),
    };
    let start = version().await;
    assert!(write!(store, |tx| trunk_states::drain(tx, &drained_by("one"))).unwrap());
    assert!(!write!(store, |tx| trunk_states::drain(tx, &drained_by("another"))).unwrap());
    assert_eq!((list_draining().await, version().await), (vec![drained_by("one")], start + 1));
    assert!(write!(store, |tx| trunk_states::resume(tx, "carrier-a")).unwrap());
    assert!(!write!(store, |tx| trunk_states::resume(tx, "carrier-a")).unwrap());
    assert_eq!((list_draining().await, version().await), (vec![], start + 2));
}

#[tokio::test]
async fn credentials_are_created_and_revoked() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let new = Credential {
        id: "key_1".to_owned(),
        account: account("a"),
        kind: CredentialKind::ApiKey,
        hash: vec![7; 32],
        label: "back end".to_owned(),
        scopes: json!(["calls:read"]),
        allowed_addresses: vec!["203.0.113.0/24".to_owned()],
        created_at: NOON,
        revoked_at: None,
        last_used_at: None,
    };
    assert!(!format!("{new:?}").contains('7'), "hashes stay out of logs");
    let stored = new.clone();
    write!(store, |tx| credentials::insert(tx, &stored)).unwrap();
    let mut duplicate_hash = new.clone();
    duplicate_hash.id = "key_2".to_owned();
    let refused = write!(store, |tx| credentials::insert(tx, &duplicate_hash));
    assert!(matches!(&refused, Err(StoreError::Conflict(_))), "{refused:?}");
    let valid = credentials::cross_tenant::load_valid(store.reader()).await.unwrap();
    assert_eq!(valid, [new]);
    let count_valid_keys =
        async || credentials::count_valid_keys(store.reader(), &account("a")).await.unwrap();
    assert_eq!(count_valid_keys().await, 1);
    let foreign = write!(store, |tx| credentials::revoke(tx, &account("b"), "key_1", NOON));
    assert!(matches!(&foreign, Err(StoreError::NotFound(_))), "{foreign:?}");
    write!(store, |tx| async {
        credentials::touch(tx, &account("a"), "key_1", NOON.plus_ms(1)).await?;
        credentials::revoke(tx, &account("a"), "key_1", NOON.plus_ms(2)).await?;
        credentials::revoke(tx, &account("a"), "key_1", NOON.plus_ms(3)).await
    })
    .unwrap();
    assert!(credentials::cross_tenant::load_valid(store.reader()).await.unwrap().is_empty());
    assert_eq!(count_valid_keys().await, 0);
    let listed = credentials::list(store.reader(), &account("a")).await.unwrap();
    assert_eq!(listed[0].revoked_at, Some(NOON.plus_ms(2)));
    assert_eq!(listed[0].last_used_at, Some(NOON.plus_ms(1)));

    let deleted_accounts = async |before_ms: i64| {
        let before = NOON.plus_ms(before_ms);
        credentials::cross_tenant::deleted_accounts(store.reader(), before).await.unwrap()
    };
    assert!(deleted_accounts(1).await.is_empty(), "the account was not deleted before the cutoff");
    assert_eq!(
        deleted_accounts(2).await,
        [account("a")],
        "a deleted account is found by its credentials"
    );
    let document = NewResource {
        kind: "account".to_owned(),
        account_sid: "a".to_owned(),
        key: "a".to_owned(),
        ..trunk("")
    };
    write!(store, |tx| resources::upsert(tx, &document, None, NOON)).unwrap();
    assert!(deleted_accounts(2).await.is_empty());
}

#[tokio::test]
async fn media_blobs_are_stored_once() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let blob = MediaBlob {
        original: b"RIFF".to_vec(),
        alaw: vec![0xD5; 160],
        ulaw: vec![0xFF; 160],
        ms: 20,
        report: Some(json!({"format": "WAV"})),
    };
    let name = media_blobs::content_hash(&blob.original);
    assert!(!media_blobs::exists(store.reader(), &name).await.unwrap());
    for _ in 0..2 {
        let (name, blob) = (name.clone(), blob.clone());
        write!(store, |tx| media_blobs::put(tx, &name, blob)).unwrap();
    }
    assert!(media_blobs::exists(store.reader(), &name).await.unwrap());
    assert_eq!(media_blobs::get(store.reader(), &name).await.unwrap(), Some(blob));
    assert_eq!(media_blobs::get(store.reader(), "none").await.unwrap(), None);

    let names = vec![name.clone(), "none".to_owned()];
    let metadata = media_blobs::load_info(store.reader(), names).await.unwrap();
    assert_eq!(metadata[&name].ms, 20);
    assert_eq!(metadata.len(), 1);
}

#[tokio::test]
async fn prompt_is_deleted_an_hour_after_its_last_reference() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let blob = |text: &str| MediaBlob {
        original: text.as_bytes().to_vec(),
        alaw: vec![],
        ulaw: vec![],
        ms: 0,
        report: None,
    };
    for name in ["kept", "gone", "reused"] {
        write!(store, |tx| media_blobs::put(tx, name, blob(name))).unwrap();
    }
    let sweep = async |referenced: &[&str], after_ms| {
        let referenced = referenced.iter().map(|&name| name.to_owned()).collect();
        let now = NOON.plus_ms(after_ms);
        write!(store, |tx| media_blobs::sweep(tx, &referenced, now)).unwrap()
    };
    let an_hour = media_blobs::UNUSED_RETENTION_MS;
    assert_eq!(sweep(&["kept"], 0).await, 0);
    assert_eq!(sweep(&["kept", "reused"], an_hour - 1).await, 0);
    assert_eq!(sweep(&["kept"], an_hour).await, 1);
    assert!(!media_blobs::exists(store.reader(), "gone").await.unwrap());
    assert!(media_blobs::exists(store.reader(), "reused").await.unwrap());
    assert_eq!(sweep(&["kept"], 2 * an_hour).await, 1);
    assert!(media_blobs::exists(store.reader(), "kept").await.unwrap());
}

#[tokio::test]
async fn idempotency_key_replays_its_response() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let key = |tenant: &str, route: &str| IdempotencyKey {
        account: account(tenant),
        key: "订单-1".to_owned(),
        route: route.to_owned(),
    };
    let reserve = async |key: IdempotencyKey, sha: &'static str| {
        write!(store, |tx| idempotency::reserve(tx, &key, sha, NOON)).unwrap()
    };
    assert_eq!(reserve(key("a", "notices"), "sha1").await, KeyState::New);
    assert_eq!(reserve(key("a", "notices"), "sha1").await, KeyState::InProgress);
    let completed_key = key("a", "notices");
    write!(store, |tx| idempotency::complete(tx, &completed_key, 200, "{}")).unwrap();
    let replay = KeyState::Completed { status: 200, response: "{}".to_owned() };
    assert_eq!(reserve(key("a", "notices"), "sha1").await, replay);
    assert_eq!(reserve(key("a", "notices"), "sha2").await, KeyState::BodyMismatch);
    // Keys are scoped by account and route.
    assert_eq!(reserve(key("b", "notices"), "sha2").await, KeyState::New);
    assert_eq!(reserve(key("a", "captchas"), "sha2").await, KeyState::New);
    let unknown_key = key("c", "notices");
    let missing = write!(store, |tx| idempotency::complete(tx, &unknown_key, 200, "{}"));
    assert!(matches!(&missing, Err(StoreError::NotFound(_))), "{missing:?}");
    let purge =
        async |before| write!(store, |tx| idempotency::cross_tenant::purge(tx, before, 2)).unwrap();
    assert_eq!(purge(NOON).await, 0);
    assert_eq!(purge(NOON.plus_ms(1)).await, 2);
    assert_eq!(purge(NOON.plus_ms(1)).await, 1);
    let purged = idempotency::lookup(store.reader(), &key("a", "notices"), "sha1").await;
    assert_eq!(purged.unwrap(), KeyState::New);
}
