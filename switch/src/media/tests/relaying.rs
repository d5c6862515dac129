//! Tests of packets relayed from one peer to another.

use std::sync::Arc;
use std::time::{Duration, Instant};

use yunling_fuzz::{Limits, Target};
use yunling_switch_contract::{Codec, ConversationHandle, DtmfSource, EventKind, LegId};

use super::super::events::LegEvents;
use super::super::{MediaParams, Phase};
use super::hostile::{self, EventCounter};
use super::rig::{Peer, ReceivedPacket, Rig, TIMEOUT, retry_if_paused};
use crate::media::dtmf::telephone_event;
use crate::media::mixer::packet_batch::{PacketBatch, PayloadKind};
use crate::media::mixer::relay::{DATAGRAM_LEN, Relay, RelayOutput};
use crate::media::rtp::header;
use crate::media::rtp::receiver::RtpReceiver;
use crate::media::rtp::sender::Sender;
use crate::media::shard::meter::Meter;
use crate::media::transport::socket::Datagram;

const OUR_SSRC: u32 = 0x0102_0304;
const LISTENER_EVENT_TYPE: u8 = 96;

/// The parameters of a listener, with its own telephone-event payload type or none.
fn listener_params(codec: Codec, telephone_event: Option<u8>) -> MediaParams {
    MediaParams {
        phase: Phase::Answered,
        remote: "192.0.2.2:4000".parse().unwrap(),
        remote_rtcp: "192.0.2.2:4001".parse().unwrap(),
        codec,
        telephone_event,
        alt_telephone_event: None,
        ptime_ms: 20,
        send: true,
        receive: true,
        allowed_sources: vec!["192.0.2.2".parse().unwrap()],
        dynamic_type: None,
        latching: Default::default(),
        srtp: None,
    }
}

/// Relayed packets use our SSRC and a negotiated type and length, at a limited rate. Generated
/// tones do not outrun real time.
#[test]
fn relayed_output_is_well_formed_for_any_input() {
    let target = Target {
        name: "media_relay",
        cargo_args: "test -p yunling-switch --lib media::tests::relaying",
        seeds: hostile::seeds(),
        dictionary: &[],
        max_len: 16_384,
        limits: Limits { cpu_ms: 500, fixed_bytes: 64 << 10, bytes_per_byte: 8 },
    };
    target.run(|input| {
        let now = Instant::now();
        let codec = [Codec::Pcma, Codec::Pcmu][input.len() % 2];
        let telephone_event = (input.len() % 4 < 2).then_some(LISTENER_EVENT_TYPE);
        let params = listener_params(codec, telephone_event);
        let (mut relay, mut sender) = (Relay::new(), Sender::new(OUR_SSRC, 65_000, 1));
        let (mut batch, mut meter) = (PacketBatch::default(), Meter::new(0, now));
        let mut buffer = [0; DATAGRAM_LEN];
        let (mut relayed, mut keys, mut audio_in, mut audio_out) = (0_usize, 0_usize, 0, 0);
        let mut at = now;
        let speaker = hostile::hostile_params();
        let events = LegEvents {
            owner: ConversationHandle(1),
            leg: LegId::new("fuzz"),
            sink: Arc::new(EventCounter::default()),
        };
        let mut receiver = RtpReceiver::new(&speaker);
        for (_, bytes) in hostile::packets(input).filter(|(is_rtcp, _)| !is_rtcp) {
            at += Duration::from_millis(1);
            batch.reset(true);
            let datagram = Datagram { bytes, from: speaker.remote, arrived: 0 };
            receiver.on_datagram(datagram, &speaker, &events, &mut batch, &mut meter);
            let send = &mut |datagram: &[u8]| {
                relayed += 1;
                let packet = header::parse(datagram).expect("the packet is valid RTP");
                assert_eq!(packet.ssrc, OUR_SSRC);
                if Some(packet.payload_type) == telephone_event {
                    assert!(packet.payload.len() == 4 && packet.payload[0] < 16);
                    keys += 1;
                } else {
                    assert_eq!(packet.payload_type, codec.payload_type());
                    assert_eq!(packet.payload.len(), 160);
                    let is_sound = |code: &&u8| **code != codec.silence();
                    audio_out += packet.payload.iter().filter(is_sound).count();
                }
                true
            };
            let (params, sender, buffer) = (&params, &mut sender, &mut buffer);
            let mut output = RelayOutput { params, sender, buffer, send };
            for (meta, payload) in batch.packets() {
                if relay.try_acquire(at) {
                    audio_in += if meta.kind == PayloadKind::Event { 0 } else { payload.len() };
                    relay.forward((meta, payload), &mut output, at);
                }
            }
        }
        let tones = audio_out.saturating_sub(audio_in);
        let time_ms = at.duration_since(now).as_millis() as usize;
        assert!(relayed <= 100 + time_ms / 4 + 1, "{relayed} packets in {time_ms} ms");
        assert!(tones <= (time_ms + 100 + 60) * 8, "{tones} samples of tones in {time_ms} ms");
        let header = sender.next_header(8, 160, at);
        assert_eq!(header.ssrc, OUR_SSRC);
        (relayed.min(15), keys.min(3), tones.min(1))
    });
}

#[test]
fn dtmf_becomes_a_tone_without_telephone_event() {
    retry_if_paused(|| {
        let rig = Rig::new(2);
        let a = rig.open("a");
        let mut peer_a = Peer::new(a.local_addr());
        a.connect(MediaParams { telephone_event: Some(101), ..peer_a.params() });
        let (b, peer_b) = rig.connected("b");
        b.set_audio_sources(vec![LegId::new("a")]);
        let start = Instant::now();
        loop {
            assert!(start.elapsed() < TIMEOUT, "nothing was relayed");
            peer_a.send(8, &[1; 160]);
            if peer_b.receive().payload == [1; 160] {
                break;
            }
        }
        for n in 1..=5 {
            peer_a.send_event(101, 5, n * 160, n == 5);
            std::thread::sleep(Duration::from_millis(20));
        }
        let mut tone_packets = 0;
        let start = Instant::now();
        while tone_packets < 5 {
            assert!(start.elapsed() < TIMEOUT, "only {tone_packets} tone packets arrived");
            let received = peer_b.receive();
            assert_ne!(received.header.payload_type, 101);
            let silence = Codec::Pcma.silence();
            tone_packets +=
                usize::from(received.payload.iter().filter(|code| **code != silence).count() > 100);
        }
        assert!(matches!(rig.next_event_kind(), EventKind::Dtmf { key: '5', .. }));
    });
}

#[test]
fn a_listener_gets_its_own_packet_length_and_the_end_of_a_talk_spurt() {
    let rig = Rig::new(2);
    let (_a, mut peer_a) = rig.connected("a");
    let b = rig.open("b");
    let peer_b = Peer::new(b.local_addr());
    b.set_audio_sources(vec![LegId::new("a")]);
    b.connect(MediaParams { ptime_ms: 30, ..peer_b.params() });
    peer_a.receive();
    peer_b.receive();
    peer_a.send(8, &[1; 160]);
    peer_a.send(8, &[2; 160]);
    let (start, mut audio) = (Instant::now(), Vec::new());
    while audio.len() < 320 {
        assert!(start.elapsed() < TIMEOUT, "only {} samples were relayed", audio.len());
        let received = peer_b.receive();
        assert_eq!(received.payload.len(), 240);
        audio.extend(received.payload.into_iter().filter(|code| *code != Codec::Pcma.silence()));
    }
    assert_eq!(audio, [[1; 160], [2; 160]].concat());
}

#[test]
fn no_silence_is_inserted_into_relayed_speech_that_stalls() {
    let rig = Rig::new(2);
    let (_a, mut peer_a) = rig.connected("a");
    let b = rig.open("b");
    let peer_b = Peer::new(b.local_addr());
    b.set_audio_sources(vec![LegId::new("a")]);
    b.connect(peer_b.params());
    peer_b.receive();
    let find = |code: u8| {
        let mut packets = std::iter::repeat_with(|| peer_b.receive()).take(1_000);
        packets.find(|received| received.payload == [code; 160]).unwrap().header
    };
    for _ in 0..20 {
        let start = Instant::now();
        peer_a.send(8, &[1; 160]);
        let before = find(1);
        std::thread::sleep(Duration::from_millis(200));
        peer_a.send(8, &[2; 160]);
        let after = find(2);
        // An attempt in which the machine paused proves nothing.
        if start.elapsed() < Duration::from_millis(500) {
            assert_eq!(after.sequence.wrapping_sub(before.sequence), 1);
            assert_eq!(after.timestamp.wrapping_sub(before.timestamp), 160);
            return;
        }
    }
    panic!("every attempt was disturbed by a stall");
}

/// The answer had no telephone-event, and a relay has renumbered the end packets.
#[test]
fn a_key_with_our_payload_type_and_restamped_ends_counts_once_on_both_legs() {
    let rig = Rig::new(2);
    let [a, b] = ["a", "b"].map(|name| rig.open(name));
    let [mut peer_a, peer_b] = [&a, &b].map(|leg| Peer::new(leg.local_addr()));
    b.set_audio_sources(vec![LegId::new("a")]);
    b.connect(MediaParams { telephone_event: Some(LISTENER_EVENT_TYPE), ..peer_b.params() });
    a.connect(MediaParams { alt_telephone_event: Some(101), ..peer_a.params() });
    peer_a.receive();
    peer_a.send_event(101, 5, 160, false);
    for _ in 0..3 {
        peer_a.send_event(101, 5, 800, true);
        peer_a.skip_packet();
    }
    let events = std::iter::repeat_with(|| peer_b.receive().header).take(1_000);
    let events = events.filter(|header| header.payload_type == LISTENER_EVENT_TYPE).take(4);
    let timestamps: Vec<_> = events.map(|header| header.timestamp).collect();
    assert_eq!(timestamps, [timestamps[0]; 4]);
    assert!(matches!(rig.next_event_kind(), EventKind::Dtmf { key: '5', .. }));
    assert!(rig.has_no_events(), "once");
}

#[test]
fn rtcp_alone_prevents_media_timeout() {
    let rig = Rig::with_silence_timeout(1, Duration::from_secs(2));
    let (_leg, mut peer) = rig.connected("quiet");
    peer.send(8, &[1; 160]);
    let start = Instant::now();
    // Twice the media timeout.
    while start.elapsed() < Duration::from_secs(4) {
        peer.send_report();
        assert!(rig.has_no_events(), "RTCP reports prevent the media timeout");
        std::thread::sleep(Duration::from_millis(200));
    }
    assert!(matches!(rig.next_event_kind(), EventKind::MediaLost { .. }));
}

/// An INFO key becomes a telephone-event if the listener supports that, otherwise a tone.
/// Concurrent speech pauses and resumes after it.
#[test]
fn info_dtmf_reaches_listeners() {
    retry_if_paused(|| {
        for event_type in [Some(LISTENER_EVENT_TYPE), None] {
            let rig = Rig::new(2);
            let (a, mut peer_a) = rig.connected("a");
            let b = rig.open("b");
            let peer_b = Peer::new(b.local_addr());
            b.connect(MediaParams { telephone_event: event_type, ..peer_b.params() });
            b.set_audio_sources(vec![LegId::new("a")]);
            let is_speech = |received: &ReceivedPacket| received.payload == [1; 160];
            let mut receive_until_speech = || {
                let start = Instant::now();
                let mut packets = Vec::new();
                while packets.last().is_none_or(|last| !is_speech(last)) {
                    assert!(start.elapsed() < TIMEOUT, "nothing was relayed");
                    peer_a.send(8, &[1; 160]);
                    packets.push(peer_b.receive());
                }
                packets
            };
            receive_until_speech();
            a.on_info_dtmf('5');
            let mut decoder = telephone_event::TelephoneEvents::default();
            let (mut pressed, mut tone_packets, mut ends) = (String::new(), 0, 0);
            let mut last: Option<u16> = None;
            let start = Instant::now();
            while ends < 3 && tone_packets < 8 {
                assert!(
                    start.elapsed() < TIMEOUT,
                    "timed out: {pressed:?}, {tone_packets} tone packets"
                );
                for received in
                    receive_until_speech().iter().filter(|received| !is_speech(received))
                {
                    let header = received.header;
                    if Some(header.payload_type) == event_type {
                        pressed.extend(decoder.on_packet(
                            header.marker,
                            header.timestamp,
                            &received.payload,
                        ));
                        ends += usize::from(received.payload[1] & 0x80 != 0);
                        let previous = last.replace(header.sequence);
                        assert!(
                            previous
                                .is_none_or(|previous| header.sequence == previous.wrapping_add(1))
                        );
                    } else {
                        let silence = Codec::Pcma.silence();
                        let sounds =
                            received.payload.iter().filter(|code| **code != silence).count();
                        tone_packets += usize::from(sounds > 100);
                    }
                }
            }
            let expected = if event_type.is_some() { ("5", 0) } else { ("", 8) };
            assert_eq!((pressed.as_str(), tone_packets), expected, "{event_type:?}");
            assert!(matches!(
                rig.next_event_kind(),
                EventKind::Dtmf { key: '5', source: DtmfSource::Info }
            ));
            assert!(rig.has_no_events(), "once");
        }
    });
}
