//! Calls that wait for funds, or are refused for lack of them, before they are dialled.

use std::time::Duration;

use serde_json::{Value, json};
use yunling_app::AppError;
use yunling_app::auth::Operator;
use yunling_app::billing::ledger::{self, Posting};
use yunling_app::centre::agents::{perform_operation_as, queue_calls};
use yunling_app::outbound::batches;
use yunling_domain::batch::BatchOutcome;
use yunling_domain::centre::operation::Params;
use yunling_domain::error_code::INSUFFICIENT_FUNDS;
use yunling_domain::{AccountId, ConversationId, Micros, RequestId};
use yunling_store::batches::{BatchProgress, BatchState};

use super::always_answer;
use super::busy_node::add_hotline;
use super::rig::{self, ACCOUNT, APPLICATION, Rig, Script};
use super::suspension_and_takeover::{answer_139_only, submit_batch};

/// Long enough for a call that is not held back to be dialled.
const QUIET: Duration = Duration::from_millis(1_500);

/// Charges one yuan a minute.
fn bill(tenant: &mut Value) {
    tenant["tariffs"] = json!([{ "name": "flat", "rates": [{ "prefix": "*", "price": "1" }] }]);
    tenant["accounts"][0]["billing"] = json!({ "tariff": "flat" });
}

async fn top_up(rig: &Rig, yuan: &str, reference: &str) {
    let posting =
        Posting::top_up(yuan.parse().expect("an amount"), reference, "").expect("a top-up");
    ledger::post(&rig.app, &Operator::authenticated("test"), &AccountId::new(ACCOUNT), &posting)
        .await
        .expect("an entry");
}

async fn feed_until(
    rig: &Rig,
    id: &RequestId,
    is_reached: fn(&BatchProgress) -> bool,
) -> BatchProgress {
    let account = AccountId::new(ACCOUNT);
    rig.until("the batch's progress", async || {
        batches::feed(&rig.app, None).await.expect("a feed");
        yunling_store::batches::get(rig.app.store().reader(), &account, id, Micros(0))
            .await
            .expect("a read")
            .filter(is_reached)
    })
    .await
}

#[tokio::test]
async fn a_batch_pauses_without_funds_and_finishes_after_a_top_up() {
    let rig = Rig::start(Script::new(always_answer)).await;
    rig.edit_config(bill).await;
    top_up(&rig, "2.50", "first").await;
    let id = submit_batch(&rig, "13900100001,13900100002,13900100003,13900100004").await;
    let paused = feed_until(&rig, &id, |progress| progress.batch.state == BatchState::Paused).await;
    assert_eq!(paused.batch.pause_reason.as_deref(), Some("insufficient_funds"));
    assert_eq!((paused.done(), paused.waiting(), rig.script.dials().len()), (2, 2, 2));

    top_up(&rig, "1.50", "second").await;
    let done = feed_until(&rig, &id, |progress| progress.done() == 4).await;
    assert_eq!((done.count(BatchOutcome::Answered), rig.script.dials().len()), (4, 4));
}

#[tokio::test]
async fn a_batch_leaves_a_live_call_its_reservation_and_a_renewal() {
    let rig = Rig::start(Script::new(answer_139_only)).await;
    rig.edit_config(bill).await;
    top_up(&rig, "2", "first").await;
    rig.submit("13800100001").await;
    rig.script.wait_for_dials(1).await;
    let id = submit_batch(&rig, "13900100001").await;
    feed_until(&rig, &id, |_| true).await;
    tokio::time::sleep(QUIET).await;
    let waiting = feed_until(&rig, &id, |_| true).await;
    assert_eq!((waiting.batch.state, waiting.waiting()), (BatchState::Running, 1));
    let rows =
        yunling_store::attempts::for_request(rig.app.store().reader(), &waiting.batch.account, &id)
            .await
            .expect("a read");
    assert!(rows[0].queued.due_at <= rows[0].queued.created_at.plus_ms(1), "it was never requeued");

    rig.script.emit(&rig.script.dials()[0].leg, rig::rejected(486));
    feed_until(&rig, &id, |progress| progress.count(BatchOutcome::Answered) == 1).await;
}

async fn operate(
    rig: &Rig,
    action: &str,
    params: Value,
) -> Result<Option<ConversationId>, AppError> {
    let principal = Operator::authenticated("test").in_account(AccountId::new(ACCOUNT));
    perform_operation_as(
        &rig.app,
        &principal,
        "1001",
        action,
        Params(params.as_object().expect("an object")),
    )
    .await
}

#[tokio::test]
async fn a_customer_is_dialled_only_if_the_agents_line_can_be_paid_for_too() {
    let rig = Rig::start(Script::new(answer_139_only)).await;
    rig.edit_config(|tenant| {
        bill(tenant);
        add_hotline(tenant);
    })
    .await;
    top_up(&rig, "1", "first").await;
    operate(&rig, "login", json!({})).await.expect("a sign-in");
    let refused = operate(&rig, "callOut", json!({ "userNumber": "13800100001" })).await;
    assert_eq!(refused.expect_err("two legs").code, INSUFFICIENT_FUNDS);

    let body = json!({ "appSid": APPLICATION, "queue": "support", "to": "13800100001" });
    let principal = Operator::authenticated("test").in_account(AccountId::new(ACCOUNT));
    queue_calls::submit(&rig.app, &principal, Params(body.as_object().expect("an object")), None)
        .await
        .expect("a queue call");
    tokio::time::sleep(QUIET).await;
    assert!(rig.script.dials().is_empty());

    top_up(&rig, "1", "second").await;
    rig.script.wait_for_dials(1).await;
}
