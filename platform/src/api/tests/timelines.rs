//! The story of a conversation: read and followed, by whoever may.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_domain::event::{ConversationEvent, EventBody};
use yunling_domain::{AccountId, ConversationId};
use yunling_store::Lane;
use yunling_store::attempts::platform_side::{Claim, claim_due};

use super::ctc;
use super::people::OWNER;
use super::talks::FakeConversations;
use super::world::{ACCOUNT, TOKEN, World, basic, sample};

fn path(id: &str) -> String {
    format!("/api/v1/conversations/{id}/timeline")
}

/// Each event of a stream: its type, and its data.
fn events(text: &str) -> Vec<(String, Value)> {
    let told = text.split("\n\n").filter_map(|event| {
        let field = |name: &str| event.lines().find_map(|line| line.strip_prefix(name));
        let data = serde_json::from_str(field("data:")?.trim()).unwrap();
        Some((field("event:")?.trim().to_owned(), data))
    });
    told.collect()
}

fn kinds(events: &Value) -> Vec<&str> {
    events.as_array().unwrap().iter().map(|event| event["kind"].as_str().unwrap()).collect()
}

#[tokio::test]
async fn a_notice_is_one_story_by_whichever_identifier() {
    let world = World::open().await;
    let queued = world.finished_notice().await.queued;
    let (conversation, call) = (queued.conversation_id.as_str(), queued.call_id.as_str());
    let told = world.read(&path(conversation)).await;
    assert_eq!(told.status, StatusCode::OK, "{}", told.text);
    for id in [call, queued.request_id.as_str()] {
        assert_eq!(world.read(&path(id)).await.body["events"], told.body["events"], "{id}");
    }
    let head = &told.body["conversation"];
    let expected = json!({
        "id": conversation, "kind": "notice", "state": "ended", "result": "answered",
        "requestId": queued.request_id.as_str(), "applicationSid": super::world::APPID,
        "from": "+861080001001", "to": "+8613800100001",
        "startedAt": head["startedAt"], "endedAt": head["endedAt"],
    });
    assert_eq!(head, &expected);
    assert_eq!(kinds(&told.body["events"]), ["trying", "ringing"]);
    let ringing = &told.body["events"][1];
    assert_eq!((&ringing["leg"], &ringing["title"]["zh"]), (&json!(0), &json!("振铃（180）")));
    let leg = &told.body["legs"][0];
    assert_eq!(
        (&leg["callId"], &leg["party"], &leg["trunk"], &leg["outcome"]),
        (&json!(call), &json!("callee"), &json!("carrier-a"), &json!("completed"))
    );
    let delivery = &told.body["deliveries"][0];
    assert_eq!((&delivery["kind"], &delivery["attempts"]), (&json!("notice.result"), &json!([])));

    // Who may not read callbacks is not shown them here either.
    let (_, key) = world.key(&["calls:read"]).await;
    let got = world.ask(Method::GET, &path(call), &basic(ACCOUNT, &key), Value::Null).await;
    assert_eq!((got.status, &got.body["deliveries"]), (StatusCode::OK, &json!([])));

    let batch = format!("/Accounts/{ACCOUNT}/BatchVoiceNotices");
    let sent = world.ask(Method::POST, &batch, &basic(ACCOUNT, TOKEN), sample()).await;
    let got = world.read(&path(sent.body["requestid"].as_str().unwrap())).await;
    assert_eq!(
        (got.status, &got.body["code"]),
        (StatusCode::CONFLICT, &json!("many_conversations"))
    );
    assert_eq!(world.read(&path("CV0")).await.status, StatusCode::NOT_FOUND);
}

/// It is followed from the request on, though nobody has taken it yet.
#[tokio::test]
async fn a_notice_is_followed_from_the_queue_to_its_end() {
    let world = World::open().await;
    let sent = world.notice(&sample()).await;
    let attempt = world.attempt(sent.body["callid"].as_str().unwrap()).await;
    let queued = attempt.queued.clone();
    let waiting = world.read(&path(queued.call_id.as_str())).await.body;
    assert_eq!(waiting["conversation"]["state"], "queued");
    assert_eq!(kinds(&waiting["events"]), ["accepted"]);

    let follow = format!("/api/v1/conversations/{}/events", queued.request_id);
    let login = basic(ACCOUNT, TOKEN);
    let following = world.ask(Method::GET, &follow, &login, Value::Null);
    let carrying = async {
        let story = world.app.live_stories().begin(&queued.account, &queued.conversation_id);
        let tell = |body| {
            let event = story.add(queued.created_at, None, body);
            world.app.events().publish(&queued.conversation_id, &event);
        };
        tell(EventBody::Accepted { to: queued.to_shown.clone() });
        tell(EventBody::Trying);
        tell(EventBody::Answered);
        // The record is there before the story leaves its place.
        world.finish_as(attempt, &story.events()).await;
        drop(story);
        std::future::pending::<()>().await;
    };
    let got = tokio::select! {
        got = following => got,
        () = carrying => unreachable!("it tells for ever"),
    };
    assert_eq!(got.header("content-type"), Some("text/event-stream"));
    let told = events(&got.text);
    let (last, before) = told.split_last().unwrap();
    assert_eq!((last.0.as_str(), &last.1["detail"]["reason"]), ("end", &json!("ended")));
    assert!(before.iter().all(|(kind, _)| kind == "timeline"), "{}", got.text);
    let seen: Vec<_> = before.iter().map(|(_, event)| event["kind"].as_str().unwrap()).collect();
    assert_eq!(seen, ["accepted", "trying", "answered"], "{}", got.text);
}

/// What a page of the console follows lives no longer than the session that it was opened in.
#[tokio::test]
async fn a_stream_ends_with_its_session() {
    let world = World::with_people().await;
    let sent = world.notice(&sample()).await;
    let follow =
        format!("/api/v1/conversations/{}/events", sent.body["requestid"].as_str().unwrap());
    let bearer = world.bearer(OWNER).await;
    let stream = world.follow(&follow, &bearer).await;
    world.ask(Method::DELETE, "/api/v1/sessions/current", &bearer, Value::Null).await;
    let text = stream.into_string().await.unwrap();
    let told = events(&text);
    let last = told.last().unwrap_or_else(|| panic!("{text}"));
    assert_eq!(
        (last.0.as_str(), &last.1["detail"]["reason"]),
        ("end", &json!("credential_revoked"))
    );
}

#[tokio::test]
async fn masked_numbers_stay_masked_in_stories_and_lists() {
    let world = World::open().await;
    let talks = FakeConversations::of(&world.app);
    let sid = ctc::clicked(&world, &json!({ "maskedCallee": true })).await;
    ctc::connected(&world, &talks, &sid).await;
    let now = world.app.clock().now();
    let claim = Claim {
        node: "10000".parse().unwrap(),
        now,
        lease_until: now.plus_ms(60_000),
        limits: [2; 4],
        expired_limit: 0,
        skip: Vec::new(),
        skip_requests: Vec::new(),
    };
    let writer = world.app.store().writer();
    let claimed =
        writer.write(Lane::Live, move |tx| Box::pin(async move { claim_due(tx, &claim).await }));
    assert_eq!(claimed.await.unwrap().due.len(), 1);
    let (_, key) = world.key(&["calls:read"]).await;
    let (_, whole) = world.key(&["calls:read", "numbers:read"]).await;
    for (key, callee) in [(key, "138****0002"), (whole, "+8613800100002")] {
        let login = basic(ACCOUNT, &key);
        let list = world.ask(Method::GET, "/api/v1/live-conversations", &login, Value::Null).await;
        let row = &list.body["conversations"][0];
        assert_eq!((&row["conversationId"], &row["kind"]), (&json!(sid), &json!("click")));
        assert_eq!((&row["from"], &row["to"]), (&json!("+8613800100001"), &json!(callee)));
        let read = world.ask(Method::GET, &path(&sid), &login, Value::Null).await;
        assert_eq!(read.body["conversation"]["to"], callee, "{}", read.text);
        let is_shown = read.text.contains("13800100002");
        assert_eq!(is_shown, callee.starts_with('+'), "{}", read.text);
    }
}

#[tokio::test]
async fn a_story_is_its_accounts() {
    let world = World::open().await;
    let (account, id) = (AccountId::new("other"), ConversationId::new("CV9"));
    let story = world.app.live_stories().begin(&account, &id);
    let event: ConversationEvent = story.add(world.app.clock().now(), None, EventBody::Trying);
    assert_eq!(event.seq, 0);
    for path in [path("CV9"), "/api/v1/conversations/CV9/events".to_owned()] {
        assert_eq!(world.read(&path).await.status, StatusCode::NOT_FOUND, "{path}");
    }
}
