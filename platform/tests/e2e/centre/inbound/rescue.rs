//! The records of a queue call whose node is killed while the customer talks to an agent.

use std::collections::HashSet;
use std::time::Duration;

use serde_json::{Value, json};

use crate::support::audio::audio_receiver::connected;
use crate::support::centre::{
    self, A, CUSTOMERS, assert_has, call_in, customer_phone, report_path, wait_for_queue_totals,
};
use crate::support::clients::agent::Agent;
use crate::support::clients::conversations::{Conversation, ConversationWorld};
use crate::support::phones::handsets::CALLER_HZ;
use crate::support::phones::rtp_endpoint::now_us;
use crate::support::records::text;
use crate::support::until;
use crate::support::world::World;

/// Long enough for a heartbeat to follow the first second of the talk.
const TALK: Duration = Duration::from_secs(3);

/// Returns the world, with its node stopped, and the conversation's ID.
async fn kill_during_talk(rescue_calls: bool) -> (ConversationWorld, String) {
    let account = json!({ "agents": [A.document(json!({}))] });
    let trunk = |document: &mut Value| document["trunks"][0]["rescue_calls"] = rescue_calls.into();
    let mut started = centre::start_with(account, trunk).await;
    let world = &mut started.world;
    A.answering_phone(world).await;
    let mut agent = Agent::login(world, A).await;
    let sid = call_in(world, 0).await.1.sid;
    agent.expect("up/2").await;
    tokio::time::sleep(TALK).await;
    world.node.kill_9();
    (started, sid)
}

/// Waits until `agent_url` has received exactly these call events since the kill. `seq` restarts
/// with the node, so the three earlier events are left out.
async fn expect_call_events(world: &World, sid: &str, expected: &str) {
    let names = || {
        let mut callbacks = world.customer.callbacks_with("conversationSid", sid);
        let mut ids = HashSet::new();
        callbacks
            .retain(|event| event.field("type") == "cti.call" && ids.insert(event.id().to_owned()));
        let mut events = callbacks.split_off(3);
        events.sort_by_key(|event| event.field("seq").parse::<u32>().unwrap());
        events.iter().map(|event| event.field("eventName")).collect::<Vec<_>>()
    };
    until(expected, || names().len() >= expected.split(' ').count()).await;
    assert_eq!(names().join(" "), expected);
}

/// Asserts that one CDR was sent, and that each of its legs reported each status once, in order.
fn assert_callbacks(conversation: &Conversation<'_>, record: &Value) {
    assert_eq!(conversation.cdr_count(), 1);
    let statuses = conversation.statuses();
    let seqs = statuses.iter().map(|status| text(status, "seq").parse::<u32>().unwrap());
    assert!(seqs.is_sorted_by(|earlier, later| earlier < later), "{statuses:#?}");
    for leg in record["cdrs"].as_array().unwrap() {
        let own = statuses.iter().filter(|status| status["callSid"] == leg["callSid"]);
        let reported: Vec<_> = own.map(|status| text(status, "callStatus")).collect();
        let expected = match text(leg, "callSeq") {
            "0" => "initiated answered completed",
            _ => "initiated ringing answered completed",
        };
        assert_eq!(reported.join(" "), expected, "{leg}");
    }
}

/// Asserts that every report counts one call, whose talk time is that of the agent's legs.
async fn assert_reports(world: &World, record: &Value, outcome: &str) {
    let legs = record["cdrs"].as_array().unwrap().iter().filter(|leg| leg["agentNo"] == A.number);
    let talk_s: i64 = legs.map(|leg| text(leg, "duration").parse::<i64>().unwrap()).sum();
    let inbound = world.api.get(&report_path("inbound")).await.body["total"].take();
    assert_has(&inbound, json!({ "calls": 1, "outcomes": { outcome: 1 } }));
    let reported_s = inbound["talkS"].as_i64().unwrap();
    assert!(reported_s >= 1 && reported_s.abs_diff(talk_s) <= 1, "{inbound} {record:#}");

    let queue = wait_for_queue_totals(world, |total| total["talkMs"].as_i64() >= Some(1_000)).await;
    assert_has(&queue, json!({ "offered": 1, "answered": 1, "abandoned": 0 }));
    assert!(queue["talkMs"].as_i64().unwrap().abs_diff(talk_s * 1_000) < 2_000, "{queue}");
    let agents = world.api.get(&report_path("agents")).await.body["agents"].take();
    assert_has(&agents, json!([{ "calls": 1, "queueCalls": 1, "missed": 0 }]));
    assert!(agents[0]["talkMs"].as_i64() >= Some(1_000), "{agents}");
}

/// Restarts the node, which must end the call as of its last heartbeat.
async fn assert_not_rescued(world: &mut World, sid: &str, why: &str) {
    let restarted_us = now_us();
    world.node.restart().await;
    world.carrier().wait_for(A.pstn, "bye_received").await;
    world.carrier().wait_for(CUSTOMERS[0], "bye_received").await;
    expect_call_events(world, sid, "completed").await;
    Agent::new(world, A).wait_for("activity", "ready").await;

    let conversation = Conversation::from_sid(world, sid);
    let record = conversation.wait_for_cdr().await;
    assert_has(&record, json!({ "result": "0", "endedBy": "platform" }));
    assert_callbacks(&conversation, &record);
    assert_eq!(conversation.timeline("not_rescued").await, [json!({ "why": why })]);
    let timeline = world.api.get(&format!("/api/v1/conversations/{sid}/timeline")).await.body;
    let mut events = timeline["events"].as_array().unwrap().iter();
    let at = text(events.find(|event| event["kind"] == "interrupted").unwrap(), "at");
    assert_has(&timeline["legs"], json!([{ "endedAt": at }, { "endedAt": at }]));
    assert!(chrono::DateTime::parse_from_rfc3339(at).unwrap().timestamp_micros() < restarted_us);

    assert_reports(world, &record, "failed").await;
    let missed = world.api.get("/api/v1/missed-calls").await.body;
    assert_has(&missed["missedCalls"], json!([{ "conversationId": sid, "state": "pending" }]));
    let series = format!("yunling_call_rescues_total{{result=\"{why}\"}}");
    assert_eq!(world.node.metric(&series).await, 1.0);
}

#[tokio::test]
async fn a_call_that_is_not_rescued_ends_at_the_last_heartbeat_and_is_missed() {
    let turned_off = async {
        let (ConversationWorld { world, .. }, sid) = &mut kill_during_talk(false).await;
        assert_not_rescued(world, sid, "disabled").await;
        assert_eq!(world.carrier().count(CUSTOMERS[0], "session_changed"), 0);
    };
    let refused = async {
        let (ConversationWorld { world, .. }, sid) = &mut kill_during_talk(true).await;
        let refuse = json!({ "behave": { "refuse_reinvites": 488 } });
        world.carrier().command(CUSTOMERS[0], &refuse).await;
        assert_not_rescued(world, sid, "reinvite_failed").await;
    };
    tokio::join!(Box::pin(turned_off), Box::pin(refused));
}

#[tokio::test]
async fn a_rescued_call_is_one_call_in_every_record() {
    let (ConversationWorld { world, .. }, sid) = &mut Box::pin(kill_during_talk(true)).await;
    world.node.restart().await;
    expect_call_events(world, sid, "completed initiated ringing answered").await;
    let (caller, phone) = (customer_phone(world, 0).await, A.answering_phone(world).await);
    connected((&caller, CALLER_HZ), (&phone, A.hz)).await;
    caller.hang_up().await;
    expect_call_events(world, sid, "completed initiated ringing answered completed").await;

    let conversation = Conversation::from_sid(world, sid);
    let record = conversation.wait_for_cdr().await;
    let legs = json!([{ "agentNo": A.number }, { "agentNo": A.number }, { "from": caller.number }]);
    assert_has(&record, json!({ "result": "0", "byeType": "3", "cdrs": legs }));
    assert_callbacks(&conversation, &record);
    for kind in ["received", "interrupted", "rescued"] {
        assert_eq!(conversation.timeline(kind).await.len(), 1, "{kind}");
    }
    assert_reports(world, &record, "answered").await;
    assert_eq!(world.api.get("/api/v1/missed-calls").await.body["missedCalls"], json!([]));
}
