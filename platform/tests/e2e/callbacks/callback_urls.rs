//! Callbacks are recovered after an application's wrong URL is corrected.

#![expect(clippy::unwrap_used, reason = "tests")]

use reqwest::Method;
use serde_json::{Value, json};

use crate::support::TIMEOUT;
use crate::support::clients::{campaign, deliveries};
use crate::support::customer::{CustomerServer, ResponseMode, Verify as _};
use crate::support::tenant::APPID;
use crate::support::world::{World, WorldConfig};

/// A number that the carrier rejects at once.
const NUMBER: &str = "13800000013";

async fn set_notice_url(world: &World, url: &str) {
    let path = format!("/api/v1/applications/{APPID}");
    let mut document = world.api.get(&path).await.body["document"].take();
    document["notice_url"] = json!(url);
    assert_eq!(world.api.send(Method::PUT, &path, Some(&document)).await.status, 200);
}

/// Places a notice, and returns its callback after the first attempt.
async fn notice_after_first_attempt(world: &World, fields: Value) -> Value {
    let request = world.api.notice(NUMBER, &fields).await.request_id;
    deliveries::wait_for(&world.api, &request, "attempt", TIMEOUT, |row| row["tries"] != 0).await
}

async fn wait_until_delivered(world: &World, delivery: &Value) -> Value {
    let body: Value = serde_json::from_str(delivery["body"].as_str().unwrap()).unwrap();
    let request = body["requestid"].as_str().unwrap();
    deliveries::wait_for(&world.api, request, "success", TIMEOUT, |row| row["state"] == "delivered")
        .await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_inherited_url_follows_the_application_and_an_explicit_one_stays() {
    let world = World::start_default().await;
    let (wrong_receiver, right_receiver) = (&world.customer, CustomerServer::start().await);
    wrong_receiver.respond_with(ResponseMode::RetryAfter(503, 600));
    let (resent, pushed) = (
        notice_after_first_attempt(&world, json!({})).await,
        notice_after_first_attempt(&world, json!({})).await,
    );
    let explicit =
        notice_after_first_attempt(&world, json!({ "cdrUrl": wrong_receiver.url("/cdr") })).await;
    wrong_receiver.respond_with(ResponseMode::Status(404));
    let retried = notice_after_first_attempt(&world, json!({})).await;

    set_notice_url(&world, &right_receiver.url("/right")).await;
    wrong_receiver.respond_with(ResponseMode::Status(200));
    deliveries::resend(&world.api, &resent).await;
    deliveries::resend(&world.api, &explicit).await;
    let push = format!("/api/v1/cdrs/{}/push", pushed["conversationId"].as_str().unwrap());
    assert!(world.api.send(Method::POST, &push, None).await.status < 300);
    for delivery in [&resent, &pushed, &retried] {
        assert_eq!(
            wait_until_delivered(&world, delivery).await["url"],
            right_receiver.url("/right")
        );
        let received = right_receiver.callbacks();
        received.iter().find(|callback| callback.id() == delivery["id"]).unwrap().verify().unwrap();
    }
    assert_eq!(wait_until_delivered(&world, &explicit).await["url"], wrong_receiver.url("/cdr"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_alert_the_list_and_bulk_resend_cover_the_same_callbacks() {
    let world = World::start_default().await;
    let alert =
        async || world.api.get("/api/v1/overview").await.body["callbacks"]["failing"].take();
    world.customer.respond_with(ResponseMode::RetryAfter(503, 600));
    let retrying = notice_after_first_attempt(&world, json!({})).await;
    world.customer.respond_with(ResponseMode::Status(200));
    notice_after_first_attempt(&world, json!({ "cdrUrl": world.customer.url("/healthy") })).await;

    let failing = alert().await;
    assert_eq!((&failing[0]["url"], &failing[1]), (&retrying["url"], &Value::Null));
    assert!(failing[0]["lastError"].as_str().unwrap().contains("503"), "{failing}");
    let listed =
        &world.api.get("/api/v1/callback-deliveries?failing=true").await.body["deliveries"];
    assert_eq!((&listed[0]["id"], &listed[1]), (&retrying["id"], &Value::Null));

    set_notice_url(&world, &world.customer.url("/right")).await;
    let range = json!({ "since": "2020-01-01T00:00:00Z" });
    let reply =
        world.api.send(Method::POST, "/api/v1/callback-deliveries/resend", Some(&range)).await;
    assert_eq!(reply.body["resent"], 1);
    assert_eq!(wait_until_delivered(&world, &retrying).await["url"], world.customer.url("/right"));
    assert_eq!(alert().await, json!([]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_draft_campaign_and_its_copy_post_to_the_current_url() {
    let world = World::start(WorldConfig {
        settings: campaign::any_hour_settings(),
        ..WorldConfig::default()
    })
    .await;
    let id = campaign::create(&world.api, &[NUMBER.to_owned()], &json!({})).await;
    let definition =
        world.api.get(&format!("/api/v1/campaigns/{id}")).await.body["definition"].take();
    let copy = campaign::create(&world.api, &["13800000113".to_owned()], &definition).await;
    set_notice_url(&world, &world.customer.url("/right")).await;
    for id in [id, copy] {
        campaign::change(&world.api, &id, "start").await;
        assert_eq!(world.customer.wait_for_result(&id).await.path, "/right");
    }
}
