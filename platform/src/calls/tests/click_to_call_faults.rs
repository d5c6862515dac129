//! Click-to-call under crashes and slow components: callbacks stay complete and accurate, and live
//! audio never waits for the disk.

use std::sync::Arc;

use serde_json::json;
use tokio::sync::watch;
use yunling_app::ports::Clock as _;
use yunling_app::requests::click_to_call_spec::ClickToCallSpec;
use yunling_domain::conversation::RecordMode;
use yunling_domain::{ApplicationId, Micros};
use yunling_store::attempts::AttemptState;
use yunling_store::conversations::recordings;
use yunling_store::conversations::recordings::RecordingState;
use yunling_store::deliveries::{self, NewDelivery};
use yunling_store::{StoreError, WritePriority, attempts};
use yunling_switch_contract::{Command, EventKind, TerminationKind};

use super::exchange::{
    CALLEE, CALLER, ClickToCallIds, Exchange, THIRD, default_spec, party_spec, single_cdr,
    third_party_spec,
};
use super::rig::{self, APPLICATION, Limits};
use crate::clock::SystemClock;

/// Runs a node until `until` returns, then crashes it. Also returns the time of the crash.
fn run_and_crash(
    dir: &Arc<tempfile::TempDir>,
    until: impl AsyncFnOnce(&Exchange) -> ClickToCallIds + Send + 'static,
) -> (ClickToCallIds, Micros) {
    run_and_crash_with(Limits::default(), dir, until)
}

fn run_and_crash_with(
    limits: Limits,
    dir: &Arc<tempfile::TempDir>,
    until: impl AsyncFnOnce(&Exchange) -> ClickToCallIds + Send + 'static,
) -> (ClickToCallIds, Micros) {
    let dir = Arc::clone(dir);
    let first = std::thread::spawn(move || {
        let runtime = tokio::runtime::Runtime::new().expect("a runtime");
        let click = runtime.block_on(async {
            let exchange = Exchange::open_with(dir, limits, |_| None).await;
            until(&exchange).await
        });
        runtime.shutdown_background();
        (click, SystemClock.now())
    });
    first.join().expect("the first process reaches the crash point")
}

async fn connect(exchange: &Exchange, click: &ClickToCallIds) {
    exchange.simulate(CALLER, "answers").await;
    exchange.simulate(CALLEE, "answers").await;
    exchange.wait_for_audio_sources(CALLEE, &[CALLER]).await;
    wait_for_rows(exchange, click, "two legs stored as answered", |rows| {
        rows.iter().filter(|row| row.state == AttemptState::Answered).count() == 2
    })
    .await;
}

async fn wait_for_rows(
    exchange: &Exchange,
    click: &ClickToCallIds,
    description: &str,
    wanted: impl Fn(&[attempts::Attempt]) -> bool,
) {
    let reader = exchange.rig.app.store().reader();
    let account = Exchange::account();
    exchange
        .rig
        .until(description, async || {
            let rows = attempts::for_request(reader, &account, &click.request).await;
            wanted(&rows.expect("a read")).then_some(())
        })
        .await;
}

/// Crashes a connected call once its checkpoint is stored, and restarts with rescue on.
async fn rescue(is_caller_gone: bool) -> (Exchange, ClickToCallIds, Micros) {
    let dir = rig::temp_dir();
    let (click, crashed_at) = run_and_crash(&dir, async |exchange: &Exchange| {
        let click = exchange.start_click_to_call(&default_spec()).await;
        connect(exchange, &click).await;
        let is_stored = async || {
            checkpoint(exchange, &click).await.filter(|json| !json.contains(r#""bridged_at":null"#))
        };
        exchange.rig.until("a checkpoint after the bridge", is_stored).await;
        click
    });
    let (limits, caller) = (Limits { rescue_calls: true, ..Limits::default() }, click.call.clone());
    let refuse = move |command: &Command| {
        let is_caller =
            matches!(command, Command::Resume(it) if it.leg.as_str() == caller.as_str());
        (is_caller && is_caller_gone).then(|| vec![rig::ended(TerminationKind::Rejected)])
    };
    (Exchange::open_with(dir, limits, refuse).await, click, crashed_at)
}

async fn checkpoint(exchange: &Exchange, click: &ClickToCallIds) -> Option<String> {
    let (reader, account) = (exchange.rig.app.store().reader(), Exchange::account());
    let row = attempts::for_call(reader, &account, &click.call).await.expect("a read")?;
    attempts::read_checkpoint(reader, &account, row.id).await.expect("a read")
}

#[tokio::test]
async fn rescued_call_can_be_cancelled_and_repeats_no_callback() {
    let (exchange, click, crashed_at) = rescue(false).await;
    exchange.wait_for_state(&click, |state| state.phase.name() == "connected").await;
    exchange.cancel(&Exchange::account(), &click.conversation).await;
    let end = exchange.wait_for_end(&click).await;
    assert_eq!(end.ended_by, "api");
    assert!(end.bridged_at.is_some_and(|at| at < crashed_at) && end.ended_at > crashed_at);
    let callbacks = exchange.callbacks(&click).await;
    single_cdr(&callbacks.cdrs, "after a rescue");
    let seqs: Vec<_> = callbacks.bodies.iter().map(|body| &body["seq"]).collect();
    assert_eq!(seqs, ["0", "1", "2", "3", "4", "5"], "{:?}", callbacks.statuses);
    assert!(exchange.rig.script.dials().is_empty());
    assert_eq!(checkpoint(&exchange, &click).await, None);
}

#[tokio::test]
async fn failed_reinvite_hangs_up_the_other_party() {
    let (exchange, click, crashed_at) = rescue(true).await;
    assert_eq!(exchange.wait_for_end(&click).await.ended_by, "platform");
    let records = exchange.records(&click).await;
    assert!(records[0].ended_at == records[1].ended_at && records[0].ended_at <= crashed_at);
    let callee = records[1].call_id.as_str();
    let is_hang_up =
        |it: &Command| matches!(it, Command::HangUp { leg, .. } if leg.as_str() == callee);
    assert!(exchange.rig.script.commands.lock().iter().any(is_hang_up));
}

#[tokio::test]
async fn leg_that_ended_before_a_crash_keeps_its_outcome() {
    let dir = rig::temp_dir();
    let (click, _) = run_and_crash(&dir, async |exchange: &Exchange| {
        let click = exchange.start_click_to_call(&default_spec()).await;
        connect(exchange, &click).await;
        let account = Exchange::account();
        exchange.add_party(&account, &click.conversation, third_party_spec()).await.expect("added");
        exchange.simulate(THIRD, "rings").await;
        exchange.simulate(THIRD, "rejects 480").await;
        wait_for_rows(exchange, &click, "an ended leg", |rows| {
            rows.iter().any(|row| row.leg_result.is_some())
        })
        .await;
        click
    });
    let exchange = Exchange::open_with(dir, Limits::default(), |_| None).await;
    exchange.wait_for_end(&click).await;
    let records = exchange.records(&click).await;
    let left = &records[2];
    assert_eq!((left.cause.as_str(), left.fault.as_deref()), ("no-answer", Some("callee")));
    assert_eq!((left.sip_code, left.answered_at), (Some(480), None));
    let callbacks = exchange.callbacks(&click).await;
    let cdr = single_cdr(&callbacks.cdrs, "a leg had ended");
    assert_eq!(
        (&cdr["cdrs"][0]["to"], &cdr["cdrs"][0]["cause"]),
        (&THIRD.into(), &"no-answer".into())
    );
    let completed = format!("{THIRD} completed no-answer");
    assert_eq!(callbacks.statuses.iter().filter(|status| **status == completed).count(), 1);
}

/// A leg that got no channel has a CDR and a `completed` callback, although it was never dialled
/// and its node crashed before the conversation ended.
#[tokio::test]
async fn a_leg_that_was_refused_before_a_crash_is_not_forgotten() {
    let dir = rig::temp_dir();
    let one_call_per_trunk = || Limits { max_calls: 1, ..Limits::default() };
    let (click, _) = run_and_crash_with(one_call_per_trunk(), &dir, async |exchange: &Exchange| {
        let click = exchange.start_click_to_call(&default_spec()).await;
        exchange.rig.script.wait_for_dials(1).await;
        // Take the other trunk's only channel.
        let (account, held) = (Exchange::account(), exchange.new_ids());
        let application = ApplicationId::new(APPLICATION);
        let conversations = exchange.conversations();
        let reserved =
            conversations.reserve(&account, &application, &held.conversation, &party_spec(CALLER));
        reserved.expect("the second line is free");
        // The conversation stays up while the caller hears the failure prompt.
        exchange.simulate(CALLER, "answers").await;
        wait_for_rows(exchange, &click, "the rejected leg's row", |rows| rows.len() == 2).await;
        click
    });
    let exchange = Exchange::open_with(dir, one_call_per_trunk(), |_| None).await;
    exchange.wait_for_end(&click).await;
    let dials = exchange.rig.script.dials();
    assert!(dials.is_empty(), "no call is dialled after a crash: {dials:?}");
    let records = exchange.records(&click).await;
    assert_eq!(records.len(), 2, "{records:?}");
    let refused = &records[1];
    assert_eq!((refused.cause.as_str(), refused.fault.as_deref()), ("failed", Some("platform")));
    assert_eq!((refused.trunk.as_deref(), refused.sip_code), (None, None));
    assert!(refused.rule.as_deref().is_some_and(|rule| rule.starts_with("carrier-")));
    let callbacks = exchange.callbacks(&click).await;
    let cdr = single_cdr(&callbacks.cdrs, "a leg was rejected");
    assert_eq!(
        (&cdr["cdrs"][0]["to"], &cdr["cdrs"][0]["cause"]),
        (&CALLEE.into(), &"failed".into())
    );
    for status in ["initiated", "completed failed"] {
        let status = format!("{CALLEE} {status}");
        let count = callbacks.statuses.iter().filter(|callbacks| **callbacks == status).count();
        assert_eq!(count, 1, "{status}: {:?}", callbacks.statuses);
    }
}

/// Downtime is not counted as talk time, even if the trunk was removed meanwhile.
#[tokio::test]
async fn downtime_is_not_talk_time_when_the_trunk_was_removed() {
    let dir = rig::temp_dir();
    let (click, crashed_at) = run_and_crash(&dir, async |exchange: &Exchange| {
        exchange.rig.change_config("carrier-a", "carrier-x").await;
        let click = exchange.start_click_to_call(&default_spec()).await;
        connect(exchange, &click).await;
        exchange.rig.reset_config().await;
        click
    });
    let exchange = Exchange::open_with(dir, Limits::default(), |_| None).await;
    exchange.wait_for_end(&click).await;
    let is_end_orphan = |command: &Command| matches!(command, Command::EndOrphan { .. });
    assert!(
        !exchange.rig.script.commands.lock().iter().any(is_end_orphan),
        "no EndOrphan is sent for a removed trunk"
    );
    for record in exchange.records(&click).await {
        assert!(record.ended_at <= crashed_at, "{record:?} after {crashed_at:?}");
        assert_eq!(
            (record.cause.as_str(), record.trunk.as_deref()),
            ("completed", Some("carrier-x"))
        );
    }
}

/// An earlier try queued the caller's `initiated` callback but never dialled.
#[tokio::test]
async fn initiated_callback_is_always_followed_by_completed() {
    let exchange = Exchange::open().await;
    let click = exchange.new_ids();
    let initiated = NewDelivery {
        id: format!("msg_{}_initiated", click.call),
        application: ApplicationId::new(APPLICATION),
        conversation_id: Some(click.conversation.clone()),
        seq: 0,
        kind: "click.status".to_owned(),
        url: "http://127.0.0.1:9/talk-status".to_owned(),
        url_source: None,
        body: json!({ "to": "12306", "callStatus": "initiated", "callCause": "" }).to_string(),
        created_at: exchange.rig.app.clock().now(),
    };
    let writer = exchange.rig.app.store().writer();
    let stored = writer.write(WritePriority::Live, move |tx| {
        Box::pin(async move { deliveries::insert(tx, &Exchange::account(), &initiated).await })
    });
    stored.await.expect("a callback is stored");
    let spec = ClickToCallSpec { caller: party_spec("12306"), ..default_spec() };
    exchange.store(&click, &spec).await;
    exchange.wait_for_end(&click).await;
    let callbacks = exchange.callbacks(&click).await;
    assert_eq!(callbacks.statuses, ["12306 initiated", "12306 completed failed"]);
    assert_eq!(callbacks.bodies[1]["seq"], "1");
    assert_eq!(single_cdr(&callbacks.cdrs, "undialled")["byeType"], "0");
    assert!(exchange.rig.script.dials().is_empty());
}

/// Blocks the store's writer until the result is dropped.
async fn hold_writer(exchange: &Exchange) -> watch::Sender<()> {
    let ((held, mut is_held), (release, mut released)) = (watch::channel(()), watch::channel(()));
    let writer = exchange.rig.app.store().writer().clone();
    tokio::spawn(async move {
        let holding = writer.write(WritePriority::Live, move |_| {
            Box::pin(async move {
                let _ = held.send(());
                let _ = released.changed().await;
                Ok::<_, StoreError>(())
            })
        });
        holding.await
    });
    is_held.changed().await.expect("the writer is blocked");
    release
}

#[tokio::test]
async fn a_call_that_ends_before_its_recording_starts_leaves_no_failed_recording() {
    let exchange = Exchange::open().await;
    let click = exchange
        .start_click_to_call(&ClickToCallSpec { record: RecordMode::FromAnswer, ..default_spec() })
        .await;
    exchange.simulate(CALLER, "answers").await;
    exchange.simulate(CALLEE, "rings").await;
    let release = hold_writer(&exchange).await;
    exchange.simulate(CALLEE, "answers").await;
    exchange.wait_for_audio_sources(CALLER, &[CALLEE]).await;
    exchange.simulate(CALLER, "leaves").await;
    let hangs_up = |command: &Command| matches!(command, Command::HangUp { .. });
    let hung_up = |commands: &[Command]| commands.iter().any(hangs_up).then_some(());
    exchange.rig.script.wait_for("the callee's BYE", hung_up).await;
    drop(release);
    assert_eq!(exchange.wait_for_end(&click).await.recording, None);
    let (reader, account) = (exchange.rig.app.store().reader(), Exchange::account());
    let is_gone = async || {
        let row = recordings::for_conversation(reader, &account, &click.conversation).await;
        row.expect("a read").is_none().then_some(())
    };
    exchange.rig.until("no recording", is_gone).await;
}

/// The parties hear each other at once, however long the database takes to store the recording's row.
#[tokio::test]
async fn bridge_does_not_wait_for_the_recording_row() {
    let exchange = Exchange::open().await;
    let spec = ClickToCallSpec { record: RecordMode::FromAnswer, ..default_spec() };
    let click = exchange.start_click_to_call(&spec).await;
    exchange.simulate(CALLER, "answers").await;
    exchange.simulate(CALLEE, "rings").await;
    let release = hold_writer(&exchange).await;
    exchange.simulate(CALLEE, "answers").await;
    exchange.wait_for_audio_sources(CALLER, &[CALLEE]).await;
    exchange.wait_for_audio_sources(CALLEE, &[CALLER]).await;
    let is_record = |command: &Command| matches!(command, Command::Record(_));
    assert!(
        !exchange.rig.script.commands.lock().iter().any(is_record),
        "recording starts only after its rows are stored"
    );
    drop(release);
    let recorded = |commands: &[Command]| commands.iter().any(is_record).then_some(());
    exchange.rig.script.wait_for("a recording", recorded).await;
    exchange.simulate(CALLER, "leaves").await;
    let end = exchange.wait_for_end(&click).await;
    assert!(end.recording.is_some());
}

/// The CDR is sent without the recording after 10 s. The recording becomes available once it is
/// complete.
#[tokio::test]
async fn slow_recording_is_published_late() {
    let slow = |command: &Command| match command {
        Command::StopRecording { .. } => Some(Vec::new()),
        _ => None,
    };
    let exchange = Exchange::open_with(rig::temp_dir(), Limits::default(), slow).await;
    let spec = ClickToCallSpec { record: RecordMode::FromAnswer, ..default_spec() };
    let click = exchange.start_click_to_call(&spec).await;
    exchange.simulate(CALLER, "answers").await;
    exchange.simulate(CALLEE, "answers").await;
    let find = |commands: &[Command]| {
        commands.iter().find_map(|command| match command {
            Command::Record(recording) => Some((**recording).clone()),
            _ => None,
        })
    };
    let recording = exchange.rig.script.wait_for("a recording", find).await;
    exchange.simulate(CALLER, "leaves").await;
    let end = exchange.wait_for_end(&click).await;
    let callbacks = exchange.callbacks(&click).await;
    assert_eq!(single_cdr(&callbacks.cdrs, "a slow recording")["recordingUrl"], "");
    let id = end.recording.expect("the conversation has a recording ID");
    let (app, account) = (&exchange.rig.app, Exchange::account());
    let state = async || {
        let row = recordings::get(app.store().reader(), &account, &id).await.expect("a read");
        row.expect("the recording is stored").state
    };
    assert_eq!(state().await, RecordingState::Writing);
    let settled =
        yunling_app::recordings::recover_unpublished(app).await.expect("recovery succeeds");
    assert_eq!(settled, 0, "a recording still being written is not recovered");
    let kind = EventKind::Recorded {
        recording: recording.id,
        duration_ms: 3_000,
        size_bytes: 96_044,
        lost_ms: 0,
        failure: None,
    };
    exchange.rig.script.emit_for_owner(recording.owner, &recording.leg, kind);
    exchange
        .rig
        .until("an available recording", async || {
            (state().await == RecordingState::Ready).then_some(())
        })
        .await;
}
