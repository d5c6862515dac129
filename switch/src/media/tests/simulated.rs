//! The mixer and recordings over imperfect networks, on simulated time. Times are in samples.

use proptest::prelude::*;
use yunling_switch_contract::{Codec, LegId};

use super::super::g711;
use crate::media::mixer::jitter_buffer::JitterBuffer;
use crate::media::mixer::packet_batch::{PacketMeta, PayloadKind};
use crate::media::recordings::stereo::StereoMixer;

const MS: i64 = 8;
const SECOND: i64 = 8_000;

#[derive(Debug, Clone)]
struct Packet {
    meta: PacketMeta,
    payload: Vec<u8>,
    at: i64,
}

impl Packet {
    fn samples(&self) -> impl Iterator<Item = i16> {
        self.payload.iter().map(|code| g711::decode_table(Codec::Pcmu)[usize::from(*code)])
    }
}

/// Returns packets of `length` samples that arrive without delay.
fn stream(seconds: i64, length: i64, signal: impl Fn(i64) -> i16) -> Vec<Packet> {
    let packet = |n: i64| {
        let at = n * length;
        let mut meta = PacketMeta::for_test(1, (n - 100) as u16, (at - 9_000) as u32);
        meta.kind = PayloadKind::Audio(Codec::Pcmu);
        let payload = (at..at + length).map(|at| g711::encode(signal(at), Codec::Pcmu)).collect();
        Packet { meta, payload, at }
    };
    (0..seconds * SECOND / length).map(packet).collect()
}

/// A loud, aperiodic signal that is never zero.
fn noise(at: i64) -> i16 {
    let hash = (at * at + at).wrapping_mul(0x2545_F491_4F6C_DD1D) >> 51;
    (hash + 2_000 * (hash | 1).signum()) as i16
}

/// 600 ms of noise and 400 ms of silence in each second.
fn speech(at: i64) -> i16 {
    if at % SECOND < 600 * MS { noise(at) } else { 0 }
}

fn tone(at: i64) -> i16 {
    [3_000, 7_000, 7_000, 3_000, -3_000, -7_000, -7_000, -3_000][at as usize % 8]
}

fn audio(packets: &[Packet]) -> Vec<i16> {
    packets.iter().flat_map(Packet::samples).collect()
}

fn talk_spurts(audio: &[i16]) -> Vec<&[i16]> {
    audio.split(|sample| *sample == 0).filter(|spurt| !spurt.is_empty()).collect()
}

fn find(audio: &[i16], part: &[i16]) -> Option<i64> {
    audio.windows(part.len()).position(|window| window == part).map(|at| at as i64)
}

/// Delays the packets of a period until its end.
fn stall(packets: &mut [Packet], from: i64, length: i64) {
    let held = packets.iter_mut().filter(|packet| (from..from + length).contains(&packet.at));
    held.for_each(|packet| packet.at = from + length);
}

fn by_arrival(packets: &[Packet]) -> Vec<&Packet> {
    let mut packets: Vec<_> = packets.iter().collect();
    packets.sort_by_key(|packet| packet.at);
    packets
}

/// Records both sides until the last packet and returns the two channels.
fn record(sides: [&[Packet]; 2]) -> [Vec<i16>; 2] {
    let mut stereo = StereoMixer::new(0);
    stereo.set_legs(["a", "b"].map(|leg| vec![LegId::new(leg)]));
    let mut packets: Vec<_> =
        (0..2).flat_map(|side| sides[side].iter().map(move |packet| (side, packet))).collect();
    packets.sort_by_key(|(_, packet)| packet.at);
    let (mut file, mut now) = (Vec::new(), 0);
    for (side, packet) in packets {
        now = packet.at;
        while let Some(chunk) = stereo.next_chunk(now) {
            file.extend(&chunk.samples[..chunk.settled]);
        }
        stereo.write(side, &packet.meta, &packet.payload, now);
    }
    file.extend(stereo.finish(now).samples);
    [0, 1].map(|side| file.iter().copied().skip(side).step_by(2).collect())
}

fn recorded(packets: &[Packet]) -> Vec<i16> {
    let [left, _] = record([packets, &[]]);
    left
}

/// Returns the mixer's output for listeners with these frame lengths. A sample's index is its
/// frame's send time plus its offset in the frame.
fn mix<const N: usize>(packets: &[Packet], frames: [usize; N]) -> [Vec<i16>; N] {
    let packets = by_arrival(packets);
    let end = packets.last().map_or(0, |packet| packet.at) + SECOND;
    let (mut buffer, mut packets) = (JitterBuffer::new(), packets.into_iter().peekable());
    let mut output = [(); N].map(|()| Vec::new());
    for now in (0..end).step_by(80) {
        while let Some(packet) = packets.next_if(|packet| packet.at <= now) {
            buffer.write(&packet.meta, &packet.payload, packet.at);
        }
        for (frame, output) in frames.into_iter().zip(&mut output) {
            if now % frame as i64 == 0 {
                let mut mix = vec![0; frame];
                buffer.add_to(now, &mut mix);
                output.extend(mix.into_iter().map(|sum| sum as i16));
            }
        }
    }
    output
}

fn mixed(packets: &[Packet]) -> Vec<i16> {
    let [output] = mix(packets, [160]);
    output
}

/// Returns the delay of each talk spurt, starting at second `from`. Panics unless each is intact
/// after its first 10 ms.
fn delays_ms(packets: &[Packet], output: &[i16], from: usize) -> Vec<i64> {
    let sent = audio(packets);
    let delay = |start: usize| {
        let delay = find(&output[start..], &sent[start..start + 4_720]);
        delay.unwrap_or_else(|| panic!("the talk spurt at {start} is damaged")) / MS
    };
    (from * 8_000 + 80..sent.len()).step_by(8_000).map(delay).collect()
}

#[test]
fn the_mixer_adds_40_ms_on_a_clean_network() {
    for (length, phase) in [(80, 0), (160, 0), (160, 77), (160, 159), (240, 3), (480, 100)] {
        let mut packets = stream(6, length, speech);
        packets.iter_mut().for_each(|packet| packet.at += phase);
        let delays = delays_ms(&packets, &mixed(&packets), 0);
        assert_eq!(delays, [40 + phase / MS; 6], "packets of {length} samples");
    }
}

#[test]
fn listeners_with_any_frame_length_hear_the_same() {
    let packets = stream(3, 160, noise);
    for output in mix(&packets, [80, 160, 240, 480]) {
        assert!(find(&output, &audio(&packets)).is_some());
    }
}

#[test]
fn the_mixer_absorbs_jitter_and_reordering() {
    let mut packets = stream(12, 160, speech);
    for packet in &mut packets {
        packet.at += i64::from(noise(packet.at)).rem_euclid(631);
    }
    let delays = delays_ms(&packets, &mixed(&packets), 2);
    assert!(delays.iter().all(|delay| *delay <= 140), "{delays:?}");
}

#[test]
fn the_delay_grows_with_recurring_stalls_and_shrinks_after_them() {
    let mut packets = stream(50, 160, speech);
    (0..10).for_each(|n| stall(&mut packets, n * 2 * SECOND + 200 * MS, 150 * MS));
    let delays = delays_ms(&packets, &mixed(&packets), 1);
    assert!(delays[..19].iter().all(|delay| (170..=220).contains(delay)), "{delays:?}");
    assert!(delays[42..].iter().all(|delay| *delay <= 50), "{delays:?}");
}

#[test]
fn a_single_stall_loses_no_audio_and_is_soon_forgotten() {
    let mut packets = stream(10, 160, speech);
    stall(&mut packets, SECOND + 200 * MS, 300 * MS);
    let output = mixed(&packets);
    for packet in &packets[50..80] {
        assert!(find(&output, &packet.samples().skip(80).collect::<Vec<_>>()).is_some());
    }
    assert!(delays_ms(&packets, &output, 7).iter().all(|delay| *delay <= 50));
}

#[test]
fn the_delay_is_bounded_after_a_long_stall() {
    let mut packets = stream(16, 160, speech);
    stall(&mut packets, SECOND, 3 * SECOND);
    let delays = delays_ms(&packets, &mixed(&packets), 5);
    assert!(delays.iter().all(|delay| *delay <= 640) && delays[10] <= 50, "{delays:?}");
}

#[test]
fn a_tone_keeps_its_pitch_through_stalls() {
    let mut packets = stream(30, 160, tone);
    (1..5).for_each(|n| stall(&mut packets, n * 2 * SECOND, 150 * MS));
    assert_eq!(recorded(&packets), audio(&packets));
    let output = mixed(&packets);
    let windows = output[3 * 8_000..30 * 8_000].chunks(160);
    let changed = windows.filter(|window| window[8..] != window[..152]).count();
    assert!(changed <= 4, "{changed} frames are not exactly 1000 Hz");
}

#[test]
fn the_mixer_follows_jumps_and_new_sources() {
    let changes: [fn(&mut PacketMeta); 5] = [
        |meta| meta.ssrc = 2,
        |meta| meta.timestamp = meta.timestamp.wrapping_sub(800_000),
        |meta| meta.timestamp = meta.timestamp.wrapping_sub(1_600),
        |meta| meta.timestamp = meta.timestamp.wrapping_add(2_400),
        |meta| meta.sequence = meta.sequence.wrapping_sub(30),
    ];
    for (number, change) in changes.into_iter().enumerate() {
        let mut packets = stream(5, 160, speech);
        packets[110..].iter_mut().for_each(|packet| change(&mut packet.meta));
        assert_eq!(delays_ms(&packets, &mixed(&packets), 0), [40; 5], "change {number}");
        assert_eq!(recorded(&packets), audio(&packets), "change {number}");
    }
}

#[test]
fn a_lost_packet_is_concealed() {
    let mut packets = stream(3, 160, tone);
    let sent = audio(&packets);
    packets.remove(70);
    for output in [recorded(&packets), mixed(&packets).split_off(320)] {
        for (at, (output, sent)) in output.iter().zip(&sent).enumerate() {
            assert!((output - sent).abs() <= sent.abs() / 4, "{at}: got {output}, sent {sent}");
        }
    }
}

#[test]
fn an_outage_fades_to_silence() {
    let mut packets = stream(3, 160, tone);
    packets.drain(50..75);
    for output in [recorded(&packets), mixed(&packets).split_off(320)] {
        assert!(output[8_000..8_400].iter().all(|sample| *sample != 0));
        assert!(output[8_480..12_000].iter().all(|sample| *sample == 0));
        assert_eq!(output[12_080..13_000], output[80..1_000]);
    }
}

#[test]
fn comfort_noise_and_dtmf_are_not_loss() {
    for kind in [PayloadKind::Other, PayloadKind::Event] {
        let mut packets = stream(3, 160, tone);
        packets[50..60].iter_mut().for_each(|packet| packet.meta.kind = kind);
        for output in [recorded(&packets), mixed(&packets).split_off(320)] {
            assert!(output[8_000..9_600].iter().all(|sample| *sample == 0), "{kind:?}");
            assert_eq!(output[9_600..10_000], output[..400], "{kind:?}");
        }
    }
}

#[test]
fn a_pause_without_packets_keeps_its_length() {
    let mut packets = stream(6, 160, speech);
    let sent = audio(&packets);
    packets.retain(|packet| packet.samples().any(|sample| sample != 0));
    (0..).zip(&mut packets).for_each(|(sequence, packet)| packet.meta.sequence = sequence);
    let output = mixed(&packets);
    assert!(talk_spurts(&output).iter().all(|spurt| spurt.len() <= 4_800 + 480));
    stall(&mut packets, 2 * SECOND, 900 * MS);
    assert_eq!(recorded(&packets), sent[..sent.len() - 3_200]);
}

#[test]
fn a_peer_whose_clock_stops_during_a_hold_is_placed_by_arrival() {
    let mut packets = stream(4, 160, noise);
    let sent = audio(&packets);
    packets[100..].iter_mut().for_each(|packet| packet.at += 5 * SECOND);
    assert_eq!(find(&recorded(&packets), &sent[16_000..]), Some(7 * SECOND));
    assert_eq!(find(&mixed(&packets), &sent[16_080..]), Some(7 * SECOND + 50 * MS));
}

#[test]
fn clock_drift_is_corrected_in_pauses() {
    // 2,000 ppm is ten times worse than a bad phone, and drifts by 240 ms in these two minutes.
    let steady = stream(120, 160, speech);
    let sent = audio(&steady);
    for ppm in [-2_000, 2_000] {
        let mut packets = steady.clone();
        packets.iter_mut().for_each(|packet| packet.at += packet.at * ppm / 1_000_000);
        let drift = 119 * SECOND * ppm / 1_000_000;
        let last_spurt = |output: &[i16]| find(output, &sent[119 * 8_000 + 80..][..4_720]).unwrap();
        let [left, right] = record([&packets, &steady]);
        assert!(
            talk_spurts(&left) == talk_spurts(&sent) && talk_spurts(&right) == talk_spurts(&sent),
            "{ppm} ppm"
        );
        let skew = last_spurt(&left) - last_spurt(&right) - drift;
        assert!(skew.abs() <= 80 * MS, "{ppm} ppm: the channels are {skew} apart");
        let delay = last_spurt(&mixed(&packets)) - 80 - 119 * SECOND - drift;
        assert!((30 * MS..=60 * MS).contains(&delay), "{ppm} ppm: a delay of {delay}");
    }
}

#[test]
fn channels_are_aligned_although_one_starts_late() {
    let steady = stream(4, 160, noise);
    let mut stalled = steady.clone();
    stall(&mut stalled, 0, 700 * MS);
    assert!(record([&stalled, &steady]) == [audio(&steady), audio(&steady)]);
}

#[test]
fn audio_keeps_its_position_after_a_long_stall() {
    let mut packets = stream(10, 160, noise);
    let sent = audio(&packets);
    stall(&mut packets, 2 * SECOND, 4 * SECOND);
    assert!(recorded(&packets)[5 * 8_000..] == sent[5 * 8_000..]);
}

/// Generates each packet's network delay and the number of copies that arrive.
fn network_effects() -> impl Strategy<Value = Vec<(i64, usize)>> {
    let delay = prop_oneof![2 => Just(0), 1 => 0..=SECOND, 1 => Just(SECOND)];
    let copies = prop_oneof![8 => Just(1), 1 => Just(0), 1 => Just(2)];
    prop::collection::vec((delay, copies), 400)
}

fn deliver(packets: &[Packet], network_effects: &[(i64, usize)]) -> Vec<Packet> {
    let deliver = |(packet, (delay, copies)): (&Packet, &(i64, usize))| {
        vec![Packet { at: packet.at + delay, ..packet.clone() }; *copies]
    };
    packets.iter().zip(network_effects).flat_map(deliver).collect()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn a_recording_holds_every_packet_that_arrived_within_a_second_in_its_place(
        mut network_effects in network_effects(),
        length in prop::sample::select(vec![80, 160, 240, 480]),
    ) {
        network_effects[0] = (0, 1);
        let packets = deliver(&stream(8, length, noise), &network_effects);
        let recording = recorded(&packets);
        for packet in &packets {
            let at = packet.meta.timestamp.wrapping_add(9_000) as usize;
            let recorded_samples = recording[at..][..length as usize].iter().copied();
            prop_assert!(packet.samples().eq(recorded_samples), "the packet at {at} differs");
        }
    }

    #[test]
    fn a_recording_holds_every_packet_across_jumps_and_new_sources(
        network_effects in network_effects(),
        jumps in prop::collection::vec(
            (0..400_usize, 0..2_u32, prop_oneof![any::<i32>(), -16_000..16_000]),
            1..4,
        ),
    ) {
        let mut packets = stream(8, 160, noise);
        for (from, source, jump) in jumps {
            for Packet { meta, .. } in &mut packets[from..] {
                meta.ssrc += source;
                meta.timestamp = meta.timestamp.wrapping_add_signed(jump);
            }
        }
        let packets = deliver(&packets, &network_effects);
        let recording = recorded(&packets);
        let recorded: std::collections::HashSet<_> = recording.windows(8).collect();
        for packet in &packets {
            let samples: Vec<_> = packet.samples().collect();
            let is_whole = samples.chunks(8).all(|part| recorded.contains(part));
            prop_assert!(is_whole, "{:?}", packet.meta);
        }
        prop_assert!(recording.len() < 12 * 8_000);
    }

    #[test]
    fn survives_arbitrary_packets(
        packets in prop::collection::vec(
            (
                0..2_u32,
                prop_oneof![any::<u16>(), 0..20_u16],
                prop_oneof![any::<u32>(), (0..40_u32).prop_map(|n| n * 160)],
                prop_oneof![0..1_600_usize, Just(160)],
                0..5 * SECOND,
            ),
            0..200,
        ),
    ) {
        let packet = |(ssrc, sequence, timestamp, length, at)| {
            Packet { meta: PacketMeta::for_test(ssrc, sequence, timestamp), payload: vec![1; length], at }
        };
        let packets: Vec<_> = packets.into_iter().map(packet).collect();
        let samples: usize = packets.iter().map(|packet| packet.payload.len()).sum();
        prop_assert!(recorded(&packets).len() <= samples + 8 * 8_000);
        // The buffer has run dry a second after the last packet.
        let output = mixed(&packets);
        prop_assert!(output[output.len() - 160..].iter().all(|sample| *sample == 0));
    }
}
