#![expect(clippy::unwrap_used, reason = "tests")]
use serde_json::{Value, json};
use yunling_domain::{AccountId, IdKind};
use yunling_store::WritePriority;
use yunling_store::attempts::{DialPriority, for_request};
use yunling_store::batches::{BatchNumber, BatchState, NewBatch};
use yunling_store::requests::{self, NewRequest, RequestState};

use super::*;
use crate::auth::ReadCalls;
use crate::config::settings::CampaignHours;
use crate::outbound::{batches, notices};
use crate::requests::idempotency::Idempotency;
use crate::testing::fakes::{ACCOUNT, APPID, World};

fn batch(to: &str) -> Value {
    json!({ "appid": APPID, "to": to, "contents": [{ "type": "digits", "content": "1" }] })
}

async fn send(world: &World, body: &Value, key: Option<&str>) -> Result<AcceptedBatch, AppError> {
    let text = body.to_string();
    let idempotency = key.map(|key| Idempotency::new(key, text.as_bytes())).transpose()?;
    let metadata = RequestMetadata { idempotency, ..RequestMetadata::default() };
    let principal = world.principal();
    let request = NoticeRequest::from_body(text.as_bytes())?;
    let permit = world.app.batch_capacity().acquire(principal.account())?;
    super::submit(&world.app, &principal, request, metadata, &permit).await
}

async fn attempts_of(world: &World, id: &RequestId) -> Vec<yunling_store::attempts::Attempt> {
    for_request(world.app.store().reader(), &AccountId::new(ACCOUNT), id).await.unwrap()
}

#[tokio::test]
async fn a_batch_is_stored_before_the_response_and_then_fed() {
    let world = World::open().await;
    let to: Vec<String> = (0..1_200).map(|n| format!("138{n:08}")).collect();
    let accepted = send(&world, &batch(&(to.join(",") + ",x,x")), None).await.unwrap();
    let principal = world.principal::<ReadCalls>();
    let view = batches::get(&world.app, &principal, &accepted.request_id).await.unwrap();
    let stored = &view.progress.batch;
    assert_eq!((stored.total, stored.duplicates, stored.unqueued), (1_201, 1, 1_201));
    assert_eq!((stored.state, view.progress.waiting()), (BatchState::Running, 1_201));
    let request = notices::get(&world.app, &principal, &accepted.request_id).await.unwrap();
    assert_eq!(request.state, RequestState::Accepted);
    assert!(attempts_of(&world, &accepted.request_id).await.is_empty());

    let fed = batches::feed(&world.app, None).await.unwrap();
    assert_eq!(fed.queued, 256);
    assert_eq!(
        batches::feed(&world.app, None).await.unwrap().queued,
        0,
        "the account's dial queue is full"
    );
    let attempts = attempts_of(&world, &accepted.request_id).await;
    let number_as_entereds: Vec<&str> =
        attempts.iter().map(|item| item.queued.to_as_entered.as_str()).collect();
    assert_eq!(number_as_entereds, to[..256].iter().map(String::as_str).collect::<Vec<_>>());
    let first = &attempts[0].queued;
    assert_eq!(first.priority, DialPriority::Batch);
    assert_eq!(first.from_number, None, "the caller ID is chosen at dial time");
}

#[tokio::test]
async fn a_late_batch_resumes_in_the_morning() {
    let mut world = World::open().await;
    let mut settings = world.app.settings().clone();
    settings.calls.batch_hours = Some(CampaignHours::default());
    world.app = world.reopen_with_settings(settings).await;
    // From 14:00 in Shanghai to 22:00; batches call from 08:00 to 21:00.
    world.clock.advance_ms(8 * 3_600_000);
    let accepted = send(&world, &batch("13800000001,13800000002"), None).await.unwrap();
    let principal = world.principal::<ReadCalls>();
    assert_eq!(batches::feed(&world.app, None).await.unwrap().queued, 0);
    let view = batches::get(&world.app, &principal, &accepted.request_id).await.unwrap();
    let morning = world.app.clock().now().plus_ms(10 * 3_600_000);
    assert_eq!((view.closed_until, view.progress.waiting()), (Some(morning), 2));

    world.clock.advance_ms(10 * 3_600_000);
    assert_eq!(batches::feed(&world.app, None).await.unwrap().queued, 2);
    let view = batches::get(&world.app, &principal, &accepted.request_id).await.unwrap();
    assert_eq!(view.closed_until, None);
}

#[tokio::test]
async fn accepts_a_batch_only_if_one_number_passes_the_policy_check() {
    let world = World::open().await;
    for (to, expected) in [
        ("110,+85221234567,13800100001", Ok(3)),
        ("110,+85221234567", Err((-5, "emergency_number"))),
        ("+85221234567,x", Err((-5, "destination_not_allowed"))),
        ("x,y", Err((-4, "bad_number"))),
    ] {
        let outcome = send(&world, &batch(to), None).await;
        match (outcome, expected) {
            (Ok(accepted), Ok(total)) => {
                let view =
                    batches::get(&world.app, &world.principal::<ReadCalls>(), &accepted.request_id)
                        .await
                        .unwrap();
                assert_eq!(view.progress.batch.total, total, "{to}");
            }
            (Err(error), Err(expected_error)) => {
                assert_eq!((error.code.status_code, error.code.name), expected_error, "{to}");
            }
            (outcome, _) => panic!("{to}: {outcome:?}"),
        }
    }
    world.trunk_down("carrier-a");
    world.trunk_down("carrier-b");
    assert_eq!(send(&world, &batch("13800100001"), None).await.unwrap_err().code.status_code, -6);
}

#[tokio::test]
async fn rejects_a_json_array_and_explains_the_format() {
    let world = World::open().await;
    let listed = json!(["13800100001", "13900100002"]);
    let body =
        json!({ "appid": APPID, "to": listed, "contents": [{ "type": "digits", "content": "1" }] });
    let error = send(&world, &body, None).await.unwrap_err();
    assert_eq!((error.code.name, error.field.as_deref()), ("bad_parameter", Some("to")));
    assert!(error.detail.contains("comma-separated"), "{}", error.detail);
}

#[tokio::test]
async fn the_same_key_gets_the_same_response_and_one_batch() {
    let world = Arc::new(World::open().await);
    let mut sending = tokio::task::JoinSet::new();
    // The limit on an account's concurrent batches.
    for _ in 0..2 {
        let world = Arc::clone(&world);
        sending.spawn(async move { send(&world, &batch("13800100001,x"), Some("k")).await });
    }
    let responses: Vec<AcceptedBatch> =
        sending.join_all().await.into_iter().map(Result::unwrap).collect();
    assert!(
        responses.iter().all(|item| item.request_id == responses[0].request_id),
        "{responses:?}"
    );
    assert_eq!(responses.iter().filter(|item| !item.replayed).count(), 1);
    let waiting = yunling_store::batches::count_unqueued(
        world.app.store().reader(),
        &AccountId::new(ACCOUNT),
    )
    .await;
    assert_eq!(waiting.unwrap(), 2, "the request that lost the race stores no numbers");
    let other = send(&world, &batch("13800100002"), Some("k")).await.unwrap_err();
    assert_eq!(other.code.name, "idempotency_conflict");
}

#[tokio::test]
async fn discards_a_batch_if_the_client_disconnects() {
    let world = Arc::new(World::open().await);
    let writer = world.app.store().writer();
    let (release_tx, mut release_rx) = tokio::sync::watch::channel(());
    let (entered_tx, mut entered_rx) = tokio::sync::watch::channel(());
    let blocking_write = writer.write(WritePriority::Live, move |_| {
        Box::pin(async move {
            entered_tx.send(()).unwrap();
            release_rx.changed().await.ok();
            Ok::<_, yunling_store::StoreError>(())
        })
    });
    let sending = tokio::spawn({
        let world = Arc::clone(&world);
        async move { send(&world, &batch("13800100001"), Some("k")).await }
    });
    let disconnect = async {
        entered_rx.changed().await.unwrap();
        while world.app.store().writer().waiting(WritePriority::Live) == 0 {
            tokio::task::yield_now().await;
        }
        sending.abort();
        assert!(sending.await.unwrap_err().is_cancelled());
        drop(release_tx);
    };
    let (written, ()) = tokio::join!(blocking_write, disconnect);
    written.unwrap();
    let account = AccountId::new(ACCOUNT);
    let again = send(&world, &batch("13800100001"), Some("k")).await.unwrap();
    assert!(!again.replayed, "the aborted request is not replayed");
    // The first batch's task discards its partial rows.
    let page = yunling_store::PageRequest { after: None, limit: 10 };
    while yunling_store::batches::count_unqueued(world.app.store().reader(), &account)
        .await
        .unwrap()
        != 1
    {
        tokio::task::yield_now().await;
    }
    let all = yunling_store::batches::list(
        world.app.store().reader(),
        &account,
        yunling_domain::Micros(0),
        &page,
    )
    .await
    .unwrap();
    assert_eq!(all.rows.len(), 1);
}

/// Simulates a node that died while loading a batch.
async fn insert_partial_batch(world: &World, id: &RequestId) {
    let (request, partial) = partial_batch_rows(world, id);
    world
        .app
        .store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                requests::insert(tx, &request).await?;
                yunling_store::batches::begin(tx, &partial).await?;
                let numbers: Vec<BatchNumber> = (0..500)
                    .map(|n| BatchNumber {
                        n,
                        to_number: format!("+86138{n:08}"),
                        to_as_entered: "x".into(),
                    })
                    .collect();
                yunling_store::batches::add(tx, &partial.request_id, &numbers).await
            })
        })
        .await
        .unwrap();
}

#[tokio::test]
async fn discards_a_dead_nodes_partial_batch() {
    let world = World::open().await;
    let id = RequestId::new(world.app.ids().generate(IdKind::Request));
    insert_partial_batch(&world, &id).await;
    assert_eq!(
        discard_orphaned(&world.app).await.unwrap(),
        0,
        "a recent batch may still be loading"
    );
    world.clock.advance_ms(11 * 60_000);
    assert_eq!(discard_orphaned(&world.app).await.unwrap(), 1);
    let waiting = yunling_store::batches::count_unqueued(
        world.app.store().reader(),
        &AccountId::new(ACCOUNT),
    )
    .await;
    assert_eq!(waiting.unwrap(), 0);
}

#[tokio::test]
async fn discards_a_partial_batch_at_the_next_start() {
    let world = World::open().await;
    let id = RequestId::new(world.app.ids().generate(IdKind::Request));
    let account = AccountId::new(ACCOUNT);
    insert_partial_batch(&world, &id).await;
    assert!(
        batches::feed(&world.app, None).await.unwrap().batches.is_empty(),
        "a partial batch is not fed"
    );
    assert!(batches::get(&world.app, &world.principal::<ReadCalls>(), &id).await.is_err());
    let complete_batch = send(&world, &batch("13800100001"), None).await.unwrap();
    assert_eq!(discard_partial_imports(&world.app).await.unwrap(), 1);
    assert_eq!(discard_partial_imports(&world.app).await.unwrap(), 0);
    let reader = world.app.store().reader();
    assert!(requests::get(reader, &account, &id).await.unwrap().is_none());
    assert_eq!(yunling_store::batches::count_unqueued(reader, &account).await.unwrap(), 1);
    assert!(
        batches::get(&world.app, &world.principal::<ReadCalls>(), &complete_batch.request_id)
            .await
            .is_ok()
    );
}

fn partial_batch_rows(world: &World, id: &RequestId) -> (NewRequest, NewBatch) {
    let (account, application) =
        (AccountId::new(ACCOUNT), yunling_domain::ApplicationId::new(APPID));
    let created_at = world.app.clock().now();
    let request = NewRequest {
        id: id.clone(),
        account: account.clone(),
        application: application.clone(),
        kind: yunling_store::RequestKind::Batch,
        spec: json!({}),
        to_raw: String::new(),
        userdata: None,
        urls: json!({}),
        from_number: None,
        api_version: String::new(),
        created_at,
    };
    let batch = NewBatch {
        from_pool: None,
        request_id: id.clone(),
        account,
        application,
        node: world.app.settings().node.0,
        from_number: None,
        total: 100_000,
        duplicates: 0,
        created_at,
    };
    (request, batch)
}

#[tokio::test]
async fn limits_an_accounts_pending_numbers() {
    let world = World::open().await;
    let account = AccountId::new(ACCOUNT);
    let config = world.app.config();
    let account = config.account(&account).unwrap();
    assert!(check_pending_limit(&world.app, account, 1_000_000).await.is_ok());
    let error = check_pending_limit(&world.app, account, 1_000_001).await.unwrap_err();
    assert_eq!((error.code.name, error.retry_after_s), ("queue_full", Some(60)));
}
