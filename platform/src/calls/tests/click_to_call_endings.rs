//! Checks `byeType`, `endedBy` and the causes, in the callback and the rows, for every way in which
//! a click-to-call can end.

use yunling_app::ports::ConversationPhase;
use yunling_app::requests::click_to_call_spec::ClickToCallSpec;
use yunling_store::attempts;
use yunling_store::attempts::AttemptState;

use super::exchange::{
    CALLEE, CALLER, Exchange, THIRD, default_spec, single_cdr, third_party_spec,
};
use super::rig::{self, Limits};

/// A scenario and its expected result.
struct Case {
    name: &'static str,
    spec: ClickToCallSpec,
    /// Each step is a command or `party action`, where 1 is the caller, 2 the callee and 3 the
    /// third party.
    steps: &'static [&'static str],
    bye_type: &'static str,
    ended_by: &'static str,
    reason: &'static str,
    /// `cause` of each leg, by callSeq.
    causes: &'static [&'static str],
}

fn case(
    name: &'static str,
    steps: &'static [&'static str],
    (bye_type, ended_by, reason): (&'static str, &'static str, &'static str),
    causes: &'static [&'static str],
) -> Case {
    Case { name, spec: default_spec(), steps, bye_type, ended_by, reason, causes }
}

fn cases() -> Vec<Case> {
    vec![
        case("the caller is busy", &["1 rejects 486"], ("0", "caller", "rejected"), &["failed"]),
        case(
            "the caller's network reports no answer",
            &["1 rings", "1 rejects 480"],
            ("0", "caller", "rejected"),
            &["no-answer"],
        ),
        case(
            "cancelled while the caller rings",
            &["1 rings", "cancel"],
            ("0", "api", "requested"),
            &["failed"],
        ),
        case(
            "the caller leaves while the callee rings",
            &["1 answers", "2 rings", "1 leaves"],
            ("1", "caller", "remote_bye"),
            &["completed", "failed"],
        ),
        case(
            "cancelled while the callee rings",
            &["1 answers", "2 rings", "cancel", "cancel"],
            ("1", "api", "requested"),
            &["completed", "failed"],
        ),
        case(
            "the callee is busy, with a busy tone",
            &["1 answers", "2 rejects 486", "1 heard"],
            ("2", "callee", "rejected"),
            &["completed", "failed"],
        ),
        case(
            "the callee's network plays a failure announcement",
            &["1 answers", "2 rings-early", "2 audio", "2 rejects 404"],
            ("2", "callee", "rejected"),
            &["completed", "failed"],
        ),
        case(
            "the caller hangs up",
            &["1 answers", "2 rings", "2 answers", "connected", "1 leaves"],
            ("3", "caller", "remote_bye"),
            &["completed", "completed"],
        ),
        case(
            "cancelled while connected",
            &["1 answers", "2 answers", "connected", "cancel"],
            ("3", "api", "requested"),
            &["completed", "completed"],
        ),
        case(
            "the callee hangs up",
            &["1 answers", "2 rings", "2 answers", "connected", "2 leaves"],
            ("4", "callee", "remote_bye"),
            &["completed", "completed"],
        ),
        case(
            "the callee's media is lost",
            &["1 answers", "2 answers", "connected", "2 lost"],
            ("4", "callee", "media_lost"),
            &["completed", "completed"],
        ),
        Case {
            spec: ClickToCallSpec { max_duration_s: Some(1), ..default_spec() },
            ..case(
                "the time limit is reached",
                &["1 answers", "2 answers", "connected"],
                ("5", "time_limit", "max_duration"),
                &["completed", "completed"],
            )
        },
        case(
            "two of three parties leave",
            &[
                "1 answers",
                "2 answers",
                "connected",
                "add",
                "3 answers",
                "three",
                "1 leaves",
                "3 leaves",
            ],
            ("3", "third_party", "remote_bye"),
            &["completed", "completed", "completed"],
        ),
        case(
            "the callee ends a three-party conversation",
            &["1 answers", "2 answers", "connected", "add", "3 answers", "three", "2 leaves"],
            ("4", "callee", "remote_bye"),
            &["completed", "completed", "completed"],
        ),
        case(
            "cancelled while a third party rings",
            &["1 answers", "2 answers", "connected", "add", "3 rings", "cancel"],
            ("3", "api", "requested"),
            &["completed", "completed", "failed"],
        ),
    ]
}

async fn run_case(exchange: &Exchange, case: &Case) {
    let click = exchange.start_click_to_call(&case.spec).await;
    let account = Exchange::account();
    for step in case.steps {
        match *step {
            "cancel" => exchange.cancel(&account, &click.conversation).await,
            "connected" => {
                exchange.wait_for_audio_sources(CALLER, &[CALLEE]).await;
                exchange.wait_for_audio_sources(CALLEE, &[CALLER]).await;
                exchange
                    .wait_for_state(&click, |state| state.phase == ConversationPhase::Connected)
                    .await;
            }
            "three" => {
                exchange.wait_for_audio_sources(CALLER, &[CALLEE, THIRD]).await;
                exchange.wait_for_audio_sources(CALLEE, &[CALLER, THIRD]).await;
                exchange.wait_for_audio_sources(THIRD, &[CALLER, CALLEE]).await;
            }
            "add" => {
                let added =
                    exchange.add_party(&account, &click.conversation, third_party_spec()).await;
                added.unwrap_or_else(|refusal| panic!("{}: {refusal:?}", case.name));
            }
            other => {
                let (party, action) = other.split_once(' ').expect("a party and an action");
                let number = [CALLER, CALLEE, THIRD]
                    [party.parse::<usize>().expect("a party from 1 to 3") - 1];
                exchange.simulate(number, action).await;
            }
        }
    }
    let end = exchange.wait_for_end(&click).await;
    let callbacks = exchange.callbacks(&click).await;
    let cdr = single_cdr(&callbacks.cdrs, case.name);
    assert_eq!(cdr["byeType"], case.bye_type, "{}", case.name);
    assert_eq!(end.bye_type.number().to_string(), case.bye_type, "{}", case.name);
    assert_eq!(cdr["endedBy"], case.ended_by, "{}", case.name);
    assert_eq!(cdr["hangupReason"], case.reason, "{}", case.name);
    let legs = cdr["cdrs"].as_array().expect("a list");
    let causes: Vec<_> = legs.iter().rev().map(|leg| leg["cause"].clone()).collect();
    assert_eq!(causes, case.causes, "{}", case.name);
    let seqs: Vec<_> = legs.iter().rev().map(|leg| leg["callSeq"].clone()).collect();
    let expected: Vec<_> = (0..case.causes.len()).map(|seq| seq.to_string()).collect();
    assert_eq!(seqs, expected, "{}", case.name);
    let records = exchange.records(&click).await;
    assert_eq!(records.len(), case.causes.len(), "{}: one record per leg", case.name);
    let completed = callbacks.statuses.iter().filter(|status| status.contains("completed")).count();
    assert_eq!(completed, case.causes.len(), "{}: {:?}", case.name, callbacks.statuses);
    let query = attempts::for_request(exchange.rig.app.store().reader(), &account, &click.request);
    let rows = query.await.expect("a read");
    assert!(rows.iter().all(|row| row.state == AttemptState::Ended), "{}: {rows:?}", case.name);
    assert!(
        exchange
            .conversations()
            .state(&account, &click.conversation)
            .is_none_or(|state| state.phase == ConversationPhase::Ending)
    );
}

/// Every byeType and callCause that needs no long wait (docs/spec/RESOLUTIONS.md, byeType, "Why a
/// leg failed").
#[tokio::test]
async fn reports_bye_type_and_causes_for_each_ending() {
    for case in cases() {
        run_case(&Exchange::open().await, &case).await;
    }
}

#[tokio::test]
async fn ring_timeout_is_reported_as_time_out() {
    let limits = Limits { ring_ms: 1_000, ..Limits::default() };
    let exchange = Exchange::open_with(rig::temp_dir(), limits, |_| None).await;
    let case = case("no answer", &["1 rings"], ("0", "caller", "ring_timeout"), &["time-out"]);
    run_case(&exchange, &case).await;
}
