//! Signing in by a provider of OpenID Connect, which is a small server of the test's own.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use aws_lc_rs::digest::{SHA256, digest};
use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64URL;
use poem::http::Method;
use poem::listener::{Acceptor as _, Listener as _, TcpListener};
use poem::web::{Data, Json};
use poem::{EndpointExt as _, Route, get, handler, post};
use serde_json::{Value, json};
use url::Url;

use super::people::{ADMIN, FOREIGN, OPERATOR, OWNER, PASSWORD};
use super::world::{ACCOUNT, Got, World};

const CALLBACK: &str = "http://127.0.0.1:8080/api/v1/oidc/corp/callback";

/// What the provider answers, and what it was asked.
struct Said {
    issuer: String,
    key: EcdsaKeyPair,
    /// The claims of the next ID token, but for its nonce.
    claims: Value,
    header: Value,
    /// The UserInfo response.
    info: Value,
    /// The token endpoint's status and body, if it is to fail.
    failure: Option<(u16, Value)>,
    /// How often it was asked for its addresses.
    asked: u32,
    /// Of the browser's visit: what has to come back.
    nonce: String,
    challenge: String,
}

type Shared = Arc<Mutex<Said>>;

#[handler]
fn discovery(said: Data<&Shared>) -> Json<Value> {
    let mut said = said.lock().unwrap();
    said.asked += 1;
    let issuer = &said.issuer;
    Json(json!({
        "issuer": issuer,
        "authorization_endpoint": format!("{issuer}/authorize?theme=dark"),
        "token_endpoint": format!("{issuer}/token"),
        "jwks_uri": format!("{issuer}/keys"),
        "userinfo_endpoint": format!("{issuer}/userinfo"),
    }))
}

#[handler]
fn userinfo(said: Data<&Shared>, request: &poem::Request) -> Json<Value> {
    assert_eq!(request.header("authorization"), Some("Bearer access"));
    Json(said.lock().unwrap().info.clone())
}

#[handler]
fn keys(said: Data<&Shared>) -> Json<Value> {
    let said = said.lock().unwrap();
    let point = said.key.public_key().as_ref();
    let (x, y) = (BASE64URL.encode(&point[1..33]), BASE64URL.encode(&point[33..65]));
    Json(json!({ "keys": [
        { "kty": "EC", "crv": "P-256", "kid": "k1", "use": "sig", "alg": "ES256", "x": x, "y": y },
    ]}))
}

#[handler]
fn token(said: Data<&Shared>, request: &poem::Request, form: String) -> poem::Result<Json<Value>> {
    let said = said.lock().unwrap();
    if let Some((status, body)) = &said.failure {
        let status = poem::http::StatusCode::from_u16(*status).unwrap();
        let response = poem::Response::builder().status(status).body(body.to_string());
        return Err(poem::Error::from_response(response));
    }
    let form: HashMap<_, _> = url::form_urlencoded::parse(form.as_bytes()).into_owned().collect();
    let proof = BASE64URL.encode(digest(&SHA256, form["code_verifier"].as_bytes()));
    let login =
        format!("Basic {}", base64::engine::general_purpose::STANDARD.encode("yunling:hush+%26"));
    let fits = proof == said.challenge
        && form["code"] == "the code"
        && form["redirect_uri"] == CALLBACK
        && request.header("authorization") == Some(login.as_str());
    if !fits {
        return Err(poem::Error::from_status(poem::http::StatusCode::BAD_REQUEST));
    }
    let mut claims = said.claims.clone();
    if claims["nonce"].is_null() {
        claims["nonce"] = json!(said.nonce);
    }
    let part = |value: &Value| BASE64URL.encode(value.to_string());
    let signed = format!("{}.{}", part(&said.header), part(&claims));
    let mark = said.key.sign(&SystemRandom::new(), signed.as_bytes()).unwrap();
    let id_token = format!("{signed}.{}", BASE64URL.encode(mark));
    Ok(Json(json!({ "id_token": id_token, "access_token": "access" })))
}

/// The provider, and a node that knows it.
async fn provided() -> (World, Shared) {
    provided_with("").await
}

/// The same with more settings of the provider, each after a comma.
async fn provided_with(more: &str) -> (World, Shared) {
    let acceptor = TcpListener::bind("127.0.0.1:0").into_acceptor().await.unwrap();
    let address = acceptor.local_addr().remove(0);
    let issuer = format!("http://{}", address.as_socket_addr().unwrap());
    let said = Arc::new(Mutex::new(Said {
        issuer: issuer.clone(),
        key: EcdsaKeyPair::generate(&ECDSA_P256_SHA256_FIXED_SIGNING).unwrap(),
        claims: Value::Null,
        header: json!({ "alg": "ES256", "kid": "k1" }),
        info: json!({ "sub": "1" }),
        failure: None,
        asked: 0,
        nonce: String::new(),
        challenge: String::new(),
    }));
    let routes = Route::new()
        .at("/.well-known/openid-configuration", get(discovery))
        .at("/keys", get(keys))
        .at("/userinfo", get(userinfo))
        .at("/token", post(token))
        .data(said.clone());
    tokio::spawn(poem::Server::new_with_acceptor(acceptor).run(routes));
    let world = World::with_people_and(&format!(
        "oidc: [{{ name: corp, issuer: \"{issuer}\", client_id: yunling, client_secret: \"hush &\"{more} }}]\n"
    ))
    .await;
    (world, said)
}

fn cookie(got: &Got) -> String {
    got.header("set-cookie").unwrap().split(';').next().unwrap().to_owned()
}

/// The browser's way there and back. Gives what it is told in the end.
async fn sign_in(world: &World, said: &Shared, changed: Value) -> Got {
    let begun = world.ask(Method::GET, "/api/v1/oidc/corp/start", "", Value::Null).await;
    assert_eq!(begun.status.as_u16(), 303, "{}", begun.text);
    let there = Url::parse(begun.header("location").unwrap()).unwrap();
    let asked: HashMap<_, _> = there.query_pairs().into_owned().collect();
    assert_eq!((asked["theme"].as_str(), asked["redirect_uri"].as_str()), ("dark", CALLBACK));
    assert_eq!(asked["code_challenge_method"], "S256");
    {
        let mut said = said.lock().unwrap();
        (said.nonce, said.challenge) = (asked["nonce"].clone(), asked["code_challenge"].clone());
        let exp = world.app.clock().now().second() + 300;
        said.claims = json!({
            "iss": said.issuer, "aud": "yunling", "sub": "1", "exp": exp,
            "email": OWNER, "email_verified": true,
        });
        said.claims.as_object_mut().unwrap().extend(changed.as_object().unwrap().clone());
    }
    let path = format!("/api/v1/oidc/corp/callback?code=the%20code&state={}", asked["state"]);
    let kept = cookie(&begun);
    world.send(Method::GET, &path, &[("cookie", kept.as_bytes())], Vec::new()).await
}

/// Whom the refresh cookie that came with an answer is of.
async fn who(world: &World, got: &Got) -> Value {
    assert_eq!(got.header("location"), Some("/"), "{got:?}");
    let cookie = cookie(got);
    let headers = [("cookie", cookie.as_bytes()), ("sec-fetch-site", &b"same-origin"[..])];
    let got = world.send(Method::POST, "/api/v1/sessions/refresh", &headers, Vec::new()).await;
    got.body["me"]["email"].clone()
}

#[tokio::test]
async fn a_provider_says_who_somebody_is() {
    let (world, said) = provided().await;
    let options = world.ask(Method::GET, "/api/v1/sign-in-options", "", Value::Null).await;
    assert_eq!(
        options.body,
        json!({ "oidc": [{ "name": "corp", "title": "corp" }], "mail": false })
    );
    let got = sign_in(&world, &said, json!({ "email": "Owner@Example.com" })).await;
    assert_eq!(who(&world, &got).await, OWNER);

    let invited = json!({ "email": "li@example.com", "role": "agent" });
    let admin = world.bearer(OWNER).await;
    world.ask(Method::POST, "/api/v1/invitations", &admin, invited).await;
    let renamed = outcome(&world, &said, json!({ "email": "li@example.com" })).await;
    assert_eq!(renamed, REFUSED, "this subject is the owner");
    let li = json!({ "email": "li@example.com", "sub": "2" });
    let got = sign_in(&world, &said, li.clone()).await;
    assert_eq!(who(&world, &got).await, "li@example.com", "an invitation is enough");
    assert_eq!(who(&world, &sign_in(&world, &said, li).await).await, "li@example.com");
    assert_eq!(world.sign_in("li@example.com", "").await.status.as_u16(), 401, "has no password");
}

#[tokio::test]
async fn what_a_provider_must_not_say_opens_nothing() {
    let (world, said) = provided().await;
    let past = world.app.clock().now().second() - 61;
    let cases = [
        json!({ "email": "stranger@example.com" }),
        json!({ "email_verified": false }),
        json!({ "email_verified": null }),
        json!({ "email": null }),
        json!({ "sub": null }),
        json!({ "sub": "" }),
        json!({ "aud": "somebody else" }),
        json!({ "aud": ["yunling", "other"], "azp": "other" }),
        json!({ "iss": "https://elsewhere.example" }),
        json!({ "nonce": "of another sign-in" }),
        json!({ "exp": past }),
    ];
    let refused = |got: &Got, what: &str| {
        assert_eq!(got.header("location"), Some("/?signInError=provider_refused"), "{what}");
        assert!(!got.header("set-cookie").unwrap().contains("ylr_"), "{what}");
    };
    for changed in cases {
        refused(&sign_in(&world, &said, changed.clone()).await, &changed.to_string());
    }
    for header in [
        json!({ "alg": "none", "kid": "k1" }),
        json!({ "alg": "HS256", "kid": "k1" }),
        json!({ "alg": "RS256", "kid": "k1" }),
        json!({ "alg": "ES256", "kid": "k2" }),
    ] {
        said.lock().unwrap().header = header.clone();
        refused(&sign_in(&world, &said, json!({})).await, &header.to_string());
    }
    said.lock().unwrap().header = json!({ "alg": "ES256", "kid": "k1" });
    assert_eq!(
        who(&world, &sign_in(&world, &said, json!({})).await).await,
        OWNER,
        "the test works"
    );

    // Another browser's code and state, and a browser that never began.
    let other = world.ask(Method::GET, "/api/v1/oidc/corp/start", "", Value::Null).await;
    let kept = cookie(&other);
    let path = "/api/v1/oidc/corp/callback?code=the%20code&state=anothers";
    for headers in [&[][..], &[("cookie", kept.as_bytes())]] {
        refused(&world.send(Method::GET, path, headers, Vec::new()).await, "a foreign state");
    }
    let unknown = world.ask(Method::GET, "/api/v1/oidc/nobody/start", "", Value::Null).await;
    assert_eq!(unknown.status.as_u16(), 404);
    assert_eq!(world.sign_in(OWNER, PASSWORD).await.status.as_u16(), 201);
}

#[tokio::test]
async fn whoever_begins_again_and_again_does_not_have_the_provider_asked_each_time() {
    let (world, said) = provided().await;
    let start = || world.ask(Method::GET, "/api/v1/oidc/corp/start", "", Value::Null);
    let begun = tokio::join!(start(), start(), start());
    for got in [begun.0, begun.1, begun.2, start().await] {
        assert!(got.header("location").unwrap().contains("/authorize?"), "{got:?}");
    }
    assert_eq!(who(&world, &sign_in(&world, &said, json!({})).await).await, OWNER);
    assert_eq!(said.lock().unwrap().asked, 1);
}

#[tokio::test]
async fn a_provider_that_is_gone_is_told_on_the_page() {
    let settings = "oidc: [{ name: corp, issuer: \"http://127.0.0.1:1\", client_id: yunling }]\n";
    let world = World::open_with(settings).await;
    let got = world.ask(Method::GET, "/api/v1/oidc/corp/start", "", Value::Null).await;
    assert_eq!(got.header("location"), Some("/?signInError=provider_unreachable"));
}

const SIGNED_IN: &str = "/";
const REFUSED: &str = "/?signInError=provider_refused";

/// Where a sign-in with these claims sends the browser.
async fn outcome(world: &World, said: &Shared, changed: Value) -> String {
    sign_in(world, said, changed).await.header("location").unwrap().to_owned()
}

#[tokio::test]
async fn a_user_is_bound_to_the_first_subject_until_a_password_reset() {
    let (world, said) = provided().await;
    let admin = |subject: &str| json!({ "email": ADMIN, "sub": subject });
    for (subject, expected) in [("a", SIGNED_IN), ("b", REFUSED), ("A", REFUSED), ("a", SIGNED_IN)]
    {
        assert_eq!(outcome(&world, &said, admin(subject)).await, expected, "{subject}");
    }

    let owner = world.bearer(OWNER).await;
    let path = format!("/api/v1/users/{ADMIN}/password-reset");
    let link = world.ask(Method::POST, &path, &owner, Value::Null).await;
    assert_eq!(outcome(&world, &said, admin("b")).await, REFUSED, "the link is still unused");
    let (_, secret) = link.body["url"].as_str().unwrap().split_once("#token=").unwrap();
    let body = json!({ "token": secret, "password": "another long password" });
    let got = world.ask(Method::POST, "/api/v1/invitations/accept", "", body).await;
    assert_eq!(got.status.as_u16(), 201, "{}", got.text);
    assert_eq!(outcome(&world, &said, admin("b")).await, SIGNED_IN);
    assert_eq!(outcome(&world, &said, admin("a")).await, REFUSED);
}

#[tokio::test]
async fn a_removed_user_leaves_no_binding() {
    let (world, said) = provided().await;
    let owner = world.bearer(OWNER).await;
    for subject in ["first", "second"] {
        let invited = json!({ "email": "li@example.com", "role": "agent" });
        world.ask(Method::POST, "/api/v1/invitations", &owner, invited).await;
        let claims = json!({ "email": "li@example.com", "sub": subject });
        assert_eq!(outcome(&world, &said, claims).await, SIGNED_IN, "{subject}");
        let path = "/api/v1/users/li@example.com";
        let got = world.ask(Method::DELETE, path, &owner, Value::Null).await;
        assert!(got.status.is_success(), "{}", got.text);
    }
}

#[tokio::test]
async fn entras_verification_claim_is_honoured() {
    let entra = |verified: Value| json!({ "email_verified": null, "xms_edov": verified });
    let (world, said) = provided().await;
    assert_eq!(outcome(&world, &said, entra(json!(true))).await, SIGNED_IN);
    assert_eq!(outcome(&world, &said, json!({ "xms_edov": false })).await, REFUSED);
    let (world, said) = provided_with(", trust_email: true").await;
    assert_eq!(outcome(&world, &said, entra(json!(false))).await, REFUSED);
    assert_eq!(outcome(&world, &said, entra(Value::Null)).await, SIGNED_IN);
}

#[tokio::test]
async fn a_provider_can_be_limited_to_accounts_or_domains() {
    let accounts = format!(", accounts: [{ACCOUNT}]");
    for (limit, operator) in [(accounts.as_str(), REFUSED), (", domains: [Example.com]", SIGNED_IN)]
    {
        let (world, said) = provided_with(limit).await;
        for (email, expected) in [(OWNER, SIGNED_IN), (FOREIGN, REFUSED), (OPERATOR, operator)] {
            let claims = json!({ "email": email, "sub": email });
            assert_eq!(outcome(&world, &said, claims).await, expected, "{email}{limit}");
        }
    }
}

#[tokio::test]
async fn missing_claims_come_from_user_info() {
    let (world, said) = provided().await;
    let (okta, bare) =
        (json!({ "email_verified": null }), json!({ "email": null, "email_verified": null }));
    let denied = json!({ "email": null, "email_verified": false });
    for (claims, subject, email, verified, expected) in [
        (&okta, "1", OWNER, true, SIGNED_IN),
        (&bare, "1", OWNER, true, SIGNED_IN),
        (&bare, "2", OWNER, true, REFUSED),
        (&bare, "1", OWNER, false, REFUSED),
        (&okta, "1", ADMIN, true, REFUSED),
        (&denied, "1", OWNER, true, REFUSED),
    ] {
        let info = json!({ "sub": subject, "email": email, "email_verified": verified });
        said.lock().unwrap().info = info.clone();
        assert_eq!(outcome(&world, &said, claims.clone()).await, expected, "{claims} {info}");
    }
}

#[tokio::test]
async fn a_rejected_client_secret_is_a_refusal_and_an_outage_is_not() {
    let (world, said) = provided().await;
    let body = json!({ "error": "invalid_client", "error_description": "The secret has expired." });
    for (status, expected) in
        [(400, REFUSED), (401, REFUSED), (503, "/?signInError=provider_unreachable")]
    {
        said.lock().unwrap().failure = Some((status, body.clone()));
        assert_eq!(outcome(&world, &said, json!({})).await, expected, "{status}");
    }
}
