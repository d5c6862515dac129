//! `maskedCallee`: called numbers are shown in full only with `numbers:read`.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};

use super::{finish_click, mark_connected, open, path, start_click, stored_click};
use crate::api::tests::support::world::ACCOUNT;

#[tokio::test]
async fn masked_numbers_are_shown_in_full_only_with_the_scope() {
    let (world, conversations) = open().await;
    let masked = start_click(&world, &json!({ "maskedCallee": true })).await;
    let unmasked = start_click(&world, &json!({})).await;
    let (_, reader) = world.create_key(&["calls:read"]).await;
    let (_, trusted) = world.create_key(&["calls:read", "numbers:read"]).await;
    let login = |key: &str| crate::api::tests::support::world::basic(ACCOUNT, key);
    let conversation_path = format!("{}/{masked}", path());
    let shows_full_number =
        |got: &crate::api::tests::support::world::HttpResponse| got.text.contains("13800100002");
    mark_connected(&world, &conversations, &masked).await;
    for (key, can_see) in [(&reader, false), (&trusted, true)] {
        for path in [conversation_path.clone(), path()] {
            let got = world.request(Method::GET, &path, &login(key), Value::Null).await;
            let is_masked = got.text.contains("138****0002");
            assert_eq!((is_masked, got.status), (!can_see, StatusCode::OK), "{path}: {}", got.text);
        }
        let got = world.request(Method::GET, &conversation_path, &login(key), Value::Null).await;
        assert_eq!(shows_full_number(&got), can_see, "the timeline too: {}", got.text);
        assert!(got.text.contains("13800100001"), "the caller is not hidden: {}", got.text);
    }

    conversations.states.lock().clear();
    finish_click(&world, &masked).await;
    finish_click(&world, &unmasked).await;
    for (key, can_see) in [(&reader, false), (&trusted, true)] {
        let got = world.request(Method::GET, &conversation_path, &login(key), Value::Null).await;
        assert_eq!(
            (shows_full_number(&got), &got.body["conversation"]["state"]),
            (can_see, &json!("ended"))
        );
        assert_eq!(got.body["conversation"]["byeType"], "4");
        let got = world
            .request(Method::GET, &format!("/api/v1/calls/CA-{masked}"), &login(key), Value::Null)
            .await;
        assert_eq!(shows_full_number(&got), can_see, "{}", got.text);
        let got = world.request(Method::GET, "/api/v1/calls", &login(key), Value::Null).await;
        assert_eq!(got.text.contains("138****0002"), !can_see, "{}", got.text);
        assert!(shows_full_number(&got), "the other conversation's are open: {}", got.text);
        let path = format!("/Accounts/{ACCOUNT}/Calls/CA-{masked}");
        let got = world.request(Method::GET, &path, &login(key), Value::Null).await;
        assert_eq!(shows_full_number(&got), can_see, "{}", got.text);
        let request = stored_click(&world, &masked).await.request;
        let path = format!("/Accounts/{ACCOUNT}/VoiceNotices/{request}");
        let got = world.request(Method::GET, &path, &login(key), Value::Null).await;
        assert_eq!(shows_full_number(&got), can_see, "{}", got.text);
        let sip = format!("/api/v1/conversations/{masked}/sip");
        let got = world.request(Method::GET, &sip, &login(key), Value::Null).await;
        let code = if can_see { "sip_trace_not_kept" } else { "scope_missing" };
        assert_eq!(got.body["code"], code, "{}", got.text);
    }
    // Searching for a masked number must not reveal it.
    let number = "13800100002";
    for (key, found) in [(&reader, 1), (&trusted, 2)] {
        for path in
            [format!("/api/v1/calls?to={number}"), format!("/Accounts/{ACCOUNT}/Calls?to={number}")]
        {
            let got = world.request(Method::GET, &path, &login(key), Value::Null).await;
            let calls = got.body["calls"].as_array().unwrap();
            assert_eq!(calls.len(), found, "{path}: {}", got.text);
            assert!(found == 2 || !got.text.contains(&masked), "{path}: {}", got.text);
        }
        let own = world
            .request(Method::GET, "/api/v1/calls?to=13800100001", &login(key), Value::Null)
            .await;
        assert_eq!(own.body["calls"].as_array().unwrap().len(), 2, "callers are not hidden");
    }
    let list = world.get(&path()).await;
    assert_eq!(list.body["conversations"][0]["state"], "ended", "{}", list.text);
}
