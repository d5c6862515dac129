//! Signing in, over HTTP.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};

use crate::api::tests::support::people::{ADMIN, AGENT, FOREIGN, OPERATOR, OWNER, PASSWORD};
use crate::api::tests::support::world::{
    ACCOUNT, HttpResponse, OTHER, TOKEN, World, basic, notices_path, sample,
};

const SESSIONS: &str = "/api/v1/sessions";
const REFRESH: &str = "/api/v1/sessions/refresh";

/// Returns the `name=value` of the cookie that a response sets.
fn cookie(got: &HttpResponse) -> String {
    let set_cookie = got.header("set-cookie").unwrap_or_else(|| panic!("no cookie: {}", got.text));
    set_cookie.split(';').next().unwrap().to_owned()
}

async fn refresh(world: &World, cookie: &str) -> HttpResponse {
    world.send(Method::POST, REFRESH, &[("cookie", cookie.as_bytes())], Vec::new()).await
}

#[tokio::test]
async fn browser_signs_in_refreshes_and_signs_out() {
    let world = World::with_users().await;
    let got = world.sign_in(OWNER, PASSWORD).await;
    assert_eq!(got.status, StatusCode::CREATED, "{}", got.text);
    let set_cookie = got.header("set-cookie").unwrap();
    for attribute in
        ["yunling_refresh=ylr_", "; Path=/api/v1/sessions;", "; HttpOnly", "; SameSite=Strict"]
    {
        assert!(set_cookie.contains(attribute), "{attribute} in {set_cookie}");
    }
    assert!(!set_cookie.contains("Secure"), "this server is reached by http: {set_cookie}");
    assert!(!got.text.contains("ylr_"), "no page can read it");
    let me = &got.body["me"];
    assert_eq!((&me["role"], &me["name"]), (&json!("owner"), &json!("Owner")));
    assert_eq!(me["account"]["sid"], ACCOUNT);

    let next = refresh(&world, &format!("other=1; {}", cookie(&got))).await;
    assert_eq!(next.status, StatusCode::OK, "{}", next.text);
    assert_ne!(cookie(&next), cookie(&got));
    let bearer = format!("Bearer {}", next.body["accessToken"].as_str().unwrap());
    let mine = world.request(Method::GET, SESSIONS, &bearer, Value::Null).await;
    let [session] = mine.body["sessions"].as_array().unwrap().as_slice() else {
        panic!("{mine:?}")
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
    for got in [
        world.request(Method::GET, "/api/v1/me", &bearer, Value::Null).await,
        refresh(&world, &cookie(&next)).await,
        refresh(&world, "yunling_refresh=").await,
        refresh(&world, "other=1").await,
    ] {
        assert_eq!(
            (got.status, &got.body["code"]),
            (StatusCode::UNAUTHORIZED, &json!("session_ended"))
        );
    }
}

#[tokio::test]
async fn pages_of_other_sites_neither_sign_in_nor_refresh() {
    let world = World::with_users().await;
    let cookie = cookie(&world.sign_in(OWNER, PASSWORD).await);
    let body = json!({ "email": OWNER, "password": PASSWORD }).to_string();
    let foreign: [(&str, &[u8]); 3] = [
        ("sec-fetch-site", b"cross-site"),
        ("sec-fetch-site", b"same-site"),
        ("origin", b"https://evil.example"),
    ];
    for header in foreign {
        for path in [SESSIONS, REFRESH, "/api/v1/password-resets"] {
            let headers = [header, ("cookie", cookie.as_bytes())];
            let got = world.send(Method::POST, path, &headers, body.clone().into_bytes()).await;
            let code = (got.status, &got.body["code"]);
            assert_eq!(code, (StatusCode::FORBIDDEN, &json!("foreign_page")), "{header:?} {path}");
            assert!(got.header("set-cookie").is_none(), "{header:?} {path}");
        }
    }
    let own = [("sec-fetch-site", &b"same-origin"[..]), ("cookie", cookie.as_bytes())];
    assert_eq!(world.send(Method::POST, REFRESH, &own, Vec::new()).await.status, StatusCode::OK);
}

#[tokio::test]
async fn sign_in_prevents_session_fixation() {
    let world = World::with_users().await;
    let planted = cookie(&world.sign_in(AGENT, PASSWORD).await);
    let body = json!({ "email": OWNER, "password": PASSWORD, "role": "operator", "account": null });
    let headers = [("cookie", planted.as_bytes())];
    let got = world.send(Method::POST, SESSIONS, &headers, body.to_string().into_bytes()).await;
    assert_eq!(got.body["me"]["role"], "owner", "whoever asks gives nobody a role");
    assert_ne!(cookie(&got), planted);
    assert_eq!(refresh(&world, &planted).await.body["me"]["email"], AGENT);
}

#[tokio::test]
async fn failed_sign_ins_are_indistinguishable() {
    let world = World::with_users().await;
    let without_request_id = |got: HttpResponse| {
        let mut body = got.body;
        body.as_object_mut().unwrap().remove("requestId");
        (got.status, body)
    };
    let wrong = without_request_id(world.sign_in(OWNER, "wrong").await);
    assert_eq!((wrong.0, &wrong.1["code"]), (StatusCode::UNAUTHORIZED, &json!("sign_in_refused")));
    for (email, password) in [("nobody@example.com", PASSWORD), ("", ""), (OWNER, "")] {
        assert_eq!(
            without_request_id(world.sign_in(email, password).await),
            wrong,
            "{email:?} {password:?}"
        );
    }
    let got = world.sign_in(OWNER, &"x".repeat(100_000)).await;
    assert_eq!(got.status, StatusCode::PAYLOAD_TOO_LARGE, "{}", got.text);
}

#[tokio::test]
async fn roles_apply_to_both_apis() {
    let world = World::with_users().await;
    let (admin, agent) = (world.bearer(ADMIN).await, world.bearer(AGENT).await);
    let foreign = world.bearer(FOREIGN).await;
    let operator = world.bearer(OPERATOR).await;
    for (case, bearer, status_code, error_code) in [
        ("an admin", &admin, "0", ""),
        ("an operator", &operator, "0", ""),
        ("an agent", &agent, "-1", "10004"),
        ("another account's owner", &foreign, "-1", "10002"),
    ] {
        let got = world.request(Method::POST, &notices_path(), bearer, sample()).await;
        assert_eq!([got.envelope()[0], got.envelope()[2]], [status_code, error_code], "{case}");
    }
    let label = json!({ "label": "more than I have", "scopes": ["accounts:manage"] });
    let got = world.request(Method::POST, "/api/v1/api-keys", &admin, label).await;
    assert_eq!((got.status, &got.body["field"]), (StatusCode::FORBIDDEN, &json!("scopes")));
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
            let all = [
                ("authorization", authorization.as_bytes()),
                ("yunling-account", account.as_bytes()),
            ];
            let headers = if account.is_empty() { &all[..1] } else { &all[..] };
            let got = world.send(Method::GET, "/api/v1/api-keys", headers, Vec::new()).await;
            assert_eq!(got.status.as_u16(), expected, "{authorization} {account:?} {}", got.text);
        }
    }
}
