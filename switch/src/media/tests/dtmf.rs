use std::time::Instant;

use yunling_switch_contract::{DtmfSource, EventKind, LegId};

use super::super::MediaParams;
use super::rig::{Peer, ReceivedPacket, Rig, TIMEOUT};
use crate::media::dtmf::telephone_event::TelephoneEvents;

const EVENT_TYPE: u8 = 101;

fn expect_key(rig: &Rig, key: char, source: DtmfSource) {
    match rig.next_event_kind() {
        EventKind::Dtmf { key: actual_key, source: actual_source } => {
            assert_eq!((actual_key, actual_source), (key, source))
        }
        other => panic!("expected key {key}, got {other:?}"),
    }
}

/// Returns `ms` of a DTMF tone pair, as A-law.
fn tones(low_hz: f32, high_hz: f32, ms: usize) -> Vec<u8> {
    use audio_codec::Encoder as _;
    let linear: Vec<i16> = (0..ms * 8)
        .map(|n| {
            let sine = |hz: f32| (std::f32::consts::TAU * hz * n as f32 / 8_000.0).sin() * 6_000.0;
            (sine(low_hz) + sine(high_hz)) as i16
        })
        .collect();
    audio_codec::pcma::PcmaEncoder::new().encode(&linear)
}

fn send_audio(peer: &mut Peer, audio: &[u8]) {
    for frame in audio.chunks(160) {
        peer.send(8, frame);
    }
}

/// Waits until the leg has read and processed everything sent. Two more packets from its thread
/// prove that it has run another iteration.
fn settle(peer: &Peer) {
    peer.wait_until_read();
    peer.discard_received();
    let _: Vec<ReceivedPacket> = (0..2).map(|_| peer.receive()).collect();
}

#[test]
fn telephone_events_are_reported_once_each() {
    let rig = Rig::new(1);
    let leg = rig.open("rfc4733");
    let mut peer = Peer::new(leg.local_addr());
    leg.connect(MediaParams { telephone_event: Some(EVENT_TYPE), ..peer.params() });
    peer.receive();
    for code in [1, 1, 11, 10] {
        peer.press(EVENT_TYPE, code);
    }
    for key in ['1', '1', '#', '*'] {
        expect_key(&rig, key, DtmfSource::TelephoneEvent);
    }
    settle(&peer);
    assert!(rig.has_no_events());
}

#[test]
fn in_band_dtmf_is_detected_only_while_awaited() {
    let rig = Rig::new(1);
    let (leg, mut peer) = rig.connected("in-band");
    let silence = [0xD5; 480];
    let key_5 = [&tones(770.0, 1336.0, 60)[..], &silence].concat();
    let key_9 = [&tones(852.0, 1477.0, 60)[..], &silence].concat();
    peer.receive();
    send_audio(&mut peer, &key_5);
    settle(&peer);
    assert!(rig.has_no_events(), "tones are ignored until DTMF is awaited");
    leg.await_dtmf(true);
    settle(&peer);
    send_audio(&mut peer, &key_9);
    send_audio(&mut peer, &key_9);
    for _ in 0..2 {
        expect_key(&rig, '9', DtmfSource::InBand);
    }
    leg.await_dtmf(false);
    settle(&peer);
    send_audio(&mut peer, &key_5);
    settle(&peer);
    assert!(rig.has_no_events(), "tones are ignored once DTMF is no longer awaited");
}

#[test]
fn tones_count_once_where_telephone_events_were_negotiated() {
    let rig = Rig::new(1);
    let leg = rig.open("negotiated");
    let mut peer = Peer::new(leg.local_addr());
    leg.connect(MediaParams { telephone_event: Some(EVENT_TYPE), ..peer.params() });
    leg.await_dtmf(true);
    peer.receive();
    let tone = |low, high| [&tones(low, high, 100)[..], &[0xD5; 480]].concat();
    // A tone alone, a tone before its event, and a tone after its event.
    send_audio(&mut peer, &tone(697.0, 1209.0));
    send_audio(&mut peer, &tone(770.0, 1336.0));
    peer.press(EVENT_TYPE, 5);
    peer.press(EVENT_TYPE, 9);
    send_audio(&mut peer, &tone(852.0, 1477.0));
    expect_key(&rig, '1', DtmfSource::InBand);
    expect_key(&rig, '5', DtmfSource::InBand);
    expect_key(&rig, '9', DtmfSource::TelephoneEvent);
    settle(&peer);
    assert!(rig.has_no_events());
}

#[test]
fn ignores_telephone_events_that_were_not_negotiated() {
    let rig = Rig::new(1);
    let (leg, mut peer) = rig.connected("unnegotiated");
    peer.receive();
    peer.press(EVENT_TYPE, 1);
    settle(&peer);
    assert!(rig.has_no_events());
    drop(leg);
}

/// RFC 3264 §5.1 requires the peer to send our payload type even if it answered with its own, but
/// many send theirs.
#[test]
fn accepts_either_sides_telephone_event_payload_type() {
    let rig = Rig::new(1);
    let leg = rig.open("two numbers");
    let mut peer = Peer::new(leg.local_addr());
    let (theirs, ours) = (Some(97), Some(EVENT_TYPE));
    leg.connect(MediaParams {
        telephone_event: theirs,
        alt_telephone_event: ours,
        ..peer.params()
    });
    peer.receive();
    peer.press(EVENT_TYPE, 1);
    expect_key(&rig, '1', DtmfSource::TelephoneEvent);
    peer.press(97, 2);
    expect_key(&rig, '2', DtmfSource::TelephoneEvent);
    settle(&peer);
    assert!(rig.has_no_events());
}

#[test]
fn ignores_dtmf_while_not_receiving() {
    let rig = Rig::new(1);
    let leg = rig.open("inactive");
    let mut peer = Peer::new(leg.local_addr());
    let params = MediaParams { telephone_event: Some(EVENT_TYPE), ..peer.params() };
    leg.connect(MediaParams { receive: false, ..params.clone() });
    peer.receive();
    peer.press(EVENT_TYPE, 1);
    settle(&peer);
    leg.connect(params);
    settle(&peer);
    peer.press(EVENT_TYPE, 2);
    expect_key(&rig, '2', DtmfSource::TelephoneEvent);
}

/// Many phones send each key as both a telephone-event and an INFO.
#[test]
fn a_key_that_comes_by_info_as_well_counts_once() {
    let rig = Rig::new(1);
    let leg = rig.open("both ways");
    let mut peer = Peer::new(leg.local_addr());
    leg.connect(MediaParams { telephone_event: Some(EVENT_TYPE), ..peer.params() });
    peer.receive();
    peer.press(EVENT_TYPE, 1);
    expect_key(&rig, '1', DtmfSource::TelephoneEvent);
    leg.on_info_dtmf('1');
    leg.on_info_dtmf('2');
    expect_key(&rig, '2', DtmfSource::Info);
    peer.press(EVENT_TYPE, 2);
    peer.press(EVENT_TYPE, 3);
    expect_key(&rig, '3', DtmfSource::TelephoneEvent);
    leg.on_info_dtmf('3');
    leg.on_info_dtmf('3');
    expect_key(&rig, '3', DtmfSource::Info);
    settle(&peer);
    assert!(rig.has_no_events());
}

#[test]
fn a_key_sent_both_ways_is_relayed_once() {
    let rig = Rig::new(2);
    let [(a, mut peer_a), (b, peer_b)] = ["a", "b"].map(|name| {
        let leg = rig.open(name);
        let peer = Peer::new(leg.local_addr());
        leg.connect(MediaParams { telephone_event: Some(EVENT_TYPE), ..peer.params() });
        (leg, peer)
    });
    b.set_audio_sources(vec![LegId::new("a")]);
    peer_a.receive();
    let (mut decoder, mut heard) = (TelephoneEvents::default(), String::new());
    // Sends audio until it is received, which proves that earlier keys have been relayed.
    let mut relay_and_collect = |peer_a: &mut Peer| {
        let start = Instant::now();
        loop {
            assert!(start.elapsed() < TIMEOUT, "nothing was relayed after {heard:?}");
            peer_a.send(8, &[1; 160]);
            let received = peer_b.receive();
            if received.header.payload_type == EVENT_TYPE {
                let header = received.header;
                heard.extend(decoder.on_packet(header.marker, header.timestamp, &received.payload));
            } else if received.payload == [1; 160] {
                return heard.clone();
            }
        }
    };
    relay_and_collect(&mut peer_a);
    peer_a.press(EVENT_TYPE, 5);
    expect_key(&rig, '5', DtmfSource::TelephoneEvent);
    a.on_info_dtmf('5');
    a.on_info_dtmf('6');
    expect_key(&rig, '6', DtmfSource::Info);
    peer_a.press(EVENT_TYPE, 6);
    // Earlier packets may still be in flight.
    let start = Instant::now();
    while !relay_and_collect(&mut peer_a).ends_with('6') {
        assert!(start.elapsed() < TIMEOUT, "the INFO key was not relayed");
    }
    relay_and_collect(&mut peer_a);
    peer_a.press(EVENT_TYPE, 7);
    while !relay_and_collect(&mut peer_a).ends_with('7') {
        assert!(start.elapsed() < TIMEOUT, "the last key was not relayed");
    }
    assert_eq!(relay_and_collect(&mut peer_a), "567");
}
