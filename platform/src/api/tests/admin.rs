//! The admin API.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::config::documents;
use yunling_domain::{AccountId, ApplicationId};

use super::support::world::{
    ACCOUNT, APPID, OTHER, OTHER_TOKEN, TENANTS, TOKEN, World, basic, sample,
};

#[tokio::test]
async fn problems_have_code_field_and_docs_link() {
    let world = World::open().await;
    let cases = [
        ("/api/v1/calls?limit=0", StatusCode::BAD_REQUEST, "bad_parameter", "limit"),
        ("/api/v1/calls?limit=x", StatusCode::BAD_REQUEST, "bad_parameter", "limit"),
        ("/api/v1/calls?cursor=x", StatusCode::BAD_REQUEST, "bad_parameter", "cursor"),
        ("/api/v1/calls?result=2", StatusCode::BAD_REQUEST, "bad_parameter", "result"),
        ("/api/v1/calls?since=yesterday", StatusCode::BAD_REQUEST, "bad_parameter", "since"),
        ("/api/v1/calls?to=x", StatusCode::BAD_REQUEST, "bad_number", "to"),
        (
            "/api/v1/callback-deliveries?state=lost",
            StatusCode::BAD_REQUEST,
            "bad_parameter",
            "state",
        ),
        ("/api/v1/calls/CA0", StatusCode::NOT_FOUND, "not_found", ""),
        ("/api/v1/conversations/CV0", StatusCode::NOT_FOUND, "not_found", ""),
        ("/api/v1/callback-deliveries/msg_0", StatusCode::NOT_FOUND, "not_found", ""),
        ("/api/v1/nothing", StatusCode::NOT_FOUND, "unknown_path", ""),
        ("/api/v1/apply", StatusCode::METHOD_NOT_ALLOWED, "method_not_allowed", ""),
    ];
    for (path, status, code, field) in cases {
        let response = world.get(path).await;
        assert_eq!(
            (response.status, response.body["code"].as_str()),
            (status, Some(code)),
            "{path}: {}",
            response.text
        );
        assert_eq!(response.header("content-type"), Some("application/problem+json"), "{path}");
        assert_eq!(response.body["field"].as_str().unwrap_or(""), field, "{path}");
        assert_eq!(response.body["status"], status.as_u16(), "{path}");
        assert_eq!(response.body["docs"], format!("/docs/errors#{code}"), "{path}");
        assert_eq!(response.body["requestId"].as_str(), response.header("x-request-id"), "{path}");
        assert!(
            response.body["title"].is_string() && response.body["detail"].is_string(),
            "{path}"
        );
    }
}

#[tokio::test]
async fn reads_calls_and_their_events() {
    let world = World::open().await;
    let attempt = world.finished_notice().await;
    let queued_notice = world.send_notice(&sample()).await.body;

    let list = world.get("/api/v1/calls?to=13800100001&from=010-80001001&result=0").await.body;
    let call = world.get(&format!("/api/v1/calls/{}", attempt.queued.call_id)).await.body;
    assert_eq!(list["calls"], json!([call]), "{list}");
    for (name, value) in [
        ("state", json!("ended")),
        ("application", json!(APPID)),
        ("to", json!("+8613800100001")),
        ("from", json!("+861080001001")),
        ("trunk", json!("carrier-a")),
        ("durationS", json!(15)),
        ("result", json!(0)),
        ("inputKey", json!("1")),
        ("figures", json!({ "jitter_ms": 1 })),
    ] {
        assert_eq!(call[name], value, "{name}");
    }
    assert!(call["startedAt"].as_str().unwrap().ends_with('Z'));
    assert_eq!(call.get("reason"), None, "absent fields are omitted");

    let queued_call = world
        .get(&format!("/api/v1/calls/{}", queued_notice["callid"].as_str().unwrap()))
        .await
        .body;
    assert_eq!((&queued_call["state"], queued_call.get("result")), (&json!("queued"), None));

    let timeline =
        world.get(&format!("/api/v1/conversations/{}", attempt.queued.conversation_id)).await.body;
    assert_eq!(timeline["events"][1]["kind"], "ringing");
    assert_eq!(timeline["events"][1]["detail"], json!({ "code": 180, "early_media": false }));
}

#[tokio::test]
async fn deliveries_are_read_and_sent_again() {
    let world = World::open().await;
    let attempt = world.finished_notice().await;
    let list = world.get("/api/v1/callback-deliveries?state=pending").await.body;
    let delivery = &list["deliveries"][0];
    assert_eq!(delivery["conversationId"], attempt.queued.conversation_id.as_str());
    assert_eq!(
        (&delivery["state"], &delivery["url"]),
        (&json!("pending"), &json!("http://127.0.0.1:9000/cdr"))
    );
    let body: Value = serde_json::from_str(delivery["body"].as_str().unwrap()).unwrap();
    assert_eq!(body["callid"], attempt.queued.call_id.as_str());
    let path = format!("/api/v1/callback-deliveries/{}", delivery["id"].as_str().unwrap());
    assert_eq!(world.get(&path).await.body["attempts"], json!([]));

    let post = async |path: &str, body: Value| {
        world.request(Method::POST, path, &basic(ACCOUNT, TOKEN), body).await
    };
    assert_eq!(post(&format!("{path}/resend"), Value::Null).await.body, json!({ "resent": 1 }));
    let resend_path = "/api/v1/callback-deliveries/resend";
    let since = json!({ "since": "2000-01-01T00:00:00Z" });
    assert_eq!(
        post(resend_path, since).await.body,
        json!({ "resent": 0 }),
        "a pending delivery is not resent"
    );
    let pending = json!({ "since": "2000-01-01T00:00:00Z", "state": "pending" });
    assert_eq!(post(resend_path, pending).await.body, json!({ "resent": 1 }));
    for (body, field) in
        [(json!({}), "since"), (Value::Null, "since"), (json!({ "since": "x" }), "since")]
    {
        let response = post(resend_path, body.clone()).await;
        assert_eq!(
            (response.status, &response.body["field"]),
            (StatusCode::BAD_REQUEST, &json!(field)),
            "{body}"
        );
    }
}

#[tokio::test]
async fn a_key_is_issued_listed_and_revoked() {
    let world = World::open().await;
    let (id, key) = world.create_key(&["calls:read", "keys:manage"]).await;
    let bearer = format!("Bearer {key}");
    let list = async || world.request(Method::GET, "/api/v1/api-keys", &bearer, Value::Null).await;
    let response = list().await;
    let listed_key = &response.body["apiKeys"][0];
    assert_eq!(
        (&listed_key["id"], &listed_key["scopes"]),
        (&json!(id), &json!(["calls:read", "keys:manage"]))
    );
    assert!(!response.text.contains(&key), "the key itself is never shown again");
    let (newer_id, _) = world.create_key(&["calls:read"]).await;
    let mut path = "/api/v1/api-keys?limit=1".to_owned();
    for expected in [&newer_id, &id] {
        let response = world.request(Method::GET, &path, &bearer, Value::Null).await;
        assert_eq!(
            response.body["apiKeys"][0]["id"],
            json!(expected),
            "newest first: {}",
            response.text
        );
        assert_eq!(
            response.body["nextCursor"].is_string(),
            expected == &newer_id,
            "{}",
            response.text
        );
        let next = response.body["nextCursor"].as_str().unwrap_or_default();
        path = format!("/api/v1/api-keys?limit=1&cursor={next}");
    }

    let revoke = async || {
        let path = format!("/api/v1/api-keys/{id}");
        world.request(Method::DELETE, &path, &basic(ACCOUNT, TOKEN), Value::Null).await.status
    };
    assert_eq!((revoke().await, revoke().await), (StatusCode::NO_CONTENT, StatusCode::NO_CONTENT));
    assert_eq!(list().await.status, StatusCode::UNAUTHORIZED);

    for (body, code) in [
        (json!({ "label": "x", "scopes": ["everything"] }), "bad_parameter"),
        (json!({ "label": "x", "scopes": [] }), "bad_parameter"),
        (json!({ "label": "", "scopes": ["calls:read"] }), "bad_parameter"),
        (json!({ "scopes": ["calls:read"] }), "bad_parameter"),
        (json!([]), "bad_parameter"),
    ] {
        let response = world
            .request(Method::POST, "/api/v1/api-keys", &basic(ACCOUNT, TOKEN), body.clone())
            .await;
        assert_eq!(
            (response.status, &response.body["code"]),
            (StatusCode::BAD_REQUEST, &json!(code)),
            "{body}: {}",
            response.text
        );
    }
    let authorization = basic(ACCOUNT, TOKEN);
    let headers = [("authorization", authorization.as_bytes())];
    let response =
        world.send(Method::POST, "/api/v1/api-keys", &headers, b"{\"label\"".to_vec()).await;
    assert_eq!(response.body["code"], "malformed_json");
    let response =
        world.send(Method::POST, "/api/v1/api-keys", &headers, b" ".repeat(65 * 1024)).await;
    assert_eq!(
        (response.status, &response.body["code"]),
        (StatusCode::PAYLOAD_TOO_LARGE, &json!("body_too_large"))
    );
}

#[tokio::test]
async fn key_cannot_gain_scopes_or_rotate_the_token() {
    let world = World::open().await;
    let (_, key) = world.create_key(&["keys:manage"]).await;
    let bearer = format!("Bearer {key}");
    let escalating_request = json!({ "label": "x", "scopes": ["notices:send"] });
    for (path, body) in
        [("/api/v1/api-keys", escalating_request), ("/api/v1/token/rotate", Value::Null)]
    {
        let response = world.request(Method::POST, path, &bearer, body).await;
        assert_eq!(
            (response.status, &response.body["code"]),
            (StatusCode::FORBIDDEN, &json!("scope_missing")),
            "{path}: {}",
            response.text
        );
    }
}

#[tokio::test]
async fn secrets_are_rotated_and_shown_once() {
    let world = World::open().await;
    let post = async |path: &str, token: &str| {
        world.request(Method::POST, path, &basic(ACCOUNT, token), Value::Null).await
    };
    let secret_path = format!("/api/v1/applications/{APPID}/webhook-secret");
    let active_secrets = || {
        let (account, appid) = (AccountId::new(ACCOUNT), ApplicationId::new(APPID));
        let config = world.app.config();
        let secrets = &config.application(&account, &appid).unwrap().webhook_secrets;
        secrets.iter().map(|secret| secret.to_plain().expose().to_owned()).collect::<Vec<_>>()
    };
    let old_secret = active_secrets().remove(0);
    let response = post(&format!("{secret_path}/rotate"), TOKEN).await;
    assert_eq!(response.status, StatusCode::OK, "{}", response.text);
    let new_secret = response.body["secret"].as_str().unwrap().to_owned();
    assert_eq!(active_secrets(), [new_secret.clone(), old_secret]);
    let again = post(&format!("{secret_path}/rotate"), TOKEN).await;
    assert_eq!((again.status, &again.body["code"]), (StatusCode::CONFLICT, &json!("conflict")));
    let retired = post(&format!("{secret_path}/retire"), TOKEN).await;
    assert_eq!((retired.status, active_secrets()), (StatusCode::NO_CONTENT, vec![new_secret]));

    let response = post("/api/v1/token/rotate", TOKEN).await;
    let token = response.body["token"].as_str().unwrap();
    assert_eq!(post("/api/v1/token/rotate", TOKEN).await.status, StatusCode::UNAUTHORIZED);
    assert_eq!(post("/api/v1/token/rotate", token).await.status, StatusCode::OK);
}

#[tokio::test]
async fn documents_are_planned_and_applied_by_the_operator() {
    let world = World::open().await;
    let changed_yaml = TENANTS.replace("sid: other,", "sid: other, name: Renamed,");
    let file =
        documents::read("tenants.yaml", &changed_yaml, world.folder.path(), &|_| None).unwrap();
    let body = json!({ "files": [file.to_wire()], "options": { "force": false, "prune": false } });
    let operator = format!("Bearer {}", world.operator_token());
    let send = async |path: &str| world.request(Method::POST, path, &operator, body.clone()).await;

    let plan = send("/api/v1/apply?plan=true").await;
    assert_eq!(
        (plan.status, &plan.body["conflicts"]),
        (StatusCode::OK, &json!(false)),
        "{}",
        plan.text
    );
    assert!(plan.body["text"].as_str().unwrap().contains("1 to change"), "{}", plan.text);
    assert!(plan.body["plan"]["steps"].is_array());
    let applied = send("/api/v1/apply").await;
    assert_eq!(applied.status, StatusCode::OK, "{}", applied.text);
    let account =
        world.app.config().account(&yunling_domain::AccountId::new(OTHER)).unwrap().clone();
    assert_eq!(account.name, "Renamed");
    assert!(
        send("/api/v1/apply?plan=false").await.body["text"]
            .as_str()
            .unwrap()
            .contains("0 to change")
    );

    let pruning = json!({ "files": [file.to_wire()], "options": { "prune": true } });
    let response = world.request(Method::POST, "/api/v1/apply", &operator, pruning).await;
    assert_eq!(response.status, StatusCode::BAD_REQUEST, "{}", response.text);
    assert!(
        response.body["detail"].as_str().unwrap().contains("tenants.yaml: expected `set: NAME`")
    );

    let invalid = json!({ "files": [{ "set": "x", "resources": 7 }] });
    let response = world.request(Method::POST, "/api/v1/apply", &operator, invalid).await;
    assert_eq!(
        (response.status, &response.body["field"]),
        (StatusCode::BAD_REQUEST, &json!("files[0]")),
        "{}",
        response.text
    );
    let response = world.request(Method::GET, "/api/v1/calls", &operator, Value::Null).await;
    assert_eq!(response.body["code"], "scope_missing", "the operator belongs to no account");
    assert_eq!(
        world
            .request(Method::POST, "/api/v1/apply", &basic(OTHER, OTHER_TOKEN), body.clone())
            .await
            .status,
        StatusCode::FORBIDDEN
    );
}
