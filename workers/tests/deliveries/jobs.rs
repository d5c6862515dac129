use std::sync::Arc;

use yunling_domain::{AccountId, Micros};
use yunling_store::cdrs::exports::{ExportFormat, NewExport};
use yunling_store::cdrs::{CdrFilter, exports};
use yunling_store::deliveries::DeliveryState;
use yunling_store::requests::idempotency;
use yunling_store::requests::idempotency::{IdempotencyKey, KeyState};
use yunling_store::{JobPool, WritePriority};
use yunling_testkit::customer::{CustomerServer, OK, ResponseMode, SERVER_ERROR};
use yunling_workers::Workers;

use crate::world::{ACCOUNT, World, until};

/// Far in the past, so that stored wake-ups are due at once by apalis's real clock.
const LONG_AGO: Micros = Micros(1_000_000_000_000_000);
const DAY_MS: i64 = 24 * 3_600 * 1_000;

async fn count_done(world: &World, queue: &str) -> i64 {
    let condition = format!("job_type = '{queue}' AND status = 'Done'");
    world.count(world.jobs_table(), &condition).await
}

#[tokio::test]
async fn workers_deliver_callbacks_and_run_jobs() {
    let receiver =
        CustomerServer::start_with(ResponseMode::Reply(503, "retry-after: 600\r\n", "")).await;
    let world = World::open().await;
    world.clock.set(LONG_AGO);
    let key = IdempotencyKey {
        account: AccountId::new(ACCOUNT),
        key: "k".to_owned(),
        route: "r".to_owned(),
    };
    let key_to_reserve = key.clone();
    let writer = world.app.store().writer();
    let old = LONG_AGO.plus_ms(-DAY_MS - 1);
    let reserving = writer.write(WritePriority::Live, move |tx| {
        Box::pin(async move { idempotency::reserve(tx, &key_to_reserve, "sha", old).await })
    });
    assert_eq!(reserving.await.unwrap(), KeyState::New);

    let workers = Workers::start(world.app.clone(), Arc::clone(&world.wake)).await.unwrap();
    world.enqueue(vec![world.event("1", &receiver.cdr_url())]).await;
    world.wait_for_attempts("1", 1).await;
    for queue in ["wake_delivery", "sweep", "retention", "dead_endpoints"] {
        until(&format!("a job of {queue} is done"), async || count_done(&world, queue).await > 0)
            .await;
    }
    let payloads = match world.app.store().job_pool() {
        JobPool::Sqlite(_) => "SELECT CAST(job AS TEXT) FROM Jobs",
        JobPool::Postgres(_) => "SELECT convert_from(job, 'UTF8') FROM apalis.jobs",
    };
    let endpoint = world.delivery("1").await.0.endpoint_id;
    assert!(world.query_strings(payloads).await.contains(&format!(r#"{{"endpoint":{endpoint}}}"#)));
    let key_state = idempotency::lookup(world.app.store().reader(), &key, "sha").await.unwrap();
    assert_eq!(key_state, KeyState::New, "an idempotency key expires after 24 h");

    receiver.respond_with(OK);
    world.clock.set(world.delivery("1").await.0.next_at);
    world.wait_delivered(&["1".to_owned()]).await;
    workers.stop().await;

    // A second start on the same database.
    let workers = Workers::start(world.app.clone(), Arc::clone(&world.wake)).await.unwrap();
    world.enqueue(vec![world.event("2", &receiver.cdr_url())]).await;
    world.wait_delivered(&["2".to_owned()]).await;
    workers.stop().await;
}

#[tokio::test]
async fn week_old_attempts_and_idle_endpoints_are_deleted() {
    let (world, receiver) = (World::open().await, CustomerServer::start_with(OK).await);
    world.clock.set(LONG_AGO);
    world.enqueue(vec![world.event("kept", &receiver.cdr_url())]).await;
    let (old, young) = (LONG_AGO.0, LONG_AGO.plus_ms(DAY_MS).0);
    for (id, at) in [("old", old), ("young", young)] {
        for sql in [
            format!(
                "INSERT INTO request (id, account, application, kind, state, spec, to_raw, urls, \
                 api_version, created_at) \
                 VALUES ('{id}', 'a', 'a', 'k', 's', '{{}}', '1', '{{}}', 'v', {at})"
            ),
            format!(
                "INSERT INTO attempt (call_id, conversation_id, request_id, account, application, \
                 lane, to_number, to_shown, state, due_at, deadline_at, try_no, ended_at, \
                 created_at) VALUES ('{id}', '{id}', '{id}', 'a', 'a', 1, '1', '1', 4, {at}, {at}, \
                 1, {at}, {at})"
            ),
            format!(
                "INSERT INTO endpoint (account, url_hash, url, consecutive_failures, created_at) \
                 VALUES ('a', '{id}', '{id}', 0, {at})"
            ),
        ] {
            assert_eq!(world.execute(&sql).await, 1);
        }
    }
    world.clock.set(LONG_AGO.plus_ms(7 * DAY_MS + 1));
    let workers = Workers::start(world.app.clone(), Arc::clone(&world.wake)).await.unwrap();
    until("retention is done", async || count_done(&world, "retention").await > 0).await;
    assert_eq!(world.query_strings("SELECT call_id FROM attempt").await, ["young"]);
    let endpoints = world.query_strings("SELECT url FROM endpoint ORDER BY id").await;
    assert_eq!(endpoints, [format!("http://{}", receiver.address), "young".to_owned()]);
    workers.stop().await;
}

#[tokio::test]
async fn apalis_leaves_database_syncing_on() {
    let world = World::open().await;
    let workers = Workers::start(world.app.clone(), Arc::clone(&world.wake)).await.unwrap();
    let (setting, full) = match world.app.store().job_pool() {
        JobPool::Sqlite(_) => ("SELECT CAST(synchronous AS TEXT) FROM pragma_synchronous", "2"),
        JobPool::Postgres(_) => ("SHOW synchronous_commit", "on"),
    };
    assert_eq!(world.query_strings(setting).await, [full]);
    workers.stop().await;
}

#[tokio::test]
async fn an_endpoint_that_fails_for_days_is_disabled_with_an_alarm() {
    let receiver = CustomerServer::start_with(SERVER_ERROR).await;
    let world = World::open().await;
    world.clock.set(LONG_AGO);
    let deliveries = world.start();
    for (id, later_ms) in [("old", 0), ("new", 6 * DAY_MS)] {
        world.clock.set(LONG_AGO.plus_ms(later_ms));
        world.enqueue(vec![world.event(id, &receiver.cdr_url())]).await;
        for count in 1..=10 {
            let (delivery, _) = world.wait_for_attempts(id, count).await;
            if delivery.state == DeliveryState::Pending {
                world.clock.set(delivery.next_at);
            }
        }
        assert_eq!(world.delivery(id).await.0.state, DeliveryState::Failed);
    }
    deliveries.stop().await;

    let workers = Workers::start(world.app.clone(), Arc::clone(&world.wake)).await.unwrap();
    until("the endpoint is disabled", async || {
        world.receiver(&receiver.cdr_url()).await.disabled_at.is_some()
    })
    .await;
    let audit = world.audit().await;
    assert_eq!(audit[0].action, "endpoint.disable");
    assert_eq!(audit[0].detail["reason"], "every attempt in the last 5 days failed");
    workers.stop().await;
}

/// Two nodes share one schedule and both store wake-ups. Only the first job with a key is stored,
/// and a duplicate does not discard the rest of its batch.
#[tokio::test]
async fn jobs_with_the_same_key_are_deduplicated() {
    let world = World::open().await;
    world.clock.set(LONG_AGO);
    let one = Workers::start(world.app.clone(), Arc::clone(&world.wake)).await.unwrap();
    let another = Workers::start(world.app.clone(), Arc::clone(&world.wake)).await.unwrap();
    until("retention is done", async || count_done(&world, "retention").await > 0).await;
    until("a sweep is done", async || count_done(&world, "sweep").await > 0).await;
    for queue in ["retention", "sweep", "dead_endpoints"] {
        let jobs = world.count(world.jobs_table(), &format!("job_type = '{queue}'")).await;
        assert_eq!(jobs, 1, "{queue}: one job per time slot of the fake clock");
    }
    one.stop().await;
    another.stop().await;
}

/// Each job runs on one of the two nodes, which may always be the same one.
#[tokio::test]
async fn a_node_deletes_its_exports_though_another_one_gets_the_jobs() {
    let world = World::open().await;
    world.clock.set(LONG_AGO);
    let another = Workers::start(world.app.clone(), Arc::clone(&world.wake)).await.unwrap();
    until("the call_records job is done", async || count_done(&world, "call_records").await > 0)
        .await;
    let export = NewExport {
        id: "EX1".to_owned(),
        account: AccountId::new(ACCOUNT),
        actor: "test".to_owned(),
        format: ExportFormat::Csv,
        filter: CdrFilter::default(),
        sees_numbers: true,
        sees_recordings: true,
        schedule: None,
        notify_application: None,
        created_at: LONG_AGO,
        due_at: LONG_AGO,
    };
    // Cancel the export so that it expires.
    let writer = world.app.store().writer();
    let cancelled = writer.write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            exports::insert(tx, &export).await?;
            exports::cancel(tx, &export.account, &export.id, LONG_AGO).await
        })
    });
    assert!(cancelled.await.unwrap());
    assert_eq!(world.execute("UPDATE cdr_export SET node = '10000'").await, 1);
    let workers = Workers::start(world.app.clone(), Arc::clone(&world.wake)).await.unwrap();
    until("the expired export is deleted", async || {
        world.count("cdr_export", "expires_at IS NULL").await == 1
    })
    .await;
    workers.stop().await;
    another.stop().await;
}
