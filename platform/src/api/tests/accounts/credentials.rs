//! Keys and tokens: allowed client addresses, and acting in sub-accounts.

use std::net::SocketAddr;

use poem::http::uri::Scheme;
use poem::http::{self, Method, StatusCode};
use poem::web::{LocalAddr, RemoteAddr};
use poem::{Addr, Body, Endpoint as _, Request, RequestParts};
use serde_json::{Value, json};
use yunling_app::auth::Operator;
use yunling_app::config::documents;
use yunling_app::provisioning::apply::{PlanOptions, apply};

use crate::api::tests::ctc;
use crate::api::tests::support::world::{
    ACCOUNT, HttpResponse, OTHER, TOKEN, World, basic, notices_path, sample,
};

const API_KEYS: &str = "/api/v1/api-keys";

/// Sends a request from the given client address and returns the response body.
async fn request_from(
    world: &World,
    address: &str,
    (method, path): (Method, &str),
    authorization: &str,
    body: Value,
) -> Value {
    let request = http::Request::builder().method(method).uri(path);
    let (parts, ()) = request.header("authorization", authorization).body(()).unwrap().into_parts();
    let peer = RemoteAddr(Addr::SocketAddr(SocketAddr::new(address.parse().unwrap(), 50_000)));
    let parts = RequestParts::from((parts, LocalAddr::default(), peer, Scheme::HTTP));
    let request = Request::from_parts(parts, Body::from(body.to_string()));
    let response = world.endpoint.get_response(request).await;
    serde_json::from_slice(&response.into_body().into_vec().await.unwrap()).unwrap()
}

#[tokio::test]
async fn key_is_rejected_from_disallowed_address_on_every_api() {
    let world = World::open().await;
    let account_auth = basic(ACCOUNT, TOKEN);
    let ranges = json!(["203.0.113.0/24", "2001:db8::7"]);
    let new_key = json!({
        "label": "office", "scopes": ["notices:send", "calls:read"], "allowedAddresses": ranges,
    });
    let response = world.request(Method::POST, API_KEYS, &account_auth, new_key).await;
    assert_eq!(response.status, StatusCode::CREATED, "{}", response.text);
    let key = response.body["key"].as_str().unwrap();
    let key_list = world.get(API_KEYS).await.body;
    assert_eq!(key_list["apiKeys"][0]["allowedAddresses"], ranges);

    let (bearer, basic_auth) = (format!("Bearer {key}"), basic(ACCOUNT, key));
    let (notice_path, conversations_path) = (notices_path(), ctc::path());
    for (address, is_allowed) in [("203.0.113.9", true), ("198.51.100.7", false)] {
        for authorization in [&bearer, &basic_auth] {
            let calls = (Method::GET, "/api/v1/calls");
            let body = request_from(&world, address, calls, authorization, Value::Null).await;
            let error_codes = (&body["code"], &body["errorCode"]);
            let expected = (json!("address_not_allowed"), json!("10019"));
            assert_eq!(error_codes == (&expected.0, &expected.1), !is_allowed, "{address}: {body}");
        }
        let notice_response = request_from(
            &world,
            address,
            (Method::POST, notice_path.as_str()),
            &basic_auth,
            sample(),
        )
        .await;
        assert_eq!(
            notice_response["statusCode"],
            if is_allowed { "0" } else { "-1" },
            "{address}: {notice_response}"
        );
        let list = (Method::GET, conversations_path.as_str());
        let body = request_from(&world, address, list, &basic_auth, Value::Null).await;
        assert_eq!(
            body["statusCode"],
            if is_allowed { "00000" } else { "10019" },
            "{address}: {body}"
        );
        for body in [notice_response, body].iter().filter(|_| !is_allowed) {
            assert!(body["errorDetail"].as_str().unwrap().contains(address), "{body}");
        }
    }

    let ranges = ["10.0.0.0/8", "office"];
    let new_key = json!({ "label": "x", "scopes": ["calls:read"], "allowedAddresses": ranges });
    let response = world.request(Method::POST, API_KEYS, &account_auth, new_key).await;
    let actual = (response.status, &response.body["field"]);
    assert_eq!(actual, (StatusCode::BAD_REQUEST, &json!("allowedAddresses")), "{}", response.text);
    assert!(
        response.body["detail"].as_str().unwrap().ends_with("found \"office\""),
        "{}",
        response.text
    );
}

/// Sends a request whose `yunling-account` header names the account to act in.
async fn request_in_account(
    world: &World,
    account: &str,
    (method, path): (Method, &str),
    authorization: &str,
    body: &Value,
) -> HttpResponse {
    let headers =
        [("authorization", authorization.as_bytes()), ("yunling-account", account.as_bytes())];
    let body = if body.is_null() { Vec::new() } else { body.to_string().into_bytes() };
    world.send(method, path, &headers, body).await
}

async fn apply_sub_account(world: &World, extra_fields: &str) {
    let text =
        format!("set: people\naccounts: [{{ sid: part, parent: {ACCOUNT}, {extra_fields} }}]\n");
    let file = documents::read("people.yaml", &text, world.folder.path(), &|_| None).unwrap();
    apply(&world.app, &Operator::authenticated("test"), &[file], PlanOptions::default())
        .await
        .unwrap();
}

#[tokio::test]
async fn a_key_acts_in_sub_accounts_with_its_own_scopes() {
    let world = World::with_users().await;
    apply_sub_account(&world, "applications: [{ sid: \"44\" }]").await;
    let scopes = ["accounts:manage", "keys:manage", "calls:read", "calls:dial"];
    let (id, manager_key) = world.create_key(&scopes).await;
    let (_, reader_key) = world.create_key(&["calls:read"]).await;
    let (manager_key, reader_key) =
        (format!("Bearer {manager_key}"), format!("Bearer {reader_key}"));
    for (key, account, path, code) in [
        (&manager_key, "part", "/api/v1/calls", None),
        (&manager_key, ACCOUNT, "/api/v1/calls", None),
        (&manager_key, "part", "/api/v1/audit", Some("scope_missing")),
        (&manager_key, OTHER, "/api/v1/calls", Some("account_mismatch")),
        (&manager_key, "nowhere", "/api/v1/calls", Some("account_mismatch")),
        (&reader_key, "part", "/api/v1/calls", Some("account_mismatch")),
    ] {
        let response =
            request_in_account(&world, account, (Method::GET, path), key, &Value::Null).await;
        assert_eq!(response.body["code"].as_str(), code, "{account} {path}: {}", response.text);
    }

    let new_key = json!({ "label": "sub-account key", "scopes": ["calls:read"] });
    let response =
        request_in_account(&world, "part", (Method::POST, API_KEYS), &manager_key, &new_key).await;
    let key = basic("part", response.body["key"].as_str().unwrap());
    let calls = world.request(Method::GET, "/api/v1/calls", &key, Value::Null).await;
    assert_eq!(calls.status, StatusCode::OK, "{}", calls.text);
    let account_auth = basic(ACCOUNT, TOKEN);
    let audit = (Method::GET, "/api/v1/audit?action=api_key");
    let audit_log = request_in_account(&world, "part", audit, &account_auth, &Value::Null).await;
    assert_eq!(audit_log.body["entries"][0]["who"], format!("credential {id} of {ACCOUNT}"));

    // A browser token issued in the sub-account is valid only as long as the key.
    let issue_token = (Method::POST, "/api/v1/applications/44/browser-tokens");
    let response = request_in_account(&world, "part", issue_token, &manager_key, &json!({})).await;
    let browser_token = format!("Bearer {}", response.body["token"].as_str().unwrap());
    let conversations_path = "/Accounts/part/Applications/44/ctc/Conversations";
    let list_conversations = async || {
        world.request(Method::GET, conversations_path, &browser_token, Value::Null).await.body
    };
    assert_eq!(list_conversations().await["statusCode"], "00000");
    world.request(Method::DELETE, &format!("{API_KEYS}/{id}"), &account_auth, Value::Null).await;
    assert_eq!(list_conversations().await["statusCode"], "10001");

    apply_sub_account(&world, "status: suspended").await;
    let response = request_in_account(
        &world,
        "part",
        (Method::GET, "/api/v1/calls"),
        &account_auth,
        &Value::Null,
    )
    .await;
    assert_eq!(response.body["code"], "account_suspended");
}
