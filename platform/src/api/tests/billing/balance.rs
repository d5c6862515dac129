//! Balances, the ledger, top-ups and adjustments.

use futures_util::future::join_all;
use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::auth::Scope;
use yunling_domain::AccountId;
use yunling_store::WritePriority;
use yunling_store::billing::balances;
use yunling_store::billing::ledger::{self, EntryKind, LedgerEntry};

use crate::api::tests::support::world::{ACCOUNT, HttpResponse, OTHER, TOKEN, World, basic};

async fn as_operator(
    world: &World,
    method: Method,
    path: &str,
    account: &str,
    body: Value,
) -> HttpResponse {
    let token = format!("Bearer {}", world.operator_token());
    let headers = [("authorization", token.as_bytes()), ("yunling-account", account.as_bytes())];
    let body = if body.is_null() { Vec::new() } else { body.to_string().into_bytes() };
    let response = world.send(method, &format!("/api/v1/{path}"), &headers, body).await;
    assert!(response.status.is_success(), "{path}: {}", response.text);
    response
}

async fn read(world: &World, account: &str, path: &str) -> Value {
    as_operator(world, Method::GET, path, account, Value::Null).await.body
}

async fn put(world: &World, path: &str, document: Value) {
    as_operator(world, Method::PUT, path, ACCOUNT, document).await;
}

/// Creates `shop`, which pays 0.10 a minute on these terms, and its sub-account `branch`.
async fn add_shop(world: &World, mut billing: Value) {
    let rates = json!([{ "prefix": "*", "price": "0.1" }]);
    put(world, "tariffs/retail", json!({ "name": "retail", "rates": rates })).await;
    billing["tariff"] = json!("retail");
    put(world, "accounts/shop", json!({ "sid": "shop", "billing": billing })).await;
    put(world, "accounts/branch", json!({ "sid": "branch", "parent": "shop" })).await;
}

/// Enters a charge in the ledger of `shop`.
async fn charge(world: &World, sub_account: Option<&'static str>, call: &'static str, yuan: &str) {
    let (payer, amount) = (AccountId::new("shop"), yuan.parse().unwrap());
    let (zone, now) = (world.app.settings().zone.0, world.app.clock().now());
    let charged = world.app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            let mut balance = balances::lock(tx, &payer).await?;
            let entry = LedgerEntry {
                at: balance.post_charge(amount, zone, now),
                payer,
                kind: EntryKind::Charge,
                reference: call.to_owned(),
                amount: -amount,
                balance: balance.amount,
                sub_account: sub_account.map(AccountId::new),
                note: None,
                actor: None,
            };
            balances::save(tx, &entry.payer, &balance).await?;
            ledger::append(tx, &[entry]).await
        })
    });
    charged.await.unwrap();
}

fn references(page: &Value) -> String {
    let entries = page["entries"].as_array().unwrap().iter();
    entries.map(|entry| entry["reference"].as_str().unwrap()).collect::<Vec<_>>().join(" ")
}

#[tokio::test]
async fn a_reference_is_posted_and_audited_once() {
    let world = World::open().await;
    assert_eq!(world.get("/api/v1/billing/balance").await.body["amount"], Value::Null);
    let body = json!({ "amount": 0.1, "reference": "pay-1", "note": "转账" });
    let all = join_all((0..8).map(|_| world.post_entry(ACCOUNT, "top-ups", body.clone()))).await;
    assert!(all.iter().all(|got| got.status == StatusCode::CREATED && got.body == all[0].body));
    assert_eq!(all.iter().filter(|got| got.header("idempotent-replayed").is_none()).count(), 1);

    world.clock.shift_ms(400 * 86_400_000);
    world.top_up(ACCOUNT, "0.100", " pay-1 ").await;
    for (kind, amount) in [("top-ups", "0.2"), ("adjustments", "0.1")] {
        let body = json!({ "amount": amount, "reference": "pay-1" });
        assert_eq!(world.post_entry(ACCOUNT, kind, body).await.body["code"], "conflict");
    }
    world.top_up(OTHER, "7", "pay-1").await;
    let balance = world.get("/api/v1/billing/balance").await.body;
    assert_eq!([&balance["status"], &balance["amount"]], ["off", "0.10"]);
    let page = world.get("/api/v1/billing/ledger").await.body;
    assert_eq!(references(&page), "pay-1");
    assert_eq!(page["entries"][0]["note"], "转账");
    let audit = world.get("/api/v1/audit?action=balance").await.body;
    assert_eq!(audit["entries"].as_array().unwrap().len(), 1);
}

#[tokio::test]
async fn a_bad_entry_names_its_field() {
    let world = World::open().await;
    for (kind, field, value) in [
        ("top-ups", "amount", json!("-1")),
        ("top-ups", "amount", json!("1,000")),
        ("top-ups", "amount", json!(1e9)),
        ("top-ups", "amount", json!(0.000_000_1)),
        ("top-ups", "amount", Value::Null),
        ("adjustments", "amount", json!("-0.00")),
        ("top-ups", "reference", json!(" ")),
        ("top-ups", "reference", json!("x".repeat(65))),
        ("adjustments", "note", json!("x".repeat(201))),
    ] {
        let mut body = json!({ "amount": 1, "reference": "r" });
        body[field] = value;
        let got = world.post_entry(ACCOUNT, kind, body).await;
        assert_eq!(
            [&got.body["code"], &got.body["field"]],
            ["bad_parameter", field],
            "{}",
            got.text
        );
    }
    let body = json!({ "amount": 999_999_999.999_999, "reference": "r" });
    assert_eq!(
        world.post_entry("typo", "top-ups", body.clone()).await.status,
        StatusCode::NOT_FOUND
    );
    let path = format!("/api/v1/system/balances/{ACCOUNT}/top-ups");
    let by_tenant = world.request(Method::POST, &path, &basic(ACCOUNT, TOKEN), body.clone()).await;
    assert!(by_tenant.status.is_client_error());
    assert_eq!(
        world.post_entry(ACCOUNT, "top-ups", body).await.body["balance"],
        "999999999.999999"
    );
    for n in 0..10 {
        let body = json!({ "amount": 999_999_999, "reference": n.to_string() });
        assert_eq!(world.post_entry(ACCOUNT, "top-ups", body).await.status.is_success(), n < 9);
    }
}

#[tokio::test]
async fn the_status_names_what_stops_calls() {
    let world = World::open().await;
    // Start a UTC day, which is 08:00 in the account's zone.
    world.clock.shift_ms(86_400_000 - world.app.clock().now().0 / 1_000 % 86_400_000);
    add_shop(&world, json!({})).await;
    world.top_up("shop", "1.05", "pay").await;
    charge(&world, None, "CA1", "1").await;
    for (billing, status, available) in [
        (json!({}), "exhausted", "0.05"),
        (json!({ "credit_limit": "0.05" }), "ok", "0.10"),
        (json!({ "credit_limit": 5, "low_balance": 5 }), "ok", "5.05"),
        (json!({ "credit_limit": 5, "low_balance": "5.05" }), "low", "5.05"),
        (json!({ "credit_limit": 5, "daily_limit": 1 }), "daily_limit", "0.00"),
        (json!({ "credit_limit": 5, "monthly_limit": "1.09" }), "monthly_limit", "0.09"),
    ] {
        add_shop(&world, billing).await;
        let got = read(&world, "shop", "billing/balance").await;
        assert_eq!(
            [&got["status"], &got["available"], &got["spentToday"]],
            [status, available, "1.00"]
        );
    }
}

#[tokio::test]
async fn the_ledger_is_filtered_and_a_sub_account_sees_only_its_charges() {
    let world = World::open().await;
    add_shop(&world, json!({})).await;
    world.top_up("shop", "10", "pay").await;
    charge(&world, None, "CA1", "1").await;
    charge(&world, Some("branch"), "CA2", "2").await;
    charge(&world, Some("sibling"), "CA3", "3").await;
    let first = read(&world, "shop", "billing/ledger?limit=2").await;
    let next = format!("cursor={}", first["nextCursor"].as_str().unwrap());
    let since = format!("since={}", first["entries"][1]["at"].as_str().unwrap());
    for (query, of_shop, of_branch) in [
        ("", "CA3 CA2 CA1 pay", "CA2"),
        ("kind=top_up", "pay", ""),
        ("kind=charge", "CA3 CA2 CA1", "CA2"),
        ("accountSid=shop", "CA1 pay", ""),
        ("accountSid=sibling", "CA3", ""),
        ("reference=CA1", "CA1", ""),
        (next.as_str(), "CA1 pay", ""),
        (since.as_str(), "CA3 CA2", "CA2"),
    ] {
        let path = format!("billing/ledger?{query}");
        assert_eq!(references(&read(&world, "shop", &path).await), of_shop, "{query}");
        assert_eq!(references(&read(&world, "branch", &path).await), of_branch, "{query}");
    }
    assert_eq!(first["entries"][1]["balance"], "7.00");
    assert!(read(&world, "branch", "billing/ledger").await["entries"][0]["balance"].is_null());
    let expected = json!({
        "accountSid": "branch", "accountName": "branch", "enabled": true, "status": "parent",
        "payerSid": "shop", "tariff": "retail", "low": false,
    });
    assert_eq!(read(&world, "branch", "billing/balance").await, expected);
    let body = json!({ "amount": 1, "reference": "r" });
    assert_eq!(world.post_entry("branch", "top-ups", body).await.body["code"], "conflict");
}

#[tokio::test]
async fn a_debt_outlives_its_account() {
    let world = World::open().await;
    add_shop(&world, json!({ "credit_limit": 5 })).await;
    charge(&world, None, "CA1", "3").await;
    for path in ["accounts/branch", "accounts/shop"] {
        as_operator(&world, Method::DELETE, path, ACCOUNT, Value::Null).await;
    }
    world.top_up("shop", "1", "pay").await;
    let list = read(&world, ACCOUNT, "system/balances").await;
    let shop = list["balances"].as_array().unwrap().iter().find(|row| row["accountSid"] == "shop");
    assert_eq!(["status", "amount"].map(|name| &shop.unwrap()[name]), ["deleted", "-2.00"]);
    add_shop(&world, json!({})).await;
    assert_eq!(references(&read(&world, "shop", "billing/ledger").await), "pay CA1");
}

#[tokio::test]
async fn a_key_without_the_billing_scope_still_invites_administrators() {
    let world = World::open().await;
    let scopes = Scope::ALL.iter().filter(|scope| **scope != Scope::ReadBilling);
    let (_, key) = world.create_key(&scopes.map(|scope| scope.as_str()).collect::<Vec<_>>()).await;
    let (key, body) = (basic(ACCOUNT, &key), json!({ "email": "a@example.com", "role": "admin" }));
    let invited = world.request(Method::POST, "/api/v1/invitations", &key, body).await;
    assert_eq!(invited.status, StatusCode::CREATED, "{}", invited.text);
    let balance = world.request(Method::GET, "/api/v1/billing/balance", &key, Value::Null).await;
    assert_eq!(balance.status, StatusCode::FORBIDDEN);
}
