use std::sync::Arc;
use std::time::{Duration, Instant};

use yunling_switch_contract::{
    Codec, DtmfSource, EventKind, LegId, PlayEnd, PlayId, PlayMode, TAP_FRAME, Tap, TapTrack,
};

use super::super::{MediaParams, Phase};
use super::rig::{Peer, Rig, TIMEOUT, prompt};

const EVENT_TYPE: u8 = 101;

fn early_params(peer: &Peer) -> MediaParams {
    MediaParams { phase: Phase::Early, telephone_event: Some(EVENT_TYPE), ..peer.params() }
}

/// Returns the payloads that a peer has received so far.
fn drain_payloads(peer: &Peer) -> Vec<Vec<u8>> {
    peer.rtp.set_read_timeout(Some(Duration::from_millis(1))).unwrap();
    std::iter::from_fn(|| peer.try_receive()).map(|packet| packet.payload).collect()
}

/// Sends from one peer until the other receives it.
fn speak_until_heard(speaker: &mut Peer, code: u8, listener: &Peer) {
    let start = Instant::now();
    while !drain_payloads(listener).contains(&vec![code; 160]) {
        assert!(start.elapsed() < TIMEOUT, "audio {code} was never received");
        speaker.send(8, &[code; 160]);
        std::thread::sleep(Duration::from_millis(10));
    }
}

#[test]
fn early_media_is_one_way_and_reported_once() {
    let rig = Rig::new(2);
    let (caller, mut peer_caller) = rig.connected("caller");
    let callee = rig.open("callee");
    let mut ringback = Peer::new(callee.local_addr());
    // The callee's audio sources are set before there is any media.
    callee.set_audio_sources(vec![LegId::new("caller")]);
    caller.set_audio_sources(vec![LegId::new("callee")]);
    callee.connect(early_params(&ringback));
    let (item, _) = prompt(1, 160);
    callee.play(PlayId(1), vec![item], PlayMode::Once);
    rig.expect_finished(PlayId(1), PlayEnd::Refused);
    speak_until_heard(&mut ringback, 1, &peer_caller);
    assert!(matches!(rig.next_event_kind(), EventKind::EarlyAudio));
    ringback.press(EVENT_TYPE, 5);
    for _ in 0..20 {
        peer_caller.send(8, &[2; 160]);
        std::thread::sleep(Duration::from_millis(20));
    }
    speak_until_heard(&mut ringback, 3, &peer_caller);
    assert!(
        rig.has_no_events(),
        "early audio is reported once, and keys before the answer are not reported"
    );
    let sent_early = drain_payloads(&ringback);
    let silence = Codec::Pcma.silence();
    assert!(
        sent_early.iter().all(|payload| payload == &[silence; 160]),
        "the caller's audio was relayed before the answer"
    );
    assert!((1..=5).contains(&sent_early.len()), "{} packets in about 500 ms", sent_early.len());

    // Another fork answers from a different address, while the first continues for a while.
    let mut answering_fork = Peer::new(callee.local_addr());
    callee.connect(MediaParams { telephone_event: Some(EVENT_TYPE), ..answering_fork.params() });
    speak_until_heard(&mut peer_caller, 4, &answering_fork);
    ringback.send(8, &[5; 160]);
    speak_until_heard(&mut answering_fork, 6, &peer_caller);
    ringback.send(8, &[5; 160]);
    answering_fork.send(8, &[7; 160]);
    let mut heard = Vec::new();
    let start = Instant::now();
    while !heard.contains(&vec![7; 160]) {
        assert!(start.elapsed() < TIMEOUT);
        heard.extend(drain_payloads(&peer_caller));
    }
    assert!(!heard.contains(&vec![5; 160]), "the losing branch's audio is dropped");
    assert!(drain_payloads(&ringback).iter().all(|payload| payload == &[silence; 160]));
    answering_fork.press(EVENT_TYPE, 9);
    assert!(matches!(
        rig.next_event_kind(),
        EventKind::Dtmf { key: '9', source: DtmfSource::TelephoneEvent }
    ));
}

#[test]
fn new_sdp_moves_early_media() {
    let rig = Rig::new(2);
    let (caller, peer_caller) = rig.connected("caller");
    let callee = rig.open("callee");
    caller.set_audio_sources(vec![LegId::new("callee")]);
    let mut first = Peer::new(callee.local_addr());
    callee.connect(early_params(&first));
    speak_until_heard(&mut first, 1, &peer_caller);
    let mut second = Peer::new(callee.local_addr());
    callee.connect(early_params(&second));
    speak_until_heard(&mut second, 2, &peer_caller);
    callee.connect(second.params());
    speak_until_heard(&mut second, 3, &peer_caller);
    assert!(matches!(rig.next_event_kind(), EventKind::EarlyAudio));
    assert!(rig.has_no_events(), "once");
}

#[test]
fn media_timeout_starts_at_the_answer() {
    let rig = Rig::with_silence_timeout(1, Duration::from_secs(2));
    let callee = rig.open("callee");
    let peer = Peer::new(callee.local_addr());
    callee.connect(early_params(&peer));
    let start = Instant::now();
    while start.elapsed() < Duration::from_millis(3_500) {
        assert!(rig.has_no_events(), "silence before the answer is not a media timeout");
        std::thread::sleep(Duration::from_millis(50));
    }
    let answered_at = Instant::now();
    callee.connect(peer.params());
    assert!(matches!(rig.next_event_kind(), EventKind::MediaLost { .. }));
    assert!(answered_at.elapsed() >= Duration::from_secs(2));
}

#[test]
fn a_silent_peer_that_holds_us_is_not_lost() {
    let rig = Rig::with_silence_timeout(1, Duration::from_secs(1));
    let (leg, peer) = rig.connected("holding");
    leg.connect(MediaParams { send: false, ..peer.params() });
    std::thread::sleep(Duration::from_millis(3_200));
    assert!(rig.has_no_events());
    leg.connect(peer.params());
    assert!(matches!(rig.next_event_kind(), EventKind::MediaLost { .. }));
}

/// Collects the first code of each inbound frame that is not silent.
#[derive(Debug, Default)]
struct Probe(parking_lot::Mutex<Vec<u8>>);

impl Tap for Probe {
    fn on_frame(&self, track: TapTrack, frame: &[u8; TAP_FRAME]) {
        if track == TapTrack::Inbound && frame[0] != Codec::Pcmu.silence() {
            self.0.lock().push(frame[0]);
        }
    }

    fn fill_frame(&self, _: &mut [u8]) -> usize {
        0
    }
}

#[tokio::test]
async fn an_early_tap_gets_the_last_packet_and_nothing_after_the_answer() {
    let rig = Rig::new(1);
    for is_answered in [false, true] {
        let (leg, probe) = (rig.open("callee"), Arc::new(Probe::default()));
        let mut carrier = Peer::new(leg.local_addr());
        // A refused play shows that the commands before it have run.
        leg.tap_early_media(Arc::clone(&probe) as _);
        leg.connect(early_params(&carrier));
        leg.play(PlayId(1), vec![prompt(1, 160).0], PlayMode::Once);
        rig.expect_finished(PlayId(1), PlayEnd::Refused);
        carrier.send(8, &[1; 160]);
        assert!(matches!(rig.next_event_kind(), EventKind::EarlyAudio));
        if is_answered {
            leg.connect(carrier.params());
            leg.tap_early_media(Arc::clone(&probe) as _);
            leg.play(PlayId(2), vec![prompt(1, 160).0], PlayMode::Once);
            rig.expect_finished(PlayId(2), PlayEnd::Completed);
        }
        carrier.send(8, &[2; 160]);
        leg.close().await;
        assert_eq!(probe.0.lock().len(), if is_answered { 1 } else { 2 });
    }
}
