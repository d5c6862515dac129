//! The click-to-call rules in docs/spec/RESOLUTIONS.md that the API layer enforces.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::ports::{Busy, CommandError};
use yunling_app::requests::click_to_call_spec::ClickToCallSpec;
use yunling_domain::conversation::{AddRefusal, RecordMode, Ringback};
use yunling_domain::error_code::NO_TRUNK;
use yunling_domain::{AccountId, ConversationId, NodeNumber, RequestId};
use yunling_store::attempts::cross_tenant::{ClaimRequest, claim_due};
use yunling_store::attempts::{self, DialPriority, Invite};
use yunling_store::requests::{self, Request};
use yunling_store::{StoreError, WritePriority};

use super::{
    application_path, envelope, mark_connected, open, path, post, sample, sample_with,
    start_click_to_call, stored_click_to_call,
};
use crate::api::tests::support::world::{
    ACCOUNT, APPID, OTHER, OTHER_TOKEN, SEMANTIC_APPID, SUSPENDED, SUSPENDED_TOKEN, TOKEN, World,
    basic,
};

async fn stored_request(world: &World, id: &RequestId) -> (Request, ClickToCallSpec) {
    let account = AccountId::new(ACCOUNT);
    let request = requests::get(world.app.store().reader(), &account, id).await.unwrap().unwrap();
    let spec = serde_json::from_value(request.accepted.spec.clone()).unwrap();
    (request, spec)
}

#[tokio::test]
async fn click_to_call_gets_published_response_and_is_stored_in_full() {
    let (world, conversations) = open().await;
    let body = sample_with(&json!({
        "calleeCli": "010-80001001", "ringback_mode": 1, "record": true, "maxDuration": "300",
        "greetVoice": "prompt1.wav", "lastMinVoice": "prompt2.wav", "userData": "order 长",
        "maskedCallee": "true", "cdrUrl": "http://127.0.0.1:9001/own",
    }));
    let response = post(&world, &format!("/2013-12-26{}", path()), &body).await;
    assert_eq!(response.status, StatusCode::OK);
    let fields: Vec<&String> = response.body.as_object().unwrap().keys().collect();
    assert_eq!(fields, ["conversationSid", "statusCode", "statusMsg"]);
    assert_eq!(envelope(&response)[..2], ["00000", "success"]);
    let sid = response.body["conversationSid"].as_str().unwrap();
    assert!(sid.len() == 34 && sid.starts_with("CV10000"), "{sid}");

    let click = stored_click_to_call(&world, sid).await;
    assert!(click.masked && click.subject.is_none());
    let (request, spec) = stored_request(&world, &click.request).await;
    assert_eq!(request.accepted.api_version, "2013-12-26");
    assert_eq!(request.accepted.userdata.as_deref(), Some("order 长"));
    assert_eq!(request.accepted.urls["cdr"], "http://127.0.0.1:9001/own");
    assert_eq!(request.accepted.urls["status"], "http://127.0.0.1:9000/status");
    assert_eq!(spec.callee.number, "+8613800100002");
    assert_eq!(
        (spec.caller.number_as_entered.as_str(), spec.caller.caller_id.as_str()),
        ("13800100001", "+861080001001")
    );
    assert_eq!((spec.ringback, spec.record), (Ringback::Custom, RecordMode::FromAnswer));
    assert_eq!(spec.max_duration_s, Some(300));
    assert_eq!(spec.voices.greet.as_deref(), Some("prompt1.wav"));
    assert_eq!(spec.last_minute_voice.as_deref(), Some("prompt2.wav"));

    let attempt = world.attempt(click.caller_call.as_str()).await;
    assert_eq!(attempt.queued.priority, DialPriority::Interactive);
    assert_eq!(attempt.queued.to_number, "+8613800100001");
    assert_eq!(attempt.queued.conversation_id.as_str(), sid);
    let reserved = conversations.reserved.lock().clone();
    assert_eq!((reserved.len(), &reserved[0].1), (1, &spec.caller));
    assert!(
        conversations.released.lock().is_empty(),
        "the conversation holds the reserved channel"
    );
}

#[tokio::test]
async fn accepts_json_forms_and_published_path_variants() {
    let (world, _) = open().await;
    let authorization = basic(ACCOUNT, TOKEN);
    let json = sample().to_string();
    let form = "action=CLICK2CALL&caller=138+0010+0001&callee=%2B8613800100002&record=1";
    let cases = [
        ("application/json;charset=utf-8", json.as_str(), path()),
        ("text/plain", &json, path()),
        ("application/x-www-form-urlencoded", &json, format!("{}/", path())),
        ("application/x-www-form-urlencoded", form, path()),
        ("application/x-www-form-urlencoded; charset=utf-8", form, format!("/v1{}/", path())),
    ];
    for (content_type, body, path) in cases {
        let headers = [
            ("authorization", authorization.as_bytes()),
            ("content-type", content_type.as_bytes()),
        ];
        let response = world.send(Method::POST, &path, &headers, body.as_bytes().to_vec()).await;
        assert_eq!(
            envelope(&response)[0],
            "00000",
            "{content_type} {path} {body}: {}",
            response.text
        );
    }
}

#[tokio::test]
async fn at_a_limit_a_click_to_call_is_refused_at_once_and_nothing_is_stored() {
    let (world, conversations) = open().await;
    let cases = [
        (Busy::Limit("account".into()), "21001", true),
        (Busy::Limit("carrier-a".into()), "21004", true),
        (Busy::TrunksDown, "30001", false),
        (Busy::Refused { code: NO_TRUNK }, "20006", false),
    ];
    for (busy, code, has_retry_after) in cases {
        *conversations.busy.lock() = Some(busy);
        let response = post(&world, &path(), &sample()).await;
        assert_eq!(envelope(&response)[0], code, "{}", response.text);
        assert_eq!(response.header("retry-after").is_some(), has_retry_after);
        assert!(!response.text.contains("carrier-a"), "the response does not name the trunk");
    }
    // A paced request waits instead of failing, unless the wait would take seconds.
    let now = world.app.clock().now();
    *conversations.busy.lock() = Some(Busy::Paced(now.plus_ms(60_000)));
    let response = post(&world, &path(), &sample()).await;
    assert_eq!(envelope(&response)[0], "21004", "{}", response.text);
    assert_eq!(world.queued_calls().await, 0);
    *conversations.busy.lock() = None;
    *conversations.paced.lock() = Some(Busy::Paced(now.plus_ms(50)));
    let response = post(&world, &path(), &sample()).await;
    assert_eq!(envelope(&response)[0], "00000", "{}", response.text);
    world.app.store().clone().close().await.unwrap();
    let response = post(&world, &path(), &sample()).await;
    assert!(envelope(&response)[0].starts_with('5'), "{}", response.text);
}

#[tokio::test]
async fn replayed_click_to_call_reserves_no_second_channel() {
    let (world, conversations) = open().await;
    let authorization = basic(ACCOUNT, TOKEN);
    let body = sample().to_string().into_bytes();
    let headers =
        [("authorization", authorization.as_bytes()), ("idempotency-key", "one click".as_bytes())];
    let first = world.send(Method::POST, &path(), &headers, body.clone()).await;
    let second = world.send(Method::POST, &path(), &headers, body).await;
    assert_eq!(first.body, second.body);
    assert_eq!(second.header("idempotent-replayed"), Some("true"));
    assert_eq!(conversations.reserved.lock().len(), 1, "a replay reserves no channel");
    assert_eq!(world.queued_calls().await, 1);
    let other = sample_with(&json!({ "record": 1 })).to_string().into_bytes();
    let response = world.send(Method::POST, &path(), &headers, other).await;
    assert_eq!(envelope(&response)[0], "11007", "{}", response.text);
    // The voice API has its own idempotency keys.
    let notice = crate::api::tests::support::world::sample().to_string().into_bytes();
    let response = world
        .send(Method::POST, &crate::api::tests::support::world::notices_path(), &headers, notice)
        .await;
    assert_eq!(response.body["statusCode"], "0", "{}", response.text);
}

#[tokio::test]
async fn cancel_call_is_idempotent_and_add_call_has_a_code_for_each_refusal() {
    let (world, conversations) = open().await;
    let sid = start_click_to_call(&world, &json!({})).await;
    let conversation_path = format!("{}/{sid}", path());
    for action in ["cancelCall", "CANCELCALL"] {
        let response = post(&world, &conversation_path, &json!({ "action": action })).await;
        assert_eq!(envelope(&response)[..2], ["00000", "success"], "{}", response.text);
    }
    assert_eq!(*conversations.cancelled.lock(), [sid.clone(), sid.clone()]);

    let add_call =
        json!({ "action": "addCall", "callee": "13800100003", "record": 0, "timeout": "0" });
    let response = post(&world, &conversation_path, &add_call).await;
    assert_eq!((envelope(&response)[0], response.body["callSid"].as_str()), ("00000", Some("CA3")));
    let added = conversations.added.lock().clone();
    assert_eq!((added[0].callee.number.as_str(), added[0].timeout_s), ("+8613800100003", 120));
    assert_eq!(added[0].record, RecordMode::Off);
    // RESOLUTIONS, record: 1 starts when the called party rings; 2 and true start when it answers.
    for (record, expected) in [
        (json!(1), RecordMode::FromRinging),
        (json!("1"), RecordMode::FromRinging),
        (json!(2), RecordMode::FromAnswer),
        (json!(true), RecordMode::FromAnswer),
    ] {
        let add = json!({ "action": "addCall", "callee": "13800100003", "record": record });
        post(&world, &conversation_path, &add).await;
        let added = conversations.added.lock().last().map(|added| added.record);
        assert_eq!(added, Some(expected), "{record}");
    }
    let cases = [
        (CommandError::Unknown, "22001", "not bridged"),
        (CommandError::Refused(AddRefusal::NotBridged), "22001", "not bridged"),
        (CommandError::Refused(AddRefusal::AlreadyThree), "22002", "already three"),
        (CommandError::Refused(AddRefusal::Ended), "22003", "conversation ended"),
        (CommandError::Busy(Busy::Limit("account".into())), "21001", "account at limit"),
    ];
    for (refusal, code, message) in cases {
        *conversations.add_error.lock() = Some(refusal);
        let response = post(&world, &conversation_path, &add_call).await;
        assert_eq!(envelope(&response)[..2], [code, message], "{}", response.text);
    }
    let response =
        post(&world, &conversation_path, &json!({ "action": "addCall", "callee": "x" })).await;
    assert_eq!(envelope(&response)[..2], ["12005", "invalid callee"]);
}

#[tokio::test]
async fn every_error_has_a_five_digit_code_in_the_ctc_envelope() {
    let (world, _) = open().await;
    let authorization = basic(ACCOUNT, TOKEN);
    let sid = start_click_to_call(&world, &json!({})).await;
    let conversation_path = format!("{}/{sid}", path());
    let unknown_path = format!("{}/CV0", path());
    let other_app = format!("{}/{sid}", application_path(SEMANTIC_APPID));
    let cancel = json!({ "action": "cancelCall" });
    let cases = [
        (Method::PUT, path(), sample(), "11003"),
        (Method::DELETE, conversation_path.clone(), cancel.clone(), "11003"),
        (Method::POST, format!("/v1{}/x/y/z", path()), cancel.clone(), "11004"),
        (
            Method::GET,
            format!("/Accounts/{ACCOUNT}/Applications/{APPID}/ctc"),
            Value::Null,
            "11004",
        ),
        (Method::POST, unknown_path.clone(), cancel.clone(), "11005"),
        (Method::GET, unknown_path, Value::Null, "11005"),
        (Method::POST, conversation_path.clone(), sample(), "12002"),
        (Method::POST, path(), cancel.clone(), "12002"),
        (Method::POST, path(), json!({ "caller": "1" }), "12001"),
        (Method::POST, path(), json!([]), "11001"),
        (Method::POST, application_path("nope"), sample(), "12004"),
        (Method::GET, application_path("nope"), Value::Null, "12004"),
        (Method::GET, format!("{}?limit=0", path()), Value::Null, "12002"),
        (Method::GET, format!("{}?cursor=x", path()), Value::Null, "12002"),
        (Method::GET, format!("{}?startTime=2026", path()), Value::Null, "12002"),
        (Method::GET, format!("{}/%00", path()), Value::Null, "12002"),
    ];
    for (method, path, body, code) in cases {
        let response = world.request(method.clone(), &path, &authorization, body.clone()).await;
        assert_eq!(
            (response.status, envelope(&response)[0]),
            (StatusCode::OK, code),
            "{method} {path}: {}",
            response.text
        );
        assert!(response.body.get("conversationSid").is_none(), "{}", response.text);
    }
    // Another application cannot see the conversation. That application uses semantic statuses.
    let response = world.request(Method::POST, &other_app, &authorization, cancel).await;
    assert_eq!(
        (response.status, envelope(&response)[0]),
        (StatusCode::NOT_FOUND, "11005"),
        "{}",
        response.text
    );
}

#[tokio::test]
async fn missing_wrong_and_foreign_credentials_are_rejected() {
    let (world, conversations) = open().await;
    let sid = start_click_to_call(&world, &json!({})).await;
    let (_, read_key) = world.create_key(&["calls:read"]).await;
    let (_, dial_key) = world.create_key(&["calls:dial"]).await;
    let conversation_path = format!("{}/{sid}", path());
    let suspended_path = format!("/Accounts/{SUSPENDED}/Applications/x/ctc/Conversations");
    let other_account_path = format!("/Accounts/{OTHER}/Applications/33/ctc/Conversations/{sid}");
    let cancel = json!({ "action": "cancelCall" });
    let cases = [
        (Method::POST, path(), String::new(), sample(), "10001"),
        (Method::POST, path(), basic(ACCOUNT, "wrong"), sample(), "10001"),
        (Method::POST, path(), basic(OTHER, OTHER_TOKEN), sample(), "10002"),
        (Method::POST, suspended_path, basic(SUSPENDED, SUSPENDED_TOKEN), sample(), "10003"),
        (Method::POST, path(), basic(ACCOUNT, &read_key), sample(), "10004"),
        (
            Method::POST,
            conversation_path.clone(),
            basic(ACCOUNT, &read_key),
            cancel.clone(),
            "10004",
        ),
        (Method::GET, conversation_path.clone(), basic(ACCOUNT, &dial_key), Value::Null, "10004"),
        (Method::GET, path(), basic(ACCOUNT, &dial_key), Value::Null, "10004"),
        (
            Method::GET,
            format!("{conversation_path}/events"),
            basic(ACCOUNT, &dial_key),
            Value::Null,
            "10004",
        ),
        (Method::POST, other_account_path.clone(), basic(OTHER, OTHER_TOKEN), cancel, "11005"),
        (Method::GET, other_account_path, basic(OTHER, OTHER_TOKEN), Value::Null, "11005"),
        (Method::POST, path(), basic(ACCOUNT, &dial_key), sample(), "00000"),
        (Method::GET, conversation_path, basic(ACCOUNT, &read_key), Value::Null, "00000"),
    ];
    for (method, path, authorization, body, code) in cases {
        let response = world.request(method.clone(), &path, &authorization, body).await;
        assert_eq!(envelope(&response)[0], code, "{method} {path}: {}", response.text);
    }
    assert!(conversations.cancelled.lock().is_empty());
}

#[tokio::test]
async fn conversations_are_read_while_they_wait_and_while_they_run() {
    let (world, conversations) = open().await;
    let sid = start_click_to_call(&world, &json!({ "userData": "order 9" })).await;
    let conversation_path = format!("{}/{sid}", path());
    let response = world.get(&conversation_path).await;
    let record = &response.body["conversation"];
    assert_eq!((&record["state"], &record["userData"]), (&json!("waiting"), &json!("order 9")));
    assert_eq!(record["calls"][0]["to"], "13800100001");
    assert_eq!(record["calls"][0]["callStatus"], "");

    mark_connected(&world, &conversations, &sid).await;
    let response = world.get(&conversation_path).await;
    let record = &response.body["conversation"];
    assert_eq!(response.body["conversationSid"].as_str(), Some(sid.as_str()));
    assert_eq!(record["state"], "connected");
    let leg = &record["calls"][1];
    assert_eq!(
        (&leg["callSeq"], &leg["from"], &leg["to"], &leg["callStatus"]),
        (&json!("1"), &json!("01080001001"), &json!("13800100002"), &json!("answered"))
    );
    assert_eq!(leg["answerTime"].as_str().unwrap().len(), 14);
    let events: Vec<_> =
        record["timeline"].as_array().unwrap().iter().map(|event| &event["event"]).collect();
    assert_eq!(events, ["accepted", "answered", "connected"]);

    let second = start_click_to_call(&world, &json!({ "callee": "13800100009" })).await;
    let first_page = world.get(&format!("{}?limit=1", path())).await;
    let rows = first_page.body["conversations"].as_array().unwrap();
    assert_eq!((rows.len(), rows[0]["conversationSid"].as_str()), (1, Some(second.as_str())));
    assert_eq!((&rows[0]["state"], &rows[0]["callee"]), (&json!("waiting"), &json!("13800100009")));
    let cursor = first_page.body["nextCursor"].as_str().unwrap();
    let next = world.get(&format!("{}?limit=1&cursor={cursor}", path())).await;
    assert_eq!(next.body["conversations"][0]["conversationSid"].as_str(), Some(sid.as_str()));
    assert_eq!(next.body["conversations"][0]["state"], "connected");
    assert!(next.body.get("nextCursor").is_none(), "{}", next.text);
}

/// When another node has claimed the attempt, cancelCall cancels the row before it is dialled, and
/// afterwards marks it for that node to end. Lists show the same state as a single read.
#[tokio::test]
async fn a_conversation_of_another_node_is_listed_and_cancelled_by_its_row() {
    let (world, conversations) = open().await;
    let account = AccountId::new(ACCOUNT);
    let node = "10001".parse::<NodeNumber>().unwrap();
    let sids = [
        start_click_to_call(&world, &json!({})).await,
        start_click_to_call(&world, &json!({})).await,
    ];
    let now = world.app.clock().now();
    let claim = ClaimRequest {
        node,
        now,
        lease_until: now.plus_ms(60_000),
        limits: [2; 4],
        expired_limit: 0,
        skip: Vec::new(),
        skip_requests: Vec::new(),
    };
    let writer = world.app.store().writer();
    let claimed = writer
        .write(WritePriority::Live, move |tx| Box::pin(async move { claim_due(tx, &claim).await }));
    let claimed = claimed.await.unwrap().due;
    let row = |sid: &str| {
        claimed.iter().find(|row| row.queued.conversation_id.as_str() == sid).unwrap().id
    };
    let invite = |id: i64, try_no: u8| {
        let account = account.clone();
        writer.write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                let invite = Invite {
                    node,
                    trunk: "carrier-a".to_owned(),
                    try_no,
                    from_number: "+861080001001".to_owned(),
                    rule: None,
                    at: now,
                    reservation: None,
                };
                attempts::mark_invited(tx, &account, id, &invite).await
            })
        })
    };
    invite(row(&sids[1]), 1).await.unwrap();
    let list = world.get(&path()).await;
    let states: Vec<_> = list.body["conversations"]
        .as_array()
        .unwrap()
        .iter()
        .map(|row| (row["conversationSid"].as_str().unwrap(), row["state"].as_str().unwrap()))
        .collect();
    assert!(states.contains(&(&sids[0], "waiting")), "{states:?}");
    assert!(states.contains(&(&sids[1], "under_way")), "{states:?}");
    let cancel = json!({ "action": "cancelCall" });
    let response = post(&world, &format!("{}/{}", path(), sids[0]), &cancel).await;
    assert_eq!(envelope(&response)[0], "00000", "{}", response.text);
    let dialled = invite(row(&sids[0]), 1).await;
    assert!(
        matches!(dialled, Err(StoreError::Conflict(_))),
        "a cancelled call is not dialled: {dialled:?}"
    );
    let reader = world.app.store().reader();
    assert_eq!(attempts::cross_tenant::hangup_requests(reader, node).await.unwrap(), []);
    for round in ["first request", "repeated request"] {
        let response = post(&world, &format!("{}/{}", path(), sids[1]), &cancel).await;
        assert_eq!(envelope(&response)[0], "00000", "{round}: {}", response.text);
        let hangup_requests = attempts::cross_tenant::hangup_requests(reader, node).await.unwrap();
        assert_eq!(hangup_requests, [(account.clone(), ConversationId::new(&*sids[1]))], "{round}");
    }
    // Until that node sees the mark, it may try the next trunk.
    invite(row(&sids[1]), 2).await.unwrap();
    assert_eq!(conversations.cancelled.lock()[..1], sids[..1]);
}

#[tokio::test]
async fn prompt_of_queued_click_to_call_cannot_be_deleted() {
    let (world, _) = open().await;
    let authorization = basic(ACCOUNT, TOKEN);
    let media_path = |name: &str| format!("/api/v1/applications/{APPID}/media/{name}");
    for name in ["greet.wav", "unused.wav"] {
        assert!(world.upload(&media_path(name), &authorization).await.status.is_success());
    }
    start_click_to_call(&world, &json!({ "greetVoice": "greet.wav" })).await;
    for (name, status) in
        [("greet.wav", StatusCode::CONFLICT), ("unused.wav", StatusCode::NO_CONTENT)]
    {
        let response =
            world.request(Method::DELETE, &media_path(name), &authorization, Value::Null).await;
        assert_eq!(response.status, status, "{name}: {}", response.text);
    }
}
