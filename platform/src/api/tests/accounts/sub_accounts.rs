//! Sub-accounts and their management by the parent account.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_domain::AccountId;

use crate::api::tests::support::world::{ACCOUNT, HttpResponse, TOKEN, World, basic};

const SUB_ACCOUNTS: &str = "/api/v1/sub-accounts";

/// PUTs a sub-account's document as the parent account.
async fn put(world: &World, sid: &str, document: &Value) -> HttpResponse {
    let path = format!("{SUB_ACCOUNTS}/{sid}");
    world.request(Method::PUT, &path, &basic(ACCOUNT, TOKEN), document.clone()).await
}

/// Changes one field of an account as the operator.
async fn set_as_operator(world: &World, sid: &str, field: &str, value: Value) {
    let (path, operator) =
        (format!("/api/v1/accounts/{sid}"), format!("Bearer {}", world.operator_token()));
    let response = world.request(Method::GET, &path, &operator, Value::Null).await;
    let mut document = response.body["document"].clone();
    document[field] = value;
    let changed = world.request(Method::PUT, &path, &operator, document).await;
    assert_eq!(changed.status, StatusCode::OK, "{}", changed.text);
}

#[tokio::test]
async fn only_the_operator_lifts_a_suspension() {
    let world = World::open().await;
    let created = put(&world, "part", &json!({ "sid": "part" })).await;
    assert_eq!(created.status, StatusCode::CREATED, "{}", created.text);
    set_as_operator(&world, "part", "status", json!("suspended")).await;
    for document in [json!({ "sid": "part" }), json!({ "sid": "part", "status": "active" })] {
        let refused = put(&world, "part", &document).await;
        let error = (&refused.body["code"], &refused.body["field"]);
        assert_eq!(error, (&json!("operators_setting"), &json!("status")), "{}", refused.text);
    }
    let renamed = json!({ "sid": "part", "status": "suspended", "name": "Part" });
    let renamed = put(&world, "part", &renamed).await;
    assert_eq!(renamed.status, StatusCode::OK, "an unchanged status is accepted: {}", renamed.text);
    set_as_operator(&world, "part", "status", json!("active")).await;
    assert_eq!(put(&world, "part", &json!({ "sid": "part" })).await.status, StatusCode::OK);
}

#[tokio::test]
async fn suspending_an_account_suspends_its_sub_accounts() {
    let world = World::open().await;
    let created = put(&world, "part", &json!({ "sid": "part" })).await;
    let authorization = basic("part", created.body["minted"][0]["secret"].as_str().unwrap());
    let read = async || {
        world.request(Method::GET, "/api/v1/applications", &authorization, Value::Null).await
    };
    assert_eq!(read().await.status, StatusCode::OK);
    set_as_operator(&world, ACCOUNT, "status", json!("suspended")).await;
    assert_eq!(read().await.body["code"], "account_suspended");
    set_as_operator(&world, ACCOUNT, "status", json!("active")).await;
    assert_eq!(read().await.status, StatusCode::OK);
}

#[tokio::test]
async fn no_limit_of_a_sub_account_is_above_that_of_its_account() {
    let world = World::open().await;
    let limits = json!({
        "max_calls": 10, "max_cps": 5, "queue_max_len": 20,
        "calls_per_callee_a_day": 2, "calls_per_callee_a_week": 4,
    });
    set_as_operator(&world, ACCOUNT, "limits", limits.clone()).await;
    for (name, max) in limits.as_object().unwrap() {
        let document = json!({ "sid": "part", "limits": { name: max.as_u64().unwrap() + 1 } });
        let refused = put(&world, "part", &document).await;
        assert_eq!(refused.status, StatusCode::FORBIDDEN, "{name}: {}", refused.text);
        assert_eq!(refused.body["field"], format!("limits.{name}"));
    }
    let document = json!({ "sid": "part", "limits": { "max_calls": 3 } });
    let created = put(&world, "part", &document).await;
    assert_eq!(created.status, StatusCode::CREATED, "{}", created.text);
    let effective_limits = || {
        let config = world.app.config();
        let sub_account = config.account(&AccountId::new("part")).unwrap();
        (
            sub_account.limits.max_calls,
            sub_account.limits.max_cps,
            sub_account.queue_max_len,
            sub_account.callee_caps.a_day,
        )
    };
    assert_eq!(effective_limits(), (Some(3), Some(5), 20, Some(2)), "unset limits are inherited");
    set_as_operator(&world, ACCOUNT, "limits", json!({ "max_calls": 1 })).await;
    assert_eq!(effective_limits().0, Some(1));
}
