//! Click-to-call with a scripted engine: the callbacks and stored rows of each scenario.

use std::sync::Arc;

use serde_json::Value;
use yunling_app::ports::{Busy, CommandError, ConversationPhase};
use yunling_app::requests::click_to_call_spec::ClickToCallSpec;
use yunling_domain::ApplicationId;
use yunling_domain::conversation::{AddRefusal, PromptKind, RecordMode, Ringback};
use yunling_domain::event::{ConversationEvent, EventBody};
use yunling_store::attempts::AttemptState;
use yunling_store::{WritePriority, attempts, conversations};
use yunling_switch_contract::{Command, HangUpReason, PlayMode};

use super::exchange::{
    CALLEE, CALLER, Exchange, THIRD, default_spec, party_spec, single_cdr, third_party_spec,
};
use super::rig::{self, APPLICATION, Limits};

/// docs/spec/RESOLUTIONS.md, status callback: in order, all values are strings, `seq` increases and
/// the CDR is last.
#[tokio::test]
async fn status_callbacks_are_in_order() {
    let exchange = Exchange::open().await;
    let click = exchange.start_click_to_call(&default_spec()).await;
    exchange.simulate(CALLER, "rings").await;
    exchange.simulate(CALLER, "answers").await;
    exchange.simulate(CALLEE, "rings").await;
    exchange.simulate(CALLEE, "answers").await;
    exchange.wait_for_audio_sources(CALLER, &[CALLEE]).await;
    exchange.simulate(CALLEE, "leaves").await;
    exchange.wait_for_end(&click).await;
    let callbacks = exchange.callbacks(&click).await;
    let expected = [
        "13800100001 initiated",
        "13800100001 ringing",
        "13800100001 answered",
        "13800100002 initiated",
        "13800100002 ringing",
        "13800100002 answered",
        "13800100002 completed completed",
        "13800100001 completed completed",
    ];
    assert_eq!(callbacks.statuses, expected);
    for (seq, body) in callbacks.bodies.iter().enumerate() {
        assert_eq!(body["seq"], seq.to_string());
        assert_eq!(body["conversationSid"], click.conversation.as_str());
        assert_eq!(
            (&body["from"], &body["direction"]),
            (&"01080001001".into(), &"outbound".into())
        );
        assert_eq!((&body["userData"], &body["apiVersion"]), (&"ud".into(), &"20210801".into()));
        assert!(body.as_object().expect("an object").values().all(Value::is_string), "{body}");
    }
    let cdr = single_cdr(&callbacks.cdrs, "the CDR");
    assert_eq!(cdr["cdrs"][0]["to"], CALLEE, "newest first");
    assert_eq!(cdr["cdrs"][1]["callSid"], click.call.as_str());
    assert_eq!(cdr["recordingUrl"], "");
}

#[tokio::test]
async fn masked_numbers_are_hidden_in_callbacks_but_stored() {
    let exchange = Exchange::open().await;
    let click =
        exchange.start_click_to_call(&ClickToCallSpec { masked: true, ..default_spec() }).await;
    exchange.simulate(CALLER, "answers").await;
    exchange.simulate(CALLEE, "rejects 486").await;
    exchange.simulate(CALLER, "heard").await;
    exchange.wait_for_end(&click).await;
    let callbacks = exchange.callbacks(&click).await;
    let cdr = single_cdr(&callbacks.cdrs, "masked");
    assert_eq!(cdr["cdrs"][0]["to"], "138****0002");
    assert_eq!(cdr["cdrs"][1]["to"], CALLER);
    assert!(
        callbacks.statuses.iter().all(|status| !status.contains(CALLEE)),
        "{:?}",
        callbacks.statuses
    );
    let records = exchange.records(&click).await;
    assert_eq!(records[1].to_number, "+8613800100002");
}

/// RESOLUTIONS, ringbackMode and greetVoice: which party hears each prompt.
#[tokio::test]
async fn ringback_plays_only_to_the_caller_until_the_answer() {
    let exchange = Exchange::open().await;
    let spec = ClickToCallSpec { ringback: Ringback::Custom, ..default_spec() };
    let click = exchange.start_click_to_call(&spec).await;
    exchange.simulate(CALLER, "answers").await;
    exchange.simulate(CALLEE, "rings").await;
    let caller = exchange.leg(CALLER).await;
    let ringback = exchange.last_play(&caller).await;
    assert_eq!((ringback.mode, ringback.play.0), (PlayMode::Repeated, 1));
    exchange.simulate(CALLEE, "answers").await;
    exchange.wait_for_audio_sources(CALLER, &[CALLEE]).await;
    let stopped = |commands: &[Command]| {
        let stops = |command: &Command| matches!(command, Command::StopPlay { leg, play } if *leg == caller && play.0 == 1);
        commands.iter().any(stops).then_some(())
    };
    exchange.rig.script.wait_for("the end of the ringback", stopped).await;
    exchange.simulate(CALLER, "leaves").await;
    exchange.wait_for_end(&click).await;
    let events = event_log(&exchange, &click.conversation).await;
    let voices: Vec<_> = events
        .iter()
        .filter_map(|event| match &event.body {
            EventBody::VoiceStarted { what: kind } => {
                Some((event.party.map(|party| party.0), *kind))
            }
            _ => None,
        })
        .collect();
    assert_eq!(voices, [(Some(0), PromptKind::RingbackVoice)]);
    assert!(matches!(
        events.last().map(|event| &event.body),
        Some(EventBody::ConversationFinished { .. })
    ));
}

async fn event_log(
    exchange: &Exchange,
    conversation: &yunling_domain::ConversationId,
) -> Vec<ConversationEvent> {
    let reader = exchange.rig.app.store().reader();
    let stored = conversations::get(reader, &Exchange::account(), conversation).await;
    let stored = stored.expect("a read").expect("the conversation has ended");
    stored.event_log.unpack().expect("the event log decompresses")
}

/// RESOLUTIONS, lastMinVoice: mixed over the conversation for all parties, 60 s before its end.
#[tokio::test]
async fn last_minute_warning_plays_to_all_parties() {
    let exchange = Exchange::open().await;
    let click = exchange
        .start_click_to_call(&ClickToCallSpec { max_duration_s: Some(61), ..default_spec() })
        .await;
    exchange.simulate(CALLER, "answers").await;
    exchange.simulate(CALLEE, "answers").await;
    for number in [CALLER, CALLEE] {
        let leg = exchange.leg(number).await;
        assert_eq!(exchange.last_play(&leg).await.mode, PlayMode::Overlay, "{number}");
    }
    exchange.cancel(&Exchange::account(), &click.conversation).await;
    exchange.wait_for_end(&click).await;
    let events = event_log(&exchange, &click.conversation).await;
    let at = |wanted: fn(&EventBody) -> bool| {
        events
            .iter()
            .find(|event| wanted(&event.body))
            .map(|event| event.at)
            .expect("the event was logged")
    };
    let bridged = at(|body| matches!(body, EventBody::Connected { .. }));
    let warned =
        at(|body| matches!(body, EventBody::VoiceStarted { what: PromptKind::LastMinute }));
    let after_ms = warned.ms_since(bridged);
    assert!((990..2_000).contains(&after_ms), "warning played {after_ms} ms after the bridge");
}

/// RESOLUTIONS, addCall refused: each refusal has its reason, and other accounts cannot see the
/// conversation.
#[tokio::test]
async fn third_parties_are_added_one_at_a_time() {
    let exchange = Exchange::open().await;
    let account = Exchange::account();
    let click = exchange.start_click_to_call(&default_spec()).await;
    let add = |spec| exchange.add_party(&account, &click.conversation, spec);
    let refused = |refusal| Err(CommandError::Refused(refusal));
    exchange.leg(CALLER).await;
    assert_eq!(add(third_party_spec()).await, refused(AddRefusal::NotBridged));
    exchange.simulate(CALLER, "answers").await;
    exchange.simulate(CALLEE, "answers").await;
    exchange.wait_for_state(&click, |state| state.phase == ConversationPhase::Connected).await;
    let other_account = yunling_domain::AccountId::new("other");
    let foreign = exchange.add_party(&other_account, &click.conversation, third_party_spec()).await;
    assert_eq!(foreign, Err(CommandError::Unknown));
    assert!(exchange.conversations().state(&other_account, &click.conversation).is_none());
    exchange.cancel(&other_account, &click.conversation).await;
    let disallowed_number = yunling_app::requests::click_to_call_spec::AddCallSpec {
        callee: party_spec("12306"),
        ..third_party_spec()
    };
    assert!(matches!(add(disallowed_number).await, Err(CommandError::Busy(Busy::Refused { .. }))));
    add(third_party_spec()).await.expect("two parties are connected");
    assert_eq!(add(third_party_spec()).await, refused(AddRefusal::AlreadyThree));
    // The callee hears hold music, and the caller hears ringback.
    let callee = exchange.leg(CALLEE).await;
    assert_eq!(exchange.last_play(&callee).await.mode, PlayMode::Repeated);
    exchange.simulate(THIRD, "rings").await;
    exchange.simulate(THIRD, "answers").await;
    exchange.wait_for_audio_sources(THIRD, &[CALLER, CALLEE]).await;
    assert_eq!(add(third_party_spec()).await, refused(AddRefusal::AlreadyThree));
    exchange.simulate(THIRD, "leaves").await;
    exchange.wait_for_audio_sources(CALLER, &[CALLEE]).await;
    exchange.wait_for_state(&click, |state| state.phase == ConversationPhase::Connected).await;
    add(third_party_spec()).await.expect("two parties remain");
    exchange.cancel(&account, &click.conversation).await;
    exchange.wait_for_end(&click).await;
    assert_eq!(exchange.records(&click).await.len(), 4);
}

/// RESOLUTIONS, at its limit: the request is refused at once, and every leg takes its own channel.
#[tokio::test]
async fn no_leg_is_dialled_without_a_channel() {
    let limits = Limits { max_calls: 1, ..Limits::default() };
    let exchange = Exchange::open_with(rig::temp_dir(), limits, |_| None).await;
    let account = Exchange::account();
    let application = ApplicationId::new(APPLICATION);
    // Two trunks of one call each: the caller takes one, the callee the other.
    let click = exchange.start_click_to_call(&default_spec()).await;
    exchange.simulate(CALLER, "answers").await;
    exchange.simulate(CALLEE, "answers").await;
    exchange.wait_for_state(&click, |state| state.phase == ConversationPhase::Connected).await;
    let second = exchange.new_ids();
    let refused = exchange.conversations().reserve(
        &account,
        &application,
        &second.conversation,
        &party_spec(CALLER),
    );
    assert!(matches!(refused, Err(Busy::Limit(_))), "{refused:?}");
    let added = exchange.add_party(&account, &click.conversation, third_party_spec()).await;
    assert!(matches!(added, Err(CommandError::Busy(Busy::Limit(_)))), "{added:?}");
    // A row whose reservation is gone is ended at once.
    exchange.store(&second, &default_spec()).await;
    exchange.wait_for_end(&second).await;
    assert_eq!(
        exchange.records(&second).await[0].started_at,
        exchange.records(&second).await[0].ended_at
    );
    assert_eq!(exchange.rig.script.dials().len(), 2);
    exchange.simulate(CALLER, "leaves").await;
    exchange.wait_for_end(&click).await;

    // One channel is left for the caller alone: the callee's leg is refused, and that is recorded.
    let other = exchange.start_click_to_call(&default_spec()).await;
    exchange.rig.script.wait_for_dials(3).await;
    let held = exchange.new_ids();
    let reserved = exchange.conversations().reserve(
        &account,
        &application,
        &held.conversation,
        &party_spec(CALLER),
    );
    reserved.expect("the second line is free");
    exchange.simulate(CALLER, "answers").await;
    exchange.simulate(CALLER, "heard").await;
    exchange.wait_for_end(&other).await;
    exchange.conversations().release(&held.conversation);
    let records = exchange.records(&other).await;
    assert_eq!((records.len(), records[1].cause.as_str()), (2, "failed"));
    assert_eq!(records[1].fault.as_deref(), Some("platform"));
    assert!(records[1].rule.as_deref().is_some_and(|rule| rule.starts_with("carrier-")));
    // All channels have been released.
    let next = exchange.start_click_to_call(&default_spec()).await;
    exchange.rig.script.wait_for_dials(4).await;
    exchange.simulate(CALLER, "rejects 486").await;
    exchange.wait_for_end(&next).await;
}

#[tokio::test]
async fn cancel_before_start_dials_nothing() {
    let exchange = Exchange::open().await;
    let click = exchange.new_ids();
    exchange.cancel(&Exchange::account(), &click.conversation).await;
    exchange.store(&click, &default_spec()).await;
    let conversation_end = exchange.wait_for_end(&click).await;
    assert_eq!(
        (conversation_end.bye_type.number(), conversation_end.ended_by.as_str()),
        (0, "api")
    );
    assert!(exchange.rig.script.dials().is_empty());
    assert_eq!(exchange.callbacks(&click).await.cdrs.len(), 1);
}

/// The cancellation is read from the row, whichever node handled `cancelCall`.
#[tokio::test]
async fn cancelled_row_dials_nothing() {
    let exchange = Exchange::open().await;
    let click = exchange.new_ids();
    exchange.store_with(&click, &default_spec(), true).await;
    let conversation_end = exchange.wait_for_end(&click).await;
    let end = (
        conversation_end.bye_type.number(),
        conversation_end.ended_by.as_str(),
        conversation_end.hangup_reason.as_str(),
    );
    assert_eq!(end, (0, "api", "requested"));
    assert!(exchange.rig.script.dials().is_empty());
    let callbacks = exchange.callbacks(&click).await;
    assert_eq!((callbacks.cdrs.len(), callbacks.statuses.len()), (1, 0));
}

/// Another node handled `cancelCall` and marked the row.
#[tokio::test]
async fn conversation_ends_when_its_row_is_marked() {
    let exchange = Exchange::open().await;
    let click = exchange.start_click_to_call(&default_spec()).await;
    exchange.simulate(CALLER, "answers").await;
    exchange.simulate(CALLEE, "answers").await;
    exchange.wait_for_audio_sources(CALLEE, &[CALLER]).await;
    let other = exchange.start_click_to_call(&default_spec()).await;
    exchange.rig.script.wait_for_dials(3).await;
    let (request, conversation) = (click.request.clone(), click.conversation.clone());
    let now = exchange.rig.app.clock().now();
    let writer = exchange.rig.app.store().writer();
    let marked = writer.write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            let account = Exchange::account();
            attempts::request_hangup(tx, &account, &request, &conversation, now).await
        })
    });
    assert!(marked.await.expect("a write"), "the running conversation is marked for hang-up");
    let conversation_end = exchange.wait_for_end(&click).await;
    assert_eq!(
        (conversation_end.bye_type.number(), conversation_end.ended_by.as_str()),
        (3, "api")
    );
    let phase = exchange.conversations().phase(&Exchange::account(), &other.conversation);
    assert_eq!(phase, Some(ConversationPhase::Caller), "the other conversation continues");
}

/// RESOLUTIONS, failover: only before any 18x; every trunk is tried with the same leg.
#[tokio::test]
async fn the_next_trunk_is_tried_for_each_party() {
    let exchange = Exchange::open().await;
    let click = exchange.start_click_to_call(&default_spec()).await;
    exchange.simulate(CALLER, "rejects 503").await;
    exchange.rig.script.wait_for_dials(2).await;
    exchange.simulate(CALLER, "answers").await;
    exchange.rig.script.wait_for_dials(3).await;
    exchange.simulate(CALLEE, "no_reply").await;
    exchange.rig.script.wait_for_dials(4).await;
    exchange.simulate(CALLEE, "answers").await;
    exchange.wait_for_audio_sources(CALLEE, &[CALLER]).await;
    exchange.simulate(CALLEE, "leaves").await;
    exchange.wait_for_end(&click).await;
    let trunks: Vec<_> = exchange
        .rig
        .script
        .dials()
        .iter()
        .map(|dial| (dial.peer.name.clone(), dial.attempt))
        .collect();
    let expected = [("carrier-a", 0), ("carrier-b", 1), ("carrier-a", 0), ("carrier-b", 1)];
    assert_eq!(trunks, expected.map(|(name, attempt)| (name.to_owned(), attempt)));
    let callbacks = exchange.callbacks(&click).await;
    assert_eq!(callbacks.statuses.len(), 6, "{:?}", callbacks.statuses);
}

#[tokio::test]
async fn cdr_callback_has_the_recording_url() {
    let exchange = Exchange::open().await;
    let spec = ClickToCallSpec { record: RecordMode::FromAnswer, ..default_spec() };
    let click = exchange.start_click_to_call(&spec).await;
    exchange.simulate(CALLER, "answers").await;
    exchange.simulate(CALLEE, "answers").await;
    let (caller, callee) = (exchange.leg(CALLER).await, exchange.leg(CALLEE).await);
    let last_recording = |commands: &[Command]| {
        commands.iter().rev().find_map(|command| match command {
            Command::Record(recording) => Some((**recording).clone()),
            _ => None,
        })
    };
    let recording = exchange.rig.script.wait_for("a recording", last_recording).await;
    assert_eq!((recording.left, recording.right), (vec![caller.clone()], vec![callee.clone()]));
    exchange.wait_for_state(&click, |state| state.phase == ConversationPhase::Connected).await;
    let account = Exchange::account();
    exchange.add_party(&account, &click.conversation, third_party_spec()).await.expect("added");
    let added = exchange.leg(THIRD).await;
    let with_third = |commands: &[Command]| {
        last_recording(commands)
            .filter(|recording| recording.right == [callee.clone(), added.clone()])
    };
    exchange.rig.script.wait_for("the third party in the recording", with_third).await;
    exchange.simulate(CALLEE, "leaves").await;
    let conversation_end = exchange.wait_for_end(&click).await;
    let callbacks = exchange.callbacks(&click).await;
    let cdr = single_cdr(&callbacks.cdrs, "recorded");
    assert_eq!(cdr["recordingDuration"], "3");
    let url = cdr["recordingUrl"].as_str().expect("a text");
    let recording = conversation_end.recording.expect("the conversation was recorded");
    assert!(url.contains(recording.as_str()), "{url}");
}

#[tokio::test]
async fn a_conversation_that_panics_ends_its_legs_and_gets_a_cdr() {
    let panic_on_bridge = |command: &Command| {
        let is_bridge = matches!(command, Command::SetAudioSources { sources: others, .. } if !others.is_empty());
        assert!(!is_bridge, "deliberate panic in the scripted engine");
        None
    };
    let exchange = Exchange::open_with(rig::temp_dir(), Limits::default(), panic_on_bridge).await;
    let click = exchange.start_click_to_call(&default_spec()).await;
    exchange.simulate(CALLER, "answers").await;
    exchange.simulate(CALLEE, "answers").await;
    let conversation_end = exchange.wait_for_end(&click).await;
    assert_eq!(
        (conversation_end.bye_type.number(), conversation_end.ended_by.as_str()),
        (3, "platform")
    );
    let callbacks = exchange.callbacks(&click).await;
    assert_eq!(callbacks.cdrs.len(), 1);
    let completed = callbacks.statuses.iter().filter(|status| status.contains("completed")).count();
    assert_eq!(completed, 2, "{:?}", callbacks.statuses);
    let hang_ups = exchange
        .rig
        .script
        .commands
        .lock()
        .iter()
        .filter(|command| {
            matches!(command, Command::HangUp { reason: HangUpReason::PlatformFault, .. })
        })
        .count();
    assert_eq!(hang_ups, 2);
    for record in exchange.records(&click).await {
        assert_eq!((record.fault.as_deref(), record.result), (Some("platform"), 0));
    }
}

/// After a crash, every leg is ended at the carrier and one CDR callback is sent.
#[tokio::test]
async fn orphaned_conversation_is_closed_once() {
    let dir = rig::temp_dir();
    let first = std::thread::spawn({
        let dir = Arc::clone(&dir);
        move || {
            let runtime = tokio::runtime::Runtime::new().expect("a runtime");
            let click = runtime.block_on(async {
                let exchange = Exchange::open_with(dir, Limits::default(), |_| None).await;
                let click = exchange.start_click_to_call(&default_spec()).await;
                exchange.simulate(CALLER, "answers").await;
                exchange.simulate(CALLEE, "rings").await;
                exchange.simulate(CALLEE, "answers").await;
                exchange.wait_for_audio_sources(CALLEE, &[CALLER]).await;
                let reader = exchange.rig.app.store().reader();
                let account = Exchange::account();
                exchange
                    .rig
                    .until("two legs stored as answered", async || {
                        let rows = attempts::for_request(reader, &account, &click.request);
                        let rows = rows.await.expect("a read");
                        let up = rows.iter().filter(|row| row.state == AttemptState::Answered);
                        (up.count() == 2).then_some(())
                    })
                    .await;
                click
            });
            runtime.shutdown_background();
            click
        }
    });
    let click = first.join().expect("the first process connects the call");
    let exchange = Exchange::open_with(dir, Limits::default(), |_| None).await;
    let conversation_end = exchange.wait_for_end(&click).await;
    assert_eq!(
        (conversation_end.bye_type.number(), conversation_end.ended_by.as_str()),
        (3, "platform")
    );
    let end_orphan_count = exchange
        .rig
        .script
        .commands
        .lock()
        .iter()
        .filter(|command| matches!(command, Command::EndOrphan { .. }))
        .count();
    assert_eq!((end_orphan_count, exchange.rig.script.dials().len()), (2, 0));
    let callbacks = exchange.callbacks(&click).await;
    let cdr = single_cdr(&callbacks.cdrs, "after a crash");
    assert_eq!(cdr["cdrs"].as_array().map(Vec::len), Some(2));
    let expected = [
        "13800100001 initiated",
        "13800100001 answered",
        "13800100002 initiated",
        "13800100002 ringing",
        "13800100002 answered",
    ];
    assert_eq!(callbacks.statuses[..5], expected);
    assert_eq!(callbacks.statuses.len(), 7, "{:?}", callbacks.statuses);
    assert!(
        exchange
            .rig
            .script
            .commands
            .lock()
            .iter()
            .all(|command| { matches!(command, Command::EndOrphan { .. }) })
    );
}
