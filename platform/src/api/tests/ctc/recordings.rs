//! Access to recordings through signed links and the admin API.

use std::time::Duration;

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::auth::Operator;
use yunling_app::config::documents;
use yunling_app::provisioning::apply::{PlanOptions, apply};
use yunling_app::recordings::{self, RecordingOutcome};
use yunling_domain::{AccountId, ApplicationId, ConversationId};

use crate::api::tests::support::world::{
    ACCOUNT, APPID, HttpResponse, OTHER, OTHER_TOKEN, TENANTS, TOKEN, World, basic,
};

/// Creates a 1,000-byte recording. Returns its ID and its link's path and query.
pub(crate) async fn create_recording(world: &World) -> (String, String) {
    let (account, application) = (AccountId::new(ACCOUNT), ApplicationId::new(APPID));
    let conversation = ConversationId::new("CV1");
    let target =
        recordings::begin(&world.app, &account, &application, &conversation, None).await.unwrap();
    let bytes: Vec<u8> = (0..1_000_u16).map(|n| n as u8).collect();
    std::fs::write(&target.file, &bytes).unwrap();
    let outcome = RecordingOutcome { duration_ms: 14_000, bytes: 1_000, lost_ms: 0, failure: None };
    let published = recordings::publish(&world.app, &account, &target.recording, outcome)
        .await
        .unwrap()
        .unwrap();
    let link = published.url.unwrap().strip_prefix("http://127.0.0.1:8080").unwrap().to_owned();
    (target.recording.to_string(), link)
}

async fn get(world: &World, link: &str, range: &str) -> HttpResponse {
    let headers = [("range", range.as_bytes())];
    world.send(Method::GET, link, if range.is_empty() { &[] } else { &headers }, Vec::new()).await
}

#[tokio::test]
async fn link_serves_whole_file_and_ranges_without_credentials() {
    let world = World::open().await;
    let (id, link) = create_recording(&world).await;
    assert!(link.contains(&format!("/{id}_D_2_")), "{link}");
    let (content_type, bytes) = world.get_bytes(&link, &[]).await;
    assert_eq!((content_type.as_str(), bytes.len()), ("audio/wav", 1_000));
    let cases = [
        ("", StatusCode::OK, "1000", None),
        ("bytes=0-", StatusCode::PARTIAL_CONTENT, "1000", Some("bytes 0-999/1000")),
        ("bytes=100-199", StatusCode::PARTIAL_CONTENT, "100", Some("bytes 100-199/1000")),
        ("bytes=-10", StatusCode::PARTIAL_CONTENT, "10", Some("bytes 990-999/1000")),
        ("bytes=0-1,3-4", StatusCode::OK, "1000", None),
    ];
    for (range, status, length, content_range) in cases {
        let response = get(&world, &link, range).await;
        assert_eq!(response.status, status, "{range}");
        assert_eq!(response.header("content-length"), Some(length), "{range}");
        assert_eq!(response.header("content-range"), content_range, "{range}");
        assert_eq!(response.header("accept-ranges"), Some("bytes"));
    }
    let headers = [("range", &b"bytes=100-103"[..])];
    let response = world.send(Method::GET, &link, &headers, Vec::new()).await;
    assert_eq!(response.text, "defg");
    let response = get(&world, &link, "bytes=1000-").await;
    assert_eq!(response.status, StatusCode::RANGE_NOT_SATISFIABLE);
    assert_eq!(response.header("content-range"), Some("bytes */1000"));
    let response = world.send(Method::HEAD, &link, &[], Vec::new()).await;
    assert_eq!((response.status, response.text.as_str()), (StatusCode::OK, ""));
    assert_eq!(response.header("content-length"), Some("1000"));
}

#[tokio::test]
async fn tampered_expired_or_missing_recording_gets_plain_text_error() {
    let world = World::open().await;
    let (id, link) = create_recording(&world).await;
    let (path, query) = link.split_once('?').unwrap();
    let (expires, signature) = query.split_once('&').unwrap();
    let extended_expiry = format!("{path}?expires=99999999999&{signature}");
    let other = format!("{}?{query}", path.replace(&id, "RE0"));
    let cases = [
        (Method::GET, extended_expiry, StatusCode::FORBIDDEN, "link_invalid"),
        (Method::GET, other, StatusCode::FORBIDDEN, "link_invalid"),
        (Method::GET, format!("{path}?{expires}"), StatusCode::FORBIDDEN, "link_invalid"),
        (Method::GET, path.to_owned(), StatusCode::FORBIDDEN, "link_invalid"),
        (Method::GET, format!("{link}x"), StatusCode::FORBIDDEN, "link_invalid"),
        (Method::POST, link.clone(), StatusCode::METHOD_NOT_ALLOWED, "method_not_allowed"),
    ];
    for (method, link, status, code) in cases {
        let response = world.send(method.clone(), &link, &[], Vec::new()).await;
        assert_eq!(response.status, status, "{method} {link}");
        assert!(response.text.contains(code), "{}", response.text);
        assert_eq!(response.header("content-type"), Some("text/plain; charset=utf-8"));
    }
    let folder = world.app.settings().recordings.folder();
    let file = folder.join(path.strip_prefix("/record/").unwrap());
    std::fs::remove_file(file).unwrap();
    let response = get(&world, &link, "").await;
    assert_eq!(response.status, StatusCode::SERVICE_UNAVAILABLE, "{}", response.text);

    let short_link_config = TENANTS.replace(
        "notice_url: \"http://127.0.0.1:9000/cdr\"",
        "notice_url: \"http://127.0.0.1:9000/cdr\"\n        recording_link_s: 1",
    );
    let document =
        documents::read("tenants.yaml", &short_link_config, world.folder.path(), &|_| None)
            .unwrap();
    apply(&world.app, &Operator::authenticated("test"), &[document], PlanOptions::default())
        .await
        .unwrap();
    let (_, link) = create_recording(&world).await;
    let expired = tokio::time::timeout(Duration::from_secs(10), async {
        loop {
            let response = get(&world, &link, "").await;
            if response.status != StatusCode::OK {
                return response;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    });
    let response = expired.await.unwrap();
    assert_eq!(response.status, StatusCode::GONE, "{}", response.text);
    assert!(
        response.text.contains("link_expired") && response.text.contains("过期"),
        "{}",
        response.text
    );
}

#[tokio::test]
async fn admin_api_serves_only_the_accounts_own_recordings() {
    let world = World::open().await;
    let (id, _) = create_recording(&world).await;
    let (_, recordings_key) = world.create_key(&["recordings:read"]).await;
    let (_, calls_key) = world.create_key(&["calls:read"]).await;
    let bearer = format!("Bearer {recordings_key}");
    let list = world
        .request(Method::GET, "/api/v1/recordings?conversationId=CV1", &bearer, Value::Null)
        .await;
    let row = &list.body["recordings"][0];
    assert_eq!(
        (&row["recordingId"], &row["state"]),
        (&json!(id), &json!("ready")),
        "{}",
        list.text
    );
    assert_eq!((&row["durationMs"], &row["octets"]), (&json!(14_000), &json!(1_000)));
    assert!(row["url"].as_str().unwrap().contains("/record/10000/"));
    for (query, count) in [("?application=33", 0), ("?until=2020-01-01T00:00:00Z", 0), ("", 1)] {
        let response = world
            .request(Method::GET, &format!("/api/v1/recordings{query}"), &bearer, Value::Null)
            .await;
        assert_eq!(response.body["recordings"].as_array().unwrap().len(), count, "{query}");
    }
    let recording_path = format!("/api/v1/recordings/{id}");
    let response = world.request(Method::GET, &recording_path, &bearer, Value::Null).await;
    assert_eq!(response.body["conversationId"], "CV1");
    let audio = format!("{recording_path}/audio");
    let headers = [("authorization", bearer.as_bytes()), ("range", &b"bytes=100-103"[..])];
    let response = world.send(Method::GET, &audio, &headers, Vec::new()).await;
    assert_eq!((response.status, response.text.as_str()), (StatusCode::PARTIAL_CONTENT, "defg"));
    let headers = [("authorization", bearer.as_bytes()), ("range", &b"bytes=5000-"[..])];
    let response = world.send(Method::GET, &audio, &headers, Vec::new()).await;
    assert_eq!(
        (response.status, &response.body["code"]),
        (StatusCode::RANGE_NOT_SATISFIABLE, &json!("range_not_satisfiable"))
    );

    for (authorization, status) in [
        (String::new(), StatusCode::UNAUTHORIZED),
        (format!("Bearer {calls_key}"), StatusCode::FORBIDDEN),
        (basic(OTHER, OTHER_TOKEN), StatusCode::NOT_FOUND),
        (basic(ACCOUNT, TOKEN), StatusCode::OK),
    ] {
        for path in [&recording_path, &audio] {
            let response = world.request(Method::GET, path, &authorization, Value::Null).await;
            assert_eq!(response.status, status, "{path} {authorization}: {}", response.text);
        }
    }
}
