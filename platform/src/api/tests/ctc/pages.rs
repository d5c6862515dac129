//! Dialling from web pages: browser tokens, origins, the script and server-sent events.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_domain::ConversationId;
use yunling_domain::conversation::{ByeType, EndedBy};
use yunling_domain::event::{ConversationEvent, EventBody};

use super::{
    ORIGIN, envelope, mark_connected, open, path, sample, sample_with, stored_click_to_call,
};
use crate::api::tests::support::world::{
    ACCOUNT, APPID, HttpResponse, SEMANTIC_APPID, TOKEN, World, basic,
};

async fn issue_token(world: &World, application: &str, options: Value) -> HttpResponse {
    let path = format!("/api/v1/applications/{application}/browser-tokens");
    world.request(Method::POST, &path, &basic(ACCOUNT, TOKEN), options).await
}

async fn token(world: &World, options: Value) -> String {
    let response = issue_token(world, APPID, options).await;
    assert_eq!(response.status, StatusCode::CREATED, "{}", response.text);
    format!("Bearer {}", response.body["token"].as_str().unwrap())
}

#[tokio::test]
async fn browser_token_reaches_only_its_subjects_conversations() {
    let (world, conversations) = open().await;
    let agent_token = token(&world, json!({ "subject": "agent 7", "userData": "crm" })).await;
    let same_agent_token = token(&world, json!({ "subject": "agent 7" })).await;
    let other_agent_token = token(&world, json!({ "subject": "agent 8" })).await;
    let response = world.request(Method::POST, &path(), &agent_token, sample()).await;
    let sid = response.body["conversationSid"].as_str().unwrap().to_owned();
    let row = stored_click_to_call(&world, &sid).await;
    assert_eq!(row.subject.as_deref(), Some("agent 7"));

    let conversation_path = format!("{}/{sid}", path());
    let read = world.request(Method::GET, &conversation_path, &same_agent_token, Value::Null).await;
    assert_eq!(read.body["conversation"]["userData"], "crm", "{}", read.text);
    let read =
        world.request(Method::GET, &conversation_path, &other_agent_token, Value::Null).await;
    assert_eq!(envelope(&read)[0], "11005", "{}", read.text);
    let list = world.request(Method::GET, &path(), &other_agent_token, Value::Null).await;
    assert_eq!(list.body["conversations"], json!([]));
    let list = world.request(Method::GET, &path(), &agent_token, Value::Null).await;
    assert_eq!(list.body["conversations"].as_array().unwrap().len(), 1);

    let cancel = json!({ "action": "cancelCall" });
    let response =
        world.request(Method::POST, &conversation_path, &other_agent_token, cancel.clone()).await;
    assert_eq!(envelope(&response)[0], "11005");
    let response = world.request(Method::POST, &conversation_path, &agent_token, cancel).await;
    assert_eq!(envelope(&response)[0], "00000");
    assert_eq!(*conversations.cancelled.lock(), std::slice::from_ref(&sid));
    let add = json!({ "action": "addCall", "callee": "13800100003" });
    let response = world.request(Method::POST, &conversation_path, &agent_token, add).await;
    assert_eq!(
        envelope(&response)[0],
        "10004",
        "an agent token cannot add a party: {}",
        response.text
    );

    for (path, code) in [
        (format!("/Accounts/{ACCOUNT}/VoiceNotices"), "-1"),
        (format!("/Accounts/{ACCOUNT}/Applications/{SEMANTIC_APPID}/ctc/Conversations"), "10004"),
        ("/Accounts/other/Applications/33/ctc/Conversations".to_owned(), "10002"),
    ] {
        let response = world.request(Method::POST, &path, &agent_token, sample()).await;
        assert_eq!(response.body["statusCode"], code, "{path}: {}", response.text);
    }
    let response = world.request(Method::GET, "/api/v1/calls", &agent_token, Value::Null).await;
    assert_eq!(response.status, StatusCode::UNAUTHORIZED);
    for invalid_token in ["Bearer ylb_x.y", "Bearer ", "Bearer 0123456789abcdef0123456789abcdef"] {
        let response = world.request(Method::POST, &path(), invalid_token, sample()).await;
        assert_eq!(envelope(&response)[0], "10001", "{invalid_token}: {}", response.text);
    }
}

#[tokio::test]
async fn page_cannot_override_fields_fixed_by_token() {
    let (world, conversations) = open().await;
    let restricted_token =
        token(&world, json!({ "caller": "13900000007", "userData": "u", "ttlS": 60 })).await;
    let dial = json!({ "action": "click2call", "callee": "13800100002" });
    let response = world.request(Method::POST, &path(), &restricted_token, dial).await;
    assert_eq!(envelope(&response)[0], "00000", "{}", response.text);
    assert_eq!(conversations.reserved.lock()[0].1.number, "+8613900000007");
    for (changes, field) in [
        (json!({}), "caller"),
        (json!({ "caller": "+86 139 0000 0007", "userData": "other" }), "userData"),
        (json!({ "caller": "13900000007", "cdrUrl": "https://evil.example/x" }), "cdrUrl"),
        (json!({ "caller": "13900000007", "statusUrl": "https://evil.example/x" }), "statusUrl"),
    ] {
        let response =
            world.request(Method::POST, &path(), &restricted_token, sample_with(&changes)).await;
        let message = format!("invalid {field}");
        assert_eq!(
            envelope(&response)[..2],
            ["12002", message.as_str()],
            "{changes}: {}",
            response.text
        );
    }
    for (options, field) in [
        (json!({ "ttlS": 0 }), "ttlS"),
        (json!({ "ttlS": 3_601 }), "ttlS"),
        (json!({ "caller": "1" }), "caller"),
        (json!({ "userData": "x".repeat(300) }), "userData"),
    ] {
        let response = issue_token(&world, APPID, options.clone()).await;
        assert_eq!(response.body["field"], field, "{options}: {}", response.text);
    }
    assert_eq!(issue_token(&world, "nope", json!({})).await.body["code"], "unknown_application");
    let (id, key) = world.create_key(&["calls:dial"]).await;
    let path = format!("/api/v1/applications/{APPID}/browser-tokens");
    let response = world.request(Method::POST, &path, &format!("Bearer {key}"), json!({})).await;
    let token = format!("Bearer {}", response.body["token"].as_str().unwrap());
    let dialled = world.request(Method::POST, &super::path(), &token, sample()).await;
    assert_eq!(envelope(&dialled)[0], "00000");
    let revoke = format!("/api/v1/api-keys/{id}");
    world.request(Method::DELETE, &revoke, &basic(ACCOUNT, TOKEN), Value::Null).await;
    let dialled = world.request(Method::POST, &super::path(), &token, sample()).await;
    assert_eq!(
        envelope(&dialled)[0],
        "10001",
        "a revoked key's token is rejected: {}",
        dialled.text
    );
}

#[tokio::test]
async fn cors_allows_only_the_applications_origins() {
    let (world, _) = open().await;
    let token = token(&world, json!({})).await;
    let body = || sample().to_string().into_bytes();
    let allow_origin_header = "access-control-allow-origin";

    let preflight = |origin: &'static str, path: String| {
        let world = &world;
        async move {
            let headers = [
                ("origin", origin.as_bytes()),
                ("access-control-request-method", &b"POST"[..]),
                ("access-control-request-headers", b"authorization"),
            ];
            world.send(Method::OPTIONS, &path, &headers, Vec::new()).await
        }
    };
    for path in [path(), format!("/v1{}", path()), format!("{}/CV1/events", path())] {
        let response = preflight(ORIGIN, path.clone()).await;
        assert_eq!(
            (response.status, response.header(allow_origin_header)),
            (StatusCode::NO_CONTENT, Some(ORIGIN)),
            "{path}"
        );
        let headers = response.header("access-control-allow-headers").unwrap();
        assert!(headers.contains("authorization") && headers.contains("content-type"));
        assert_eq!(response.header("access-control-allow-credentials"), None);
    }
    let disallowed = [
        ("https://evil.example", path()),
        ("null", path()),
        ("http://crm.example.com", path()),
        (ORIGIN, super::application_path(SEMANTIC_APPID)),
    ];
    for (origin, path) in disallowed {
        let response = preflight(origin, path.clone()).await;
        assert_eq!(
            (response.status, response.header(allow_origin_header)),
            (StatusCode::FORBIDDEN, None),
            "{origin} {path}"
        );
    }
    for (origin, code, allowed_origin) in
        [(ORIGIN, "00000", Some(ORIGIN)), ("https://evil.example", "10006", None)]
    {
        let headers = [("authorization", token.as_bytes()), ("origin", origin.as_bytes())];
        let response = world.send(Method::POST, &path(), &headers, body()).await;
        assert_eq!(
            (envelope(&response)[0], response.header(allow_origin_header)),
            (code, allowed_origin),
            "{origin}"
        );
        assert!(response.header("vary").unwrap().contains("origin"));
    }
    // The page can read error responses too.
    let headers = [("origin", ORIGIN.as_bytes())];
    let response = world.send(Method::POST, &path(), &headers, body()).await;
    assert_eq!(
        (envelope(&response)[0], response.header(allow_origin_header)),
        ("10001", Some(ORIGIN))
    );
    let notices = crate::api::tests::support::world::notices_path();
    let response = world.send(Method::POST, &notices, &headers, body()).await;
    assert_eq!(response.header(allow_origin_header), None, "other endpoints do not allow CORS");
}

#[tokio::test]
async fn event_stream_runs_until_conversation_ends() {
    let (world, conversations) = open().await;
    let token = token(&world, json!({})).await;
    let response = world.request(Method::POST, &path(), &token, sample()).await;
    let sid = response.body["conversationSid"].as_str().unwrap().to_owned();
    let state = mark_connected(&world, &conversations, &sid).await;
    let events = world.app.events().clone();
    let events_path = format!("{}/{sid}/events", path());
    let stream = world.request(Method::GET, &events_path, &token, Value::Null);
    let publishing = async {
        // Publish repeatedly, because the client may not have subscribed yet.
        loop {
            for (id, seq, body) in [
                ("CV-other", 3, EventBody::Unbridged),
                (sid.as_str(), 1, EventBody::Answered),
                (sid.as_str(), 3, EventBody::Unbridged),
                (
                    sid.as_str(),
                    4,
                    EventBody::ConversationFinished {
                        bye_type: ByeType::CalleeHungUp,
                        by: EndedBy::Callee,
                        inbound_outcome: None,
                    },
                ),
            ] {
                let event = ConversationEvent { seq, at: state.started_at, party: None, body };
                events.publish(&ConversationId::new(id), &event);
            }
            tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        }
    };
    let response = tokio::select! {
        response = stream => response,
        () = publishing => unreachable!("the publishing loop never ends"),
    };
    assert_eq!(response.header("content-type"), Some("text/event-stream"));
    let data = response.text.lines().filter_map(|line| line.strip_prefix("data:"));
    let received: Vec<Value> = data.map(|data| serde_json::from_str(data).unwrap()).collect();
    let seqs_and_events: Vec<_> = received
        .iter()
        .map(|entry| (entry["seq"].as_str().unwrap(), entry["event"].as_str().unwrap()))
        .collect();
    assert_eq!(
        seqs_and_events,
        [
            ("0", "accepted"),
            ("1", "answered"),
            ("2", "connected"),
            ("3", "parted"),
            ("4", "talk_finished")
        ]
    );
    assert!(
        response.text.contains("event:connected") || response.text.contains("event: connected")
    );

    let unknown_path = format!("{}/CV0/events", path());
    let response = world.request(Method::GET, &unknown_path, &token, Value::Null).await;
    assert_eq!((response.status, super::envelope(&response)[0]), (StatusCode::OK, "11005"));
}

/// A stream does not outlive its token or credential, and reports why it ended.
#[tokio::test]
async fn a_stream_ends_with_its_token_and_with_its_credential() {
    let (world, conversations) = open().await;
    let sid = super::start_click_to_call(&world, &json!({})).await;
    mark_connected(&world, &conversations, &sid).await;
    let events_path = format!("{}/{sid}/events", path());
    let last_event = |response: &HttpResponse| -> Value {
        let data = response.text.lines().filter_map(|line| line.strip_prefix("data:")).next_back();
        serde_json::from_str(data.unwrap_or_default()).unwrap_or_default()
    };
    // Expiry is in whole seconds, so a shorter token can expire before its first use.
    let short_lived = token(&world, json!({ "ttlS": 5, "subject": "agent 7" })).await;
    let response = world.request(Method::POST, &path(), &short_lived, sample()).await;
    let page_sid = response.body["conversationSid"].as_str().unwrap().to_owned();
    mark_connected(&world, &conversations, &page_sid).await;
    let page_events_path = format!("{}/{page_sid}/events", path());
    let response = world.request(Method::GET, &page_events_path, &short_lived, Value::Null).await;
    let event = last_event(&response);
    assert_eq!(
        (&event["event"], &event["seq"]),
        (&json!("stream_ended"), &json!("")),
        "{}",
        response.text
    );
    assert_eq!(event["detail"]["reason"], "token_expired");

    let (id, key) = world.create_key(&["calls:read"]).await;
    let authorization = basic(ACCOUNT, &key);
    // Sent after the stream request, which is authenticated before its first wait.
    let revoke = async {
        let path = format!("/api/v1/api-keys/{id}");
        world.request(Method::DELETE, &path, &basic(ACCOUNT, TOKEN), Value::Null).await
    };
    let (response, _) =
        tokio::join!(world.request(Method::GET, &events_path, &authorization, Value::Null), revoke);
    assert_eq!(
        last_event(&response)["detail"]["reason"],
        "credential_revoked",
        "{}",
        response.text
    );
}

#[tokio::test]
async fn the_script_is_served_to_any_page() {
    let (world, _) = open().await;
    let response = world.request(Method::GET, "/dial.js", "", Value::Null).await;
    assert_eq!(response.status, StatusCode::OK);
    assert_eq!(response.header("content-type"), Some("text/javascript; charset=utf-8"));
    assert_eq!(
        (response.header("vary"), response.header("content-encoding")),
        (Some("accept-encoding"), None)
    );
    assert!(response.text.contains("click2call"));
}
