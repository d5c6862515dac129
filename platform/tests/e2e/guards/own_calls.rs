//! A user with the role `agent` controls only their own calls.

use reqwest::Method;
use serde_json::{Value, json};

use crate::support::agent::Agent;
use crate::support::api::{Api, Reply};
use crate::support::centre::{self, A, B, CUSTOMERS, call_in, customer, merged};
use crate::support::ear::{Ear as _, connected};
use crate::support::handsets::{CALLER_HZ, Handset, THIRD_HZ};
use crate::support::page::{PASSWORD, Page};
use crate::support::records::text;
use crate::support::talks::{Talk, TalkWorld};
use crate::support::tenant::APPID;

/// Every CTI operation that acts on a call.
const CALL_OPERATIONS: [&str; 17] = [
    "answer",
    "hangup",
    "bridge",
    "holdCall",
    "retrieveCall",
    "mute",
    "unmute",
    "transfer",
    "consult",
    "consultCancel",
    "consultComplete",
    "conference",
    "sendDtmf",
    "disposition",
    "monitor",
    "whisper",
    "barge",
];

/// Agents A and B, and the sessions of their users. Only A is in the queue.
async fn office() -> (TalkWorld, Api, Api) {
    let emails = ["a@example.com", "b@example.com"];
    let users =
        emails.map(|email| json!({ "email": email, "password": PASSWORD, "role": "agent" }));
    let agents = [
        A.with(json!({ "user": emails[0] })),
        B.with(json!({ "user": emails[1], "password": PASSWORD, "queues": null })),
    ];
    let talks = centre::start(json!({ "users": users, "agents": agents })).await;
    let a = talks.world.api.of_user(emails[0], PASSWORD).await;
    let b = talks.world.api.of_user(emails[1], PASSWORD).await;
    (talks, a, b)
}

#[track_caller]
fn assert_not_allowed(reply: &Reply) {
    assert_eq!(reply.body["statusCode"], "10004", "{reply:?}");
}

#[tokio::test]
async fn nothing_that_an_agent_sends_touches_a_colleagues_call() {
    let (TalkWorld { world, .. }, a, b) = &office().await;
    let (phone, _agent) = (A.answering_phone(world).await, Agent::login(world, A).await);
    let (caller, talk) = call_in(world, 0).await;
    connected((&caller, CALLER_HZ), (&phone, A.hz)).await;

    assert_not_allowed(&b.ctc_command(&talk.sid, "cancelCall", &Value::Null).await);
    let hang_up = format!("/api/v1/conversations/{}/hang-up", talk.sid);
    assert_eq!(b.send(Method::POST, &hang_up, None).await.status, 403);
    let (mut page, _) = Page::open(&world.node, B).await.unwrap();
    page.ask("login", json!({})).await.unwrap();
    let params = json!({
        "agentNo": A.number, "conversationSid": talk.sid, "digits": "1", "disposition": "sold",
    });
    let as_colleague = format!("/api/v1/agent-states/{}/actions", A.number);
    for op in CALL_OPERATIONS {
        let reply = page.try_ask(op, params.clone()).await.unwrap();
        assert_ne!(reply["statusCode"], "00000", "{op}");
        let body = merged(json!({ "action": op }), &params);
        assert_eq!(b.send(Method::POST, &as_colleague, Some(&body)).await.status, 403, "{op}");
    }
    connected((&caller, CALLER_HZ), (&phone, A.hz)).await;

    assert_eq!(
        a.ctc_command(&talk.sid, "cancelCall", &Value::Null).await.body["statusCode"],
        "00000"
    );
    caller.wait_for("bye_received").await;
}

#[tokio::test]
async fn an_agent_adds_parties_only_to_their_own_click_to_call() {
    let (TalkWorld { world, .. }, a, b) = &office().await;
    let (phone, callee) = (A.answering_phone(world).await, customer(world, 0).await);
    let third =
        Handset::new(world.carrier(), CUSTOMERS[1], THIRD_HZ, json!({ "ring_ms": 100 })).await;
    let click = json!({ "action": "click2call", "caller": A.pstn, "callee": callee.number });
    let in_colleagues_name = b.post_click(&click).await;
    let to_own_server =
        a.post_click(&merged(click, &json!({ "cdrUrl": world.customer.url("/own") }))).await;
    for (reply, field) in [(in_colleagues_name, "caller"), (to_own_server, "cdrUrl")] {
        assert_ne!(reply.body["statusCode"], "00000", "{field}");
        assert!(reply.body.to_string().contains(field), "{reply:?}");
    }

    let talk = Talk::of(world, &a.click(A.pstn, &callee.number, &json!({})).await);
    callee.answer().await;
    connected((&callee, CALLER_HZ), (&phone, A.hz)).await;
    let addition = json!({ "callee": third.number });
    assert_not_allowed(&b.ctc_command(&talk.sid, "addCall", &addition).await);
    assert_not_allowed(&b.ctc_command(&talk.sid, "cancelCall", &Value::Null).await);
    assert_eq!(a.ctc_command(&talk.sid, "addCall", &addition).await.body["statusCode"], "00000");
    third.hears_only(&[CALLER_HZ, A.hz]).await;
    assert_eq!(third.count("invite"), 1);
    assert_eq!(
        talk.cancel().await.body["statusCode"],
        "00000",
        "the account's token keeps its rights"
    );
    talk.record().await;
}

#[tokio::test]
async fn an_agent_cancels_only_their_own_queue_calls() {
    let (TalkWorld { world: _world, .. }, a, b) = &office().await;
    let call = json!({ "appSid": APPID, "queue": "support", "to": CUSTOMERS[0] });
    let created = a.send(Method::POST, "/api/v1/queue-calls", Some(&call)).await;
    let path = format!("/api/v1/queue-calls/{}", text(&created.body, "conversationSid"));
    assert_eq!(b.send(Method::DELETE, &path, None).await.status, 403);
    assert_eq!(a.send(Method::DELETE, &path, None).await.status, 204);
}
