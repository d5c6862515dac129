//! Click-to-call recordings: one channel per side, aligned and without gaps, from the requested
//! moment. Also covers the download link.
//!
//! The phones send tone bursts (beats) from one clock, so their beats start at the same time.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::ops::Range;
use std::time::Instant;

use futures_util::future::join_all;
use serde_json::{Value, json};
use yunling_domain::{AccountId, ApplicationId, ConversationId, Micros, RecordingId};
use yunling_store::conversations::recordings;
use yunling_store::conversations::recordings::{NewRecording, RecordingEnd};
use yunling_store::db::test_database;
use yunling_store::{OpenOptions, Store, WritePriority};

use crate::support::audio::sound::{RATE_HZ, format_seconds};
use crate::support::audio::stereo::{StereoRecording, download, tone_spans};
use crate::support::audio::tone_prompts::{TO_CALLEE, TO_CALLER};
use crate::support::clients::conversations::{Conversation, ConversationWorld};
use crate::support::clients::steps;
use crate::support::node::Node;
use crate::support::phones::handsets::{
    CALLEE_HZ, CALLER_HZ, EARLY_HZ, Handset, Handsets, THIRD_HZ,
};
use crate::support::records::{self, text};
use crate::support::tenant::{self, ACCOUNT, APPID};
use crate::support::world::World;
use crate::support::{POLL_INTERVAL, TIMEOUT};

/// Length of a beat, and of the silence after it.
const BEAT_MS: usize = 400;
/// Tolerance for the offset between the sides, and for the length of a beat.
const TOLERANCE_MS: usize = 20;
/// The jitter that a recording tolerates. A run whose phones send later than this proves nothing.
const MAX_SEND_DELAY_MS: u64 = 30;
/// Maximum rounds of calls to get one in which the phones were on time.
const MAX_ROUNDS: usize = 10;

fn samples(ms: usize) -> usize {
    ms * RATE_HZ / 1_000
}

async fn download_recording(name: &str, record: &Value) -> StereoRecording {
    let url = text(record, "recordingUrl");
    let (status, file) = download(url).await;
    assert_eq!(status, 200, "{name}: {url}: {}", String::from_utf8_lossy(&file));
    let recording = StereoRecording::from_wav(&file);
    let reported_s: usize = text(record, "recordingDuration").parse().unwrap();
    let actual_s = recording.duration_ms() / 1_000;
    assert!(
        reported_s.abs_diff(actual_s) <= 1,
        "{name}: recordingDuration is {reported_s}, its file {actual_s} s"
    );
    recording
}

/// Checks that a side's complete beats have the right length and that none is missing. Returns
/// their starts.
fn check_beats(name: &str, side: &str, channel: &[i16], hz: u16) -> Vec<usize> {
    let heard = tone_spans(channel, hz);
    assert!(heard.len() >= 3, "{name}: the {side} is heard {} times: {heard:?}", heard.len());
    let edges: Vec<usize> = heard.iter().flat_map(|beat| [beat.start, beat.end]).collect();
    // The first and the last may have been cut.
    for pair in edges[1..edges.len() - 1].windows(2) {
        let ms = (pair[1] - pair[0]) * 1_000 / RATE_HZ;
        assert!(
            ms.abs_diff(BEAT_MS) <= TOLERANCE_MS,
            "{name}: {ms} ms between two edges of the {side} at {}: {heard:?}",
            format_seconds(pair[0]),
        );
    }
    heard[1..].iter().map(|beat| beat.start).collect()
}

/// Checks that each side is only in its own channel and that the sides are aligned. Returns the
/// largest offset, in samples.
fn check_sides(name: &str, recording: &StereoRecording) -> usize {
    let left = check_beats(name, "caller", &recording.left, CALLER_HZ);
    let right = check_beats(name, "callee", &recording.right, CALLEE_HZ);
    for (side, channel, hz) in
        [("caller", &recording.left, CALLEE_HZ), ("callee", &recording.right, CALLER_HZ)]
    {
        let crosstalk = tone_spans(channel, hz);
        assert!(crosstalk.is_empty(), "{name}: crosstalk in the {side}'s channel: {crosstalk:?}");
    }
    let mut max_offset = 0;
    for start in &left {
        // One side may have ended a beat before the other.
        let offset = right.iter().map(|other| other.abs_diff(*start)).min().unwrap();
        if offset < samples(BEAT_MS) {
            assert!(
                offset <= samples(TOLERANCE_MS),
                "{name}: the channels are {} apart at {}",
                format_seconds(offset),
                format_seconds(*start)
            );
            max_offset = max_offset.max(offset);
        }
    }
    max_offset
}

/// Creates two phones that send beats. The callee answers automatically.
async fn phone_pair<'a>(world: &'a World, index: usize, callee: Value) -> [Handset<'a>; 2] {
    let beats = json!({ "ring_ms": 400, "beat_ms": BEAT_MS });
    let mut behaviour = beats.clone();
    crate::support::node::merge(&mut behaviour, &callee);
    let number = |party: usize| format!("1360{party}{index:04}99");
    [
        Handset::new(world.carrier(), number(1), CALLER_HZ, beats).await,
        Handset::new(world.carrier(), number(2), CALLEE_HZ, behaviour).await,
    ]
}

/// Returns whether the phones sent their audio on time. Late audio cannot be recorded at the right
/// position.
async fn sent_on_time(name: &str, phones: &[&Handset<'_>]) -> bool {
    let mut late_ms = 0;
    for phone in phones {
        let ended = phone.wait_for("ended").await;
        late_ms = late_ms.max(ended["rtp"]["sent_late_max_ms"].as_u64().unwrap());
    }
    if late_ms > MAX_SEND_DELAY_MS {
        println!("{name}: the handsets sent audio up to {late_ms} ms late");
    }
    late_ms <= MAX_SEND_DELAY_MS
}

/// Places calls until `round` reports that their phones were punctual and all checks have run. One
/// pause of the machine makes every phone late. A failed check is never repeated.
async fn retry_until_checked(round: impl AsyncFn(usize) -> bool) {
    for round_index in 0..MAX_ROUNDS {
        if round(round_index).await {
            return;
        }
    }
    panic!("the machine is too busy for the simulated handsets to send on time");
}

/// Concurrent recordings lose no audio.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_recordings_are_complete_and_aligned() {
    let soak = std::env::var_os("YUNLING_SOAK").is_some();
    let (call_count, duration_s) = if soak { (100, 30) } else { (20, 6) };
    let ConversationWorld { world, .. } = &ConversationWorld::without_packet_logs().await;
    retry_until_checked(async |round| {
        record_concurrently(world, round * call_count..(round + 1) * call_count, duration_s).await
            * 2
            >= call_count
    })
    .await;
}

/// Records these calls concurrently. Returns how many had phones on time and were checked in full.
async fn record_concurrently(world: &World, indices: Range<usize>, duration_s: usize) -> usize {
    let call_count = indices.len();
    let fields = json!({ "record": 2, "maxDuration": duration_s });
    let started: Vec<([Handset<'_>; 2], Conversation<'_>)> = join_all(indices.map(async |index| {
        let pair = phone_pair(world, index, json!({})).await;
        let conversation = Conversation::start(world, &pair[0], &pair[1], &fields).await;
        (pair, conversation)
    }))
    .await;
    let records =
        join_all(started.iter().map(|(_, conversation)| conversation.wait_for_cdr())).await;
    let (mut max_offset, mut checked) = (0, 0);
    for (index, ((pair, _), record)) in started.iter().zip(&records).enumerate() {
        let name = format!("conversation {index}");
        let recording = download_recording(&name, record).await;
        // Counted from the bridge; a frame may be missing at either end.
        let expected_ms = duration_s * 1_000 - 100..duration_s * 1_000 + 1_500;
        assert!(
            expected_ms.contains(&recording.duration_ms()),
            "{name}: {} ms",
            recording.duration_ms()
        );
        if sent_on_time(&name, &pair.each_ref()).await {
            max_offset = max_offset.max(check_sides(&name, &recording));
            checked += 1;
        }
    }
    println!(
        "{checked} of {call_count} at once: the sides are at most {} apart",
        format_seconds(max_offset)
    );
    checked
}

/// `record` starts the recording when the callee rings, when the callee answers, or not at all.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn record_field_selects_when_recording_starts() {
    let ConversationWorld { world, .. } = &ConversationWorld::start(json!({}), |_| {}).await;
    let ring_ms = 1_600;
    let slow_callee = json!({ "ring": "early_media", "ring_ms": ring_ms });
    let prompts = json!({ "callerVoice": TO_CALLER.name, "calleeVoice": TO_CALLEE.name });
    let cases = [
        ("1", json!({ "record": 1 }), ring_ms),
        ("true means mode 2", json!({ "record": true }), 0),
        ("mode 2 with prompts", prompts.clone(), 0),
        ("0", json!({ "record": "0" }), 0),
    ];
    let call = async |index: usize, (name, fields, before_ms): &(&str, Value, usize)| {
        let [caller, callee] = phone_pair(world, 500 + index, slow_callee.clone()).await;
        let mut fields = fields.clone();
        if fields["callerVoice"].is_string() {
            fields["record"] = "2".into();
        }
        fields["maxDuration"] = 3.into();
        let conversation = Conversation::start(world, &caller, &callee, &fields).await;
        let record = conversation.wait_for_cdr().await;
        assert_eq!(text(&record, "byeType"), "5", "{name}: {record:#}");
        if *name == "0" {
            assert_eq!(text(&record, "recordingUrl"), "", "{name}: {record:#}");
            return true;
        }
        let recording = download_recording(name, &record).await;
        if !sent_on_time(name, &[&caller, &callee]).await {
            return false;
        }
        let prompt_ms = if fields["callerVoice"].is_string() { TO_CALLER.ms } else { 0 };
        let total_ms = before_ms + prompt_ms + 3_000;
        // Ringing and answer are timed by two clocks, in whole frames.
        assert!(
            (total_ms - 100..total_ms + 1_200).contains(&recording.duration_ms()),
            "{name}: {} instead of {total_ms} ms",
            recording.duration_ms()
        );
        check_sides(name, &recording);
        let early = tone_spans(&recording.right, EARLY_HZ);
        assert_eq!(!early.is_empty(), *before_ms > 0, "{name}: recorded early media: {early:?}");
        for hz in [TO_CALLER.hz, TO_CALLEE.hz] {
            let counts = [&recording.left, &recording.right].map(|side| tone_spans(side, hz).len());
            assert_eq!(counts, [0, 0], "{name}: prompts are not recorded in either channel");
        }
        true
    };
    join_all(cases.iter().enumerate().map(async |(index, case)| {
        retry_until_checked(async |round| call(round * cases.len() + index, case).await).await;
    }))
    .await;
}

/// addCall with `record` starts a recording if none is running. The third party is on the callee's
/// channel, and the conversation has one recording.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_third_party_is_on_the_callees_channel() {
    let ConversationWorld { world, .. } = &ConversationWorld::start(json!({}), |_| {}).await;
    retry_until_checked(async |round| record_three(world, 600 + round).await).await;
}

async fn record_three(world: &World, index: usize) -> bool {
    let [caller, callee] = phone_pair(world, index, json!({})).await;
    let behaviour = json!({ "ring_ms": 300, "beat_ms": BEAT_MS });
    let third =
        Handset::new(world.carrier(), format!("13603{index:04}99"), THIRD_HZ, behaviour).await;
    let handsets: Handsets<'_> =
        [("caller", caller.clone()), ("callee", callee.clone()), ("third", third.clone())]
            .into_iter()
            .collect();
    let conversation = Conversation::start(world, &caller, &callee, &json!({})).await;
    let add_fields = json!({ "record": true });
    let steps =
        "caller hears 850, callee hears 650, third joins, third hears 650, callee hears 1050";
    steps::run("three", &conversation, &handsets, &add_fields, steps).await;
    // Record a few beats of all three.
    let from = third.hears(CALLER_HZ).await;
    crate::support::until("the parties are connected", || {
        third.received_audio().tone_spans(CALLER_HZ).last().unwrap().end >= from + 4_000_000
    })
    .await;
    steps::run("three", &conversation, &handsets, &add_fields, "callee hang_up").await;
    let record = conversation.wait_for_cdr().await;
    records::check("three", &conversation, &record, &[&caller, &callee, &third], "");
    let recording = download_recording("three", &record).await;
    assert!(
        tone_spans(&recording.left, THIRD_HZ).is_empty(),
        "the left channel omits the third party"
    );
    let is_checked = sent_on_time("three", &[&caller, &callee, &third]).await;
    if is_checked {
        check_sides("three", &recording);
        check_beats("three", "third party", &recording.right, THIRD_HZ);
    }
    is_checked
}

/// The link has the documented shape, is signed and expires (docs/spec/RESOLUTIONS.md,
/// `recordingUrl`).
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_link_is_signed_and_rejects_tampering() {
    let short_expiry = |document: &mut Value| {
        document["accounts"][0]["applications"][0]["recording_link_s"] = 60.into();
    };
    let ConversationWorld { world, .. } = &ConversationWorld::start(json!({}), short_expiry).await;
    let [caller, callee] = phone_pair(world, 700, json!({})).await;
    let fields = json!({ "record": 2, "maxDuration": 2 });
    let record = Conversation::start(world, &caller, &callee, &fields).await.wait_for_cdr().await;
    let url = text(&record, "recordingUrl");
    download_recording("link", &record).await;
    let path =
        url.strip_prefix(&world.node.url()).unwrap_or_else(|| panic!("{url} is not on this node"));
    let (path, _) = path.split_once('?').expect("a link is signed");
    let parts: Vec<&str> = path.trim_start_matches('/').split('/').collect();
    let ["record", node, day, file] = parts[..] else { panic!("{url} has an unexpected path") };
    let is_digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    assert!(is_digits(node) && day.len() == 8 && is_digits(day), "{url}");
    let (sid, rest) = file.split_once("_D_").unwrap_or_else(|| panic!("{url}"));
    records::assert_sid("link", "RE", sid);
    assert!(rest.ends_with(".wav") && rest.contains(day), "{url}");

    for (name, tampered_url) in [
        ("no signature", url.split_once('?').unwrap().0.to_owned()),
        ("another file", url.replace(sid, &sid.replace("RE1", "RE2"))),
        ("a later time", url.replacen("expires=", "expires=9", 1)),
        ("another signature", format!("{url}0")),
    ] {
        assert_ne!(tampered_url, url, "{name}");
        let (status, body) = download(&tampered_url).await;
        assert!((400..500).contains(&status), "{name}: {status} for {tampered_url}");
        assert!(!body.starts_with(b"RIFF"), "{name}: a tampered URL returned the recording");
    }
}

/// A worker on another node cannot reach this node's files.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_without_workers_deletes_its_old_recordings() {
    let folder = tempfile::tempdir().unwrap();
    let key = "10000/20200101/RE1_D_2_20200101080000.wav";
    let file = folder.path().join("recordings").join(key);
    std::fs::create_dir_all(file.parent().unwrap()).unwrap();
    std::fs::write(&file, "RIFF").unwrap();
    let new = NewRecording {
        id: RecordingId::new("RE1"),
        account: AccountId::new(ACCOUNT),
        application: ApplicationId::new(APPID),
        conversation: ConversationId::new("CV1"),
        node: "10000".to_owned(),
        key: key.to_owned(),
        created_at: Micros(1_577_836_800_000_000),
    };
    let end = RecordingEnd {
        at: new.created_at,
        duration_ms: 1_000,
        bytes: 4,
        lost_ms: 0,
        failure: None,
    };
    let url = test_database::fresh(folder.path()).await;
    let store = Store::open(&url, OpenOptions::default()).await.unwrap();
    let stored = store.writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            recordings::insert(tx, &new).await?;
            recordings::end(tx, &new.account, &new.id, &end).await
        })
    });
    assert!(stored.await.unwrap());
    store.close().await.unwrap();

    let mut document = tenant::document(&[], "http://127.0.0.1:9/cdr");
    document["accounts"][0]["caller_ids"] = json!([]);
    let settings = json!({
        "database": { "url": url },
        "recordings": { "folder": folder.path().join("recordings") },
    });
    let node = Node::start_as("api,calls", &settings, &document).await;
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let status = node.api().get("/api/v1/recordings/RE1").await.body;
        if status["state"] == "deleted" {
            break;
        }
        assert!(Instant::now() < deadline, "the recording was not deleted: {status}");
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    assert!(!file.exists());
}
