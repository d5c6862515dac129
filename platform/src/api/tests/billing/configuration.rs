//! A tenant can neither read costs nor change how it is charged and reviewed.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_domain::AccountId;

use super::tariffs::{apply, as_operator, charge_by, document, put_rates, set_field, succeeded};
use crate::api::tests::support::users::OWNER;
use crate::api::tests::support::world::{ACCOUNT, HttpResponse, TOKEN, World, basic};

const BRANCH: &str = "sub-accounts/branch";

/// The sample account is charged and reviewed, and has a sub-account.
async fn charged_world() -> World {
    let world = World::with_users().await;
    charge_by(&world, json!([{ "prefix": "*", "price": 1 }])).await;
    succeeded(put_rates(&world, "wholesale", json!([{ "prefix": "*", "price": "0.04" }])).await);
    succeeded(
        set_field(&world, "trunk-documents/carrier-a", "cost_tariff", json!("wholesale")).await,
    );
    succeeded(
        set_field(&world, &format!("accounts/{ACCOUNT}"), "content_review", json!(true)).await,
    );
    succeeded(as_tenant(&world, Method::PUT, BRANCH, json!({ "sid": "branch" })).await);
    world
}

async fn as_tenant(world: &World, method: Method, path: &str, body: Value) -> HttpResponse {
    world.request(method, &format!("/api/v1/{path}"), &basic(ACCOUNT, TOKEN), body).await
}

/// Tries to store or plan the sub-account's document, as JSON and as YAML.
async fn assert_refused(world: &World, document: &Value, field: &str) {
    let (token, file) = (basic(ACCOUNT, TOKEN), json!({ "accounts": [document] }));
    for (media_type, body) in [("application/json", document), ("application/yaml", &file)] {
        let headers =
            [("authorization", token.as_bytes()), ("content-type", media_type.as_bytes())];
        for query in ["", "?plan=true"] {
            let path = format!("/api/v1/{BRANCH}{query}");
            let refused = world.send(Method::PUT, &path, &headers, body.to_string().into()).await;
            let error = [&refused.body["code"], &refused.body["field"]];
            assert_eq!(error, ["operators_setting", field], "{document}: {}", refused.text);
        }
    }
}

#[tokio::test]
async fn a_tenant_reads_no_costs_and_cannot_edit_its_own_account() {
    let world = charged_world().await;
    let version = world.app.config().version();
    for token in [basic(ACCOUNT, TOKEN), world.bearer(OWNER).await] {
        let send = async |method, path: &str, body| {
            world.request(method, &format!("/api/v1/{path}"), &token, body).await
        };
        for path in [
            "tariffs",
            "tariffs/wholesale",
            "tariffs/wholesale/rates.xlsx",
            "tariff-summaries",
            "trunk-documents/carrier-a",
        ] {
            let status = send(Method::GET, path, Value::Null).await.status;
            assert!(matches!(status.as_u16(), 401 | 403), "{path}: {status}");
        }
        for path in ["rates", "audit", "caller-ids", "sub-accounts"] {
            let text = succeeded(send(Method::GET, path, Value::Null).await).to_string();
            assert!(!text.contains("wholesale") && !text.contains("\"0.04\""), "{text}");
        }
        for method in [Method::PUT, Method::PATCH, Method::DELETE] {
            for (path, body) in [
                (format!("accounts/{ACCOUNT}"), json!({ "sid": ACCOUNT })),
                (format!("sub-accounts/{ACCOUNT}"), json!({ "sid": ACCOUNT })),
                ("tariffs/retail".to_owned(), json!({ "name": "retail" })),
            ] {
                assert!(send(method.clone(), &path, body).await.status.is_client_error(), "{path}");
            }
        }
        let file = format!("set: tenants.yaml\naccounts: [{{ sid: {ACCOUNT} }}]");
        assert!(matches!(apply(&world, &token, &file).await.status.as_u16(), 401 | 403));
    }
    assert_eq!(world.app.config().version(), version);
}

#[tokio::test]
async fn another_resources_yaml_cannot_carry_billing() {
    let world = charged_world().await;
    let (version, token) = (world.app.config().version(), basic(ACCOUNT, TOKEN));
    let headers = [("authorization", token.as_bytes()), ("content-type", b"application/yaml")];
    for (top, account) in [
        ("", ""),
        ("", "existing: true, billing: { tariff: wholesale },"),
        ("", "existing: true, content_review: false,"),
        ("tariffs: [{ name: retail }]", "existing: true,"),
    ] {
        let file =
            format!("{top}\naccounts: [{{ sid: {ACCOUNT}, {account} queues: [{{ name: q }}] }}]");
        let refused = world.send(Method::PUT, "/api/v1/queues/q", &headers, file.into()).await;
        assert_eq!(refused.status, StatusCode::BAD_REQUEST, "{}", refused.text);
    }
    assert_eq!(world.app.config().version(), version);
}

#[tokio::test]
async fn a_sub_account_cannot_leave_its_parents_billing_or_review() {
    let world = charged_world().await;
    for (field, value) in [
        ("billing", json!({ "tariff": "wholesale", "credit_limit": 1000 })),
        ("billing", json!({ "tariff": "unknown" })),
        ("content_review", json!(false)),
        ("parent", Value::Null),
        ("parent", json!("other")),
    ] {
        let mut document = json!({ "parent": ACCOUNT });
        document[field] = value;
        let refused = as_tenant(&world, Method::POST, "sub-accounts", document.clone()).await;
        assert_eq!(refused.body["code"], "operators_setting", "{}", refused.text);
        document["sid"] = json!("branch");
        assert_refused(&world, &document, field).await;
    }
    let moved = json!({ "sid": "branch", "zone": "Pacific/Kiritimati" });
    succeeded(as_tenant(&world, Method::PUT, BRANCH, moved).await);
    let config = world.app.config();
    let branch = config.account(&AccountId::new("branch")).unwrap();
    let billing = branch.billing.as_ref().unwrap();
    assert_eq!(
        (billing.payer.as_str(), &*billing.tariff_name, billing.limits.zone.name()),
        (ACCOUNT, "retail", "Asia/Shanghai")
    );
    assert!(branch.content_review);
    succeeded(as_tenant(&world, Method::DELETE, BRANCH, Value::Null).await);
}

#[tokio::test]
async fn a_sub_accounts_own_terms_belong_to_the_operator() {
    let world = charged_world().await;
    let billing = json!({ "tariff": "retail", "daily_limit": 5 });
    for (field, value) in [("billing", billing.clone()), ("content_review", json!(true))] {
        succeeded(set_field(&world, "accounts/branch", field, value).await);
        assert_refused(&world, &json!({ "sid": "branch", "parent": ACCOUNT }), field).await;
        for (method, suffix) in [(Method::DELETE, ""), (Method::POST, "/detach")] {
            let refused =
                as_tenant(&world, method, &format!("{BRANCH}{suffix}"), Value::Null).await;
            assert_eq!(refused.body["code"], "operators_setting", "{}", refused.text);
        }
        let mut renamed = document(&world, "accounts/branch").await;
        renamed["name"] = json!(field);
        succeeded(as_tenant(&world, Method::PUT, BRANCH, renamed).await);
        succeeded(set_field(&world, "accounts/branch", field, Value::Null).await);
    }
    succeeded(set_field(&world, "accounts/branch", "billing", billing).await);
    for (field, value) in [
        ("billing.tariff", json!("wholesale")),
        ("billing.credit_limit", json!(100)),
        ("billing.daily_limit", Value::Null),
        ("zone", json!("Pacific/Kiritimati")),
    ] {
        let mut changed = document(&world, "accounts/branch").await;
        *field.split('.').fold(&mut changed, |parent, name| &mut parent[name]) = value;
        assert_refused(&world, &changed, field).await;
    }
    succeeded(as_operator(&world, Method::DELETE, "accounts/branch", Value::Null).await);
    let again = as_tenant(&world, Method::PUT, BRANCH, json!({ "sid": "branch" })).await;
    assert_eq!(again.status, StatusCode::NOT_FOUND);
}
