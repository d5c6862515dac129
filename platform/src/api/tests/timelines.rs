//! Reading and streaming a conversation's timeline, and access to it.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_domain::event::{ConversationEvent, EventBody};
use yunling_domain::{AccountId, ConversationId};
use yunling_store::WritePriority;
use yunling_store::attempts::cross_tenant::{ClaimRequest, claim_due};

use super::ctc;
use super::support::fake_conversations::FakeConversations;
use super::support::users::OWNER;
use super::support::world::{ACCOUNT, TOKEN, World, basic, sample};

fn path(id: &str) -> String {
    format!("/api/v1/conversations/{id}/timeline")
}

/// Parses an event stream into each event's type and data.
fn events(text: &str) -> Vec<(String, Value)> {
    let parsed = text.split("\n\n").filter_map(|event| {
        let field = |name: &str| event.lines().find_map(|line| line.strip_prefix(name));
        let data = serde_json::from_str(field("data:")?.trim()).unwrap();
        Some((field("event:")?.trim().to_owned(), data))
    });
    parsed.collect()
}

fn kinds(events: &Value) -> Vec<&str> {
    events.as_array().unwrap().iter().map(|event| event["kind"].as_str().unwrap()).collect()
}

#[tokio::test]
async fn timeline_is_the_same_for_every_id_of_a_notice() {
    let world = World::open().await;
    let queued = world.finished_notice().await.queued;
    let (conversation, call) = (queued.conversation_id.as_str(), queued.call_id.as_str());
    let timeline = world.get(&path(conversation)).await;
    assert_eq!(timeline.status, StatusCode::OK, "{}", timeline.text);
    for id in [call, queued.request_id.as_str()] {
        assert_eq!(world.get(&path(id)).await.body["events"], timeline.body["events"], "{id}");
    }
    let summary = &timeline.body["conversation"];
    let expected = json!({
        "id": conversation, "kind": "notice", "state": "ended", "result": "answered",
        "requestId": queued.request_id.as_str(), "applicationSid": super::support::world::APPID,
        "from": "+861080001001", "to": "+8613800100001",
        "startedAt": summary["startedAt"], "endedAt": summary["endedAt"],
        "summary": {
            "callType": "notice", "customer": "13800100001", "hotline": "01080001001",
            "startTime": summary["summary"]["startTime"], "talkDuration": "15", "waitDuration": "",
            "queues": "", "agents": "", "lastStep": "", "dispositions": "", "notes": "",
            "surveyStatus": "", "surveyScore": "", "surveyLabel": "",
        },
    });
    assert_eq!(summary, &expected);
    assert_eq!(kinds(&timeline.body["events"]), ["trying", "ringing"]);
    let ringing = &timeline.body["events"][1];
    assert_eq!((&ringing["leg"], &ringing["title"]["zh"]), (&json!(0), &json!("振铃（180）")));
    let leg = &timeline.body["legs"][0];
    assert_eq!(
        (&leg["callId"], &leg["party"], &leg["trunk"], &leg["outcome"]),
        (&json!(call), &json!("callee"), &json!("carrier-a"), &json!("completed"))
    );
    let delivery = &timeline.body["deliveries"][0];
    assert_eq!((&delivery["kind"], &delivery["attempts"]), (&json!("notice.result"), &json!([])));

    // Callbacks are hidden from a key that may not read deliveries.
    let (_, key) = world.create_key(&["calls:read"]).await;
    let response =
        world.request(Method::GET, &path(call), &basic(ACCOUNT, &key), Value::Null).await;
    assert_eq!((response.status, &response.body["deliveries"]), (StatusCode::OK, &json!([])));

    let batch = format!("/Accounts/{ACCOUNT}/BatchVoiceNotices");
    let accepted = world.request(Method::POST, &batch, &basic(ACCOUNT, TOKEN), sample()).await;
    let response = world.get(&path(accepted.body["requestid"].as_str().unwrap())).await;
    assert_eq!(
        (response.status, &response.body["code"]),
        (StatusCode::CONFLICT, &json!("many_conversations"))
    );
    assert_eq!(world.get(&path("CV0")).await.status, StatusCode::NOT_FOUND);
}

/// The stream can be opened before any node has claimed the call.
#[tokio::test]
async fn notice_events_are_streamed_from_queue_to_end() {
    let world = World::open().await;
    let accepted = world.send_notice(&sample()).await;
    let attempt = world.attempt(accepted.body["callid"].as_str().unwrap()).await;
    let queued = attempt.queued.clone();
    let queued_timeline = world.get(&path(queued.call_id.as_str())).await.body;
    assert_eq!(queued_timeline["conversation"]["state"], "queued");
    assert_eq!(kinds(&queued_timeline["events"]), ["accepted"]);

    let events_path = format!("/api/v1/conversations/{}/events", queued.request_id);
    let authorization = basic(ACCOUNT, TOKEN);
    let request = world.request(Method::GET, &events_path, &authorization, Value::Null);
    let runtime = async {
        let event_log = world.app.live_event_logs().begin(&queued.account, &queued.conversation_id);
        let emit = |body| {
            let event = event_log.add(queued.created_at, None, body);
            world.app.events().publish(&queued.conversation_id, &event);
        };
        emit(EventBody::Accepted { to: queued.to_as_entered.clone() });
        emit(EventBody::Trying);
        emit(EventBody::Answered);
        // The CDR is stored before the live event log is dropped.
        world.finish_with_events(attempt, &event_log.events()).await;
        drop(event_log);
        std::future::pending::<()>().await;
    };
    let response = tokio::select! {
        response = request => response,
        () = runtime => unreachable!("the fake runtime never finishes"),
    };
    assert_eq!(response.header("content-type"), Some("text/event-stream"));
    let parsed = events(&response.text);
    let (last, earlier_events) = parsed.split_last().unwrap();
    assert_eq!((last.0.as_str(), &last.1["detail"]["reason"]), ("end", &json!("ended")));
    assert!(earlier_events.iter().all(|(kind, _)| kind == "timeline"), "{}", response.text);
    let event_kinds: Vec<_> =
        earlier_events.iter().map(|(_, event)| event["kind"].as_str().unwrap()).collect();
    assert_eq!(event_kinds, ["accepted", "trying", "answered"], "{}", response.text);
}

/// A console page's event stream does not outlive the session that opened it.
#[tokio::test]
async fn a_stream_ends_with_its_session() {
    let world = World::with_users().await;
    let accepted = world.send_notice(&sample()).await;
    let events_path =
        format!("/api/v1/conversations/{}/events", accepted.body["requestid"].as_str().unwrap());
    let bearer = world.bearer(OWNER).await;
    let stream = world.open_stream(&events_path, &bearer).await;
    world.request(Method::DELETE, "/api/v1/sessions/current", &bearer, Value::Null).await;
    let text = stream.into_string().await.unwrap();
    let parsed = events(&text);
    let last = parsed.last().unwrap_or_else(|| panic!("{text}"));
    assert_eq!(
        (last.0.as_str(), &last.1["detail"]["reason"]),
        ("end", &json!("credential_revoked"))
    );
}

#[tokio::test]
async fn masked_numbers_stay_masked_in_timelines_and_lists() {
    let world = World::open().await;
    let conversations = FakeConversations::install(&world.app);
    let sid = ctc::start_click_to_call(&world, &json!({ "maskedCallee": true })).await;
    ctc::mark_connected(&world, &conversations, &sid).await;
    let now = world.app.clock().now();
    let claim = ClaimRequest {
        node: "10000".parse().unwrap(),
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
    assert_eq!(claimed.await.unwrap().due.len(), 1);
    let (_, key) = world.create_key(&["calls:read"]).await;
    let (_, unmasking_key) = world.create_key(&["calls:read", "numbers:read"]).await;
    for (key, callee) in [(key, "138****0002"), (unmasking_key, "+8613800100002")] {
        let authorization = basic(ACCOUNT, &key);
        let list = world
            .request(Method::GET, "/api/v1/live-conversations", &authorization, Value::Null)
            .await;
        let row = &list.body["conversations"][0];
        assert_eq!((&row["conversationId"], &row["kind"]), (&json!(sid), &json!("click")));
        assert_eq!((&row["from"], &row["to"]), (&json!("+8613800100001"), &json!(callee)));
        let timeline = world.request(Method::GET, &path(&sid), &authorization, Value::Null).await;
        assert_eq!(timeline.body["conversation"]["to"], callee, "{}", timeline.text);
        let is_unmasked = timeline.text.contains("13800100002");
        assert_eq!(is_unmasked, callee.starts_with('+'), "{}", timeline.text);
    }
}

#[tokio::test]
async fn timeline_is_hidden_from_other_accounts() {
    let world = World::open().await;
    let (account, id) = (AccountId::new("other"), ConversationId::new("CV9"));
    let event_log = world.app.live_event_logs().begin(&account, &id);
    let event: ConversationEvent = event_log.add(world.app.clock().now(), None, EventBody::Trying);
    assert_eq!(event.seq, 0);
    for path in [path("CV9"), "/api/v1/conversations/CV9/events".to_owned()] {
        assert_eq!(world.get(&path).await.status, StatusCode::NOT_FOUND, "{path}");
    }
}
