//! A user with the role `agent` controls only their own calls.

use reqwest::Method;
use serde_json::{Value, json};

use crate::support::audio::audio_receiver::{AudioReceiver as _, connected};
use crate::support::centre::{self, A, B, CUSTOMERS, call_in, customer_phone, merged};
use crate::support::clients::agent::Agent;
use crate::support::clients::api::{Api, Reply};
use crate::support::clients::conversations::{Conversation, ConversationWorld};
use crate::support::clients::cti::{CtiClient, PASSWORD};
use crate::support::phones::handsets::{CALLER_HZ, Handset, THIRD_HZ};
use crate::support::records::text;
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

/// Starts a contact centre with agents A and B, and returns their users' sessions too. Only A is in
/// the queue.
async fn start_centre() -> (ConversationWorld, Api, Api) {
    let emails = ["a@example.com", "b@example.com"];
    let users =
        emails.map(|email| json!({ "email": email, "password": PASSWORD, "role": "agent" }));
    let agents = [
        A.document(json!({ "user": emails[0] })),
        B.document(json!({ "user": emails[1], "password": PASSWORD, "queues": null })),
    ];
    let setup = centre::start(json!({ "users": users, "agents": agents })).await;
    let a = setup.world.api.as_user(emails[0], PASSWORD).await;
    let b = setup.world.api.as_user(emails[1], PASSWORD).await;
    (setup, a, b)
}

#[track_caller]
fn assert_not_allowed(reply: &Reply) {
    assert_eq!(reply.body["statusCode"], "10004", "{reply:?}");
}

#[tokio::test]
async fn nothing_that_an_agent_sends_touches_a_colleagues_call() {
    let (ConversationWorld { world, .. }, a, b) = &start_centre().await;
    let (phone, _agent) = (A.answering_phone(world).await, Agent::login(world, A).await);
    let (caller, conversation) = call_in(world, 0).await;
    connected((&caller, CALLER_HZ), (&phone, A.hz)).await;

    assert_not_allowed(&b.ctc_command(&conversation.sid, "cancelCall", &Value::Null).await);
    let hang_up = format!("/api/v1/conversations/{}/hang-up", conversation.sid);
    assert_eq!(b.send(Method::POST, &hang_up, None).await.status, 403);
    let (mut page, _) = CtiClient::open(&world.node, B).await.unwrap();
    page.request("login", json!({})).await.unwrap();
    let params = json!({
        "agentNo": A.number, "conversationSid": conversation.sid, "digits": "1", "disposition": "sold",
    });
    let as_colleague = format!("/api/v1/agent-states/{}/actions", A.number);
    for op in CALL_OPERATIONS {
        let reply = page.try_request(op, params.clone()).await.unwrap();
        assert_ne!(reply["statusCode"], "00000", "{op}");
        let body = merged(json!({ "action": op }), &params);
        assert_eq!(b.send(Method::POST, &as_colleague, Some(&body)).await.status, 403, "{op}");
    }
    connected((&caller, CALLER_HZ), (&phone, A.hz)).await;

    assert_eq!(
        a.ctc_command(&conversation.sid, "cancelCall", &Value::Null).await.body["statusCode"],
        "00000"
    );
    caller.wait_for("bye_received").await;
}

#[tokio::test]
async fn an_agent_adds_parties_only_to_their_own_click_to_call() {
    let (ConversationWorld { world, .. }, a, b) = &start_centre().await;
    let (phone, callee) = (A.answering_phone(world).await, customer_phone(world, 0).await);
    let third =
        Handset::new(world.carrier(), CUSTOMERS[1], THIRD_HZ, json!({ "ring_ms": 100 })).await;
    let click = json!({ "action": "click2call", "caller": A.pstn, "callee": callee.number });
    let in_colleagues_name = b.post_click_to_call(&click).await;
    let to_own_server = a
        .post_click_to_call(&merged(click, &json!({ "cdrUrl": world.customer.url("/own") })))
        .await;
    for (reply, field) in [(in_colleagues_name, "caller"), (to_own_server, "cdrUrl")] {
        assert_ne!(reply.body["statusCode"], "00000", "{field}");
        assert!(reply.body.to_string().contains(field), "{reply:?}");
    }

    let conversation =
        Conversation::from_sid(world, &a.click_to_call(A.pstn, &callee.number, &json!({})).await);
    callee.answer().await;
    connected((&callee, CALLER_HZ), (&phone, A.hz)).await;
    let add_fields = json!({ "callee": third.number });
    assert_not_allowed(&b.ctc_command(&conversation.sid, "addCall", &add_fields).await);
    assert_not_allowed(&b.ctc_command(&conversation.sid, "cancelCall", &Value::Null).await);
    assert_eq!(
        a.ctc_command(&conversation.sid, "addCall", &add_fields).await.body["statusCode"],
        "00000"
    );
    third.hears_only(&[CALLER_HZ, A.hz]).await;
    assert_eq!(third.count("invite"), 1);
    assert_eq!(
        conversation.cancel().await.body["statusCode"],
        "00000",
        "the account's token keeps its rights"
    );
    conversation.wait_for_cdr().await;
}

#[tokio::test]
async fn an_agent_cancels_only_their_own_queue_calls() {
    let (ConversationWorld { world: _world, .. }, a, b) = &start_centre().await;
    let call = json!({ "appSid": APPID, "queue": "support", "to": CUSTOMERS[0] });
    let created = a.send(Method::POST, "/api/v1/queue-calls", Some(&call)).await;
    let path = format!("/api/v1/queue-calls/{}", text(&created.body, "conversationSid"));
    assert_eq!(b.send(Method::DELETE, &path, None).await.status, 403);
    assert_eq!(a.send(Method::DELETE, &path, None).await.status, 204);
}
