//! Users and invitations, over HTTP.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::config::documents;
use yunling_app::provisioning::apply;
use yunling_domain::AccountId;
use yunling_store::accounts::user_auth::UserAuthState;
use yunling_store::accounts::{audit, user_auth};
use yunling_store::{PageRequest, TimeRange, WritePriority};

use crate::api::tests::support::users::{ADMIN, AGENT, ANALYST, OPERATOR, OWNER, PASSWORD};
use crate::api::tests::support::world::World;

#[tokio::test]
async fn user_is_invited_joins_and_is_removed() {
    let world = World::with_users().await;
    let admin = world.bearer(ADMIN).await;
    let request = json!({ "email": "li@example.com", "role": "agent", "name": "李雷" });
    let response = world.request(Method::POST, "/api/v1/invitations", &admin, request).await;
    assert_eq!(response.status, StatusCode::CREATED, "{}", response.text);
    let token = response.body["url"].as_str().unwrap().split_once("#token=").unwrap().1.to_owned();
    let link = json!({ "token": token });
    let inspected = world.request(Method::POST, "/api/v1/invitations/look", "", link).await;
    assert_eq!(
        (&inspected.body["email"], &inspected.body["purpose"]),
        (&json!("li@example.com"), &json!("invitation"))
    );
    let request = json!({ "token": token, "password": "correct horse" });
    let response =
        world.request(Method::POST, "/api/v1/invitations/accept", "", request.clone()).await;
    assert_eq!(
        (response.status, &response.body["me"]["role"]),
        (StatusCode::CREATED, &json!("agent"))
    );
    assert!(response.header("set-cookie").unwrap().starts_with("yunling_refresh=ylr_"));
    let li_bearer = format!("Bearer {}", response.body["accessToken"].as_str().unwrap());
    let again = world.request(Method::POST, "/api/v1/invitations/accept", "", request).await;
    assert_eq!(again.status, StatusCode::GONE);

    let role_change = json!({ "role": "analyst", "name": "Li" });
    let path = "/api/v1/users/li%40example.com";
    let response = world.request(Method::PATCH, path, &admin, role_change).await;
    assert_eq!(response.status, StatusCode::NO_CONTENT, "{}", response.text);
    let me = world.request(Method::GET, "/api/v1/me", &li_bearer, Value::Null).await;
    assert_eq!(
        (&me.body["role"], &me.body["name"]),
        (&json!("analyst"), &json!("Li")),
        "the change applies immediately"
    );
    let users = world.request(Method::GET, "/api/v1/users", &admin, Value::Null).await;
    let emails: Vec<_> =
        users.body["users"].as_array().unwrap().iter().map(|user| &user["email"]).collect();
    assert_eq!(emails, [ADMIN, AGENT, ANALYST, "li@example.com", OWNER]);

    let response = world.request(Method::DELETE, path, &admin, Value::Null).await;
    assert_eq!(response.status, StatusCode::NO_CONTENT, "{}", response.text);
    let me = world.request(Method::GET, "/api/v1/me", &li_bearer, Value::Null).await;
    assert_eq!(me.status, StatusCode::UNAUTHORIZED);
}

#[tokio::test]
async fn a_user_changes_their_own_secrets_only_with_the_password() {
    let world = World::with_users().await;
    let agent = world.bearer(AGENT).await;
    let send = async |method: Method, path: &str, body: Value| {
        let response = world.request(method, path, &agent, body).await;
        (response.status.as_u16(), response.body)
    };
    let wrong_password = json!({ "current": "x", "new": "correct horse" });
    let (status, body) = send(Method::PUT, "/api/v1/me/password", wrong_password).await;
    assert_eq!((status, &body["field"]), (401, &json!("current")));
    let short_password = json!({ "current": PASSWORD, "new": "short" });
    assert_eq!(send(Method::PUT, "/api/v1/me/password", short_password).await.0, 400);
    let valid_change = json!({ "current": PASSWORD, "new": "correct horse" });
    assert_eq!(send(Method::PUT, "/api/v1/me/password", valid_change).await.0, 204);
    let wrong_password = json!({ "password": PASSWORD });
    let (status, body) = send(Method::POST, "/api/v1/me/second-factor", wrong_password).await;
    assert_eq!(
        (status, &body["field"]),
        (401, &json!("password")),
        "the current password is required"
    );
    assert_eq!(send(Method::POST, "/api/v1/me/second-factor", Value::Null).await.0, 400);
    let password = json!({ "password": "correct horse" });
    let (status, enrolment) =
        send(Method::POST, "/api/v1/me/second-factor", password.clone()).await;
    assert_eq!(status, 201);
    assert!(enrolment["uri"].as_str().unwrap().contains(enrolment["secret"].as_str().unwrap()));
    let code = json!({ "code": "no code" });
    assert_eq!(send(Method::POST, "/api/v1/me/second-factor/confirm", code).await.0, 401);
    assert_eq!(send(Method::DELETE, "/api/v1/me/second-factor", password).await.0, 204);
}

#[tokio::test]
async fn user_document_round_trips_through_apply() {
    let world = World::with_users().await;
    let admin = world.bearer(ADMIN).await;
    let path = "/api/v1/user-documents/analyst%40example.com";
    let response = world.request(Method::GET, path, &admin, Value::Null).await;
    assert_eq!(response.body["document"], json!({ "email": ANALYST, "role": "analyst" }));
    assert_eq!(response.body["secrets"], json!({}), "no password fingerprint is exposed");
    let headers = [("authorization", admin.as_bytes()), ("accept", &b"application/yaml"[..])];
    let file = world.send(Method::GET, path, &headers, Vec::new()).await.text;
    assert!(file.starts_with("# user, version 1, managed by file:people\n"), "{file}");
    let parsed_file = documents::read("got.yaml", &file, world.folder.path(), &|_| None).unwrap();
    let plan =
        apply::plan(&world.app, &[parsed_file], apply::PlanOptions::default()).await.unwrap();
    assert!(plan.is_empty() && plan.problems.is_empty(), "{plan}\n{file}");
}

#[tokio::test]
async fn a_users_document_is_changed_by_the_rules_for_users() {
    let world = World::with_users().await;
    let (admin, owner) = (world.bearer(ADMIN).await, world.bearer(OWNER).await);
    let put = async |authorization: &str, query: &str, document: &Value| {
        let email = document["email"].as_str().unwrap().replace('@', "%40");
        let path = format!("/api/v1/user-documents/{email}{query}");
        world.request(Method::PUT, &path, authorization, document.clone()).await
    };
    let user = |email: &str, role: &str| json!({ "email": email, "role": role });
    let with_password = json!({ "email": AGENT, "role": "agent", "password": PASSWORD });
    for (authorization, document, code, field) in [
        (&admin, user(AGENT, "owner"), "scope_missing", "role"),
        (&admin, user(OWNER, "agent"), "scope_missing", ""),
        (&owner, user(OWNER, "admin"), "last_admin", ""),
        (&owner, user(AGENT, "operator"), "bad_parameter", "role"),
        (&owner, with_password, "bad_parameter", "password"),
        (&owner, user("new@example.com", "agent"), "not_found", ""),
    ] {
        for query in ["?plan=true", ""] {
            let response = put(authorization, query, &document).await;
            let error = (&response.body["code"], response.body["field"].as_str().unwrap_or(""));
            assert_eq!(error, (&json!(code), field), "{document}: {}", response.text);
        }
    }
    let path = format!("/api/v1/user-documents/{OWNER}/detach").replace('@', "%40");
    let refused = world.request(Method::POST, &path, &admin, Value::Null).await;
    assert_eq!(refused.body["code"], "scope_missing", "{}", refused.text);

    let role_change = json!({ "email": AGENT, "name": "Ann", "role": "analyst" });
    let planned = put(&admin, "?plan=true", &role_change).await;
    let changes = json!([
        { "path": "name", "to": "Ann" },
        { "path": "role", "from": "agent", "to": "analyst" },
    ]);
    assert_eq!(planned.body, json!({ "changes": changes, "problems": [] }));
    let changed = put(&admin, "", &role_change).await;
    let resource = &changed.body["resource"];
    assert_eq!((&resource["document"], &resource["owner"]), (&role_change, &json!("file:people")));
    let signed_in = world.sign_in(AGENT, PASSWORD).await;
    assert_eq!(
        signed_in.body["me"]["role"], "analyst",
        "the password is unchanged: {}",
        signed_in.text
    );
}

#[tokio::test]
async fn email_is_case_insensitive() {
    let world = World::with_users().await;
    let admin = world.bearer(ADMIN).await;
    let user_path = |rest: &str| format!("/api/v1/users/Agent%40Example.COM{rest}");
    for (method, path, body, expected) in [
        (Method::PATCH, user_path(""), json!({ "name": "Ann" }), 204),
        (Method::POST, user_path("/password-reset"), Value::Null, 201),
        (Method::DELETE, user_path("/second-factor"), Value::Null, 204),
        // The user is managed by a file, so 409 shows that the lookup succeeded.
        (Method::DELETE, user_path(""), Value::Null, 409),
        (Method::PATCH, "/api/v1/users/nobody".to_owned(), json!({ "name": "Ann" }), 404),
    ] {
        let response = world.request(method, &path, &admin, body).await;
        assert_eq!(response.status.as_u16(), expected, "{path}: {}", response.text);
    }
}

#[tokio::test]
async fn operator_token_removes_an_operators_lost_second_factor() {
    let world = World::with_users().await;
    let platform = AccountId::new("");
    let auth_state = UserAuthState {
        factor: Some("lost".to_owned()),
        ..UserAuthState::empty(&platform, OPERATOR)
    };
    let writer = world.app.store().writer();
    let write = writer.write(WritePriority::Live, move |tx| {
        Box::pin(async move { user_auth::put(tx, &auth_state).await })
    });
    write.await.unwrap();
    let response = world.sign_in(OPERATOR, PASSWORD).await;
    assert_eq!(response.body["code"], "second_factor_required", "{}", response.text);

    let token = format!("Bearer {}", world.operator_token());
    let path = |email: &str| format!("/api/v1/operators/{email}/second-factor");
    let remove = async |email: &str, authorization: &str| {
        world
            .request(Method::DELETE, &path(email), authorization, Value::Null)
            .await
            .status
            .as_u16()
    };
    let owner = world.bearer(OWNER).await;
    assert_eq!(remove(OPERATOR, &owner).await, 403);
    assert_eq!(
        remove(OWNER, &token).await,
        404,
        "an account's user is not found at operator level"
    );
    assert_eq!(remove(OPERATOR, &token).await, 204);
    assert_eq!(world.sign_in(OPERATOR, PASSWORD).await.status, StatusCode::CREATED);
    let (reader, page) = (world.app.store().reader(), PageRequest { limit: 50, after: None });
    let audit_log = audit::list(reader, &platform, TimeRange::default(), &page).await.unwrap();
    let entry = audit_log.rows.iter().find(|row| row.action == "second_factor.remove").unwrap();
    assert_eq!(entry.object, format!("user/{OPERATOR}"));
}
