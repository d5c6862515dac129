//! What callers hear in a queue, which agent they reach, and the report afterwards.

use std::time::Duration;

use serde_json::json;
use yunling_assets::PromptPacks;
use yunling_domain::Lang;

use crate::support::audio::audio_receiver::{AudioReceiver, connected};
use crate::support::audio::sound::Law;
use crate::support::centre::{
    self, A, B, MUSIC, PROMPT, assert_has, call_in, customer_phone, merged, queue, report_path,
    say, wait_for_conversation, wait_for_queue_totals,
};
use crate::support::clients::agent::Agent;
use crate::support::clients::conversations::{Conversation, ConversationWorld};
use crate::support::phones::handsets::{CALLER_HZ, Handset};
use crate::support::records::text;

/// Waits until the caller has heard the middle of this recording, sample for sample.
async fn hears_speech(caller: &Handset<'_>, name: &str, alaw: &[u8]) {
    let excerpt = Law::Pcma.decode(&alaw[alaw.len() / 2..][..40]);
    assert!(excerpt.iter().any(|sample| *sample != excerpt[0]), "the excerpt of {name} is silent");
    caller
        .wait_for_audio(name, |frames| {
            frames.concat().windows(excerpt.len()).any(|window| window == excerpt)
        })
        .await;
}

#[tokio::test]
async fn waiting_callers_hear_music_and_their_position_and_are_reported() {
    let announcement =
        json!({ "after_s": 1, "say": [{ "type": "number", "content": "{position}" }] });
    let support = queue(json!({ "welcome": say(PROMPT), "announcements": [announcement] }));
    let account = json!({ "queues": [support], "agents": [A.document(json!({}))] });
    let ConversationWorld { world, .. } = &centre::start(account).await;
    let (first, answered) = call_in(world, 0).await;
    first.has_heard(MUSIC.hz).await;
    let (second, abandoned) = call_in(world, 1).await;
    let packs = PromptPacks::load(None).unwrap();
    for (caller, unit) in [(&first, "n1"), (&second, "n2")] {
        hears_speech(caller, unit, &packs.get(Lang::Zh).unit(unit).unwrap().alaw).await;
        caller.hears_only(&[MUSIC.hz]).await;
        assert_eq!(caller.tones()[0], PROMPT.hz);
    }
    assert_has(&world.api.get("/api/v1/wallboard").await.body["queues"], json!([{ "waiting": 2 }]));

    let phone = A.answering_phone(world).await;
    Agent::login(world, A).await;
    connected((&first, CALLER_HZ), (&phone, A.hz)).await;
    second.hang_up().await;
    assert_eq!(abandoned.wait_for_cdr().await["byeType"], "1");
    first.hang_up().await;
    assert_eq!(answered.wait_for_cdr().await["byeType"], "3");

    let total = wait_for_queue_totals(world, |total| total["talkMs"].as_i64() > Some(0)).await;
    assert_has(&total, json!({ "offered": 2, "answered": 1, "abandoned": 1 }));
    assert!(total["averageSpeedOfAnswerMs"].as_f64() > Some(1_000.0), "{total}");
    let agents = world.api.get(&report_path("agents")).await.body;
    assert_has(&agents["agents"], json!([{ "agentNo": A.number, "calls": 1, "queueCalls": 1 }]));
}

#[tokio::test]
async fn ring_all_cancels_the_other_phones_with_cause_200() {
    let support = queue(json!({ "strategy": "ring_all" }));
    let account = json!({ "queues": [support], "agents": [A.reachable_when_signed_off(), B.reachable_when_signed_off()] });
    let ConversationWorld { world, .. } = &centre::start(account).await;
    let (a, b) = (A.phone(world).await, B.phone(world).await);
    let (caller, _) = call_in(world, 0).await;
    a.wait_for("ringing").await;
    b.answer().await;
    let cancel = a.wait_for("cancel").await;
    assert!(text(&cancel, "reason").contains("cause=200"), "{cancel}");
    connected((&caller, CALLER_HZ), (&b, B.hz)).await;
    // A missed call would make the queue skip the agent for a minute, so the wait must be shorter.
    let wait_until_free =
        world.api.poll("/api/v1/wallboard", |body| body["queues"][0]["free"] == 1);
    let wallboard = tokio::time::timeout(Duration::from_secs(20), wait_until_free).await;
    assert_has(&wallboard.expect("A is free again")["queues"], json!([{ "free": 1 }]));
}

#[tokio::test]
async fn a_customer_who_returns_a_click_to_call_reaches_the_same_agent() {
    let second_tier = merged(B.reachable_when_signed_off(), &json!({ "queues": { "support": 2 } }));
    let support = queue(json!({ "same_agent_days": 7 }));
    let account =
        json!({ "queues": [support], "agents": [A.reachable_when_signed_off(), second_tier] });
    let ConversationWorld { world, .. } = &centre::start(account).await;
    let (agent, callee) = (B.answering_phone(world).await, customer_phone(world, 0).await);
    let click_to_call = Conversation::start(world, &agent, &callee, &json!({})).await;
    callee.wait_for("ringing").await;
    agent.hang_up().await;
    click_to_call.wait_for_cdr().await;
    callee.wait_for("ended").await;

    let (caller, conversation) = call_in(world, 0).await;
    connected((&caller, CALLER_HZ), (&agent, B.hz)).await;
    caller.hang_up().await;
    conversation.wait_for_cdr().await;
    assert_has(
        &conversation.timeline("routed").await.into(),
        json!([{ "agents": [B.number], "reason": "last_call" }]),
    );
}

#[tokio::test]
async fn a_call_back_retains_its_queue_position() {
    let support = queue(json!({ "call_back": { "after_s": 0, "say": say(PROMPT), "key": "9" } }));
    let account = json!({ "queues": [support], "agents": [A.document(json!({}))] });
    let ConversationWorld { world, .. } = &centre::start(account).await;
    let (first, conversation) = call_in(world, 0).await;
    first.has_heard(PROMPT.hz).await;
    let (second, _) = call_in(world, 1).await;
    second.has_heard(PROMPT.hz).await;
    first.command(json!({ "press": "9" })).await;
    assert_eq!(conversation.wait_for_cdr().await["byeType"], "2");
    let pending = world.api.get("/api/v1/queue-calls").await.body;
    assert_has(&pending["calls"], json!([{ "to": first.number, "isCallBack": true }]));
    // A call-back is not due for 2 s after the hang-up, and no state shows when it is.
    let before = second.received_audio().frames().len();
    second.wait_for_audio("3 s of music", |frames| frames.len() >= before + 150).await;

    let phone = A.answering_phone(world).await;
    let mut agent = Agent::login(world, A).await;
    first.answer().await;
    assert_has(&agent.expect("up/2").await, json!({ "callType": "2", "userNumber": first.number }));
    connected((&first, CALLER_HZ), (&phone, A.hz)).await;
    second.hears_only(&[MUSIC.hz]).await;
    first.hang_up().await;
    let record = wait_for_conversation(world, "to", &first.number).await.wait_for_cdr().await;
    assert_has(&record, json!({ "callType": "queue", "result": "0" }));
    connected((&second, CALLER_HZ), (&phone, A.hz)).await;
    world.api.poll("/api/v1/queue-calls", |pending| pending["calls"] == json!([])).await;
    wait_for_queue_totals(world, |total| total["callBacks"] == 1).await;
}
