//! The account overview, the request log, the audit log and the operator's system view.

use std::time::{Duration, Instant};

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::cdrs;
use yunling_app::system::request_log;

use super::ctc;
use super::support::world::{
    ACCOUNT, APPID, OTHER, OTHER_TOKEN, TOKEN, World, basic, notices_path, sample, sample_with,
};

const TIMEOUT: Duration = Duration::from_secs(20);

#[tokio::test]
async fn the_overview_counts_calls_before_and_after_they_are_added_up() {
    let world = World::open().await;
    let ended = world.finished_notice().await;
    world.send_notice(&sample()).await;
    for _ in 0..2 {
        let overview = world.get("/api/v1/overview?hours=3").await.body;
        let day = json!({ "calls": 1, "answered": 1, "answerRate": 1.0, "talkS": 15 });
        assert_eq!(overview["today"], day, "{overview}");
        let hours = overview["hours"].as_array().unwrap();
        assert_eq!((hours.len(), &hours[2]["calls"]), (3, &json!(1)));
        assert_eq!(overview["live"], json!({ "conversations": 0, "calls": 0, "queued": 1 }));
        assert_eq!(overview["callbacks"], json!({ "pending": 1, "failing": [] }));
        assert_eq!(overview["lately"], json!([]));
        cdrs::count(&world.app).await.unwrap();
    }
    assert!(ended.queued.created_at <= world.app.clock().now());
    let foreign = basic(OTHER, OTHER_TOKEN);
    let got = world.request(Method::GET, "/api/v1/overview", &foreign, Value::Null).await;
    assert_eq!((&got.body["today"]["calls"], &got.body["live"]["queued"]), (&json!(0), &json!(0)));
    for hours in ["0", "745", "x"] {
        let got = world.get(&format!("/api/v1/overview?hours={hours}")).await;
        assert_eq!((got.status, &got.body["field"]), (StatusCode::BAD_REQUEST, &json!("hours")));
    }
}

/// Polls the request log until `count` entries match the query.
async fn wait_for_log(world: &World, query: &str, count: usize) -> Vec<Value> {
    let started = Instant::now();
    loop {
        let got = world.get(&format!("/api/v1/requests?{query}")).await;
        let rows = got.body["requests"].as_array().unwrap().clone();
        if rows.len() >= count {
            assert_eq!(rows.len(), count, "{query}: {rows:#?}");
            return rows;
        }
        assert!(started.elapsed() < TIMEOUT, "{query}: {}", got.text);
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

#[tokio::test]
async fn api_requests_are_logged_without_secrets() {
    let world = World::open().await;
    tokio::spawn(request_log::run_writer(world.app.clone()));
    let sent = world.send_notice(&sample()).await;
    let notice = sent.body["requestid"].as_str().unwrap().to_owned();
    let wrong = sample_with(&json!({ "to": "x" }));
    world.request(Method::POST, &notices_path(), &basic(ACCOUNT, TOKEN), wrong).await;
    world.request(Method::POST, &notices_path(), &basic(ACCOUNT, "guessed"), sample()).await;
    let captcha = json!({ "appid": APPID, "to": "13800100001", "code": "918273" });
    let path = format!("/v1/Accounts/{ACCOUNT}/VoiceCaptchas");
    world.request(Method::POST, &path, &basic(ACCOUNT, TOKEN), captcha).await;
    ctc::post(&world, &ctc::path(), &ctc::sample()).await;
    let (_, key) = world.create_key(&["calls:read"]).await;
    let login = format!("Bearer {key}");
    world.request(Method::GET, "/api/v1/calls/CA0", &login, Value::Null).await;
    world.request(Method::GET, "/api/v1/calls", "Bearer eyJhbGciOi.x.y", Value::Null).await;

    let rows = wait_for_log(&world, &format!("path=/Accounts/{ACCOUNT}/VoiceNotices"), 3).await;
    let codes: Vec<_> = rows.iter().rev().map(|row| (&row["code"], &row["errorCode"])).collect();
    let null = &Value::Null;
    assert_eq!(
        codes,
        [(&json!("0"), null), (&json!("-4"), &json!("12005")), (&json!("-1"), &json!("10001"))]
    );
    let ours = &rows[2];
    assert_eq!((&ours["requestId"], &ours["method"]), (&json!(notice), &json!("POST")));
    assert_eq!(
        (&ours["id"].as_str(), &ours["status"]),
        (&sent.header("x-request-id"), &json!(200))
    );
    assert!(ours["requestBody"].as_str().unwrap().contains("prompt1.wav"));
    assert!(ours["credential"].is_string() && rows[0]["credential"].is_null());

    let found = wait_for_log(&world, &format!("requestId={notice}"), 1).await;
    assert_eq!(found[0]["id"], ours["id"]);
    let captcha = &wait_for_log(&world, "path=/v1/", 1).await[0]["requestBody"];
    assert!(!captcha.as_str().unwrap().contains("918273"), "{captcha}");
    let click = &wait_for_log(&world, "path=/Accounts/&code=00000", 1).await[0]["requestBody"];
    assert!(click.as_str().unwrap().contains("138****0002"), "{click}");
    assert_eq!(wait_for_log(&world, "code=not_found", 1).await[0]["errorCode"], "11005");
    let key_creation = &wait_for_log(&world, "path=/api/v1/api-keys", 1).await[0];
    assert_eq!((&key_creation["requestBody"], &key_creation["responseBody"]), (null, null));
    assert!(wait_for_log(&world, "path=/api/v1/calls&status=401", 0).await.is_empty());
    let all = world.get("/api/v1/requests?limit=500").await.text;
    assert!(!all.contains(&key) && !all.contains(TOKEN) && !all.contains("guessed"));
    let got = world.request(Method::GET, "/api/v1/requests", &login, Value::Null).await;
    assert_eq!(got.status, StatusCode::FORBIDDEN, "it has no scope audit:read");
}

#[tokio::test]
async fn request_log_limits_unauthenticated_entries_and_omits_non_json_bodies() {
    let world = World::open().await;
    tokio::spawn(request_log::run_writer(world.app.clone()));
    for _ in 0..30 {
        world.request(Method::POST, &notices_path(), &basic(ACCOUNT, "guessed"), sample()).await;
    }
    let own = basic(ACCOUNT, TOKEN);
    let headers = [("authorization", own.as_bytes()), ("content-type", &b"application/json"[..])];
    for body in ["{password: hunter2}", "password: hunter2"] {
        world.send(Method::PUT, "/api/v1/agents/1001", &headers, body.into()).await;
    }
    let refused = wait_for_log(&world, "path=/api/v1/agents", 2).await;
    assert_eq!(
        (&refused[0]["requestBody"], &refused[1]["requestBody"]),
        (&Value::Null, &json!("…"))
    );
    // The limit is ten per minute, and the test may span two minutes.
    let unauthenticated = world.get("/api/v1/requests?code=10001&limit=500").await.body;
    let count = unauthenticated["requests"].as_array().unwrap().len();
    assert!((10..=20).contains(&count), "{count}");
}

#[tokio::test]
async fn audit_log_is_per_account_and_operator_sees_all() {
    let world = World::open().await;
    world.create_key(&["calls:read"]).await;
    let own = world.get("/api/v1/audit?action=api_key").await.body;
    let entry = &own["entries"][0];
    assert_eq!((&entry["action"], &entry["accountSid"]), (&json!("api_key.mint"), &Value::Null));
    assert!(entry["who"].as_str().unwrap().starts_with("credential "));
    for query in ["who=nobody", "object=nothing", "until=2020-01-01T00:00:00Z"] {
        let none = world.get(&format!("/api/v1/audit?{query}")).await.body;
        assert_eq!(none["entries"], json!([]), "{query}");
    }
    let login = format!("Bearer {}", world.operator_token());
    let get = |path: String| {
        let (world, login) = (&world, &login);
        async move { world.request(Method::GET, &path, login, Value::Null).await.body }
    };
    let all = get("/api/v1/system/audit?limit=500".to_owned()).await;
    let accounts: std::collections::BTreeSet<_> = all["entries"]
        .as_array()
        .unwrap()
        .iter()
        .map(|entry| entry["accountSid"].as_str().unwrap_or("").to_owned())
        .collect();
    assert!(accounts.contains(ACCOUNT) && accounts.contains(OTHER) && accounts.contains(""));
    let one = get(format!("/api/v1/system/audit?accountSid={OTHER}&limit=1")).await;
    assert_eq!(one["entries"][0]["accountSid"], OTHER);
    let first = get("/api/v1/system/audit?limit=1".to_owned()).await;
    let cursor = first["nextCursor"].as_str().unwrap();
    let second = get(format!("/api/v1/system/audit?limit=1&cursor={cursor}")).await;
    assert_ne!(first["entries"][0]["id"], second["entries"][0]["id"]);
}

#[tokio::test]
async fn the_operator_sees_database_disk_and_configuration() {
    let world = World::open().await;
    let login = format!("Bearer {}", world.operator_token());
    let got = world.request(Method::GET, "/api/v1/system", &login, Value::Null).await;
    assert_eq!(got.status, StatusCode::OK, "{}", got.text);
    let (database, disk) = (&got.body["database"], &got.body["disk"]);
    assert!(["sqlite", "postgresql"].contains(&database["kind"].as_str().unwrap()));
    assert!(database["bytes"].as_u64().unwrap() > 10_000, "{database}");
    assert!(disk["free"].as_u64().unwrap() <= disk["total"].as_u64().unwrap(), "{disk}");
    assert_eq!(got.body["callsNow"], 0);
}
