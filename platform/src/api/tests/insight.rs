//! What people see of how their account goes: the overview, the request log, the audit log, and what the
//! operator sees of the platform.

use std::time::{Duration, Instant};

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::{cdrs, request_log};

use super::ctc;
use super::world::{
    ACCOUNT, APPID, OTHER, OTHER_TOKEN, TOKEN, World, basic, notices, sample, with,
};

const PATIENCE: Duration = Duration::from_secs(20);

#[tokio::test]
async fn the_overview_counts_calls_before_and_after_they_are_added_up() {
    let world = World::open().await;
    let ended = world.finished_notice().await;
    world.notice(&sample()).await;
    for _ in 0..2 {
        let seen = world.read("/api/v1/overview?hours=3").await.body;
        let day = json!({ "calls": 1, "answered": 1, "answerRate": 1.0, "talkS": 15 });
        assert_eq!(seen["today"], day, "{seen}");
        let hours = seen["hours"].as_array().unwrap();
        assert_eq!((hours.len(), &hours[2]["calls"]), (3, &json!(1)));
        assert_eq!(seen["live"], json!({ "conversations": 0, "calls": 0, "queued": 1 }));
        assert_eq!(seen["callbacks"], json!({ "pending": 1, "failing": [] }));
        assert_eq!(seen["lately"], json!([]));
        cdrs::count(&world.app).await.unwrap();
    }
    assert!(ended.queued.created_at <= world.app.clock().now());
    let foreign = basic(OTHER, OTHER_TOKEN);
    let got = world.ask(Method::GET, "/api/v1/overview", &foreign, Value::Null).await;
    assert_eq!((&got.body["today"]["calls"], &got.body["live"]["queued"]), (&json!(0), &json!(0)));
    for hours in ["0", "745", "x"] {
        let got = world.read(&format!("/api/v1/overview?hours={hours}")).await;
        assert_eq!((got.status, &got.body["field"]), (StatusCode::BAD_REQUEST, &json!("hours")));
    }
}

/// Reads the log until it has so many requests of that path.
async fn logged(world: &World, query: &str, count: usize) -> Vec<Value> {
    let began = Instant::now();
    loop {
        let got = world.read(&format!("/api/v1/requests?{query}")).await;
        let rows = got.body["requests"].as_array().unwrap().clone();
        if rows.len() >= count {
            assert_eq!(rows.len(), count, "{query}: {rows:#?}");
            return rows;
        }
        assert!(began.elapsed() < PATIENCE, "{query}: {}", got.text);
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

#[tokio::test]
async fn requests_of_programs_are_logged_without_secrets() {
    let world = World::open().await;
    tokio::spawn(request_log::keep(world.app.clone()));
    let sent = world.notice(&sample()).await;
    let notice = sent.body["requestid"].as_str().unwrap().to_owned();
    let wrong = with(&json!({ "to": "x" }));
    world.ask(Method::POST, &notices(), &basic(ACCOUNT, TOKEN), wrong).await;
    world.ask(Method::POST, &notices(), &basic(ACCOUNT, "guessed"), sample()).await;
    let captcha = json!({ "appid": APPID, "to": "13800100001", "code": "918273" });
    let path = format!("/v1/Accounts/{ACCOUNT}/VoiceCaptchas");
    world.ask(Method::POST, &path, &basic(ACCOUNT, TOKEN), captcha).await;
    ctc::post(&world, &ctc::path(), &ctc::sample()).await;
    let (_, key) = world.key(&["calls:read"]).await;
    let login = format!("Bearer {key}");
    world.ask(Method::GET, "/api/v1/calls/CA0", &login, Value::Null).await;
    world.ask(Method::GET, "/api/v1/calls", "Bearer eyJhbGciOi.x.y", Value::Null).await;

    let rows = logged(&world, &format!("path=/Accounts/{ACCOUNT}/VoiceNotices"), 3).await;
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

    let found = logged(&world, &format!("requestId={notice}"), 1).await;
    assert_eq!(found[0]["id"], ours["id"]);
    let captcha = &logged(&world, "path=/v1/", 1).await[0]["requestBody"];
    assert!(!captcha.as_str().unwrap().contains("918273"), "{captcha}");
    let click = &logged(&world, "path=/Accounts/&code=00000", 1).await[0]["requestBody"];
    assert!(click.as_str().unwrap().contains("138****0002"), "{click}");
    assert_eq!(logged(&world, "code=not_found", 1).await[0]["errorCode"], "11005");
    let minted = &logged(&world, "path=/api/v1/api-keys", 1).await[0];
    assert_eq!((&minted["requestBody"], &minted["responseBody"]), (null, null));
    assert!(logged(&world, "path=/api/v1/calls&status=401", 0).await.is_empty());
    let all = world.read("/api/v1/requests?limit=500").await.text;
    assert!(!all.contains(&key) && !all.contains(TOKEN) && !all.contains("guessed"));
    let got = world.ask(Method::GET, "/api/v1/requests", &login, Value::Null).await;
    assert_eq!(got.status, StatusCode::FORBIDDEN, "it has no scope audit:read");
}

#[tokio::test]
async fn strangers_fill_no_log_and_what_is_no_json_is_not_in_it() {
    let world = World::open().await;
    tokio::spawn(request_log::keep(world.app.clone()));
    for _ in 0..30 {
        world.ask(Method::POST, &notices(), &basic(ACCOUNT, "guessed"), sample()).await;
    }
    let own = basic(ACCOUNT, TOKEN);
    let headers = [("authorization", own.as_bytes()), ("content-type", &b"application/json"[..])];
    for body in ["{password: hunter2}", "password: hunter2"] {
        world.send(Method::PUT, "/api/v1/agents/1001", &headers, body.into()).await;
    }
    let refused = logged(&world, "path=/api/v1/agents", 2).await;
    assert_eq!(
        (&refused[0]["requestBody"], &refused[1]["requestBody"]),
        (&Value::Null, &json!("…"))
    );
    // Ten a minute, and the minute may have changed.
    let strangers = world.read("/api/v1/requests?code=10001&limit=500").await.body;
    let count = strangers["requests"].as_array().unwrap().len();
    assert!((10..=20).contains(&count), "{count}");
}

#[tokio::test]
async fn changes_are_listed_by_account_and_for_the_operator_of_all() {
    let world = World::open().await;
    world.key(&["calls:read"]).await;
    let own = world.read("/api/v1/audit?action=api_key").await.body;
    let entry = &own["entries"][0];
    assert_eq!((&entry["action"], &entry["accountSid"]), (&json!("api_key.mint"), &Value::Null));
    assert!(entry["who"].as_str().unwrap().starts_with("credential "));
    for query in ["who=nobody", "object=nothing", "until=2020-01-01T00:00:00Z"] {
        let none = world.read(&format!("/api/v1/audit?{query}")).await.body;
        assert_eq!(none["entries"], json!([]), "{query}");
    }
    let login = format!("Bearer {}", world.operator_token());
    let ask = |path: String| {
        let (world, login) = (&world, &login);
        async move { world.ask(Method::GET, &path, login, Value::Null).await.body }
    };
    let all = ask("/api/v1/system/audit?limit=500".to_owned()).await;
    let accounts: std::collections::BTreeSet<_> = all["entries"]
        .as_array()
        .unwrap()
        .iter()
        .map(|entry| entry["accountSid"].as_str().unwrap_or("").to_owned())
        .collect();
    assert!(accounts.contains(ACCOUNT) && accounts.contains(OTHER) && accounts.contains(""));
    let one = ask(format!("/api/v1/system/audit?accountSid={OTHER}&limit=1")).await;
    assert_eq!(one["entries"][0]["accountSid"], OTHER);
    let first = ask("/api/v1/system/audit?limit=1".to_owned()).await;
    let cursor = first["nextCursor"].as_str().unwrap();
    let second = ask(format!("/api/v1/system/audit?limit=1&cursor={cursor}")).await;
    assert_ne!(first["entries"][0]["id"], second["entries"][0]["id"]);
}

#[tokio::test]
async fn the_operator_sees_database_disk_and_configuration() {
    let world = World::open().await;
    let login = format!("Bearer {}", world.operator_token());
    let got = world.ask(Method::GET, "/api/v1/system", &login, Value::Null).await;
    assert_eq!(got.status, StatusCode::OK, "{}", got.text);
    let (database, disk) = (&got.body["database"], &got.body["disk"]);
    assert!(["sqlite", "postgresql"].contains(&database["kind"].as_str().unwrap()));
    assert!(database["bytes"].as_u64().unwrap() > 10_000, "{database}");
    assert!(disk["free"].as_u64().unwrap() <= disk["total"].as_u64().unwrap(), "{disk}");
    assert_eq!(got.body["callsNow"], 0);
}
