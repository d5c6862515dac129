use std::path::Path;
use std::time::{Duration, Instant};

use yunling_switch_contract::{
    Codec, ConversationHandle, EventKind, LegId, PlayEnd, PlayId, PlayItem, PlayMode, Recording,
    RecordingId,
};

use super::super::g711;
use super::super::handle::MediaLeg;
use super::rig::{BARRIER_MARK, Peer, Rig};

fn recording(id: u64, file: &Path) -> Recording {
    Recording {
        id: RecordingId(id),
        owner: ConversationHandle(7),
        leg: LegId::new("a"),
        left: vec![LegId::new("a")],
        right: vec![LegId::new("b"), LegId::new("c")],
        file: file.to_owned(),
    }
}

/// Returns a leg that is ready to receive. Packets that arrive before a leg is connected are
/// discarded.
fn connected(rig: &Rig, name: &str) -> (MediaLeg, Peer) {
    let (leg, peer) = rig.connected(name);
    peer.receive();
    (leg, peer)
}

/// Sends each peer's level every 20 ms, catching up after a machine pause.
fn send_levels(peers: &mut [(&mut Peer, i16)], duration: Duration) {
    let start = Instant::now();
    let mut next = start;
    while next < start + duration {
        for (peer, level) in peers.iter_mut() {
            peer.send(8, &[g711::encode(*level, Codec::Pcma); 160]);
        }
        next += Duration::from_millis(20);
        std::thread::sleep(next.saturating_duration_since(Instant::now()));
    }
}

fn read_channels(file: &Path) -> (Vec<i16>, Vec<i16>) {
    let bytes = std::fs::read(file).unwrap();
    assert_eq!(&bytes[..4], b"RIFF");
    let declared_len = u32::from_le_bytes(bytes[40..44].try_into().unwrap());
    assert_eq!(declared_len as usize, bytes.len() - 44, "the WAV header has the data length");
    let all: Vec<i16> =
        bytes[44..].chunks_exact(2).map(|pair| i16::from_le_bytes([pair[0], pair[1]])).collect();
    (all.iter().step_by(2).copied().collect(), all.iter().skip(1).step_by(2).copied().collect())
}

/// Returns the first and last index with this level, and whether all samples between them have it.
fn find_level(channel: &[i16], level: i16) -> (usize, usize, bool) {
    let matches_level = |sample: &i16| (i32::from(*sample) - i32::from(level)).abs() <= 300;
    let first = channel.iter().position(matches_level).unwrap();
    let last = channel.iter().rposition(matches_level).unwrap();
    (first, last, channel[first..=last].iter().all(matches_level))
}

#[test]
fn channels_are_separate_in_sync_and_gapless() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("2026/a.wav");
    let rig = Rig::new(2);
    let (_a, mut peer_a) = connected(&rig, "a");
    let (_b, mut peer_b) = connected(&rig, "b");
    assert!(rig.plane.record(recording(1, &file)));
    send_levels(&mut [(&mut peer_a, 6_000), (&mut peer_b, -9_000)], Duration::from_millis(1_500));
    std::thread::sleep(Duration::from_millis(150));
    rig.plane.stop_recording(ConversationHandle(7), RecordingId(1));
    let EventKind::Recorded { recording, duration_ms, size_bytes, lost_ms, failure } =
        rig.next_event_kind()
    else {
        panic!("expected the recording")
    };
    assert_eq!((recording, lost_ms, failure), (RecordingId(1), 0, None));
    assert_eq!(size_bytes, std::fs::metadata(&file).unwrap().len());
    let (left, right) = read_channels(&file);
    assert_eq!(left.len() as u64, duration_ms * 8);
    let (first_left, last_left, left_whole) = find_level(&left, 6_000);
    let (first_right, _, right_whole) = find_level(&right, -9_000);
    assert!(left_whole && right_whole, "a channel has a gap");
    assert!(first_left.abs_diff(first_right) <= 160, "misaligned: {first_left}, {first_right}");
    assert!(last_left - first_left >= 11_000, "{first_left} to {last_left}");
}

#[test]
fn records_audio_that_arrives_during_a_shard_stall() {
    // An attempt in which this thread was also paused proves nothing.
    for _ in 0..50 {
        let folder = tempfile::tempdir().unwrap();
        let (file, rig) = (folder.path().join("a.wav"), Rig::new(1));
        let (leg, mut peer) = connected(&rig, "a");
        assert!(rig.plane.record(recording(1, &file)));
        let barrier = rig.barrier.lock().unwrap();
        // The end of the silence shows that the shard's clock has passed the last packet.
        let items = vec![PlayItem::Mark(BARRIER_MARK), PlayItem::Silence { ms: 400 }];
        leg.play(PlayId(1), items, PlayMode::Once);
        assert!(matches!(rig.next_event_kind(), EventKind::PlayMark { .. }));
        let start = Instant::now();
        let mut max_lateness = Duration::ZERO;
        for due in (0..20).map(|packet| start + Duration::from_millis(20 * packet)) {
            std::thread::sleep(due.saturating_duration_since(Instant::now()));
            peer.send(8, &[g711::encode(6_000, Codec::Pcma); 160]);
            max_lateness = max_lateness.max(due.elapsed());
        }
        drop(barrier);
        rig.expect_finished(PlayId(1), PlayEnd::Completed);
        rig.plane.stop_recording(ConversationHandle(7), RecordingId(1));
        assert!(matches!(rig.next_event_kind(), EventKind::Recorded { failure: None, .. }));
        if max_lateness < Duration::from_millis(30) && start.elapsed() < Duration::from_secs(1) {
            let (first, last, is_whole) = find_level(&read_channels(&file).0, 6_000);
            assert!(is_whole && last - first >= 19 * 160, "{first} to {last}");
            return;
        }
    }
    panic!("every attempt was disturbed by a stall");
}

#[test]
fn packets_still_in_the_socket_at_the_end_are_recorded() {
    for ends_with_leg in [false, true] {
        let folder = tempfile::tempdir().unwrap();
        let (file, rig) = (folder.path().join("a.wav"), Rig::new(1));
        let (leg, mut peer) = connected(&rig, "a");
        assert!(rig.plane.record(recording(1, &file)));
        let barrier = rig.barrier.lock().unwrap();
        leg.play(PlayId(1), vec![PlayItem::Mark(BARRIER_MARK)], PlayMode::Once);
        assert!(matches!(rig.next_event_kind(), EventKind::PlayMark { .. }));
        (0..30).for_each(|_| peer.send(8, &[g711::encode(6_000, Codec::Pcma); 160]));
        if ends_with_leg {
            drop(leg);
        } else {
            rig.plane.stop_recording(ConversationHandle(7), RecordingId(1));
        }
        drop(barrier);
        while !matches!(rig.next_event_kind(), EventKind::Recorded { .. }) {}
        let (first, last, is_whole) = find_level(&read_channels(&file).0, 6_000);
        assert_eq!((last + 1 - first, is_whole), (30 * 160, true), "{ends_with_leg}");
    }
}

#[test]
fn late_joiners_are_mixed_into_the_right_channel() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("a.wav");
    let rig = Rig::new(3);
    let (_a, mut peer_a) = connected(&rig, "a");
    assert!(rig.plane.record(recording(2, &file)));
    let (_b, mut peer_b) = connected(&rig, "b");
    let (_c, mut peer_c) = connected(&rig, "c");
    let all: &mut [(&mut Peer, i16)] =
        &mut [(&mut peer_a, 500), (&mut peer_b, 3_000), (&mut peer_c, 4_000)];
    send_levels(all, Duration::from_millis(500));
    std::thread::sleep(Duration::from_millis(150));
    rig.plane.stop_recording(ConversationHandle(7), RecordingId(2));
    assert!(matches!(rig.next_event_kind(), EventKind::Recorded { failure: None, .. }));
    let (_, right) = read_channels(&file);
    find_level(&right, 7_000);
}

#[test]
fn reports_a_file_that_cannot_be_created() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("taken.wav");
    std::fs::write(&file, "something else").unwrap();
    let rig = Rig::new(1);
    let (_a, _peer) = connected(&rig, "a");
    assert!(rig.plane.record(recording(3, &file)));
    match rig.next_event_kind() {
        EventKind::Recorded { size_bytes: 0, failure: Some(reason), .. } => {
            assert!(reason.contains("with this name already exists"), "{reason}");
        }
        other => panic!("expected a failure, got {other:?}"),
    }
    assert_eq!(std::fs::read(&file).unwrap(), b"something else");
}

#[test]
fn repairs_files_left_by_a_crash() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("sub/b.wav");
    let rig = Rig::new(1);
    let (_a, mut peer_a) = connected(&rig, "a");
    assert!(rig.plane.record(recording(4, &file)));
    send_levels(&mut [(&mut peer_a, 6_000)], Duration::from_millis(300));
    rig.plane.stop_recording(ConversationHandle(7), RecordingId(4));
    assert!(matches!(rig.next_event_kind(), EventKind::Recorded { failure: None, .. }));
    // As a killed process leaves it: a header without a length, and half a block at the end.
    let mut bytes = std::fs::read(&file).unwrap();
    bytes[40..44].fill(0xFF);
    bytes.extend([1, 2, 3]);
    let partial = folder.path().join("sub/c.wav.part");
    std::fs::write(&partial, &bytes).unwrap();
    std::fs::write(folder.path().join("sub/d.wav.part"), b"RIFF").unwrap();
    let mut repaired = crate::recording::repair(folder.path()).unwrap();
    repaired.sort_by(|one, other| one.path.cmp(&other.path));
    let found: Vec<_> =
        repaired.iter().map(|one| (one.path.clone(), one.duration_ms > 0)).collect();
    let at = |name: &str| folder.path().join("sub").join(name);
    assert_eq!(found, [(at("c.wav"), true), (at("d.wav"), false)]);
    assert_eq!(read_channels(&at("c.wav")), read_channels(&file));
    assert_eq!(read_channels(&at("d.wav")).0, []);
    assert!(crate::recording::repair(&folder.path().join("nowhere")).unwrap().is_empty());
}

/// The legs end without a command to stop the recording.
#[test]
fn a_recording_ends_with_its_legs_and_includes_their_last_audio() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("left.wav");
    let rig = Rig::new(2);
    let (a, mut peer_a) = connected(&rig, "a");
    let (b, _peer_b) = connected(&rig, "b");
    assert!(rig.plane.record(recording(5, &file)));
    let start = Instant::now();
    send_levels(&mut [(&mut peer_a, 6_000)], Duration::from_millis(300));
    drop(b);
    send_levels(&mut [(&mut peer_a, 2_000)], Duration::from_millis(300));
    assert!(rig.has_no_events(), "the recording continues while one leg remains");
    drop(a);
    assert!(matches!(rig.next_event_kind(), EventKind::Recorded { failure: None, lost_ms: 0, .. }));
    // A pause of the machine is recorded as silence.
    let paused_ms = start.elapsed().as_millis().saturating_sub(700) as usize;
    let (left, _) = read_channels(&file);
    find_level(&left, 6_000);
    let (_, last, _) = find_level(&left, 2_000);
    assert!(left.len() - last <= 1_600 + 8 * paused_ms, "{last} of {}", left.len());
    rig.plane.stop_recording(ConversationHandle(7), RecordingId(5));
    assert!(rig.has_no_events());
}

/// Each conversation has its own two levels; both sides fall silent and begin again together.
#[test]
fn concurrent_recordings_are_complete_and_in_sync() {
    let count: u16 = if std::env::var_os("YUNLING_SOAK").is_some() { 100 } else { 25 };
    let folder = tempfile::tempdir().unwrap();
    let rig = Rig::new(count * 2);
    let mut parties = Vec::new();
    for n in 0..count {
        let owner = ConversationHandle(u64::from(n));
        for side in ["a", "b"] {
            let leg = rig.plane.open(LegId::new(format!("{side}{n}")), owner).unwrap();
            let peer = Peer::new(leg.local_addr());
            leg.connect(peer.params());
            parties.push((leg, peer));
        }
        let names = ["a", "b"].map(|side| LegId::new(format!("{side}{n}")));
        for (at, other) in [(0, 1), (1, 0)] {
            parties[usize::from(n) * 2 + at].0.set_audio_sources(vec![names[other].clone()]);
        }
        let [left, right] = names.map(|name| vec![name]);
        assert!(rig.plane.record(Recording {
            id: RecordingId(u64::from(n)),
            owner,
            leg: left[0].clone(),
            left,
            right,
            file: folder.path().join(format!("{n}.wav")),
        }));
    }
    // Packets that arrive before a leg is connected are discarded, so wait until each peer has
    // received one.
    parties.iter().for_each(|(_, peer)| drop(peer.receive()));
    let level = |at: usize| 2_000 + 100 * (at as i16 % 100);
    let mut speaking: Vec<(&mut Peer, i16)> =
        parties.iter_mut().enumerate().map(|(at, (_, peer))| (peer, level(at))).collect();
    send_levels(&mut speaking, Duration::from_millis(1_500));
    std::thread::sleep(Duration::from_millis(150));
    for n in 0..count {
        rig.plane.stop_recording(ConversationHandle(n.into()), RecordingId(n.into()));
    }
    for _ in 0..count {
        match rig.next_event_kind() {
            EventKind::Recorded { lost_ms: 0, failure: None, .. } => {}
            other => panic!("expected a recording, got {other:?}"),
        }
    }
    for n in 0..usize::from(count) {
        let (left, right) = read_channels(&folder.path().join(format!("{n}.wav")));
        let (first_left, last_left, whole_left) = find_level(&left, level(n * 2));
        let (first_right, last_right, whole_right) = find_level(&right, level(n * 2 + 1));
        assert!(whole_left && whole_right, "conversation {n} has a gap");
        for (one, other) in [(first_left, first_right), (last_left, last_right)] {
            assert!(one.abs_diff(other) <= 160, "conversation {n} is misaligned: {one}, {other}");
        }
    }
}
