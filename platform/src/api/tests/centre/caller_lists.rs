//! Blocked and VIP callers over REST.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_domain::records::inbound_outcome::InboundOutcome;
use yunling_domain::{AccountId, Micros};
use yunling_store::compliance::caller_lists;

use super::missed_calls::{add_call, call_out, open_at_noon};
use crate::api::tests::ctc;
use crate::api::tests::support::users::{AGENT, OWNER};
use crate::api::tests::support::world::{ACCOUNT, OTHER, OTHER_TOKEN, TOKEN, World, basic};

const PATH: &str = "/api/v1/listed-callers";

async fn add(world: &World, body: Value) -> Value {
    world.request(Method::POST, PATH, &basic(ACCOUNT, TOKEN), body).await.body
}

async fn upload(world: &World, authorization: &str, query: &str, file: &[u8]) -> Value {
    let (path, headers) =
        (format!("{PATH}/upload?{query}"), [("authorization", authorization.as_bytes())]);
    world.send(Method::POST, &path, &headers, file.to_vec()).await.body
}

/// Each entry's number, remark and expiry, sorted.
fn entries(page: &Value) -> Vec<String> {
    let describe = |entry: &Value| {
        let fields =
            ["number", "remark", "expiresAt"].map(|name| entry[name].as_str().unwrap_or_default());
        fields.join(" ").trim_end().replace(".000000Z", "")
    };
    let mut entries: Vec<_> = page["callers"].as_array().unwrap().iter().map(describe).collect();
    entries.sort();
    entries
}

async fn listed(world: &World, query: &str) -> Vec<String> {
    entries(&world.get(&format!("{PATH}?{query}")).await.body)
}

#[tokio::test]
async fn a_number_is_on_one_list_until_it_expires() {
    let world = World::open().await;
    add(&world, json!({ "list": "vip", "number": "010-8000 1021", "remark": "Gold 100%" })).await;
    add(&world, json!({ "list": "vip", "number": "13800100001" })).await;
    let tomorrow = world.app.clock().now().plus_days(1).rfc3339(chrono_tz::UTC);
    let block = json!({ "list": "blocked", "number": "0086 138 0010 0001", "expiresAt": tomorrow });
    assert_eq!(add(&world, block.clone()).await["previousList"], "vip");
    for query in [
        "list=vip",
        "search=gold",
        "search=%25",
        "search=010-8",
        "search=1021",
        "search=00861080001021",
    ] {
        assert_eq!(listed(&world, query).await, ["01080001021 Gold 100%"], "{query}");
    }
    assert_eq!(listed(&world, "list=blocked").await.len(), 1);

    world.clock.shift_ms(25 * 3_600_000);
    assert_eq!(listed(&world, "list=blocked").await.len(), 0);
    assert_eq!(add(&world, block).await["field"], "expiresAt");
    yunling_app::cdrs::expire(&world.app).await.unwrap();
    let stored =
        caller_lists::count(world.app.store().reader(), &AccountId::new(ACCOUNT), Micros(0)).await;
    assert_eq!(stored.unwrap(), 1);
}

#[tokio::test]
async fn a_client_that_sees_masked_numbers_lists_by_call_and_learns_no_number() {
    let world = World::open().await;
    let call = ctc::start_click_to_call(&world, &json!({})).await;
    let key = basic(ACCOUNT, &world.create_key(&["calls:dial", "calls:read"]).await.1);
    let send = async |method, rest: &str, body| {
        world.request(method, &format!("{PATH}{rest}"), &key, body).await
    };
    let body = json!({ "list": "blocked", "conversationId": call, "remark": "13800100002" });
    let foreign = world.request(Method::POST, PATH, &basic(OTHER, OTHER_TOKEN), body.clone()).await;
    assert_eq!(foreign.status, StatusCode::NOT_FOUND);
    let added = send(Method::POST, "", body.clone()).await.body;
    assert_eq!(send(Method::POST, "", body).await.body["caller"], added["caller"]);
    assert_eq!(listed(&world, "").await, ["13800100002 13800100002"]);
    let page = send(Method::GET, &format!("?conversationId={call}"), Value::Null).await;
    assert_eq!(entries(&page.body), ["138****0002 138****0002"]);
    assert!(!send(Method::GET, ".xlsx", Value::Null).await.workbook_xml().contains("13800100002"));
    for (method, rest, body) in [
        (Method::GET, "?search=1380", Value::Null),
        (Method::POST, "", json!({ "list": "vip", "number": "13800100002" })),
        (Method::POST, "/preview?list=vip", json!(13_800_100_002_u64)),
        (Method::DELETE, "/13800100002", Value::Null),
    ] {
        assert_eq!(send(method, rest, body).await.status, StatusCode::FORBIDDEN, "{rest}");
    }
    send(Method::DELETE, &format!("/{}", added["caller"]["id"].as_str().unwrap()), Value::Null)
        .await;
    assert_eq!(listed(&world, "").await.len(), 0);
    let audit = world.get("/api/v1/audit").await.text;
    let counts = ["blocked_caller.add", "blocked_caller.remove", "13800100002"]
        .map(|text| audit.matches(text).count());
    assert_eq!(counts, [1, 1, 0]);
}

#[tokio::test]
async fn an_untidy_file_is_imported_and_its_export_can_be_imported_again() {
    let (world, owner) = (World::open().await, basic(ACCOUNT, TOKEN));
    add(&world, json!({ "list": "vip", "number": "13800100003" })).await;
    let file = "十二月名单\n序号;来电号码;有效期至;原因\n1;+86 138-0010-0001;2099/1/31;=骚扰\n\
        2;(010)80001021;永久;推销\n3;13800100003;;\n4;13800100004;下周;\n5;13800100005;2020-01-01;\n\
        6;13800100006;;辱骂\n7;013800100001;2099/2/1;\n";
    let report =
        upload(&world, &owner, "list=blocked&expiresAt=2098-01-01T00:00:00Z", file.as_bytes())
            .await;
    let lines: Vec<_> =
        report["reasons"].as_array().unwrap().iter().map(|row| row["line"].clone()).collect();
    assert_eq!(lines, [1, 5, 6, 7, 9], "{report}");
    let expected = [
        "01080001021 推销",
        "13800100001 =骚扰 2099-01-31T15:59:59",
        "13800100006 辱骂 2098-01-01T00:00:00",
    ];
    assert_eq!(listed(&world, "list=blocked").await, expected);
    assert_eq!(upload(&world, &owner, "list=blocked", b"13800100001").await["known"], 1);
    assert_eq!(listed(&world, "list=blocked").await, expected);

    let workbook =
        world.get_bytes(&format!("{PATH}.xlsx"), &[("authorization", owner.as_bytes())]).await.1;
    for number in ["01080001021", "13800100001", "13800100006"] {
        world.request(Method::DELETE, &format!("{PATH}/{number}"), &owner, Value::Null).await;
    }
    assert_eq!(upload(&world, &owner, "list=blocked", &workbook).await["added"], 3);
    assert_eq!(listed(&world, "list=blocked").await, expected);
}

#[tokio::test]
async fn a_blocked_call_is_not_missed_and_lowers_no_rate() {
    let world = open_at_noon().await;
    add_call(&world, "CV1", "+8613800100001", InboundOutcome::Answered, 9).await;
    add_call(&world, "CV2", "+8613800100002", InboundOutcome::Blocked, 8).await;
    let total = &world.get("/api/v1/reports/inbound").await.body["total"];
    let stats =
        json!([total["calls"], total["missed"], total["answerRate"], total["outcomes"]["blocked"]]);
    assert_eq!(stats, json!([1, 0, 1.0, 1]));
    assert_eq!(world.get("/api/v1/missed-calls").await.body["missedCalls"], json!([]));
    assert_eq!(world.get("/api/v1/overview").await.body["inbound"]["today"]["calls"], 1);
}

#[tokio::test]
async fn the_simulator_uses_the_real_list_unless_it_is_given_one() {
    let world = World::open().await;
    add(&world, json!({ "list": "vip", "number": "01080001021" })).await;
    for (case, caller, list, step) in [
        ("vip", "80001021", None, Some("listed")),
        ("vip", "80001022", None, Some("other")),
        ("blocked", "80001021", Some("blocked"), Some("listed")),
        ("VIP", "80001021", None, None),
    ] {
        let choose =
            json!({ "by": "caller_list", "cases": { case: "listed" }, "otherwise": "other" });
        let steps = json!({ "check": { "choose": choose }, "listed": { "hang_up": {} }, "other": { "hang_up": {} } });
        let document = json!({ "name": "main", "start": "check", "steps": steps });
        let body = json!({ "document": document, "caller": caller, "called": "01080002000", "callerList": list });
        let call = world
            .request(Method::POST, "/api/v1/flow-simulations", &basic(ACCOUNT, TOKEN), body)
            .await;
        assert_eq!(call.body["step"].as_str(), step, "{}", call.text);
    }
}

#[tokio::test]
async fn an_agent_blocks_for_a_day_and_only_a_supervisor_decides_on_vips() {
    let (world, owner) = (World::with_users_and_settings("").await, basic(ACCOUNT, TOKEN));
    let set_user = async |user: &str| {
        let agent = json!({ "number": "2001", "pstn_number": "13800100001", "user": user });
        world.request(Method::DELETE, "/api/v1/agents/2001", &owner, Value::Null).await;
        let saved = world.request(Method::PUT, "/api/v1/agents/2001", &owner, agent).await;
        assert!(saved.status.is_success(), "{}", saved.text);
    };
    let foreign_call = call_out(&world).await;
    set_user(AGENT).await;
    crate::calls::ContactCentres::without_calls(&world.app);
    let call = call_out(&world).await;
    let act = async |list: &str, call: &str| {
        let body = json!({ "action": "listCaller", "list": list, "conversationSid": call });
        let reply =
            world.request(Method::POST, "/api/v1/agent-states/2001/actions", &owner, body).await;
        let entry = &world.get(PATH).await.body["callers"][0];
        json!([reply.status.as_u16(), entry["list"], entry["expiresAt"].is_string()])
    };
    assert_eq!(act("blocked", &foreign_call).await, json!([409, null, false]));
    assert_eq!(act("vip", &call).await, json!([403, null, false]));
    assert_eq!(act("blocked", &call).await, json!([200, "blocked", true]));
    for (list, status) in [("blocked", 200), ("vip", 403)] {
        add(&world, json!({ "list": list, "conversationId": call })).await;
        assert_eq!(act("blocked", &call).await, json!([status, list, false]));
    }
    set_user(OWNER).await;
    assert_eq!(act("blocked", &call).await, json!([200, "blocked", false]));
    assert_eq!(act("vip", &call).await, json!([200, "vip", false]));
}
