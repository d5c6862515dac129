//! Missed calls in the overview, the inbound report and the missed-call list.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_domain::records::inbound_outcome::InboundOutcome::{self, *};
use yunling_domain::{AccountId, ConversationId};
use yunling_store::WritePriority;
use yunling_store::cdrs::inbound_calls::{self, InboundCall};
use yunling_store::centre::queue_calls;

use crate::api::tests::ctc;
use crate::api::tests::support::world::{ACCOUNT, TOKEN, World, basic};

const LIST: &str = "/api/v1/missed-calls";
const CUSTOMER: &str = "+8613912345678";
const DAY_S: i64 = 86_400;

pub(super) async fn add_call(
    world: &World,
    id: &str,
    customer: &str,
    outcome: InboundOutcome,
    ago_s: i64,
) {
    let at = world.app.clock().now().plus_ms(-ago_s * 1_000);
    let call = InboundCall {
        conversation: ConversationId::new(id),
        started_at: at,
        ended_at: at,
        customer: customer.to_owned(),
        hotline: "+861080001001".to_owned(),
        is_masked: true,
        outcome,
        queue: (outcome == QueueAbandoned).then(|| "support".to_owned()),
        agent: None,
        flow: Some("main".to_owned()),
        step: Some(if outcome == IvrAbandoned { "menu" } else { "queue" }.to_owned()),
        wait_ms: 0,
        talk_s: if outcome == Answered { 30 } else { 0 },
    };
    let write = world.app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move { inbound_calls::insert(tx, &AccountId::new(ACCOUNT), &call).await })
    });
    write.await.unwrap();
}

/// Completes a click-to-call to 13800100002.
pub(super) async fn call_out(world: &World) -> String {
    let id = ctc::start_click_to_call(world, &json!({})).await;
    ctc::finish_click_to_call(world, &id).await;
    id
}

/// Stores a missed call that can be returned, which needs a conversation with an application.
pub(crate) async fn miss_call(world: &World) -> ConversationId {
    let id = call_out(world).await;
    add_call(world, &id, CUSTOMER, QueueAbandoned, 1).await;
    ConversationId::new(id)
}

pub(super) async fn open_at_noon() -> World {
    let world = World::open().await;
    let now = world.app.clock().now();
    world.clock.shift_ms(now.day_start(chrono_tz::Asia::Shanghai).ms_since(now) + 36 * 3_600_000);
    world
}

async fn listed(world: &World, query: &str, field: &str) -> Vec<Value> {
    let page = world.get(&format!("{LIST}?{query}")).await;
    let calls = page.body["missedCalls"].as_array().unwrap_or_else(|| panic!("{}", page.text));
    calls.iter().map(|call| call[field].clone()).collect()
}

#[tokio::test]
async fn inbound_and_outbound_calls_have_their_own_rates() {
    let world = open_at_noon().await;
    world.finished_notice().await;
    call_out(&world).await;
    for (n, outcome) in (1..).zip([Answered, IvrAbandoned, QueueAbandoned, Voicemail, SelfService])
    {
        add_call(&world, &format!("CV{n}"), CUSTOMER, outcome, n).await;
    }
    add_call(&world, "CV0", CUSTOMER, Answered, DAY_S).await;

    let overview = world.get("/api/v1/overview?hours=48").await.body;
    let inbound = json!({ "calls": 5, "answered": 1, "answerRate": 0.2, "talkS": 30 });
    assert_eq!(overview["inbound"]["today"], inbound, "{overview}");
    let outbound = &overview["outbound"]["today"];
    assert_eq!([&outbound["calls"], &outbound["answered"], &overview["today"]["calls"]], [2, 2, 3]);

    let report = world.get("/api/v1/reports/inbound").await.body;
    for (name, value) in inbound.as_object().unwrap() {
        assert_eq!(&report["total"][name], value, "{report}");
    }
    assert_eq!(report["total"]["missed"], 3);
    assert_eq!(
        report["hotlines"],
        json!([{ "hotline": "01080001001", "metrics": report["total"] }])
    );
    assert_eq!(report["steps"][1]["step"], "menu");
    assert_eq!(report["steps"][1]["metrics"]["outcomes"], json!({ "ivr_abandoned": 1 }));
    assert_eq!(world.get("/api/v1/reports/inbound?flow=other").await.body["total"]["calls"], 0);
}

#[tokio::test]
async fn only_a_later_conversation_with_the_same_customer_closes_a_missed_call() {
    let world = open_at_noon().await;
    for (id, customer, outcome, ago_s) in [
        ("old", "+8613900000000", Closed, 7 * DAY_S),
        ("same-tail", "+8613900100002", Closed, 6 * DAY_S),
        ("withheld", "", IvrAbandoned, 70),
        ("other-withheld", "", Answered, 60),
        ("called-again", CUSTOMER, Voicemail, 50),
        ("answered", CUSTOMER, Answered, 40),
        ("missed-again", CUSTOMER, QueueAbandoned, 30),
        ("called-back", "+8613800100002", Unanswered, 20),
        ("notified", "+8613800100001", Failed, 10),
    ] {
        add_call(&world, id, customer, outcome, ago_s).await;
    }
    world.finished_notice().await;
    assert_eq!(listed(&world, "open=false", "conversationId").await, ["called-again"]);
    let call_back = call_out(&world).await;
    let reached = listed(&world, "open=false", "followUpId").await;
    assert_eq!(reached, [call_back.as_str(), call_back.as_str(), "answered"]);

    let first = world.get(&format!("{LIST}?open=true&limit=1")).await.body;
    assert_eq!(first["open"], 3);
    let rest = format!("open=true&cursor={}", first["nextCursor"].as_str().unwrap());
    assert_eq!(listed(&world, &rest, "conversationId").await, ["withheld", "same-tail"]);
    assert_eq!(listed(&world, "queue=support", "customer").await, ["13912345678"]);
    assert_eq!(listed(&world, "outcome=voicemail", "state").await, ["reached"]);

    let reader = basic(ACCOUNT, &world.create_key(&["calls:read"]).await.1);
    let text = world.request(Method::GET, LIST, &reader, Value::Null).await.text;
    assert!(text.contains("139****5678") && !text.contains("13912345678"), "{text}");
    assert!(
        text.contains("\"reached\"") && !text.contains("\"followUpId\":\"answered\""),
        "{text}"
    );
}

#[tokio::test]
async fn a_missed_call_is_marked_with_a_note_and_reopened() {
    let world = World::open().await;
    add_call(&world, "CV1", CUSTOMER, Voicemail, 1).await;
    add_call(&world, "CV2", CUSTOMER, SelfService, 1).await;
    let put = async |id: &str, body: Value| {
        world.request(Method::PUT, &format!("{LIST}/{id}"), &basic(ACCOUNT, TOKEN), body).await
    };
    assert_eq!(put("CV2", json!({ "handled": true })).await.status, StatusCode::NOT_FOUND);
    let note = "好".repeat(200);
    let too_long = put("CV1", json!({ "handled": true, "note": format!("{note}!") })).await;
    assert_eq!(too_long.body["field"], "note");
    assert_eq!(put("CV1", json!({ "handled": true, "note": note })).await.body["state"], "handled");
    assert_eq!(world.get(LIST).await.body["open"], 0);
    let reopened = put("CV1", json!({ "handled": false })).await.body;
    assert_eq!([&reopened["state"], &reopened["note"]], ["pending", note.as_str()]);
}

#[tokio::test]
async fn a_customer_is_called_back_once_and_stays_masked() {
    let world = World::open().await;
    crate::api::tests::config::resources::create_examples(&world).await;
    let (first, second) = (miss_call(&world).await, miss_call(&world).await);
    add_call(&world, "withheld", "", Voicemail, 60).await;
    crate::calls::ContactCentres::without_calls(&world.app);
    let call_back = async |id: &str, queue: &str| {
        ctc::post(&world, &format!("{LIST}/{id}/call-back"), &json!({ "queue": queue })).await
    };
    assert_eq!(call_back(first.as_str(), "nowhere").await.body["field"], "queue");
    assert!(call_back("withheld", "support").await.text.contains("number is withheld"));
    for id in [&first, &first, &second] {
        let response = call_back(id.as_str(), "support").await;
        assert_eq!(response.body["state"], "calling_back", "{}", response.text);
    }
    let queued = queue_calls::all(world.app.store().reader(), &AccountId::new(ACCOUNT)).await;
    let [call] = &queued.unwrap()[..] else { panic!("expected one call-back") };
    assert_eq!((call.is_masked, call.from.as_ref().unwrap().national()), (true, "01080001001"));
}

#[tokio::test]
async fn workbooks_are_named_after_their_days_in_the_accounts_zone() {
    let world = World::open().await;
    let until = "until=2025-01-02T16:00:00Z";
    for (path, name) in [
        (
            format!("reports/queues.xlsx?since=2025-01-01T16:00:00Z&{until}"),
            "queue-report_2025-01-02",
        ),
        (
            format!("reports/agents.xlsx?since=2025-01-01T15:00:00Z&{until}"),
            "agent-report_2025-01-01_2025-01-02",
        ),
        ("usage.xlsx?month=2025-01".to_owned(), "usage_2025-01"),
    ] {
        let response = world.get(&format!("/api/v1/{path}&language=en")).await;
        let expected = format!("attachment; filename=\"{name}.xlsx\"");
        assert_eq!(response.header("content-disposition"), Some(expected.as_str()));
    }
}
