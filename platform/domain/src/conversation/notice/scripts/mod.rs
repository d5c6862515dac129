//! Scripted calls in simulated time. Each line is "ms input -> outputs". The outputs omit events,
//! which [`event_log_of_a_call`] covers.
#![expect(clippy::unwrap_used, reason = "tests")]

mod answered;
mod unanswered;

use strum::VariantNames as _;

use super::*;
use crate::Micros;
use crate::conversation::*;
use crate::records::call_cause::CallCause;
use crate::records::termination::{EndKind, Termination};

/// One trunk, two plays, no keys.
fn default_plan() -> Plan {
    Plan {
        trunks: 1,
        times: 2,
        finish_key: None,
        repeat_key: None,
        has_finish_voice: false,
        extension: None,
        ring_ms: 60_000,
        no_reply_ms: 4_000,
        max_duration_ms: 600_000,
        key_window_ms: 5_000,
        max_plays: 10,
    }
}

/// The published sample's keys: 1 confirms and is followed by a prompt, and 2 repeats.
fn plan_with_keys() -> Plan {
    Plan {
        finish_key: Some("1".parse().unwrap()),
        repeat_key: Some("2".parse().unwrap()),
        has_finish_voice: true,
        ..default_plan()
    }
}

struct Script {
    name: &'static str,
    plan: Plan,
    /// One step per line. The line `0 up` stands for all steps up to the answer.
    lines: &'static str,
}

#[test]
fn scripts() {
    for script in answered::scripts().iter().chain(&unanswered::scripts()) {
        run(script);
    }
}

fn run(script: &Script) {
    let mut machine = Conversation::notice(script.plan.clone());
    let mut plays = 0;
    for line in script.lines.lines().map(str::trim).filter(|line| !line.is_empty()) {
        if line == "0 up" {
            machine.handle(Micros(0), Input::Start);
            machine.handle(
                Micros(0),
                Input::Leg(CALLEE, LegInput::Ringing { code: 180, early_media: false }),
            );
            machine.handle(Micros(0), Input::Leg(CALLEE, LegInput::Answered));
            assert!(machine.core.is_playing(CALLEE, PromptKind::Contents));
            plays = 1;
            continue;
        }
        let (step, expected) = line.split_once("->").unwrap();
        let (ms, input) = step.trim().split_once(' ').unwrap();
        let now = Micros(0).plus_ms(ms.parse().unwrap());
        let outputs = machine.handle(now, parse_input(input.trim()));
        let is_play =
            |output: &&Output| matches!(output, Output::Play { kind: PromptKind::Contents, .. });
        plays += outputs.iter().filter(is_play).count();
        let actual: Vec<_> =
            outputs.iter().filter_map(|output| format_output(output, plays)).collect();
        assert_eq!(actual.join(", "), expected.trim(), "{}: {line}", script.name);
    }
}

fn parse_input(text: &str) -> Input {
    let tokens: Vec<&str> = text.split(' ').collect();
    let number = |token: &str| token.parse::<u32>().unwrap();
    match tokens.as_slice() {
        ["start"] => Input::Start,
        ["sent"] => Input::Leg(CALLEE, LegInput::InviteSent),
        ["trying"] => Input::Leg(CALLEE, LegInput::Trying),
        ["ringing", code, rest @ ..] => Input::Leg(
            CALLEE,
            LegInput::Ringing { code: code.parse().unwrap(), early_media: rest == ["media"] },
        ),
        ["announced", class, rest @ ..] => Input::Leg(
            CALLEE,
            LegInput::Announcement { class: parse_name(class), hangs_up: rest == ["hang_up"] },
        ),
        ["answered"] => Input::Leg(CALLEE, LegInput::Answered),
        ["key", key] => Input::Leg(CALLEE, LegInput::Dtmf(key.parse().unwrap())),
        ["mark", play, mark] => {
            Input::Leg(CALLEE, LegInput::Mark { play: number(play), mark: number(mark) })
        }
        ["played", play] => Input::Leg(
            CALLEE,
            LegInput::PlayFinished { play: number(play), end: PlayEnd::Completed },
        ),
        ["cut", play] => Input::Leg(
            CALLEE,
            LegInput::PlayFinished { play: number(play), end: PlayEnd::Interrupted },
        ),
        ["ended", kind, code] => Input::Leg(
            CALLEE,
            LegInput::Ended(Termination {
                sip_code: Some(code.parse().unwrap()),
                ..Termination::new(parse_name::<EndKind>(kind))
            }),
        ),
        ["ended", kind] => {
            Input::Leg(CALLEE, LegInput::Ended(Termination::new(parse_name::<EndKind>(kind))))
        }
        ["timer", name] => {
            Input::Timer(TIMERS.into_iter().find(|timer| timer_name(timer) == *name).unwrap())
        }
        ["cancel"] => Input::Cancel,
        ["shutdown"] => Input::Shutdown,
        _ => panic!("unknown input {text:?}"),
    }
}

fn parse_name<T: serde::de::DeserializeOwned>(name: &str) -> T {
    serde_json::from_value(name.into()).unwrap()
}

fn name_of(value: impl serde::Serialize) -> String {
    serde_json::to_value(value).unwrap().as_str().unwrap().to_owned()
}

fn format_output(output: &Output, plays: usize) -> Option<String> {
    Some(match output {
        Output::Event(..) | Output::Status { .. } => return None,
        Output::Dial { attempt, .. } => format!("dial {attempt}"),
        Output::Play { play, kind, .. } => format!("play {play} {}", name_of(kind)),
        Output::StopPlay { play, .. } => format!("stop {play}"),
        Output::AwaitDtmf { on, .. } => format!("await {}", if *on { "on" } else { "off" }),
        Output::SendDtmf { digits, .. } => format!("dtmf {digits}"),
        Output::HangUp { reason, .. } => format!("hang_up {}", reason.name()),
        Output::Arm { timer, after_ms } => format!("arm {} {after_ms}", timer_name(timer)),
        Output::Disarm(timer) => format!("disarm {}", timer_name(timer)),
        Output::Finished(outcome) => format_outcome(outcome, plays),
        other => panic!("unexpected {other:?}"),
    })
}

pub(super) const TIMERS: [Timer; 6] = [
    Timer::NoReply(CALLEE),
    Timer::Ring(CALLEE),
    Timer::MaxDuration,
    Timer::KeyWindow,
    Timer::LegEnd,
    Timer::Extension,
];

fn timer_name(timer: &Timer) -> String {
    click_to_call::scripts::format_timer(*timer).replace(" caller", "")
}

fn last_event(outcome: &Outcome) -> EventBody {
    outcome.summary.event(outcome.classification.call_cause, outcome.classification.fault)
}

fn format_outcome(outcome: &Outcome, plays: usize) -> String {
    let EventBody::Finished { result, reason, cause, fault, input_key } = last_event(outcome)
    else {
        panic!("{outcome:?}");
    };
    let leg = outcome.legs.first();
    assert_eq!(leg.is_some_and(|leg| leg.answered_at.is_some()), cause == CallCause::Completed);
    let (cause, fault, attempts) =
        (cause.as_str(), fault.name(), leg.map_or(0, |leg| leg.attempts));
    let mut text = format!("finished {result} {cause} {fault} attempts {attempts} plays {plays}");
    text.extend(input_key.map(|key| format!(" key {key}")));
    text.extend(reason.map(|reason| format!(" reason {reason}")));
    text.extend(leg.filter(|leg| leg.crossed_answer).map(|_| " crossed"));
    text
}

#[test]
fn event_log_of_a_call() {
    let mut machine = Conversation::notice(Plan { trunks: 2, ..plan_with_keys() });
    let steps = [
        (0, "start"),
        (0, "sent"),
        (200, "ended rejected 503"),
        (200, "sent"),
        (300, "trying"),
        (900, "ringing 183 media"),
        (1_000, "ringing 180"),
        (5_000, "answered"),
        (6_000, "key 1"),
        (9_000, "mark 1 1"),
        (9_100, "key 5"),
        (9_200, "key 2"),
        (9_210, "cut 1"),
        (14_000, "mark 2 1"),
        (15_000, "played 2"),
        (16_000, "key 1"),
        (18_000, "played 3"),
        (18_030, "ended local_bye"),
    ];
    let mut event_log = Vec::new();
    for (ms, input) in steps {
        for output in machine.handle(Micros(0).plus_ms(ms), parse_input(input)) {
            let body = match output {
                Output::Event(_, body) => Some(body),
                Output::Finished(outcome) => Some(last_event(&outcome)),
                _ => None,
            };
            if let Some(body) = body {
                let at = Micros(0).plus_ms(ms);
                let seq = u32::try_from(event_log.len()).unwrap();
                let event = crate::event::ConversationEvent { seq, at, party: None, body };
                let stored = serde_json::to_value(&event).unwrap();
                assert_eq!(stored["kind"], event.kind());
                assert_eq!(
                    serde_json::from_value::<crate::event::ConversationEvent>(stored).unwrap(),
                    event
                );
                event_log.push(serde_json::to_string(&event).unwrap());
            }
        }
    }
    assert!(machine.is_finished());
    insta::assert_snapshot!(event_log.join("\n"));
    assert_eq!(
        crate::event::EventBody::VARIANTS.join(" "),
        "accepted gate_decided queued dialling trying ringing answered answer_crossed_cancel \
         play_started key_pressed key_ignored play_finished trunk_failed hanging_up ended \
         third_party_added voice_started voice_missing early_audio connected parted media_lost \
         no_media recording_started not_recorded recording_ended talk_finished finished received \
         flow_step menu_key ask_failed stream_started stream_message_skipped stream_ended \
         queue_entered routed queue_left agent_action routing_stopped hours_checked \
         no_valid_input survey_offered rated transferring voicemail_started interrupted rescued not_rescued held_for_database"
    );
}
