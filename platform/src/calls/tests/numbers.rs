//! Numbers whose turn does not come as usual: their account is suspended, or their node is gone.

use std::sync::Arc;

use serde_json::json;
use yunling_app::auth::{Granted, Operator, SendNotices};
use yunling_app::batches;
use yunling_app::batches::change::Change;
use yunling_app::notices::submit::{Envelope, NoticeRequest};
use yunling_domain::{AccountId, CallId, RequestId};
use yunling_store::attempts::{self, Attempt, AttemptState};
use yunling_store::{BULK_ROWS, ConnectionTrait as _, Lane};
use yunling_switch_contract as engine;

use super::obliging;
use super::rig::{self, ACCOUNT, APPLICATION, Rig, Script};
use crate::calls::cluster::recovery;
use crate::calls::cluster::recovery::Doubtful;
use crate::calls::dispatch::requeue::requeue;

/// Phones of 138… ring for ever; those of 139… answer and hear the notice to its end.
fn half_obliging(command: &engine::Command) -> Vec<engine::EventKind> {
    match command {
        engine::Command::Dial(dial) if dial.to.starts_with("138") => {
            vec![engine::EventKind::Trying]
        }
        other => obliging(other),
    }
}

fn caller() -> Granted<SendNotices> {
    Operator::proven("test").in_account(AccountId::new(ACCOUNT))
}

async fn submit_to(rig: &Rig, to: &str) -> RequestId {
    let body = json!({
        "appid": APPLICATION,
        "to": to,
        "contents": [{ "type": "digits", "content": "12" }],
        "times": 1,
    });
    let request = NoticeRequest::from_body(body.to_string().as_bytes()).expect("an object");
    let caller = caller();
    let place = rig.app.batch_room().enter(caller.account()).expect("a place");
    let accepted = batches::submit(&rig.app, &caller, request, Envelope::default(), &place).await;
    accepted.expect("the batch is accepted").request_id
}

/// A node both of whose lines ring for ever: whatever comes next waits.
async fn busy() -> Rig {
    let limits = rig::Limits { max_calls: 1, ..rig::Limits::default() };
    let rig = Rig::start_with(Script::new(half_obliging), limits).await;
    for callee in ["13800100001", "13800100002"] {
        rig.submit(callee).await;
    }
    rig.script.wait_for_dials(2).await;
    rig
}

async fn put_account(rig: &Rig, status: &str) {
    let token = "\"token\":\"0123456789abcdef0123456789abcdef\"";
    rig.change(token, &format!("\"status\":\"{status}\",{token}")).await;
}

/// The rows of a batch of two once they are all as far as that.
async fn both(rig: &Rig, batch: &RequestId, state: AttemptState) -> Vec<Attempt> {
    let account = AccountId::new(ACCOUNT);
    rig.until(&format!("two rows that are {state:?}"), async || {
        let rows = attempts::of_request(rig.app.store().reader(), &account, batch).await;
        let rows = rows.expect("a read");
        (rows.len() == 2 && rows.iter().all(|row| row.state == state)).then_some(rows)
    })
    .await
}

#[tokio::test]
async fn a_batch_goes_on_where_it_was_when_its_account_does() {
    let rig = busy().await;
    let batch = submit_to(&rig, "13900100001,13900100002").await;
    both(&rig, &batch, AttemptState::Claimed).await;
    // There are lines for both at once now, and the account is suspended.
    put_account(&rig, "suspended").await;
    both(&rig, &batch, AttemptState::Queued).await;
    assert_eq!((rig.script.dials().len(), rig.callbacks().await.len()), (2, 0));

    put_account(&rig, "active").await;
    // A batch that is resumed goes on at once.
    for change in [Change::Pause, Change::Resume] {
        let changed = batches::change(&rig.app, &caller(), &batch, change).await;
        changed.expect("it runs");
    }
    both(&rig, &batch, AttemptState::Ended).await;
    assert_eq!(rig.script.dials().len(), 4);
}

#[tokio::test]
async fn more_numbers_than_one_statement_takes_are_put_off_together() {
    const MORE: usize = 2 * BULK_ROWS + 50;
    let rig = busy().await;
    let batch = submit_to(&rig, "13900100001,13900100002").await;
    both(&rig, &batch, AttemptState::Claimed).await;
    put_account(&rig, "suspended").await;
    let rows = both(&rig, &batch, AttemptState::Queued).await;
    // As many as batches of several accounts have queued.
    let (columns, call) = ("request_id, account, application, lane, to_number, to_shown", &rows[0]);
    let more = format!(
        "INSERT INTO attempt (call_id, conversation_id, {columns}, state, due_at, deadline_at, \
         try_no, created_at) WITH RECURSIVE more (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM more \
         WHERE n < {MORE}) SELECT 'CA' || n, 'CV' || n, {columns}, 0, 0, deadline_at, try_no, \
         created_at FROM attempt, more WHERE call_id = '{}'",
        call.queued.call_id
    );
    execute(&rig, more).await;
    let account = AccountId::new(ACCOUNT);
    rig.until("every row to be put off", async || {
        let rows = attempts::of_request(rig.app.store().reader(), &account, &batch).await;
        let rows = rows.expect("a read");
        assert_eq!(rows.len(), 2 + MORE);
        let is_off = |row: &Attempt| row.state == AttemptState::Queued && row.queued.due_at.0 > 0;
        rows.iter().all(is_off).then_some(())
    })
    .await;
    assert_eq!(rig.script.dials().len(), 2);
}

/// A phone rings and a call waits for a line when the node dies, which does not come back under its
/// number.
async fn leave(folder: Arc<tempfile::TempDir>, lease_until: i64) -> (CallId, CallId) {
    let script = Script::new(|command| match command {
        engine::Command::Dial(_) => {
            vec![engine::EventKind::Ringing { code: 180, early_media: false }]
        }
        _ => Vec::new(),
    });
    let limits = rig::Limits { max_calls: 1, ..rig::Limits::default() };
    let rig = Rig::open(script, folder, &limits).await;
    let ringing = rig.submit("13800100001").await;
    let other = rig.submit("13800100002").await;
    rig.wait_for_ringing(&ringing).await;
    rig.wait_for_ringing(&other).await;
    let waiting = rig.submit("13800100003").await;
    let account = AccountId::new(ACCOUNT);
    rig.until("a row that waits here", async || {
        let row = attempts::of_call(rig.app.store().reader(), &account, &waiting).await;
        row.expect("a read").filter(|row| row.state == AttemptState::Claimed)
    })
    .await;
    execute(&rig, format!("UPDATE attempt SET node = '10009', lease_until = {lease_until}")).await;
    (ringing, waiting)
}

async fn execute(rig: &Rig, sql: String) {
    let done = rig.app.store().writer().write(Lane::Live, move |tx| {
        Box::pin(async move { Ok(tx.execute_unprepared(&sql).await.map(drop)?) })
    });
    done.await.expect("a sound statement");
}

/// A node over what such a process has left; gives the call that rang and the one that waited.
async fn after_one_that_died(lease_until: i64) -> (Rig, CallId, CallId) {
    let folder = rig::folder();
    let first = std::thread::spawn({
        let folder = Arc::clone(&folder);
        move || {
            let doomed = tokio::runtime::Runtime::new().expect("a runtime");
            let left = doomed.block_on(leave(folder, lease_until));
            doomed.shutdown_background();
            left
        }
    });
    let (ringing, waiting) = first.join().expect("the first process dials");
    let script = Script::new(|command| match command {
        engine::Command::Reap { .. } => vec![engine::EventKind::Reaped {
            outcome: engine::ReapOutcome::NeverAnswered(rig::termination(
                engine::TerminationKind::Cancelled,
            )),
        }],
        other => obliging(other),
    });
    (Rig::open(script, folder, &rig::Limits::default()).await, ringing, waiting)
}

#[tokio::test]
async fn what_a_node_left_that_is_gone_is_taken_over() {
    let (rig, ringing, waiting) = after_one_that_died(1).await;
    let record = rig.record_of(&ringing).await;
    assert_eq!((record.result, record.fault.as_deref()), (1, Some("platform")));
    assert_eq!(rig.record_of(&waiting).await.result, 0, "it had not been dialled, and is");
    assert_eq!(rig.script.dials().len(), 1);
}

#[tokio::test]
async fn a_call_that_was_taken_over_unawares_is_ended_by_a_later_look() {
    // The other node seems to live: nothing is taken over by itself.
    let (rig, ringing, _) = after_one_that_died(i64::MAX).await;
    let row = attempts::of_call(rig.app.store().reader(), &AccountId::new(ACCOUNT), &ringing).await;
    let row = row.expect("a read").expect("the row");
    let mut doubtful = Doubtful::from([(row.id, row)]);
    // (whose the row turns out to be, calls to be ended, calls still in doubt)
    for (node, ours, left) in [("10009", 0, 1), ("10000", 1, 0), ("10000", 0, 0)] {
        execute(&rig, format!("UPDATE attempt SET node = '{node}' WHERE call_id = '{ringing}'"))
            .await;
        let settled = recovery::settle(rig.context(), &mut doubtful).await.expect("a read");
        assert_eq!((settled.len(), doubtful.len()), (ours, left), "{node}");
        recovery::end_all(rig.context(), settled).await;
    }
    assert_eq!(rig.record_of(&ringing).await.result, 1);
    assert!(rig.script.dials().is_empty());
}

#[tokio::test]
async fn a_call_that_was_noted_as_dialled_and_never_left_is_ended_without_a_look_at_the_network() {
    let rig = busy().await;
    let call = rig.submit("13900100003").await;
    let account = AccountId::new(ACCOUNT);
    let row = rig
        .until("a row that waits here", async || {
            let row = attempts::of_call(rig.app.store().reader(), &account, &call).await;
            row.expect("a read").filter(|row| row.state == AttemptState::Claimed)
        })
        .await;
    // The database did note it, and said that it had not.
    execute(&rig, format!("UPDATE attempt SET invited_at = 1 WHERE call_id = '{call}'")).await;
    requeue(rig.context(), row).await;
    let record = rig.record_of(&call).await;
    assert_eq!(
        (record.result, record.reason, record.fault.as_deref()),
        (1, Some(2), Some("platform"))
    );
    let commands = rig.script.commands.lock();
    assert!(commands.iter().all(|command| !matches!(command, engine::Command::Reap { .. })));
    assert_eq!(commands.len(), 2, "nobody but the first two was dialled");
}
