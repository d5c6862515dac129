//! Charges in call records, monthly statements, and the operator's revenue.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::cdrs::exports::{ExportLimits, write_due};
use yunling_app::conversations::finish::{ConversationDetails, LegRecord};
use yunling_app::provisioning::apply::PlanOptions;
use yunling_app::testing::shared_fakes;
use yunling_app::{cdrs, conversations};
use yunling_domain::billing::{Direction, Reservation};
use yunling_domain::conversation::{ByeType, EndedBy, Ending, Party, Summary};
use yunling_domain::time::parse_instant;
use yunling_domain::{AccountId, CallId, Fault, Number};
use yunling_store::attempts::{self, Attempt};

use crate::api::tests::ctc;
use crate::api::tests::support::world::{ACCOUNT, APPID, HttpResponse, TOKEN, World, basic};

const STATEMENT: &str = "/api/v1/billing/statement";
const WORKBOOK: &str = "/api/v1/billing/statement.xlsx?language=en&month=2040-01";
const REVENUE: &str = "/api/v1/system/revenue";
const BRANCH_TOKEN: &str = "dddddddddddddddddddddddddddddddd";
/// A 15 s leg is charged 0.13. It costs 0.047113 to 138…, and has no cost rate to 139….
const BILLED: &str = r#"
tariffs:
  - { name: retail, rates: [{ prefix: "*", price: "0.12", connection_fee: "0.01" }] }
  - { name: wholesale, rates: [{ prefix: "138", price: "0.047113" }] }
trunks:
  - { name: carrier-a, uri: "sip:127.0.0.1:5070;transport=udp", cost_tariff: wholesale }
accounts:
  - sid: abcdefghijklmnopqrstuvwxyz012345
    token: "0123456789abcdef0123456789abcdef"
    billing: { tariff: retail }
    cdr_keep_days: 5
  - sid: branch
    name: "=Branch"
    parent: abcdefghijklmnopqrstuvwxyz012345
    token: "dddddddddddddddddddddddddddddddd"
    caller_ids: [{ number: "01080001002", trunks: [carrier-a] }]
    applications: [{ sid: "44" }]
"#;

async fn apply(world: &World, text: &str) {
    let file = world.folder.path().join("tenants.yaml");
    shared_fakes::apply_text(&world.app, &file, text, PlanOptions::default()).await;
}

/// Opens a billed world with 100 yuan, late on the last day of January 2040.
async fn open() -> World {
    let (world, _) = ctc::open().await;
    apply(&world, BILLED).await;
    set_time(&world, "2040-01-31T23:50:00+08:00");
    world.top_up(ACCOUNT, "100", "bank-1").await;
    world
}

fn set_time(world: &World, time: &str) {
    world.clock.shift_ms(parse_instant(time).unwrap().ms_since(world.app.clock().now()));
}

fn answered_leg(world: &World, attempt: &Attempt, party: Party) -> LegRecord {
    let (row, config, now) = (&attempt.queued, world.app.config(), world.app.clock().now());
    let reservation = config.account(&row.account).unwrap().billing.as_ref().map(|billing| {
        let called = Number::parse_dialable(&row.to_number).unwrap();
        let rate = billing.tariff.find(Direction::Outbound, &called, now).unwrap();
        Reservation::opening(billing.payer.clone(), rate)
    });
    LegRecord {
        answered_at: Some(now),
        ended_at: now.plus_ms(15_000),
        trunk: Some("carrier-a".into()),
        reservation,
        ..LegRecord::undialled(row, party, now, Fault::None)
    }
}

/// Sends a notice and ends its call, twice, as a retry would. Returns the call's ID.
async fn call(world: &World, account: &str, to: &str, is_answered: bool) -> String {
    let (appid, token) = if account == ACCOUNT { (APPID, TOKEN) } else { ("44", BRANCH_TOKEN) };
    let body =
        json!({ "appid": appid, "to": to, "contents": [{ "type": "digits", "content": "1" }] });
    let path = format!("/Accounts/{account}/VoiceNotices");
    let sent = world.request(Method::POST, &path, &basic(account, token), body).await;
    assert_eq!(sent.body["statusCode"], "0", "{}", sent.text);
    let (account, id) =
        (AccountId::new(account), CallId::new(sent.body["callid"].as_str().unwrap()));
    let attempt =
        attempts::for_call(world.app.store().reader(), &account, &id).await.unwrap().unwrap();
    let mut leg = answered_leg(world, &attempt, Party::FIRST);
    leg.answered_at = leg.answered_at.filter(|_| is_answered);
    let details = ConversationDetails::new(attempt, Summary::Notice { input_key: None }, vec![leg]);
    for is_first in [true, false] {
        assert_eq!(conversations::finish(&world.app, &details, &[]).await.unwrap(), is_first);
    }
    id.to_string()
}

/// Ends a click-to-call to the masked number 13800100002. Returns the conversation's ID.
async fn masked_click_to_call(world: &World) -> String {
    let sid = ctc::start_click_to_call(world, &json!({ "maskedCallee": true })).await;
    let start = ctc::stored_click_to_call(world, &sid).await;
    let attempt = world.attempt(start.caller_call.as_str()).await;
    let callee = LegRecord {
        call: CallId::new("CA-callee"),
        number: "+8613800100002".to_owned(),
        ..answered_leg(world, &attempt, Party::CALLEE)
    };
    let legs = vec![answered_leg(world, &attempt, Party::CALLER), callee];
    let ending = Ending { bye_type: ByeType::CalleeHungUp, by: EndedBy::Callee };
    let summary = Summary::MultiLeg { ending, hangup_reason: "hung_up" };
    let details = ConversationDetails::new(attempt, summary, legs);
    conversations::finish(&world.app, &details, &[]).await.unwrap();
    sid
}

async fn get_as(world: &World, authorization: &str, path: &str) -> HttpResponse {
    world.request(Method::GET, path, authorization, Value::Null).await
}

async fn revenue(world: &World, rest: &str) -> HttpResponse {
    get_as(world, &format!("Bearer {}", world.operator_token()), &format!("{REVENUE}{rest}")).await
}

async fn export(world: &World, format: &str) -> String {
    let created = ctc::post(world, "/api/v1/cdr-exports", &json!({ "format": format })).await;
    write_due(&world.app, &ExportLimits::default()).await.unwrap();
    format!("/api/v1/cdr-exports/{}/file", created.body["id"].as_str().unwrap())
}

fn amounts(statement: &Value) -> [&str; 6] {
    ["openingBalance", "topUps", "adjustments", "charges", "paidByParent", "closingBalance"]
        .map(|name| statement[name].as_str().unwrap_or("absent"))
}

#[tokio::test]
async fn every_view_of_a_call_has_its_charge_and_none_its_cost() {
    let world = open().await;
    let sid = masked_click_to_call(&world).await;
    assert_eq!(revenue(&world, "").await.body["total"]["cost"], "0.094226");
    let timeline = format!("/api/v1/conversations/{sid}/timeline");
    let events = world.get(&timeline).await.body;
    assert_eq!(events["conversation"]["totalCharge"], "0.26");
    let charge = json!({
        "amount": "0.13", "billedS": 60, "price": "0.12", "connectionFee": "0.01",
        "firstBlockS": 60, "incrementS": 60,
    });
    assert_eq!(events["legs"][1]["charge"], charge);
    for (path, expected) in [
        ("/api/v1/calls".to_owned(), r#""amount":"0.13""#),
        ("/api/v1/calls/CA-callee".to_owned(), r#""billedS":60"#),
        ("/api/v1/cdrs?summary=true".to_owned(), r#""totalCharge":"0.26""#),
        (format!("/api/v1/cdrs/{sid}"), r#""ratePrice":"0.12""#),
        (timeline, r#""amount":"0.13""#),
        (format!("/api/v1/callback-deliveries/msg_{sid}"), "billedDuration"),
        (format!("{}/{sid}", ctc::path()), "conversationSid"),
        (export(&world, "csv").await, ",0.13,60,0.12,0.01,60,60\r\n"),
        (export(&world, "jsonl").await, r#""charge":"0.13""#),
        (export(&world, "xlsx").await, "<v>0.13</v>"),
        ("/api/v1/billing/ledger".to_owned(), "-0.13"),
        (STATEMENT.to_owned(), r#""charges":"0.26""#),
        (WORKBOOK.to_owned(), "<v>99.74</v>"),
    ] {
        let got = world.get(&path).await;
        let text = if got.text.starts_with("PK") { got.workbook_xml() } else { got.text };
        assert!(text.contains(expected), "{path}: {text}");
        for secret in ["0.047113", "0.094226", ":47113", "\"cost", "wholesale"] {
            assert!(!text.contains(secret), "{path} reveals {secret}");
        }
    }
    for path in [REVENUE, &format!("{REVENUE}.xlsx")] {
        assert_eq!(world.get(path).await.status, StatusCode::FORBIDDEN);
    }
}

#[tokio::test]
async fn an_unbilled_account_sees_no_charge_but_its_calls_have_a_cost() {
    let world = World::open().await;
    apply(&world, &BILLED.replace("billing: { tariff: retail }", "")).await;
    set_time(&world, "2040-01-15T12:00:00+08:00");
    call(&world, ACCOUNT, "13800100001", true).await;
    for path in ["/api/v1/calls", "/api/v1/cdrs", &export(&world, "csv").await] {
        let text = world.get(path).await.text.to_lowercase();
        assert!(text.contains("13800100001") && !text.contains("charge"), "{text}");
    }
    let statement = world.get(STATEMENT).await.body;
    assert_eq!(amounts(&statement), ["absent", "0.00", "0.00", "0.00", "0.00", "absent"]);
    assert_eq!(revenue(&world, "").await.body["total"]["margin"], "-0.047113");
}

#[tokio::test]
async fn statements_follow_the_accounts_months_and_outlast_the_records() {
    let world = open().await;
    let first = call(&world, ACCOUNT, "13800100001", true).await;
    let unanswered = call(&world, ACCOUNT, "13800100003", false).await;
    assert_eq!(world.get(&format!("/api/v1/cdrs/{unanswered}")).await.body["totalCharge"], "0.00");
    set_time(&world, "2040-02-01T00:00:01+08:00");
    let second = call(&world, ACCOUNT, "13800100004", true).await;
    let correction = json!({ "amount": "-2.5", "reference": "fix", "note": "Number rental" });
    world.post_entry(ACCOUNT, "adjustments", correction).await;
    let february = world.get(STATEMENT).await.body;
    let day = json!({
        "date": "2040-02-01", "legs": 1, "charges": "0.13", "topUps": "0.00", "adjustments": "-2.50",
    });
    assert_eq!((&february["days"][0], february["days"].as_array().unwrap().len()), (&day, 29));

    set_time(&world, "2040-03-10T12:00:00+08:00");
    assert_eq!(cdrs::expire(&world.app).await.unwrap(), 3);
    for (month, expected) in [
        ("2039-12", ["0.00"; 6]),
        ("2040-01", ["0.00", "100.00", "0.00", "0.13", "0.00", "99.87"]),
        ("2040-02", ["99.87", "0.00", "-2.50", "0.13", "0.00", "97.24"]),
        ("", ["97.24", "0.00", "0.00", "0.00", "0.00", "97.24"]),
    ] {
        let statement = world.get(&format!("{STATEMENT}?month={month}")).await.body;
        assert_eq!(amounts(&statement), expected, "{month}");
    }
    let xml = world.get(WORKBOOK).await.workbook_xml();
    assert!([first.as_str(), "has expired", "bank-1"].iter().all(|text| xml.contains(text)));
    assert!(![second.as_str(), "13800100001", "Provisional"].iter().any(|text| xml.contains(text)));
    assert_eq!(revenue(&world, "?firstDay=2040-01-01").await.body["total"]["revenue"], "0.26");
}

#[tokio::test]
async fn a_sub_account_sees_only_its_own_charges_from_either_balance() {
    let (world, branch) = (open().await, basic("branch", BRANCH_TOKEN));
    let parents = call(&world, ACCOUNT, "13800100001", true).await;
    let shared = call(&world, "branch", "13800100005", true).await;
    let statement = get_as(&world, &branch, STATEMENT).await.body;
    assert_eq!(amounts(&statement), ["absent", "0.00", "0.00", "0.13", "0.13", "absent"]);
    let xml = get_as(&world, &branch, WORKBOOK).await.workbook_xml();
    assert!(xml.contains(&shared));
    assert!(![parents.as_str(), "bank-1", "balance"].iter().any(|text| xml.contains(text)));

    apply(&world, &format!("{BILLED}    billing: {{ tariff: retail }}\n")).await;
    world.top_up("branch", "5", "bank-2").await;
    let own = call(&world, "branch", "13800100006", true).await;
    let statement = get_as(&world, &branch, STATEMENT).await.body;
    assert_eq!(amounts(&statement), ["0.00", "5.00", "0.00", "0.26", "0.13", "4.87"]);
    let xml = get_as(&world, &branch, WORKBOOK).await.workbook_xml();
    assert!(xml.contains(&shared) && xml.contains(&own) && !xml.contains("bank-1"));
    let row = json!({ "account": "branch", "name": "=Branch", "legs": 1, "charges": "0.13" });
    assert_eq!(world.get(STATEMENT).await.body["accounts"][1], row);
}

#[tokio::test]
async fn a_workbook_shows_only_the_numbers_that_its_reader_may_see() {
    let world = open().await;
    masked_click_to_call(&world).await;
    call(&world, "branch", "13800100005", true).await;
    let scopes = ["billing:read", "calls:read", "numbers:read", "accounts:manage"];
    let numbers = ["13800100001", "13800100002", "13800100005"];
    for count in 0..scopes.len() {
        let (_, key) = world.create_key(&scopes[..=count]).await;
        let xml = get_as(&world, &format!("Bearer {key}"), WORKBOOK).await.workbook_xml();
        let shown: Vec<_> = numbers.into_iter().filter(|number| xml.contains(number)).collect();
        assert_eq!(shown, numbers[..count]);
        assert_eq!(xml.contains("138****0002"), count == 1);
        assert!(xml.contains("<v>0.39</v>"));
    }
}

#[tokio::test]
async fn revenue_marks_missing_costs_and_is_unchanged_by_roll_ups() {
    let world = open().await;
    call(&world, ACCOUNT, "13900100001", true).await;
    cdrs::roll_up_counts(&world.app).await.unwrap();
    call(&world, ACCOUNT, "13800100002", true).await;
    call(&world, ACCOUNT, "13800100003", false).await;
    call(&world, "branch", "13800100004", true).await;
    set_time(&world, "2040-02-01T00:00:01+08:00");
    call(&world, ACCOUNT, "13800100005", true).await;
    let report = revenue(&world, "?lastDay=2040-01-31").await.body;
    let mut total = report["total"].clone();
    assert!((total["marginRate"].take().as_f64().unwrap() - 0.6376).abs() < 0.0001);
    let expected = json!({
        "legs": 3, "talkS": 45, "revenue": "0.39", "cost": "0.094226", "margin": "0.295774",
        "marginRate": null, "uncostedLegs": 1, "uncostedRevenue": "0.13",
    });
    assert_eq!(total, expected);
    assert_eq!(report["trunks"][0]["totals"], report["total"]);
    let branch = &report["accounts"][1];
    assert_eq!([&branch["parent"], &branch["totals"]["margin"]], [ACCOUNT, "0.082887"]);
    cdrs::roll_up_counts(&world.app).await.unwrap();
    assert_eq!(revenue(&world, "?lastDay=2040-01-31").await.body, report);
    assert!(
        revenue(&world, ".xlsx?lastDay=2040-01-31").await.workbook_xml().contains("成本不完整")
    );
    assert!(!revenue(&world, ".xlsx").await.workbook_xml().contains("成本不完整"));
}

#[tokio::test]
async fn bad_periods_name_their_field() {
    let world = World::open().await;
    for (response, field) in [
        (world.get(&format!("{STATEMENT}?month=2040-13")).await, "month"),
        (world.get(&format!("{WORKBOOK}&part=0")).await, "part"),
        (world.get(&format!("{WORKBOOK}&part=2")).await, "part"),
        (revenue(&world, "?lastDay=2040-02-30").await, "lastDay"),
        (revenue(&world, "?firstDay=2040-01-02&lastDay=2040-01-01").await, "firstDay"),
        (revenue(&world, "?firstDay=2040-01-01&lastDay=2041-01-01").await, "firstDay"),
    ] {
        assert_eq!(response.status, StatusCode::BAD_REQUEST);
        assert!(response.text.contains(&format!(r#""field":"{field}""#)), "{}", response.text);
    }
    let leap_year = revenue(&world, "?firstDay=2040-01-01&lastDay=2040-12-31").await;
    assert_eq!(leap_year.status, StatusCode::OK);
}
