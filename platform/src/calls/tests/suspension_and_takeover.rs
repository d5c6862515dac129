//! Attempts that are not dialled normally because their account is suspended or their node has
//! died.

use std::sync::Arc;

use serde_json::json;
use yunling_app::auth::{Granted, Operator, SendNotices};
use yunling_app::outbound::batches;
use yunling_app::outbound::batches::change::BatchAction;
use yunling_app::outbound::notices::submit::{NoticeRequest, RequestMetadata};
use yunling_domain::{AccountId, CallId, RequestId};
use yunling_store::attempts::{self, Attempt, AttemptState};
use yunling_store::{BULK_ROWS, ConnectionTrait as _, WritePriority};
use yunling_switch_contract as engine;

use super::always_answer;
use super::rig::{self, ACCOUNT, APPLICATION, Rig, Script};
use crate::calls::cluster::recovery;
use crate::calls::cluster::recovery::InDoubtCalls;
use crate::calls::dispatch::requeue::requeue;

/// A script in which 138… numbers ring for ever, and 139… numbers answer and listen to the whole
/// notice.
pub(super) fn answer_139_only(command: &engine::Command) -> Vec<engine::EventKind> {
    match command {
        engine::Command::Dial(dial) if dial.to.starts_with("138") => {
            vec![engine::EventKind::Trying]
        }
        other => always_answer(other),
    }
}

fn principal() -> Granted<SendNotices> {
    Operator::authenticated("test").in_account(AccountId::new(ACCOUNT))
}

pub(super) async fn submit_batch(rig: &Rig, to: &str) -> RequestId {
    let body = json!({
        "appid": APPLICATION,
        "to": to,
        "contents": [{ "type": "digits", "content": "12" }],
        "times": 1,
    });
    let request = NoticeRequest::from_body(body.to_string().as_bytes()).expect("an object");
    let principal = principal();
    let slot = rig.app.batch_capacity().acquire(principal.account()).expect("a batch slot");
    let accepted =
        batches::submit(&rig.app, &principal, request, RequestMetadata::default(), &slot).await;
    accepted.expect("the batch is accepted").request_id
}

/// Starts a node whose two channels are taken by calls that ring for ever, so that further calls
/// wait.
async fn busy_rig() -> Rig {
    let limits = rig::Limits { max_calls: 1, ..rig::Limits::default() };
    let rig = Rig::start_with(Script::new(answer_139_only), limits).await;
    for callee in ["13800100001", "13800100002"] {
        rig.submit(callee).await;
    }
    rig.script.wait_for_dials(2).await;
    rig
}

async fn set_account_status(rig: &Rig, status: &str) {
    let token = "\"token\":\"0123456789abcdef0123456789abcdef\"";
    rig.change_config(token, &format!("\"status\":\"{status}\",{token}")).await;
}

/// Waits until both rows of a two-number batch are in `state`, and returns them.
async fn wait_for_both(rig: &Rig, batch: &RequestId, state: AttemptState) -> Vec<Attempt> {
    let account = AccountId::new(ACCOUNT);
    rig.until(&format!("two rows that are {state:?}"), async || {
        let rows = attempts::for_request(rig.app.store().reader(), &account, batch).await;
        let rows = rows.expect("a read");
        (rows.len() == 2 && rows.iter().all(|row| row.state == state)).then_some(rows)
    })
    .await
}

#[tokio::test]
async fn batch_resumes_when_its_account_is_reactivated() {
    let rig = busy_rig().await;
    let batch = submit_batch(&rig, "13900100001,13900100002").await;
    wait_for_both(&rig, &batch, AttemptState::Claimed).await;
    // This change suspends the account and restores the trunk limits, so both calls could get a
    // channel.
    set_account_status(&rig, "suspended").await;
    wait_for_both(&rig, &batch, AttemptState::Queued).await;
    assert_eq!((rig.script.dials().len(), rig.callbacks().await.len()), (2, 0));

    set_account_status(&rig, "active").await;
    // A resumed batch continues at once.
    for change in [BatchAction::Pause, BatchAction::Resume] {
        let changed = batches::change(&rig.app, &principal(), &batch, change).await;
        changed.expect("the batch action succeeds");
    }
    wait_for_both(&rig, &batch, AttemptState::Ended).await;
    assert_eq!(rig.script.dials().len(), 4);
}

#[tokio::test]
async fn defers_more_rows_than_fit_in_one_statement() {
    const EXTRA_ROWS: usize = 2 * BULK_ROWS + 50;
    let rig = busy_rig().await;
    let batch = submit_batch(&rig, "13900100001,13900100002").await;
    wait_for_both(&rig, &batch, AttemptState::Claimed).await;
    set_account_status(&rig, "suspended").await;
    let rows = wait_for_both(&rig, &batch, AttemptState::Queued).await;
    // As many rows as the batches of several accounts would queue.
    let (columns, call) = ("request_id, account, application, lane, to_number, to_shown", &rows[0]);
    let insert_sql = format!(
        "INSERT INTO attempt (call_id, conversation_id, {columns}, state, due_at, deadline_at, \
         try_no, created_at) WITH RECURSIVE more (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM more \
         WHERE n < {EXTRA_ROWS}) SELECT 'CA' || n, 'CV' || n, {columns}, 0, 0, deadline_at, try_no, \
         created_at FROM attempt, more WHERE call_id = '{}'",
        call.queued.call_id
    );
    execute(&rig, insert_sql).await;
    let account = AccountId::new(ACCOUNT);
    rig.until("every row to be deferred", async || {
        let rows = attempts::for_request(rig.app.store().reader(), &account, &batch).await;
        let rows = rows.expect("a read");
        assert_eq!(rows.len(), 2 + EXTRA_ROWS);
        let is_deferred =
            |row: &Attempt| row.state == AttemptState::Queued && row.queued.due_at.0 > 0;
        rows.iter().all(is_deferred).then_some(())
    })
    .await;
    assert_eq!(rig.script.dials().len(), 2);
}

/// Leaves a ringing call and a waiting call, both assigned to a node that will not return.
async fn orphan_two_calls(dir: Arc<tempfile::TempDir>, lease_until: i64) -> (CallId, CallId) {
    let script = Script::new(|command| match command {
        engine::Command::Dial(_) => {
            vec![engine::EventKind::Ringing { code: 180, early_media: false }]
        }
        _ => Vec::new(),
    });
    let limits = rig::Limits { max_calls: 1, ..rig::Limits::default() };
    let rig = Rig::open(script, dir, &limits).await;
    let ringing = rig.submit("13800100001").await;
    let other = rig.submit("13800100002").await;
    rig.wait_for_ringing(&ringing).await;
    rig.wait_for_ringing(&other).await;
    let waiting = rig.submit("13800100003").await;
    let account = AccountId::new(ACCOUNT);
    rig.until("a row waiting on this node", async || {
        let row = attempts::for_call(rig.app.store().reader(), &account, &waiting).await;
        row.expect("a read").filter(|row| row.state == AttemptState::Claimed)
    })
    .await;
    execute(&rig, format!("UPDATE attempt SET node = '10009', lease_until = {lease_until}")).await;
    (ringing, waiting)
}

async fn execute(rig: &Rig, sql: String) {
    let done = rig.app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move { Ok(tx.execute_unprepared(&sql).await.map(drop)?) })
    });
    done.await.expect("valid SQL");
}

/// Starts a node on the database of one that crashed. Also returns the ringing call and the waiting
/// call.
async fn rig_after_crash(lease_until: i64) -> (Rig, CallId, CallId) {
    let dir = rig::temp_dir();
    let first = std::thread::spawn({
        let dir = Arc::clone(&dir);
        move || {
            let runtime = tokio::runtime::Runtime::new().expect("a runtime");
            let calls = runtime.block_on(orphan_two_calls(dir, lease_until));
            runtime.shutdown_background();
            calls
        }
    });
    let (ringing, waiting) = first.join().expect("the first process dials");
    let script = Script::new(|command| match command {
        engine::Command::EndOrphan { .. } => vec![engine::EventKind::OrphanEnded {
            outcome: engine::OrphanOutcome::NeverAnswered(rig::termination(
                engine::TerminationKind::Cancelled,
            )),
        }],
        other => always_answer(other),
    });
    (Rig::open(script, dir, &rig::Limits::default()).await, ringing, waiting)
}

#[tokio::test]
async fn dead_nodes_attempts_are_taken_over() {
    let (rig, ringing, waiting) = rig_after_crash(1).await;
    let record = rig.wait_for_cdr(&ringing).await;
    assert_eq!((record.result, record.fault.as_deref()), (1, Some("platform")));
    assert_eq!(
        rig.wait_for_cdr(&waiting).await.result,
        0,
        "the queued call is dialled after the takeover"
    );
    assert_eq!(rig.script.dials().len(), 1);
}

#[tokio::test]
async fn call_from_an_unconfirmed_takeover_is_ended_by_a_later_check() {
    // The other node's lease is still valid, so nothing is taken over automatically.
    let (rig, ringing, _) = rig_after_crash(i64::MAX).await;
    let row =
        attempts::for_call(rig.app.store().reader(), &AccountId::new(ACCOUNT), &ringing).await;
    let row = row.expect("a read").expect("the row");
    let mut in_doubt = InDoubtCalls::from([(row.id, row)]);
    // (the row's node, calls to end, calls still in doubt)
    for (node, ours, left) in [("10009", 0, 1), ("10000", 1, 0), ("10000", 0, 0)] {
        execute(&rig, format!("UPDATE attempt SET node = '{node}' WHERE call_id = '{ringing}'"))
            .await;
        let settled =
            recovery::resolve_in_doubt(rig.context(), &mut in_doubt).await.expect("a read");
        assert_eq!((settled.len(), in_doubt.len()), (ours, left), "{node}");
        crate::calls::runtime::recover_all(rig.context(), settled);
    }
    assert_eq!(rig.wait_for_cdr(&ringing).await.result, 1);
    assert!(rig.script.dials().is_empty());
}

#[tokio::test]
async fn call_marked_invited_but_never_sent_ends_without_orphan_cleanup() {
    let rig = busy_rig().await;
    let call = rig.submit("13900100003").await;
    let account = AccountId::new(ACCOUNT);
    let row = rig
        .until("a row waiting on this node", async || {
            let row = attempts::for_call(rig.app.store().reader(), &account, &call).await;
            row.expect("a read").filter(|row| row.state == AttemptState::Claimed)
        })
        .await;
    // The write was committed, although the database reported a failure.
    execute(&rig, format!("UPDATE attempt SET invited_at = 1 WHERE call_id = '{call}'")).await;
    requeue(rig.context(), row).await;
    let record = rig.wait_for_cdr(&call).await;
    assert_eq!(
        (record.result, record.reason, record.fault.as_deref()),
        (1, Some(2), Some("platform"))
    );
    let commands = rig.script.commands.lock();
    assert!(commands.iter().all(|command| !matches!(command, engine::Command::EndOrphan { .. })));
    assert_eq!(commands.len(), 2, "only the first two calls are dialled");
}
