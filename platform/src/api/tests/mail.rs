//! Links that come by mail, from the request to the server that takes them.

use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::auth::Operator;
use yunling_app::config::documents;
use yunling_app::mail;
use yunling_app::provisioning::apply::{Options, apply};

use super::mail_sink::MailSink;
use super::people::{ADMIN, AGENT, OPERATOR};
use super::world::{ACCOUNT, Got, OTHER, World};
use crate::smtp::Smtp;

const RESETS: &str = "/api/v1/password-resets";

/// The agent as a user of another account, and of one that is closed.
const MORE: &str = r#"
set: more
accounts:
  - { sid: other, existing: true, users: [{ email: agent@example.com, role: agent }] }
  - { sid: suspended, existing: true, users: [{ email: agent@example.com, role: agent }] }
"#;

async fn open() -> (World, MailSink) {
    let sink = MailSink::open().await;
    let settings = format!(
        "mail: {{ server: \"smtp://us:p%40ss@{}\", from: \"云铃 <voice@example.com>\" }}\n",
        sink.address
    );
    let world = World::with_people_and(&settings).await;
    let smtp =
        Smtp::new(world.app.settings().mail.as_ref().unwrap(), world.app.settings()).unwrap();
    world.app.send_mail_by(Arc::new(smtp));
    tokio::spawn(mail::keep(world.app.clone()));
    (world, sink)
}

/// A POST of somebody who reads English.
async fn post(world: &World, path: &str, authorization: &str, body: &Value) -> Got {
    let headers = [
        ("accept-language", &b"en"[..]),
        ("idempotency-key", &b"one"[..]),
        ("authorization", authorization.as_bytes()),
    ];
    let headers = if authorization.is_empty() { &headers[..2] } else { &headers[..] };
    world.send(Method::POST, path, headers, body.to_string().into_bytes()).await
}

async fn forgot(world: &World, email: &str) -> Got {
    post(world, RESETS, "", &json!({ "email": email })).await
}

/// Sets a password by the link in a letter.
async fn accept(world: &World, text: &str, password: &str) -> Got {
    let (_, token) = text.split_once("#token=").unwrap();
    let body = json!({ "token": token.lines().next().unwrap(), "password": password });
    world.ask(Method::POST, "/api/v1/invitations/accept", "", body).await
}

#[tokio::test]
async fn the_doctor_signs_in_and_sends_nothing() {
    let (world, sink) = open().await;
    let smtp =
        Smtp::new(world.app.settings().mail.as_ref().unwrap(), world.app.settings()).unwrap();
    assert_eq!(smtp.sign_in().await, Ok(()));
    assert!(sink.is_empty());
}

#[tokio::test]
async fn whoever_is_invited_gets_the_link_by_mail() {
    let (world, mut sink) = open().await;
    let admin = world.bearer(ADMIN).await;
    let wish = json!({ "email": "li@example.com", "role": "agent" });
    for _ in 0..2 {
        // The repeat sends nothing: what comes next is another letter.
        let got = post(&world, "/api/v1/invitations", &admin, &wish).await;
        assert_eq!(got.status, StatusCode::CREATED, "{}", got.text);
    }
    let letter = sink.next().await;
    let login = format!("AUTH PLAIN {}\n", BASE64.encode("\0us\0p@ss"));
    for part in [login.as_str(), "MAIL FROM:<voice@example.com>", "RCPT TO:<li@example.com>"] {
        assert!(letter.head.contains(part), "{part} in {}", letter.head);
    }
    assert!(letter.text.starts_with("admin@example.com has invited you"), "{}", letter.text);
    assert!(letter.text.contains("(Asia/Shanghai)"), "{}", letter.text);
    let got = accept(&world, &letter.text, "correct horse").await;
    assert_eq!(got.status, StatusCode::CREATED, "{}", got.text);

    let path = format!("/api/v1/users/{AGENT}/password-reset");
    let got = world.ask(Method::POST, &path, &admin, Value::Null).await;
    assert_eq!(got.status, StatusCode::CREATED, "{}", got.text);
    let letter = sink.next().await;
    assert!(letter.text.starts_with("admin@example.com 申请重设您在云铃"), "{}", letter.text);
    assert!(letter.text.contains(got.body["url"].as_str().unwrap()), "{}", letter.text);
    assert!(sink.is_empty());
}

#[tokio::test]
async fn whoever_forgot_the_password_sets_another_and_signs_in() {
    let (world, mut sink) = open().await;
    let more = documents::read("more.yaml", MORE, world.folder.path(), &|_| None).unwrap();
    apply(&world.app, &Operator::proven("test"), &[more], Options::default()).await.unwrap();
    let options = world.ask(Method::GET, "/api/v1/sign-in-options", "", Value::Null).await;
    assert_eq!(options.body["mail"], true);

    for email in ["nobody@example.com", OPERATOR, "Agent@Example.com"] {
        let got = forgot(&world, email).await;
        assert_eq!((got.status, got.text.as_str()), (StatusCode::ACCEPTED, ""), "{email}");
    }
    let mut texts = Vec::new();
    for _ in [ACCOUNT, OTHER] {
        let letter = sink.next().await;
        assert!(letter.head.contains("RCPT TO:<agent@example.com>"), "{}", letter.head);
        texts.push(letter.text);
    }
    let of = |account: &str| {
        let named = format!("the account {account} ");
        texts.iter().find(|text| text.contains(&named)).unwrap_or_else(|| panic!("{texts:?}"))
    };
    assert!(of(OTHER).starts_with("Somebody requested a password reset"), "{texts:?}");
    let got = accept(&world, of(ACCOUNT), "correct horse").await;
    assert_eq!(got.status, StatusCode::CREATED, "{}", got.text);
    assert_eq!(world.sign_in(AGENT, "correct horse").await.status, StatusCode::CREATED);
    assert!(sink.is_empty(), "nobody, operators and closed accounts get no link");
}

#[tokio::test]
async fn links_are_not_asked_for_without_end_nor_where_none_can_be_sent() {
    let (world, _sink) = open().await;
    for email in [AGENT, "nobody@example.com"] {
        let mut accepted = 0;
        let refused = loop {
            let got = forgot(&world, email).await;
            if got.status != StatusCode::ACCEPTED {
                break got;
            }
            accepted += 1;
            // Each further one waits twice as long, however slow this machine is.
            assert!(accepted < 12, "{email}");
        };
        assert!(accepted >= 3, "{email}: {accepted}");
        assert_eq!(refused.status, StatusCode::TOO_MANY_REQUESTS, "{email}: {}", refused.text);
        assert!(refused.header("retry-after").is_some());
    }
    assert_eq!(forgot(&world, "no address").await.body["field"], "email");

    let without = World::with_people().await;
    let got = forgot(&without, AGENT).await;
    assert_eq!((got.status, &got.body["code"]), (StatusCode::NOT_FOUND, &json!("mail_not_set_up")));
}
