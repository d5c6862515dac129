//! Packet lengths and timestamps of a relayed stream, on simulated time.

use std::time::{Duration, Instant};

use yunling_switch_contract::Codec;

use super::super::MediaParams;
use crate::media::mixer::packet_batch::{PacketMeta, PayloadKind};
use crate::media::mixer::relay::{DATAGRAM_LEN, Relay, RelayOutput};
use crate::media::rtp::header;
use crate::media::rtp::sender::Sender;

const SILENCE: u8 = Codec::Pcma.silence();

/// A packet, and its arrival in milliseconds.
type Arrival = (u64, PacketMeta, Vec<u8>);
/// A sequence number, a timestamp and a payload.
type Sent = (u16, u32, Vec<u8>);

/// The code of the sample at a timestamp. It is never silence.
fn code_at(at: u32) -> u8 {
    (at % 199) as u8
}

/// 1.2 s of audio in packets of `ms`.
fn stream(ms: u32) -> Vec<Arrival> {
    let packet = |n: u32| {
        let at = n * ms * 8;
        let meta = PacketMeta::for_test(7, (n as u16).wrapping_sub(9), at.wrapping_sub(999));
        (u64::from(n * ms), meta, (at..at + ms * 8).map(code_at).collect())
    };
    (0..1_200 / ms).map(packet).collect()
}

/// Turns packets into one key press.
fn press(packets: &mut [Arrival]) {
    let (timestamp, count) = (packets[0].1.timestamp, packets.len());
    for (n, (_, meta, payload)) in (1..).zip(packets) {
        let [high, low] = ((n * payload.len()) as u16).to_be_bytes();
        (meta.kind, meta.timestamp, meta.marker) = (PayloadKind::Event, timestamp, n == 1);
        *payload = vec![5, u8::from(n == count) << 7, high, low];
    }
}

/// Returns the packets that a listener receives, ordered by our sequence numbers.
fn relayed(mut packets: Vec<Arrival>, ptime_ms: u8, telephone_event: Option<u8>) -> Vec<Sent> {
    let params = &MediaParams { ptime_ms, telephone_event, ..super::hostile::hostile_params() };
    let (mut relay, mut sent, start) = (Relay::new(), Vec::new(), Instant::now());
    let send = &mut |datagram: &[u8]| {
        let packet = header::parse(datagram).unwrap();
        sent.push((packet.sequence, packet.timestamp, packet.payload.to_vec()));
        true
    };
    let (sender, buffer) = (&mut Sender::new(1, 0, 0), &mut [0; DATAGRAM_LEN]);
    let mut output = RelayOutput { params, sender, buffer, send };
    packets.sort_by_key(|packet| packet.0);
    for (ms, meta, payload) in &packets {
        let now = start + Duration::from_millis(*ms);
        assert!(relay.try_acquire(now));
        relay.forward((meta, payload), &mut output, now);
    }
    relay.flush_if_idle(&mut output, start + Duration::from_secs(60));
    sent.sort();
    sent
}

/// The packets that a listener should receive for the same audio.
fn expected(ms: u32) -> Vec<Sent> {
    let packets = (0..).zip(stream(ms));
    packets.map(|(n, (_, _, payload))| (n, u32::from(n) * ms * 8, payload)).collect()
}

#[test]
fn each_listener_gets_its_packet_length() {
    for from in [5, 10, 20, 25, 30, 40, 60, 120] {
        for to in [10, 20, 30, 40, 50, 60] {
            assert!(relayed(stream(from), to, None) == expected(to.into()), "{from} to {to} ms");
        }
    }
}

#[test]
fn reordering_and_duplicates_do_not_damage_frames() {
    for (from, to) in [(40, 20), (30, 20), (20, 40), (20, 60), (10, 30)] {
        let mut packets = stream(from);
        packets.iter_mut().skip(8).step_by(3).for_each(|packet| packet.0 += 70);
        packets.extend(packets.clone().into_iter().step_by(4));
        assert!(relayed(packets, to, None) == expected(to.into()), "{from} to {to} ms");
    }
}

#[test]
fn loss_stays_a_gap_and_a_partial_frame_is_padded() {
    let mut packets = stream(30);
    packets.remove(10);
    let mut frames = expected(20);
    frames[16].2[..80].fill(SILENCE);
    frames.remove(15);
    assert_eq!(relayed(packets, 20, None), frames);
}

#[test]
fn a_pause_is_not_loss() {
    for (from, to) in [(20, 20), (40, 20), (20, 40)] {
        let mut packets = stream(from);
        for (ms, meta, _) in &mut packets[(400 / from) as usize..] {
            (*ms, meta.timestamp) = (*ms + 5_000, meta.timestamp + 40_000);
        }
        let mut frames = expected(to.into());
        frames[400 / usize::from(to)..].iter_mut().for_each(|frame| frame.1 += 40_000);
        assert!(relayed(packets, to, None) == frames, "{from} to {to} ms");
    }
}

#[test]
fn timestamps_stay_continuous_when_the_source_jumps() {
    for (from, to) in [(20, 20), (40, 20), (20, 40)] {
        for jump in [-800_000, -160, 4_000, 800_000, i32::MIN] {
            let mut packets = stream(from);
            for (_, meta, _) in &mut packets[(400 / from) as usize..] {
                meta.timestamp = meta.timestamp.wrapping_add_signed(jump);
            }
            assert!(relayed(packets, to, None) == expected(to.into()), "{from} to {to}: {jump}");
        }
    }
}

#[test]
fn a_jump_at_a_key_is_removed_too() {
    for jump in [0, -800_000, 800_000] {
        let mut packets = stream(20);
        for (_, meta, _) in &mut packets[20..] {
            meta.timestamp = meta.timestamp.wrapping_add_signed(jump);
        }
        press(&mut packets[20..26]);
        for (sequence, timestamp, _) in relayed(packets, 20, Some(101)) {
            let start = if (20..26).contains(&sequence) { 20 } else { u32::from(sequence) };
            assert!(timestamp.abs_diff(start * 160) <= 1, "{jump}: {timestamp} in {sequence}");
        }
    }
}

#[test]
fn a_key_crosses_between_packet_lengths_as_one_event_or_one_tone() {
    for (from, to) in [(40, 20), (20, 30), (20, 60)] {
        let mut packets = stream(from);
        press(&mut packets[(480 / from) as usize..(600 / from) as usize]);
        let sent = relayed(packets.clone(), to, Some(101));
        assert!((0..).zip(&sent).all(|(n, packet)| packet.0 == n), "no sequence gaps");
        assert!(sent.is_sorted_by_key(|packet| packet.1));
        let (events, audio): (Vec<_>, Vec<_>) = sent.iter().partition(|packet| packet.2.len() == 4);
        assert!(events.iter().all(|event| event.1 == events[0].1));
        assert_eq!((events.len() as u32 * from, audio.len() * usize::from(to)), (120, 1_080));

        let sent = relayed(packets, to, None);
        assert!(sent.iter().all(|packet| packet.2.len() == usize::from(to) * 8));
        assert!((0..).zip(&sent).all(|(n, packet)| packet.0 == n), "no sequence gaps");
        assert_eq!(sent.len() * usize::from(to), 1_200);
    }
}
