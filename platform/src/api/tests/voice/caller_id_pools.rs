//! Caller-ID pools for notices, verification codes, batches and click-to-call.

use serde_json::{Value, json};
use yunling_app::auth::Operator;
use yunling_app::config::documents;
use yunling_app::conversations;
use yunling_app::conversations::finish::{ConversationDetails, LegRecord};
use yunling_app::outbound::batches;
use yunling_app::provisioning::apply::{PlanOptions, apply};
use yunling_domain::conversation::{Party, Summary};
use yunling_domain::{AccountId, Fault, RequestId};
use yunling_store::attempts::{self, Attempt};
use yunling_store::requests;

use crate::api::tests::ctc;
use crate::api::tests::ctc::post;
use crate::api::tests::support::fake_conversations::FakeConversations;
use crate::api::tests::support::world::{ACCOUNT, HttpResponse, TENANTS, World, sample_with};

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
    apply(&world.app, &Operator::authenticated("test"), &[document], PlanOptions::default())
        .await
        .unwrap();
    world
}

async fn send(world: &World, route: &str, changes: Value) -> HttpResponse {
    let mut body = sample_with(&changes);
    (body["from"], body["code"]) = (changes["from"].clone(), json!("1234"));
    post(world, &format!("/Accounts/{ACCOUNT}/{route}"), &body).await
}

async fn assert_caller_id(
    world: &World,
    route: &str,
    pool: &str,
    to: &str,
    expected: &str,
) -> Attempt {
    let response = send(world, route, json!({ "fromPool": pool, "to": to })).await;
    let attempt = world.attempt(response.body["callid"].as_str().expect(&response.text)).await;
    assert_eq!(attempt.queued.from_number.as_deref(), Some(expected), "{route} {pool} {to}");
    attempt
}

#[tokio::test]
async fn single_calls_follow_each_rule_of_their_pool() {
    let world = open().await;
    assert_caller_id(&world, "VoiceNotices", "rotate", "13800100001", BEIJING).await;
    assert_caller_id(&world, "VoiceCaptchas", "rotate", "13800100001", HANGZHOU).await;
    assert_caller_id(&world, "VoiceNotices", "rotate", "13800100001", BEIJING).await;
    assert_caller_id(&world, "VoiceNotices", "local", "13805710001", HANGZHOU).await;

    world
        .finish(assert_caller_id(&world, "VoiceNotices", "sticky", "13800100002", BEIJING).await)
        .await;
    assert_caller_id(&world, "VoiceNotices", "sticky", "13800100002", BEIJING).await;
    assert_caller_id(&world, "VoiceNotices", "sticky", "13800100003", HANGZHOU).await;

    // The third call is placed although both numbers are suspended.
    for expected in [BEIJING, HANGZHOU, BEIJING] {
        let attempt =
            assert_caller_id(&world, "VoiceNotices", "rest", "13800100004", expected).await;
        let row = &attempt.queued;
        let unanswered = LegRecord {
            attempts: 1,
            trunk: Some("carrier-a".into()),
            ..LegRecord::undialled(row, Party::FIRST, row.created_at, Fault::Callee)
        };
        let input = ConversationDetails::new(
            attempt,
            Summary::Notice { input_key: None },
            vec![unanswered],
        );
        assert!(conversations::finish(&world.app, &input, &[]).await.unwrap());
    }
}

#[tokio::test]
async fn batches_and_click_to_call_choose_a_caller_id_per_number() {
    let world = open().await;
    let (reader, account) = (world.app.store().reader(), AccountId::new(ACCOUNT));
    let batch = json!({ "fromPool": "local", "to": "13805710001,13800100001" });
    let response = send(&world, "BatchVoiceNotices", batch).await;
    assert_eq!(batches::feed::feed(&world.app, None).await.unwrap().queued, 2, "{}", response.text);
    let id = RequestId::new(response.body["requestid"].as_str().unwrap());
    let rows = attempts::for_request(reader, &account, &id).await.unwrap();
    let caller_ids: Vec<_> = rows.into_iter().filter_map(|row| row.queued.from_number).collect();
    assert_eq!(caller_ids, [HANGZHOU, BEIJING]);

    let fake_conversations = FakeConversations::install(&world.app);
    let pools = json!({ "callerCliPool": "rotate", "calleeCliPool": "rotate" });
    let sid = ctc::start_click_to_call(&world, &pools).await;
    let id = ctc::stored_click_to_call(&world, &sid).await.request;
    let spec = requests::get(reader, &account, &id).await.unwrap().unwrap().accepted.spec;
    assert_eq!([&spec["caller"]["line"], &spec["callee"]["line"]], [BEIJING, HANGZHOU]);
    let add = json!({ "action": "addCall", "callee": "13805710001", "calleeCliPool": "local" });
    let response = post(&world, &format!("{}/{sid}", ctc::path()), &add).await;
    assert_eq!(response.body["statusCode"], "00000", "{}", response.text);
    assert_eq!(fake_conversations.added.lock()[0].callee.caller_id, HANGZHOU);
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
        let body = ctc::sample_with(&json!({ "calleeCliPool": pool, "calleeCli": from }));
        let text = post(&world, &ctc::path(), &body).await.text;
        assert!(text.contains("calleeCliPool") && text.contains(cause), "{text}");
    }
    assert_eq!(world.queued_calls().await, 0);
}
