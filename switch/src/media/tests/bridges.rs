use std::sync::Arc;
use std::time::{Duration, Instant};

use yunling_switch_contract::{Codec, LegId, PlayEnd, PlayId, PlayItem, PlayMode, Prompt};

use super::super::handle::MediaLeg;
use super::super::{MediaParams, g711};
use super::rig::{Peer, ReceivedPacket, Rig, prompt, retry_if_paused};
use crate::media::dtmf::telephone_event::TelephoneEvents;

const EVENT_TYPE: u8 = 101;

/// Encodes a level as A-law. Each party uses a different level.
fn alaw_code(value: i16) -> u8 {
    g711::encode(value, Codec::Pcma)
}

fn linear(codec: Codec, code: u8) -> i32 {
    i32::from(g711::decode_table(codec)[usize::from(code)])
}

/// A prompt that repeats one code.
fn constant_prompt(code: u8, samples: usize) -> PlayItem {
    let codes: Arc<[u8]> = vec![code; samples].into();
    PlayItem::Prompt(Prompt::new("steady", Arc::clone(&codes), codes))
}

fn set_sources(leg: &MediaLeg, sources: &str) {
    leg.set_audio_sources(sources.split_whitespace().map(LegId::new).collect());
}

/// Sends each peer's code every 20 ms until `done` accepts a packet that the first peer received.
fn send_until(
    peers: &mut [(&mut Peer, u8)],
    mut done: impl FnMut(&ReceivedPacket) -> bool,
) -> ReceivedPacket {
    // Avoid a short read timeout: a kernel with 10 ms ticks would round it up, and three peers
    // would fall behind.
    let set_blocking = |peers: &[(&mut Peer, u8)], blocking: bool| {
        peers.iter().for_each(|(peer, _)| peer.rtp.set_nonblocking(!blocking).unwrap());
    };
    set_blocking(peers, false);
    let start = Instant::now();
    let mut next = start;
    loop {
        assert!(start.elapsed() < super::rig::TIMEOUT, "timed out waiting for the expected packet");
        if Instant::now() >= next {
            next += Duration::from_millis(20);
            for (peer, code) in peers.iter_mut() {
                peer.send(8, &[*code; 160]);
            }
        }
        for (index, (peer, _)) in peers.iter().enumerate() {
            while let Some(received) = peer.try_receive() {
                if index == 0 && done(&received) {
                    set_blocking(peers, true);
                    return received;
                }
            }
        }
        std::thread::sleep(Duration::from_millis(1));
    }
}

/// Whether every sample of a packet has this level, within G.711 quantisation error.
fn is_level(received: &ReceivedPacket, level: i32) -> bool {
    is_one_of(received, &[level])
}

/// Whether each sample of a packet has one of these levels.
fn is_one_of(received: &ReceivedPacket, levels: &[i32]) -> bool {
    let codec = if received.header.payload_type == 0 { Codec::Pcmu } else { Codec::Pcma };
    let near = |code: u8, level: i32| (linear(codec, code) - level).abs() <= level.abs() / 16 + 16;
    received.payload.iter().all(|code| levels.iter().any(|level| near(*code, *level)))
}

#[test]
fn two_legs_are_relayed_packet_by_packet() {
    let rig = Rig::new(2);
    let (a, mut peer_a) = rig.connected("a");
    let (b, mut peer_b) = rig.connected("b");
    set_sources(&a, "b");
    set_sources(&b, "a");
    let (from_a, from_b) = (alaw_code(8_000), alaw_code(-8_000));
    send_until(&mut [(&mut peer_a, from_a), (&mut peer_b, from_b)], |received| {
        received.payload == [from_b; 160]
    });
    send_until(&mut [(&mut peer_b, from_b), (&mut peer_a, from_a)], |received| {
        received.payload == [from_a; 160]
    });
    // Loss on one side is relayed as a gap, with no substitute packets.
    peer_a.send(8, &[1; 160]);
    peer_a.skip_packet();
    peer_a.skip_packet();
    peer_a.send(8, &[2; 160]);
    let find = |peer: &Peer, code: u8| loop {
        let received = peer.receive();
        if received.payload == [code; 160] {
            return received.header;
        }
    };
    let (one, two) = (find(&peer_b, 1), find(&peer_b, 2));
    assert_eq!(two.sequence.wrapping_sub(one.sequence), 3);
    assert_eq!(two.timestamp.wrapping_sub(one.timestamp), 480);
    assert_eq!(one.ssrc, two.ssrc);
    assert_ne!(one.ssrc, peer_a.ssrc, "the relayed stream uses our own SSRC");
}

#[test]
fn transcodes_between_a_law_and_u_law() {
    let rig = Rig::new(2);
    let (a, mut peer_a) = rig.connected("a");
    let b = rig.open("b");
    let mut peer_b = Peer::new(b.local_addr());
    b.connect(MediaParams { codec: Codec::Pcmu, ..peer_b.params() });
    set_sources(&b, "a");
    let received =
        send_until(&mut [(&mut peer_b, 0xFF), (&mut peer_a, alaw_code(8_000))], |received| {
            is_level(received, 8_000)
        });
    assert_eq!(received.header.payload_type, Codec::Pcmu.payload_type());
    drop(a);
}

#[test]
fn dtmf_is_relayed_with_the_listeners_payload_type() {
    let rig = Rig::new(2);
    let legs = [("a", 101), ("b", 96)].map(|(name, event)| {
        let leg = rig.open(name);
        let peer = Peer::new(leg.local_addr());
        leg.connect(MediaParams { telephone_event: Some(event), ..peer.params() });
        (leg, peer)
    });
    let [(_a, mut peer_a), (b, peer_b)] = legs;
    set_sources(&b, "a");
    peer_a.receive();
    peer_a.press(EVENT_TYPE, 5);
    let mut received = Vec::new();
    while received.len() < 5 {
        received
            .extend(Some(peer_b.receive()).filter(|received| received.header.payload_type == 96));
    }
    assert!(received[0].header.marker && received.iter().all(|packet| packet.payload[0] == 5));
    assert!(received.iter().all(|packet| packet.header.timestamp == received[0].header.timestamp));
}

#[test]
fn each_of_three_hears_the_other_two_and_a_monitor_is_not_heard() {
    let rig = Rig::new(4);
    let parties = [("a", 1_000), ("b", 3_000), ("c", 9_000)];
    let mut legs: Vec<(MediaLeg, Peer, i16)> = Vec::new();
    for (name, level) in parties {
        let (leg, peer) = rig.connected(name);
        legs.push((leg, peer, level));
    }
    let (monitor, mut peer_m) = rig.connected("m");
    for (leg, sources) in legs.iter().zip(["b c", "a c", "a b"]) {
        set_sources(&leg.0, sources);
    }
    set_sources(&monitor, "a b c");
    for listener in 0..3 {
        let expected: i32 = legs
            .iter()
            .enumerate()
            .filter(|(at, _)| *at != listener)
            .map(|(_, leg)| i32::from(leg.2))
            .sum();
        let mut peers: Vec<(&mut Peer, u8)> =
            legs.iter_mut().map(|(_, peer, level)| (peer, alaw_code(*level))).collect();
        peers.rotate_left(listener);
        peers.push((&mut peer_m, alaw_code(20_000)));
        send_until(&mut peers, |received| is_level(received, expected));
    }
    let mut peers: Vec<(&mut Peer, u8)> = vec![(&mut peer_m, alaw_code(20_000))];
    peers.extend(legs.iter_mut().map(|(_, peer, level)| (peer, alaw_code(*level))));
    send_until(&mut peers, |received| is_level(received, 13_000));
}

/// A key's packets stay together, whatever else is mixed for the listener.
#[test]
fn dtmf_reaches_mixer_listeners() {
    retry_if_paused(|| {
        for event_type in [Some(EVENT_TYPE), None] {
            let rig = Rig::new(3);
            let (a, mut peer_a) = rig.connected("a");
            let b = rig.open("b");
            let mut peer_b = Peer::new(b.local_addr());
            b.connect(MediaParams { telephone_event: event_type, ..peer_b.params() });
            let (_c, mut peer_c) = rig.connected("c");
            set_sources(&b, "a c");
            let codes = [7_000, 1_000, 3_000].map(alaw_code);
            let mut talk_until = |done: &mut dyn FnMut(&ReceivedPacket) -> bool| {
                let mut peers =
                    [(&mut peer_b, codes[0]), (&mut peer_a, codes[1]), (&mut peer_c, codes[2])];
                send_until(&mut peers, |received| done(received))
            };
            talk_until(&mut |received| is_level(received, 4_000));
            a.on_info_dtmf('5');
            let (mut decoder, mut digits) = (TelephoneEvents::default(), String::new());
            let (mut timestamps, mut ends, mut tones) = (Vec::new(), 0, 0);
            talk_until(&mut |received| {
                if received.header.payload_type == EVENT_TYPE {
                    let header = received.header;
                    digits.extend(decoder.on_packet(
                        header.marker,
                        header.timestamp,
                        &received.payload,
                    ));
                    timestamps.push(header.timestamp);
                    ends += usize::from(received.payload[1] & 0x80 != 0);
                }
                // A tone's level varies within a packet.
                let first = linear(Codec::Pcma, received.payload[0]);
                let is_tone = received.header.payload_type == 8
                    && received
                        .payload
                        .iter()
                        .any(|code| linear(Codec::Pcma, *code).abs_diff(first) > 9_000);
                tones += usize::from(is_tone);
                ends == 3 || tones == 8
            });
            timestamps.dedup();
            let expected = if event_type.is_some() { ("5", 1, 0) } else { ("", 0, 8) };
            assert_eq!((digits.as_str(), timestamps.len(), tones), expected, "{event_type:?}");
            talk_until(&mut |received| is_level(received, 4_000));
        }
    });
}

/// A 60 ms frame is longer than the audio that is buffered ahead.
#[test]
fn long_frames_are_mixed_whole() {
    let rig = Rig::new(3);
    let a = rig.open("a");
    let mut peer_a = Peer::new(a.local_addr());
    a.connect(MediaParams { ptime_ms: 60, ..peer_a.params() });
    let (_b, mut peer_b) = rig.connected("b");
    let (_c, mut peer_c) = rig.connected("c");
    set_sources(&a, "b c");
    let mut full_frames = 0;
    let peers =
        &mut [(&mut peer_a, 1), (&mut peer_b, alaw_code(3_000)), (&mut peer_c, alaw_code(9_000))];
    send_until(peers, |received| {
        assert_eq!(received.payload.len(), 480);
        full_frames = if is_level(received, 12_000) { full_frames + 1 } else { 0 };
        full_frames == 10
    });
}

#[test]
fn a_prompt_interrupts_the_bridge_which_then_resumes() {
    let rig = Rig::new(2);
    let (a, mut peer_a) = rig.connected("a");
    let (b, mut peer_b) = rig.connected("b");
    set_sources(&a, "b");
    set_sources(&b, "a");
    let (from_a, from_b) = (alaw_code(8_000), alaw_code(-8_000));
    send_until(&mut [(&mut peer_a, from_a), (&mut peer_b, from_b)], |received| {
        received.payload == [from_b; 160]
    });
    let (item, samples) = prompt(3, 1_600);
    a.play(PlayId(1), vec![item], PlayMode::Once);
    let first = send_until(&mut [(&mut peer_a, from_a), (&mut peer_b, from_b)], |received| {
        received.payload == samples[..160]
    });
    let last = send_until(&mut [(&mut peer_a, from_a), (&mut peer_b, from_b)], |received| {
        assert!(
            received.payload == [from_b; 160]
                || samples.chunks(160).any(|chunk| chunk == received.payload)
        );
        received.payload == samples[1_440..]
    });
    assert_eq!(
        last.header.sequence.wrapping_sub(first.header.sequence),
        9,
        "no other packet interrupts the prompt"
    );
    rig.expect_finished(PlayId(1), PlayEnd::Completed);
    send_until(&mut [(&mut peer_a, from_a), (&mut peer_b, from_b)], |received| {
        received.payload == [from_b; 160]
    });
}

#[test]
fn an_announcement_is_heard_over_the_other_party() {
    let rig = Rig::new(2);
    let (a, mut peer_a) = rig.connected("a");
    let (_b, mut peer_b) = rig.connected("b");
    set_sources(&a, "b");
    let from_b = alaw_code(4_000);
    let code = alaw_code(2_000);
    a.play(PlayId(1), vec![constant_prompt(code, 4_000)], PlayMode::Overlay);
    send_until(&mut [(&mut peer_a, code), (&mut peer_b, from_b)], |received| {
        is_level(received, 6_000)
    });
    rig.expect_finished(PlayId(1), PlayEnd::Completed);
    send_until(&mut [(&mut peer_a, code), (&mut peer_b, from_b)], |received| {
        received.payload == [from_b; 160]
    });
}

#[test]
fn an_announcement_pauses_music() {
    let rig = Rig::new(2);
    let (a, mut peer) = rig.connected("a");
    let (music, announcement) = (alaw_code(4_000), alaw_code(2_000));
    a.play(PlayId(1), vec![constant_prompt(music, 4_000)], PlayMode::Repeated);
    a.play(PlayId(2), vec![constant_prompt(announcement, 4_000)], PlayMode::Overlay);
    for code in [announcement, music] {
        send_until(&mut [(&mut peer, 1)], |received| received.payload == [code; 160]);
    }
    rig.expect_finished(PlayId(2), PlayEnd::Completed);
}

/// The other party is relayed packet by packet until the announcement starts.
#[test]
fn an_announcement_over_a_bridge_is_heard_whole() {
    const PACKETS: usize = 25;
    let rig = Rig::new(2);
    let (a, mut peer_a) = rig.connected("a");
    let (_b, mut peer_b) = rig.connected("b");
    set_sources(&a, "b");
    let (from_b, code) = (alaw_code(4_000), alaw_code(2_000));
    send_until(&mut [(&mut peer_a, code), (&mut peer_b, from_b)], |received| {
        received.payload == [from_b; 160]
    });
    a.play(PlayId(1), vec![constant_prompt(code, PACKETS * 160)], PlayMode::Overlay);
    let mut announced = 0;
    send_until(&mut [(&mut peer_a, code), (&mut peer_b, from_b)], |received| {
        // The other party joins the mix within a frame.
        announced += usize::from(is_one_of(received, &[6_000, 2_000]));
        announced > 0 && received.payload == [from_b; 160]
    });
    assert_eq!(announced, PACKETS);
    rig.expect_finished(PlayId(1), PlayEnd::Completed);
}

#[test]
fn no_audio_sources_gives_silence() {
    let rig = Rig::new(2);
    let (a, mut peer_a) = rig.connected("a");
    let (_b, mut peer_b) = rig.connected("b");
    set_sources(&a, "b");
    let from_b = alaw_code(8_000);
    send_until(&mut [(&mut peer_a, 1), (&mut peer_b, from_b)], |received| {
        received.payload == [from_b; 160]
    });
    set_sources(&a, "");
    let silence = Codec::Pcma.silence();
    send_until(&mut [(&mut peer_a, 1), (&mut peer_b, from_b)], |received| {
        received.payload == [silence; 160]
    });
}

#[test]
fn media_loss_is_reported_once_per_outage() {
    use yunling_switch_contract::EventKind;
    let rig = Rig::with_silence_timeout(1, Duration::from_secs(2));
    let (_leg, mut peer) = rig.connected("gone");
    peer.send(8, &[1; 160]);
    for _ in 0..2 {
        match rig.next_event_kind() {
            EventKind::MediaLost { silent_ms } => assert!(silent_ms >= 2_000, "{silent_ms}"),
            other => panic!("expected the loss, got {other:?}"),
        }
        // The peer resumes, then falls silent again.
        peer.send(8, &[1; 160]);
    }
}
