//! Keys and tokens: from where they may be used, and in which accounts they act.

use std::net::SocketAddr;

use poem::http::uri::Scheme;
use poem::http::{self, Method, StatusCode};
use poem::web::{LocalAddr, RemoteAddr};
use poem::{Addr, Body, Endpoint as _, Request, RequestParts};
use serde_json::{Value, json};
use yunling_app::auth::Operator;
use yunling_app::config::documents;
use yunling_app::provisioning::apply::{Options, apply};

use super::ctc;
use super::world::{ACCOUNT, Got, OTHER, TOKEN, World, basic, notices, sample};

const API_KEYS: &str = "/api/v1/api-keys";

/// The body of an answer to somebody at this address.
async fn ask_from(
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
    let answer = world.endpoint.get_response(request).await;
    serde_json::from_slice(&answer.into_body().into_vec().await.unwrap()).unwrap()
}

#[tokio::test]
async fn a_key_is_refused_on_every_surface_from_where_it_may_not_be_used() {
    let world = World::open().await;
    let own = basic(ACCOUNT, TOKEN);
    let ranges = json!(["203.0.113.0/24", "2001:db8::7"]);
    let wish = json!({
        "label": "office", "scopes": ["notices:send", "calls:read"], "allowedAddresses": ranges,
    });
    let got = world.ask(Method::POST, API_KEYS, &own, wish).await;
    assert_eq!(got.status, StatusCode::CREATED, "{}", got.text);
    let key = got.body["key"].as_str().unwrap();
    let listed = world.read(API_KEYS).await.body;
    assert_eq!(listed["apiKeys"][0]["allowedAddresses"], ranges);

    let (bearer, login) = (format!("Bearer {key}"), basic(ACCOUNT, key));
    let (notices, clicks) = (notices(), ctc::path());
    for (address, is_in) in [("203.0.113.9", true), ("198.51.100.7", false)] {
        for authorization in [&bearer, &login] {
            let calls = (Method::GET, "/api/v1/calls");
            let told = ask_from(&world, address, calls, authorization, Value::Null).await;
            let refused = (&told["code"], &told["errorCode"]);
            let expected = (json!("address_not_allowed"), json!("10019"));
            assert_eq!(refused == (&expected.0, &expected.1), !is_in, "{address}: {told}");
        }
        let sent =
            ask_from(&world, address, (Method::POST, notices.as_str()), &login, sample()).await;
        assert_eq!(sent["statusCode"], if is_in { "0" } else { "-1" }, "{address}: {sent}");
        let list = (Method::GET, clicks.as_str());
        let told = ask_from(&world, address, list, &login, Value::Null).await;
        assert_eq!(told["statusCode"], if is_in { "00000" } else { "10019" }, "{address}: {told}");
        for told in [sent, told].iter().filter(|_| !is_in) {
            assert!(told["errorDetail"].as_str().unwrap().contains(address), "{told}");
        }
    }

    let ranges = ["10.0.0.0/8", "office"];
    let wish = json!({ "label": "x", "scopes": ["calls:read"], "allowedAddresses": ranges });
    let got = world.ask(Method::POST, API_KEYS, &own, wish).await;
    let said = (got.status, &got.body["field"]);
    assert_eq!(said, (StatusCode::BAD_REQUEST, &json!("allowedAddresses")), "{}", got.text);
    assert!(got.body["detail"].as_str().unwrap().ends_with("found \"office\""), "{}", got.text);
}

/// One exchange with a credential that names an account to act in.
async fn ask_in(
    world: &World,
    account: &str,
    (method, path): (Method, &str),
    authorization: &str,
    body: &Value,
) -> Got {
    let headers =
        [("authorization", authorization.as_bytes()), ("yunling-account", account.as_bytes())];
    let body = if body.is_null() { Vec::new() } else { body.to_string().into_bytes() };
    world.send(method, path, &headers, body).await
}

async fn apply_part(world: &World, more: &str) {
    let text = format!("set: people\naccounts: [{{ sid: part, parent: {ACCOUNT}, {more} }}]\n");
    let file = documents::read("people.yaml", &text, world.folder.path(), &|_| None).unwrap();
    apply(&world.app, &Operator::proven("test"), &[file], Options::default()).await.unwrap();
}

#[tokio::test]
async fn a_key_acts_in_sub_accounts_with_its_own_scopes() {
    let world = World::with_people().await;
    apply_part(&world, "applications: [{ sid: \"44\" }]").await;
    let scopes = ["accounts:manage", "keys:manage", "calls:read", "calls:dial"];
    let (id, manager) = world.key(&scopes).await;
    let (_, reader) = world.key(&["calls:read"]).await;
    let (manager, reader) = (format!("Bearer {manager}"), format!("Bearer {reader}"));
    for (key, account, path, code) in [
        (&manager, "part", "/api/v1/calls", None),
        (&manager, ACCOUNT, "/api/v1/calls", None),
        (&manager, "part", "/api/v1/audit", Some("scope_missing")),
        (&manager, OTHER, "/api/v1/calls", Some("account_mismatch")),
        (&manager, "nowhere", "/api/v1/calls", Some("account_mismatch")),
        (&reader, "part", "/api/v1/calls", Some("account_mismatch")),
    ] {
        let got = ask_in(&world, account, (Method::GET, path), key, &Value::Null).await;
        assert_eq!(got.body["code"].as_str(), code, "{account} {path}: {}", got.text);
    }

    let wish = json!({ "label": "of the part", "scopes": ["calls:read"] });
    let got = ask_in(&world, "part", (Method::POST, API_KEYS), &manager, &wish).await;
    let key = basic("part", got.body["key"].as_str().unwrap());
    let calls = world.ask(Method::GET, "/api/v1/calls", &key, Value::Null).await;
    assert_eq!(calls.status, StatusCode::OK, "{}", calls.text);
    let own = basic(ACCOUNT, TOKEN);
    let audit = (Method::GET, "/api/v1/audit?action=api_key");
    let changes = ask_in(&world, "part", audit, &own, &Value::Null).await;
    assert_eq!(changes.body["entries"][0]["who"], format!("credential {id} of {ACCOUNT}"));

    // What it mints for a page there lives as long as the key does.
    let mint = (Method::POST, "/api/v1/applications/44/browser-tokens");
    let got = ask_in(&world, "part", mint, &manager, &json!({})).await;
    let page = format!("Bearer {}", got.body["token"].as_str().unwrap());
    let clicks = "/Accounts/part/Applications/44/ctc/Conversations";
    let seen = async || world.ask(Method::GET, clicks, &page, Value::Null).await.body;
    assert_eq!(seen().await["statusCode"], "00000");
    world.ask(Method::DELETE, &format!("{API_KEYS}/{id}"), &own, Value::Null).await;
    assert_eq!(seen().await["statusCode"], "10001");

    apply_part(&world, "status: suspended").await;
    let got = ask_in(&world, "part", (Method::GET, "/api/v1/calls"), &own, &Value::Null).await;
    assert_eq!(got.body["code"], "account_suspended");
}
