//! Tariffs as resources, and an account's view of its rates.

use std::sync::Arc;

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::config::documents::{MAX_RATES, read_submitted};
use yunling_domain::billing::{Direction, Money};
use yunling_domain::time::parse_instant;
use yunling_domain::{AccountId, Number};

use crate::api::tests::support::world::{ACCOUNT, HttpResponse, World};

pub(super) fn operator(world: &World) -> String {
    format!("Bearer {}", world.operator_token())
}

pub(super) async fn as_operator(
    world: &World,
    method: Method,
    path: &str,
    body: Value,
) -> HttpResponse {
    world.request(method, &format!("/api/v1/{path}"), &operator(world), body).await
}

pub(super) async fn document(world: &World, path: &str) -> Value {
    as_operator(world, Method::GET, path, Value::Null).await.body["document"].take()
}

pub(super) async fn set_field(
    world: &World,
    path: &str,
    field: &str,
    value: Value,
) -> HttpResponse {
    let mut document = document(world, path).await;
    document[field] = value;
    as_operator(world, Method::PUT, path, document).await
}

pub(super) async fn put_rates(world: &World, name: &str, rates: Value) -> HttpResponse {
    let tariff = json!({ "name": name, "rates": rates });
    as_operator(world, Method::PUT, &format!("tariffs/{name}"), tariff).await
}

/// Sends what `yunling apply --prune --force` sends.
pub(super) async fn apply(world: &World, authorization: &str, yaml: &str) -> HttpResponse {
    let file = read_submitted("t.yaml", yaml).unwrap().to_wire();
    let body = json!({ "files": [file], "options": { "prune": true, "force": true } });
    world.request(Method::POST, "/api/v1/apply", authorization, body).await
}

#[track_caller]
pub(super) fn succeeded(response: HttpResponse) -> Value {
    assert!(response.status.is_success(), "{}", response.text);
    response.body
}

/// Charges the sample account by a new tariff named `retail`.
pub(super) async fn charge_by(world: &World, rates: Value) {
    succeeded(put_rates(world, "retail", rates).await);
    let billing = json!({ "tariff": "retail" });
    succeeded(set_field(world, &format!("accounts/{ACCOUNT}"), "billing", billing).await);
}

#[tokio::test]
async fn a_file_is_read_exactly_and_its_plan_names_the_changed_rates() {
    let world = World::open().await;
    let yaml = "set: prices\ntariffs:\n- name: t\n  rates:
  - { prefix: 010, price: 0.1 }
  - { prefix: +86, price: 1e-6, effective_from: 2027/1/5 }
  - { prefix: 00852, price: 999.999999 }";
    let (token, path) = (operator(&world), "/api/v1/tariffs/t");
    succeeded(apply(&world, &token, yaml).await);
    let expected = json!([
        { "prefix": "+8610", "price": "0.10" },
        { "prefix": "+86", "price": "0.000001", "effective_from": "2027-01-05" },
        { "prefix": "+852", "price": "999.999999" },
    ]);
    assert_eq!(document(&world, "tariffs/t").await["rates"], expected);
    let headers = [("authorization", token.as_bytes()), ("accept", b"application/yaml")];
    let exported = world.send(Method::GET, path, &headers, Vec::new()).await.text;
    for same in [yaml, &exported] {
        let report = succeeded(apply(&world, &token, same).await);
        assert_eq!(report["plan"]["steps"][0]["action"], "unchanged");
    }
    let report = succeeded(apply(&world, &token, &yaml.replace("0.1 ", "0.2 ")).await);
    assert_eq!(
        report["plan"]["steps"][0]["changes"],
        json!([{ "field": "rates.+8610", "old": { "price": "0.10" }, "new": { "price": "0.20" } }])
    );
}

#[tokio::test]
async fn an_invalid_rate_names_its_field_and_cause() {
    let world = World::open().await;
    for (field, value, cause) in [
        ("price", json!(-0.1), "0 to 1000 yuan"),
        ("price", json!("1000.01"), "0 to 1000 yuan"),
        ("price", json!(1e300), "0 to 1000 yuan"),
        ("connection_fee", json!(0.000_000_1), "6 decimals"),
        ("increment_s", json!(0), "from 1 to 3600"),
        ("direction", json!("both"), "`outbound` or `inbound`"),
        ("effective_from", json!("27-01-01"), "year"),
        ("prefix", json!("0086139"), "at rates[0]"),
        ("prefix", json!(852), "+852 for a country"),
        ("prefix", json!(571), "0571 for an area"),
        ("prefix", json!("130-139"), "several prefixes"),
        ("prefix", json!("+86010"), "0 after the country code"),
    ] {
        let mut rates = json!([{ "prefix": "139", "price": 1 }, { "prefix": "*", "price": 1 }]);
        rates[1][field] = value;
        let refused = put_rates(&world, "t", rates).await;
        assert_eq!(refused.body["field"], format!("rates[1].{field}"), "{}", refused.text);
        assert!(refused.text.contains(cause), "{}", refused.text);
    }
}

#[tokio::test]
async fn a_tariff_in_use_must_exist() {
    let world = World::open().await;
    let token = operator(&world);
    for (path, field, value) in [
        ("accounts/other", "billing", json!({ "tariff": "t" })),
        ("trunk-documents/carrier-a", "cost_tariff", json!("t")),
    ] {
        let refused = set_field(&world, path, field, value.clone()).await;
        assert_eq!(refused.body["code"], "unknown_reference");
        succeeded(put_rates(&world, "t", json!([])).await);
        succeeded(set_field(&world, path, field, value).await);
        let refused = as_operator(&world, Method::DELETE, "tariffs/t", Value::Null).await;
        assert_eq!(refused.body["code"], "resource_in_use");
        succeeded(apply(&world, &token, "set: s\ntariffs: [{ name: t }]").await);
        assert_eq!(apply(&world, &token, "set: s").await.status, StatusCode::BAD_REQUEST);
        succeeded(set_field(&world, path, field, Value::Null).await);
        succeeded(apply(&world, &token, "set: s").await);
    }
}

#[tokio::test]
async fn the_largest_tariff_is_accepted_and_compiled_once() {
    let world = World::open().await;
    let rate = |n: usize| json!({ "prefix": format!("139{n:05}"), "price": "0.08" });
    let refused = put_rates(&world, "retail", (0..=MAX_RATES).map(rate).collect()).await;
    assert!(refused.text.contains("at most 10000 rates"), "{}", refused.text);
    charge_by(&world, (0..MAX_RATES).map(rate).collect()).await;
    let compiled = || {
        let config = world.app.config();
        Arc::clone(
            &config.account(&AccountId::new(ACCOUNT)).unwrap().billing.as_ref().unwrap().tariff,
        )
    };
    let before = compiled();
    succeeded(set_field(&world, "accounts/other", "name", json!("Other")).await);
    assert!(Arc::ptr_eq(&before, &compiled()));
    let summaries = as_operator(&world, Method::GET, "tariff-summaries", Value::Null).await;
    assert_eq!(
        summaries.body["tariffs"],
        json!([{ "name": "retail", "rates": MAX_RATES, "accounts": 1, "trunks": 0 }])
    );
    let report = succeeded(
        apply(&world, &operator(&world), "set: console\ntariffs: [{ name: retail }]").await,
    );
    assert_eq!(report["plan"]["steps"][0]["changes"][100]["new"], MAX_RATES - 100);
    assert_eq!(compiled().rows().count(), 0);
}

#[tokio::test]
async fn an_account_sees_its_current_and_future_rates() {
    let world = World::open().await;
    assert_eq!(world.get("/api/v1/rates").await.body, json!({ "rates": [] }));
    let rates = json!([
        { "prefix": "139", "price": 3, "effective_from": "2099-01-01" },
        { "prefix": "139", "price": 1 },
        { "prefix": "139", "price": 2, "effective_from": "2020-01-01" },
        { "prefix": "010", "price": 4 },
        { "prefix": "*", "price": 5 },
    ]);
    charge_by(&world, rates).await;
    for (query, prices, next) in [
        ("limit=3", json!(["5.00", "4.00", "2.00"]), json!("3")),
        ("limit=3&cursor=3", json!(["3.00"]), Value::Null),
        ("prefix=13900100001", json!(["5.00", "2.00", "3.00"]), Value::Null),
    ] {
        let page = succeeded(world.get(&format!("/api/v1/rates?{query}")).await);
        let rates = page["rates"].as_array().unwrap().iter();
        assert_eq!(rates.map(|rate| rate["price"].clone()).collect::<Value>(), prices);
        assert_eq!(page["nextCursor"], next);
    }

    // A rate starts at the node's midnight, whatever the account's zone.
    succeeded(set_field(&world, &format!("accounts/{ACCOUNT}"), "zone", json!("UTC")).await);
    let (config, number) = (world.app.config(), Number::parse_voice("13900100001").unwrap());
    let tariff = config.tariff_of(&AccountId::new(ACCOUNT)).unwrap();
    let midnight = parse_instant("2099-01-01T00:00:00+08:00").unwrap();
    let prices = [midnight.plus_ms(-1), midnight]
        .map(|at| tariff.find(Direction::Outbound, &number, at).unwrap().price);
    assert_eq!(prices, [Money(2_000_000), Money(3_000_000)]);
}
