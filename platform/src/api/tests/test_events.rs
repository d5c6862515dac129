//! Test events, and warnings about URLs that callbacks may not reach.

use std::time::Duration;

use poem::http::{Method, StatusCode};
use serde_json::json;
use yunling_testkit::customer::{CustomerServer, OK, ResponseMode};
use yunling_workers::signature;

use super::support::world::{ACCOUNT, APPID, HttpResponse, TOKEN, World, basic};

const ALLOW_LOOPBACK: &str = "callbacks: { allow: [127.0.0.0/8] }\n";

/// Sets the sample application's `notice_url`.
pub(super) async fn save_url(world: &World, url: &str, query: &str) -> HttpResponse {
    let path = format!("/api/v1/applications/{APPID}");
    let mut document = world.get(&path).await.body["document"].take();
    document["notice_url"] = json!(url);
    let response = world
        .request(Method::PUT, &format!("{path}{query}"), &basic(ACCOUNT, TOKEN), document)
        .await;
    assert_eq!(response.status, StatusCode::OK, "{}", response.text);
    response
}

async fn send(world: &World, target: &str) -> HttpResponse {
    let path = format!("/api/v1/applications/{APPID}/test-event");
    world.request(Method::POST, &path, &basic(ACCOUNT, TOKEN), json!({ "target": target })).await
}

#[tokio::test]
async fn a_test_event_is_signed_and_shows_the_response() {
    let (world, receiver) =
        (World::open_with(ALLOW_LOOPBACK).await, CustomerServer::start_with(OK).await);
    assert_eq!(save_url(&world, &receiver.url("/ok"), "").await.body.get("warnings"), None);
    let response = send(&world, "notice_url").await.body;
    assert_eq!(
        [&response["outcome"], &response["attempt"]["answerHead"]],
        ["delivered", "thanks"],
        "{response}"
    );
    let callback = receiver.callbacks().remove(0);
    let body = String::from_utf8(callback.body.clone()).unwrap();
    let header = |name: &str| callback.headers[name].as_str();
    assert_eq!([&response["id"], &response["body"]], [header("webhook-id"), body.as_str()]);
    signature::verify(
        &"whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3".parse().unwrap(),
        header("webhook-id"),
        header("webhook-timestamp"),
        header("webhook-signature"),
        body.as_bytes(),
        world.app.clock().now(),
    )
    .unwrap();

    receiver.respond_with(ResponseMode::Reply(404, "", "no route"));
    save_url(&world, &receiver.url("/wrong"), "").await;
    let response = send(&world, "notice_url").await.body;
    assert_eq!(
        (&response["outcome"], &response["attempt"]["status"]),
        (&json!("rejected"), &json!(404))
    );
    assert_eq!(world.get("/api/v1/callback-deliveries").await.body["deliveries"], json!([]));
    assert!(world.get("/api/v1/audit").await.text.contains("delivery.test"));
    for target in ["cdr_url", "elsewhere"] {
        let response = send(&world, target).await;
        assert_eq!(
            (response.status, &response.body["field"]),
            (StatusCode::BAD_REQUEST, &json!("target"))
        );
    }
}

#[tokio::test]
async fn an_account_sends_one_test_event_at_a_time() {
    let (world, receiver) =
        (World::open_with(ALLOW_LOOPBACK).await, CustomerServer::start_with(OK).await);
    receiver.respond_with(ResponseMode::Held);
    save_url(&world, &receiver.url("/slow"), "").await;
    let send_second = async {
        receiver.wait_for_count(1, Duration::from_secs(60)).await;
        let second = send(&world, "notice_url").await;
        receiver.release();
        second
    };
    let (first, second) = tokio::join!(send(&world, "notice_url"), send_second);
    assert_eq!(
        [&first.body["outcome"], &second.body["code"]],
        ["delivered", "too_many_test_events"]
    );
}

#[tokio::test]
async fn a_blocked_url_is_saved_with_a_warning_and_gets_no_test_event() {
    let (world, receiver) = (World::open().await, CustomerServer::start_with(OK).await);
    for url in [receiver.url("/ok"), receiver.url("/ok").replace("127.0.0.1", "localhost")] {
        for query in ["?plan=true", ""] {
            let response = save_url(&world, &url, query).await;
            let warning = response.body["warnings"][0].as_str().unwrap_or_default();
            assert!(
                warning.starts_with("notice_url: callbacks will be blocked"),
                "{}",
                response.text
            );
        }
        assert_eq!(send(&world, "notice_url").await.body["outcome"], "blocked", "{url}");
    }
    assert_eq!(receiver.count(), 0);

    let campaign = json!({
        "name": "spring", "appid": APPID, "finishedUrl": receiver.url("/ok"),
        "contents": [{ "type": "voice", "content": "prompt1.wav" }],
    });
    let authorization = basic(ACCOUNT, TOKEN);
    let headers = [("authorization", authorization.as_bytes()), ("accept-language", &b"zh-CN"[..])];
    let response =
        world.send(Method::POST, "/api/v1/campaigns", &headers, campaign.to_string().into()).await;
    let warning = response.body["warnings"][0].as_str().unwrap_or_default();
    assert!(warning.starts_with("finishedUrl：127.0.0.1 不是公网地址"), "{}", response.text);
}
