//! The operator's safeguards, as tenants and operators meet them in the API.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::compliance::safeguards::{self, NumberCheck};
use yunling_app::provisioning::apply::PlanOptions;
use yunling_app::testing::shared_fakes::apply_text;
use yunling_app::{cdrs, recordings};
use yunling_domain::conversation::Party;
use yunling_store::WritePriority;
use yunling_store::conversations::recordings::RecordingLocation;

use crate::api::tests::centre::voicemails::leave_voicemail;
use crate::api::tests::support::world::{
    ACCOUNT, APPID, HttpResponse, SPEECH_SETTINGS, TOKEN, World, basic, notices_path, sample,
    sample_with,
};

const LIST: &str = "/api/v1/platform-do-not-call";
const DAY_MS: i64 = 86_400_000;
const RETENTION: &str = "safeguards: { min_keep_days: 30 }\nrecordings: { keep_days: 1 }\n";

async fn as_operator(world: &World, method: Method, path: &str, body: &str) -> HttpResponse {
    let bearer = format!("Bearer {}", world.operator_token());
    world.send(method, path, &[("authorization", bearer.as_bytes())], body.into()).await
}

async fn as_tenant(world: &World, method: Method, path: &str, body: Value) -> HttpResponse {
    world.request(method, path, &basic(ACCOUNT, TOKEN), body).await
}

#[tokio::test]
async fn the_platform_list_refuses_requests_and_is_hidden_from_tenants() {
    let world = World::open().await;
    let file = "138 0010 0001,complaint\n13800100002\n";
    let uploaded = as_operator(&world, Method::POST, &format!("{LIST}/upload"), file).await;
    assert_eq!(uploaded.body["added"], 2);
    let found = as_operator(&world, Method::GET, &format!("{LIST}?number=013800100001"), "").await;
    assert_eq!(found.body["numbers"][0]["note"], "complaint");
    let exported = as_operator(&world, Method::GET, &format!("{LIST}.xlsx"), "").await;
    assert!(exported.workbook_xml().contains("13800100002"));

    assert_eq!(world.get("/api/v1/do-not-call").await.body["numbers"], json!([]));
    assert!(!world.get("/api/v1/audit").await.text.contains("do_not_call"));
    for list in [LIST, "/api/v1/do-not-call"] {
        let path = format!("{list}/13800100001");
        assert!(
            as_tenant(&world, Method::DELETE, &path, Value::Null).await.status.is_client_error()
        );
    }
    let refused = world.send_notice(&sample()).await;
    assert_eq!(refused.body["statusCode"], "-5", "{}", refused.text);

    as_operator(&world, Method::DELETE, &format!("{LIST}/13800100001"), "").await;
    assert_eq!(world.send_notice(&sample()).await.body["statusCode"], "0");
    let audit = as_operator(&world, Method::GET, "/api/v1/system/audit", "").await.text;
    assert!(audit.contains("do_not_call.upload") && audit.contains("do_not_call.remove"));
}

#[tokio::test]
async fn a_number_at_its_limit_is_refused_until_retry_after() {
    let world = World::open_with("safeguards: { number_limits: { per_hour: 1 } }\n").await;
    assert!(world.get("/api/v1/policy").await.text.contains("number_limits.per_hour"));
    let (path, authorization) = (notices_path(), basic(ACCOUNT, TOKEN));
    let headers = [("authorization", authorization.as_bytes()), ("idempotency-key", &b"one"[..])];
    let send_first = || world.send(Method::POST, &path, &headers, sample().to_string().into());
    let first = send_first().await.body;
    let row = world.attempt(first["callid"].as_str().unwrap()).await.queued;
    let (check, at) = (NumberCheck::new(&world.app, &row, Party::FIRST).unwrap(), row.created_at);
    let dialled = world.app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move { safeguards::record_dialled(tx, &[(&check, at)]).await })
    });
    dialled.await.unwrap();
    assert_eq!(send_first().await.body, first, "a replay is not a second call");

    let respelled = sample_with(&json!({ "to": "+86 138-0010-0001" }));
    let refused = world.send_notice(&respelled).await;
    assert_eq!(refused.body["statusCode"], "-5", "{}", refused.text);
    let wait_s: i64 = refused.header("retry-after").unwrap().parse().unwrap();
    assert!((3_500..=3_600).contains(&wait_s), "{wait_s}");
    world.clock.shift_ms(wait_s * 1_000);
    assert_eq!(world.send_notice(&respelled).await.body["statusCode"], "0");
}

#[tokio::test]
async fn a_retention_below_the_minimum_is_refused() {
    let world = World::open_with(RETENTION).await;
    let path = format!("/api/v1/applications/{APPID}");
    let put = |days: u32| {
        as_tenant(&world, Method::PUT, &path, json!({ "sid": APPID, "recording_keep_days": days }))
    };
    let account = json!({ "sid": "new", "cdr_keep_days": 29 }).to_string();
    for (field, refused) in [
        ("recording_keep_days", put(29).await),
        ("cdr_keep_days", as_operator(&world, Method::PUT, "/api/v1/accounts/new", &account).await),
    ] {
        let text = refused.text;
        assert!(text.contains(field) && text.contains("at least 30 days"), "{text}");
    }
    assert_eq!(put(30).await.status, StatusCode::OK);
}

#[tokio::test]
async fn records_outlive_deletions_and_a_short_default_until_the_minimum() {
    let world = World::open_with(RETENTION).await;
    world.finished_notice().await;
    let path = format!("/api/v1/voicemails/{}", leave_voicemail(&world).await.recording);
    let refused = as_tenant(&world, Method::DELETE, &path, Value::Null).await;
    assert_eq!(refused.status, StatusCode::CONFLICT);
    let file = world.folder.path().join("tenants.yaml");
    let prune = PlanOptions { prune: true, force: false };
    apply_text(&world.app, &file, "set: tenants.yaml\naccounts: []\n", prune).await;
    for (days, expired) in [(29, 0), (2, 1)] {
        world.clock.shift_ms(days * DAY_MS);
        assert_eq!(cdrs::expire(&world.app).await.unwrap(), expired);
        assert_eq!(recordings::expire(&world.app, RecordingLocation::Disk).await.unwrap(), expired);
    }
}

#[tokio::test]
async fn a_speech_preview_has_metadata_only_if_the_label_is_on() {
    for label in ["", "safeguards: { speech_label: { producer: Example } }\n"] {
        let world = World::open_with(&format!("{SPEECH_SETTINGS}{label}")).await;
        let file =
            as_tenant(&world, Method::POST, "/api/v1/speech", json!({ "text": "您好" })).await;
        assert_eq!(file.status, StatusCode::OK);
        assert_eq!(file.text.contains(r#""ContentProducer":"Example""#), !label.is_empty());
    }
}
