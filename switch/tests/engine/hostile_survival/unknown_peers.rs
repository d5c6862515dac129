//! Media packets sent to a live call from a source that was not signalled.

use std::io::ErrorKind;

use yunling_switch_contract::{EventKind, LegId};

use super::counters;
use super::phone::{Phone, key_press};
use super::rig::{Rig, UNLIMITED, socket, unique_address};

/// RTP and RTCP from another address are ignored and get no response, both before and after the
/// peer's first packet.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn media_from_an_unknown_peer_is_ignored() {
    let (rig, leg) = (Rig::start(UNLIMITED).await, LegId::new("CAstranger"));
    let phone = Phone::new();
    rig.dial(&leg, phone.port());
    let phone = tokio::task::spawn_blocking(|| phone.answer()).await.unwrap();
    rig.until_answered(&leg).await;
    let unknown_peer = unique_address();
    let (rtp, rtcp) = (socket(unknown_peer, 0), socket(unknown_peer, 0));
    let rtcp_address = (phone.media.ip(), phone.media.port() + 1);
    let receiver_report = [0x80, 201, 0, 1, 0, 0, 0, 9];
    let mut sent = 0;
    for round in 0..2u16 {
        for packet in key_press(9, 100 + round * 10) {
            rtp.send_to(&packet, phone.media).unwrap();
            sent += 1;
        }
        for _ in 0..10 {
            rtcp.send_to(&receiver_report, rtcp_address).unwrap();
            sent += 1;
        }
        // Packets are read in order, so this DTMF key shows that all earlier ones were processed.
        let key = ['1', '2'][usize::from(round)];
        phone.press(u8::try_from(round).unwrap() + 1, round * 1_000);
        rig.until(&leg, "key", |kind| {
            matches!(kind, EventKind::Dtmf { key: found, .. } if *found == key).then_some(())
        })
        .await;
    }
    // RTCP has its own socket, which has been read by the time this play ends.
    rig.play(&leg, 1);
    rig.until(&leg, "end of the play", |kind| {
        matches!(kind, EventKind::PlayFinished { .. }).then_some(())
    })
    .await;
    assert!(!rig.kinds(&leg).iter().any(|kind| kind.contains("'9'")), "{:#?}", rig.kinds(&leg));
    for socket in [&rtp, &rtcp] {
        socket.set_nonblocking(true).unwrap();
        let got = socket.recv(&mut [0; 64]);
        assert_eq!(got.unwrap_err().kind(), ErrorKind::WouldBlock, "an unknown peer got a reply");
    }
    rig.hang_up(&leg);
    let stats = rig.until_ended(&leg).await;
    assert_eq!(stats.foreign_packets, sent);
    phone.stop();
    rig.until_idle().await;
    counters::assert_nothing_panicked();
}
