#![expect(clippy::unwrap_used, reason = "tests")]
use std::sync::atomic::Ordering;

use serde_json::{Value, json};
use yunling_domain::AccountId;
use yunling_store::attempts::{self, DialPriority, for_request};
use yunling_store::requests;

use super::*;
use crate::auth::Operator;
use crate::requests::direct_claims::BusyQueues;
use crate::testing::fakes::{ACCOUNT, APPID, TENANT, World};

/// The sample request from the API specification.
fn sample() -> Value {
    json!({
        "appid": APPID, "from": "01080001001", "to": "13800100001",
        "contents": [
            {"type": "voice", "content": "prompt1.wav"},
            {"type": "digits", "content": "123"},
            {"type": "voice", "content": "prompt1.wav"},
        ],
        "finishkey": "1", "repeatkey": "2", "finishvoice": "prompt3.wav",
    })
}

fn sample_with(changes: Value) -> Value {
    let mut body = sample();
    body.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    body
}

async fn send(world: &World, body: &Value) -> Result<AcceptedCall, AppError> {
    send_with(world, body, None).await
}

async fn send_with(
    world: &World,
    body: &Value,
    key: Option<&str>,
) -> Result<AcceptedCall, AppError> {
    let text = body.to_string();
    let idempotency = key.map(|key| Idempotency::new(key, text.as_bytes())).transpose()?;
    let metadata = RequestMetadata { api_version: "v1".into(), idempotency, traceparent: None };
    super::submit(
        &world.app,
        &world.principal(),
        &NoticeRequest::from_body(text.as_bytes())?,
        metadata,
    )
    .await
}

#[tokio::test]
async fn published_sample_becomes_a_request_and_a_queued_attempt() {
    let world = World::open().await;
    let body =
        sample_with(json!({"userdata": "ud", "times": 3, "cdrUrl": "https://x.example/cdr"}));
    let accepted = send(&world, &body).await.unwrap();
    assert!(
        accepted.request_id.as_str().starts_with("RQ")
            && accepted.call_id.as_str().starts_with("CA")
    );
    assert_eq!(world.wake.dispatcher.load(Ordering::Relaxed), 1);

    let account = AccountId::new(ACCOUNT);
    let reader = world.app.store().reader();
    let stored =
        requests::get(reader, &account, &accepted.request_id).await.unwrap().unwrap().accepted;
    assert_eq!(stored.userdata.as_deref(), Some("ud"));
    assert_eq!(stored.from_number.as_deref(), Some("01080001001"));
    assert_eq!(stored.api_version, "v1");
    assert_eq!(stored.urls, json!({"cdr": "https://x.example/cdr", "status": null}));
    assert_eq!((&stored.spec["times"], &stored.spec["finish_key"]), (&json!(3), &json!("1")));

    let attempts = for_request(reader, &account, &accepted.request_id).await.unwrap();
    let queued = &attempts[0].queued;
    let now = world.app.clock().now();
    assert_eq!(
        (attempts.len(), &queued.call_id, queued.priority),
        (1, &accepted.call_id, DialPriority::Notice)
    );
    assert_eq!(
        (queued.to_number.as_str(), queued.to_as_entered.as_str()),
        ("+8613800100001", "13800100001")
    );
    assert_eq!(queued.from_number.as_deref(), Some("+861080001001"));
    assert_eq!((queued.due_at, queued.deadline_at), (now, now.plus_ms(30_000)));
    assert_eq!(queued.rule.as_deref(), Some("passed"));
}

// The accepted forms are specified in `docs/spec/RESOLUTIONS.md`.
#[tokio::test]
async fn fields_are_parsed_leniently() {
    let world = World::open().await;
    let many: Vec<Value> = (0..50).map(|_| json!({"type": "digits", "content": 1})).collect();
    let valid = [
        json!({"from": null, "userdata": "", "times": "", "finishkey": null}),
        json!({"to": "+86 138 0010 0001"}),
        json!({"to": "010-80001001"}),
        json!({"times": "1", "finishkey": 1, "repeatkey": "any"}),
        json!({"contents": "[{\"type\":\"digits\",\"content\":\"1\"}]"}),
        json!({"contents": many}),
        json!({"contents": [{"type": "money", "content": 2.14}, {"type": "time", "content": "2013-07-30", "lang": "en"}]}),
        json!({"lang": "en"}),
    ];
    for changes in valid {
        // The account's queue holds only three requests.
        let world = if world.wake.dispatcher.load(Ordering::Relaxed) < 3 {
            &world
        } else {
            &World::open().await
        };
        let outcome = send(world, &sample_with(changes.clone())).await;
        assert!(outcome.is_ok(), "{changes}: {outcome:?}");
    }
}

#[tokio::test]
async fn every_refusal_has_its_code_and_names_its_field() {
    let world = World::open().await;
    let too_many: Vec<Value> = (0..51).map(|_| json!({"type": "digits", "content": "1"})).collect();
    let long = "x".repeat(4_097);
    let cases = [
        (json!({"appid": null}), -3, "missing_application", "appid"),
        (json!({"appid": {}}), -3, "unknown_application", "appid"),
        (json!({"appid": "33"}), -3, "unknown_application", "appid"), // another account's
        (json!({"appid": "no", "to": null}), -3, "unknown_application", "appid"),
        (json!({"to": ""}), -4, "missing_parameter", "to"),
        (json!({"contents": null}), -4, "missing_parameter", "contents"),
        (json!({"contents": null, "times": 9}), -4, "missing_parameter", "contents"), // missing before invalid
        (json!({"contents": ""}), -4, "missing_parameter", "contents"),
        (json!({"contents": []}), -4, "bad_parameter", "contents"),
        (json!({"contents": "hello"}), -4, "bad_parameter", "contents"),
        (json!({"contents": 1}), -4, "bad_parameter", "contents"),
        (json!({"contents": too_many}), -4, "bad_parameter", "contents"),
        (json!({"contents": ["x"]}), -4, "bad_parameter", "contents[0]"),
        (json!({"contents": [{"content": "x"}]}), -4, "missing_parameter", "contents[0].type"),
        (json!({"contents": [{"type": "voice"}]}), -4, "missing_parameter", "contents[0].content"),
        (
            json!({"contents": [{"type": "song", "content": "x"}]}),
            -4,
            "bad_parameter",
            "contents[0].type",
        ),
        (
            json!({"contents": [{"type": "money", "content": "2.145"}]}),
            -4,
            "unspeakable",
            "contents[0].content",
        ),
        (
            json!({"contents": [{"type": "time", "content": "2013-02-30"}]}),
            -4,
            "unspeakable",
            "contents[0].content",
        ),
        (
            json!({"contents": [{"type": "digits", "content": "1", "lang": "fr"}]}),
            -4,
            "bad_parameter",
            "contents[0].lang",
        ),
        (
            json!({"contents": [{"type": "voice", "content": "../x"}]}),
            -4,
            "bad_parameter",
            "contents[0].content",
        ),
        (
            json!({"contents": [{"type": "voice", "content": "gone.wav"}]}),
            -4,
            "unknown_media",
            "contents[0].content",
        ),
        (json!({"finishvoice": "gone.wav"}), -4, "unknown_media", "finishvoice"),
        (json!({"to": "1380010000"}), -4, "bad_number", "to"),
        (json!({"to": ["13800100001"]}), -4, "bad_parameter", "to"),
        (json!({"to": "4008001234"}), -4, "bad_number", "to"),
        (json!({"to": "01080001001转1"}), -4, "bad_number", "to"),
        (json!({"from": "nobody"}), -4, "bad_number", "from"),
        (json!({"times": "4"}), -4, "bad_parameter", "times"),
        (json!({"finishkey": "12"}), -4, "bad_parameter", "finishkey"),
        (json!({"repeatkey": "A"}), -4, "bad_parameter", "repeatkey"),
        (json!({"userdata": long}), -4, "bad_parameter", "userdata"),
        (json!({"lang": "fr"}), -4, "bad_parameter", "lang"),
        (json!({"cdrUrl": "ftp://x"}), -4, "bad_parameter", "cdrUrl"),
        (json!({"statusUrl": "x"}), -4, "bad_parameter", "statusUrl"),
        (json!({"to": "110"}), -5, "emergency_number", ""),
        (json!({"to": "+85221234567"}), -5, "destination_not_allowed", ""),
        (json!({"from": "01080009999"}), -5, "caller_id_not_owned", ""),
        (json!({"from": "01080001002"}), -5, "caller_id_not_for_application", ""),
    ];
    for (changes, api_code, name, field) in cases {
        let error = send(&world, &sample_with(changes.clone())).await.unwrap_err();
        let actual =
            (error.code.status_code, error.code.name, error.field.as_deref().unwrap_or_default());
        assert_eq!(actual, (api_code, name, field), "{changes}: {}", error.detail);
        assert!(!error.detail.is_empty());
        if name.starts_with("missing") {
            assert_eq!(error.detail, format!("missing {field}"));
        }
    }
    assert_eq!(world.wake.dispatcher.load(Ordering::Relaxed), 0);
    let account = AccountId::new(ACCOUNT);
    assert_eq!(
        attempts::queue_len(world.app.store().reader(), &account, DialPriority::Notice)
            .await
            .unwrap(),
        0
    );
}

#[tokio::test]
async fn down_trunk_is_skipped_and_all_down_returns_minus_six() {
    let world = World::open().await;
    world.trunk_down("carrier-a");
    assert!(send(&world, &sample()).await.is_ok());
    world.trunk_down("carrier-b");
    let error = send(&world, &sample()).await.unwrap_err();
    assert_eq!((error.code.status_code, error.code.name), (-6, "all_trunks_down"));
}

#[tokio::test]
async fn a_route_chooses_the_trunks_or_refuses() {
    let world = World::open().await;
    let routed = |trunk: &str| {
        let third = "  - { name: carrier-c, uri: \"sip:127.0.0.1:5072\" }\naccounts:";
        let tenant = crate::testing::fakes::TENANT.replace("accounts:", third);
        format!("{tenant}routes: [{{ prefix: \"0086138\", trunks: [{trunk}] }}]\n")
    };
    let message = world.apply(&routed("carrier-x")).await.unwrap_err().to_string();
    assert!(message.contains("carrier-x"), "{message}");
    world.apply(&routed("carrier-b")).await.unwrap();
    world.trunk_down("carrier-a");
    assert!(send(&world, &sample()).await.is_ok());
    world.apply(&routed("carrier-c")).await.unwrap();
    let error = send(&world, &sample()).await.unwrap_err();
    assert_eq!((error.code.status_code, error.code.number), (-5, 20_007));
    let elsewhere = sample_with(json!({ "to": "13900100001" }));
    assert!(send(&world, &elsewhere).await.is_ok(), "the route does not apply to other prefixes");
}

#[tokio::test]
async fn an_application_may_have_other_destinations_allowed() {
    let world = World::open().await;
    let body = json!({"appid": "22", "to": "0085221234567", "contents": [{"type": "digits", "content": "1"}]});
    let accepted = send(&world, &body).await.unwrap();
    let account = AccountId::new(ACCOUNT);
    let attempts =
        for_request(world.app.store().reader(), &account, &accepted.request_id).await.unwrap();
    assert_eq!(attempts[0].queued.to_number, "+85221234567");
    assert_eq!(
        attempts[0].queued.from_number.as_deref(),
        Some("+861080001001"),
        "the first permitted caller ID is used"
    );
    let landline = json!({"appid": "22", "to": "01080001001", "contents": [{"type": "digits", "content": "1"}]});
    assert_eq!(send(&world, &landline).await.unwrap_err().code.name, "destination_not_allowed");
}

#[tokio::test]
async fn full_queue_rejects_with_retry_after() {
    let world = World::open().await;
    for _ in 0..3 {
        send(&world, &sample()).await.unwrap();
    }
    let error = send(&world, &sample()).await.unwrap_err();
    assert_eq!(
        (error.code.status_code, error.code.name, error.retry_after_s),
        (-5, "queue_full", Some(15))
    );
}

#[tokio::test]
async fn same_idempotency_key_gets_the_same_response_and_one_call() {
    let world = World::open().await;
    let first = send_with(&world, &sample(), Some("k")).await.unwrap();
    let again = send_with(&world, &sample(), Some("k")).await.unwrap();
    assert_eq!((&again.request_id, &again.call_id), (&first.request_id, &first.call_id));
    assert!(!first.replayed && again.replayed);
    assert_eq!(world.wake.dispatcher.load(Ordering::Relaxed), 1);

    let other = send_with(&world, &sample_with(json!({"times": 1})), Some("k")).await.unwrap_err();
    assert_eq!(other.code.name, "idempotency_conflict");
    let foreign = Operator::authenticated("test").in_account(AccountId::new("other"));
    let body = sample().to_string();
    let metadata = RequestMetadata {
        idempotency: Some(Idempotency::new("k", body.as_bytes()).unwrap()),
        ..RequestMetadata::default()
    };
    let request = NoticeRequest::from_body(body.as_bytes()).unwrap();
    let error = super::submit(&world.app, &foreign, &request, metadata).await.unwrap_err();
    assert_eq!(
        error.code.name, "unknown_application",
        "idempotency keys are scoped to the account"
    );
    let account = AccountId::new(ACCOUNT);
    assert_eq!(
        attempts::queue_len(world.app.store().reader(), &account, DialPriority::Notice)
            .await
            .unwrap(),
        1
    );

    for key in ["".to_owned(), "键".repeat(256)] {
        let error = send_with(&world, &sample(), Some(&key)).await.unwrap_err();
        assert_eq!(error.code.name, "bad_idempotency_key");
    }
    assert!(send_with(&world, &sample(), Some(&"键".repeat(255))).await.is_ok());
}

#[tokio::test]
async fn concurrent_requests_with_one_idempotency_key_make_one_call() {
    let world = Arc::new(World::open().await);
    let mut sending = tokio::task::JoinSet::new();
    for _ in 0..20 {
        let world = Arc::clone(&world);
        sending.spawn(async move { send_with(&world, &sample(), Some("k")).await });
    }
    let accepted: Vec<AcceptedCall> =
        sending.join_all().await.into_iter().map(Result::unwrap).collect();
    assert!(accepted.iter().all(|response| response.call_id == accepted[0].call_id));
    assert_eq!(accepted.iter().filter(|response| !response.replayed).count(), 1);
    let account = AccountId::new(ACCOUNT);
    assert_eq!(
        attempts::queue_len(world.app.store().reader(), &account, DialPriority::Notice)
            .await
            .unwrap(),
        1
    );
}

#[tokio::test]
async fn a_refusal_is_not_remembered() {
    let world = World::open().await;
    world.trunk_down("carrier-a");
    world.trunk_down("carrier-b");
    assert_eq!(send_with(&world, &sample(), Some("k")).await.unwrap_err().code.status_code, -6);
    world.trunk_up("carrier-a");
    assert!(send_with(&world, &sample(), Some("k")).await.is_ok());
}

#[tokio::test]
async fn a_closed_database_is_the_platforms_fault() {
    let world = World::open().await;
    world.app.store().clone().close().await.unwrap();
    let error = send(&world, &sample()).await.unwrap_err();
    assert_eq!(error.code.status_code, -5);
    assert_eq!(error.code.fault, yunling_domain::Fault::Platform, "{error}");
}

#[tokio::test]
async fn configuration_change_applies_to_the_next_request() {
    let world = World::open().await;
    let narrowed = TENANT.replace("notice_url:", "destinations: [landline]\n        notice_url:");
    world.apply(&narrowed).await.unwrap();
    assert_eq!(send(&world, &sample()).await.unwrap_err().code.name, "destination_not_allowed");
}

async fn stored_attempt(world: &World, accepted: AcceptedCall) -> attempts::Attempt {
    let (reader, account) = (world.app.store().reader(), AccountId::new(ACCOUNT));
    attempts::for_call(reader, &account, &accepted.call_id).await.unwrap().unwrap()
}

#[tokio::test]
async fn a_notice_is_claimed_on_arrival_only_if_the_dispatcher_can_take_it() {
    let world = World::open().await;
    let claims = world.app.direct_claims();
    let mut dispatcher = claims.open(world.app.settings().node.0, 30_000);
    let accept = async || stored_attempt(&world, send(&world, &sample()).await.unwrap()).await;

    let claimed = accept().await;
    assert_eq!(claimed.state, attempts::AttemptState::Claimed);
    assert_eq!(dispatcher.try_recv().unwrap(), claimed);

    let own_queue = (DialPriority::Notice, AccountId::new(ACCOUNT));
    for busy in [
        BusyQueues { accounts: [own_queue].into(), ..BusyQueues::default() },
        BusyQueues { priorities: vec![DialPriority::Notice], ..BusyQueues::default() },
    ] {
        claims.set_busy(busy);
        assert_eq!(accept().await.state, attempts::AttemptState::Queued);
    }
    claims.set_busy(BusyQueues::default());
    dispatcher.close();
    // The cached length of the queue still includes the claimed notice.
    world.clock.advance_ms(1_000);
    assert_eq!(accept().await.state, attempts::AttemptState::Queued);
    assert_eq!(dispatcher.recv().await, None);
}

#[tokio::test]
async fn a_claimed_notice_reaches_the_dispatcher_after_its_request_is_dropped() {
    let (world, body) = (World::open().await, sample());
    // This caches the queue's length, so the next request reaches its write in one poll.
    send(&world, &body).await.unwrap();
    let mut dispatcher = world.app.direct_claims().open(world.app.settings().node.0, 30_000);
    tokio::select! {
        biased;
        _ = send(&world, &body) => panic!("the request did not wait for its commit"),
        () = async {} => {}
    }
    let claimed = tokio::time::timeout(std::time::Duration::from_secs(10), dispatcher.recv());
    assert_eq!(claimed.await.unwrap().unwrap().state, attempts::AttemptState::Claimed);
}
