//! Emailed links, from the API request to the SMTP server.

use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::auth::Operator;
use yunling_app::config::documents;
use yunling_app::mail;
use yunling_app::provisioning::apply::{PlanOptions, apply};

use crate::adapters::smtp::Smtp;
use crate::api::tests::support::mail_sink::MailSink;
use crate::api::tests::support::users::{ADMIN, AGENT, OPERATOR};
use crate::api::tests::support::world::{ACCOUNT, HttpResponse, OTHER, World};

const RESETS: &str = "/api/v1/password-resets";

/// Makes the agent a user of two more accounts, one of which is closed.
const EXTRA_ACCOUNTS: &str = r#"
set: more
accounts:
  - { sid: other, existing: true, users: [{ email: agent@example.com, role: agent }] }
  - { sid: suspended, existing: true, users: [{ email: agent@example.com, role: agent }] }
"#;

pub(crate) async fn open() -> (World, MailSink) {
    let sink = MailSink::open().await;
    let settings = format!(
        "mail: {{ server: \"smtp://us:p%40ss@{}\", from: \"云铃 <voice@example.com>\" }}\n",
        sink.address
    );
    let world = World::with_users_and_settings(&settings).await;
    let smtp =
        Smtp::new(world.app.settings().mail.as_ref().unwrap(), world.app.settings()).unwrap();
    world.app.set_mailer(Arc::new(smtp));
    tokio::spawn(mail::run_sender(world.app.clone()));
    (world, sink)
}

/// POSTs with `Accept-Language: en` and a fixed idempotency key.
async fn post(world: &World, path: &str, authorization: &str, body: &Value) -> HttpResponse {
    let headers = [
        ("accept-language", &b"en"[..]),
        ("idempotency-key", &b"one"[..]),
        ("authorization", authorization.as_bytes()),
    ];
    let headers = if authorization.is_empty() { &headers[..2] } else { &headers[..] };
    world.send(Method::POST, path, headers, body.to_string().into_bytes()).await
}

async fn request_reset(world: &World, email: &str) -> HttpResponse {
    post(world, RESETS, "", &json!({ "email": email })).await
}

/// Sets a password using the link in an email.
async fn accept(world: &World, text: &str, password: &str) -> HttpResponse {
    let (_, token) = text.split_once("#token=").unwrap();
    let body = json!({ "token": token.lines().next().unwrap(), "password": password });
    world.request(Method::POST, "/api/v1/invitations/accept", "", body).await
}

#[tokio::test]
async fn connection_check_logs_in_and_sends_nothing() {
    let (world, sink) = open().await;
    let smtp =
        Smtp::new(world.app.settings().mail.as_ref().unwrap(), world.app.settings()).unwrap();
    assert_eq!(smtp.check_connection().await, Ok(()));
    assert!(sink.is_empty());
}

#[tokio::test]
async fn invitee_gets_the_link_by_email() {
    let (world, mut sink) = open().await;
    let admin = world.bearer(ADMIN).await;
    let invitation = json!({ "email": "li@example.com", "role": "agent" });
    for _ in 0..2 {
        // The repeated request sends no second email.
        let response = post(&world, "/api/v1/invitations", &admin, &invitation).await;
        assert_eq!(response.status, StatusCode::CREATED, "{}", response.text);
    }
    let message = sink.next().await;
    let auth_command = format!("AUTH PLAIN {}\n", BASE64.encode("\0us\0p@ss"));
    for part in [auth_command.as_str(), "MAIL FROM:<voice@example.com>", "RCPT TO:<li@example.com>"]
    {
        assert!(message.head.contains(part), "{part} in {}", message.head);
    }
    assert!(message.text.starts_with("admin@example.com has invited you"), "{}", message.text);
    assert!(message.text.contains("(Asia/Shanghai)"), "{}", message.text);
    let response = accept(&world, &message.text, "correct horse").await;
    assert_eq!(response.status, StatusCode::CREATED, "{}", response.text);

    let path = format!("/api/v1/users/{AGENT}/password-reset");
    let response = world.request(Method::POST, &path, &admin, Value::Null).await;
    assert_eq!(response.status, StatusCode::CREATED, "{}", response.text);
    let message = sink.next().await;
    assert!(message.text.starts_with("admin@example.com 申请重设您在云铃"), "{}", message.text);
    assert!(message.text.contains(response.body["url"].as_str().unwrap()), "{}", message.text);
    assert!(sink.is_empty());
}

#[tokio::test]
async fn user_resets_forgotten_password_and_signs_in() {
    let (world, mut sink) = open().await;
    let extra_accounts =
        documents::read("more.yaml", EXTRA_ACCOUNTS, world.folder.path(), &|_| None).unwrap();
    apply(&world.app, &Operator::authenticated("test"), &[extra_accounts], PlanOptions::default())
        .await
        .unwrap();
    let options = world.request(Method::GET, "/api/v1/sign-in-options", "", Value::Null).await;
    assert_eq!(options.body["mail"], true);

    for email in ["nobody@example.com", OPERATOR, "Agent@Example.com"] {
        let response = request_reset(&world, email).await;
        assert_eq!(
            (response.status, response.text.as_str()),
            (StatusCode::ACCEPTED, ""),
            "{email}"
        );
    }
    let mut texts = Vec::new();
    for _ in [ACCOUNT, OTHER] {
        let message = sink.next().await;
        assert!(message.head.contains("RCPT TO:<agent@example.com>"), "{}", message.head);
        texts.push(message.text);
    }
    let text_for = |account: &str| {
        let account_phrase = format!("the account {account} ");
        texts
            .iter()
            .find(|text| text.contains(&account_phrase))
            .unwrap_or_else(|| panic!("{texts:?}"))
    };
    assert!(text_for(OTHER).starts_with("Somebody requested a password reset"), "{texts:?}");
    let response = accept(&world, text_for(ACCOUNT), "correct horse").await;
    assert_eq!(response.status, StatusCode::CREATED, "{}", response.text);
    assert_eq!(world.sign_in(AGENT, "correct horse").await.status, StatusCode::CREATED);
    assert!(sink.is_empty(), "unknown addresses, operators and closed accounts get no link");
}

#[tokio::test]
async fn reset_requests_are_rate_limited_and_need_mail_configured() {
    let (world, _sink) = open().await;
    for email in [AGENT, "nobody@example.com"] {
        let mut accepted_count = 0;
        let refusal = loop {
            let response = request_reset(&world, email).await;
            if response.status != StatusCode::ACCEPTED {
                break response;
            }
            accepted_count += 1;
            // The wait doubles with each request, so even a slow machine reaches the limit.
            assert!(accepted_count < 12, "{email}");
        };
        assert!(accepted_count >= 3, "{email}: {accepted_count}");
        assert_eq!(refusal.status, StatusCode::TOO_MANY_REQUESTS, "{email}: {}", refusal.text);
        assert!(refusal.header("retry-after").is_some());
    }
    assert_eq!(request_reset(&world, "no address").await.body["field"], "email");

    let without_mail = World::with_users().await;
    let response = request_reset(&without_mail, AGENT).await;
    assert_eq!(
        (response.status, &response.body["code"]),
        (StatusCode::NOT_FOUND, &json!("mail_not_set_up"))
    );
}
