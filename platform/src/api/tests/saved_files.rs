//! Lists and JSON bodies as office programs and scripts save them.

use std::io::{Cursor, Write};

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_domain::{AccountId, RequestId};
use yunling_store::requests;

use super::support::world::{
    ACCOUNT, APPID, HttpResponse, SPEECH_SETTINGS, TOKEN, World, basic, notices_path,
};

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
    create_with_contents(world, contents).await
}

async fn create_with_contents(world: &World, contents: Vec<Value>) -> String {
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

/// Joins a response's rejected rows, skipped rows and warnings.
fn report(body: &Value) -> String {
    let mut lines = Vec::new();
    for field in ["reasons", "skipped", "warnings"] {
        for item in body[field].as_array().into_iter().flatten() {
            lines.push(match item["reason"].as_str() {
                Some(reason) => format!("{field} {}: {reason}", item["line"]),
                None => format!("{field}: {}", item.as_str().unwrap()),
            });
        }
    }
    lines.join("\n")
}

#[tokio::test]
async fn a_campaign_says_what_its_list_shows() {
    let world = World::open_with(SPEECH_SETTINGS).await;
    // File, item type, content, what each callee hears, and a part of the report.
    #[rustfmt::skip]
    let cases: &[(&str, &str, &str, &[&str], &str)] = &[
        ("text-split-amount.csv", "text", "{金额}元", &["八元"], "reasons 2: 金额: the comma in 1,234.50"),
        ("error-cells.csv", "text", "{姓名}", &["王五"], "reasons 2: 姓名: \"#N/A\""),
        ("staff-column.csv", "text", "{客户}", &["张三"], "not those in \"客户手机号\""),
        ("staff-column.csv", "text", "{客户}", &["张三"], "skipped 3: the number is already on line 2"),
        ("mixed-encodings.csv", "text", "{姓名}", &["张三", "李四"], "warnings: the file mixes"),
        ("title-with-phone.csv", "text", "{姓名}", &["张三"], "skipped 2: the row is above the header"),
        ("chinese-commas.csv", "text", "{姓名}", &["张三"], ""),
        ("filtered.xlsx", "text", "{状态}", &["未缴", "未缴"], "skipped 3: the row is hidden"),
        ("hidden-sheet.xlsx", "text", "{称呼}", &["先生", "女士"], ""),
        ("computed-amount.xlsx", "money", "{金额}", &["五角六分", "九十一元五角八分"], ""),
        ("cell-formats.xlsx", "text", "{值}",
            &["百分之三点八五", "零二一七", "三百三十三点三三", "二零二七年一月"], ""),
    ];
    for &(name, kind, content, spoken, reported) in cases {
        let name = format!("list-{name}");
        let path =
            create_with_contents(&world, vec![json!({ "type": kind, "content": content })]).await;
        let preview = post(&world, &format!("{path}/preview"), &name).await.body;
        let expected = Vec::from_iter(spoken.iter().map(|text| json!([text])));
        assert_eq!(field_values(&preview["rows"], "texts"), expected, "{name}");
        let found = report(&preview);
        assert!(
            found.contains(reported) && found.is_empty() == reported.is_empty(),
            "{name}: {found}"
        );

        let upload = post(&world, &path, &name).await.body;
        let batch = post(&world, "/api/v1/batch-numbers/preview", &name).await.body;
        assert_eq!(
            (&upload["total"], &upload["rejected"]),
            (&preview["numbers"], &preview["rejected"])
        );
        for field in ["warnings", "skipped", "hiddenRows"] {
            assert_eq!([&upload[field], &batch[field]], [&preview[field]; 2], "{name}: {field}");
        }
    }
}

#[tokio::test]
async fn a_do_not_call_upload_lists_or_reports_every_number() {
    let world = World::open().await;
    let cases = [
        ("dnc-shorthand.txt", 1, "reasons 1: \"01080001021/22\": abbreviated"),
        ("dnc-numbers-in-notes.csv", 1, "not added: \"13802000002\", \"13802000003\""),
        ("dnc-count-column.csv", 2, "reasons 1: header row"),
        ("list-title-with-phone.csv", 1, "reasons 2: a title"),
        ("list-filtered.xlsx", 3, "imported too (1 in this file)"),
    ];
    for (name, numbers, reported) in cases {
        let preview = post(&world, "/api/v1/do-not-call/preview", name).await.body;
        let upload = post(&world, "/api/v1/do-not-call/upload", name).await.body;
        let listed = upload["added"].as_u64().unwrap() + upload["known"].as_u64().unwrap();
        assert!(listed == numbers && report(&upload).contains(reported), "{name}: {upload}");
        assert_eq!(report(&preview), report(&upload), "{name}");
    }
}

/// Builds a workbook from named sheets of comma-separated rows. A row that starts with `~` is
/// hidden, and the cell `=` is a formula without a result.
fn workbook(sheets: &[(&str, &str)]) -> Vec<u8> {
    let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
    let mut part = |name: &str, xml: String| {
        zip.start_file(name, zip::write::SimpleFileOptions::default()).unwrap();
        zip.write_all(xml.as_bytes()).unwrap();
    };
    let link = |id: usize, kind: &str, target: &str| {
        let base = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
        format!(r#"<Relationship Id="r{id}" Type="{base}/{kind}" Target="{target}"/>"#)
    };
    let cell = |text: &str| match text {
        "=" => "<c><f>A1</f></c>".to_owned(),
        _ => format!(r#"<c t="inlineStr"><is><t>{text}</t></is></c>"#),
    };
    let row = |line: &str| {
        let cells: String = line.trim_start_matches('~').split(',').map(cell).collect();
        format!(r#"<row hidden="{}">{cells}</row>"#, line.starts_with('~'))
    };
    let (mut names, mut links) = (String::new(), String::new());
    for (id, (name, text)) in sheets.iter().enumerate() {
        names += &format!(r#"<sheet name="{name}" r:id="r{id}"/>"#);
        links += &link(id, "worksheet", &format!("{id}.xml"));
        let rows: String = text.lines().map(row).collect();
        part(
            &format!("xl/{id}.xml"),
            format!("<worksheet><sheetData>{rows}</sheetData></worksheet>"),
        );
    }
    let root = link(0, "officeDocument", "xl/workbook.xml");
    part("_rels/.rels", format!("<Relationships>{root}</Relationships>"));
    part("xl/_rels/workbook.xml.rels", format!("<Relationships>{links}</Relationships>"));
    part("xl/workbook.xml", format!("<workbook><sheets>{names}</sheets></workbook>"));
    zip.finish().unwrap().into_inner()
}

#[tokio::test]
async fn every_import_treats_sheets_hidden_rows_and_lost_values_alike() {
    let world = World::open().await;
    let (tenant, operator) = (basic(ACCOUNT, TOKEN), format!("Bearer {}", world.operator_token()));
    let campaign = format!("{}/preview", create_campaign(&world, &[]).await);
    let numbers = "姓名,手机号\n甲,13800100001\n~乙,13800100002\n丙,#REF!\n丁,=";
    let agents = "工号,姓名\n7001,甲\n~7002,乙\n7003,#REF!\n7004,=";
    let days = "日期,名称\n2041-01-01,甲\n~2041-05-01,乙\n2041-06-01,#REF!\n2041-07-01,=";
    let areas = "号段,区号\n1380010,010\n~1380011,021\n1380012,#REF!\n1380013,=";
    let (skipped, imported) = ("skipped 3: the row is hidden", "imported too (1 in");
    for (path, authorization, list, hidden) in [
        (campaign.as_str(), &tenant, numbers, skipped),
        ("/api/v1/batch-numbers/preview", &tenant, numbers, skipped),
        ("/api/v1/agent-imports?logins=false", &tenant, agents, skipped),
        ("/api/v1/do-not-call/upload", &tenant, numbers, imported),
        ("/api/v1/national-calendar/import", &operator, days, imported),
        ("/api/v1/mobile-areas/import", &operator, areas, imported),
    ] {
        let upload = async |file: Vec<u8>, language: &str| {
            let headers = [
                ("authorization", authorization.as_bytes()),
                ("accept-language", language.as_bytes()),
            ];
            world.send(Method::POST, path, &headers, file).await
        };
        let file =
            workbook(&[("封面", "每月更新\n联系电话,01080001099"), ("示例", list), ("一月", list)]);
        let found = report(&upload(file.clone(), "en").await.body);
        for part in [hidden, "spreadsheet error", "no stored result", "only the sheet \"一月\""] {
            assert!(found.contains(part), "{path} lacks {part}: {found}");
        }
        let found = report(&upload(file, "zh-CN").await.body);
        assert!(found.contains("已隐藏") && !found.contains("the "), "{path}: {found}");

        let two_lists = upload(workbook(&[("一月", list), ("二月", list)]), "en").await;
        assert!(two_lists.text.contains("both have data"), "{path}: {}", two_lists.text);
        let typed = upload(list.replace(',', "，").into_bytes(), "en").await;
        assert!(
            report(&typed.body).contains("\"#REF!\": the cell holds"),
            "{path}: {}",
            typed.text
        );
    }
}
