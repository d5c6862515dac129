//! Tests of the `calls` role with a real store, a real app and a scripted engine. Behaviour that
//! needs SIP is tested end to end.

mod billing;
mod busy_node;
mod click_to_call;
mod click_to_call_endings;
mod click_to_call_faults;
mod content_review;
mod exchange;
mod funds;
mod rig;
mod suspension_and_takeover;

use std::sync::Arc;
use std::sync::atomic::Ordering;

use rig::{Rig, Script};
use yunling_domain::{AccountId, CallId, EndKind, Termination};
use yunling_store::cdrs::calls;
use yunling_switch_contract as engine;

/// A script in which every callee rings, answers and listens to the whole notice.
fn always_answer(command: &engine::Command) -> Vec<engine::EventKind> {
    match command {
        engine::Command::Dial(_) => vec![
            engine::EventKind::Trying,
            engine::EventKind::Ringing { code: 180, early_media: false },
            rig::answered(),
        ],
        engine::Command::Play(play) => vec![engine::EventKind::PlayFinished {
            play: play.play,
            end: engine::PlayEnd::Completed,
        }],
        engine::Command::HangUp { .. } => vec![rig::ended(engine::TerminationKind::LocalBye)],
        engine::Command::StopPlay { .. }
        | engine::Command::SetAudioSources { .. }
        | engine::Command::Record(_)
        | engine::Command::StopRecording { .. }
        | engine::Command::Acknowledge { .. }
        | engine::Command::Accept(_)
        | engine::Command::Ring { .. }
        | engine::Command::Answer { .. }
        | engine::Command::DialPhone(_)
        | engine::Command::Reconnect { .. }
        | engine::Command::SendDtmf { .. }
        | engine::Command::TransferResult { .. }
        | engine::Command::Identify { .. }
        | engine::Command::Tap { .. }
        | engine::Command::TapEarlyMedia { .. }
        | engine::Command::AwaitDtmf { .. }
        | engine::Command::Resume(_)
        | engine::Command::Abandon { .. }
        | engine::Command::EndOrphan { .. } => Vec::new(),
    }
}

#[tokio::test]
async fn attempt_produces_a_call_a_cdr_and_one_callback() {
    let rig = Rig::start(Script::new(always_answer)).await;
    let call = rig.submit("13800100001").await;
    let record = rig.wait_for_cdr(&call).await;
    assert_eq!((record.result, record.reason), (0, None));
    assert_eq!(record.cause, "completed");
    assert_eq!(record.trunk.as_deref(), Some("carrier-a"));
    assert!(record.ring_at.is_some() && record.answered_at.is_some());
    let callbacks = rig.callbacks().await;
    assert_eq!(callbacks.len(), 1);
    assert_eq!(callbacks[0]["result"], "0");
    assert_eq!(callbacks[0]["callid"], call.as_str());
}

#[tokio::test]
async fn an_extension_is_sent_before_the_contents() {
    let rig = Rig::start(Script::new(always_answer)).await;
    let body = serde_json::json!({
        "appid": rig::APPLICATION, "to": "13700138000", "extension": 1234, "times": 1,
        "contents": [{ "type": "digits", "content": "12" }],
    });
    let call = rig.submit_body(rig::ACCOUNT, &body).await;
    assert_eq!(rig.wait_for_cdr(&call).await.result, 0);
    let commands = rig.script.commands.lock();
    let sent = commands.iter().filter_map(|command| match command {
        engine::Command::SendDtmf { digits, .. } => Some(digits.as_str()),
        engine::Command::Play(_) => Some("play"),
        _ => None,
    });
    assert_eq!(sent.take(2).collect::<Vec<_>>(), ["1234", "play"]);
}

#[tokio::test]
async fn a_conversation_that_panics_is_ended_and_gets_a_cdr() {
    // The scripted engine panics on the play command, inside the conversation task.
    let rig = Rig::start(Script::new(|command| {
        assert!(
            !matches!(command, engine::Command::Play(_)),
            "deliberate panic in the scripted engine"
        );
        always_answer(command)
    }))
    .await;
    let call = rig.submit("13800100001").await;
    let record = rig.wait_for_cdr(&call).await;
    assert_eq!(record.fault.as_deref(), Some("platform"));
    // The answer was stored, so the callee is reported as reached.
    assert_eq!((record.result, record.answered_at.is_some()), (0, true));
    assert_eq!(rig.callbacks().await.len(), 1);
    let hung_up = rig.script.commands.lock().iter().any(|command| {
        matches!(
            command,
            engine::Command::HangUp { reason: engine::HangUpReason::PlatformFault, .. }
        )
    });
    assert!(hung_up, "the leg of a panicking conversation is ended");
    let next = rig.submit("13800100002").await;
    rig.wait_for_cdr(&next).await;
}

#[tokio::test]
async fn the_next_trunk_is_tried_on_a_carriers_failure_and_only_then() {
    // (first trunk's response, trunks dialled, result)
    let cases = [(503, 2, 0), (408, 2, 0), (486, 1, 1), (603, 1, 1), (404, 1, 1)];
    for (code, dialled, result) in cases {
        let rig = Rig::start(Script::new(move |command| match command {
            engine::Command::Dial(dial) if dial.peer.name == "carrier-a" => {
                vec![rig::rejected(code)]
            }
            other => always_answer(other),
        }))
        .await;
        let call = rig.submit("13800100001").await;
        let record = rig.wait_for_cdr(&call).await;
        assert_eq!(record.result, result, "{code}");
        let dials = rig.script.dials();
        assert_eq!(dials.len(), dialled, "{code}");
        assert!(dials.iter().enumerate().all(|(n, dial)| usize::from(dial.attempt) == n));
    }
}

#[tokio::test]
async fn call_that_waits_too_long_for_a_channel_is_reported_as_failed() {
    // The first call never ends, and the trunks take one call each.
    let rig = Rig::start_with(
        Script::new(|command| match command {
            engine::Command::Dial(_) => vec![engine::EventKind::Trying],
            engine::Command::HangUp { .. } => vec![rig::ended(engine::TerminationKind::Cancelled)],
            _ => Vec::new(),
        }),
        rig::Limits { max_calls: 1, notices_wait_s: 1, ..rig::Limits::default() },
    )
    .await;
    for callee in ["13800100001", "13800100002"] {
        rig.submit(callee).await;
    }
    rig.script.wait_for_dials(2).await;
    let waiting = rig.submit("13800100003").await;
    let record = rig.wait_for_cdr(&waiting).await;
    assert_eq!((record.result, record.reason), (1, Some(2)));
    assert_eq!(record.rule.as_deref(), Some("queue_max_wait"));
    assert_eq!(rig.script.dials().len(), 2, "the expired call is not dialled");
    let callback = rig.callbacks().await;
    let callback = callback.first().expect("an undialled call has a result callback");
    assert_eq!((&callback["callid"], &callback["ringtime"]), (&"".into(), &"".into()));
    assert_eq!(callback["starttime"], callback["endtime"]);
}

#[tokio::test]
async fn orphaned_call_is_ended_and_not_redialled() {
    let dir = rig::temp_dir();
    // Dropping the runtime simulates a crash in mid-call.
    let first = std::thread::spawn({
        let dir = Arc::clone(&dir);
        move || {
            let runtime = tokio::runtime::Runtime::new().expect("a runtime");
            let call = runtime.block_on(dial_and_ring(dir));
            runtime.shutdown_background();
            call
        }
    });
    let call = first.join().expect("the first process dials");
    let script = Script::new(|command| match command {
        engine::Command::EndOrphan { .. } => vec![engine::EventKind::OrphanEnded {
            outcome: engine::OrphanOutcome::NeverAnswered(rig::termination(
                engine::TerminationKind::Cancelled,
            )),
        }],
        other => panic!("expected only orphan cleanup, got {other:?}"),
    });
    let rig = Rig::open(script, dir, &rig::Limits::default()).await;
    let record = rig.wait_for_cdr(&call).await;
    assert_eq!((record.result, record.reason), (1, Some(2)));
    assert_eq!(record.fault.as_deref(), Some("platform"));
    assert_eq!(rig.callbacks().await.len(), 1);
    assert!(rig.script.dials().is_empty());
}

#[tokio::test]
async fn ringing_that_crosses_the_cancel_is_recorded() {
    let script = Script::new(|command| match command {
        engine::Command::Dial(_) => vec![engine::EventKind::Trying],
        engine::Command::HangUp { .. } => vec![
            engine::EventKind::Ringing { code: 180, early_media: false },
            rig::ended(engine::TerminationKind::Cancelled),
        ],
        _ => Vec::new(),
    });
    let rig =
        Rig::start_with(script, rig::Limits { ring_ms: 1_000, ..rig::Limits::default() }).await;
    let record = rig.wait_for_cdr(&rig.submit("13800100001").await).await;
    assert!(record.ring_at.is_some(), "{record:?}");
}

async fn dial_and_ring(dir: Arc<tempfile::TempDir>) -> CallId {
    let script = Script::new(|command| match command {
        engine::Command::Dial(_) => {
            vec![engine::EventKind::Ringing { code: 180, early_media: false }]
        }
        _ => Vec::new(),
    });
    let rig = Rig::open(script, dir, &rig::Limits::default()).await;
    let call = rig.submit("13800100001").await;
    rig.wait_for_ringing(&call).await;
    call
}

#[test]
fn maps_engine_termination_to_domain_termination() {
    let ended = engine::Termination {
        kind: engine::TerminationKind::Rejected,
        sip_code: Some(486),
        q850: Some(17),
        text: "Busy Here".to_owned(),
        retry_after_s: None,
    };
    let expected = Termination {
        kind: EndKind::Rejected,
        sip_code: Some(486),
        q850: Some(17),
        text: "Busy Here".to_owned(),
        announcement: None,
    };
    assert_eq!(crate::calls::engine::map::termination(&ended), expected);
}

#[tokio::test]
async fn permits_come_back_when_calls_end() {
    let rig = Rig::start_with(
        Script::new(always_answer),
        rig::Limits { max_calls: 1, ..rig::Limits::default() },
    )
    .await;
    let callees = ["13800100001", "13800100002", "13800100003", "13800100004", "13800100005"];
    let mut submitted = Vec::new();
    for callee in callees {
        submitted.push(rig.submit(callee).await);
    }
    for call in &submitted {
        assert_eq!(rig.wait_for_cdr(call).await.result, 0);
    }
    assert!(
        rig.script.peak_calls.load(Ordering::Relaxed) <= 2,
        "two trunks with one channel each allow at most two calls"
    );
}

#[tokio::test]
async fn sub_account_calls_count_against_the_parent_limit() {
    let never_answered = |command: &engine::Command| match command {
        engine::Command::Dial(_) => vec![engine::EventKind::Trying],
        engine::Command::HangUp { .. } => vec![rig::ended(engine::TerminationKind::Cancelled)],
        _ => Vec::new(),
    };
    let limits = rig::Limits { notices_wait_s: 1, ..rig::Limits::default() };
    let rig = Rig::start_with(Script::new(never_answered), limits).await;
    let application = "2".repeat(32);
    let sub_account = serde_json::json!({
        "sid": "part",
        "parent": rig::ACCOUNT,
        "caller_ids": [{ "number": "01080001001", "trunks": ["carrier-a"] }],
        "applications": [{ "sid": application }],
    });
    let accounts_json = format!("\"accounts\":[{sub_account},{{\"limits\":{{\"max_calls\":1}},");
    rig.change_config("\"accounts\":[{", &accounts_json).await;
    rig.submit("13800100001").await;
    rig.script.wait_for_dials(1).await;
    let waiting = rig.submit_as("part", &application, "13800100002").await;
    let sub_account = AccountId::new("part");
    let record = rig
        .until("the record of a call that waited", async || {
            calls::get(rig.app.store().reader(), &sub_account, &waiting).await.expect("a read")
        })
        .await;
    assert_eq!(record.rule.as_deref(), Some("queue_max_wait"));
    assert_eq!(rig.script.dials().len(), 1, "only one call is dialled despite free trunks");
}

#[tokio::test]
async fn engine_receives_the_configured_trunks() {
    let rig = Rig::start(Script::new(always_answer)).await;
    let names = |plans: &[engine::TrunkConfig]| -> Vec<String> {
        plans.iter().map(|plan| plan.name.to_string()).collect()
    };
    let trunk_lists = rig.script.wait_for_trunk_lists(1).await;
    assert_eq!(names(&trunk_lists[0]), ["carrier-a", "carrier-b"]);
    assert_eq!(trunk_lists[0][0].register, None);
    assert_eq!(trunk_lists[0][0].probe_interval.map(|interval| interval.as_secs()), Some(30));

    // A change that affects no trunk sends no new trunk list.
    rig.change_config("01080001001", "01080001002").await;
    let registers =
        "\"register\":true,\"register_user\":\"u\",\"probe_s\":0,\"name\":\"carrier-b\"";
    rig.change_config("\"name\":\"carrier-b\"", registers).await;
    let trunk_lists = rig.script.wait_for_trunk_lists(2).await;
    assert_eq!((trunk_lists.len(), names(&trunk_lists[1])), (2, names(&trunk_lists[0])));
    let registering = trunk_lists[1][1]
        .register
        .as_ref()
        .map(|registration| (registration.user.as_str(), registration.expires_s));
    assert_eq!((registering, trunk_lists[1][1].probe_interval), (Some(("u", 3_600)), None));
    assert_eq!(trunk_lists[1][0], trunk_lists[0][0]);
    rig.change_config("\"name\":\"carrier-b\"", "\"enabled\":false,\"name\":\"carrier-b\"").await;
    assert_eq!(names(&rig.script.wait_for_trunk_lists(3).await[2]), ["carrier-a"]);
}

#[tokio::test]
async fn down_trunk_is_skipped_until_it_recovers() {
    let rig = Rig::start(Script::new(always_answer)).await;
    rig.script.wait_for_trunk_lists(1).await;
    let probe_failed = |times| engine::TrunkEventKind::ProbeFailed {
        sip_code: Some(503),
        text: "Service Unavailable".to_owned(),
        failures: times,
    };
    rig.script.emit_trunk_event("carrier-a", probe_failed(1));
    rig.script.emit_trunk_event("carrier-a", probe_failed(2));
    let via_b = rig.submit("13800100001").await;
    assert_eq!(rig.wait_for_cdr(&via_b).await.trunk.as_deref(), Some("carrier-b"));
    let observed = rig.app.trunks().snapshot("carrier-a", rig.app.clock().now());
    assert_eq!(observed.map(|observed| observed.counts.skipped), Some(1));

    rig.script.emit_trunk_event(
        "carrier-a",
        engine::TrunkEventKind::Alive { sip_code: 200, round_trip_ms: 1.0 },
    );
    let via_a = rig.submit("13800100002").await;
    assert_eq!(rig.wait_for_cdr(&via_a).await.trunk.as_deref(), Some("carrier-a"));
}

#[tokio::test]
async fn trunk_that_sent_retry_after_is_skipped() {
    let full = |command: &engine::Command| match command {
        engine::Command::Dial(dial) if dial.peer.name == "carrier-a" => {
            let termination = engine::Termination {
                sip_code: Some(503),
                text: "Trunk Is Full".to_owned(),
                retry_after_s: Some(120),
                ..engine::Termination::new(engine::TerminationKind::Rejected)
            };
            vec![engine::EventKind::Ended { termination, stats: engine::MediaStats::default() }]
        }
        other => always_answer(other),
    };
    let rig = Rig::start(Script::new(full)).await;
    for callee in ["13800100001", "13800100002"] {
        let call = rig.submit(callee).await;
        assert_eq!(rig.wait_for_cdr(&call).await.trunk.as_deref(), Some("carrier-b"), "{callee}");
    }
    let dialled: Vec<_> = rig.script.dials().into_iter().map(|dial| dial.peer.name).collect();
    assert_eq!(dialled, ["carrier-a", "carrier-b", "carrier-b"]);
    let observed = rig.app.trunks().snapshot("carrier-a", rig.app.clock().now());
    let status = observed.expect("the resource is configured").status;
    let reason = status.reason.as_ref().map(|reason| (reason.name(), reason.detail()));
    assert_eq!(reason, Some(("calls_refused", "Trunk Is Full")));
    assert_eq!(status.until.map(|until| until.ms_since(status.since)), Some(120_000));
}

#[tokio::test]
async fn callee_cap_admits_one_of_two_concurrent_notices() {
    // No call is answered. Two calls take both channels, so the next two wait.
    let ringing = |command: &engine::Command| match command {
        engine::Command::Dial(_) => vec![engine::EventKind::Trying],
        engine::Command::HangUp { .. } => vec![rig::ended(engine::TerminationKind::Cancelled)],
        _ => Vec::new(),
    };
    let limits = rig::Limits { max_calls: 1, ..rig::Limits::default() };
    let rig = Rig::start_with(Script::new(ringing), limits).await;
    for callee in ["13800100001", "13800100002"] {
        rig.submit(callee).await;
    }
    rig.script.wait_for_dials(2).await;
    let both = [rig.submit("13800100003").await, rig.submit("13800100003").await];
    // This change also restores the trunk limits, so both calls get a channel at once.
    rig.change_config("\"caller_ids\"", "\"limits\":{\"calls_per_callee_a_day\":1},\"caller_ids\"")
        .await;
    let account = rig.app.config().accounts().next().expect("the account").id.clone();
    let refused = rig
        .until("a refusal", async || {
            for call in &both {
                let record = calls::get(rig.app.store().reader(), &account, call).await;
                if let Some(record) = record.expect("a read") {
                    return Some(record);
                }
            }
            None
        })
        .await;
    assert_eq!(refused.rule.as_deref(), Some("callee_cap"));
    assert_eq!((refused.result, refused.trunk), (1, None));
    rig.script.wait_for_dials(3).await;
    assert_eq!(rig.script.dials().len(), 3, "the allowed call is dialled");
    assert_eq!(rig.callbacks().await.len(), 1, "only the rejected call has a callback");
}
