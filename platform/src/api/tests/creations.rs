//! Admin API requests that repeat an `Idempotency-Key` create their resource only once.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};

use super::ctc;
use super::support::world::{ACCOUNT, APPID, HttpResponse, TOKEN, World, basic};
use crate::api::spec;

/// Operations that return 201 or 202 but take no idempotency key, each with the reason.
const WITHOUT_KEY: [(&str, &str); 8] = [
    ("topUpBalance", "its required `reference` identifies a repeat, and never expires"),
    ("adjustBalance", "its required `reference` identifies a repeat, and never expires"),
    ("signIn", "each sign-in creates a new session, and responses with tokens are never stored"),
    ("acceptLink", "a link can be used only once"),
    ("requestPasswordReset", "a new link replaces earlier ones"),
    ("beginSecondFactor", "a new setup replaces an unconfirmed one"),
    ("runJob", "jobs process only due work, so a repeat has no effect"),
    ("runDeadLetter", "the first request removes the dead letter from the list"),
];

async fn post(
    world: &World,
    authorization: &str,
    key: &str,
    (path, body): &(String, Value),
) -> HttpResponse {
    let headers =
        [("authorization", authorization.as_bytes()), ("idempotency-key", key.as_bytes())];
    let body = if body.is_null() { Vec::new() } else { body.to_string().into_bytes() };
    world.send(Method::POST, path, &headers, body).await
}

/// Counts the account's audit entries. Every creation adds one.
async fn audit_entry_count(world: &World) -> usize {
    world.get("/api/v1/audit?limit=500").await.body["entries"].as_array().unwrap().len()
}

#[tokio::test]
async fn repeated_request_creates_once_and_replays_response() {
    let (world, _conversations) = ctc::open().await;
    let conversation = world.finished_notice().await.queued.conversation_id;
    world.add_user_and_invitation("li@example.com").await;

    let api_request = |path: &str, body: Value| (format!("/api/v1/{path}"), body);
    let tokens_path = format!("applications/{APPID}/browser-tokens");
    let campaign = |name: &str| {
        let contents = json!([{ "type": "voice", "content": "prompt1.wav" }]);
        json!({ "name": name, "appid": APPID, "finishkey": "1", "contents": contents })
    };
    let key_for = |scope: &str| json!({ "label": "shop", "scopes": [scope] });
    let since = |year: u16| json!({ "since": format!("{year}-01-01T00:00:00Z") });
    let pending =
        |year: u16| json!({ "since": format!("{year}-01-01T00:00:00Z"), "state": "pending" });
    let nightly = |hour: u8| json!({ "cron": format!("0 {hour} * * *"), "format": "csv" });
    let invitation = |role: &str| json!({ "email": "han@example.com", "role": role });
    // (request, a different request, audit entries that the first request adds)
    let cases = [
        (
            api_request("api-keys", key_for("calls:read")),
            api_request("api-keys", key_for("calls:dial")),
            1,
        ),
        // Browser tokens are not stored, so they add no audit entry.
        (
            api_request(&tokens_path, json!({ "ttlS": 60 })),
            api_request(&tokens_path, json!({ "ttlS": 61 })),
            0,
        ),
        (
            api_request("campaigns", campaign("spring")),
            api_request("campaigns", campaign("autumn")),
            1,
        ),
        (
            api_request("cdr-exports", json!({ "format": "csv" })),
            api_request("cdr-exports", json!({ "format": "xlsx" })),
            1,
        ),
        (
            api_request("cdr-export-schedules", nightly(2)),
            api_request("cdr-export-schedules", nightly(3)),
            1,
        ),
        (
            api_request("cdrs/push", json!({ "ids": [conversation] })),
            api_request("cdrs/push", since(2001)),
            1,
        ),
        (api_request("cdrs/push", since(2000)), api_request("cdrs/push", since(2001)), 1),
        (
            api_request("callback-deliveries/resend", pending(2000)),
            api_request("callback-deliveries/resend", pending(2001)),
            1,
        ),
        (
            api_request("invitations", invitation("agent")),
            api_request("invitations", invitation("analyst")),
            1,
        ),
        (
            api_request("users/li%40example.com/password-reset", Value::Null),
            api_request("users/wang%40example.com/password-reset", Value::Null),
            1,
        ),
    ];
    let authorization = basic(ACCOUNT, TOKEN);
    for (n, (request, other, expected_entries)) in cases.iter().enumerate() {
        let (path, key, entries_before) =
            (&request.0, format!("key {n}"), audit_entry_count(&world).await);
        let first = post(&world, &authorization, &key, request).await;
        assert!(first.status.is_success(), "{path}: {}", first.text);
        assert_eq!(first.header("idempotent-replayed"), None, "{path}");
        let again = post(&world, &authorization, &key, request).await;
        assert_eq!((again.status, &again.body), (first.status, &first.body), "{path}");
        assert_eq!(again.header("idempotent-replayed"), Some("true"), "{path}");
        let conflict = post(&world, &authorization, &key, other).await;
        assert_eq!(conflict.body["code"], "idempotency_conflict", "{path}: {}", conflict.text);
        assert_eq!(audit_entry_count(&world).await - entries_before, *expected_entries, "{path}");
    }
}

#[tokio::test]
async fn another_credential_cannot_replay_a_secret() {
    let world = World::open().await;
    let (_, limited_key) = world.create_key(&["keys:manage"]).await;
    let request =
        ("/api/v1/api-keys".to_owned(), json!({ "label": "x", "scopes": ["calls:dial"] }));
    let first = post(&world, &basic(ACCOUNT, TOKEN), "k", &request).await;
    assert_eq!(first.status, StatusCode::CREATED, "{}", first.text);
    let response = post(&world, &basic(ACCOUNT, &limited_key), "k", &request).await;
    assert_eq!(response.body["code"], "idempotency_conflict", "{}", response.text);
}

#[test]
fn every_create_operation_takes_an_idempotency_key() {
    let document = spec();
    let mut ids_without_key = Vec::new();
    for operations in document["paths"].as_object().unwrap().values() {
        let operation = &operations["post"];
        let is_creation =
            ["201", "202"].iter().any(|status| operation["responses"][status].is_object());
        let mut parameters = operation["parameters"].as_array().into_iter().flatten();
        if is_creation && !parameters.any(|parameter| parameter["name"] == "Idempotency-Key") {
            ids_without_key.push(operation["operationId"].as_str().unwrap());
        }
    }
    ids_without_key.sort_unstable();
    let mut expected = WITHOUT_KEY.map(|(id, _)| id);
    expected.sort_unstable();
    assert_eq!(
        ids_without_key, expected,
        "each create operation accepts an `Idempotency-Key` or is listed in WITHOUT_KEY"
    );
}
