//! Click-to-dial links.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};

use super::{envelope, finish_click_to_call, open, path, post};
use crate::api::tests::support::world::{ACCOUNT, APPID, HttpResponse, TOKEN, World, basic};

async fn create(world: &World, key: &str, changes: Value) -> HttpResponse {
    let mut body = json!({ "caller": "138 0010 0001", "callee": "+8613800100002", "ttlS": 60 });
    body.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    let path = format!("/api/v1/applications/{APPID}/dial-links");
    world.request(Method::POST, &path, &basic(ACCOUNT, key), body).await
}

async fn link_token(world: &World, key: &str) -> String {
    let created = create(world, key, json!({ "userData": "<b>订单</b>" })).await;
    assert_eq!(created.status, StatusCode::CREATED, "{}", created.text);
    created.body["url"].as_str().unwrap().split_once("/dial-link?token=").unwrap().1.to_owned()
}

async fn page(world: &World, token: &str) -> HttpResponse {
    // Chat programs append parameters.
    world.send(Method::GET, &format!("/dial-link?token={token}&from=chat"), &[], Vec::new()).await
}

/// Dials as the page does, but asks for another number.
async fn press(world: &World, token: &str) -> HttpResponse {
    let body = json!({ "action": "click2call", "callee": "13900000009", "userData": "other" });
    let bearer = format!("Bearer {token}");
    let headers = [("authorization", bearer.as_bytes()), ("origin", b"http://127.0.0.1:8080")];
    world.send(Method::POST, &path(), &headers, body.to_string().into_bytes()).await
}

fn sid(response: &HttpResponse) -> String {
    assert_eq!(envelope(response)[0], "00000", "{}", response.text);
    response.body["conversationSid"].as_str().unwrap().to_owned()
}

#[tokio::test]
async fn link_places_only_its_own_call_and_one_at_a_time() {
    let (world, _conversations) = open().await;
    let token = link_token(&world, TOKEN).await;
    let opened = page(&world, &token).await;
    assert!(opened.text.contains("<h1>13800100002</h1>"), "{}", opened.text);
    assert_eq!(world.get(&path()).await.body["conversations"], json!([]), "opening dials nothing");

    for calls in 1..=3 {
        let (first, second) = tokio::join!(press(&world, &token), press(&world, &token));
        assert_eq!(sid(&first), sid(&second));
        assert_eq!(sid(&first), sid(&press(&world, &token).await));
        let placed = world.get(&path()).await.body["conversations"].take();
        assert_eq!(placed.as_array().unwrap().len(), calls);
        assert_eq!([&placed[0]["callee"], &placed[0]["userData"]], ["13800100002", "<b>订单</b>"]);
        finish_click_to_call(&world, &sid(&first)).await;
    }
}

#[tokio::test]
async fn expired_link_can_end_its_call_but_place_no_other() {
    let (world, _conversations) = open().await;
    let token = link_token(&world, TOKEN).await;
    let call = format!("{}/{}", path(), sid(&press(&world, &token).await));
    world.clock.shift_ms(60_000);
    assert_eq!(page(&world, &token).await.status, StatusCode::GONE);
    assert_eq!(envelope(&press(&world, &token).await)[1], "token expired");
    let cancel = json!({ "action": "cancelCall" });
    let cancelled = world.request(Method::POST, &call, &format!("Bearer {token}"), cancel).await;
    assert_eq!(envelope(&cancelled)[0], "00000", "{}", cancelled.text);
}

#[tokio::test]
async fn altered_and_revoked_links_are_refused() {
    let (world, _conversations) = open().await;
    let (key_id, key) = world.create_key(&["calls:dial"]).await;
    let (revoked, valid) = (link_token(&world, &key).await, link_token(&world, TOKEN).await);
    let key_path = format!("/api/v1/api-keys/{key_id}");
    world.request(Method::DELETE, &key_path, &basic(ACCOUNT, TOKEN), Value::Null).await;
    for token in [&revoked, &valid.replacen("ylb_e", "ylb_f", 1), &valid[..valid.len() - 5]] {
        assert_eq!(page(&world, token).await.status, StatusCode::FORBIDDEN, "{token}");
        assert_eq!(envelope(&press(&world, token).await)[0], "10001", "{token}");
    }
    let tokens_path = format!("/api/v1/applications/{APPID}/browser-tokens");
    let ordinary = post(&world, &tokens_path, &json!({})).await.body["token"].take();
    assert_eq!(page(&world, ordinary.as_str().unwrap()).await.status, StatusCode::FORBIDDEN);
}

#[tokio::test]
async fn invalid_link_request_names_the_field() {
    let (world, _conversations) = open().await;
    for (field, value) in [
        ("caller", json!("")),
        ("callee", json!("<script>")),
        ("calleeCli", json!("1")),
        ("userData", json!("字".repeat(100))),
        ("ttlS", json!(0)),
        ("ttlS", json!(604_801)),
    ] {
        let refused = create(&world, TOKEN, json!({ field: value })).await;
        assert_eq!(refused.body["field"], field, "{}", refused.text);
    }
}
