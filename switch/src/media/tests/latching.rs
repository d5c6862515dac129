use std::net::UdpSocket;

use yunling_switch_contract::{EventKind, MediaStats, PlayEnd, PlayId, PlayItem, PlayMode};

use super::super::{MediaLeg, MediaParams};
use super::rig::{BARRIER_MARK, Peer, Rig};

const EVENT_TYPE: u8 = 101;
const SILENCE: [u8; 160] = [0xD5; 160];

/// Binds a socket on an address that signalling does not allow.
fn unknown_source() -> UdpSocket {
    UdpSocket::bind("127.0.0.2:0").unwrap()
}

fn with_events(peer: &Peer) -> MediaParams {
    MediaParams { telephone_event: Some(EVENT_TYPE), ..peer.params() }
}

/// Waits until the leg has read every packet. Loopback preserves order, so a final DTMF key proves
/// it.
fn read_all(rig: &Rig, peer: &mut Peer) {
    peer.press(EVENT_TYPE, 0);
    assert!(matches!(rig.next_event_kind(), EventKind::Dtmf { key: '0', .. }));
}

async fn final_stats(leg: MediaLeg) -> MediaStats {
    leg.close().await
}

#[tokio::test]
async fn latches_to_an_allowed_source_not_named_in_sdp() {
    let rig = Rig::new(1);
    let leg = rig.open("nat");
    let declared = Peer::new(leg.local_addr());
    let mut actual = Peer::new(leg.local_addr());
    leg.connect(with_events(&declared));
    declared.receive();
    read_all(&rig, &mut actual);
    for _ in 0..5 {
        actual.receive();
    }
    assert_eq!(final_stats(leg).await.foreign_packets, 0);
}

#[tokio::test]
async fn ignores_unknown_sources() {
    let rig = Rig::new(1);
    let leg = rig.open("strangers");
    let mut peer = Peer::new(leg.local_addr());
    leg.connect(with_events(&peer));
    peer.receive();
    let unknown = unknown_source();
    for _ in 0..3 {
        peer.send_from(Some(&unknown), 8, &SILENCE);
    }
    read_all(&rig, &mut peer);
    // Once latched, another port of an allowed address is rejected too.
    let mut other_port = Peer::new(leg.local_addr());
    other_port.press(EVENT_TYPE, 9);
    read_all(&rig, &mut peer);
    assert!(rig.has_no_events(), "a key from an unlatched source is ignored");
    unknown.set_nonblocking(true).unwrap();
    assert!(unknown.recv(&mut [0; 10]).is_err());
    assert_eq!(final_stats(leg).await.foreign_packets, 3 + 5);
}

#[tokio::test]
async fn invalid_packets_do_not_latch() {
    let rig = Rig::new(1);
    let leg = rig.open("unsound");
    let mut peer = Peer::new(leg.local_addr());
    leg.connect(with_events(&peer));
    peer.receive();
    let noise = UdpSocket::bind("127.0.0.1:0").unwrap();
    noise.send_to(b"hello", leg.local_addr()).unwrap();
    noise.send_to(&[0xFF; 200], leg.local_addr()).unwrap();
    let mut unknown_type = Peer::new(leg.local_addr());
    unknown_type.send(77, &SILENCE);
    read_all(&rig, &mut peer);
    assert_eq!(final_stats(leg).await.received_packets, 5);
}

/// Ringback comes from another port of the same gateway, and its last packets arrive after the
/// answer.
#[tokio::test]
async fn the_sdp_address_takes_over_from_early_media() {
    let rig = Rig::new(1);
    let leg = rig.open("ringback");
    let mut ringback = Peer::new(leg.local_addr());
    let mut peer = Peer::new(leg.local_addr());
    leg.connect(with_events(&peer));
    peer.receive();
    read_all(&rig, &mut ringback);
    read_all(&rig, &mut peer);
    ringback.press(EVENT_TYPE, 9);
    read_all(&rig, &mut peer);
    assert!(rig.has_no_events(), "the ringback server's packets are now ignored");
    // The leg sends to the peer.
    peer.rtp.set_nonblocking(true).unwrap();
    while peer.try_receive().is_some() {}
    peer.rtp.set_nonblocking(false).unwrap();
    peer.receive();
    assert_eq!(final_stats(leg).await.foreign_packets, 5);
}

/// Packets from before the answer can still be in the socket when the leg is connected, because the
/// shard reads in time slots.
#[tokio::test]
async fn discards_early_media_queued_in_the_socket() {
    let rig = Rig::new(2);
    let (other, _other_peer) = rig.connected("holds the shard");
    let leg = rig.open("answered");
    let mut ringback = Peer::new(leg.local_addr());
    let mut peer = Peer::new(leg.local_addr());
    let barrier = std::sync::Arc::clone(&rig.barrier);
    let barrier_guard = barrier.lock().unwrap();
    other.play(PlayId(1), vec![PlayItem::Mark(BARRIER_MARK)], PlayMode::Once);
    assert!(matches!(rig.next_event_kind(), EventKind::PlayMark { .. }), "the shard is paused");
    for _ in 0..30 {
        ringback.send(8, &SILENCE);
    }
    leg.connect(with_events(&peer));
    drop(barrier_guard);
    rig.expect_finished(PlayId(1), PlayEnd::Completed);
    peer.receive();
    read_all(&rig, &mut peer);
    let stats = final_stats(leg).await;
    assert_eq!((stats.received_packets, stats.foreign_packets), (5, 0));
}

#[tokio::test]
async fn only_a_connect_resets_the_latch() {
    let rig = Rig::new(1);
    let leg = rig.open("moved");
    let mut old = Peer::new(leg.local_addr());
    let mut new = Peer::new(leg.local_addr());
    leg.connect(with_events(&old));
    old.receive();
    read_all(&rig, &mut old);
    leg.connect(with_events(&new));
    new.receive();
    read_all(&rig, &mut new);
    // More packets than the limit on stale packets.
    for _ in 0..20 {
        old.press(EVENT_TYPE, 5);
    }
    read_all(&rig, &mut new);
    assert!(rig.has_no_events());
    let foreign = final_stats(leg).await.foreign_packets;
    assert!((50..100).contains(&foreign), "{foreign}");
}
