//! Agents on PSTN phones, controlled through the REST API, and outbound calls into a queue. Event
//! sequences are those of docs/spec/CONTACT-CENTRE.md.

mod attribution;

use reqwest::Method;
use serde_json::{Value, json};

use crate::support::TIMEOUT;
use crate::support::audio::audio_receiver::{AudioReceiver, connected};
use crate::support::centre::{
    self, A, B, CUSTOMERS, MUSIC, PROMPT, assert_has, call_in, customer_phone, merged, queue,
    report_path, say, wait_for_queue_totals,
};
use crate::support::clients::agent::Agent;
use crate::support::clients::campaign;
use crate::support::clients::conversations::{Conversation, ConversationWorld};
use crate::support::phones::handsets::{CALLER_HZ, Handset};
use crate::support::records::text;
use crate::support::tenant::{APPID, CALLER_ID, carrier_caller_id};
use crate::support::world::World;

async fn one_agent() -> ConversationWorld {
    centre::start(json!({ "agents": [A.document(json!({}))] })).await
}

#[tokio::test]
async fn call_out_presents_the_agents_caller_id_or_pool() {
    let (own_caller_id, pool_caller_id) = (carrier_caller_id(0), carrier_caller_id(1));
    let caller_ids = [CALLER_ID, &own_caller_id, &pool_caller_id]
        .map(|id| json!({ "number": id, "trunks": ["carrier-a"] }));
    let account = json!({
        "caller_ids": caller_ids,
        "caller_id_pools": [{ "name": "pool", "numbers": [pool_caller_id] }],
        "agents": [A.document(json!({ "caller_id": own_caller_id })), B.document(json!({ "caller_id_pool": "pool" }))],
    });
    let ConversationWorld { world, .. } = &centre::start(account).await;
    for (index, (profile, caller_id)) in
        [(A, own_caller_id), (B, pool_caller_id)].into_iter().enumerate()
    {
        let (phone, callee) =
            (profile.answering_phone(world).await, customer_phone(world, index).await);
        let mut agent = Agent::login(world, profile).await;
        let params = json!({ "userNumber": callee.number, "userData": "订单 42" });
        let placed = agent.act_with("callOut", params.clone()).await;
        let conversation = Conversation::from_sid(world, text(&placed, "conversationSid"));
        assert_eq!(callee.wait_for("invite").await["from"], caller_id);
        callee.answer().await;
        let expected = json!({ "callType": "4", "conversationSid": conversation.sid, "agentNumber": profile.pstn });
        assert_has(&agent.expect("up/2° up/1").await, merged(expected, &params));
        connected((&callee, CALLER_HZ), (&phone, profile.hz)).await;
        agent.act_with("sendDtmf", json!({ "digits": "7" })).await;
        assert_eq!(callee.wait_for("key_heard").await["key"], "7");
        agent.act("hangup").await;
        agent.expect("completed/1").await;
        let expected = json!({
            "callType": "agent", "result": "0", "byeType": "3", "userData": "订单 42",
            "cdrs": [{ "from": caller_id, "to": callee.number }, { "to": profile.pstn, "agentNo": profile.number }],
        });
        assert_has(&conversation.wait_for_cdr().await, expected);
    }
}

#[tokio::test]
async fn an_agent_holds_consults_confers_and_wraps_up() {
    let account = json!({
        "queues": [queue(json!({ "wrap_up_s": 1, "dispositions": ["已解决"] }))],
        "agents": [A.document(json!({})), B.document(json!({ "queues": null }))],
    });
    let ConversationWorld { world, .. } = &centre::start(account).await;
    let (phone, colleague) = (A.answering_phone(world).await, B.answering_phone(world).await);
    let (mut a, mut b) = (Agent::login(world, A).await, Agent::login(world, B).await);
    let (caller, _) = call_in(world, 0).await;
    a.expect("up/2").await;
    assert_eq!(a.try_act("logout", json!({})).await.status, 409);
    a.act("holdCall").await;
    caller.hears_only(&[MUSIC.hz]).await;
    a.act("retrieveCall").await;
    a.expect("hold=1 hold=0").await;
    connected((&caller, CALLER_HZ), (&phone, A.hz)).await;

    a.act_with("consult", json!({ "agentNo": B.number })).await;
    a.expect("up/5").await;
    b.expect("up/4").await;
    connected((&phone, A.hz), (&colleague, B.hz)).await;
    caller.hears_only(&[MUSIC.hz]).await;
    a.act("conference").await;
    caller.hears_only(&[A.hz, B.hz]).await;
    a.act("mute").await;
    connected((&caller, CALLER_HZ), (&colleague, B.hz)).await;
    b.act("hangup").await;
    b.expect("completed/4").await;
    a.expect("cti.conference mute=1 completed/5").await;

    caller.hang_up().await;
    let wrap_up = json!({ "workStatus": "pause", "pauseCause": "wrapup", "wrapupTime": "1" });
    assert_has(&a.expect("completed/2 completed").await, wrap_up);
    a.expect("autoReady").await;
    a.act_with("disposition", json!({ "disposition": "已解决" })).await;
    a.expect("cti.disposition").await;
    wait_for_queue_totals(world, |total| {
        total["wrapUpMs"].as_i64() > Some(0) && total["holdMs"].as_i64() > Some(0)
    })
    .await;
    world
        .api
        .poll(&report_path("queues"), |body| body["queues"][0]["dispositions"]["已解决"] == 1)
        .await;
}

#[tokio::test]
async fn click_to_dial_emits_events_and_keeps_queue_calls_away() {
    let ConversationWorld { world, .. } = &one_agent().await;
    let (phone, callee) = (A.answering_phone(world).await, customer_phone(world, 0).await);
    let mut agent = Agent::login(world, A).await;
    let click = Conversation::start(world, &phone, &callee, &json!({})).await;
    callee.answer().await;
    let expected =
        json!({ "callType": "4", "conversationSid": click.sid, "userNumber": callee.number });
    assert_has(&agent.expect("up/2° up/1").await, expected);
    connected((&callee, CALLER_HZ), (&phone, A.hz)).await;
    let (caller, _) = call_in(world, 1).await;
    caller.hears_only(&[MUSIC.hz]).await;
    assert_eq!(phone.count("invite"), 1);
    agent.act("hangup").await;
    agent.expect("completed/1 up/2").await;
    connected((&caller, CALLER_HZ), (&phone, A.hz)).await;
}

#[tokio::test]
async fn a_click_to_dial_that_reaches_its_limit_completes_with_time_limit() {
    let ConversationWorld { world, .. } = &one_agent().await;
    let (phone, callee) = (A.answering_phone(world).await, customer_phone(world, 0).await);
    let mut agent = Agent::login(world, A).await;
    Conversation::start(world, &phone, &callee, &json!({ "maxDuration": 1 })).await;
    callee.answer().await;
    let expected = json!({ "completedCause": "time-limit", "canControl": "0" });
    assert_has(&agent.expect("up/2° up/1 completed/1").await, expected);
}

#[tokio::test]
async fn sign_in_and_pause_survive_a_restart() {
    let account = json!({ "agents": [A.document(json!({})), B.document(json!({}))] });
    let ConversationWorld { world, .. } = &mut centre::start(account).await;
    let mut paused = Agent::login(world, A).await;
    paused.act_with("pause", json!({ "pauseCause": "午餐" })).await;
    paused.expect("pause").await;
    Agent::login(world, B).await;
    let history = format!("/api/v1/agents/{}/history", B.number);
    world.api.poll(&history, |body| body["periods"][0]["activity"] == "ready").await;
    world.node.kill_9();
    world.node.restart().await;

    assert_eq!(Agent::new(world, A).wait_for("activity", "paused").await["pauseCause"], "午餐");
    let phone = B.answering_phone(world).await;
    let (caller, _) = call_in(world, 0).await;
    connected((&caller, CALLER_HZ), (&phone, B.hz)).await;
}

/// Signs in the only agent, who must get the customers one at a time. Returns each `answered`
/// event.
async fn serve_one_at_a_time(world: &World, customers: &[Handset<'_>]) -> Vec<Value> {
    let dialled = || customers.iter().map(|customer| customer.count("invite")).sum::<usize>();
    let phone = A.answering_phone(world).await;
    assert_eq!(dialled(), 0, "no customer is dialled before an agent signs in");
    let mut agent = Agent::login(world, A).await;
    let mut events = Vec::new();
    for customer in customers {
        customer.answer().await;
        let event = agent.expect("up/2").await;
        assert_has(
            &event,
            json!({ "callType": "2", "userNumber": customer.number, "queue": "support" }),
        );
        events.push(event);
        connected((customer, CALLER_HZ), (&phone, A.hz)).await;
        assert_eq!(dialled(), events.len(), "no customer is dialled while the agent is busy");
        customer.hang_up().await;
        agent.expect("completed/2").await;
    }
    events
}

#[tokio::test]
async fn queue_calls_are_paced_by_free_agents() {
    let ConversationWorld { world, .. } = &one_agent().await;
    let customers = [customer_phone(world, 1).await, customer_phone(world, 2).await];
    let mut sids = Vec::new();
    for to in &CUSTOMERS[..3] {
        let body =
            json!({ "appSid": APPID, "queue": "support", "to": to, "from": carrier_caller_id(0) });
        let reply = world.api.send(Method::POST, "/api/v1/queue-calls", Some(&body)).await;
        assert_eq!(reply.status, 201, "{reply:?}");
        sids.push(text(&reply.body, "conversationSid").to_owned());
    }
    let cancel = format!("/api/v1/queue-calls/{}", sids.remove(0));
    assert_eq!(world.api.send(Method::DELETE, &cancel, None).await.status, 204);

    serve_one_at_a_time(world, &customers).await;
    for (sid, customer) in sids.iter().zip(&customers) {
        let legs = json!([{ "agentNo": A.number }, { "from": carrier_caller_id(0), "to": customer.number }]);
        let record = Conversation::from_sid(world, sid).wait_for_cdr().await;
        assert_has(&record, json!({ "callType": "queue", "result": "0", "cdrs": legs }));
    }
    assert_eq!(world.carrier().count(CUSTOMERS[0], "invite"), 0);
    world.api.poll("/api/v1/queue-calls", |pending| pending["calls"] == json!([])).await;
}

#[tokio::test]
async fn a_campaign_with_a_queue_is_paced_by_free_agents() {
    let ConversationWorld { world, .. } = &one_agent().await;
    let customers = [customer_phone(world, 0).await, customer_phone(world, 1).await];
    let numbers = customers.each_ref().map(|customer| customer.number.clone());
    let fields =
        json!({ "queue": "support", "contents": say(PROMPT), "finishkey": null, "times": null });
    let id = campaign::start(&world.api, &numbers, &fields).await;

    let events = serve_one_at_a_time(world, &customers).await;
    assert_has(&events.into(), json!([{ "userData": "row 0" }, { "userData": "row 1" }]));
    assert!(customers.iter().all(|customer| customer.tones()[0] == PROMPT.hz));
    let is_finished = |progress: &Value| progress["state"] == "finished";
    let progress = campaign::wait_until(&world.api, &id, "finished", TIMEOUT, is_finished).await;
    assert_eq!(progress["calls"], 2);
    let record =
        json!({ "callType": "campaign", "result": "0", "cdrs": [{ "agentNo": A.number }, {}] });
    assert_has(
        &world.api.get("/api/v1/cdrs?queue=support").await.body["cdrs"],
        json!([record, record]),
    );
}
