//! baresip and Twinkle as agents' SIP phones. Event sequences are those of docs/spec/CONTACT-CENTRE.md.

use serde_json::json;

use crate::support::agent::Agent;
use crate::support::centre::{
    self, A, B, MUSIC, SIP_PASSWORD, assert_has, call_in, conversation, customer,
};
use crate::support::ear::{Ear, connected};
use crate::support::handsets::{CALLER_HZ, Handset};
use crate::support::softphone::Softphone;
use crate::support::talks::{Talk, TalkWorld};
use crate::support::tenant::CALLER_ID;
use crate::support::world::World;

/// Agent A has a SIP phone. B has a PSTN phone and is in no queue.
async fn office(auto_answer: bool) -> TalkWorld {
    let a =
        A.with(json!({ "phone": "sip", "sip_password": SIP_PASSWORD, "auto_answer": auto_answer }));
    centre::start(json!({ "agents": [a, B.with(json!({ "queues": null }))] })).await
}

async fn baresip(world: &World, transport: &str, answer_mode: &str) -> Softphone {
    Softphone::baresip_at(world.node.sip(), (A, SIP_PASSWORD), transport, answer_mode).await
}

async fn login_when_registered(world: &World) -> Agent<'_> {
    let state = Agent::new(world, A).wait_for("isSipRegistered", true).await;
    assert_eq!(state["isSignedIn"], false, "registering is not signing in");
    Agent::login(world, A).await
}

/// A softphone's names for its keys.
struct Keys {
    dial: &'static str,
    answer: &'static str,
    retrieve: &'static str,
    hang_up: &'static str,
    /// Loops the audio back. baresip 1.0 stops writing what it hears once it has held a call.
    echo: Option<&'static str>,
}

const BARESIP: Keys = Keys {
    dial: "dial",
    answer: "accept",
    retrieve: "resume",
    hang_up: "hangup",
    echo: Some("ausrc aubridge,none"),
};
const TWINKLE: Keys =
    Keys { dial: "call", answer: "answer", retrieve: "retrieve", hang_up: "bye", echo: None };

async fn dial_by_keypad(world: &World, agent: &mut Agent<'_>, phone: &Softphone, keys: &Keys) {
    let callee = customer(world, 1).await;
    phone.run(&format!("{} {}", keys.dial, callee.number));
    callee.answer().await;
    assert_has(
        &agent.expect("up/1").await,
        json!({ "callType": "3", "userNumber": callee.number }),
    );
    connected((&callee, CALLER_HZ), (phone, A.hz)).await;
    phone.run(keys.hang_up);
    assert_eq!(agent.expect("completed/1").await["callState"], "idle");
    let record = conversation(world, "to", &callee.number).await.record().await;
    let legs = json!([{ "from": CALLER_ID, "to": callee.number }, { "agentNo": A.number }]);
    assert_has(
        &record,
        json!({ "callType": "agent", "result": "0", "byeType": "3", "cdrs": legs }),
    );
}

async fn answer_queue_call<'a>(
    world: &'a World,
    agent: &mut Agent<'_>,
    phone: &Softphone,
    keys: &Keys,
) -> (Handset<'a>, Talk<'a>) {
    let (caller, talk) = call_in(world, 0).await;
    agent.expect("initiated/2 ringing/2").await;
    phone.run(keys.answer);
    let expected =
        json!({ "callType": "1", "callState": "connected", "userNumber": caller.number });
    assert_has(&agent.expect("answered/2").await, expected);
    connected((&caller, CALLER_HZ), (phone, A.hz)).await;
    (caller, talk)
}

async fn dial_answer_hold_and_transfer(world: &World, phone: &Softphone, keys: &Keys) {
    let (mut a, mut b) = (login_when_registered(world).await, Agent::login(world, B).await);
    dial_by_keypad(world, &mut a, phone, keys).await;
    let (caller, talk) = answer_queue_call(world, &mut a, phone, keys).await;

    phone.run("hold");
    a.expect("hold=1").await;
    caller.hears_only(&[MUSIC.hz]).await;
    phone.run(keys.retrieve);
    a.expect("hold=0").await;
    caller.hears_only(&[A.hz]).await;
    if let Some(echo) = keys.echo {
        phone.run(echo);
        caller.hears_only(&[CALLER_HZ]).await;
    } else {
        phone.hears_only(&[CALLER_HZ]).await;
    }

    let colleague = B.answering_phone(world).await;
    phone.run(&format!("transfer {}", B.number));
    a.expect("up/3 completed/2").await;
    assert_has(
        &b.expect("up/3").await,
        json!({ "conversationSid": talk.sid, "coAgentNo": A.number }),
    );
    connected((&caller, CALLER_HZ), (&colleague, B.hz)).await;
    a.wait_for("activity", "ready").await;
    caller.hang_up().await;
    b.expect("completed/3").await;
    assert_has(
        &talk.record().await["cdrs"],
        json!([{ "agentNo": B.number }, { "agentNo": A.number }, {}]),
    );
}

#[tokio::test]
async fn baresip_dials_answers_holds_and_transfers() {
    let TalkWorld { world, .. } = &office(false).await;
    dial_answer_hold_and_transfer(world, &baresip(world, "tcp", "manual").await, &BARESIP).await;
}

#[tokio::test]
async fn twinkle_dials_answers_holds_and_transfers() {
    let TalkWorld { world, .. } = &office(false).await;
    dial_answer_hold_and_transfer(world, &Softphone::twinkle(world.node.sip(), A), &TWINKLE).await;
}

#[tokio::test]
async fn twinkle_completes_an_attended_transfer() {
    let TalkWorld { world, .. } = &office(false).await;
    let (phone, colleague) =
        (Softphone::twinkle(world.node.sip(), A), B.answering_phone(world).await);
    let (mut a, mut b) = (login_when_registered(world).await, Agent::login(world, B).await);
    let (caller, talk) = answer_queue_call(world, &mut a, &phone, &TWINKLE).await;

    phone.run(&format!("transfer -c {}", B.number));
    a.expect("hold=1 up/5").await;
    b.expect("up/4").await;
    connected((&phone, A.hz), (&colleague, B.hz)).await;
    caller.hears_only(&[MUSIC.hz]).await;

    phone.run("transfer -c");
    a.expect("completed/5 completed/2").await;
    b.expect("answered/3").await;
    connected((&caller, CALLER_HZ), (&colleague, B.hz)).await;
    a.wait_for("activity", "ready").await;
    colleague.hang_up().await;
    b.expect("completed/3").await;
    assert_has(&talk.record().await, json!({ "result": "0", "byeType": "4" }));
}

#[tokio::test]
async fn with_auto_answer_the_caller_waits_for_bridge() {
    let TalkWorld { world, .. } = &office(true).await;
    let phone = baresip(world, "udp", "auto").await;
    let mut agent = login_when_registered(world).await;
    let (caller, _) = call_in(world, 0).await;
    assert_eq!(agent.expect("up/2°").await["callState"], "ringing");
    caller.hears_only(&[MUSIC.hz]).await;
    assert!(!phone.tones().contains(&CALLER_HZ));
    agent.act("bridge").await;
    agent.expect("answered/2").await;
    connected((&caller, CALLER_HZ), (&phone, A.hz)).await;
    agent.act("hangup").await;
    agent.expect("completed/2").await;
    caller.wait_for("bye_received").await;
}

#[tokio::test]
async fn a_registration_survives_a_restart() {
    let TalkWorld { world, .. } = &mut office(false).await;
    let phone = baresip(world, "udp", "auto").await;
    login_when_registered(world).await;
    world.node.kill_9();
    world.node.restart().await;
    let (caller, _) = call_in(world, 0).await;
    connected((&caller, CALLER_HZ), (&phone, A.hz)).await;
}
