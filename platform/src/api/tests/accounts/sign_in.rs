//! Signing in, over HTTP.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};

use crate::api::tests::support::users::{ADMIN, AGENT, OPERATOR, OTHER_OWNER, OWNER, PASSWORD};
use crate::api::tests::support::world::{
    ACCOUNT, HttpResponse, OTHER, TOKEN, World, basic, notices_path, sample,
};

const SESSIONS: &str = "/api/v1/sessions";
const REFRESH: &str = "/api/v1/sessions/refresh";

/// Returns the `name=value` of the cookie that a response sets.
fn cookie(response: &HttpResponse) -> String {
    let set_cookie =
        response.header("set-cookie").unwrap_or_else(|| panic!("no cookie: {}", response.text));
    set_cookie.split(';').next().unwrap().to_owned()
}

async fn refresh(world: &World, cookie: &str) -> HttpResponse {
    world.send(Method::POST, REFRESH, &[("cookie", cookie.as_bytes())], Vec::new()).await
}

#[tokio::test]
async fn browser_signs_in_refreshes_and_signs_out() {
    let world = World::with_users().await;
    let response = world.sign_in(OWNER, PASSWORD).await;
    assert_eq!(response.status, StatusCode::CREATED, "{}", response.text);
    let set_cookie = response.header("set-cookie").unwrap();
    for attribute in
        ["yunling_refresh=ylr_", "; Path=/api/v1/sessions;", "; HttpOnly", "; SameSite=Strict"]
    {
        assert!(set_cookie.contains(attribute), "{attribute} in {set_cookie}");
    }
    assert!(!set_cookie.contains("Secure"), "no Secure attribute over HTTP: {set_cookie}");
    assert!(!response.text.contains("ylr_"), "the refresh token is not in the body");
    let me = &response.body["me"];
    assert_eq!((&me["role"], &me["name"]), (&json!("owner"), &json!("Owner")));
    assert_eq!(me["account"]["sid"], ACCOUNT);

    let refreshed = refresh(&world, &format!("other=1; {}", cookie(&response))).await;
    assert_eq!(refreshed.status, StatusCode::OK, "{}", refreshed.text);
    assert_ne!(cookie(&refreshed), cookie(&response));
    let bearer = format!("Bearer {}", refreshed.body["accessToken"].as_str().unwrap());
    let sessions = world.request(Method::GET, SESSIONS, &bearer, Value::Null).await;
    let [session] = sessions.body["sessions"].as_array().unwrap().as_slice() else {
        panic!("{sessions:?}")
    };
    assert_eq!(session["current"], true);
    let profile = world.request(Method::GET, "/api/v1/me", &bearer, Value::Null).await;
    assert_eq!(&profile.body, me);

    let path = format!("{SESSIONS}/current");
    let signed_out = world.request(Method::DELETE, &path, &bearer, Value::Null).await;
    assert_eq!(
        (signed_out.status, cookie(&signed_out)),
        (StatusCode::NO_CONTENT, "yunling_refresh=".into())
    );
    for response in [
        world.request(Method::GET, "/api/v1/me", &bearer, Value::Null).await,
        refresh(&world, &cookie(&refreshed)).await,
        refresh(&world, "yunling_refresh=").await,
        refresh(&world, "other=1").await,
    ] {
        assert_eq!(
            (response.status, &response.body["code"]),
            (StatusCode::UNAUTHORIZED, &json!("session_ended"))
        );
    }
}

#[tokio::test]
async fn pages_of_other_sites_neither_sign_in_nor_refresh() {
    let world = World::with_users().await;
    let cookie = cookie(&world.sign_in(OWNER, PASSWORD).await);
    let body = json!({ "email": OWNER, "password": PASSWORD }).to_string();
    let cross_origin_headers: [(&str, &[u8]); 3] = [
        ("sec-fetch-site", b"cross-site"),
        ("sec-fetch-site", b"same-site"),
        ("origin", b"https://evil.example"),
    ];
    for header in cross_origin_headers {
        for path in [SESSIONS, REFRESH, "/api/v1/password-resets"] {
            let headers = [header, ("cookie", cookie.as_bytes())];
            let response =
                world.send(Method::POST, path, &headers, body.clone().into_bytes()).await;
            let code = (response.status, &response.body["code"]);
            assert_eq!(code, (StatusCode::FORBIDDEN, &json!("foreign_page")), "{header:?} {path}");
            assert!(response.header("set-cookie").is_none(), "{header:?} {path}");
        }
    }
    let same_origin_headers =
        [("sec-fetch-site", &b"same-origin"[..]), ("cookie", cookie.as_bytes())];
    assert_eq!(
        world.send(Method::POST, REFRESH, &same_origin_headers, Vec::new()).await.status,
        StatusCode::OK
    );
}

#[tokio::test]
async fn sign_in_prevents_session_fixation() {
    let world = World::with_users().await;
    let planted_cookie = cookie(&world.sign_in(AGENT, PASSWORD).await);
    let body = json!({ "email": OWNER, "password": PASSWORD, "role": "operator", "account": null });
    let headers = [("cookie", planted_cookie.as_bytes())];
    let response =
        world.send(Method::POST, SESSIONS, &headers, body.to_string().into_bytes()).await;
    assert_eq!(response.body["me"]["role"], "owner", "a role in the request is ignored");
    assert_ne!(cookie(&response), planted_cookie);
    assert_eq!(refresh(&world, &planted_cookie).await.body["me"]["email"], AGENT);
}

#[tokio::test]
async fn failed_sign_ins_are_indistinguishable() {
    let world = World::with_users().await;
    let without_request_id = |response: HttpResponse| {
        let mut body = response.body;
        body.as_object_mut().unwrap().remove("requestId");
        (response.status, body)
    };
    let wrong_password_response = without_request_id(world.sign_in(OWNER, "wrong").await);
    assert_eq!(
        (wrong_password_response.0, &wrong_password_response.1["code"]),
        (StatusCode::UNAUTHORIZED, &json!("sign_in_refused"))
    );
    for (email, password) in [("nobody@example.com", PASSWORD), ("", ""), (OWNER, "")] {
        assert_eq!(
            without_request_id(world.sign_in(email, password).await),
            wrong_password_response,
            "{email:?} {password:?}"
        );
    }
    let response = world.sign_in(OWNER, &"x".repeat(100_000)).await;
    assert_eq!(response.status, StatusCode::PAYLOAD_TOO_LARGE, "{}", response.text);
}

#[tokio::test]
async fn roles_apply_to_both_apis() {
    let world = World::with_users().await;
    let (admin, agent) = (world.bearer(ADMIN).await, world.bearer(AGENT).await);
    let foreign = world.bearer(OTHER_OWNER).await;
    let operator = world.bearer(OPERATOR).await;
    for (case, bearer, status_code, error_code) in [
        ("an admin", &admin, "0", ""),
        ("an operator", &operator, "0", ""),
        ("an agent", &agent, "-1", "10004"),
        ("another account's owner", &foreign, "-1", "10002"),
    ] {
        let response = world.request(Method::POST, &notices_path(), bearer, sample()).await;
        assert_eq!(
            [response.envelope()[0], response.envelope()[2]],
            [status_code, error_code],
            "{case}"
        );
    }
    let new_key = json!({ "label": "excess scopes", "scopes": ["accounts:manage"] });
    let response = world.request(Method::POST, "/api/v1/api-keys", &admin, new_key).await;
    assert_eq!(
        (response.status, &response.body["field"]),
        (StatusCode::FORBIDDEN, &json!("scopes"))
    );
    let trunks = |bearer: String| {
        let world = &world;
        async move { world.request(Method::GET, "/api/v1/trunks", &bearer, Value::Null).await.status }
    };
    assert_eq!(trunks(operator).await, StatusCode::OK);
    assert_eq!(trunks(admin).await, StatusCode::FORBIDDEN);
}

#[tokio::test]
async fn the_account_to_act_in_can_be_named() {
    let world = World::with_users().await;
    let cases = [
        (world.bearer(OPERATOR).await, [403, 200, 200, 200]),
        (format!("Bearer {}", world.operator_token()), [403, 200, 200, 200]),
        (world.bearer(OWNER).await, [200, 200, 200, 403]),
        (world.bearer(ADMIN).await, [200, 200, 403, 403]),
        (basic(ACCOUNT, TOKEN), [200, 200, 200, 403]),
    ];
    for (authorization, expected) in cases {
        for (account, expected) in ["", ACCOUNT, "part", OTHER].into_iter().zip(expected) {
            let all_headers = [
                ("authorization", authorization.as_bytes()),
                ("yunling-account", account.as_bytes()),
            ];
            let headers = if account.is_empty() { &all_headers[..1] } else { &all_headers[..] };
            let response = world.send(Method::GET, "/api/v1/api-keys", headers, Vec::new()).await;
            assert_eq!(
                response.status.as_u16(),
                expected,
                "{authorization} {account:?} {}",
                response.text
            );
        }
    }
}
