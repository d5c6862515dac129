//! A queue's `exit_keys` and an agent's `when_unanswered`.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};

use crate::api::tests::support::world::{ACCOUNT, HttpResponse, TOKEN, World, basic};

async fn send(world: &World, method: Method, path: &str, body: Value) -> HttpResponse {
    world.request(method, &format!("/api/v1/{path}"), &basic(ACCOUNT, TOKEN), body).await
}

fn queue(exit_keys: Value) -> (&'static str, Value) {
    let offer = json!({ "after_s": 0, "key": "1", "say": [{ "type": "digits", "content": "1" }] });
    ("queues/q", json!({ "name": "q", "call_back": offer, "exit_keys": exit_keys }))
}

fn agent(to: Value) -> (&'static str, Value) {
    ("agents/1001", json!({ "number": "1001", "when_unanswered": to }))
}

#[tokio::test]
async fn invalid_destinations_are_refused_with_their_cause() {
    let world = World::open().await;
    let number = json!({ "number": "13800100002" });
    for ((path, document), status, cause) in [
        (queue(json!({ "1": number })), 400, "is already the call-back key"),
        (queue(json!({ "12": number })), 400, "expected a key"),
        (queue(json!({ "2": {} })), 400, "expected one of"),
        (queue(json!({ "2": { "queue": "q" } })), 400, "back to this queue"),
        (queue(json!({ "2": { "flow": "gone" } })), 422, "gone"),
        (agent(json!({})), 400, "expected one of"),
        (agent(json!({ "agent": "1001" })), 400, "back to this agent"),
        (agent(json!({ "queue": "gone" })), 422, "gone"),
    ] {
        let response = send(&world, Method::PUT, path, document).await;
        assert!(response.status == status && response.text.contains(cause), "{}", response.text);
    }
}

#[tokio::test]
async fn destinations_are_simulated_and_cannot_be_deleted() {
    let world = World::open().await;
    let colleague = |to| ("agents/1002", json!({ "number": "1002", "when_unanswered": to }));
    for (path, document) in [
        colleague(Value::Null),
        agent(json!({ "agent": "1002" })),
        colleague(json!({ "agent": "1001" })),
        queue(json!({ "#": { "agent": "1001" } })),
    ] {
        let response = send(&world, Method::PUT, path, document).await;
        assert!(response.status.is_success(), "{}", response.text);
    }
    let flow =
        json!({ "name": "f", "start": "a", "steps": { "a": { "queue": { "queue": "q" } } } });
    let mut inputs = Vec::new();
    for (input, target) in [
        (json!({ "keys": "9" }), Some("q")),
        (json!({ "keys": "#" }), Some("1001")),
        (json!({ "fail": "no_answer" }), Some("1002")),
        (json!({ "fail": "no_answer" }), None),
    ] {
        inputs.push(input);
        let body = json!({ "document": flow, "inputs": inputs });
        let response = send(&world, Method::POST, "flow-simulations", body).await;
        assert_eq!((response.status, response.body["target"].as_str()), (StatusCode::OK, target));
    }
    let response = send(&world, Method::DELETE, "agents/1002", Value::Null).await;
    assert!(
        response.status.is_client_error() && response.text.contains("1001"),
        "{}",
        response.text
    );
}
