//! baresip and Twinkle as agents' SIP phones. Event sequences are those of docs/spec/CONTACT-CENTRE.md.

use serde_json::json;

use crate::support::audio::audio_receiver::{AudioReceiver, connected};
use crate::support::centre::{
    self, A, B, MUSIC, SIP_PASSWORD, assert_has, call_in, customer_phone, wait_for_conversation,
};
use crate::support::clients::agent::Agent;
use crate::support::clients::conversations::{Conversation, ConversationWorld};
use crate::support::phones::handsets::{CALLER_HZ, Handset};
use crate::support::phones::softphone::Softphone;
use crate::support::tenant::CALLER_ID;
use crate::support::world::World;

/// Starts a contact centre in which agent A has a SIP phone. B has a PSTN phone and is in no queue.
async fn start_centre(auto_answer: bool) -> ConversationWorld {
    let a = A.document(
        json!({ "phone": "sip", "sip_password": SIP_PASSWORD, "auto_answer": auto_answer }),
    );
    centre::start(json!({ "agents": [a, B.document(json!({ "queues": null }))] })).await
}

async fn baresip(world: &World, transport: &str, answer_mode: &str) -> Softphone {
    Softphone::baresip_at(world.node.sip(), (A, SIP_PASSWORD), transport, answer_mode).await
}

async fn login_when_registered(world: &World) -> Agent<'_> {
    let state = Agent::new(world, A).wait_for("isSipRegistered", true).await;
    assert_eq!(state["isSignedIn"], false, "SIP registration does not sign the agent in");
    Agent::login(world, A).await
}

/// A softphone's command names.
struct PhoneCommands {
    dial: &'static str,
    answer: &'static str,
    retrieve: &'static str,
    hang_up: &'static str,
    /// Loops the audio back. baresip 1.0 stops recording received audio once it has held a call.
    echo: Option<&'static str>,
}

const BARESIP: PhoneCommands = PhoneCommands {
    dial: "dial",
    answer: "accept",
    retrieve: "resume",
    hang_up: "hangup",
    echo: Some("ausrc aubridge,none"),
};
const TWINKLE: PhoneCommands = PhoneCommands {
    dial: "call",
    answer: "answer",
    retrieve: "retrieve",
    hang_up: "bye",
    echo: None,
};

async fn dial_by_keypad(
    world: &World,
    agent: &mut Agent<'_>,
    phone: &Softphone,
    commands: &PhoneCommands,
) {
    let callee = customer_phone(world, 1).await;
    phone.run(&format!("{} {}", commands.dial, callee.number));
    callee.answer().await;
    assert_has(
        &agent.expect("up/1").await,
        json!({ "callType": "3", "userNumber": callee.number }),
    );
    connected((&callee, CALLER_HZ), (phone, A.hz)).await;
    phone.run(commands.hang_up);
    assert_eq!(agent.expect("completed/1").await["callState"], "idle");
    let record = wait_for_conversation(world, "to", &callee.number).await.wait_for_cdr().await;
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
    commands: &PhoneCommands,
) -> (Handset<'a>, Conversation<'a>) {
    let (caller, call) = call_in(world, 0).await;
    agent.expect("initiated/2 ringing/2").await;
    phone.run(commands.answer);
    let expected =
        json!({ "callType": "1", "callState": "connected", "userNumber": caller.number });
    assert_has(&agent.expect("answered/2").await, expected);
    connected((&caller, CALLER_HZ), (phone, A.hz)).await;
    (caller, call)
}

async fn dial_answer_hold_and_transfer(world: &World, phone: &Softphone, commands: &PhoneCommands) {
    let (mut a, mut b) = (login_when_registered(world).await, Agent::login(world, B).await);
    dial_by_keypad(world, &mut a, phone, commands).await;
    let (caller, call) = answer_queue_call(world, &mut a, phone, commands).await;

    phone.run("hold");
    a.expect("hold=1").await;
    caller.hears_only(&[MUSIC.hz]).await;
    phone.run(commands.retrieve);
    a.expect("hold=0").await;
    caller.hears_only(&[A.hz]).await;
    if let Some(echo) = commands.echo {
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
        json!({ "conversationSid": call.sid, "coAgentNo": A.number }),
    );
    connected((&caller, CALLER_HZ), (&colleague, B.hz)).await;
    a.wait_for("activity", "ready").await;
    caller.hang_up().await;
    b.expect("completed/3").await;
    assert_has(
        &call.wait_for_cdr().await["cdrs"],
        json!([{ "agentNo": B.number }, { "agentNo": A.number }, {}]),
    );
}

#[tokio::test]
async fn baresip_dials_answers_holds_and_transfers() {
    let ConversationWorld { world, .. } = &start_centre(false).await;
    dial_answer_hold_and_transfer(world, &baresip(world, "tcp", "manual").await, &BARESIP).await;
}

#[tokio::test]
async fn twinkle_dials_answers_holds_and_transfers() {
    let ConversationWorld { world, .. } = &start_centre(false).await;
    dial_answer_hold_and_transfer(world, &Softphone::twinkle(world.node.sip(), A), &TWINKLE).await;
}

#[tokio::test]
async fn twinkle_completes_an_attended_transfer() {
    let ConversationWorld { world, .. } = &start_centre(false).await;
    let (phone, colleague) =
        (Softphone::twinkle(world.node.sip(), A), B.answering_phone(world).await);
    let (mut a, mut b) = (login_when_registered(world).await, Agent::login(world, B).await);
    let (caller, call) = answer_queue_call(world, &mut a, &phone, &TWINKLE).await;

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
    assert_has(&call.wait_for_cdr().await, json!({ "result": "0", "byeType": "4" }));
}

#[tokio::test]
async fn with_auto_answer_the_caller_waits_for_bridge() {
    let ConversationWorld { world, .. } = &start_centre(true).await;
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
    let ConversationWorld { world, .. } = &mut start_centre(false).await;
    let phone = baresip(world, "udp", "auto").await;
    login_when_registered(world).await;
    world.node.kill_9();
    world.node.restart().await;
    let (caller, _) = call_in(world, 0).await;
    connected((&caller, CALLER_HZ), (&phone, A.hz)).await;
}
