//! Click-to-call as the customer sees it: the parties dialled, status callbacks, the CDR and its
//! `byeType`, and refusals (docs/spec/RESOLUTIONS.md, "Click-to-call surface" and "Why a leg
//! failed").
//!
//! Long because most of it is two tables of cases.

use futures_util::future::join_all;
use serde_json::{Value, json};

use crate::support::audio::tone_prompts;
use crate::support::clients::conversations::{Conversation, ConversationWorld};
use crate::support::clients::steps;
use crate::support::phones::handsets::{CALLEE_HZ, CALLER_HZ, Handset, Handsets, THIRD_HZ};
use crate::support::records::{self, text};
use crate::support::world::World;

/// The ring timeout in this suite.
const RING_MS: u64 = 10_000;

/// One conversation, from the request to the CDR.
struct Case {
    name: &'static str,
    /// Behaviour of the caller's and the callee's phones.
    caller: Value,
    callee: Value,
    /// Extra request fields.
    fields: Value,
    /// The script to run (see the `steps` support module).
    steps: &'static str,
    bye_type: &'static str,
    ended_by: &'static str,
    /// Expected status callbacks for the caller and the callee; "" for a party that is never
    /// dialled.
    statuses: [&'static str; 2],
}

fn case(
    name: &'static str,
    steps: &'static str,
    (bye_type, ended_by): (&'static str, &'static str),
    statuses: [&'static str; 2],
) -> Case {
    let empty = || json!({});
    Case {
        name,
        caller: empty(),
        callee: empty(),
        fields: empty(),
        steps,
        bye_type,
        ended_by,
        statuses,
    }
}

const COMPLETED: &str = "initiated ringing answered completed/completed";
const FAILED: &str = "initiated ringing completed/failed";
const FAILED_AT_ONCE: &str = "initiated completed/failed";
const TIMED_OUT: &str = "initiated ringing completed/time-out";
const NO_ANSWER: &str = "initiated ringing completed/no-answer";
/// The steps that connect both parties. The number after `hears` is a tone's frequency in Hz.
const UP: &str = "caller answer, callee answer, caller hears 850, callee hears 650";

fn cases() -> Vec<Case> {
    let never_rings = || json!({ "ring": "nothing" });
    let with_greeting = || json!({ "greetVoice": tone_prompts::LONG_GREET.name });
    let with_prompts = || json!({ "callerVoice": tone_prompts::LONG_TO_CALLER.name, "calleeVoice": tone_prompts::LONG_TO_CALLEE.name });
    vec![
        // `byeType` 0: the caller's leg failed or was not answered.
        Case {
            caller: never_rings(),
            ..case("busy caller", "caller refuse 486", ("0", "caller"), [FAILED_AT_ONCE, ""])
        },
        case("caller does not answer", "caller rings", ("0", "caller"), [TIMED_OUT, ""]),
        case("caller declines", "caller rings, caller refuse 603", ("0", "caller"), [FAILED, ""]),
        case(
            "caller's network says no answer",
            "caller rings, caller refuse 480",
            ("0", "caller"),
            [NO_ANSWER, ""],
        ),
        case(
            "caller cancelled while ringing, twice",
            "caller status ringing, cancel, cancel",
            ("0", "api"),
            [FAILED, ""],
        ),
        // 1: the caller hung up or the call was cancelled, after the caller answered and before the
        // callee did.
        case(
            "caller leaves while the callee rings",
            "caller answer, callee status ringing, caller hang_up",
            ("1", "caller"),
            [COMPLETED, FAILED],
        ),
        Case {
            fields: with_greeting(),
            ..case(
                "caller leaves in the greeting",
                "caller answer, caller hears 1650, caller hang_up",
                ("1", "caller"),
                [COMPLETED, ""],
            )
        },
        case(
            "cancelled while the callee rings",
            "caller answer, callee status ringing, cancel",
            ("1", "api"),
            [COMPLETED, FAILED],
        ),
        Case {
            fields: with_greeting(),
            ..case(
                "cancelled in the greeting",
                "caller answer, caller hears 1650, cancel",
                ("1", "api"),
                [COMPLETED, ""],
            )
        },
        // 2: the callee's leg failed or was not answered.
        Case {
            callee: never_rings(),
            ..case(
                "busy callee: the tone is played to its end",
                "caller answer, callee refuse 486, caller hears 450",
                ("2", "callee"),
                [COMPLETED, FAILED_AT_ONCE],
            )
        },
        case(
            "callee does not answer",
            "caller answer, callee rings",
            ("2", "callee"),
            [COMPLETED, TIMED_OUT],
        ),
        case(
            "Q.850 says no answer",
            "caller answer, callee rings, callee refuse 503 18",
            ("2", "callee"),
            [COMPLETED, NO_ANSWER],
        ),
        case(
            "Q.850 says busy, whatever the status says",
            "caller answer, callee rings, callee refuse 480 17",
            ("2", "callee"),
            [COMPLETED, FAILED],
        ),
        Case {
            callee: never_rings(),
            ..case(
                "480 without any ringing",
                "caller answer, callee refuse 480",
                ("2", "callee"),
                [COMPLETED, FAILED_AT_ONCE],
            )
        },
        Case {
            fields: json!({ "ringbackMode": 1, "failVoice": tone_prompts::LONG_FAIL.name }),
            ..case(
                "caller leaves during failVoice",
                "caller answer, callee rings, callee refuse 486, caller hears 2050, caller hang_up",
                ("2", "callee"),
                [COMPLETED, FAILED],
            )
        },
        // 3: the caller hung up or cancelCall was used, after the callee answered.
        case("caller hangs up", "UP, caller hang_up", ("3", "caller"), [COMPLETED, COMPLETED]),
        case(
            "cancelled while connected",
            "UP, cancel, cancel",
            ("3", "api"),
            [COMPLETED, COMPLETED],
        ),
        Case {
            fields: with_prompts(),
            ..case(
                "caller leaves in its whisper prompt",
                "caller answer, callee answer, caller hears 2250, caller hang_up",
                ("3", "caller"),
                [COMPLETED, COMPLETED],
            )
        },
        // 4: the callee hung up.
        case("callee hangs up", "UP, callee hang_up", ("4", "callee"), [COMPLETED, COMPLETED]),
        Case {
            fields: with_prompts(),
            ..case(
                "callee leaves in its whisper prompt",
                "caller answer, callee answer, callee hears 2450, callee hang_up",
                ("4", "callee"),
                [COMPLETED, COMPLETED],
            )
        },
        // Loss of media counts as a hang-up by that leg.
        case(
            "the caller's media is lost",
            "UP, caller mute",
            ("3", "caller"),
            [COMPLETED, COMPLETED],
        ),
        case(
            "the callee's media is lost",
            "UP, callee mute",
            ("4", "callee"),
            [COMPLETED, COMPLETED],
        ),
        // 5: the maximum duration was reached.
        Case {
            fields: json!({ "maxDuration": "2" }),
            ..case("maxDuration is reached", "UP", ("5", "time_limit"), [COMPLETED, COMPLETED])
        },
        // Responses that count as ringing.
        Case {
            caller: json!({ "ring": "progress" }),
            callee: never_rings(),
            ..case(
                "183 counts as ringing, a bare 200 does not",
                "UP, callee hang_up",
                ("4", "callee"),
                [COMPLETED, "initiated answered completed/completed"],
            )
        },
    ]
}

/// Runs a case and checks its callbacks and CDR.
async fn run_case(world: &World, index: usize, case: &Case) {
    let carrier = world.carrier();
    let number = |party: usize| format!("1380{party}{:04}99", index + 1);
    let caller = Handset::new(carrier, number(1), CALLER_HZ, case.caller.clone()).await;
    let callee = Handset::new(carrier, number(2), CALLEE_HZ, case.callee.clone()).await;
    let user_data = format!("{}_{}", caller.number, callee.number);
    let mut fields = case.fields.clone();
    fields["userData"] = user_data.as_str().into();
    let conversation = Conversation::start(world, &caller, &callee, &fields).await;
    records::assert_sid(case.name, "CV", &conversation.sid);
    let handsets: Handsets<'_> =
        [("caller", caller.clone()), ("callee", callee.clone())].into_iter().collect();
    steps::run(case.name, &conversation, &handsets, &json!({}), &case.steps.replace("UP", UP))
        .await;

    let record = conversation.wait_for_cdr().await;
    let dialled = if case.statuses[1].is_empty() { vec![&caller] } else { vec![&caller, &callee] };
    assert_eq!(
        (text(&record, "byeType"), text(&record, "endedBy")),
        (case.bye_type, case.ended_by),
        "{}: {record:#}",
        case.name
    );
    for (handset, expected) in [&caller, &callee].into_iter().zip(case.statuses) {
        assert_eq!(
            conversation.status_sequence(handset),
            expected,
            "{}: {}",
            case.name,
            handset.number
        );
        assert_eq!(handset.count("invite"), usize::from(!expected.is_empty()), "{}", case.name);
    }
    records::check(case.name, &conversation, &record, &dialled, &user_data);
    assert_eq!(
        (text(&record, "recordingUrl"), text(&record, "recordingDuration")),
        ("", ""),
        "{}: no recording unless requested",
        case.name
    );
    for handset in dialled {
        let ended = handset.wait_for("ended").await;
        let by = ended["by"].as_str().unwrap_or_default();
        assert!(
            ["caller", "cancel", "refused", "handset"].contains(&by),
            "{}: {} was not hung up: {ended}",
            case.name,
            handset.number
        );
    }
    // Cancelling an ended conversation changes nothing.
    let reply = conversation.cancel().await;
    assert_eq!(reply.body["statusCode"], "00000", "{}: {reply:?}", case.name);
    assert_eq!(conversation.cdr_count(), 1, "{}", case.name);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_ending_is_reported_as_documented() {
    let settings = json!({ "calls": { "ring_ms": RING_MS }, "rtp": { "silence_s": 6 } });
    let library = tempfile::tempdir().expect("a folder for the prompts");
    let media = tone_prompts::library_with_long(library.path());
    let use_long_prompts =
        |document: &mut Value| document["accounts"][0]["applications"][0]["media"] = media.clone();
    let ConversationWorld { world, .. } =
        &ConversationWorld::start(settings, use_long_prompts).await;
    let cases = cases();
    join_all(cases.iter().enumerate().map(|(index, case)| run_case(world, index, case))).await;
}

/// A conversation with three or more parties, some of which leave.
struct ThreePartyCase {
    name: &'static str,
    /// Extra addCall fields.
    add_fields: Value,
    steps: &'static str,
    bye_type: &'static str,
    ended_by: &'static str,
    /// Expected status callbacks for the third and fourth parties; "" for a party that is never
    /// dialled.
    statuses: [&'static str; 2],
}

/// Steps that add a third party and wait until the others hear it.
const THREE: &str = "third joins, third answer, caller hears 1050, callee hears 1050";

fn three_party_cases() -> Vec<ThreePartyCase> {
    let empty = || json!({});
    vec![
        ThreePartyCase {
            name: "the original callee ends the conversation",
            add_fields: empty(),
            steps: "THREE, callee hang_up",
            bye_type: "4",
            ended_by: "callee",
            statuses: [COMPLETED, ""],
        },
        ThreePartyCase {
            name: "the third party leaves, the other two continue",
            add_fields: empty(),
            steps: "THREE, third hang_up, third status completed, caller hang_up",
            bye_type: "3",
            ended_by: "caller",
            statuses: [COMPLETED, ""],
        },
        ThreePartyCase {
            name: "the caller leaves, then the third party",
            add_fields: empty(),
            steps: "THREE, caller hang_up, caller status completed, third hang_up",
            bye_type: "3",
            ended_by: "third_party",
            statuses: [COMPLETED, ""],
        },
        ThreePartyCase {
            name: "addCall again when two are left",
            add_fields: empty(),
            steps: "THREE, third hang_up, third status completed, \
                    fourth joins, fourth answer, callee hears 1250, callee hang_up",
            bye_type: "4",
            ended_by: "callee",
            statuses: [COMPLETED, COMPLETED],
        },
        ThreePartyCase {
            name: "the third party does not answer in time",
            add_fields: json!({ "timeout": 6 }),
            steps: "third joins, third status completed, callee hang_up",
            bye_type: "4",
            ended_by: "callee",
            statuses: [TIMED_OUT, ""],
        },
        ThreePartyCase {
            name: "another party can be added after a busy one",
            add_fields: empty(),
            steps: "third joins, third rings, third refuse 486, third status completed, \
                    caller hears 450, callee hang_up",
            bye_type: "4",
            ended_by: "callee",
            statuses: [FAILED, ""],
        },
        ThreePartyCase {
            name: "cancelled while the third rings",
            add_fields: empty(),
            steps: "third joins, third status ringing, cancel",
            bye_type: "3",
            ended_by: "api",
            statuses: [FAILED, ""],
        },
        ThreePartyCase {
            name: "the callee leaves while the third rings",
            add_fields: empty(),
            steps: "third joins, third status ringing, callee hang_up",
            bye_type: "4",
            ended_by: "callee",
            statuses: [FAILED, ""],
        },
    ]
}

async fn run_three_party_case(world: &World, index: usize, case: &ThreePartyCase) {
    let mut handsets = Handsets::new();
    for (party, (name, hz)) in
        [("caller", CALLER_HZ), ("callee", CALLEE_HZ), ("third", THIRD_HZ), ("fourth", 1_250)]
            .into_iter()
            .enumerate()
    {
        let number = format!("1390{party}{:04}99", index + 1);
        handsets.insert(name, Handset::new(world.carrier(), number, hz, json!({})).await);
    }
    let conversation =
        Conversation::start(world, &handsets["caller"], &handsets["callee"], &json!({})).await;
    steps::run(case.name, &conversation, &handsets, &json!({}), UP).await;
    let steps = case.steps.replace("THREE", THREE);
    steps::run(case.name, &conversation, &handsets, &case.add_fields, &steps).await;
    let record = conversation.wait_for_cdr().await;
    assert_eq!(
        (text(&record, "byeType"), text(&record, "endedBy")),
        (case.bye_type, case.ended_by),
        "{}: {record:#}",
        case.name
    );
    let mut dialled = vec![&handsets["caller"], &handsets["callee"]];
    for (name, expected) in ["third", "fourth"].into_iter().zip(case.statuses) {
        assert_eq!(
            conversation.status_sequence(&handsets[name]),
            expected,
            "{}: {name}",
            case.name
        );
        if !expected.is_empty() {
            dialled.push(&handsets[name]);
        }
    }
    records::check(case.name, &conversation, &record, &dialled, "");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_the_original_callee_ends_a_three_party_call() {
    let ConversationWorld { world, .. } = &ConversationWorld::start(json!({}), |_| {}).await;
    let cases = three_party_cases();
    join_all(
        cases.iter().enumerate().map(|(index, case)| run_three_party_case(world, index, case)),
    )
    .await;
}

/// Each reason for refusal has its own code (docs/spec/RESOLUTIONS.md, "addCall refused").
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn add_call_refusals_have_distinct_codes() {
    let ConversationWorld { world, .. } = &ConversationWorld::start(json!({}), |_| {}).await;
    let carrier = world.carrier();
    let mut handsets = Handsets::new();
    for (name, number, hz) in [
        ("caller", "13800200199", CALLER_HZ),
        ("callee", "13800200299", CALLEE_HZ),
        ("third", "13800200399", THIRD_HZ),
        ("fourth", "13800200499", 1_250),
    ] {
        handsets.insert(name, Handset::new(carrier, number, hz, json!({})).await);
    }
    let conversation =
        Conversation::start(world, &handsets["caller"], &handsets["callee"], &json!({})).await;
    let steps = async |steps: &str| {
        steps::run("refused", &conversation, &handsets, &json!({}), steps).await
    };
    let assert_refused = async |code: &str, name: &str| {
        let reply = conversation.add(&handsets["fourth"], &json!({})).await;
        assert_eq!(reply.body["statusCode"], code, "{name}: {reply:?}");
        assert_eq!(reply.status, 200, "{name}");
    };
    steps("caller rings").await;
    assert_refused("22001", "the caller rings").await;
    steps("caller answer, callee rings").await;
    assert_refused("22001", "the callee rings").await;
    steps("callee answer, caller hears 850, third joins, third rings").await;
    assert_refused("22002", "the third rings").await;
    steps("third answer, callee hears 1050").await;
    assert_refused("22002", "three parties are connected").await;
    steps("callee hang_up").await;
    conversation.wait_for_cdr().await;
    assert_refused("22003", "the conversation has ended").await;
    assert_eq!(handsets["fourth"].count("invite"), 0, "a rejected request is not dialled");
}

/// A click-to-call is refused at once at a limit, because the caller is waiting (RESOLUTIONS.md,
/// "trunk or account at its limit").
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn click_to_call_at_a_limit_is_refused_at_once() {
    let two_channels = |document: &mut Value| document["trunks"][0]["max_calls"] = 2.into();
    let ConversationWorld { world, .. } = &ConversationWorld::start(json!({}), two_channels).await;
    let carrier = world.carrier();
    let caller = Handset::new(carrier, "13800300199", CALLER_HZ, json!({})).await;
    let callee = Handset::new(carrier, "13800300299", CALLEE_HZ, json!({})).await;
    let handsets: Handsets<'_> =
        [("caller", caller.clone()), ("callee", callee.clone())].into_iter().collect();
    let conversation = Conversation::start(world, &caller, &callee, &json!({})).await;
    steps::run("limit", &conversation, &handsets, &json!({}), UP).await;

    let click = json!({ "action": "click2call", "caller": "13800300399", "callee": "13800300499" });
    let reply = world.api.post_click_to_call(&click).await;
    assert_eq!(reply.body["statusCode"], "21004", "{reply:?}");
    let third = Handset::new(carrier, "13800300599", THIRD_HZ, json!({})).await;
    let reply = conversation.add(&third, &json!({})).await;
    assert_eq!(reply.body["statusCode"], "21004", "a third party needs a free channel: {reply:?}");
    steps::run("limit", &conversation, &handsets, &json!({}), "callee hang_up").await;
    conversation.wait_for_cdr().await;
    for number in ["13800300399", "13800300599"] {
        assert_eq!(world.carrier().count(number, "invite"), 0, "a rejected request is not dialled");
    }

    // The channels are free again.
    let again = Conversation::start(world, &caller, &callee, &json!({})).await;
    assert_eq!(again.cancel().await.body["statusCode"], "00000");
    again.wait_for_cdr().await;
}

/// A trunk's rate limit causes no refusal: simultaneous requests are dialled one after another.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn simultaneous_click_to_calls_are_paced() {
    let limit_cps = |document: &mut Value| document["trunks"][0]["max_cps"] = 4.into();
    let ConversationWorld { world, .. } = &ConversationWorld::start(json!({}), limit_cps).await;
    join_all((0..4).map(async |index| {
        let number = |party: usize| format!("1380{party}50{index:02}99");
        let caller = Handset::new(world.carrier(), number(1), CALLER_HZ, json!({})).await;
        let callee = Handset::new(world.carrier(), number(2), CALLEE_HZ, json!({})).await;
        let conversation = Conversation::start(world, &caller, &callee, &json!({})).await;
        caller.wait_for("ringing").await;
        conversation.cancel().await;
        let record = conversation.wait_for_cdr().await;
        assert_eq!(text(&record, "byeType"), "0", "{record:#}");
    }))
    .await;
}
