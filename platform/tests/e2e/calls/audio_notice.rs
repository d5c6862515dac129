//! The audio of notices and captchas: the right prompts, in order, complete and evenly paced.
//!
//! The simulated carrier's recording is checked in two ways: sample by sample against the voice
//! packs, and by similarity to the original studio files, which the product has not resampled.
//!
//! Long because its tests share one model of the expected audio.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use yunling_assets::{ImportOptions, PromptPacks, import};
use yunling_domain::Lang;
use yunling_domain::speech::required_tokens;

use crate::support::audio::jitter_probe::JitterProbe;
use crate::support::audio::sound::{Law, RATE_HZ, RecordingCursor};
use crate::support::audio::{media, sound};
use crate::support::phones::carrier::Carrier;
use crate::support::tenant::{ACCOUNT, APPID, carrier_caller_id};
use crate::support::world::{World, WorldConfig};

/// The pause between two contents (deploy/yunling.yaml, `speech.gap_ms`).
const GAP_MS: usize = 150;
/// The pause between two plays without keys (`speech.replay_gap_ms`).
const REPLAY_GAP_MS: usize = 1_000;
/// Maximum delay before a play starts, allowing for a busy machine.
const MAX_DELAY_MS: usize = 400;
/// Minimum similarity of two recordings of the same speech. Different speech scores far lower.
const MIN_SIMILARITY: f32 = 0.95;

/// One item of `contents` and the units that it must consist of, in order. Each unit has its
/// following pause: the pack's `part` (80 ms) or `digit` (250 ms) gap, or none within a number.
struct Item {
    kind: &'static str,
    content: &'static str,
    lang: Lang,
    units: &'static [(&'static str, usize)],
}

const fn item(
    lang: Lang,
    kind: &'static str,
    content: &'static str,
    units: &'static [(&'static str, usize)],
) -> Item {
    Item { kind, content, lang, units }
}

const VOICE: Item = item(Lang::Zh, "voice", media::PROMPT_1, &[]);
const DIGITS_ZH: Item = item(Lang::Zh, "digits", "902", &[("n9", 250), ("n0", 250), ("n2", 0)]);
const CHINESE: &[Item] = &[
    VOICE,
    DIGITS_ZH,
    item(Lang::Zh, "money", "2.14", &[("liang", 0), ("yuan", 80), ("jiao1", 0), ("fen4", 0)]),
    item(
        Lang::Zh,
        "time",
        "2013-07-30",
        &[("n2", 0), ("n0", 0), ("n1", 0), ("n3", 0), ("year", 80), ("month7", 80), ("day30", 0)],
    ),
    item(Lang::Zh, "number", "112", &[("h1", 0), ("i12", 0)]),
];
const ENGLISH: &[Item] = &[
    VOICE,
    item(Lang::En, "digits", "a7", &[("letter-a", 250), ("n7", 0)]),
    item(Lang::En, "money", "2.14", &[("n2", 0), ("yuan", 80), ("and", 0), ("n14", 0), ("fen", 0)]),
    item(Lang::En, "time", "2013-07-30", &[("month7", 0), ("day30", 80), ("n20", 0), ("n13", 0)]),
    item(Lang::En, "number", "112", &[("n1", 0), ("hundred", 0), ("and", 0), ("n12", 0)]),
];
const BOTH_LANGUAGES: &[Item] = &[
    item(Lang::En, "number", "7", &[("n7", 0)]),
    VOICE,
    item(Lang::Zh, "number", "7", &[("n7", 0)]),
];

/// Builds a request's `contents`.
fn contents(items: &[Item]) -> Value {
    let to_json =
        |item: &Item| json!({ "type": item.kind, "content": item.content, "lang": item.lang });
    items.iter().map(to_json).collect()
}

fn silence(law: Law, ms: usize) -> Vec<i16> {
    vec![law.silence(); ms * RATE_HZ / 1_000]
}

/// Returns a media library file as the callee hears it.
fn library_audio(law: Law, name: &str) -> Vec<i16> {
    let file = std::fs::read(media::path(name)).unwrap();
    let imported = import(&file, ImportOptions::default()).unwrap();
    match law {
        Law::Pcma => law.decode(&imported.alaw),
        Law::Pcmu => law.decode(&imported.ulaw),
    }
}

/// Returns the expected samples for one play of the items.
fn render(law: Law, packs: &PromptPacks, items: &[Item]) -> Vec<i16> {
    let item_audio = |item: &Item| -> Vec<i16> {
        if item.units.is_empty() {
            return library_audio(law, item.content);
        }
        let unit = |&(token, pause_ms): &(&str, usize)| {
            let unit = packs.get(item.lang).unit(token).unwrap();
            let codes = if law == Law::Pcma { &unit.alaw } else { &unit.ulaw };
            [law.decode(codes), silence(law, pause_ms)].concat()
        };
        item.units.iter().flat_map(unit).collect()
    };
    let item_audio: Vec<Vec<i16>> = items.iter().map(item_audio).collect();
    item_audio.join(&silence(law, GAP_MS)[..])
}

/// Returns the studio files of the items, in order.
fn studio_files(items: &[Item]) -> Vec<(String, PathBuf)> {
    let item_files = |item: &Item| -> Vec<(String, PathBuf)> {
        if item.units.is_empty() {
            return vec![(item.content.to_owned(), media::path(item.content))];
        }
        let unit = |&(token, _): &(&str, usize)| {
            (format!("{} {token}", item.lang), unit_file(item.lang, token))
        };
        item.units.iter().map(unit).collect()
    };
    items.iter().flat_map(item_files).collect()
}

fn unit_file(lang: Lang, token: &str) -> PathBuf {
    let units = format!("assets/packs/{lang}/units/{token}.wav");
    Path::new(env!("CARGO_MANIFEST_DIR")).join(units)
}

/// Asserts that the items' recordings are heard in order, each with at least `min_similarity`.
fn assert_in_order(name: &str, heard: &[i16], items: &[Item], min_similarity: f32) {
    let heard = sound::to_floats(heard);
    let mut from = 0;
    for (unit, file) in studio_files(items) {
        let reference = sound::studio_recording(&file);
        // Search from within the silence that the product trims to beyond the longest pause.
        let search_len = if from == 0 { 3 * RATE_HZ } else { RATE_HZ };
        let found = sound::find(&reference, &heard, from..from + search_len);
        let segment = &heard[found.at..(found.at + reference.len()).min(heard.len())];
        let similarity = sound::correlation_ignoring_loss(&reference, segment);
        assert!(
            similarity >= min_similarity,
            "{name}: {unit} is not heard within {} of {}: best match at {}, similarity {:.3}",
            sound::format_seconds(search_len),
            sound::format_seconds(from),
            sound::format_seconds(found.at),
            similarity,
        );
        // Recordings may be adjacent, and the product's fade-out may make one shorter than its
        // file.
        from = found.at + reference.len() * 9 / 10;
    }
}

/// Asserts that a token is not found. This control shows that the similarity check can fail.
fn assert_not_heard(name: &str, heard: &[i16], lang: Lang, token: &str) {
    let reference = sound::studio_recording(&unit_file(lang, token));
    let found = sound::find(&reference, &sound::to_floats(heard), 0..heard.len());
    assert!(
        found.correlation < 0.8,
        "{name}: {token} is heard at {}",
        sound::format_seconds(found.at)
    );
}

/// Asserts that the audio has the digits 902 in Chinese, and not a different digit.
pub(crate) fn assert_hears_902(name: &str, heard: &[i16]) {
    assert_in_order(name, heard, &[DIGITS_ZH], MIN_SIMILARITY);
    assert_not_heard(name, heard, Lang::Zh, "n7");
}

/// Asserts that all packets arrived intact, and 20 ms apart as far as the machine allowed.
fn assert_even_pacing(name: &str, ended: &Value, baseline: &JitterProbe) {
    let rtp = &ended["rtp"];
    println!(
        "{name}: {} packets, spacing p50 {} ms, p99 {} ms, longest {} ms, within 20 ± 2 ms {:.1} %",
        rtp["packets"],
        rtp["spacing_p50_ms"],
        rtp["spacing_p99_ms"],
        rtp["spacing_max_ms"],
        rtp["share_20ms"].as_f64().unwrap() * 100.0,
    );
    for count in ["lost", "late", "duplicates", "timestamp_faults", "restarts", "foreign"] {
        assert_eq!(rtp[count], 0, "{name}: {count}");
    }
    let median = rtp["spacing_p50_ms"].as_f64().unwrap();
    // A call is shorter than the baseline loop's run, so all of the loop's uneven gaps may fall
    // within it.
    let (share, gaps) = (rtp["share_20ms"].as_f64().unwrap(), rtp["packets"].as_f64().unwrap());
    let noise = 2.0 * f64::from(baseline.uneven_gaps()) / gaps;
    assert!(
        (median - 20.0).abs() <= 1.0 + 2.0 * noise,
        "{name}: the median spacing is {median} ms, with noise of {noise}"
    );
    assert!(
        share >= 0.9 - noise,
        "{name}: only {share} of the packets came 20 ± 2 ms apart, with noise of {noise}"
    );
}

/// One carrier for each kind of handset.
const CARRIERS: &[&[&str]] = &[&[], &["--codecs", "pcmu"], &["--press-after-ms", "2200"]];
const DEFAULT_CARRIER: usize = 0;
const PCMU_CARRIER: usize = 1;
/// A carrier whose handsets press their keys during the last content.
const EARLY_KEYS_CARRIER: usize = 2;

/// Sends a notice over the given carrier and waits for the call to end.
async fn notice(world: &World, carrier: usize, to: &str, fields: Value) -> Value {
    let mut fields = fields;
    fields["from"] = carrier_caller_id(carrier).into();
    world.api.notice(to, &fields).await;
    world.carriers[carrier].wait_for(to, "ended").await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_kind_of_content_is_heard_whole_and_in_order() {
    let packs = PromptPacks::load(None).unwrap();
    let world = World::start(WorldConfig { carriers: CARRIERS, ..WorldConfig::default() }).await;
    let rows = [
        ("Chinese", DEFAULT_CARRIER, Law::Pcma, "13800000100", CHINESE),
        ("English", DEFAULT_CARRIER, Law::Pcma, "13800000200", ENGLISH),
        ("both languages", DEFAULT_CARRIER, Law::Pcma, "13800000300", BOTH_LANGUAGES),
        ("PCMU", PCMU_CARRIER, Law::Pcmu, "13800000400", CHINESE),
    ];
    let baseline = JitterProbe::start();
    let calls = rows.map(|(_, carrier, _, to, items)| {
        notice(&world, carrier, to, json!({ "contents": contents(items), "times": 1 }))
    });
    let ended = futures_util::future::join_all(calls).await;
    for ((name, _, law, _, items), ended) in rows.into_iter().zip(ended) {
        let heard = Carrier::recording(&ended);
        assert_even_pacing(name, &ended, &baseline);
        let mut cursor = RecordingCursor::new(&heard, law);
        let start = cursor.expect(name, &render(law, &packs, items));
        assert!(
            start <= MAX_DELAY_MS * RATE_HZ / 1_000,
            "{name}: begins {} late",
            sound::format_seconds(start)
        );
        cursor.expect_end();
        assert_in_order(name, &heard, items, MIN_SIMILARITY);
        assert_not_heard(name, &heard, Lang::Zh, "n99");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn dtmf_controls_replays_and_the_finish_prompt() {
    let packs = PromptPacks::load(None).unwrap();
    let settings = json!({ "calls": { "key_window_ms": 3_000 } });
    let world =
        World::start(WorldConfig { settings, carriers: CARRIERS, ..WorldConfig::default() }).await;
    let law = Law::Pcma;
    let items = || contents(&[VOICE, DIGITS_ZH]);
    let with_keys = |fields: Value| {
        let mut all =
            json!({ "contents": items(), "finishkey": "1", "finishvoice": "prompt3.wav" });
        crate::support::node::merge(&mut all, &fields);
        all
    };
    // name, carrier, number, request, whole plays, cut plays, whether the finish prompt is heard
    let rows = [
        (
            "twice without keys",
            DEFAULT_CARRIER,
            "13800010100",
            json!({ "contents": items(), "times": 2 }),
            2,
            0,
            false,
        ),
        (
            "twice by default",
            DEFAULT_CARRIER,
            "13800010200",
            json!({ "contents": items() }),
            2,
            0,
            false,
        ),
        (
            "three times with keys",
            DEFAULT_CARRIER,
            "13800010300",
            with_keys(json!({ "times": 3 })),
            3,
            0,
            false,
        ),
        (
            "confirmed in the window",
            DEFAULT_CARRIER,
            "13800010401",
            with_keys(json!({})),
            1,
            0,
            true,
        ),
        (
            "confirmed in mid-prompt",
            EARLY_KEYS_CARRIER,
            "13800010501",
            with_keys(json!({})),
            0,
            1,
            true,
        ),
        (
            "repeated once",
            DEFAULT_CARRIER,
            "13800010602",
            with_keys(json!({ "repeatkey": "2", "times": 1 })),
            2,
            0,
            false,
        ),
        (
            "repeated, then confirmed",
            DEFAULT_CARRIER,
            "13800010703",
            with_keys(json!({ "repeatkey": "2", "times": 1 })),
            2,
            0,
            true,
        ),
    ];
    let baseline = JitterProbe::start();
    let calls = rows
        .iter()
        .map(|(_, carrier, to, fields, ..)| notice(&world, *carrier, to, fields.clone()));
    let ended = futures_util::future::join_all(calls).await;
    let whole_play = render(law, &packs, &[VOICE, DIGITS_ZH]);
    for ((name, carrier, to, fields, plays, cuts, has_finish_prompt), ended) in
        rows.into_iter().zip(ended)
    {
        let heard = Carrier::recording(&ended);
        assert_even_pacing(name, &ended, &baseline);
        let mut cursor = RecordingCursor::new(&heard, law);
        for number in 0..plays {
            let before = cursor.position();
            let start = cursor.expect(&format!("{name}, play {number}"), &whole_play);
            let pause_ms = (start - before) * 1_000 / RATE_HZ;
            let has_keys = fields["finishkey"].is_string();
            let expected = match number {
                0 => 0..=MAX_DELAY_MS,
                _ if !has_keys => REPLAY_GAP_MS..=REPLAY_GAP_MS + MAX_DELAY_MS,
                // After the DTMF window, or after a key within it.
                _ => 1_000..=3_000 + MAX_DELAY_MS,
            };
            assert!(
                expected.contains(&pause_ms),
                "{name}: {pause_ms} ms before play {number}, expected {expected:?}"
            );
        }
        for _ in 0..cuts {
            let cut = cursor.expect_cut(name, &whole_play);
            // The recording starts at the answer, give or take a packet.
            let events = world.carriers[carrier].events_for(to);
            let at_us = |kind: &str| {
                events.iter().find(|event| event["kind"] == kind).unwrap()["at_us"]
                    .as_i64()
                    .unwrap()
            };
            let pressed_ms = (at_us("key") - at_us("answered")) / 1_000;
            let cut_ms = i64::try_from(cut.end * 1_000 / RATE_HZ).unwrap();
            let lag_ms = cut_ms - pressed_ms;
            assert!((-40..=500).contains(&lag_ms), "{name}: cut {lag_ms} ms after the key");
        }
        if has_finish_prompt {
            cursor.expect(&format!("{name}, finish prompt"), &library_audio(law, media::PROMPT_3));
        }
        cursor.expect_end();
    }
}

/// A captcha plays the pack's introduction and spells the code, twice. Letters may be in either
/// case.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_captcha_is_introduced_and_spelled_twice() {
    let packs = PromptPacks::load(None).unwrap();
    let world = World::start_default().await;
    const ZH: &[(&str, usize)] = &[("n9", 250), ("n0", 250), ("n2", 250), ("n7", 0)];
    const EN: &[(&str, usize)] = &[("letter-a", 250), ("n7", 250), ("letter-z", 250), ("n2", 0)];
    let rows = [
        ("13800040100", json!({ "code": "9027" }), item(Lang::Zh, "digits", "9027", ZH)),
        ("13800040200", json!({ "code": "A7z2", "lang": "en" }), item(Lang::En, "digits", "", EN)),
    ];
    let baseline = JitterProbe::start();
    let calls = rows.iter().map(|(to, fields, _)| {
        let mut body = json!({ "appid": APPID, "to": to });
        crate::support::node::merge(&mut body, fields);
        let world = &world;
        async move {
            let path = format!("/Accounts/{ACCOUNT}/VoiceCaptchas");
            let reply = world.api.send(reqwest::Method::POST, &path, Some(&body)).await;
            assert_eq!(reply.body["statusCode"], "0", "{reply:?}");
            world.carrier().wait_for(to, "ended").await
        }
    });
    let ended = futures_util::future::join_all(calls).await;
    for ((name, _, item), ended) in rows.into_iter().zip(ended) {
        let introduction = packs.get(item.lang).phrase("code-is").unwrap();
        let introduction = Law::Pcma.decode(&introduction.alaw);
        let code = render(Law::Pcma, &packs, &[item]);
        let one_play = [introduction, silence(Law::Pcma, GAP_MS), code].concat();
        let heard = Carrier::recording(&ended);
        assert_even_pacing(name, &ended, &baseline);
        let mut cursor = RecordingCursor::new(&heard, Law::Pcma);
        cursor.expect(&format!("{name}, first"), &one_play);
        let before = cursor.position();
        let start = cursor.expect(&format!("{name}, again"), &one_play);
        let pause_ms = (start - before) * 1_000 / RATE_HZ;
        assert!(
            (REPLAY_GAP_MS..=REPLAY_GAP_MS + MAX_DELAY_MS).contains(&pause_ms),
            "{name}: {pause_ms}"
        );
        cursor.expect_end();
    }
}

/// Packet loss must not shift or reorder the audio.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn packet_loss_preserves_prompt_order() {
    let world = World::start_default().await;
    let fields = json!({ "contents": contents(CHINESE), "times": 1 });
    let ended = notice(&world, DEFAULT_CARRIER, "13800020120", fields).await;
    let lost = ended["rtp"]["lost"].as_u64().unwrap();
    assert!(lost > 0, "the simulated 5 % packet loss occurs: {ended}");
    // Half a packet next to a lost one may be mistaken for the loss, which lowers the similarity.
    assert_in_order("with packet loss", &Carrier::recording(&ended), CHINESE, 0.85);
}

/// A studio's recordings replace the default pack of their language. Here they are tones, with one
/// pitch per unit.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_studio_folder_replaces_the_default_pack() {
    let studio = tempfile::tempdir().unwrap();
    let folder = studio.path().join("zh");
    std::fs::create_dir_all(folder.join("units")).unwrap();
    let manifest = json!({
        "format": 1, "id": "studio", "version": "1", "lang": "zh", "grammar": 1,
        "gaps_ms": { "digit": 120 },
    });
    std::fs::write(folder.join("manifest.json"), manifest.to_string()).unwrap();
    let tokens = required_tokens(Lang::Zh);
    let pitch_hz = |token: &str| {
        300.0 + 15.0 * tokens.iter().position(|candidate| *candidate == token).unwrap() as f32
    };
    for token in &tokens {
        let file = folder.join(format!("units/{token}.wav"));
        write_wav(&file, 16_000, &tone(16_000.0, pitch_hz(token)));
    }

    let settings = json!({ "speech": { "packs": studio.path() } });
    let world = World::start(WorldConfig { settings, ..WorldConfig::default() }).await;
    let chinese = [item(Lang::Zh, "digits", "90", &[("n9", 120), ("n0", 0)])];
    let english = [item(Lang::En, "digits", "90", &[("n9", 250), ("n0", 0)])];
    let calls = [("13800030100", &chinese), ("13800030200", &english)].map(|(to, items)| {
        notice(&world, DEFAULT_CARRIER, to, json!({ "contents": contents(items), "times": 1 }))
    });
    let ended = futures_util::future::join_all(calls).await;

    let heard = Carrier::recording(&ended[0]);
    let packs = PromptPacks::load(Some(studio.path())).unwrap();
    let mut cursor = RecordingCursor::new(&heard, Law::Pcma);
    cursor.expect("the studio pack", &render(Law::Pcma, &packs, &chinese));
    cursor.expect_end();
    let (mut from, heard) = (0, sound::to_floats(&heard));
    for token in ["n9", "n0"] {
        let reference = sound::to_floats(&tone(RATE_HZ as f32, pitch_hz(token)));
        let found = sound::find(&reference, &heard, from..from + RATE_HZ);
        assert!(found.correlation > MIN_SIMILARITY, "{token}: {found:?}");
        from = found.at + reference.len();
    }

    // The other language is unaffected.
    let heard = Carrier::recording(&ended[1]);
    let packs = PromptPacks::load(None).unwrap();
    let mut cursor = RecordingCursor::new(&heard, Law::Pcma);
    cursor.expect("the default pack", &render(Law::Pcma, &packs, &english));
    cursor.expect_end();
}

/// Returns 300 ms of a tone at speech level.
fn tone(rate_hz: f32, pitch_hz: f32) -> Vec<i16> {
    let phase = |n: u16| std::f32::consts::TAU * pitch_hz * f32::from(n) / rate_hz;
    let count = (rate_hz * 0.3) as u16;
    (0..count).map(|n| (phase(n).sin() * 4_600.0) as i16).collect()
}

fn write_wav(path: &Path, sample_rate: u32, samples: &[i16]) {
    let spec = hound::WavSpec {
        channels: 1,
        sample_rate,
        bits_per_sample: 16,
        sample_format: hound::SampleFormat::Int,
    };
    let mut writer = hound::WavWriter::create(path, spec).unwrap();
    for sample in samples {
        writer.write_sample(*sample).unwrap();
    }
    writer.finalize().unwrap();
}
