//! Scripted conversations in simulated time. Each line is "ms input -> outputs". A leg input is a
//! party (`caller`, `callee`, `third-2`) followed by an event.
#![expect(clippy::unwrap_used, reason = "tests")]

use super::*;
use crate::conversation::*;
use crate::{EndKind, Micros, Termination};

struct Script {
    name: &'static str,
    plan: Plan,
    add_call: AddCallPlan,
    lines: &'static str,
}

const DIAL_OPTIONS: DialOptions = DialOptions { trunks: 1, ring_ms: 60_000, no_reply_ms: 4_000 };

pub(super) fn default_plan() -> Plan {
    Plan {
        caller: DIAL_OPTIONS,
        callee: DIAL_OPTIONS,
        voices: ClickToCallPrompts::default(),
        record: RecordMode::Off,
        max_duration_s: None,
    }
}

fn default_add_call() -> AddCallPlan {
    AddCallPlan {
        options: DialOptions { ring_ms: 120_000, ..DIAL_OPTIONS },
        voices: ClickToCallPrompts::default(),
        record: RecordMode::Off,
    }
}

fn script(name: &'static str, plan: Plan, lines: &'static str) -> Script {
    Script { name, plan, add_call: default_add_call(), lines }
}

fn custom(voices: ClickToCallPrompts) -> ClickToCallPrompts {
    ClickToCallPrompts { ringback: Ringback::Custom, ..voices }
}

fn scripts() -> Vec<Script> {
    let all_voices = ClickToCallPrompts {
        greets: true,
        caller_voice: true,
        callee_voice: true,
        ..ClickToCallPrompts::default()
    };
    vec![
        script(
            "a complete call, ringback passed through",
            default_plan(),
            "0 start -> caller initiated, dial caller 0, arm no_reply caller 4000, arm ring caller 60000
             100 caller trying -> disarm no_reply caller
             500 caller ringing 180 -> caller ringing
             2000 caller answered -> disarm ring caller, caller answered, callee initiated, dial callee 0, arm no_reply callee 4000, arm ring callee 60000
             2500 callee ringing 183 media -> disarm no_reply callee, callee ringing, arm early_audio callee 1000
             2600 callee audio -> disarm early_audio callee, callee heard by caller
             2700 callee ringing 180 ->
             4000 callee answered -> disarm ring callee, callee answered, together caller callee
             9000 callee ended remote_bye -> callee completed completed, hang_up caller other_party_left
             9100 caller ended local_bye -> caller completed completed, finished 4 callee",
        ),
        script(
            "a ringback tone plays without early media",
            default_plan(),
            "0 talk-to-callee
             1000 callee ringing 183 media -> disarm no_reply callee, callee ringing, arm early_audio callee 1000
             1500 callee ringing 183 media ->
             2000 timer early_audio callee -> play caller 1 ringback_tone
             2500 callee ringing 180 ->
             3000 callee audio -> stop caller 1, callee heard by caller
             4000 callee answered -> disarm ring callee, callee answered, together caller callee",
        ),
        script(
            "the callee is busy: the busy tone plays",
            default_plan(),
            "0 talk-to-callee
             1000 callee ended rejected 486 -> disarm no_reply callee, disarm ring callee, callee completed failed, play caller 1 busy_tone
             4000 caller played 1 -> hang_up caller other_party_left
             4100 caller ended local_bye -> caller completed completed, finished 2 callee",
        ),
        script(
            "our ringback fills the gaps of early media",
            default_plan(),
            "0 talk-to-callee
             1000 callee ringing 183 media -> disarm no_reply callee, callee ringing, arm early_audio callee 1000
             1100 callee audio -> disarm early_audio callee, callee heard by caller
             3000 callee ringing 180 ->
             3800 callee audio stopped -> apart, play caller 1 ringback_tone
             9000 callee audio -> stop caller 1, callee heard by caller",
        ),
        script(
            "no tone follows the network's announcement",
            default_plan(),
            "0 talk-to-callee
             1000 callee ringing 183 media -> disarm no_reply callee, callee ringing, arm early_audio callee 1000
             1100 callee audio -> disarm early_audio callee, callee heard by caller
             6000 callee ended rejected 404 -> disarm ring callee, callee completed failed, apart, hang_up caller other_party_left",
        ),
        script(
            "custom voices; the caller leaves during a prompt",
            Plan { voices: custom(ClickToCallPrompts::default()), record: RecordMode::FromRinging, ..default_plan() },
            "0 talk-to-callee
             1000 callee ringing 180 -> disarm no_reply callee, callee ringing, record, play caller 1 ringback_voice
             1100 callee ringing 183 media ->
             1200 callee audio ->
             60000 timer ring callee -> hang_up callee ring_timeout
             60100 callee ended cancelled 487 -> callee completed time-out, play caller 2 fail_voice
             61000 caller ended remote_bye -> caller completed completed, record off, finished 2 callee",
        ),
        script(
            "greeting, whisper prompts, the party that finishes first hears silence",
            Plan { voices: all_voices, record: RecordMode::FromAnswer, ..default_plan() },
            "0 start -> caller initiated, dial caller 0, arm no_reply caller 4000, arm ring caller 60000
             10 caller answered -> disarm no_reply caller, disarm ring caller, caller answered, play caller 1 greeting
             2000 caller played 1 -> callee initiated, dial callee 0, arm no_reply callee 4000, arm ring callee 60000
             2100 callee ringing 180 -> disarm no_reply callee, callee ringing, play caller 2 ringback_tone
             5000 callee answered -> disarm ring callee, callee answered, record, play caller 3 caller_voice, play callee 1 callee_voice
             5100 caller played 2 ->
             7000 callee played 1 ->
             8000 caller played 3 -> together caller callee
             9000 caller ended remote_bye -> caller completed completed, record off, hang_up callee other_party_left
             9100 callee ended local_bye -> callee completed completed, finished 3 caller",
        ),
        script(
            "the caller does not answer",
            default_plan(),
            "0 start -> caller initiated, dial caller 0, arm no_reply caller 4000, arm ring caller 60000
             1 caller ringing 180 -> disarm no_reply caller, caller ringing
             60000 timer ring caller -> hang_up caller ring_timeout
             60001 caller ended cancelled 487 -> caller completed time-out, finished 0 caller",
        ),
        script(
            "a leg that waits for a channel gets the full ring timeout from its INVITE",
            default_plan(),
            "0 talk-to-callee
             100 callee waits -> disarm no_reply callee, disarm ring callee
             2000 callee sent -> arm no_reply callee 4000, arm ring callee 60000
             2100 callee trying -> disarm no_reply callee
             61500 timer ring callee -> arm ring callee 500
             62000 timer ring callee -> hang_up callee ring_timeout
             62100 callee ended cancelled 487 -> callee completed time-out, play caller 1 busy_tone",
        ),
        script(
            "a caller's answer after cancellation counts as unanswered",
            default_plan(),
            "0 start -> caller initiated, dial caller 0, arm no_reply caller 4000, arm ring caller 60000
             1 caller trying -> disarm no_reply caller
             5 cancel -> disarm ring caller, hang_up caller requested
             6 cancel ->
             7 caller answered -> caller crossed
             8 caller ended cancelled_after_answer -> caller completed failed, finished 0 api",
        ),
        script(
            "the caller leaves while the callee rings",
            default_plan(),
            "0 talk-to-callee
             1000 callee ringing 180 -> disarm no_reply callee, callee ringing, play caller 1 ringback_tone
             2000 caller ended remote_bye -> caller completed completed, disarm ring callee, hang_up callee other_party_left
             2100 callee ended cancelled 487 -> callee completed failed, finished 1 caller",
        ),
        script(
            "cancelled while ringing, and while connected",
            default_plan(),
            "0 talk-to-callee
             1000 cancel -> hang_up caller requested, disarm no_reply callee, disarm ring callee, hang_up callee requested
             1100 caller ended local_bye -> caller completed completed
             1200 callee ended cancelled 487 -> callee completed failed, finished 1 api",
        ),
        script(
            "the callee's leg fails over from an unresponsive trunk",
            Plan { callee: DialOptions { trunks: 2, ..DIAL_OPTIONS }, ..default_plan() },
            "0 talk-to-callee
             4000 timer no_reply callee -> disarm ring callee, hang_up callee no_reply
             4100 callee ended no_reply -> callee trunk-failed 0, dial callee 1, arm no_reply callee 4000, arm ring callee 60000
             4200 callee ended rejected 503 -> disarm no_reply callee, disarm ring callee, callee completed failed, play caller 1 busy_tone",
        ),
        script(
            "a warning plays one minute before the duration limit",
            Plan { max_duration_s: Some(90), ..default_plan() },
            "0 talk-to-callee
             1000 callee answered -> disarm no_reply callee, disarm ring callee, callee answered, together caller callee, arm max_duration 90000, arm last_minute 30000
             31000 timer last_minute -> announce caller last_minute, announce callee last_minute
             91000 timer max_duration -> hang_up caller max_duration, hang_up callee max_duration
             91100 callee ended local_bye -> callee completed completed
             91200 caller ended local_bye -> caller completed completed, finished 5 time_limit",
        ),
        script(
            "a one-minute duration limit plays no warning",
            Plan { max_duration_s: Some(60), ..default_plan() },
            "0 talk-to-callee
             1000 callee answered -> disarm no_reply callee, disarm ring callee, callee answered, together caller callee, arm max_duration 60000",
        ),
        Script {
            name: "a third party joins with prompts, one party leaves, a fourth is added",
            plan: default_plan(),
            add_call: AddCallPlan { voices: all_voices, record: RecordMode::FromAnswer, ..default_add_call() },
            lines: "0 talk
             1000 add -> added third-2, apart, play callee 1 hold_music, play caller 1 greeting
             1001 add -> not-added already_three
             3000 caller played 1 -> third-2 initiated, dial third-2 0, arm no_reply third-2 4000, arm ring third-2 120000
             3100 third-2 ringing 180 -> disarm no_reply third-2, third-2 ringing, play caller 2 ringback_tone
             5000 third-2 answered -> disarm ring third-2, third-2 answered, record, stop callee 1, play caller 3 caller_voice, play third-2 1 callee_voice
             6000 caller played 3 ->
             7000 third-2 played 1 -> together caller callee third-2
             7001 add -> not-added already_three
             8000 caller ended remote_bye -> caller completed completed, together callee third-2
             9000 add -> added third-3, apart, play third-2 2 hold_music, play callee 2 greeting
             9500 cancel -> record off, hang_up callee requested, hang_up third-2 requested
             9600 callee ended local_bye -> callee completed completed
             9700 third-2 ended local_bye -> third-2 completed completed, finished 3 api",
        },
        Script {
            name: "a third party is not reached: the other two continue",
            plan: default_plan(),
            add_call: AddCallPlan { voices: custom(ClickToCallPrompts::default()), ..default_add_call() },
            lines: "0 talk
             1000 add -> added third-2, apart, play callee 1 hold_music, third-2 initiated, dial third-2 0, arm no_reply third-2 4000, arm ring third-2 120000
             1100 third-2 ringing 180 -> disarm no_reply third-2, third-2 ringing, play caller 1 ringback_voice
             121000 timer ring third-2 -> hang_up third-2 ring_timeout
             121100 third-2 ended cancelled 487 -> third-2 completed time-out, stop callee 1, play caller 2 fail_voice
             125000 caller played 2 -> together caller callee
             126000 caller ended remote_bye -> caller completed completed, hang_up callee other_party_left
             126100 callee ended local_bye -> callee completed completed, finished 3 caller",
        },
        script(
            "the caller leaves while a third party rings: the callee takes over",
            default_plan(),
            "0 talk
             1000 add -> added third-2, apart, play callee 1 hold_music, third-2 initiated, dial third-2 0, arm no_reply third-2 4000, arm ring third-2 120000
             1100 third-2 ringing 180 -> disarm no_reply third-2, third-2 ringing, play caller 1 ringback_tone
             2000 caller ended remote_bye -> caller completed completed, stop callee 1, play callee 2 ringback_tone
             3000 third-2 answered -> disarm ring third-2, third-2 answered, stop callee 2, together callee third-2
             4000 third-2 ended remote_bye -> third-2 completed completed, hang_up callee other_party_left
             4100 callee ended local_bye -> callee completed completed, finished 3 third_party",
        ),
        script(
            "the caller leaves, and then the third party is not reached: only the callee is left",
            default_plan(),
            "0 talk
             1000 add -> added third-2, apart, play callee 1 hold_music, third-2 initiated, dial third-2 0, arm no_reply third-2 4000, arm ring third-2 120000
             2000 caller ended remote_bye -> caller completed completed, stop callee 1
             3000 third-2 ended rejected 486 -> disarm no_reply third-2, disarm ring third-2, third-2 completed failed, play callee 2 busy_tone
             5000 callee played 2 -> hang_up callee other_party_left
             5100 callee ended local_bye -> callee completed completed, finished 3 caller",
        ),
        script(
            "the callee's hang-up ends the conversation, even while a third party rings",
            default_plan(),
            "0 talk
             1000 add -> added third-2, apart, play callee 1 hold_music, third-2 initiated, dial third-2 0, arm no_reply third-2 4000, arm ring third-2 120000
             2000 callee ended remote_bye -> callee completed completed, hang_up caller other_party_left, disarm no_reply third-2, disarm ring third-2, hang_up third-2 other_party_left
             2100 caller ended local_bye -> caller completed completed
             2200 third-2 ended cancelled 487 -> third-2 completed failed, finished 4 callee",
        ),
        script(
            "too early for a third party, and shutdown",
            default_plan(),
            "0 talk-to-callee
             10 add -> not-added not_bridged
             20 callee answered -> disarm no_reply callee, disarm ring callee, callee answered, together caller callee
             30 shutdown -> hang_up caller platform_fault, hang_up callee platform_fault
             35 add -> not-added ended
             40 caller ended local_bye -> caller completed completed
             50 callee ended local_bye -> callee completed completed, finished 3 platform",
        ),
        script(
            "a lost party counts as gone, without waiting for its leg to end",
            default_plan(),
            "0 talk
             1000 callee lost -> hang_up callee media_lost, hang_up caller other_party_left
             1001 callee lost ->
             1100 caller ended local_bye -> caller completed completed
             33000 callee ended local_bye -> callee completed completed, finished 4 callee",
        ),
        script(
            "losing one of three parties leaves two connected",
            default_plan(),
            "0 talk
             1000 add -> added third-2, apart, play callee 1 hold_music, third-2 initiated, dial third-2 0, arm no_reply third-2 4000, arm ring third-2 120000
             2000 third-2 answered -> disarm no_reply third-2, disarm ring third-2, third-2 answered, stop callee 1, together caller callee third-2
             3000 caller lost -> hang_up caller media_lost, together callee third-2
             4000 caller ended local_bye -> caller completed completed
             5000 third-2 ended remote_bye -> third-2 completed completed, hang_up callee other_party_left
             5100 callee ended local_bye -> callee completed completed, finished 3 third_party",
        ),
        script(
            "the policy check sets the number of trunks; a refusal tries none",
            default_plan(),
            "0 talk-to-callee
             1 callee routed 2 ->
             100 callee ended rejected 503 -> disarm no_reply callee, disarm ring callee, callee trunk-failed 0, dial callee 1, arm no_reply callee 4000, arm ring callee 60000
             200 callee ended refused -> disarm no_reply callee, disarm ring callee, callee completed failed, play caller 1 busy_tone",
        ),
        script("cancelled before start", default_plan(), "0 cancel -> finished 0 api\n 1 start ->"),
    ]
}

#[test]
fn scripts_produce_the_expected_outputs() {
    for script in scripts() {
        run(&script);
    }
}

fn run(script: &Script) {
    let mut machine = Conversation::click_to_call(script.plan.clone());
    for line in script.lines.lines().map(str::trim) {
        if let Some(suffix) = line.strip_prefix("0 talk") {
            let to = |input| Input::Leg(Party::CALLER, input);
            machine.handle(Micros(0), Input::Start);
            machine.handle(Micros(0), to(LegInput::Answered));
            if suffix.is_empty() {
                machine.handle(Micros(0), Input::Leg(Party::CALLEE, LegInput::Answered));
            }
            continue;
        }
        let (step, expected) = line.split_once("->").unwrap();
        let (ms, input) = step.trim().split_once(' ').unwrap();
        let now = Micros(0).plus_ms(ms.parse().unwrap());
        let outputs = machine.handle(now, parse_input(input.trim(), script.add_call));
        let actual: Vec<_> = outputs.iter().filter_map(format_output).collect();
        assert_eq!(actual.join(", "), expected.trim(), "{}: {line}", script.name);
    }
}

fn parse_input(text: &str, add_call: AddCallPlan) -> Input {
    let tokens: Vec<&str> = text.split(' ').collect();
    match tokens.as_slice() {
        ["start"] => Input::Start,
        ["add"] => Input::Add(add_call),
        ["cancel"] => Input::Cancel,
        ["shutdown"] => Input::Shutdown,
        ["timer", "no_reply", party] => Input::Timer(Timer::NoReply(parse_party(party))),
        ["timer", "ring", party] => Input::Timer(Timer::Ring(parse_party(party))),
        ["timer", "early_audio", party] => Input::Timer(Timer::EarlyAudio(parse_party(party))),
        ["timer", "last_minute"] => Input::Timer(Timer::LastMinute),
        ["timer", "max_duration"] => Input::Timer(Timer::MaxDuration),
        [party, leg @ ..] => Input::Leg(parse_party(party), parse_leg_input(leg)),
        [] => panic!("empty input"),
    }
}

fn parse_leg_input(tokens: &[&str]) -> LegInput {
    match tokens {
        ["waits"] => LegInput::WaitingForChannel,
        ["sent"] => LegInput::InviteSent,
        ["trying"] => LegInput::Trying,
        ["ringing", code, rest @ ..] => {
            LegInput::Ringing { code: code.parse().unwrap(), early_media: rest == ["media"] }
        }
        ["routed", trunks] => LegInput::Routed { trunks: trunks.parse().unwrap() },
        ["lost"] => LegInput::MediaLost { silent_ms: 30_000 },
        ["audio", "stopped"] => LegInput::EarlyAudioStopped,
        ["audio"] => LegInput::EarlyAudio,
        ["answered"] => LegInput::Answered,
        ["played", play] => {
            LegInput::PlayFinished { play: play.parse().unwrap(), end: PlayEnd::Completed }
        }
        ["ended", kind, code @ ..] => LegInput::Ended(Termination {
            sip_code: code.first().map(|code| code.parse().unwrap()),
            ..Termination::new(serde_json::from_value::<EndKind>((*kind).into()).unwrap())
        }),
        _ => panic!("unknown input {tokens:?}"),
    }
}

fn parse_party(token: &str) -> Party {
    (0..9).map(Party).find(|party| party.to_string() == token).unwrap()
}

fn name_of(value: impl serde::Serialize) -> String {
    serde_json::to_value(value).unwrap().as_str().unwrap().to_owned()
}

pub(in crate::conversation) fn format_timer(timer: Timer) -> String {
    match timer {
        Timer::Announcement
        | Timer::MaxWait
        | Timer::BusyTone
        | Timer::Reconnect
        | Timer::Bridge(_) => {
            panic!("unexpected {timer:?}")
        }
        Timer::NoReply(party) => format!("no_reply {party}"),
        Timer::Ring(party) => format!("ring {party}"),
        Timer::EarlyAudio(party) => format!("early_audio {party}"),
        Timer::KeyWindow => "key_window".to_owned(),
        Timer::Extension => "extension".to_owned(),
        Timer::LegEnd => "leg_end".to_owned(),
        Timer::LastMinute => "last_minute".to_owned(),
        Timer::ConfirmPrompt(party) => format!("confirm_prompt {party}"),
        Timer::MaxDuration => "max_duration".to_owned(),
    }
}

fn format_output(output: &Output) -> Option<String> {
    Some(match output {
        Output::Centre(effect) => panic!("unexpected {effect:?}"),
        Output::Dial { party, attempt } => format!("dial {party} {attempt}"),
        Output::Play { party, play, kind } => {
            format!("play {party} {play} {}", name_of(kind))
        }
        Output::StopPlay { party, play } => format!("stop {party} {play}"),
        Output::Announce { party, kind } => format!("announce {party} {}", name_of(kind)),
        Output::Event(_, EventBody::Unbridged) => "apart".to_owned(),
        Output::Event(Some(from), EventBody::EarlyAudio { heard_by: to }) => {
            format!("{from} heard by {to}")
        }
        Output::Event(_, EventBody::Connected { parties }) => {
            parties.iter().fold("together".to_owned(), |text, party| format!("{text} {party}"))
        }
        Output::StartRecording => "record".to_owned(),
        Output::StopRecording => "record off".to_owned(),
        Output::HangUp { party, reason } => format!("hang_up {party} {}", reason.name()),
        Output::Arm { timer, after_ms } => format!("arm {} {after_ms}", format_timer(*timer)),
        Output::Disarm(timer) => format!("disarm {}", format_timer(*timer)),
        Output::Status { party, status, cause: None, .. } => format!("{party} {}", name_of(status)),
        Output::Status { party, status, cause: Some(cause), .. } => {
            format!("{party} {} {}", name_of(status), cause.as_str())
        }
        Output::Event(Some(party), EventBody::TrunkFailed { trunk: attempt, .. }) => {
            format!("{party} trunk-failed {attempt}")
        }
        Output::Event(Some(party), EventBody::AnswerCrossedCancel) => format!("{party} crossed"),
        Output::Added(party) => format!("added {party}"),
        Output::NotAdded(AddRefusal::NotBridged) => "not-added not_bridged".to_owned(),
        Output::NotAdded(AddRefusal::AlreadyThree) => "not-added already_three".to_owned(),
        Output::NotAdded(AddRefusal::Ended) => "not-added ended".to_owned(),
        Output::Finished(Outcome { summary: Summary::MultiLeg { ending, .. }, .. }) => {
            format!("finished {} {}", ending.bye_type.number(), name_of(ending.by))
        }
        // The invariants check that the audio sources agree with these events.
        Output::SetAudioSources { .. } | Output::Event(..) => return None,
        Output::Finished(_) | Output::AwaitDtmf { .. } | Output::SendDtmf { .. } => {
            panic!("unexpected {output:?}")
        }
    })
}
