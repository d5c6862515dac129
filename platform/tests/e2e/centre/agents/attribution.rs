//! Attribution of commands, dispositions and talk time to the right call and agent.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::support::audio::audio_receiver::{AudioReceiver, connected};
use crate::support::centre::{
    self, A, B, MUSIC, assert_has, call_in, customer_phone, queue, report_path,
};
use crate::support::clients::agent::Agent;
use crate::support::clients::conversations::{Conversation, ConversationWorld};
use crate::support::clients::cti::{CtiClient, PASSWORD};
use crate::support::phones::handsets::CALLER_HZ;
use crate::support::records::text;
use crate::support::world::World;

fn disposition(value: &str, conversation: Option<&Conversation<'_>>) -> Value {
    json!({ "disposition": value, "conversationSid": conversation.map(|conversation| &conversation.sid) })
}

/// Waits until the legs' dispositions, newest first, equal `expected`.
async fn wait_for_dispositions(world: &World, conversation: &Conversation<'_>, expected: Value) {
    let is_expected = |record: &Value| {
        let legs = record["cdrs"].as_array().into_iter().flatten();
        legs.map(|leg| leg["disposition"].clone()).collect::<Value>() == expected
    };
    world.api.poll(&format!("/api/v1/cdrs/{}", conversation.sid), is_expected).await;
}

#[tokio::test]
async fn each_agent_has_their_own_time_and_disposition() {
    let account = json!({
        "queues": [
            queue(json!({ "dispositions": ["Referred", "Solved"] })),
            queue(json!({ "name": "trade", "dispositions": ["Solved", "Complaint"] })),
        ],
        "agents": [A.document(json!({ "queues": { "trade": 1 } })), B.document(json!({ "queues": null }))],
    });
    let ConversationWorld { world, .. } = &mut centre::start(account).await;
    let (phone, colleague) = (A.answering_phone(world).await, B.answering_phone(world).await);
    let (mut a, mut b) = (Agent::login(world, A).await, Agent::login(world, B).await);
    assert_eq!(a.try_act("disposition", disposition("Solved", None)).await.status, 409);
    let (caller, first) = call_in(world, 0).await;
    a.expect("up/2").await;
    connected((&caller, CALLER_HZ), (&phone, A.hz)).await;
    a.act_with("transfer", json!({ "agentNo": B.number })).await;
    a.expect("up/3 completed/2").await;
    b.expect("up/3").await;
    connected((&caller, CALLER_HZ), (&colleague, B.hz)).await;
    b.act("holdCall").await;
    caller.hears_only(&[MUSIC.hz]).await;
    b.act_with("disposition", disposition("Solved", None)).await;
    assert_eq!(a.try_act("disposition", disposition("Complaint", None)).await.status, 400);
    a.act_with("disposition", disposition("Referred", None)).await;
    assert_has(&a.expect("cti.disposition").await, disposition("Referred", Some(&first)));
    caller.hang_up().await;
    let legs = json!([
        { "agentNo": B.number, "disposition": "Solved" },
        { "agentNo": A.number, "disposition": "Referred" },
        { "disposition": null },
    ]);
    assert_has(&first.wait_for_cdr().await["cdrs"], legs);

    let total =
        centre::wait_for_queue_totals(world, |total| total["holdMs"].as_i64() > Some(0)).await;
    let agents = world.api.get(&report_path("agents")).await.body["agents"].take();
    let expected = [A, B].map(|profile| json!({ "agentNo": profile.number, "queueCalls": 1 }));
    assert_has(&agents, json!(expected));
    // The customer was also on hold while the transfer rang.
    for field in ["talkMs", "holdMs"] {
        let agent_times = [0, 1].map(|index| agents[index][field].as_i64().unwrap());
        assert!(agent_times.iter().all(|ms| *ms > 0), "{agents}");
        assert_eq!(total[field], agent_times.iter().sum::<i64>());
    }

    let callee = customer_phone(world, 1).await;
    let placed = a.act_with("callOut", json!({ "userNumber": callee.number })).await;
    let second = Conversation::from_sid(world, text(&placed, "conversationSid"));
    callee.answer().await;
    let offered = a.expect("up/2° up/1").await["dispositions"].take();
    assert_eq!(offered, json!(["Referred", "Solved", "Complaint"]));
    callee.hang_up().await;
    second.wait_for_cdr().await;
    a.act_with("disposition", disposition("Complaint", None)).await;
    wait_for_dispositions(world, &second, json!([null, "Complaint"])).await;
    assert_eq!(b.try_act("disposition", disposition("Solved", Some(&second))).await.status, 409);
    let queues = world.api.get(&report_path("queues")).await.body;
    assert_eq!(queues["queues"][0]["dispositions"], json!({ "Referred": 1, "Solved": 1 }));

    let sid = first.sid.clone();
    world.node.kill_9();
    world.node.restart().await;
    let first = Conversation::from_sid(world, &sid);
    Agent::new(world, A).act_with("disposition", disposition("Solved", Some(&first))).await;
    wait_for_dispositions(world, &first, json!(["Solved", "Solved", null])).await;
    let queues = world.api.get(&report_path("queues")).await.body;
    assert_eq!(queues["queues"][0]["dispositions"], json!({ "Solved": 2 }));
}

#[tokio::test]
async fn a_command_never_reaches_the_next_call() {
    let ConversationWorld { world, .. } =
        &centre::start(json!({ "agents": [A.document(json!({}))] })).await;
    let (phone, mut agent) = (A.answering_phone(world).await, Agent::login(world, A).await);
    let (_first, ended_conversation) = call_in(world, 0).await;
    agent.expect("up/2").await;
    let (caller, next) = call_in(world, 1).await;
    caller.hears_only(&[MUSIC.hz]).await;

    let hangup_sent_at = Instant::now();
    agent.act("hangup").await;
    agent.expect("completed/2 initiated/2").await;
    if agent.try_act("hangup", json!({})).await.status == 200 {
        return assert!(
            hangup_sent_at.elapsed() >= Duration::from_secs(1),
            "a repeated hangup ended the next call"
        );
    }
    agent.expect("ringing/2 answered/2").await;
    for action in ["hangup", "answer", "bridge", "holdCall", "mute", "transfer", "sendDtmf"] {
        let params =
            json!({ "conversationSid": ended_conversation.sid, "queue": "support", "digits": "1" });
        let reply = agent.try_act(action, params).await;
        assert!(reply.body.to_string().contains("22012"), "{action}: {reply:?}");
    }
    connected((&caller, CALLER_HZ), (&phone, A.hz)).await;
    agent.act_with("hangup", json!({ "conversationSid": next.sid })).await;
    agent.expect("completed/2").await;
    let record = next.wait_for_cdr().await;
    for leg in record["cdrs"].as_array().unwrap() {
        assert!(text(leg, "mos").parse::<f64>().unwrap() > 1.0, "{record}");
    }
}

#[tokio::test]
async fn a_page_that_opens_later_gets_the_same_state() {
    let account = json!({
        "queues": [queue(json!({ "wrap_up_s": 300, "dispositions": ["Solved"] }))],
        "agents": [A.document(json!({ "password": PASSWORD }))],
    });
    let ConversationWorld { world, .. } = &centre::start(account).await;
    let (_phone, mut agent) = (A.answering_phone(world).await, Agent::login(world, A).await);
    let (_, state) = CtiClient::open(&world.node, A).await.unwrap();
    assert_has(&state, json!({ "wrapUpSeconds": null, "lastCall": null, "lastDisposition": null }));
    let (caller, conversation) = call_in(world, 0).await;
    agent.expect("up/2").await;
    agent.act_with("disposition", disposition("Solved", None)).await;
    agent.act_with("note", json!({ "note": caller.number })).await;
    let mut page = CtiClient::connect(&world.node, "/cti").await.unwrap();
    let credential = json!({ "pwd": PASSWORD, "records": "1" });
    let state = page.request("auth", CtiClient::auth(A, &credential)).await.unwrap();
    let resumed = page.until(|frame| frame["name"] == "disposition").await.unwrap();
    assert_has(&resumed["data"], json!({ "disposition": "Solved", "isResumed": "1" }));
    let resumed = page.until(|frame| frame["name"] == "note").await.unwrap();
    assert_eq!(text(&resumed["data"], "note"), caller.number);

    caller.hang_up().await;
    let idle_frame = page.until(|frame| frame["data"]["callState"] == "idle").await.unwrap();
    let record = page.until(|frame| frame["name"] == "record").await.unwrap();
    assert!(text(&record["data"], "record").contains(r#""disposition":"Solved""#), "{record}");
    agent.expect("cti.disposition cti.note completed/2 completed").await;
    tokio::time::sleep(Duration::from_secs(1)).await;
    let mut masked_page = CtiClient::connect(&world.node, "/cti").await.unwrap();
    let credential = json!({ "resumeToken": state["resumeToken"], "encryptNumber": true });
    let state = masked_page.request("auth", CtiClient::auth(A, &credential)).await.unwrap();
    assert_has(&state, json!({ "pauseCause": "wrapup", "lastDisposition": "Solved" }));
    let seconds = |field| text(&state, field).parse::<u32>().unwrap();
    assert!(seconds("statusSeconds") >= 1, "{state}");
    assert!(
        (300..=301).contains(&(seconds("statusSeconds") + seconds("wrapUpSeconds"))),
        "{state}"
    );
    assert!(text(&state, "lastCall").contains(&conversation.sid), "{state}");
    assert!(!text(&state, "lastCall").contains(&caller.number), "{state}");
    assert!(text(&state, "lastNote").contains("****"), "{state}");
    let history = masked_page.request("history", json!({})).await.unwrap().to_string();
    assert!(history.contains(&conversation.sid) && !history.contains(&caller.number), "{history}");

    agent.act("pause").await;
    let (_, state) = CtiClient::open(&world.node, A).await.unwrap();
    assert_eq!(state.get("wrapUpSeconds"), None);
    assert_eq!(
        serde_json::from_str::<Value>(text(&state, "lastCall")).unwrap(),
        idle_frame["data"]
    );
}
