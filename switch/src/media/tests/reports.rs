use std::net::SocketAddr;

use yunling_switch_contract::EventKind;

use super::super::MediaParams;
use super::rig::{Peer, Rig, recv};
use crate::media::rtp::reception::ReportBlock;
use crate::media::rtp::rtcp;
use crate::media::rtp::rtcp::{PeerReport, Report, SenderInfo, SinceSenderReport};

const EVENT_TYPE: u8 = 101;
const SILENCE: [u8; 160] = [0xD5; 160];

/// Receives the peer's next RTCP packet.
fn receive_report(peer: &Peer) -> Vec<u8> {
    let mut buffer = [0; 500];
    let length = recv(&peer.rtcp, &mut buffer).expect("an RTCP report arrives");
    buffer[..length].to_vec()
}

fn u32_at(bytes: &[u8], at: usize) -> u32 {
    u32::from_be_bytes(bytes[at..at + 4].try_into().unwrap())
}

#[tokio::test]
async fn reports_go_both_ways() {
    let rig = Rig::new(1);
    let leg = rig.open("reports");
    let mut peer = Peer::new(leg.local_addr());
    leg.connect(MediaParams { telephone_event: Some(EVENT_TYPE), ..peer.params() });
    let first = peer.receive();
    for _ in 0..4 {
        peer.send(8, &SILENCE);
        peer.skip_packet();
    }
    peer.send(8, &SILENCE);

    // The peer replies with a sender report that has one of our first 4 packets missing.
    let our_report = receive_report(&peer);
    assert_eq!((our_report[0], our_report[1]), (0x81, 200), "a sender report with one block");
    assert_eq!(u32_at(&our_report, 4), first.header.ssrc);
    assert_eq!(u32_at(&our_report, 28), peer.ssrc, "the block is about the peer");
    assert_eq!(u32_at(&our_report, 32) & 0xFF_FFFF, 4, "four packets lost");
    let peer_report = Report {
        ssrc: peer.ssrc,
        sender: Some(SenderInfo {
            ntp: 0x1234_5678_9ABC_DEF0,
            timestamp: 0,
            packets: 5,
            bytes: 800,
        }),
        block: Some((
            ReportBlock {
                ssrc: first.header.ssrc,
                fraction_lost: 64,
                cumulative_lost: 1,
                extended_highest: u32::from(first.header.sequence) + 3,
                jitter: 0,
            },
            SinceSenderReport { last_report: u32_at(&our_report, 10), delay: 0 },
        )),
        cname: b"peer@example.com",
        bye: false,
    };
    let mut buffer = [0; rtcp::MAX_LEN];
    let length = rtcp::build(&peer_report, &mut buffer);
    let to = SocketAddr::new(leg.local_addr().ip(), leg.local_addr().port() + 1);
    peer.rtcp.send_to(&buffer[..length], to).unwrap();

    // A key sent after the report is read in the same pass or a later one.
    peer.press(EVENT_TYPE, 1);
    assert!(matches!(rig.next_event_kind(), EventKind::Dtmf { .. }));
    peer.receive();
    let next = receive_report(&peer);
    assert_eq!(u32_at(&next, 44), 0x5678_9ABC, "our block echoes their report");

    let stats = leg.close().await;
    assert_eq!(stats.received_packets, 5 + 5);
    assert_eq!(stats.lost_packets, 4);
    assert_eq!(stats.reported_loss, Some(0.25));
    assert!(stats.round_trip_ms.is_some_and(|ms| ms < 10_000.0), "{stats:?}");
    assert!(stats.sent_packets > 100, "{stats:?}");
    let bye = receive_report(&peer);
    assert_eq!(bye[bye.len() - 8..bye.len() - 4], [0x81, 203, 0, 1], "RTCP BYE is sent on close");
    assert_eq!(rtcp::parse(&bye, 1).and_then(|parsed: PeerReport| parsed.our_stream), None);
}
