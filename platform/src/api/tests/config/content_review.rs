//! The review queue, and the requests that unapproved content fails.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};

use crate::api::tests::ctc;
use crate::api::tests::support::fake_conversations::FakeConversations;
use crate::api::tests::support::world::{
    ACCOUNT, APPID, HttpResponse, OTHER, OTHER_TOKEN, SPEECH_SETTINGS, TOKEN, World, basic,
    notices_path,
};

const QUEUE: &str = "/api/v1/review-queue";
const OWN: &str = "/api/v1/content-reviews";
const BILL: &str = "{name}您好，请缴费{amount}元。";

async fn operator(world: &World, method: Method, path: &str, body: Value) -> HttpResponse {
    world.request(method, path, &format!("Bearer {}", world.operator_token()), body).await
}

async fn put(world: &World, path: &str, body: Value) -> Value {
    let path = format!("/api/v1/{path}");
    let response = world.request(Method::PUT, &path, &basic(ACCOUNT, TOKEN), body).await;
    assert!(response.status.is_success(), "{}", response.text);
    response.body
}

async fn open_unreviewed() -> World {
    let world = World::open_with(SPEECH_SETTINGS).await;
    put(&world, "message-templates/bill", json!({ "name": "bill", "text": BILL })).await;
    world
}

async fn turn_on(world: &World) {
    let path = format!("/api/v1/accounts/{ACCOUNT}");
    let mut document =
        operator(world, Method::GET, &path, Value::Null).await.body["document"].take();
    document["content_review"] = true.into();
    document["limits"]["queue_max_len"] = 100.into();
    let response = operator(world, Method::PUT, &path, document).await;
    assert_eq!(response.status, StatusCode::OK, "{}", response.text);
}

async fn open() -> World {
    let world = open_unreviewed().await;
    turn_on(&world).await;
    world
}

async fn item_path(world: &World, name: &str) -> String {
    let path = format!("{QUEUE}?accountSid={ACCOUNT}");
    let list = operator(world, Method::GET, &path, Value::Null).await.body;
    let item = list["items"].as_array().unwrap().iter().find(|item| item["name"] == name).unwrap();
    format!("{QUEUE}/{ACCOUNT}/{}", item["hash"].as_str().unwrap())
}

async fn decide(world: &World, name: &str, decision: Value) -> HttpResponse {
    operator(world, Method::PATCH, &item_path(world, name).await, decision).await
}

async fn approve(world: &World, name: &str) {
    let response = decide(world, name, json!({ "status": "approved" })).await;
    assert_eq!(response.body["status"], "approved", "{}", response.text);
}

fn item(kind: &str, content: &str) -> Value {
    json!({ "type": kind, "content": content })
}

fn notice(contents: &[Value], name: &str) -> Value {
    let variables = json!({ "name": name, "amount": "1,200.50" });
    json!({ "appid": APPID, "to": "13800100001", "contents": contents, "variables": variables })
}

#[track_caller]
fn assert_says(response: &HttpResponse, parts: &[&str]) {
    assert!(parts.iter().all(|part| response.text.contains(part)), "{parts:?}: {}", response.text);
}

#[tokio::test]
async fn every_request_is_refused_until_its_content_is_approved() {
    let world = open().await;
    FakeConversations::install(&world.app);
    let steps = json!({ "end": { "hang_up": { "say": [item("text", "{name}再见")] } } });
    put(&world, "flows/bye", json!({ "name": "bye", "start": "end", "steps": steps })).await;
    let (batches, campaigns) =
        (format!("/Accounts/{ACCOUNT}/BatchVoiceNotices"), "/api/v1/campaigns");
    let mut requests = Vec::new();
    for (content, field, name) in [
        (item("voice", "prompt1.wav"), "contents[0].content", "prompt1.wav"),
        (item("template", "bill"), "contents[0].content", "bill"),
        (item("text", BILL), "contents[0].content", "bill"),
        (item("digits", "1"), "finishvoice", "prompt3.wav"),
    ] {
        let campaign = json!({ "name": "c", "appid": APPID, "contents": [content] });
        let notice = notice(&[content], "张三");
        for (path, mut body) in [
            (notices_path(), notice.clone()),
            (batches.clone(), notice),
            (campaigns.to_owned(), campaign),
        ] {
            body["finishvoice"] = "prompt3.wav".into();
            requests.push((path, body, field, name));
        }
    }
    for field in
        ["greetVoice", "ringbackVoice", "failVoice", "callerVoice", "calleeVoice", "lastMinVoice"]
    {
        let body = ctc::sample_with(&json!({ field: "prompt1.wav" }));
        requests.push((ctc::path(), body, "errorDetail", "prompt1.wav"));
    }
    let mut call = json!({ "appSid": APPID, "to": "13800100001", "flow": "bye" });
    requests.push(("/api/v1/flow-calls".to_owned(), call.clone(), "flow", "bye"));
    requests.push((
        campaigns.to_owned(),
        json!({ "name": "c", "appid": APPID, "flow": "bye" }),
        "flow",
        "bye",
    ));
    for (path, body, field, name) in &requests {
        assert_says(&ctc::post(&world, path, body).await, &[field, name, "is waiting for review"]);
    }
    assert_eq!(world.queued_calls().await, 0);
    let code = json!({ "appid": APPID, "to": "13800100001", "code": "12ab" });
    let response = ctc::post(&world, &format!("/Accounts/{ACCOUNT}/VoiceCaptchas"), &code).await;
    assert_eq!(response.body["statusCode"], "0", "{}", response.text);

    for name in ["prompt1.wav", "bill", "bye"] {
        approve(&world, name).await;
    }
    for (path, body, ..) in &requests {
        let HttpResponse { status, body, .. } = ctc::post(&world, path, body).await;
        assert!(status.is_success() && body["errorDetail"].is_null(), "{path}: {body}");
    }
    call["variables"] = json!({ "name": "中奖了，请回电" });
    assert_says(
        &ctc::post(&world, "/api/v1/flow-calls", &call).await,
        &["variables", "at most 32"],
    );
}

#[tokio::test]
async fn an_approved_template_carries_nothing_else() {
    let world = open().await;
    approve(&world, "bill").await;
    let bill = item("template", "bill");
    for (contents, name, cause) in [
        (vec![item("text", "中奖了")], "", "not an approved message template"),
        (vec![item("text", "{name}")], "中奖了", "not an approved message template"),
        (vec![bill.clone()], "中奖了，请回电", "at most 32"),
        (vec![bill.clone(), item("text", "回电您好，请缴费1元。")], "中奖", "only once"),
        (vec![item("voice", "{name}.wav")], "prompt1", "waiting for review"),
        (vec![item("digits", &"a".repeat(33))], "", "at most 32"),
    ] {
        assert_says(&world.send_notice(&notice(&contents, name)).await, &["\"-5\"", cause]);
    }
    let campaign = json!({ "name": "c", "appid": APPID, "contents": [bill] });
    let created = ctc::post(&world, "/api/v1/campaigns", &campaign).await.body;
    let path = format!("/api/v1/campaigns/{}", created["progress"]["campaignId"].as_str().unwrap());
    let authorization = basic(ACCOUNT, TOKEN);
    let list = "number,name,amount\n13800100001,张三,1\n13800100002,中奖了！,2\n".into();
    let headers = [("authorization", authorization.as_bytes())];
    world.send(Method::PUT, &format!("{path}/numbers"), &headers, list).await;
    let rejected = world.get(&format!("{path}/rejected.csv")).await;
    assert_says(&rejected, &["13800100002", "at most 32"]);
    assert!(!rejected.text.contains("13800100001"));

    decide(&world, "bill", json!({ "status": "rejected", "reason": "缺少公司名称" })).await;
    let started = ctc::post(&world, &format!("{path}/start"), &Value::Null).await;
    assert_says(&started, &["content_not_approved", "缺少公司名称"]);
}

#[tokio::test]
async fn a_decision_is_bound_to_the_content_and_audited_once() {
    let world = open_unreviewed().await;
    assert_eq!(world.get(OWN).await.body, json!({ "required": false, "pending": 0, "items": [] }));
    approve(&world, "bill").await;
    turn_on(&world).await;
    let listed = async || world.get(&format!("{OWN}?kind=template")).await.body["items"][0].take();
    assert_eq!(listed().await["status"], "approved");
    assert_eq!(listed().await["variables"], json!(["amount", "name"]));
    approve(&world, "bill").await;
    assert_eq!(world.get("/api/v1/audit").await.text.matches("content.approve").count(), 1);

    let heard = item_path(&world, "bill").await;
    put(&world, "message-templates/bill", json!({ "name": "bill", "text": "中奖了" })).await;
    let late = operator(&world, Method::PATCH, &heard, json!({ "status": "approved" })).await;
    assert_eq!(late.status, StatusCode::NOT_FOUND);
    assert_eq!(listed().await["status"], "pending");
    for reason in [json!(null), json!(" "), json!("长".repeat(201))] {
        let response =
            decide(&world, "bill", json!({ "status": "rejected", "reason": reason })).await;
        assert_eq!(response.body["field"], "reason", "{}", response.text);
    }
    decide(&world, "bill", json!({ "status": "rejected", "reason": "营销" })).await;
    assert_eq!(listed().await["reason"], "营销");
}

#[tokio::test]
async fn the_queue_pages_through_every_kind_and_plays_each() {
    let world = open().await;
    let steps = json!({ "a": { "voicemail": { "say": [item("text", "请留言")] } } });
    put(&world, "flows/f", json!({ "name": "f", "start": "a", "steps": steps })).await;
    let queue = json!({ "name": "q", "welcome": [item("text", "欢迎")], "agent_hears": [item("text", "来电")] });
    put(&world, "queues/q", queue).await;
    put(&world, "pronunciations/SQL", json!({ "text": "SQL", "say_as": "sequel" })).await;
    let (mut kinds, mut query) = (Vec::new(), Some(String::new()));
    while let Some(cursor) = query {
        let path = format!("{QUEUE}?status=pending&limit=3{cursor}");
        let page = operator(&world, Method::GET, &path, Value::Null).await.body;
        assert_eq!(page["pending"], 8);
        for item in page["items"].as_array().unwrap() {
            let path = format!("{QUEUE}/{ACCOUNT}/{}/audio.wav", item["hash"].as_str().unwrap());
            assert_says(&operator(&world, Method::GET, &path, Value::Null).await, &["RIFF"]);
            kinds.push(item["kind"].as_str().unwrap().to_owned());
        }
        query = page["nextCursor"].as_str().map(|cursor| format!("&cursor={cursor}"));
    }
    assert_eq!(kinds.join(" "), "audio audio audio flow pronunciation queue queue template");
    let other = world.request(Method::GET, OWN, &basic(OTHER, OTHER_TOKEN), Value::Null).await;
    assert_eq!(other.body["items"], json!([]));
}

#[tokio::test]
async fn a_sub_account_is_reviewed_and_its_parent_cannot_approve() {
    let world = open().await;
    approve(&world, "bill").await;
    let created = put(&world, "sub-accounts/part", json!({ "sid": "part" })).await;
    let part = basic("part", created["minted"][0]["secret"].as_str().unwrap());
    let template = json!({ "name": "bill", "text": BILL });
    world.request(Method::PUT, "/api/v1/message-templates/bill", &part, template).await;
    let path = item_path(&world, "bill").await.replace(ACCOUNT, "part");
    for tenant in [&part, &basic(ACCOUNT, TOKEN)] {
        let response =
            world.request(Method::PATCH, &path, tenant, json!({ "status": "approved" })).await;
        assert!(response.status.is_client_error(), "{}", response.text);
    }
    let list = world.request(Method::GET, OWN, &part, Value::Null).await.body;
    assert_eq!((&list["required"], &list["pending"]), (&json!(true), &json!(1)));
}

#[tokio::test]
async fn a_two_way_stream_is_refused() {
    let world = open().await;
    FakeConversations::install(&world.app);
    let sid = ctc::start_click_to_call(&world, &json!({})).await;
    let (path, body) =
        (format!("/api/v1/conversations/{sid}/streams"), json!({ "url": "wss://bot.invalid/" }));
    assert_says(&ctc::post(&world, &path, &body).await, &["content_not_approved", "listenOnly"]);
}
