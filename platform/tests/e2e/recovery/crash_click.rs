//! `kill -9` during click-to-call conversations. With rescue off, each is closed after the restart,
//! its legs are ended at the carrier, its CDR is sent once, and its recording is playable. A
//! rescued one has a recording of the whole call.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use serde_json::{Value, json};

use crate::support::audio::stereo::{StereoRecording, download, tone_spans};
use crate::support::clients::conversations::{Conversation, ConversationWorld};
use crate::support::clients::steps;
use crate::support::phones::carrier_calls;
use crate::support::phones::handsets::{CALLEE_HZ, CALLER_HZ, Handset, Handsets, THIRD_HZ};
use crate::support::records::{self, text};
use crate::support::until;

/// Maximum time from the restart to the end of recovery.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(30);

/// Samples of each side that are written before the kill and must survive it. The engine's
/// recording tests check, on simulated time, how far the file may lag.
const SAVED_SAMPLES: usize = 14_000;
/// Samples of each side in each part of a rescued call.
const PART_SAMPLES: usize = 4_000;

/// A conversation that the kill interrupts.
struct Case {
    name: &'static str,
    /// The steps to run before the kill (see the `steps` support module).
    steps: &'static str,
    /// The parties dialled by then, each with the `by` of the carrier's `ended` event for its leg.
    ends: &'static [(&'static str, &'static str)],
    bye_type: &'static str,
    has_recording: bool,
}

const CONNECT: &str = "caller answer, callee answer, caller hears 850, callee hears 650";

const CASES: &[Case] = &[
    Case {
        name: "the caller rings",
        steps: "caller rings, caller status ringing",
        ends: &[("caller", "cancel")],
        bye_type: "0",
        has_recording: false,
    },
    Case {
        name: "the callee rings",
        steps: "caller answer, callee rings, callee status ringing",
        ends: &[("caller", "caller"), ("callee", "cancel")],
        bye_type: "1",
        has_recording: false,
    },
    Case {
        name: "two parties connected",
        steps: CONNECT,
        ends: &[("caller", "caller"), ("callee", "caller")],
        bye_type: "3",
        has_recording: true,
    },
    Case {
        name: "three parties connected",
        steps: "caller answer, callee answer, caller hears 850, callee hears 650, third joins, \
                third answer, third hears 650, caller hears 1050",
        ends: &[("caller", "caller"), ("callee", "caller"), ("third", "caller")],
        bye_type: "3",
        has_recording: true,
    },
];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_killed_node_closes_its_conversations_when_it_is_back() {
    let no_rescue = |document: &mut Value| document["trunks"][0]["rescue_calls"] = false.into();
    let ConversationWorld { mut world, _library } =
        ConversationWorld::start(json!({}), no_rescue).await;
    let mut sids = Vec::new();
    let number_of = |index: usize, party: usize| format!("1350{party}{index:04}99");
    let parties = [("caller", CALLER_HZ), ("callee", CALLEE_HZ), ("third", THIRD_HZ)];
    {
        let world = &world;
        sids.extend(
            join_all(CASES.iter().enumerate().map(async |(index, case)| {
                let mut handsets = Handsets::new();
                for (party, (role, hz)) in parties.into_iter().enumerate() {
                    let number = number_of(index, party);
                    let handset = Handset::new(world.carrier(), number, hz, json!({})).await;
                    handsets.insert(role, handset);
                }
                let fields = json!({ "record": 2 });
                let conversation =
                    Conversation::start(world, &handsets["caller"], &handsets["callee"], &fields)
                        .await;
                steps::run(case.name, &conversation, &handsets, &json!({}), case.steps).await;
                conversation.sid
            }))
            .await,
        );
    }
    let recordings = CASES.iter().filter(|case| case.has_recording).count();
    until("both sides of every recording are on disk", || {
        let files = unfinished_recordings(&world.node.data_dir());
        files.iter().filter(|file| min_side_samples(file) >= SAVED_SAMPLES).count() == recordings
    })
    .await;
    world.node.kill_9();
    let ended =
        world.carrier().events().into_iter().filter(|event| event["kind"] == "ended").count();
    assert_eq!(ended, 0, "no call has ended at the carrier");

    let started = Instant::now();
    world.node.restart().await;
    let world = &world;
    for (index, case) in CASES.iter().enumerate() {
        let name = case.name;
        for (role, by) in case.ends {
            let party = parties.iter().position(|(candidate, _)| candidate == role).unwrap();
            let remaining = RECOVERY_TIMEOUT.saturating_sub(started.elapsed());
            let number = number_of(index, party);
            let ended = world
                .carrier()
                .wait_until(&format!("{name}: the end of {role}"), remaining, |events| {
                    events
                        .iter()
                        .find(|event| event["to"] == *number && event["kind"] == "ended")
                        .cloned()
                })
                .await;
            assert_eq!(ended["by"], *by, "{name}: {role}: {ended}");
        }
        let conversation = Conversation::from_sid(world, &sids[index]);
        let record = conversation.wait_for_cdr().await;
        assert_eq!(
            (text(&record, "byeType"), text(&record, "endedBy")),
            (case.bye_type, "platform"),
            "{name}: {record:#}"
        );
        let legs = record["cdrs"].as_array().unwrap();
        assert_eq!(legs.len(), case.ends.len(), "{name}: {record:#}");
        for status in ["initiated", "completed"] {
            let reported = conversation
                .statuses()
                .iter()
                .filter(|event| event["callStatus"] == status)
                .count();
            assert_eq!(reported, legs.len(), "{name}: {status}: {:#?}", conversation.statuses());
        }
        let url = text(&record, "recordingUrl");
        assert_eq!(!url.is_empty(), case.has_recording, "{name}: {record:#}");
        if case.has_recording {
            check_recording(name, url).await;
        }
    }

    // Complete another conversation as a barrier: any pending callback would arrive before its CDR.
    let caller = Handset::new(world.carrier(), "13509999199", CALLER_HZ, json!({})).await;
    let callee = Handset::new(world.carrier(), "13509999299", CALLEE_HZ, json!({})).await;
    let handsets: Handsets<'_> =
        [("caller", caller.clone()), ("callee", callee.clone())].into_iter().collect();
    let conversation = Conversation::start(world, &caller, &callee, &json!({})).await;
    steps::run("afterwards", &conversation, &handsets, &json!({}), CONNECT).await;
    steps::run("afterwards", &conversation, &handsets, &json!({}), "callee hang_up").await;
    let record = conversation.wait_for_cdr().await;
    records::check("afterwards", &conversation, &record, &[&caller, &callee], "");
    for (case, sid) in CASES.iter().zip(&sids) {
        assert_eq!(
            Conversation::from_sid(world, sid).cdr_count(),
            1,
            "{}: the CDR is delivered once",
            case.name
        );
    }
    carrier_calls::assert_no_number_called_twice(&carrier_calls::carrier_calls(
        &world.carrier().events(),
    ));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_call_that_is_rescued_twice_has_one_link_to_all_of_its_audio() {
    let ConversationWorld { mut world, _library } =
        ConversationWorld::start(json!({}), |_| {}).await;
    let (caller_number, answers) = ("13501000099", json!({ "ring_ms": 100 }));
    let caller = Handset::new(world.carrier(), caller_number, CALLER_HZ, answers.clone()).await;
    let callee = Handset::new(world.carrier(), "13502000099", CALLEE_HZ, answers).await;
    let sid = Conversation::start(&world, &caller, &callee, &json!({ "record": 2 })).await.sid;
    let folder = world.node.data_dir();
    let has_both_sides =
        || unfinished_recordings(&folder).iter().any(|file| min_side_samples(file) >= PART_SAMPLES);
    let mut saved = StereoRecording { left: Vec::new(), right: Vec::new() };
    for _ in 0..2 {
        until("both sides are on disk before the kill", has_both_sides).await;
        world.node.kill_9();
        let part = unfinished_recordings(&folder).remove(0);
        saved.left.extend(part.left);
        saved.right.extend(part.right);
        world.node.restart().await;
    }
    until("both sides are on disk after the last rescue", has_both_sides).await;
    world.carrier().command(caller_number, &json!("hang_up")).await;

    let record = Conversation::from_sid(&world, &sid).wait_for_cdr().await;
    let mut whole = StereoRecording::from_wav(&download(text(&record, "recordingUrl")).await.1);
    let duration_s = (whole.duration_ms() + 500) / 1_000;
    assert_eq!(text(&record, "recordingDuration"), duration_s.to_string());
    assert!(
        whole.left.starts_with(&saved.left) && whole.right.starts_with(&saved.right),
        "the recording starts with every sample from before the kills"
    );
    whole.left.drain(..saved.left.len());
    whole.right.drain(..saved.right.len());
    assert!(min_side_samples(&whole) >= PART_SAMPLES / 2, "both sides are heard after the rescue");
    let timeline = world.api.get(&format!("/api/v1/conversations/{sid}/timeline")).await.body;
    let listed = timeline["recordings"].as_array().unwrap().iter();
    let listed: Vec<_> =
        listed.map(|row| (text(row, "state"), row["failure"].is_string())).collect();
    assert_eq!(
        listed,
        [("ready", false), ("ready", true), ("ready", true)],
        "the whole, then its parts"
    );
}

/// Checks that the recording is playable and has both sides up to the kill.
async fn check_recording(name: &str, url: &str) {
    let client = reqwest::Client::builder().no_proxy().build().unwrap();
    let response = client.get(url).send().await.unwrap();
    assert_eq!(response.status().as_u16(), 200, "{name}: {url}");
    let samples = min_side_samples(&StereoRecording::from_wav(&response.bytes().await.unwrap()));
    assert!(samples >= SAVED_SAMPLES, "{name}: only {samples} samples of one side were saved");
}

/// Returns the number of tone samples on the side that has fewer.
fn min_side_samples(recording: &StereoRecording) -> usize {
    let heard = |channel, hz| tone_spans(channel, hz).iter().map(ExactSizeIterator::len).sum();
    usize::min(heard(&recording.left, CALLER_HZ), heard(&recording.right, CALLEE_HZ))
}

/// Reads the recordings still being written under a folder.
fn unfinished_recordings(folder: &Path) -> Vec<StereoRecording> {
    let paths = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let read = |path: PathBuf| match path.extension() {
        _ if path.is_dir() => unfinished_recordings(&path),
        Some(extension) if extension == "part" => {
            vec![StereoRecording::from_partial_wav(&std::fs::read(path).unwrap())]
        }
        _ => Vec::new(),
    };
    paths.flat_map(read).collect()
}
