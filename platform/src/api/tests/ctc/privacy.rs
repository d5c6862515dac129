//! `maskedCallee`: called numbers are shown in full only with `numbers:read`.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};

use super::{
    finish_click_to_call, mark_connected, open, path, start_click_to_call, stored_click_to_call,
};
use crate::api::tests::support::world::ACCOUNT;

#[tokio::test]
async fn masked_numbers_are_unmasked_only_with_the_scope() {
    let (world, conversations) = open().await;
    let masked_sid = start_click_to_call(&world, &json!({ "maskedCallee": true })).await;
    let unmasked_sid = start_click_to_call(&world, &json!({})).await;
    let (_, reader_key) = world.create_key(&["calls:read"]).await;
    let (_, unmasking_key) = world.create_key(&["calls:read", "numbers:read"]).await;
    let basic_auth = |key: &str| crate::api::tests::support::world::basic(ACCOUNT, key);
    let conversation_path = format!("{}/{masked_sid}", path());
    let shows_full_number = |response: &crate::api::tests::support::world::HttpResponse| {
        response.text.contains("13800100002")
    };
    mark_connected(&world, &conversations, &masked_sid).await;
    for (key, can_see) in [(&reader_key, false), (&unmasking_key, true)] {
        for path in [conversation_path.clone(), path()] {
            let response = world.request(Method::GET, &path, &basic_auth(key), Value::Null).await;
            let is_masked = response.text.contains("138****0002");
            assert_eq!(
                (is_masked, response.status),
                (!can_see, StatusCode::OK),
                "{path}: {}",
                response.text
            );
        }
        let response =
            world.request(Method::GET, &conversation_path, &basic_auth(key), Value::Null).await;
        assert_eq!(
            shows_full_number(&response),
            can_see,
            "the timeline follows the same masking: {}",
            response.text
        );
        assert!(
            response.text.contains("13800100001"),
            "the caller is not hidden: {}",
            response.text
        );
    }

    conversations.states.lock().clear();
    finish_click_to_call(&world, &masked_sid).await;
    finish_click_to_call(&world, &unmasked_sid).await;
    for (key, can_see) in [(&reader_key, false), (&unmasking_key, true)] {
        let response =
            world.request(Method::GET, &conversation_path, &basic_auth(key), Value::Null).await;
        assert_eq!(
            (shows_full_number(&response), &response.body["conversation"]["state"]),
            (can_see, &json!("ended"))
        );
        assert_eq!(response.body["conversation"]["byeType"], "4");
        let response = world
            .request(
                Method::GET,
                &format!("/api/v1/calls/CA-{masked_sid}"),
                &basic_auth(key),
                Value::Null,
            )
            .await;
        assert_eq!(shows_full_number(&response), can_see, "{}", response.text);
        let response =
            world.request(Method::GET, "/api/v1/calls", &basic_auth(key), Value::Null).await;
        assert_eq!(response.text.contains("138****0002"), !can_see, "{}", response.text);
        assert!(
            shows_full_number(&response),
            "the other conversation's numbers are not masked: {}",
            response.text
        );
        let path = format!("/Accounts/{ACCOUNT}/Calls/CA-{masked_sid}");
        let response = world.request(Method::GET, &path, &basic_auth(key), Value::Null).await;
        assert_eq!(shows_full_number(&response), can_see, "{}", response.text);
        let request = stored_click_to_call(&world, &masked_sid).await.request;
        let path = format!("/Accounts/{ACCOUNT}/VoiceNotices/{request}");
        let response = world.request(Method::GET, &path, &basic_auth(key), Value::Null).await;
        assert_eq!(shows_full_number(&response), can_see, "{}", response.text);
        let sip = format!("/api/v1/conversations/{masked_sid}/sip");
        let response = world.request(Method::GET, &sip, &basic_auth(key), Value::Null).await;
        let code = if can_see { "sip_trace_not_kept" } else { "scope_missing" };
        assert_eq!(response.body["code"], code, "{}", response.text);
    }
    // Searching for a masked number must not reveal it.
    let number = "13800100002";
    for (key, expected_count) in [(&reader_key, 1), (&unmasking_key, 2)] {
        for path in
            [format!("/api/v1/calls?to={number}"), format!("/Accounts/{ACCOUNT}/Calls?to={number}")]
        {
            let response = world.request(Method::GET, &path, &basic_auth(key), Value::Null).await;
            let calls = response.body["calls"].as_array().unwrap();
            assert_eq!(calls.len(), expected_count, "{path}: {}", response.text);
            assert!(
                expected_count == 2 || !response.text.contains(&masked_sid),
                "{path}: {}",
                response.text
            );
        }
        let caller_search = world
            .request(Method::GET, "/api/v1/calls?to=13800100001", &basic_auth(key), Value::Null)
            .await;
        assert_eq!(
            caller_search.body["calls"].as_array().unwrap().len(),
            2,
            "callers are not hidden"
        );
    }
    let list = world.get(&path()).await;
    assert_eq!(list.body["conversations"][0]["state"], "ended", "{}", list.text);
}
