//! Lists and JSON bodies as office programs and scripts save them.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_domain::{AccountId, RequestId};
use yunling_store::requests;

use super::support::world::{ACCOUNT, APPID, HttpResponse, TOKEN, World, basic, notices_path};

const CAMPAIGNS: &str = "/api/v1/campaigns";

fn fixture(name: &str) -> Vec<u8> {
    std::fs::read(format!("{}/app/fixtures/{name}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

async fn send(
    world: &World,
    method: Method,
    path: &str,
    content_type: &str,
    body: Vec<u8>,
) -> HttpResponse {
    let authorization = basic(ACCOUNT, TOKEN);
    let headers =
        [("authorization", authorization.as_bytes()), ("content-type", content_type.as_bytes())];
    world.send(method, path, &headers, body).await
}

async fn post(world: &World, path: &str, name: &str) -> HttpResponse {
    send(world, Method::POST, path, "application/octet-stream", fixture(name)).await
}

/// Creates a campaign that speaks these columns, and returns the path of its number list.
async fn create_campaign(world: &World, columns: &[&str]) -> String {
    let content = |column: &&str| {
        let kind = if *column == "日期" { "time" } else { "money" };
        json!({ "type": kind, "content": format!("{{{column}}}") })
    };
    let mut contents = vec![json!({ "type": "voice", "content": "prompt1.wav" })];
    contents.extend(columns.iter().map(content));
    let body = json!({ "name": "list", "appid": APPID, "contents": contents });
    let response = world.request(Method::POST, CAMPAIGNS, &basic(ACCOUNT, TOKEN), body).await;
    assert_eq!(response.status, StatusCode::CREATED, "{}", response.text);
    format!("{CAMPAIGNS}/{}/numbers", response.body["progress"]["campaignId"].as_str().unwrap())
}

fn field_values(list: &Value, field: &str) -> Vec<Value> {
    list.as_array().unwrap().iter().map(|item| item[field].clone()).collect()
}

#[tokio::test]
async fn saved_list_import_matches_its_preview() {
    let world = World::open().await;
    // File, spoken columns, numbers imported, rows rejected, and their cause.
    let cases: &[(&str, &[&str], u64, u64, &str)] = &[
        ("amount-currency.csv", &["金额"], 2, 0, ""),
        ("amount-unquoted-comma.csv", &["金额"], 1, 1, "comma"),
        ("apostrophe.csv", &[], 2, 0, ""),
        ("cr-line-ends.csv", &[], 2, 0, ""),
        ("date-chinese.csv", &["日期"], 1, 0, ""),
        ("date-slashes.csv", &["日期"], 2, 0, ""),
        ("date-time.csv", &["日期"], 2, 0, ""),
        ("direction-marks.csv", &[], 2, 0, ""),
        ("empty-rows.csv", &["金额"], 2, 0, ""),
        ("float-number.csv", &[], 2, 0, ""),
        ("formula-text.csv", &[], 2, 0, ""),
        ("header-contact-phone.csv", &[], 2, 0, ""),
        ("header-mobile-english.csv", &[], 2, 0, ""),
        ("header-mobile-number.csv", &[], 2, 0, ""),
        ("header-place-case.csv", &["amount"], 2, 0, ""),
        ("lost-zero.csv", &[], 0, 2, "leading zero"),
        ("multipart.txt", &[], 2, 0, ""),
        ("no-header.txt", &[], 2, 0, ""),
        ("scientific.csv", &[], 0, 2, "scientific notation"),
        ("semicolons.csv", &["金额"], 2, 0, ""),
        ("stray-quotes.csv", &[], 3, 2, "quote"),
        ("title-row.csv", &["金额"], 2, 0, ""),
        ("trailing-comma.csv", &["金额"], 2, 0, ""),
        ("unicode-text.txt", &["金额"], 2, 0, ""),
        ("workbook.xlsx", &["金额", "日期"], 2, 0, ""),
    ];
    for &(name, columns, added, rejected, cause) in cases {
        let (path, name) = (create_campaign(&world, columns).await, format!("list-{name}"));
        let preview = post(&world, &format!("{path}/preview"), &name).await.body;
        let counts = (preview["numbers"].as_u64(), preview["rejected"].as_u64());
        assert_eq!(counts, (Some(added), Some(rejected)), "{name}: {preview}");
        for reason in field_values(&preview["reasons"], "reason") {
            assert!(reason.as_str().unwrap().contains(cause), "{name}: {reason}");
        }
        assert_eq!(world.get(&path).await.body["numbers"], json!([]), "a preview stores nothing");
        let response = send(&world, Method::PUT, &path, "text/csv", fixture(&name)).await;
        let expected =
            json!({ "total": added, "added": added, "rejected": rejected, "duplicates": 0 });
        assert_eq!(response.body, expected, "{name}");
        let stored = world.get(&path).await.body;
        assert_eq!(
            field_values(&stored["numbers"], "number"),
            field_values(&preview["rows"], "number"),
            "{name}"
        );
    }
}

#[tokio::test]
async fn saved_amounts_and_dates_are_spoken_as_clean_ones() {
    let world = World::open().await;
    let cases: [(&str, &[&str], &[&str]); 5] = [
        ("amount-currency.csv", &["金额"], &["1234.50", "1234.50"]),
        ("date-chinese.csv", &["日期"], &["2026-01-05"]),
        ("date-slashes.csv", &["日期"], &["2026-01-05", "2026-11-30"]),
        ("date-time.csv", &["日期"], &["2026-03-04 09:30", "09:30"]),
        ("workbook.xlsx", &["金额", "日期"], &["1234.50,2026-01-05", "8,2026-11-30"]),
    ];
    for (name, columns, values) in cases {
        let path = format!("{}/preview", create_campaign(&world, columns).await);
        let mut clean = format!("number,{}\n", columns.join(","));
        for (n, values) in values.iter().enumerate() {
            clean += &format!("1380010000{n},{values}\n");
        }
        let clean = send(&world, Method::POST, &path, "text/csv", clean.into_bytes()).await.body;
        let saved = post(&world, &path, &format!("list-{name}")).await.body;
        assert_eq!(
            field_values(&saved["rows"], "texts"),
            field_values(&clean["rows"], "texts"),
            "{name}"
        );
    }
    let path = format!("{}/preview", create_campaign(&world, &["金额"]).await);
    let preview = post(&world, &path, "list-workbook.xlsx").await.body;
    assert_eq!(preview["rows"][0]["texts"], json!(["prompt1.wav", "一千二百三十四元五角"]));
    assert_eq!(field_values(&preview["columns"], "role"), ["number", "content", "ignored"]);
}

#[tokio::test]
async fn userdata_keeps_its_column_and_its_charset() {
    let world = World::open().await;
    let path = create_campaign(&world, &[]).await;
    for (name, content_type, expected) in [
        ("list-header-userdata-case.csv", "text/csv", ["order-1", "order-2"]),
        ("list-gbk-like-utf8.csv", "text/csv; charset=GBK", ["小谢", "小学"]),
    ] {
        send(&world, Method::PUT, &path, content_type, fixture(name)).await;
        assert_eq!(field_values(&world.get(&path).await.body["numbers"], "userdata"), expected);
    }
}

#[tokio::test]
async fn headerless_list_reports_each_rejected_row() {
    let world = World::open().await;
    let path = format!("{}/preview", create_campaign(&world, &[]).await);
    let file = "2026年1月名单\n1380010000\n13800100001\n13800100002,13800100003\n";
    let preview = send(&world, Method::POST, &path, "text/csv", file.into()).await.body;
    assert_eq!(field_values(&preview["rows"], "number"), ["13800100001"]);
    assert_eq!(field_values(&preview["reasons"], "line"), [2, 4]);
}

#[tokio::test]
async fn unimportable_file_is_rejected_with_its_cause() {
    let world = World::open().await;
    let path = create_campaign(&world, &[]).await;
    let response = post(&world, &path, "list-workbook-97.xls").await;
    assert!(
        response.status == StatusCode::BAD_REQUEST && response.text.contains(".xls "),
        "{}",
        response.text
    );
    // The declared length is enough: the body is not read.
    let authorization = basic(ACCOUNT, TOKEN);
    let headers = [("authorization", authorization.as_bytes()), ("content-length", b"16777217")];
    let response = world.send(Method::PUT, &path, &headers, Vec::new()).await;
    assert_eq!(response.status, StatusCode::PAYLOAD_TOO_LARGE, "{}", response.text);
}

#[tokio::test]
async fn do_not_call_preview_stores_nothing() {
    let world = World::open().await;
    let preview = post(&world, "/api/v1/do-not-call/preview", "dnc-workbook.xlsx").await.body;
    assert_eq!(field_values(&preview["columns"], "role"), ["number", "note"]);
    assert_eq!(preview["rows"][0], json!({ "number": "13801006121", "texts": ["退订"] }));
    assert_eq!(preview["numbers"], 3);
    assert_eq!(world.get("/api/v1/do-not-call").await.body["numbers"], json!([]));
    let response = post(&world, "/api/v1/do-not-call/upload", "list-multipart.txt").await;
    assert_eq!(response.body["added"], 2, "{}", response.text);
}

#[tokio::test]
async fn saved_json_is_parsed_or_rejected_with_its_cause() {
    let world = World::open().await;
    assert_eq!(post(&world, CAMPAIGNS, "campaign-bom.json").await.status, StatusCode::CREATED);
    for (name, cause) in [("notice-gbk.json", "not UTF-8"), ("list-multipart.txt", "multipart")] {
        let response = post(&world, &notices_path(), name).await;
        assert!(
            response.envelope()[0] == "-2" && response.text.contains(cause),
            "{}",
            response.text
        );
        let response = post(&world, CAMPAIGNS, name).await;
        assert!(
            response.status == StatusCode::BAD_REQUEST && response.text.contains(cause),
            "{}",
            response.text
        );
    }
    let response = post(&world, &notices_path(), "notice-direction-marks.json").await;
    let attempt = world.attempt(response.body["callid"].as_str().unwrap()).await;
    assert_eq!(attempt.queued.to_as_entered, "13801007621");

    let response = post(&world, &notices_path(), "notice-long-order-number.json").await;
    let id = RequestId::new(response.body["requestid"].as_str().unwrap());
    let stored = requests::get(world.app.store().reader(), &AccountId::new(ACCOUNT), &id).await;
    let userdata = stored.unwrap().unwrap().accepted.userdata;
    assert_eq!(userdata.as_deref(), Some("2026010512304500000123"));
}
