//! Caller-ID pools for notices, verification codes, batches and click-to-call.

use serde_json::{Value, json};
use yunling_app::auth::Operator;
use yunling_app::config::documents;
use yunling_app::conversations::finish::{ConversationFacts, LegRecord};
use yunling_app::provisioning::apply::{Options, apply};
use yunling_app::{batches, conversations};
use yunling_domain::conversation::{Party, Summary};
use yunling_domain::{AccountId, Fault, RequestId};
use yunling_store::attempts::{self, Attempt};
use yunling_store::requests;

use super::ctc::{self, post};
use super::talks::FakeConversations;
use super::world::{ACCOUNT, Got, TENANTS, World, with};

const BEIJING: &str = "+861080001001";
const HANGZHOU: &str = "+8657180001001";
const POOLS: &str = r#"
      - { number: "01080001001", trunks: [carrier-a] }
      - { number: "057180001001", trunks: [carrier-a] }
      - number: "02180001001"
        trunks: [carrier-a]
        applications: ["22222222222222222222222222222222"]
    caller_id_pools:
      - { name: rotate, numbers: ["02180001001", "01080001001", "057180001001"], rotate: true }
      - { name: sticky, numbers: ["01080001001", "057180001001"], rotate: true, sticky: true }
      - { name: local, numbers: ["01080001001", "057180001001"], local_presence: true }
      - { name: others, numbers: ["02180001001"] }
      - name: rest
        numbers: ["01080001001", "057180001001"]
        rest: { below_percent: 50, over_calls: 1, rest_min: 60 }"#;

async fn open() -> World {
    let world = World::open().await;
    let text = TENANTS
        .replace(r#"[{ number: "01080001001", trunks: [carrier-a] }]"#, POOLS)
        .replace("queue_max_len: 3", "queue_max_len: 100");
    let document = documents::read("tenants.yaml", &text, world.folder.path(), &|_| None).unwrap();
    apply(&world.app, &Operator::proven("test"), &[document], Options::default()).await.unwrap();
    world
}

async fn send(world: &World, route: &str, changes: Value) -> Got {
    let mut body = with(&changes);
    (body["from"], body["code"]) = (changes["from"].clone(), json!("1234"));
    post(world, &format!("/Accounts/{ACCOUNT}/{route}"), &body).await
}

async fn shows(world: &World, route: &str, pool: &str, to: &str, expected: &str) -> Attempt {
    let got = send(world, route, json!({ "fromPool": pool, "to": to })).await;
    let attempt = world.attempt(got.body["callid"].as_str().expect(&got.text)).await;
    assert_eq!(attempt.queued.from_number.as_deref(), Some(expected), "{route} {pool} {to}");
    attempt
}

#[tokio::test]
async fn single_calls_follow_each_rule_of_their_pool() {
    let world = open().await;
    shows(&world, "VoiceNotices", "rotate", "13800100001", BEIJING).await;
    shows(&world, "VoiceCaptchas", "rotate", "13800100001", HANGZHOU).await;
    shows(&world, "VoiceNotices", "rotate", "13800100001", BEIJING).await;
    shows(&world, "VoiceNotices", "local", "13805710001", HANGZHOU).await;

    world.finish(shows(&world, "VoiceNotices", "sticky", "13800100002", BEIJING).await).await;
    shows(&world, "VoiceNotices", "sticky", "13800100002", BEIJING).await;
    shows(&world, "VoiceNotices", "sticky", "13800100003", HANGZHOU).await;

    // The third call goes out although both numbers rest.
    for expected in [BEIJING, HANGZHOU, BEIJING] {
        let attempt = shows(&world, "VoiceNotices", "rest", "13800100004", expected).await;
        let row = &attempt.queued;
        let unanswered = LegRecord {
            attempts: 1,
            trunk: Some("carrier-a".into()),
            ..LegRecord::undialled(row, Party::FIRST, row.created_at, Fault::Callee)
        };
        let facts =
            ConversationFacts::new(attempt, Summary::Notice { input_key: None }, vec![unanswered]);
        assert!(conversations::finish(&world.app, &facts, &[]).await.unwrap());
    }
}

#[tokio::test]
async fn batches_and_clicks_choose_for_each_number() {
    let world = open().await;
    let (reader, account) = (world.app.store().reader(), AccountId::new(ACCOUNT));
    let batch = json!({ "fromPool": "local", "to": "13805710001,13800100001" });
    let got = send(&world, "BatchVoiceNotices", batch).await;
    assert_eq!(batches::feed::feed(&world.app, None).await.unwrap().queued, 2, "{}", got.text);
    let id = RequestId::new(got.body["requestid"].as_str().unwrap());
    let rows = attempts::of_request(reader, &account, &id).await.unwrap();
    let shown: Vec<_> = rows.into_iter().filter_map(|row| row.queued.from_number).collect();
    assert_eq!(shown, [HANGZHOU, BEIJING]);

    let talks = FakeConversations::of(&world.app);
    let pools = json!({ "callerCliPool": "rotate", "calleeCliPool": "rotate" });
    let sid = ctc::clicked(&world, &pools).await;
    let id = ctc::click(&world, &sid).await.request;
    let spec = requests::get(reader, &account, &id).await.unwrap().unwrap().accepted.spec;
    assert_eq!([&spec["caller"]["line"], &spec["callee"]["line"]], [BEIJING, HANGZHOU]);
    let add = json!({ "action": "addCall", "callee": "13805710001", "calleeCliPool": "local" });
    let got = post(&world, &format!("{}/{sid}", ctc::path()), &add).await;
    assert_eq!(got.body["statusCode"], "00000", "{}", got.text);
    assert_eq!(talks.added.lock()[0].callee.line, HANGZHOU);
}

#[tokio::test]
async fn an_unusable_pool_is_refused_with_field_and_cause() {
    let world = open().await;
    for (pool, from, cause) in [
        ("nowhere", "", "pool not found"),
        ("others", "", "not allowed to use"),
        ("rotate", "01080001001", "not both"),
    ] {
        for route in ["VoiceNotices", "VoiceCaptchas", "BatchVoiceNotices"] {
            let text = send(&world, route, json!({ "fromPool": pool, "from": from })).await.text;
            assert!(text.contains("fromPool") && text.contains(cause), "{route}: {text}");
        }
        let body = ctc::with(&json!({ "calleeCliPool": pool, "calleeCli": from }));
        let text = post(&world, &ctc::path(), &body).await.text;
        assert!(text.contains("calleeCliPool") && text.contains(cause), "{text}");
    }
    assert_eq!(world.waiting().await, 0);
}
