//! OpenID Connect sign-in, against a small fake provider.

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

use crate::api::tests::support::users::{ADMIN, OPERATOR, OTHER_OWNER, OWNER, PASSWORD};
use crate::api::tests::support::world::{ACCOUNT, HttpResponse, World};

const CALLBACK: &str = "http://127.0.0.1:8080/api/v1/oidc/corp/callback";

/// The provider's configured responses and recorded requests.
struct FakeProvider {
    issuer: String,
    key: EcdsaKeyPair,
    /// The claims of the next ID token, except for its nonce.
    claims: Value,
    header: Value,
    /// The UserInfo response.
    user_info: Value,
    /// The token endpoint's status and body, if it is to fail.
    failure: Option<(u16, Value)>,
    discovery_requests: u32,
    /// From the authorisation request; the ID token must return it.
    nonce: String,
    challenge: String,
}

type SharedProvider = Arc<Mutex<FakeProvider>>;

#[handler]
fn discovery(provider: Data<&SharedProvider>) -> Json<Value> {
    let mut provider = provider.lock().unwrap();
    provider.discovery_requests += 1;
    let issuer = &provider.issuer;
    Json(json!({
        "issuer": issuer,
        "authorization_endpoint": format!("{issuer}/authorize?theme=dark"),
        "token_endpoint": format!("{issuer}/token"),
        "jwks_uri": format!("{issuer}/keys"),
        "userinfo_endpoint": format!("{issuer}/userinfo"),
    }))
}

#[handler]
fn userinfo(provider: Data<&SharedProvider>, request: &poem::Request) -> Json<Value> {
    assert_eq!(request.header("authorization"), Some("Bearer access"));
    Json(provider.lock().unwrap().user_info.clone())
}

#[handler]
fn keys(provider: Data<&SharedProvider>) -> Json<Value> {
    let provider = provider.lock().unwrap();
    let point = provider.key.public_key().as_ref();
    let (x, y) = (BASE64URL.encode(&point[1..33]), BASE64URL.encode(&point[33..65]));
    Json(json!({ "keys": [
        { "kty": "EC", "crv": "P-256", "kid": "k1", "use": "sig", "alg": "ES256", "x": x, "y": y },
    ]}))
}

#[handler]
fn token(
    provider: Data<&SharedProvider>,
    request: &poem::Request,
    form: String,
) -> poem::Result<Json<Value>> {
    let provider = provider.lock().unwrap();
    if let Some((status, body)) = &provider.failure {
        let status = poem::http::StatusCode::from_u16(*status).unwrap();
        let response = poem::Response::builder().status(status).body(body.to_string());
        return Err(poem::Error::from_response(response));
    }
    let form: HashMap<_, _> = url::form_urlencoded::parse(form.as_bytes()).into_owned().collect();
    let proof = BASE64URL.encode(digest(&SHA256, form["code_verifier"].as_bytes()));
    let expected_authorization =
        format!("Basic {}", base64::engine::general_purpose::STANDARD.encode("yunling:hush+%26"));
    let is_valid = proof == provider.challenge
        && form["code"] == "the code"
        && form["redirect_uri"] == CALLBACK
        && request.header("authorization") == Some(expected_authorization.as_str());
    if !is_valid {
        return Err(poem::Error::from_status(poem::http::StatusCode::BAD_REQUEST));
    }
    let mut claims = provider.claims.clone();
    if claims["nonce"].is_null() {
        claims["nonce"] = json!(provider.nonce);
    }
    let encode = |value: &Value| BASE64URL.encode(value.to_string());
    let signing_input = format!("{}.{}", encode(&provider.header), encode(&claims));
    let signature = provider.key.sign(&SystemRandom::new(), signing_input.as_bytes()).unwrap();
    let id_token = format!("{signing_input}.{}", BASE64URL.encode(signature));
    Ok(Json(json!({ "id_token": id_token, "access_token": "access" })))
}

/// Starts the provider and a node that is configured to use it.
async fn start_provider() -> (World, SharedProvider) {
    start_provider_with("").await
}

/// Like `start_provider`, with extra provider settings, each preceded by a comma.
async fn start_provider_with(extra_settings: &str) -> (World, SharedProvider) {
    let acceptor = TcpListener::bind("127.0.0.1:0").into_acceptor().await.unwrap();
    let address = acceptor.local_addr().remove(0);
    let issuer = format!("http://{}", address.as_socket_addr().unwrap());
    let provider = Arc::new(Mutex::new(FakeProvider {
        issuer: issuer.clone(),
        key: EcdsaKeyPair::generate(&ECDSA_P256_SHA256_FIXED_SIGNING).unwrap(),
        claims: Value::Null,
        header: json!({ "alg": "ES256", "kid": "k1" }),
        user_info: json!({ "sub": "1" }),
        failure: None,
        discovery_requests: 0,
        nonce: String::new(),
        challenge: String::new(),
    }));
    let routes = Route::new()
        .at("/.well-known/openid-configuration", get(discovery))
        .at("/keys", get(keys))
        .at("/userinfo", get(userinfo))
        .at("/token", post(token))
        .data(provider.clone());
    tokio::spawn(poem::Server::new_with_acceptor(acceptor).run(routes));
    let world = World::with_users_and_settings(&format!(
        "oidc: [{{ name: corp, issuer: \"{issuer}\", client_id: yunling, client_secret: \"hush &\"{extra_settings} }}]\n"
    ))
    .await;
    (world, provider)
}

fn cookie(response: &HttpResponse) -> String {
    response.header("set-cookie").unwrap().split(';').next().unwrap().to_owned()
}

/// Follows the browser's redirect to the provider and back. Returns the callback's response.
async fn sign_in(world: &World, provider: &SharedProvider, claim_overrides: Value) -> HttpResponse {
    let started = world.request(Method::GET, "/api/v1/oidc/corp/start", "", Value::Null).await;
    assert_eq!(started.status.as_u16(), 303, "{}", started.text);
    let authorize_url = Url::parse(started.header("location").unwrap()).unwrap();
    let params: HashMap<_, _> = authorize_url.query_pairs().into_owned().collect();
    assert_eq!((params["theme"].as_str(), params["redirect_uri"].as_str()), ("dark", CALLBACK));
    assert_eq!(params["code_challenge_method"], "S256");
    {
        let mut provider = provider.lock().unwrap();
        (provider.nonce, provider.challenge) =
            (params["nonce"].clone(), params["code_challenge"].clone());
        let exp = world.app.clock().now().second() + 300;
        provider.claims = json!({
            "iss": provider.issuer, "aud": "yunling", "sub": "1", "exp": exp,
            "email": OWNER, "email_verified": true,
        });
        provider
            .claims
            .as_object_mut()
            .unwrap()
            .extend(claim_overrides.as_object().unwrap().clone());
    }
    let path = format!("/api/v1/oidc/corp/callback?code=the%20code&state={}", params["state"]);
    let state_cookie = cookie(&started);
    world.send(Method::GET, &path, &[("cookie", state_cookie.as_bytes())], Vec::new()).await
}

/// Returns the email of the user whose refresh cookie the response sets.
async fn signed_in_email(world: &World, response: &HttpResponse) -> Value {
    assert_eq!(response.header("location"), Some("/"), "{response:?}");
    let cookie = cookie(response);
    let headers = [("cookie", cookie.as_bytes()), ("sec-fetch-site", &b"same-origin"[..])];
    let response = world.send(Method::POST, "/api/v1/sessions/refresh", &headers, Vec::new()).await;
    response.body["me"]["email"].clone()
}

#[tokio::test]
async fn provider_identifies_the_user() {
    let (world, provider) = start_provider().await;
    let options = world.request(Method::GET, "/api/v1/sign-in-options", "", Value::Null).await;
    assert_eq!(
        options.body,
        json!({ "oidc": [{ "name": "corp", "title": "corp" }], "mail": false })
    );
    let response = sign_in(&world, &provider, json!({ "email": "Owner@Example.com" })).await;
    assert_eq!(signed_in_email(&world, &response).await, OWNER);

    let invitation = json!({ "email": "li@example.com", "role": "agent" });
    let owner = world.bearer(OWNER).await;
    world.request(Method::POST, "/api/v1/invitations", &owner, invitation).await;
    let redirect = sign_in_redirect(&world, &provider, json!({ "email": "li@example.com" })).await;
    assert_eq!(redirect, REFUSED, "the subject is already linked to the owner");
    let li_claims = json!({ "email": "li@example.com", "sub": "2" });
    let response = sign_in(&world, &provider, li_claims.clone()).await;
    assert_eq!(
        signed_in_email(&world, &response).await,
        "li@example.com",
        "an invited user can sign in through the provider"
    );
    assert_eq!(
        signed_in_email(&world, &sign_in(&world, &provider, li_claims).await).await,
        "li@example.com"
    );
    assert_eq!(
        world.sign_in("li@example.com", "").await.status.as_u16(),
        401,
        "no password is set"
    );
}

#[tokio::test]
async fn invalid_id_token_or_state_is_rejected() {
    let (world, provider) = start_provider().await;
    let past = world.app.clock().now().second() - 61;
    let cases = [
        json!({ "email": "stranger@example.com" }),
        json!({ "email_verified": false }),
        json!({ "email_verified": null }),
        json!({ "email": null }),
        json!({ "sub": null }),
        json!({ "sub": "" }),
        json!({ "aud": "another-client" }),
        json!({ "aud": ["yunling", "other"], "azp": "other" }),
        json!({ "iss": "https://elsewhere.example" }),
        json!({ "nonce": "another-nonce" }),
        json!({ "exp": past }),
    ];
    let assert_refused = |response: &HttpResponse, case: &str| {
        assert_eq!(response.header("location"), Some("/?signInError=provider_refused"), "{case}");
        assert!(!response.header("set-cookie").unwrap().contains("ylr_"), "{case}");
    };
    for claim_overrides in cases {
        assert_refused(
            &sign_in(&world, &provider, claim_overrides.clone()).await,
            &claim_overrides.to_string(),
        );
    }
    for header in [
        json!({ "alg": "none", "kid": "k1" }),
        json!({ "alg": "HS256", "kid": "k1" }),
        json!({ "alg": "RS256", "kid": "k1" }),
        json!({ "alg": "ES256", "kid": "k2" }),
    ] {
        provider.lock().unwrap().header = header.clone();
        assert_refused(&sign_in(&world, &provider, json!({})).await, &header.to_string());
    }
    provider.lock().unwrap().header = json!({ "alg": "ES256", "kid": "k1" });
    assert_eq!(
        signed_in_email(&world, &sign_in(&world, &provider, json!({})).await).await,
        OWNER,
        "a valid token is accepted"
    );

    // A browser without a state cookie, and one that presents another browser's code and state.
    let other = world.request(Method::GET, "/api/v1/oidc/corp/start", "", Value::Null).await;
    let state_cookie = cookie(&other);
    let path = "/api/v1/oidc/corp/callback?code=the%20code&state=anothers";
    for headers in [&[][..], &[("cookie", state_cookie.as_bytes())]] {
        assert_refused(
            &world.send(Method::GET, path, headers, Vec::new()).await,
            "another sign-in's state",
        );
    }
    let unknown = world.request(Method::GET, "/api/v1/oidc/nobody/start", "", Value::Null).await;
    assert_eq!(unknown.status.as_u16(), 404);
    assert_eq!(world.sign_in(OWNER, PASSWORD).await.status.as_u16(), 201);
}

#[tokio::test]
async fn discovery_is_cached_across_sign_ins() {
    let (world, provider) = start_provider().await;
    let start = || world.request(Method::GET, "/api/v1/oidc/corp/start", "", Value::Null);
    let started = tokio::join!(start(), start(), start());
    for response in [started.0, started.1, started.2, start().await] {
        assert!(response.header("location").unwrap().contains("/authorize?"), "{response:?}");
    }
    assert_eq!(signed_in_email(&world, &sign_in(&world, &provider, json!({})).await).await, OWNER);
    assert_eq!(provider.lock().unwrap().discovery_requests, 1);
}

#[tokio::test]
async fn unreachable_provider_redirects_with_error() {
    let settings = "oidc: [{ name: corp, issuer: \"http://127.0.0.1:1\", client_id: yunling }]\n";
    let world = World::open_with(settings).await;
    let response = world.request(Method::GET, "/api/v1/oidc/corp/start", "", Value::Null).await;
    assert_eq!(response.header("location"), Some("/?signInError=provider_unreachable"));
}

const SIGNED_IN: &str = "/";
const REFUSED: &str = "/?signInError=provider_refused";

/// Returns the redirect location of a sign-in with these claims.
async fn sign_in_redirect(
    world: &World,
    provider: &SharedProvider,
    claim_overrides: Value,
) -> String {
    sign_in(world, provider, claim_overrides).await.header("location").unwrap().to_owned()
}

#[tokio::test]
async fn a_user_is_bound_to_the_first_subject_until_a_password_reset() {
    let (world, provider) = start_provider().await;
    let admin = |subject: &str| json!({ "email": ADMIN, "sub": subject });
    for (subject, expected) in [("a", SIGNED_IN), ("b", REFUSED), ("A", REFUSED), ("a", SIGNED_IN)]
    {
        assert_eq!(
            sign_in_redirect(&world, &provider, admin(subject)).await,
            expected,
            "{subject}"
        );
    }

    let owner = world.bearer(OWNER).await;
    let path = format!("/api/v1/users/{ADMIN}/password-reset");
    let link = world.request(Method::POST, &path, &owner, Value::Null).await;
    assert_eq!(
        sign_in_redirect(&world, &provider, admin("b")).await,
        REFUSED,
        "sign-in is refused while the reset link is unused"
    );
    let (_, secret) = link.body["url"].as_str().unwrap().split_once("#token=").unwrap();
    let body = json!({ "token": secret, "password": "another long password" });
    let response = world.request(Method::POST, "/api/v1/invitations/accept", "", body).await;
    assert_eq!(response.status.as_u16(), 201, "{}", response.text);
    assert_eq!(sign_in_redirect(&world, &provider, admin("b")).await, SIGNED_IN);
    assert_eq!(sign_in_redirect(&world, &provider, admin("a")).await, REFUSED);
}

#[tokio::test]
async fn a_removed_user_leaves_no_binding() {
    let (world, provider) = start_provider().await;
    let owner = world.bearer(OWNER).await;
    for subject in ["first", "second"] {
        let invitation = json!({ "email": "li@example.com", "role": "agent" });
        world.request(Method::POST, "/api/v1/invitations", &owner, invitation).await;
        let claims = json!({ "email": "li@example.com", "sub": subject });
        assert_eq!(sign_in_redirect(&world, &provider, claims).await, SIGNED_IN, "{subject}");
        let path = "/api/v1/users/li@example.com";
        let response = world.request(Method::DELETE, path, &owner, Value::Null).await;
        assert!(response.status.is_success(), "{}", response.text);
    }
}

#[tokio::test]
async fn entras_verification_claim_is_honoured() {
    let entra = |verified: Value| json!({ "email_verified": null, "xms_edov": verified });
    let (world, provider) = start_provider().await;
    assert_eq!(sign_in_redirect(&world, &provider, entra(json!(true))).await, SIGNED_IN);
    assert_eq!(sign_in_redirect(&world, &provider, json!({ "xms_edov": false })).await, REFUSED);
    let (world, provider) = start_provider_with(", trust_email: true").await;
    assert_eq!(sign_in_redirect(&world, &provider, entra(json!(false))).await, REFUSED);
    assert_eq!(sign_in_redirect(&world, &provider, entra(Value::Null)).await, SIGNED_IN);
}

#[tokio::test]
async fn a_provider_can_be_limited_to_accounts_or_domains() {
    let accounts = format!(", accounts: [{ACCOUNT}]");
    for (limit, operator_redirect) in
        [(accounts.as_str(), REFUSED), (", domains: [Example.com]", SIGNED_IN)]
    {
        let (world, provider) = start_provider_with(limit).await;
        for (email, expected) in
            [(OWNER, SIGNED_IN), (OTHER_OWNER, REFUSED), (OPERATOR, operator_redirect)]
        {
            let claims = json!({ "email": email, "sub": email });
            assert_eq!(
                sign_in_redirect(&world, &provider, claims).await,
                expected,
                "{email}{limit}"
            );
        }
    }
}

#[tokio::test]
async fn missing_claims_come_from_user_info() {
    let (world, provider) = start_provider().await;
    let (okta, without_email) =
        (json!({ "email_verified": null }), json!({ "email": null, "email_verified": null }));
    let unverified = json!({ "email": null, "email_verified": false });
    for (claims, subject, email, verified, expected) in [
        (&okta, "1", OWNER, true, SIGNED_IN),
        (&without_email, "1", OWNER, true, SIGNED_IN),
        (&without_email, "2", OWNER, true, REFUSED),
        (&without_email, "1", OWNER, false, REFUSED),
        (&okta, "1", ADMIN, true, REFUSED),
        (&unverified, "1", OWNER, true, REFUSED),
    ] {
        let user_info = json!({ "sub": subject, "email": email, "email_verified": verified });
        provider.lock().unwrap().user_info = user_info.clone();
        assert_eq!(
            sign_in_redirect(&world, &provider, claims.clone()).await,
            expected,
            "{claims} {user_info}"
        );
    }
}

#[tokio::test]
async fn a_rejected_client_secret_is_a_refusal_and_an_outage_is_not() {
    let (world, provider) = start_provider().await;
    let body = json!({ "error": "invalid_client", "error_description": "The secret has expired." });
    for (status, expected) in
        [(400, REFUSED), (401, REFUSED), (503, "/?signInError=provider_unreachable")]
    {
        provider.lock().unwrap().failure = Some((status, body.clone()));
        assert_eq!(sign_in_redirect(&world, &provider, json!({})).await, expected, "{status}");
    }
}
