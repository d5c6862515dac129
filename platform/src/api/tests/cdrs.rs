//! Call detail records and their exports over HTTP.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::cdrs::exports::{ExportLimits, write_due};

use super::ctc::{finish_click_to_call, open, start_click_to_call};
use super::support::world::{ACCOUNT, HttpResponse, TOKEN, World, basic};

async fn send(world: &World, method: Method, path: &str, body: Value) -> HttpResponse {
    world.request(method, path, &basic(ACCOUNT, TOKEN), body).await
}

fn conversation_ids(response: &HttpResponse) -> Vec<String> {
    let records = response.body["cdrs"].as_array().unwrap_or_else(|| panic!("{}", response.text));
    records.iter().map(|record| record["conversationSid"].as_str().unwrap().to_owned()).collect()
}

/// Finishes a notice, a click-to-call and another notice. Returns their conversation IDs, newest
/// first.
async fn finish_three_conversations(world: &World) -> [String; 3] {
    let first = world.finished_notice().await.queued.conversation_id.to_string();
    let click = start_click_to_call(world, &json!({ "userData": "order 7" })).await;
    finish_click_to_call(world, &click).await;
    let last = world.finished_notice().await.queued.conversation_id.to_string();
    [last, click, first]
}

#[tokio::test]
async fn records_are_searched_by_every_condition() {
    let (world, _conversations) = open().await;
    let [last, click, first] = finish_three_conversations(&world).await;
    let notices = vec![last.clone(), first.clone()];
    let everything = vec![last.clone(), click.clone(), first.clone()];
    let only_click_to_call = vec![click.clone()];
    let cases: [(&str, &[String]); 38] = [
        ("direction=outbound", &everything),
        ("direction=inbound", &[]),
        ("number=0002", &only_click_to_call),
        ("number=00100002", &only_click_to_call),
        ("number=%2B86%20138-0010-0002", &only_click_to_call),
        ("number=13900100002", &[]),
        ("number=010-80001001", &everything),
        ("number=1001&pageNo=2&pageSize=2", &everything[2..]),
        ("inboundOutcome=answered", &[]),
        ("missed=false", &[]),
        ("", &everything),
        ("callType=click", &only_click_to_call),
        ("callType=notice", &notices),
        ("to=13800100001", &everything),
        ("to=%2B8613800100002", &only_click_to_call),
        ("from=01080001001", &everything),
        ("from=01080001002", &[]),
        ("toSuffix=0002", &only_click_to_call),
        ("toSuffix=1380", &[]),
        ("fromSuffix=1001", &everything),
        ("userData=order%207", &only_click_to_call),
        ("userData=order%207&to=13800100002", &only_click_to_call),
        ("userData=order%207&callType=notice", &[]),
        ("userData=order", &[]),
        ("outcome=answered", &everything),
        ("outcome=busy", &[]),
        ("quality=poor", &[]),
        ("result=0", &everything),
        ("result=1", &[]),
        ("byeType=4", &only_click_to_call),
        ("byeType=3", &[]),
        ("cause=completed", &everything),
        ("cause=time-out", &[]),
        ("trunk=carrier-a", &everything),
        ("application=22222222222222222222222222222222", &[]),
        ("since=2000-01-01T00:00:00Z", &everything),
        ("until=2000-01-01T00:00:00Z", &[]),
        ("pageNo=2&pageSize=2", &everything[2..]),
    ];
    for (query, expected) in cases {
        let response = world.get(&format!("/api/v1/cdrs?{query}")).await;
        assert_eq!(conversation_ids(&response), expected, "{query}: {}", response.text);
    }
    let page = world.get("/api/v1/cdrs?limit=2").await;
    assert_eq!(conversation_ids(&page), everything[..2]);
    let cursor = page.body["nextCursor"].as_str().unwrap();
    let rest = world.get(&format!("/api/v1/cdrs?limit=2&cursor={cursor}")).await;
    assert_eq!(conversation_ids(&rest), everything[2..]);
    assert_eq!(rest.body.get("nextCursor"), None);
    let too_long = format!("userData={}", "x".repeat(4_097));
    for (query, field) in [
        ("result=2", "result"),
        ("byeType=9", "byeType"),
        ("to=x", "to"),
        ("number=123", "number"),
        ("number=12%254", "number"),
        ("agentOutcome=handled", "agentOutcome"),
        ("toSuffix=12", "toSuffix"),
        ("fromSuffix=12%254", "fromSuffix"),
        (too_long.as_str(), "userData"),
        ("since=now", "since"),
        ("since=2026-11-25T00:00:00Z&until=2026-11-24T00:00:00Z", "until"),
        ("limit=0", "limit"),
        ("pageNo=0", "pageNo"),
        ("pageNo=1000&pageSize=500", "pageNo"),
        ("cursor=!", "cursor"),
    ] {
        let response = world.get(&format!("/api/v1/cdrs?{query}")).await;
        assert_eq!(
            (response.status, &response.body["field"]),
            (StatusCode::BAD_REQUEST, &json!(field))
        );
    }

    let record = world.get(&format!("/api/v1/cdrs/{click}")).await.body;
    assert_eq!(
        [&record["byeType"], &record["userData"], &record["callType"], &record["endedBy"]],
        ["4", "order 7", "click", "callee"]
    );
    assert_eq!(record["outcome"], "answered");
    assert_eq!(record["cdrs"][0]["to"], "13800100002");
    let call_sid = record["cdrs"][1]["callSid"].as_str().unwrap();
    assert_eq!(world.get(&format!("/api/v1/cdrs/{call_sid}")).await.body, record);
    let deliveries = world.get("/api/v1/callback-deliveries").await.body;
    let pushed = deliveries["deliveries"]
        .as_array()
        .unwrap()
        .iter()
        .find(|delivery| delivery["kind"] == "click.cdr");
    let pushed: Value = serde_json::from_str(pushed.unwrap()["body"].as_str().unwrap()).unwrap();
    for (name, value) in pushed.as_object().unwrap() {
        assert_eq!(record[name], *value, "{name} matches the pushed CDR");
    }
    let response = world.get("/api/v1/cdrs/CV0").await;
    assert_eq!(response.status, StatusCode::NOT_FOUND);
}

#[tokio::test]
async fn summaries_are_an_option_and_respect_masking() {
    let (world, _conversations) = open().await;
    let click = start_click_to_call(&world, &json!({ "maskedCallee": true })).await;
    finish_click_to_call(&world, &click).await;
    assert_eq!(world.get("/api/v1/cdrs").await.body["cdrs"][0].get("summary"), None);
    let path = "/api/v1/cdrs?summary=true";
    let summary = &world.get(path).await.body["cdrs"][0]["summary"];
    assert_eq!([&summary["customer"], &summary["agents"]], ["13800100002", "13800100001"]);

    let get_with = async |scope: &str, path: &str| {
        let (_, key) = world.create_key(&[scope]).await;
        world.request(Method::GET, path, &basic(ACCOUNT, &key), Value::Null).await
    };
    let masked = get_with("calls:read", path).await;
    assert_eq!(masked.body["cdrs"][0]["summary"]["customer"], "138****0002");
    assert!(conversation_ids(&get_with("calls:read", "/api/v1/cdrs?number=0002").await).is_empty());
    let refused = get_with("recordings:read", "/api/v1/recordings?number=0002").await;
    assert_eq!(refused.status, StatusCode::FORBIDDEN);
    let recordings = world.get("/api/v1/recordings?number=0002&agent=1001&summary=true").await;
    assert_eq!(recordings.body["recordings"], json!([]), "{}", recordings.text);

    let order = json!({ "format": "csv", "language": "zh", "perConversation": true });
    let refused = send(&world, Method::POST, "/api/v1/cdr-exports", order).await;
    assert_eq!(refused.body["field"], "perConversation");
}

/// Search by agent and queue (docs/spec/RESOLUTIONS.md, CDR push, re-push, batch push, query).
#[tokio::test]
async fn click_to_call_is_found_by_the_agents_whose_phones_it_called() {
    let (world, _conversations) = open().await;
    // (agent to add, their phone, maskedCallee, agentNo of the next click's caller and callee)
    let cases = [
        ("1001", "+86 138 0010 0001", false, ["1001", ""]),
        ("1002", "13800100002", false, ["1001", "1002"]),
        ("1003", "13800100003", true, ["1001", ""]),
        ("1004", "13800100001", false, ["", "1002"]),
    ];
    let mut clicks = Vec::new();
    for (agent, phone, is_masked, expected) in cases {
        let path = format!("/api/v1/agents/{agent}");
        let response =
            send(&world, Method::PUT, &path, json!({ "number": agent, "pstn_number": phone }))
                .await;
        assert!(response.status.is_success(), "{}", response.text);
        let click = start_click_to_call(&world, &json!({ "maskedCallee": is_masked })).await;
        finish_click_to_call(&world, &click).await;
        let legs = &world.get(&format!("/api/v1/cdrs/{click}")).await.body["cdrs"];
        assert_eq!([&legs[1]["agentNo"], &legs[0]["agentNo"]], expected, "with {agent}");
        clicks.push(click);
    }
    let searches: [(&str, &[usize]); 5] = [
        ("agent=1001", &[2, 1, 0]),
        ("agent=1002", &[3, 1]),
        ("agent=1002&to=13800100001", &[3, 1]),
        ("agent=1004", &[]),
        ("queue=sales", &[]),
    ];
    for (query, expected) in searches {
        let expected: Vec<&str> = expected.iter().map(|n| clicks[*n].as_str()).collect();
        assert_eq!(
            conversation_ids(&world.get(&format!("/api/v1/cdrs?{query}")).await),
            expected,
            "{query}"
        );
    }

    let request = json!({ "format": "csv", "conditions": { "agent": "1002" } });
    let response = send(&world, Method::POST, "/api/v1/cdr-exports", request).await;
    assert_eq!(response.body["conditions"], json!({ "agent": "1002" }), "{}", response.text);
    write_due(&world.app, &ExportLimits::default()).await.unwrap();
    let file = format!("/api/v1/cdr-exports/{}/file", response.body["id"].as_str().unwrap());
    let file = world.get(&file).await.text;
    let agents: Vec<&str> = file.lines().filter_map(|line| line.split(',').nth(25)).collect();
    assert_eq!(agents, ["agentNo", "1002", "", "1002", "1001"], "{file}");
}

#[tokio::test]
async fn export_is_requested_polled_and_downloaded() {
    let (world, _conversations) = open().await;
    finish_three_conversations(&world).await;
    let request = json!({ "format": "csv", "conditions": { "callType": "click" } });
    let response = send(&world, Method::POST, "/api/v1/cdr-exports", request).await;
    assert_eq!(response.status, StatusCode::ACCEPTED, "{}", response.text);
    assert_eq!([&response.body["state"], &response.body["format"]], ["waiting", "csv"]);
    let export_path = format!("/api/v1/cdr-exports/{}", response.body["id"].as_str().unwrap());
    let early = world.get(&format!("{export_path}/file")).await;
    assert_eq!(
        (early.status, &early.body["code"]),
        (StatusCode::CONFLICT, &json!("export_not_ready"))
    );
    write_due(&world.app, &ExportLimits::default()).await.unwrap();
    let response = world.get(&export_path).await;
    assert_eq!([&response.body["state"], &response.body["records"]], [&json!("ready"), &json!(1)]);
    assert_eq!(response.body["conditions"], json!({ "callType": "click" }));

    let file = world.get(&format!("{export_path}/file")).await;
    assert_eq!(file.status, StatusCode::OK);
    assert!(file.header("content-type").unwrap().starts_with("text/csv"));
    assert!(file.header("content-disposition").unwrap().starts_with("attachment; filename=\"EX"));
    assert_eq!(file.text.lines().count(), 3, "a header and two legs: {}", file.text);
    assert_eq!(response.body["octets"], file.text.len());

    let link = response.body["url"].as_str().unwrap();
    let link = link.strip_prefix("http://127.0.0.1:8080").unwrap();
    let by_link = world.send(Method::GET, link, &[], Vec::new()).await;
    assert_eq!((by_link.status, by_link.text), (StatusCode::OK, file.text.clone()));
    let partial = world.send(Method::GET, link, &[("range", b"bytes=3-17")], Vec::new()).await;
    assert_eq!((partial.status, &*partial.text), (StatusCode::PARTIAL_CONTENT, "conversationSid"));
    let head = world.send(Method::HEAD, link, &[], Vec::new()).await;
    assert_eq!((head.status, &*head.text), (StatusCode::OK, ""));
    for (link, status) in [
        (format!("{link}x"), StatusCode::FORBIDDEN),
        (link.replace("EX", "EY"), StatusCode::FORBIDDEN),
        ("/export/EX1.csv".to_owned(), StatusCode::FORBIDDEN),
    ] {
        let response = world.send(Method::GET, &link, &[], Vec::new()).await;
        assert_eq!(response.status, status, "{link}: {}", response.text);
    }

    let cancelled = send(&world, Method::POST, &format!("{export_path}/cancel"), Value::Null).await;
    assert_eq!(cancelled.body["state"], "cancelled");
    assert_eq!(world.get(&format!("{export_path}/file")).await.status, StatusCode::GONE);
    for (request, field) in [
        (json!({}), "format"),
        (json!({ "format": "csv", "conditions": { "result": 7 } }), "result"),
        (
            json!({ "format": "csv", "conditions": {
                "since": "2026-11-25T00:00:00Z", "until": "2026-11-24T00:00:00Z",
            } }),
            "until",
        ),
    ] {
        let response = send(&world, Method::POST, "/api/v1/cdr-exports", request).await;
        assert_eq!(
            (response.status, &response.body["field"]),
            (StatusCode::BAD_REQUEST, &json!(field))
        );
    }
    // A misspelt condition must not export everything.
    let exports = "/api/v1/cdr-exports";
    for (path, request) in [
        (exports, json!({ "format": "csv", "conditions": { "too": "13800100001" } })),
        (exports, json!({ "format": "csv", "condition": { "to": "13800100001" } })),
        ("/api/v1/cdrs/push", json!({ "since": "2000-01-01T00:00:00Z", "til": "2001-01-01" })),
    ] {
        let response = send(&world, Method::POST, path, request).await;
        assert_eq!(response.status, StatusCode::BAD_REQUEST, "{}", response.text);
    }
}

#[tokio::test]
async fn export_expires_on_time_before_it_is_deleted() {
    let (world, _conversations) = open().await;
    let response =
        send(&world, Method::POST, "/api/v1/cdr-exports", json!({ "format": "csv" })).await;
    let export_path = format!("/api/v1/cdr-exports/{}", response.body["id"].as_str().unwrap());
    write_due(&world.app, &ExportLimits::default()).await.unwrap();
    for (days_later, state, has_link) in [(6, "ready", true), (1, "expired", false)] {
        world.clock.shift_ms(days_later * 24 * 3_600_000);
        let export = world.get(&export_path).await.body;
        assert_eq!((&export["state"], export["url"].is_string()), (&json!(state), has_link));
    }
}

#[tokio::test]
async fn records_are_pushed_again() {
    let (world, _conversations) = open().await;
    let [last, click, _] = finish_three_conversations(&world).await;
    let push = |path: String, body| {
        let world = &world;
        async move { send(world, Method::POST, &path, body).await }
    };
    let response = push(format!("/api/v1/cdrs/{click}/push"), Value::Null).await;
    assert_eq!(response.body["callbacks"], json!([format!("msg_{click}")]), "{}", response.text);
    let response = push("/api/v1/cdrs/push".to_owned(), json!({ "ids": [last, click] })).await;
    assert_eq!(response.body["callbacks"].as_array().unwrap().len(), 1, "{}", response.text);
    let id = response.body["callbacks"][0].as_str().unwrap();
    let delivery = world.get(&format!("/api/v1/callback-deliveries/{id}")).await.body;
    assert_eq!(
        [&delivery["kind"], &delivery["url"]],
        ["cdr.batch", "http://127.0.0.1:9000/ctc-cdr"]
    );
    let body: Value = serde_json::from_str(delivery["body"].as_str().unwrap()).unwrap();
    assert_eq!(body["cdrs"].as_array().unwrap().len(), 2);
    assert_eq!(body["cdrs"][1], world.get(&format!("/api/v1/cdrs/{click}")).await.body);

    let range = json!({ "since": "2000-01-01T00:00:00Z" });
    let response = push("/api/v1/cdrs/push".to_owned(), range).await;
    assert_eq!(response.body["export"]["format"], "push", "{}", response.text);
    write_due(&world.app, &ExportLimits::default()).await.unwrap();
    let export_path =
        format!("/api/v1/cdr-exports/{}", response.body["export"]["id"].as_str().unwrap());
    let response = world.get(&export_path).await.body;
    assert_eq!([&response["state"], &response["records"]], [&json!("ready"), &json!(3)]);
    assert_eq!(response.get("url"), None, "a push export has no file URL");
    let response = push("/api/v1/cdrs/push".to_owned(), json!({})).await;
    assert_eq!(
        (response.status, &response.body["field"]),
        (StatusCode::BAD_REQUEST, &json!("ids"))
    );
}

#[tokio::test]
async fn date_cells_are_an_option_of_xlsx() {
    let world = World::open().await;
    for (path, mut request) in [
        ("/api/v1/cdr-exports", json!({ "format": "xlsx", "dateCells": true })),
        (
            "/api/v1/cdr-export-schedules",
            json!({ "format": "xlsx", "dateCells": true, "cron": "0 2 * * *" }),
        ),
    ] {
        let response = send(&world, Method::POST, path, request.clone()).await;
        assert_eq!(
            [&response.body["format"], &response.body["dateCells"]],
            [&json!("xlsx"), &json!(true)]
        );
        request["format"] = json!("csv");
        assert_eq!(send(&world, Method::POST, path, request).await.body["field"], "dateCells");
    }
}

#[tokio::test]
async fn a_localised_export_has_translated_columns_and_a_dated_name() {
    let (world, _conversations) = open().await;
    finish_three_conversations(&world).await;
    let range =
        json!({ "since": "2000-01-01T00:00:00+08:00", "until": "2100-01-01T00:00:00+08:00" });
    for (language, name, header, cells) in [
        (
            "zh",
            "; filename*=UTF-8''%E8%AF%9D%E5%8D%95_",
            "开始时间,类型,",
            ",语音通知,01080001001,13800100001,已接听,15,",
        ),
        (
            "en",
            "; filename=\"call-records_",
            "Start time,Type,",
            ",Voice notification,01080001001,13800100001,Answered,15,",
        ),
    ] {
        let request = json!({ "format": "csv", "language": language, "conditions": range });
        let response = send(&world, Method::POST, "/api/v1/cdr-exports", request).await.body;
        assert_eq!([&response["format"], &response["language"]], ["csv", language], "{response}");
        write_due(&world.app, &ExportLimits::default()).await.unwrap();
        let file = format!("/api/v1/cdr-exports/{}/file", response["id"].as_str().unwrap());
        let file = world.get(&file).await;
        let disposition = file.header("content-disposition").unwrap();
        assert!(disposition.contains(&format!("{name}2000-01-01_2099-12-31.csv")), "{disposition}");
        let lines: Vec<&str> = file.text.trim_start_matches('\u{feff}').lines().collect();
        let (time, rest) = lines[1].split_at(19);
        assert!(lines[0].starts_with(header) && rest.starts_with(cells), "{}", file.text);
        chrono::NaiveDateTime::parse_from_str(time, "%Y-%m-%d %H:%M:%S").unwrap();
    }
    let request = json!({ "format": "jsonl", "language": "zh" });
    let response = send(&world, Method::POST, "/api/v1/cdr-exports", request).await;
    assert_eq!(response.body["field"], "language");
}

#[tokio::test]
async fn schedules_are_made_listed_and_deleted() {
    let world = World::open().await;
    let path = "/api/v1/cdr-export-schedules";
    let request = json!({ "cron": "0 2 * * *", "format": "xlsx", "conditions": { "result": 0 } });
    let response = send(&world, Method::POST, path, request).await;
    assert_eq!(response.status, StatusCode::CREATED, "{}", response.text);
    assert_eq!([&response.body["zone"], &response.body["cron"]], ["Asia/Shanghai", "0 2 * * *"]);
    assert_eq!(world.get(path).await.body["schedules"], json!([response.body]));
    for (request, field) in [
        (json!({ "format": "csv" }), "cron"),
        (json!({ "cron": "daily", "format": "csv" }), "cron"),
        (json!({ "cron": "0 2 * * *" }), "format"),
        (json!({ "cron": "0 2 * * *", "format": "csv", "zone": "Nowhere" }), "zone"),
    ] {
        let response = send(&world, Method::POST, path, request).await;
        assert_eq!(
            (response.status, &response.body["field"]),
            (StatusCode::BAD_REQUEST, &json!(field))
        );
    }
    let schedule_path = format!("{path}/{}", response.body["id"].as_str().unwrap());
    assert_eq!(
        send(&world, Method::DELETE, &schedule_path, Value::Null).await.status,
        StatusCode::NO_CONTENT
    );
    assert_eq!(
        send(&world, Method::DELETE, &schedule_path, Value::Null).await.status,
        StatusCode::NOT_FOUND
    );
    assert_eq!(world.get(path).await.body["schedules"], json!([]));
}
