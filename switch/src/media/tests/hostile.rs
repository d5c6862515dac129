//! Fuzzes the RTP and RTCP ports with arbitrary packets in any order.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Instant;

use yunling_fuzz::{Limits, Target};
use yunling_switch_contract::{Codec, ConversationHandle, Event, EventSink, LegId, TrunkEvent};

use super::super::events::LegEvents;
use super::super::{MediaParams, Phase};
use crate::media::mixer::packet_batch::PacketBatch;
use crate::media::rtp::header::Header;
use crate::media::rtp::receiver::RtpReceiver;
use crate::media::rtp::rtcp_session::RtcpSession;
use crate::media::rtp::sender::Sender;
use crate::media::rtp::{header, rtcp};
use crate::media::shard::meter::Meter;
use crate::media::transport::socket::Datagram;

/// Each packet of a fuzz input has a prefix: one byte for the port, then two for the length.
const RTP_PORT: u8 = 0;
const RTCP_PORT: u8 = 1;
const OUR_SSRC: u32 = 0x0102_0304;

#[derive(Default)]
pub(super) struct EventCounter(AtomicUsize);

impl EventSink for EventCounter {
    fn deliver(&self, _event: Event) {
        self.0.fetch_add(1, Ordering::Relaxed);
    }

    fn trunk(&self, _event: TrunkEvent) {}
}

/// The media parameters of the hostile peer.
pub(in crate::media) fn hostile_params() -> MediaParams {
    MediaParams {
        phase: Phase::Answered,
        remote: "192.0.2.1:4000".parse().unwrap(),
        remote_rtcp: "192.0.2.1:4001".parse().unwrap(),
        codec: Codec::Pcma,
        telephone_event: Some(101),
        alt_telephone_event: None,
        ptime_ms: 20,
        send: true,
        receive: true,
        allowed_sources: vec!["192.0.2.1".parse().unwrap()],
        dynamic_type: None,
        latching: Default::default(),
        srtp: None,
    }
}

fn encode_input(packets: &[(u8, Vec<u8>)]) -> Vec<u8> {
    let mut input = Vec::new();
    for (port, packet) in packets {
        input.push(*port);
        input.extend_from_slice(&u16::try_from(packet.len()).unwrap().to_be_bytes());
        input.extend_from_slice(packet);
    }
    input
}

fn packet(sequence: u16, payload_type: u8, payload: &[u8]) -> (u8, Vec<u8>) {
    let (timestamp, marker) = (u32::from(sequence) * 160, sequence == 0);
    let header = Header { marker, payload_type, sequence, timestamp, ssrc: 9 };
    (RTP_PORT, [&header.to_bytes()[..], payload].concat())
}

/// Splits a fuzz input into packets, each with a flag for the RTCP port.
pub(super) fn packets(mut input: &[u8]) -> impl Iterator<Item = (bool, &[u8])> {
    std::iter::from_fn(move || {
        let (&[port, high, low], after) = input.split_first_chunk::<3>()?;
        let length = usize::from(u16::from_be_bytes([high, low])).min(after.len());
        let (packet, rest) = after.split_at(length);
        input = rest;
        Some((port & 1 == RTCP_PORT, packet))
    })
}

pub(super) fn seeds() -> Vec<Vec<u8>> {
    let key = |end: u8, duration: u8| [5, end | 10, 0, duration];
    let sender_report = vec![
        0x81, 200, 0, 12, 0, 0, 0, 9, 1, 2, 3, 4, 5, 6, 7, 8, 0, 0, 0, 5, 0, 0, 0, 6, 0, 0, 0, 7,
        1, 2, 3, 4, 12, 0xFF, 0xFF, 0xFD, 0, 1, 0, 2, 0, 0, 0, 7, 0, 0, 0, 8, 0, 0, 0, 9, 0x81,
        202, 0, 2, 0, 0, 0, 9, 1, 1, b'x', 0,
    ];
    let goodbye = vec![0x80, 201, 0, 1, 0, 0, 0, 9, 0x81, 203, 0, 1, 0, 0, 0, 9];
    let extended = [&[0xBE, 0xDE, 0, 1, 9, 9, 9, 9][..], &[0xD5; 160]].concat();
    vec![
        encode_input(&(0..12).map(|n| packet(n, 8, &[0xD5; 160])).collect::<Vec<_>>()),
        encode_input(&[
            packet(1, 8, &[7; 160]),
            packet(2, 101, &key(0, 80)),
            packet(3, 101, &key(0x80, 160)),
            packet(4, 101, &[5, 10, 0xFF, 0xFF]),
        ]),
        encode_input(&[
            packet(65_535, 0, &[7; 80]),
            packet(0, 13, &[40]),
            packet(1, 77, &extended),
        ]),
        encode_input(&[packet(1, 8, &[1; 20]), (RTCP_PORT, sender_report), (RTCP_PORT, goodbye)]),
    ]
}

#[test]
fn survives_arbitrary_packets_in_bounded_memory() {
    let target = Target {
        name: "media_packets",
        cargo_args: "test -p yunling-switch --lib media::tests::hostile",
        seeds: seeds(),
        dictionary: &[],
        max_len: 16_384,
        limits: Limits { cpu_ms: 500, fixed_bytes: 64 << 10, bytes_per_byte: 0 },
    };
    let params = hostile_params();
    target.run(|input| {
        let now = Instant::now();
        let sink = Arc::new(EventCounter::default());
        let keys = Arc::clone(&sink);
        let events = LegEvents { owner: ConversationHandle(1), leg: LegId::new("fuzz"), sink };
        let (mut receiver, mut meter) = (RtpReceiver::new(&params), Meter::new(0, now));
        let mut rtcp_session = RtcpSession::new(&params, 1, now);
        let sender = Sender::new(OUR_SSRC, 1, 1);
        receiver.set_tone_detection(input.first().is_some_and(|first| first & 0x80 != 0));
        let mut batch = PacketBatch::default();
        let (mut arrived, mut packet_count) = (0u32, 0usize);
        for (is_rtcp, bytes) in packets(input) {
            arrived = arrived.wrapping_add(160);
            packet_count += 1;
            if is_rtcp {
                let from = params.remote_rtcp;
                rtcp_session.on_datagram(Datagram { bytes, from, arrived }, &sender, &mut meter);
                if let Some(report) = rtcp::parse(bytes, OUR_SSRC) {
                    let lost = report.our_stream.map_or(0, |block| block.cumulative_lost);
                    assert!(
                        (-(1 << 23)..1 << 23).contains(&lost),
                        "loss exceeds signed 24 bits: {lost}"
                    );
                }
            } else {
                let from = params.remote;
                let datagram = Datagram { bytes, from, arrived };
                batch.reset(true);
                receiver.on_datagram(datagram, &params, &events, &mut batch, &mut meter);
                if let Some(packet) = header::parse(bytes) {
                    assert!(packet.payload.len() + header::HEADER_LEN <= bytes.len());
                }
            }
        }
        let reception = receiver.reception();
        let (received, lost) = (reception.received(), reception.lost());
        assert!(received <= packet_count as u64);
        let report = reception.report();
        assert_eq!(report.is_some(), received > 0);
        if let Some(report) = report {
            assert!((-(1 << 23)..1 << 23).contains(&report.cumulative_lost));
        }
        // Each packet ends at most one key press.
        let keys = keys.0.load(Ordering::Relaxed);
        assert!(keys <= packet_count, "{keys} keys from only {packet_count} packets");
        (received.min(15), lost.min(3), keys.min(3), report.is_some())
    });
}
