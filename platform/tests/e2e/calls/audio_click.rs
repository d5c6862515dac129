//! The audio that each party of a click-to-call hears, and when. Every phone and prompt has its own
//! tone, by which the tests find it in the received audio (see `ReceivedAudio`).

#![expect(clippy::unwrap_used, reason = "tests")]

use std::ops::Range;

use serde_json::{Value, json};

use crate::support::audio::received_audio::ReceivedAudio;
use crate::support::audio::tone_prompts;
use crate::support::audio::tone_prompts::{
    FAIL, GREET, LAST_MINUTE, PROGRESS_TONE_HZ, RINGBACK, TO_CALLEE, TO_CALLER,
};
use crate::support::clients::conversations::{Conversation, ConversationWorld};
use crate::support::clients::steps;
use crate::support::phones::handsets::{
    CALLEE_HZ, CALLER_HZ, EARLY_HZ, Handset, Handsets, THIRD_HZ,
};
use crate::support::records::text;
use crate::support::world::World;

/// Maximum delay from an event to its audio, allowing for a busy machine.
const MAX_DELAY_US: i64 = 800_000;
/// Tolerance for the length of received audio: three packets.
const TOLERANCE_US: i64 = 60_000;
/// Audio below this level is background noise and counts as silence.
const SILENCE_LEVEL: f64 = 60.0;

/// One conversation under test.
struct Scenario<'a> {
    name: &'static str,
    conversation: Conversation<'a>,
    handsets: Handsets<'a>,
}

impl<'a> Scenario<'a> {
    /// Starts the conversation. `scenario_index` makes the numbers unique, and `callee` sets the
    /// behaviour of the callee's phone.
    async fn start(
        world: &'a World,
        name: &'static str,
        scenario_index: u32,
        callee: Value,
        fields: Value,
    ) -> Self {
        let mut handsets = Handsets::new();
        for (party_index, (role, hz)) in
            [("caller", CALLER_HZ), ("callee", CALLEE_HZ), ("third", THIRD_HZ)]
                .into_iter()
                .enumerate()
        {
            let number = format!("1370{party_index}{scenario_index:04}99");
            let behaviour = if role == "callee" { callee.clone() } else { json!({}) };
            handsets.insert(role, Handset::new(world.carrier(), number, hz, behaviour).await);
        }
        let conversation =
            Conversation::start(world, &handsets["caller"], &handsets["callee"], &fields).await;
        Self { name, conversation, handsets }
    }

    async fn run(&self, steps: &str) {
        steps::run(self.name, &self.conversation, &self.handsets, &json!({}), steps).await;
    }

    fn audio(&self, party: &str) -> ReceivedAudio {
        self.handsets[party].received_audio()
    }

    /// Returns when the carrier saw a party's event.
    async fn time_of(&self, party: &str, kind: &str) -> i64 {
        self.handsets[party].time_of(kind).await
    }

    /// Asserts that `after_us` follows `before_us` within the allowed delay.
    fn assert_follows(&self, label: &str, before_us: i64, after_us: i64) {
        // Events and packets are stamped by two clocks that agree within a frame.
        let late_ms = (after_us - before_us) / 1_000;
        assert!(
            (-20..=MAX_DELAY_US / 1_000).contains(&late_ms),
            "{}: {label} after {late_ms} ms",
            self.name
        );
    }

    /// Asserts that the audio lasts `ms`, within the tolerance.
    fn assert_length(&self, label: &str, heard: &Range<i64>, ms: i64) {
        let length_ms = (heard.end - heard.start) / 1_000;
        let is_close = (length_ms - ms).abs() <= TOLERANCE_US / 1_000;
        assert!(is_close, "{}: {label} was heard for {length_ms} instead of {ms} ms", self.name);
    }
}

/// `ringbackMode` 0 with early media: the media is passed through, with no local tone over it.
async fn early_media_is_passed_through(world: &World) {
    let callee = json!({ "ring": "early_media" });
    let scenario = Scenario::start(world, "early media", 1, callee, json!({})).await;
    scenario.run("caller answer, callee rings, caller hears 1450, callee answer").await;
    scenario.run("caller hears 850, callee hears 650, callee hang_up").await;
    scenario.conversation.wait_for_cdr().await;
    let (caller, callee) = (scenario.audio("caller"), scenario.audio("callee"));
    let early = caller.expect_once(scenario.name, EARLY_HZ);
    let (rang_us, answered_us) =
        (scenario.time_of("callee", "ringing").await, scenario.time_of("callee", "answered").await);
    scenario.assert_follows("early media was heard", rang_us, early.start);
    scenario.assert_follows("early media ended", answered_us, early.end);
    let voice = caller.expect_once(scenario.name, CALLEE_HZ);
    scenario.assert_follows("the callee was heard", answered_us, voice.start);
    scenario.assert_follows(
        "the caller was heard",
        answered_us,
        callee.expect_once(scenario.name, CALLER_HZ).start,
    );
    caller.assert_absent(scenario.name, PROGRESS_TONE_HZ);
    callee.assert_absent(scenario.name, EARLY_HZ);
}

/// Mode 0 without early media: the platform's ringback tone, 1 s on and 4 s off, plays until the
/// callee answers.
async fn ringback_tone_without_early_media(world: &World) {
    let scenario = Scenario::start(world, "ringback tone", 2, json!({}), json!({})).await;
    scenario.run("caller answer, callee rings").await;
    let first = scenario.handsets["caller"].hears(PROGRESS_TONE_HZ).await;
    let second = scenario.handsets["caller"].hears_after(PROGRESS_TONE_HZ, first + 2_000_000).await;
    scenario.run("callee answer, caller hears 850, callee hears 650, caller hang_up").await;
    scenario.conversation.wait_for_cdr().await;
    let caller = scenario.audio("caller");
    scenario.assert_follows(
        "the tone was heard",
        scenario.time_of("callee", "ringing").await,
        first,
    );
    let tones = caller.tone_spans(PROGRESS_TONE_HZ);
    scenario.assert_length("the tone", &tones[0], 1_000);
    scenario.assert_length("from one tone to the next", &(first..second), 5_000);
    let answered_us = scenario.time_of("callee", "answered").await;
    let last = tones.last().unwrap();
    assert!(
        last.end <= answered_us + MAX_DELAY_US,
        "ringback after the answer: {:?}",
        caller.summary()
    );
    scenario.audio("callee").assert_absent(scenario.name, PROGRESS_TONE_HZ);
}

/// Mode 0: the ringback tone plays when early media is signalled but never arrives.
async fn ringback_tone_when_early_media_never_arrives(world: &World) {
    let callee = json!({ "ring": "promise" });
    let scenario = Scenario::start(world, "missing early media", 3, callee, json!({})).await;
    scenario.run("caller answer, callee rings, caller hears 450, callee answer").await;
    scenario.run("caller hears 850, callee hears 650, caller hang_up").await;
    let waited_ms = (scenario.audio("caller").tone_spans(PROGRESS_TONE_HZ)[0].start
        - scenario.time_of("callee", "ringing").await)
        / 1_000;
    assert!((900..=2_500).contains(&waited_ms), "the tone came after {waited_ms} ms");
}

/// Mode 0: the network's failure announcement is passed through, and no tone follows it.
async fn an_announcement_is_passed_through(world: &World) {
    let callee = json!({ "ring": "early_media" });
    let scenario = Scenario::start(world, "announcement", 4, callee, json!({})).await;
    scenario.run("caller answer, callee rings, caller hears 1450, callee refuse 404").await;
    let record = scenario.conversation.wait_for_cdr().await;
    assert_eq!(text(&record, "byeType"), "2", "{record:#}");
    let caller = scenario.audio("caller");
    caller.expect_once(scenario.name, EARLY_HZ);
    caller.assert_absent(scenario.name, PROGRESS_TONE_HZ);
}

/// Mode 0, a failure without media: the busy tone, 0.35 s on and off.
async fn busy_without_media_is_the_busy_tone(world: &World) {
    let callee = json!({ "ring": "nothing" });
    let scenario = Scenario::start(world, "busy tone", 5, callee, json!({})).await;
    scenario.run("caller answer, callee refuse 486").await;
    scenario.conversation.wait_for_cdr().await;
    let tones = scenario.audio("caller").tone_spans(PROGRESS_TONE_HZ);
    assert!(tones.len() >= 3, "the tone beeps at least 3 times: {tones:?}");
    for pair in tones.windows(2) {
        scenario.assert_length("a beep", &pair[0], 350);
        scenario.assert_length("from beep to beep", &(pair[0].start..pair[1].start), 700);
    }
    let refused_us = scenario.time_of("callee", "refused").await;
    scenario.assert_follows("the tone was heard", refused_us, tones[0].start);
}

/// `ringbackMode` 1: the application's prompts play, whatever the callee's network sends.
async fn custom_prompts_replace_network_audio(world: &World) {
    let fields = json!({
        "ringbackMode": "1",
        "ringbackVoice": RINGBACK.name,
        "failVoice": FAIL.name,
    });
    let callee = json!({ "ring": "early_media" });
    let scenario = Scenario::start(world, "custom voices", 6, callee, fields).await;
    scenario.run("caller answer, callee rings").await;
    let start = scenario.handsets["caller"].hears(RINGBACK.hz).await;
    // The prompt loops.
    let second_loop_end = start + 2 * 1_000 * i64::try_from(RINGBACK.ms).unwrap();
    let caller = &scenario.handsets["caller"];
    crate::support::until("ringbackVoice continues", || {
        caller
            .received_audio()
            .tone_spans(RINGBACK.hz)
            .iter()
            .any(|heard| heard.end >= second_loop_end)
    })
    .await;
    scenario.run("callee refuse 486").await;
    scenario.conversation.wait_for_cdr().await;
    let caller = scenario.audio("caller");
    scenario.assert_follows("ringbackVoice", scenario.time_of("callee", "ringing").await, start);
    let fail = caller.expect_once(scenario.name, FAIL.hz);
    scenario.assert_follows("failVoice", scenario.time_of("callee", "refused").await, fail.start);
    scenario.assert_length("failVoice", &fail, i64::try_from(FAIL.ms).unwrap());
    let last = caller.tone_spans(RINGBACK.hz).last().unwrap().end;
    assert!(
        last <= fail.start + TOLERANCE_US,
        "ringback overlaps failVoice: {:?}",
        caller.summary()
    );
    caller.assert_absent(scenario.name, EARLY_HZ);
    caller.assert_absent(scenario.name, PROGRESS_TONE_HZ);
}

/// Mode 1 without custom prompts: the default prompts are audible.
async fn custom_mode_has_default_prompts(world: &World) {
    let scenario =
        Scenario::start(world, "default voices", 7, json!({}), json!({ "ringbackMode": 1 })).await;
    scenario.run("caller answer, callee rings").await;
    let rang_us = scenario.time_of("callee", "ringing").await;
    let caller = &scenario.handsets["caller"];
    crate::support::until("the default ringback is heard", || {
        caller.received_audio().rms(&(rang_us..i64::MAX)) >= SILENCE_LEVEL
    })
    .await;
    scenario.run("callee refuse 486").await;
    let refused_us = scenario.time_of("callee", "refused").await;
    scenario.conversation.wait_for_cdr().await;
    let loudness = caller.received_audio().rms(&(refused_us + MAX_DELAY_US..i64::MAX));
    assert!(loudness >= SILENCE_LEVEL, "the default failVoice is not heard: {loudness}");
}

/// greetVoice plays before the callee is dialled. callerVoice and calleeVoice play in parallel,
/// each to its own party. The party that finishes first hears silence until the two are bridged.
async fn per_party_prompts_play_privately_and_in_parallel(world: &World) {
    let fields = json!({
        "greetVoice": GREET.name,
        "callerVoice": TO_CALLER.name,
        "calleeVoice": TO_CALLEE.name,
    });
    let scenario = Scenario::start(world, "whisper prompts", 8, json!({}), fields).await;
    scenario.run("caller answer, callee rings, caller hears 450, callee answer").await;
    scenario.run("caller hears 850, callee hears 650, callee hang_up").await;
    scenario.conversation.wait_for_cdr().await;
    let name = scenario.name;
    let (caller, callee) = (scenario.audio("caller"), scenario.audio("callee"));
    let ms = |voice: tone_prompts::TonePrompt| i64::try_from(voice.ms).unwrap();

    let greet = caller.expect_once(name, GREET.hz);
    scenario.assert_length("greetVoice", &greet, ms(GREET));
    scenario.assert_follows(
        "greetVoice",
        scenario.time_of("caller", "answered").await,
        greet.start,
    );
    let invited_us = scenario.time_of("callee", "invite").await;
    assert!(invited_us >= greet.end - TOLERANCE_US, "{name}: dialled before the greeting was over");

    let answered_us = scenario.time_of("callee", "answered").await;
    let (to_caller, to_callee) =
        (caller.expect_once(name, TO_CALLER.hz), callee.expect_once(name, TO_CALLEE.hz));
    scenario.assert_follows("callerVoice", answered_us, to_caller.start);
    scenario.assert_follows("calleeVoice", answered_us, to_callee.start);
    scenario.assert_length("callerVoice", &to_caller, ms(TO_CALLER));
    scenario.assert_length("calleeVoice", &to_callee, ms(TO_CALLEE));
    let apart_ms = (to_caller.start - to_callee.start).abs() / 1_000;
    assert!(apart_ms <= 200, "{name}: the prompts begin {apart_ms} ms apart");

    let silent = to_callee.end + TOLERANCE_US..to_caller.end - TOLERANCE_US;
    let loudness = callee.rms(&silent);
    assert!(loudness < SILENCE_LEVEL, "{name}: expected silence after calleeVoice, got {loudness}");
    for (party, heard, hz) in [("caller", &caller, CALLEE_HZ), ("callee", &callee, CALLER_HZ)] {
        let other = heard.expect_once(name, hz);
        assert!(
            other.start >= to_caller.end - TOLERANCE_US,
            "{name}: {party} is connected too early"
        );
        scenario.assert_follows("both parties were connected", to_caller.end, other.start);
    }
    let ringback = caller.tone_spans(PROGRESS_TONE_HZ);
    let last = ringback.last().unwrap().end;
    assert!(
        last <= to_caller.start + TOLERANCE_US,
        "{name}: ringback after the answer: {:?}",
        caller.summary()
    );
    caller.assert_absent(name, TO_CALLEE.hz);
    for hz in [GREET.hz, TO_CALLER.hz, PROGRESS_TONE_HZ] {
        callee.assert_absent(name, hz);
    }
}

/// While a third party is dialled, the caller hears call progress and the callee hears music. Then
/// each hears the other two, and the call continues after the caller leaves.
async fn three_parties_hear_one_another(world: &World) {
    let scenario = Scenario::start(world, "three", 9, json!({}), json!({})).await;
    scenario.run("caller answer, callee answer, caller hears 850, callee hears 650").await;
    scenario.run("third joins, third rings, caller hears 450").await;
    let waits_from = scenario.time_of("third", "invite").await + MAX_DELAY_US;
    let callee = &scenario.handsets["callee"];
    crate::support::until("the callee waits for a while", || {
        callee.received_audio().last_us() >= waits_from + 1_000_000
    })
    .await;
    scenario.run("third answer").await;
    let answered_us = scenario.time_of("third", "answered").await;
    for (party, others) in [
        ("caller", [CALLEE_HZ, THIRD_HZ]),
        ("callee", [CALLER_HZ, THIRD_HZ]),
        ("third", [CALLER_HZ, CALLEE_HZ]),
    ] {
        for hz in others {
            scenario.handsets[party].hears_after(hz, answered_us - TOLERANCE_US).await;
        }
    }
    scenario.run("caller hang_up, caller status completed").await;
    let caller_left_us = scenario.time_of("caller", "ended").await;
    // Let the others talk for a second without the caller.
    let later = caller_left_us + MAX_DELAY_US + 1_000_000;
    for (party, other_hz) in [("callee", THIRD_HZ), ("third", CALLEE_HZ)] {
        let handset = &scenario.handsets[party];
        crate::support::until(&format!("{party} stays connected"), || {
            assert_eq!(handset.count("ended"), 0, "{party} stays connected");
            handset
                .received_audio()
                .tone_spans(other_hz)
                .last()
                .is_some_and(|heard| heard.end >= later)
        })
        .await;
    }
    scenario.run("third hang_up").await;
    let record = scenario.conversation.wait_for_cdr().await;
    assert_eq!(text(&record, "byeType"), "3", "{record:#}");

    let name = scenario.name;
    let heard = |party: &str| scenario.audio(party);
    // No party hears itself, or audio meant for another.
    heard("caller").assert_absent(name, CALLER_HZ);
    heard("callee").assert_absent(name, CALLEE_HZ);
    heard("third").assert_absent(name, THIRD_HZ);
    let waiting = waits_from..answered_us;
    let callee = heard("callee");
    assert!(callee.rms(&waiting) >= SILENCE_LEVEL, "{name}: the callee hears music while it waits");
    for hz in [CALLER_HZ, THIRD_HZ] {
        let leaked_tone = callee
            .tone_spans(hz)
            .into_iter()
            .find(|heard| heard.start < waiting.end && heard.end > waiting.start);
        assert_eq!(leaked_tone, None, "{name}: the waiting callee must not hear {hz} Hz");
    }
    for (party, hz) in [("callee", THIRD_HZ), ("third", CALLEE_HZ)] {
        let voice = heard(party).expect_once(name, hz);
        scenario.assert_follows("the third party was connected", answered_us, voice.start);
    }
    for party in ["callee", "third"] {
        let last = heard(party).tone_spans(CALLER_HZ).last().unwrap().end;
        assert!(
            last <= caller_left_us + MAX_DELAY_US,
            "{name}: {party} hears the caller after it has left"
        );
    }
}

/// lastMinVoice is mixed into both sides at maxDuration − 60 s. A soak run also checks the end at
/// maxDuration.
async fn the_last_minute_is_announced(world: &World) {
    let fields = json!({ "maxDuration": 62, "lastMinVoice": LAST_MINUTE.name });
    let scenario = Scenario::start(world, "last minute", 10, json!({}), fields).await;
    scenario.run("caller answer, callee answer, caller hears 2650, callee hears 2650").await;
    let name = scenario.name;
    let soak = std::env::var_os("YUNLING_SOAK").is_some();
    for party in ["caller", "callee"] {
        let handset = &scenario.handsets[party];
        let started = handset.hears(LAST_MINUTE.hz).await;
        crate::support::until("the conversation continues after the prompt", || {
            handset.received_audio().last_us() >= started + 1_500_000
        })
        .await;
    }
    if !soak {
        scenario.run("callee hang_up").await;
    }
    let record = scenario.conversation.wait_for_cdr().await;
    for (party, other_hz) in [("caller", CALLEE_HZ), ("callee", CALLER_HZ)] {
        let heard = scenario.audio(party);
        let speech = heard.tone_spans(other_hz);
        let prompt = heard.expect_once(name, LAST_MINUTE.hz);
        let after_ms = (prompt.start - speech[0].start) / 1_000;
        assert!(
            (1_900..=2_000 + MAX_DELAY_US / 1_000).contains(&after_ms),
            "{party}: {after_ms} ms"
        );
        scenario.assert_length("lastMinVoice", &prompt, i64::try_from(LAST_MINUTE.ms).unwrap());
        // The prompt is mixed in, so the other party stays audible.
        let gaps = speech.windows(2).map(|pair| pair[1].start - pair[0].end);
        let longest_ms = gaps.max().unwrap_or(0) / 1_000;
        assert!(longest_ms <= 250, "{party}: a gap of {longest_ms} ms: {:?}", heard.summary());
        if soak {
            let whole = speech[0].start..speech.last().unwrap().end;
            scenario.assert_length("the whole conversation", &whole, 62_000);
        }
    }
    assert_eq!(text(&record, "byeType"), if soak { "5" } else { "4" }, "{record:#}");
}

/// DTMF digits reach the other side, even if the legs use different codecs.
async fn keys_and_codecs_cross_the_bridge(world: &World) {
    let callee = json!({ "codec": "pcmu" });
    let scenario = Scenario::start(world, "keys and codecs", 11, callee, json!({})).await;
    scenario.run("caller answer, callee answer, caller hears 850, callee hears 650").await;
    for (party, other, key) in [("caller", "callee", "5"), ("callee", "caller", "#")] {
        scenario.run(&format!("{party} press {key}")).await;
        let heard = scenario.handsets[other].wait_for("key_heard").await;
        assert_eq!((&heard["key"], &heard["by"]), (&json!(key), &json!("rfc4733")), "{heard}");
    }
    scenario.run("caller hang_up").await;
    scenario.conversation.wait_for_cdr().await;
    for party in ["caller", "callee"] {
        assert_eq!(
            scenario.handsets[party].count("key_heard"),
            1,
            "each key press is received once"
        );
    }
}

/// A phone that holds the call gets no audio, is not treated as dead, and gets audio again after
/// retrieving it.
async fn hold_and_retrieve(world: &World) {
    let scenario = Scenario::start(world, "hold", 12, json!({}), json!({})).await;
    scenario
        .run("caller answer, callee answer, caller hears 850, callee hears 650, callee hold")
        .await;
    let held = scenario.handsets["callee"].wait_for("change_answered").await;
    assert_eq!((&held["code"], &held["direction"]), (&json!(200), &json!("sendonly")), "{held}");
    let held_us = held["at_us"].as_i64().unwrap();
    let caller = &scenario.handsets["caller"];
    // After a second on hold, the holding party is still audible.
    crate::support::until("the holding party is still heard", || {
        caller.received_audio().tone_spans(CALLEE_HZ).last().unwrap().end
            >= held_us + MAX_DELAY_US + 1_000_000
    })
    .await;
    let callee = &scenario.handsets["callee"];
    let before = callee.received_audio().tone_spans(CALLER_HZ).last().unwrap().end;
    assert!(before <= held_us + MAX_DELAY_US, "the callee receives no audio during the hold");
    scenario.run("callee retrieve").await;
    callee.hears_after(CALLER_HZ, held_us + MAX_DELAY_US).await;
    scenario.run("callee hang_up").await;
    let record = scenario.conversation.wait_for_cdr().await;
    assert_eq!(text(&record, "byeType"), "4", "{record:#}");
    caller.received_audio().expect_once(scenario.name, CALLEE_HZ);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn caller_hears_call_progress() {
    let ConversationWorld { world, .. } = &ConversationWorld::start(json!({}), |_| {}).await;
    tokio::join!(
        early_media_is_passed_through(world),
        ringback_tone_without_early_media(world),
        ringback_tone_when_early_media_never_arrives(world),
        an_announcement_is_passed_through(world),
        busy_without_media_is_the_busy_tone(world),
        custom_prompts_replace_network_audio(world),
        custom_mode_has_default_prompts(world),
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_party_hears_only_its_own_audio() {
    let ConversationWorld { world, .. } = &ConversationWorld::start(json!({}), |_| {}).await;
    tokio::join!(
        per_party_prompts_play_privately_and_in_parallel(world),
        three_parties_hear_one_another(world),
        the_last_minute_is_announced(world),
        keys_and_codecs_cross_the_bridge(world),
        hold_and_retrieve(world),
    );
}
