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
    let attempt = world.finished_notice().await;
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
        cdrs::roll_up_counts(&world.app).await.unwrap();
    }
    assert!(attempt.queued.created_at <= world.app.clock().now());
    let other_authorization = basic(OTHER, OTHER_TOKEN);
    let response =
        world.request(Method::GET, "/api/v1/overview", &other_authorization, Value::Null).await;
    assert_eq!(
        (&response.body["today"]["calls"], &response.body["live"]["queued"]),
        (&json!(0), &json!(0))
    );
    for hours in ["0", "745", "x"] {
        let response = world.get(&format!("/api/v1/overview?hours={hours}")).await;
        assert_eq!(
            (response.status, &response.body["field"]),
            (StatusCode::BAD_REQUEST, &json!("hours"))
        );
    }
}

/// Polls the request log until `count` entries match the query.
async fn wait_for_log(world: &World, query: &str, count: usize) -> Vec<Value> {
    let started = Instant::now();
    loop {
        let response = world.get(&format!("/api/v1/requests?{query}")).await;
        let rows = response.body["requests"].as_array().unwrap().clone();
        if rows.len() >= count {
            assert_eq!(rows.len(), count, "{query}: {rows:#?}");
            return rows;
        }
        assert!(started.elapsed() < TIMEOUT, "{query}: {}", response.text);
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

#[tokio::test]
async fn api_requests_are_logged_without_secrets() {
    let world = World::open().await;
    tokio::spawn(request_log::run_writer(world.app.clone()));
    let notice_response = world.send_notice(&sample()).await;
    let notice = notice_response.body["requestid"].as_str().unwrap().to_owned();
    let invalid_notice = sample_with(&json!({ "to": "x" }));
    world.request(Method::POST, &notices_path(), &basic(ACCOUNT, TOKEN), invalid_notice).await;
    world.request(Method::POST, &notices_path(), &basic(ACCOUNT, "guessed"), sample()).await;
    let captcha = json!({ "appid": APPID, "to": "13800100001", "code": "918273" });
    let path = format!("/v1/Accounts/{ACCOUNT}/VoiceCaptchas");
    world.request(Method::POST, &path, &basic(ACCOUNT, TOKEN), captcha).await;
    ctc::post(&world, &ctc::path(), &ctc::sample()).await;
    let (_, key) = world.create_key(&["calls:read"]).await;
    let authorization = format!("Bearer {key}");
    world.request(Method::GET, "/api/v1/calls/CA0", &authorization, Value::Null).await;
    world.request(Method::GET, "/api/v1/calls", "Bearer eyJhbGciOi.x.y", Value::Null).await;

    let rows = wait_for_log(&world, &format!("path=/Accounts/{ACCOUNT}/VoiceNotices"), 3).await;
    let codes: Vec<_> = rows.iter().rev().map(|row| (&row["code"], &row["errorCode"])).collect();
    let null = &Value::Null;
    assert_eq!(
        codes,
        [(&json!("0"), null), (&json!("-4"), &json!("12005")), (&json!("-1"), &json!("10001"))]
    );
    let accepted_entry = &rows[2];
    assert_eq!(
        (&accepted_entry["requestId"], &accepted_entry["method"]),
        (&json!(notice), &json!("POST"))
    );
    assert_eq!(
        (&accepted_entry["id"].as_str(), &accepted_entry["status"]),
        (&notice_response.header("x-request-id"), &json!(200))
    );
    assert!(accepted_entry["requestBody"].as_str().unwrap().contains("prompt1.wav"));
    assert!(accepted_entry["credential"].is_string() && rows[0]["credential"].is_null());

    let matches = wait_for_log(&world, &format!("requestId={notice}"), 1).await;
    assert_eq!(matches[0]["id"], accepted_entry["id"]);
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
    let response =
        world.request(Method::GET, "/api/v1/requests", &authorization, Value::Null).await;
    assert_eq!(response.status, StatusCode::FORBIDDEN, "the key lacks the audit:read scope");
}

#[tokio::test]
async fn request_log_limits_unauthenticated_entries_and_omits_non_json_bodies() {
    let world = World::open().await;
    tokio::spawn(request_log::run_writer(world.app.clone()));
    for _ in 0..30 {
        world.request(Method::POST, &notices_path(), &basic(ACCOUNT, "guessed"), sample()).await;
    }
    let authorization = basic(ACCOUNT, TOKEN);
    let headers =
        [("authorization", authorization.as_bytes()), ("content-type", &b"application/json"[..])];
    for body in ["{password: hunter2}", "password: hunter2"] {
        world.send(Method::PUT, "/api/v1/agents/1001", &headers, body.into()).await;
    }
    let rejected_entries = wait_for_log(&world, "path=/api/v1/agents", 2).await;
    assert_eq!(
        (&rejected_entries[0]["requestBody"], &rejected_entries[1]["requestBody"]),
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
    let account_log = world.get("/api/v1/audit?action=api_key").await.body;
    let entry = &account_log["entries"][0];
    assert_eq!((&entry["action"], &entry["accountSid"]), (&json!("api_key.mint"), &Value::Null));
    assert!(entry["who"].as_str().unwrap().starts_with("credential "));
    for query in ["who=nobody", "object=nothing", "until=2020-01-01T00:00:00Z"] {
        let empty_page = world.get(&format!("/api/v1/audit?{query}")).await.body;
        assert_eq!(empty_page["entries"], json!([]), "{query}");
    }
    let authorization = format!("Bearer {}", world.operator_token());
    let get = |path: String| {
        let (world, authorization) = (&world, &authorization);
        async move { world.request(Method::GET, &path, authorization, Value::Null).await.body }
    };
    let all = get("/api/v1/system/audit?limit=500".to_owned()).await;
    let accounts: std::collections::BTreeSet<_> = all["entries"]
        .as_array()
        .unwrap()
        .iter()
        .map(|entry| entry["accountSid"].as_str().unwrap_or("").to_owned())
        .collect();
    assert!(accounts.contains(ACCOUNT) && accounts.contains(OTHER) && accounts.contains(""));
    let filtered_page = get(format!("/api/v1/system/audit?accountSid={OTHER}&limit=1")).await;
    assert_eq!(filtered_page["entries"][0]["accountSid"], OTHER);
    let first = get("/api/v1/system/audit?limit=1".to_owned()).await;
    let cursor = first["nextCursor"].as_str().unwrap();
    let second = get(format!("/api/v1/system/audit?limit=1&cursor={cursor}")).await;
    assert_ne!(first["entries"][0]["id"], second["entries"][0]["id"]);
}

#[tokio::test]
async fn the_operator_sees_database_disk_and_configuration() {
    let world = World::open().await;
    let authorization = format!("Bearer {}", world.operator_token());
    let response = world.request(Method::GET, "/api/v1/system", &authorization, Value::Null).await;
    assert_eq!(response.status, StatusCode::OK, "{}", response.text);
    let (database, disk) = (&response.body["database"], &response.body["disk"]);
    assert!(["sqlite", "postgresql"].contains(&database["kind"].as_str().unwrap()));
    assert!(database["bytes"].as_u64().unwrap() > 10_000, "{database}");
    assert!(disk["free"].as_u64().unwrap() <= disk["total"].as_u64().unwrap(), "{disk}");
    assert_eq!(response.body["callsNow"], 0);
}

#[tokio::test]
async fn audit_log_shows_and_finds_display_names() {
    let world = World::open().await;
    let (own, other) = (basic(ACCOUNT, TOKEN), basic(OTHER, OTHER_TOKEN));
    let new_key = json!({ "label": "CRM 系统", "scopes": ["settings:write"] });
    let key = world.request(Method::POST, "/api/v1/api-keys", &own, new_key).await.body;
    let with_key = basic(ACCOUNT, key["key"].as_str().unwrap());
    let path = "/api/v1/agents/7001";
    for (authorization, name) in [(&with_key, "Sales"), (&own, "售后 VIP"), (&other, "Foreign")] {
        let agent = json!({ "number": "7001", "name": name });
        let saved = world.request(Method::PUT, path, authorization, agent).await;
        assert!(saved.status.is_success(), "{}", saved.text);
    }
    let names = async |query: &str| -> Value {
        let page = world.get(&format!("/api/v1/audit?{query}")).await.body;
        let entries = page["entries"].as_array().unwrap().iter();
        entries.map(|entry| json!([entry["whoName"], entry["objectName"]])).collect()
    };
    let both = json!([[null, "售后 VIP"], ["CRM 系统", "售后 VIP"]]);
    assert_eq!(names("objectName=vip").await, both);
    assert_eq!(names("objectName=/7001").await, both);
    assert_eq!(names("who=crm").await, json!([["CRM 系统", "售后 VIP"]]));
    for query in ["objectName=Foreign", "objectName=%25", "who=%25"] {
        assert_eq!(names(query).await, json!([]), "{query}");
    }

    world.request(Method::DELETE, path, &own, Value::Null).await;
    assert_eq!(names("action=resource.delete&objectName=vip").await, json!([[null, "售后 VIP"]]));
    let key_path = format!("/api/v1/api-keys/{}", key["id"].as_str().unwrap());
    world.request(Method::DELETE, &key_path, &own, Value::Null).await;
    assert_eq!(names("action=api_key.revoke").await, json!([[null, "CRM 系统"]]));
}

#[tokio::test]
async fn request_log_names_the_operation_and_the_key() {
    let world = World::open().await;
    tokio::spawn(request_log::run_writer(world.app.clone()));
    let (own, new_key) =
        (basic(ACCOUNT, TOKEN), json!({ "label": "CRM", "scopes": ["calls:read"] }));
    let key = world.request(Method::POST, "/api/v1/api-keys", &own, new_key).await.body;
    let with_key = basic(ACCOUNT, key["key"].as_str().unwrap());
    world.request(Method::POST, &notices_path(), &with_key, sample()).await;
    assert_eq!(wait_for_log(&world, "path=/Accounts/", 1).await[0]["credentialName"], "CRM");
    let headers = [("authorization", own.as_bytes()), ("accept-language", &b"zh"[..])];
    let page =
        world.send(Method::GET, "/api/v1/requests?path=/Accounts/", &headers, Vec::new()).await;
    assert_eq!(page.body["requests"][0]["summary"], "发送语音通知");
}

#[tokio::test]
async fn audit_log_shows_the_conditions_of_an_export() {
    let world = World::open().await;
    let order = json!({ "format": "csv", "conditions": { "callType": "inbound" } });
    world.request(Method::POST, "/api/v1/cdr-exports", &basic(ACCOUNT, TOKEN), order.clone()).await;
    let page = world.get("/api/v1/audit?action=cdr_export").await.body;
    assert_eq!(page["entries"][0]["detail"]["conditions"], order["conditions"]);
}
