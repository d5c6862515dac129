use yunling_switch_contract::{Codec, EventKind, LegId};

use super::super::{MediaLeg, MediaParams};
use super::rig::{Peer, Rig, retry_if_paused};

const EVENT_TYPE: u8 = 101;
const FIRST_PACKETS: u64 = 10;

fn with_events(peer: &Peer) -> MediaParams {
    MediaParams { telephone_event: Some(EVENT_TYPE), ..peer.params() }
}

fn wait_frames(peer: &Peer, frames: usize) {
    peer.discard_received();
    (0..frames).for_each(|_| drop(peer.receive()));
}

/// A leg that has its connected socket, and no listener.
fn deferred_leg(rig: &Rig) -> (MediaLeg, Peer) {
    let leg = rig.open("deferred");
    let mut peer = Peer::new(leg.local_addr());
    leg.connect(with_events(&peer));
    (0..FIRST_PACKETS).for_each(|_| peer.send(8, &[1; 160]));
    peer.wait_until_read();
    wait_frames(&peer, 6);
    (leg, peer)
}

fn press(rig: &Rig, peer: &mut Peer) {
    peer.press(EVENT_TYPE, 4);
    assert!(matches!(rig.next_event_kind(), EventKind::Dtmf { key: '4', .. }));
}

#[tokio::test]
async fn keys_are_reported_and_every_packet_is_counted() {
    let rig = Rig::new(1);
    let (leg, mut peer) = deferred_leg(&rig);
    Peer::new(leg.local_addr()).press(EVENT_TYPE, 9);
    press(&rig, &mut peer);
    peer.wait_until_read();
    peer.send(8, &[1; 160]);
    let stats = leg.close().await;
    assert_eq!((stats.received_packets, stats.foreign_packets), (FIRST_PACKETS + 6, 5));
}

#[test]
fn the_peer_can_move_away_and_back() {
    let rig = Rig::new(1);
    let (leg, first) = deferred_leg(&rig);
    for mut peer in [Peer::new(leg.local_addr()), first] {
        leg.connect(with_events(&peer));
        wait_frames(&peer, 2);
        press(&rig, &mut peer);
    }
}

#[test]
fn a_new_listener_hears_nothing_from_before_it_joined() {
    retry_if_paused(|| {
        let rig = Rig::new(2);
        let (listener, listener_peer) = rig.connected("listener");
        let (_leg, mut peer) = deferred_leg(&rig);
        // The key marks a read, so the next packet has the longest wait.
        press(&rig, &mut peer);
        peer.send(8, &[2; 160]);
        wait_frames(&peer, 2);
        listener.set_audio_sources(vec![LegId::new("deferred")]);
        peer.send(8, &[3; 160]);
        assert_eq!(listener_peer.receive_sound(Codec::Pcma, 160)[0].payload, [3; 160]);
    });
}
