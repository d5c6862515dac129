//! Content that loses its approval after its call was accepted.

use serde_json::{Value, json};
use yunling_app::auth::{Granted, Operator, ScopeKind};
use yunling_app::centre::agents::flow_calls;
use yunling_app::media::review::{self, ItemFilter};
use yunling_app::outbound::batches;
use yunling_app::outbound::notices::submit::{NoticeRequest, RequestMetadata};
use yunling_domain::AccountId;
use yunling_domain::centre::operation::Params;
use yunling_domain::contents::review::ReviewStatus;
use yunling_store::PageRequest;
use yunling_switch_contract::{Command, EventKind};

use super::always_answer;
use super::rig::{self, ACCOUNT, APPLICATION, Rig, Script};

fn principal<S: ScopeKind>() -> Granted<S> {
    Operator::authenticated("test").in_account(AccountId::new(ACCOUNT))
}

/// Writes a square wave, to be applied as `hello.wav`.
fn write_file(rig: &Rig, period: usize) {
    let alaw: Vec<u8> = (0..8_000).map(|n| [0xb5, 0x35][n / period % 2]).collect();
    let path = rig.app.settings().data_dir.join("hello.wav");
    std::fs::write(path, yunling_assets::preview_wav(&alaw)).expect("a writable folder");
}

fn one_channel(tenant: &mut Value) {
    let account = &mut tenant["accounts"][0];
    account["limits"] = json!({ "max_calls": 1 });
    account["applications"][0]["media"] = json!([{ "name": "hello.wav", "file": "./hello.wav" }]);
}

fn reviewed(tenant: &mut Value) {
    one_channel(tenant);
    tenant["accounts"][0]["content_review"] = true.into();
}

/// Starts a node whose only channel is taken until [`free_channel`].
async fn busy_rig(config: fn(&mut Value)) -> Rig {
    let script = Script::new(|command| match command {
        Command::Dial(dial) if dial.to.starts_with("138") => vec![EventKind::Trying],
        other => always_answer(other),
    });
    let rig = Rig::start(script).await;
    write_file(&rig, 8);
    rig.edit_config(config).await;
    rig.submit("13800100001").await;
    rig.script.wait_for_dials(1).await;
    rig
}

fn free_channel(rig: &Rig) {
    rig.script.emit(&rig.script.dials()[0].leg, rig::rejected(486));
}

async fn approve(rig: &Rig) {
    let (filter, page) = (ItemFilter::default(), PageRequest::default());
    let view = review::list_own(&rig.app, &principal(), &filter, &page).page.rows.remove(0);
    let (operator, item) = (Operator::authenticated("test"), (&view.account.id, &*view.item.hash));
    review::decide(&rig.app, &operator, item, ReviewStatus::Approved, None).await.expect("an item");
}

fn notice(to: &str) -> Value {
    json!({ "appid": APPLICATION, "to": to, "contents": [{ "type": "voice", "content": "hello.wav" }] })
}

#[tokio::test]
async fn a_notice_queued_before_review_began_is_not_dialled() {
    let rig = busy_rig(one_channel).await;
    let call = rig.submit_body(ACCOUNT, &notice("13900100001")).await;
    rig.edit_config(reviewed).await;
    free_channel(&rig);
    assert_eq!(rig.wait_for_cdr(&call).await.rule.as_deref(), Some("content_approved"));
    assert_eq!(rig.script.dials().len(), 1);
}

/// Returns a node whose batch of two numbers has paused, because its file was replaced.
async fn rig_with_paused_batch() -> Rig {
    let rig = busy_rig(reviewed).await;
    approve(&rig).await;
    let body = notice("13900100001,13900100002").to_string();
    let request = NoticeRequest::from_body(body.as_bytes()).expect("an object");
    let slot = rig.app.batch_capacity().acquire(&AccountId::new(ACCOUNT)).expect("a batch slot");
    let batch =
        batches::submit(&rig.app, &principal(), request, RequestMetadata::default(), &slot).await;
    let id = batch.expect("the batch is accepted").request_id;
    write_file(&rig, 5);
    rig.edit_config(reviewed).await;
    free_channel(&rig);
    let paused = async || {
        let view = batches::get(&rig.app, &principal(), &id).await;
        view.expect("the batch").progress.batch.pause_reason
    };
    assert_eq!(rig.until("a pause", paused).await, "content_not_approved");
    assert_eq!(rig.script.dials().len(), 1);
    rig
}

#[tokio::test]
async fn a_batch_waits_until_its_replaced_file_is_approved() {
    let rig = rig_with_paused_batch().await;
    approve(&rig).await;
    rig.script.wait_for_dials(3).await;
}

#[tokio::test]
async fn turning_review_off_resumes_a_paused_batch() {
    let rig = rig_with_paused_batch().await;
    rig.edit_config(one_channel).await;
    batches::feed(&rig.app, None).await.expect("a feed");
    rig.script.wait_for_dials(3).await;
}

#[tokio::test]
async fn a_later_flow_plays_no_unapproved_file_and_opens_no_two_way_stream() {
    let rig = Rig::start(Script::new(always_answer)).await;
    write_file(&rig, 8);
    let server = std::net::TcpListener::bind("127.0.0.1:0").expect("a free port");
    let url = format!("ws://{}/", server.local_addr().expect("an address"));
    rig.edit_config(|tenant| {
        reviewed(tenant);
        let flow = |name: &str, steps: Value| json!({ "name": name, "application": APPLICATION, "start": "a", "steps": steps });
        let stream = json!({ "url": url, "next": ["b"], "otherwise": "b" });
        let say = json!([{ "type": "voice", "content": "hello.wav" }]);
        tenant["accounts"][0]["flows"] = json!([
            flow("first", json!({ "a": { "transfer": { "to": { "flow": "later" } } } })),
            flow("later", json!({ "a": { "stream": stream }, "b": { "hang_up": { "say": say } } })),
        ]);
    })
    .await;
    let body = json!({ "appSid": APPLICATION, "to": "13900100001", "flow": "first" });
    let params = Params(body.as_object().expect("an object"));
    let id =
        flow_calls::submit(&rig.app, &principal(), params, None).await.expect("a call").outcome;
    let ended = async || {
        let (reader, account) = (rig.app.store().reader(), AccountId::new(ACCOUNT));
        yunling_store::conversations::get(reader, &account, &id).await.expect("a read")
    };
    let events: Value = rig.until("the call's end", ended).await.event_log.unpack().expect("a log");
    let timeline = events.to_string();
    for reason in ["media streams can only listen", "is waiting for review"] {
        assert!(timeline.contains(reason), "{timeline}");
    }
    assert!(!format!("{:?}", rig.script.commands.lock()).contains("hello.wav"));
}
