//! Campaigns and the do-not-call list through the API.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};

use super::support::world::{ACCOUNT, APPID, HttpResponse, TOKEN, World, basic};

const CAMPAIGNS: &str = "/api/v1/campaigns";

fn definition(changes: &Value) -> Value {
    let mut body = json!({
        "name": "spring", "appid": APPID, "finishkey": "1",
        "contents": [
            { "type": "voice", "content": "prompt1.wav" },
            { "type": "money", "content": "{amount}" },
        ],
    });
    body.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    body
}

async fn post(world: &World, path: &str, body: Value) -> HttpResponse {
    world.request(Method::POST, path, &basic(ACCOUNT, TOKEN), body).await
}

async fn upload(world: &World, method: Method, path: &str, file: &str) -> HttpResponse {
    let authorization = basic(ACCOUNT, TOKEN);
    let headers = [("authorization", authorization.as_bytes())];
    world.send(method, path, &headers, file.as_bytes().to_vec()).await
}

/// Creates a draft without numbers and returns its ID.
pub(super) async fn create_draft(world: &World) -> String {
    let response = post(world, CAMPAIGNS, definition(&json!({}))).await;
    assert_eq!(response.status, StatusCode::CREATED, "{}", response.text);
    response.body["progress"]["campaignId"].as_str().unwrap().to_owned()
}

/// Runs the job that gives the numbers of a cancelled campaign their result.
pub(super) async fn close_cancelled_numbers(world: &World) {
    yunling_app::outbound::campaigns::feed::feed_campaigns(&world.app, None).await.unwrap();
}

#[tokio::test]
async fn campaign_is_created_loaded_dry_run_and_started() {
    let world = World::open().await;
    let rules = json!({
        "windows": [{ "days": ["mon", "Sunday"], "from": "09:00", "to": "12:00" }],
        "holidays": ["2026-10-01"], "startsAt": "2026-11-25T08:00:00+08:00",
        "zones": [{ "prefix": "0991", "zone": "Asia/Urumqi" }],
        "retries": [{ "on": "no_answer", "afterMin": [60, 120], "otherCallerId": true }],
        "caps": { "aDay": 2 },
        "callerIds": { "numbers": ["010-80001001"], "rotate": true,
                       "rest": { "belowPercent": 10, "overCalls": 50, "restMin": 120 } },
    });
    let response = post(&world, CAMPAIGNS, definition(&rules)).await;
    assert_eq!(response.status, StatusCode::CREATED, "{}", response.text);
    let returned_definition = &response.body["definition"];
    for (field, value) in [
        ("windows", json!([{ "days": ["mon", "sun"], "from": "09:00", "to": "12:00" }])),
        ("holidays", json!(["2026-10-01"])),
        ("startsAt", json!("2026-11-25T00:00:00.000000Z")),
        ("zone", json!("Asia/Shanghai")),
        ("zones", json!([{ "prefix": "+86991", "zone": "Asia/Urumqi" }])),
        ("caps", json!({ "aDay": 2 })),
        ("times", json!(2)),
    ] {
        assert_eq!(returned_definition[field], value, "{field}");
    }
    assert_eq!(returned_definition["callerIds"]["numbers"], json!(["01080001001"]));
    let id = response.body["progress"]["campaignId"].as_str().unwrap();
    let path = |rest: &str| format!("{CAMPAIGNS}/{id}{rest}");

    let start_without_numbers = post(&world, &path("/start"), Value::Null).await;
    assert_eq!(
        (start_without_numbers.status, &start_without_numbers.body["code"]),
        (StatusCode::CONFLICT, &json!("conflict"))
    );
    let list = "\u{feff}手机号,amount\r\n13800100001,12.50\r\n13800100002,much\r\n";
    let response = upload(&world, Method::PUT, &path("/numbers"), list).await;
    let expected_counts = json!({ "total": 1, "added": 1, "rejected": 1, "duplicates": 0 });
    assert_eq!(response.body, expected_counts, "{}", response.text);
    let rejected = world.get(&path("/rejected.csv")).await;
    assert_eq!(rejected.header("content-type"), Some("text/csv; charset=utf-8"));
    assert_eq!(
        rejected.header("content-disposition"),
        Some("attachment; filename=\"rejected.csv\"")
    );
    let expected = "\u{feff}手机号,amount,rejectedReason,rejectedLine\r\n13800100002,much,";
    assert!(rejected.text.starts_with(expected), "{}", rejected.text);

    let plan = world.get(&path("/plan")).await.body;
    assert_eq!(plan["waiting"], 1, "{plan}");
    let started = post(&world, &path("/start"), Value::Null).await;
    assert_eq!(started.body["progress"]["state"], "running", "{}", started.text);
    let numbers = world.get(&path("/numbers")).await.body;
    assert_eq!(numbers["numbers"][0]["number"], "13800100001", "{numbers}");
    assert_eq!(numbers["nextAfter"], Value::Null);
    let numbers = world.get(&path("/numbers.csv")).await.text;
    assert!(numbers.ends_with("\r\n13800100001,,waiting,,,0,,\r\n"), "{numbers}");
    let report = world.get(&path("/report")).await.body;
    assert_eq!((&report["calls"]["all"], &report["answerRate"]), (&json!(0), &json!(0.0)));
    let report = world.get(&path("/report.csv")).await.text;
    assert!(report.ends_with("all,0,0,0,0\r\n"), "{report}");
    let list_body = world.get(CAMPAIGNS).await.body;
    assert_eq!(list_body["campaigns"][0]["campaignId"], id, "{list_body}");
    for (verb, state) in [("pause", "paused"), ("resume", "running"), ("cancel", "cancelled")] {
        let response = post(&world, &path(&format!("/{verb}")), Value::Null).await;
        assert_eq!(response.body["progress"]["state"], state, "{}", response.text);
    }
    let resume_after_cancel = post(&world, &path("/resume"), Value::Null).await;
    assert_eq!(resume_after_cancel.status, StatusCode::CONFLICT);
}

#[tokio::test]
async fn numbers_are_filtered_by_text_and_status() {
    let world = World::open().await;
    let path = format!("{CAMPAIGNS}/{}/numbers", create_draft(&world).await);
    let list = "number,amount,userdata\n13800100001,1,Order-41\n13800100002,2,50%\n";
    upload(&world, Method::PUT, &path, list).await;
    let cases: [(&str, &[&str]); 6] = [
        ("search=0002", &["13800100002"]),
        ("search=order-4", &["13800100001"]),
        ("search=%25", &["13800100002"]),
        ("status=waiting", &["13800100001", "13800100002"]),
        ("status=waiting&search=138&limit=1", &["13800100001"]),
        ("status=busy", &[]),
    ];
    for (query, expected) in cases {
        let response = world.get(&format!("{path}?{query}")).await.body;
        let rows = response["numbers"].as_array().unwrap().iter();
        let numbers: Vec<&str> = rows.map(|row| row["number"].as_str().unwrap()).collect();
        assert_eq!(numbers, expected, "{query}");
    }
}

#[tokio::test]
async fn a_campaign_is_changed_by_sending_what_was_read() {
    let world = World::open().await;
    let path = format!("{CAMPAIGNS}/{}", create_draft(&world).await);
    let mut definition = world.get(&path).await.body["definition"].clone();
    definition["endsAt"] = json!("2099-12-24T16:00:00.000000Z");
    definition["windows"] = json!([{ "days": ["mon"], "from": "09:00", "to": "12:00" }]);
    let put = async |body: &Value| {
        world.request(Method::PUT, &path, &basic(ACCOUNT, TOKEN), body.clone()).await
    };
    let response = put(&definition).await;
    assert_eq!(
        (response.status, &response.body["definition"]),
        (StatusCode::OK, &definition),
        "{}",
        response.text
    );
    definition["times"] = json!(3);
    assert_eq!(put(&definition).await.body["definition"], definition);
    upload(&world, Method::PUT, &format!("{path}/numbers"), "number,amount\n13800100001,1").await;
    for verb in ["start", "pause"] {
        let response = post(&world, &format!("{path}/{verb}"), Value::Null).await;
        assert_eq!(response.status, StatusCode::OK, "{}", response.text);
    }
    definition["times"] = json!(1);
    let response = put(&definition).await;
    assert_eq!((response.status, &response.body["field"]), (StatusCode::CONFLICT, &json!("times")));
}

#[tokio::test]
async fn a_campaign_keeps_its_schedule_when_it_is_sent_back() {
    let world = World::open().await;
    let authorization = basic(ACCOUNT, TOKEN);
    let office = json!({ "name": "office", "hours": [{ "from": "09:00", "to": "18:00" }] });
    let response =
        world.request(Method::PUT, "/api/v1/schedules/office", &authorization, office).await;
    assert!(response.status.is_success(), "{}", response.text);
    let response = post(&world, CAMPAIGNS, definition(&json!({ "schedule": "office" }))).await;
    let path = format!("{CAMPAIGNS}/{}", response.body["progress"]["campaignId"].as_str().unwrap());
    let response = world
        .request(Method::PUT, &path, &authorization, response.body["definition"].clone())
        .await;
    assert_eq!(response.body["definition"]["schedule"], "office", "{}", response.text);
}

#[tokio::test]
async fn errors_name_the_invalid_field() {
    let world = World::open().await;
    let cases = [
        (json!({ "name": "" }), "name"),
        (json!({ "startsAt": "tomorrow" }), "startsAt"),
        (json!({ "endsAt": "tomorrow" }), "endsAt"),
        (json!({ "windows": [{ "from": "20:00", "to": "9:00" }] }), "windows[0].to"),
        (json!({ "windows": [{ "from": "09:00", "to": "23:00" }] }), "windows[0]"),
        (json!({ "contents": [{ "type": "money", "content": "{a" }] }), "contents[0].content"),
        (json!({ "caps": { "aDay": 0 } }), "caps.aDay"),
        (json!({ "cron": "* * *" }), "cron"),
        (json!({ "schedule": "nowhere" }), "schedule"),
        (json!({ "nationalCalendar": true }), "nationalCalendar"),
        (json!({ "retries": [{ "on": "sometimes", "afterMin": [5] }] }), "retries[0].on"),
        (json!({ "retries": [{ "on": "busy", "afterMin": ["5"] }] }), "retries[0].afterMin[0]"),
    ];
    for (changes, field) in cases {
        let response = post(&world, CAMPAIGNS, definition(&changes)).await;
        assert_eq!(response.status, StatusCode::BAD_REQUEST, "{changes}: {}", response.text);
        assert_eq!(response.body["field"], field, "{changes}: {}", response.text);
    }
    let id = create_draft(&world).await;
    let path = format!("{CAMPAIGNS}/{id}/numbers");
    let response = upload(&world, Method::PUT, &path, "number\n13800100001\n").await;
    assert_eq!(response.body["field"], "body", "{}", response.text);
    let oversized_file = "x".repeat(16 * 1024 * 1024 + 1);
    let response = upload(&world, Method::PUT, &path, &oversized_file).await;
    assert_eq!(response.status, StatusCode::PAYLOAD_TOO_LARGE, "{}", response.text);
    assert_eq!(world.get(&format!("{path}?limit=501")).await.body["field"], "limit");
}

#[tokio::test]
async fn misspelt_fields_are_refused_and_other_unknown_ones_reported() {
    let world = World::open().await;
    let path = format!("{CAMPAIGNS}/{}", create_draft(&world).await);
    let authorization = basic(ACCOUNT, TOKEN);
    let window = json!({ "day": ["mon"], "from": "10:17", "to": "11:00" });
    let rest = json!({ "belowPercent": 10, "overCalls": 50, "rest_min": 120 });
    let misspelt = [
        (json!({ "starts_at": "2099-01-05T09:00:00+08:00" }), "starts_at", "`startsAt`"),
        (json!({ "window": [window] }), "window", "`windows`"),
        (json!({ "holiday": ["2026-10-01"] }), "holiday", "`holidays`"),
        (json!({ "windows": [window] }), "windows[0].day", "`days`"),
        (json!({ "callerIds": { "rest": rest } }), "callerIds.rest.rest_min", "`restMin`"),
    ];
    for (method, path) in [(Method::POST, CAMPAIGNS), (Method::PUT, path.as_str())] {
        for (changes, field, suggestion) in &misspelt {
            let response =
                world.request(method.clone(), path, &authorization, definition(changes)).await;
            assert_eq!(
                (response.status, &response.body["field"]),
                (StatusCode::BAD_REQUEST, &json!(field))
            );
            assert!(
                response.body["detail"].as_str().unwrap().contains(suggestion),
                "{}",
                response.text
            );
        }
        let extra = definition(&json!({ "caps": { "owner": "x" }, "workdays": [] }));
        let response = world.request(method, path, &authorization, extra).await;
        let warnings =
            ["caps.owner", "workdays"].map(|at| format!("unknown field `{at}` was ignored"));
        assert_eq!(response.body["warnings"], json!(warnings), "{}", response.text);
    }
    assert_eq!(world.get(&path).await.body.get("warnings"), None);
}

#[tokio::test]
async fn do_not_call_numbers_are_added_listed_and_removed() {
    let world = World::open().await;
    let path = "/api/v1/do-not-call";
    for (number, added) in [("138 0010 0001", true), ("+8613800100001", false)] {
        let response = post(&world, path, json!({ "number": number, "note": "by mail" })).await;
        assert_eq!(response.body, json!({ "added": added }), "{}", response.text);
    }
    let file = "number\n13800100002,by post\n13800100001\n";
    let response = upload(&world, Method::POST, &format!("{path}/upload"), file).await;
    let counts = ["added", "known", "rejected"].map(|name| response.body[name].as_u64().unwrap());
    assert_eq!(counts, [1, 1, 1], "{}", response.text);
    let list_body = world.get(&format!("{path}?number=13800100002")).await.body;
    assert_eq!(list_body["numbers"][0]["note"], "by post", "{list_body}");
    let authorization = basic(ACCOUNT, TOKEN);
    let entry_path = format!("{path}/13800100001");
    for status in [StatusCode::NO_CONTENT, StatusCode::NOT_FOUND] {
        let response =
            world.request(Method::DELETE, &entry_path, &authorization, Value::Null).await;
        assert_eq!(response.status, status, "{}", response.text);
    }
    assert_eq!(world.get(path).await.body["numbers"].as_array().unwrap().len(), 1);
}

#[tokio::test]
async fn numbers_carry_the_columns_of_every_upload_until_the_list_is_replaced() {
    let world = World::open().await;
    let path = format!("{CAMPAIGNS}/{}/numbers", create_draft(&world).await);
    upload(&world, Method::PUT, &path, "姓名,号码,amount\n客户甲,13800100001,1\n").await;
    upload(&world, Method::POST, &path, "号码,门店,amount,姓名\n13800100002,北店,2,客户乙\n").await;
    let page = world.get(&path).await.body;
    assert_eq!(page["columns"], json!(["姓名", "amount", "门店"]));
    assert_eq!(page["numbers"][0]["values"], json!(["客户甲", "1", ""]));
    assert_eq!(page["numbers"][1]["values"], json!(["客户乙", "2", "北店"]));
    let found = world.get(&format!("{path}?search=%E4%B9%99")).await.body;
    assert_eq!(found["numbers"], json!([page["numbers"][1]]), "乙 is found");
    upload(&world, Method::PUT, &path, "号码,amount\n13800100003,3\n").await;
    assert_eq!(world.get(&path).await.body["columns"], json!(["amount"]));
}
