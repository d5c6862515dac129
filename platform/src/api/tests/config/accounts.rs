//! Accounts and sub-accounts in the configuration API.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::auth::Operator;
use yunling_app::config::documents::ResourceKind;
use yunling_app::provisioning::resources::{self, ResourceEditor, SubmittedDocument};
use yunling_app::requests::condition::Precondition;

use super::resources::{create_sub_account, put, send};
use crate::api::tests::support::world::{ACCOUNT, World, basic};

#[tokio::test]
async fn operator_manages_accounts_trunks_and_routes() {
    let world = World::open().await;
    let token = format!("Bearer {}", world.operator_token());
    let send_as_operator = async |method: Method, path: &str, body: Value| {
        world.request(method, path, &token, body).await
    };
    let account =
        send_as_operator(Method::POST, "/api/v1/accounts", json!({ "name": "New" })).await;
    assert_eq!(account.status, StatusCode::CREATED, "{}", account.text);
    let sid = account.body["resource"]["key"].as_str().unwrap();
    let account_token = account.body["minted"][0]["secret"].as_str().unwrap();
    let applications = world
        .request(Method::GET, "/api/v1/applications", &basic(sid, account_token), Value::Null)
        .await;
    assert_eq!(
        applications.body,
        json!({ "resources": [] }),
        "the new account's token authenticates: {}",
        applications.text
    );
    let all = send_as_operator(Method::GET, "/api/v1/accounts", Value::Null).await;
    assert_eq!(all.body["resources"].as_array().unwrap().len(), 4);

    let route = json!({ "prefix": "+86139", "trunks": ["carrier-b"] });
    let dangling = send_as_operator(Method::PUT, "/api/v1/routes/%2B86139", route.clone()).await;
    assert_eq!(dangling.body["code"], "unknown_reference", "{}", dangling.text);
    let trunk = json!({ "name": "carrier-b", "uri": "sip:127.0.0.1:5072" });
    let trunk = send_as_operator(Method::PUT, "/api/v1/trunk-documents/carrier-b", trunk).await;
    assert_eq!(trunk.status, StatusCode::CREATED, "{}", trunk.text);
    let routed = send_as_operator(Method::PUT, "/api/v1/routes/%2B86139", route).await;
    assert_eq!(routed.status, StatusCode::CREATED, "{}", routed.text);
    let in_use =
        send_as_operator(Method::DELETE, "/api/v1/trunk-documents/carrier-b", Value::Null).await;
    assert_eq!(in_use.body["code"], "resource_in_use", "{}", in_use.text);
    assert!(in_use.body["detail"].as_str().unwrap().contains("route +86139"), "{}", in_use.text);
}

#[tokio::test]
async fn account_manages_only_its_own_sub_accounts() {
    let world = World::open().await;
    create_sub_account(&world).await;
    let path = "/api/v1/sub-accounts";
    let all = world.get(path).await;
    let keys: Vec<&Value> =
        all.body["resources"].as_array().unwrap().iter().map(|row| &row["key"]).collect();
    assert_eq!(keys, ["branch"], "only the account's own sub-accounts are listed");
    let created = send(&world, Method::POST, path, &[], "{\"name\":\"Shop\"}").await;
    assert_eq!(created.body["resource"]["document"]["parent"], ACCOUNT, "{}", created.text);
    assert_eq!(created.body["minted"][0]["name"], "token");

    for (key, document, status) in [
        ("other", json!({ "sid": "other", "parent": ACCOUNT }), 404),
        (ACCOUNT, json!({ "sid": ACCOUNT, "name": "me" }), 404),
        ("branch", json!({ "sid": "branch" }), 200),
        ("branch", json!({ "sid": "branch", "parent": "other" }), 403),
        ("mine", json!({ "sid": "mine", "parent": "other" }), 403),
    ] {
        let response = put(&world, &format!("{path}/{key}"), &document).await;
        assert_eq!(response.status.as_u16(), status, "{document}: {}", response.text);
    }
    let deleted = send(&world, Method::DELETE, &format!("{path}/branch"), &[], "").await;
    assert_eq!(deleted.status, StatusCode::NO_CONTENT, "{}", deleted.text);
}

#[tokio::test]
async fn deleted_accounts_sid_cannot_be_reused() {
    let world = World::open().await;
    let (editor, kind) =
        (ResourceEditor::from(&Operator::authenticated("test")), ResourceKind::Account);
    let document = SubmittedDocument::Json(json!({ "sid": "gone" }).as_object().unwrap().clone());
    resources::put(&world.app, &editor, kind, "gone", document, Precondition::Unconditional)
        .await
        .unwrap();
    resources::delete(&world.app, &editor, kind, "gone", Precondition::Unconditional)
        .await
        .unwrap();
    create_sub_account(&world).await;
    send(&world, Method::DELETE, "/api/v1/sub-accounts/branch", &[], "").await;

    let refusal_detail = async |sid: &str| {
        let document = json!({ "sid": sid, "parent": ACCOUNT });
        let response = put(&world, &format!("/api/v1/sub-accounts/{sid}"), &document).await;
        assert_eq!(response.status, StatusCode::NOT_FOUND, "{sid}: {}", response.text);
        response.body["detail"].as_str().unwrap().replace(sid, "")
    };
    let expected_detail = refusal_detail("other").await;
    assert_eq!(
        refusal_detail("gone").await,
        expected_detail,
        "the error does not reveal whether the account exists"
    );
    assert_eq!(
        refusal_detail("branch").await,
        expected_detail,
        "a deleted sub-account gets the same error"
    );
    let missing = world.get("/api/v1/sub-accounts/never").await;
    assert_eq!(missing.body["detail"].as_str().unwrap().replace("never", ""), expected_detail);
}
