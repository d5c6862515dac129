use std::net::UdpSocket;
use std::time::Duration;

use yunling_switch_contract::{
    ConversationHandle, EventKind, LegId, MediaStats, PlayEnd, PlayId, PlayItem, PlayMode,
};

use super::super::plane::{COMMAND_QUEUE_CAPACITY, MediaOpenError};
use super::rig::{BARRIER_MARK, PANIC_MARK, Rig, free_ports, prompt};

#[tokio::test]
async fn close_finishes_the_play_and_nothing_comes_after() {
    let rig = Rig::new(1);
    let (leg, peer) = rig.connected("closed");
    leg.play(PlayId(1), vec![prompt(1, 80_000).0], PlayMode::Once);
    peer.receive();
    let stats = leg.close().await;
    assert!(stats.sent_packets > 0);
    rig.expect_finished(PlayId(1), PlayEnd::LegEnded);
    assert!(rig.has_no_events());
    peer.rtp.set_nonblocking(true).unwrap();
    let mut packets = 0;
    while peer.rtp.recv(&mut [0; 500]).is_ok() {
        packets += 1;
    }
    assert_eq!(packets + 1, stats.sent_packets, "the stats count every sent packet");
}

#[tokio::test]
async fn a_leg_that_was_never_connected_has_empty_stats() {
    let rig = Rig::new(1);
    let leg = rig.open("idle");
    assert_eq!(leg.close().await, MediaStats::default());
    assert!(rig.has_no_events());
}

#[tokio::test]
async fn dropping_a_leg_ends_it_and_frees_its_ports() {
    let rig = Rig::new(1);
    let (leg, _peer) = rig.connected("dropped");
    leg.play(PlayId(1), vec![prompt(1, 80_000).0], PlayMode::Once);
    drop(leg);
    rig.expect_finished(PlayId(1), PlayEnd::LegEnded);
    loop {
        match rig.plane.open(LegId::new("next"), ConversationHandle(1)) {
            Ok(_) => break,
            Err(MediaOpenError::AllTaken(_)) => tokio::task::yield_now().await,
            Err(other) => panic!("{other}"),
        }
    }
}

#[tokio::test]
async fn exhausted_ports_return_after_quarantine() {
    let ports = free_ports(2);
    let rig = Rig::with(ports.clone(), 1, Duration::from_millis(300));
    let (one, two) = (rig.open("one"), rig.open("two"));
    assert_eq!(
        (one.local_addr().port(), two.local_addr().port()),
        (*ports.start(), *ports.start() + 2)
    );
    let error = rig.plane.open(LegId::new("three"), ConversationHandle(1)).err();
    assert!(matches!(error, Some(MediaOpenError::AllTaken(_))), "{error:?}");
    one.close().await;
    let quarantined = rig.plane.open(LegId::new("three"), ConversationHandle(1)).err();
    assert!(
        matches!(quarantined, Some(MediaOpenError::AllTaken(_))),
        "quarantined ports are not reused: {quarantined:?}"
    );
    let three = loop {
        match rig.plane.open(LegId::new("three"), ConversationHandle(1)) {
            Ok(leg) => break leg,
            Err(_) => tokio::task::yield_now().await,
        }
    };
    assert_eq!(three.local_addr().port(), *ports.start());
}

#[test]
fn skips_ports_bound_by_another_program() {
    let ports = free_ports(2);
    let _other = UdpSocket::bind(("127.0.0.1", *ports.start() + 1)).unwrap();
    let rig = Rig::with(ports.clone(), 1, Duration::ZERO);
    assert_eq!(rig.open("one").local_addr().port(), *ports.start() + 2);
}

#[tokio::test]
async fn a_panic_ends_only_one_leg() {
    let rig = Rig::new(2);
    let (healthy, peer) = rig.connected("sound");
    let (broken, _) = rig.connected("broken");
    broken.play(
        PlayId(1),
        vec![prompt(1, 400).0, PlayItem::Mark(PANIC_MARK), prompt(1, 80_000).0],
        PlayMode::Once,
    );
    broken.ended().await;
    rig.expect_finished(PlayId(1), PlayEnd::LegEnded);
    broken.play(PlayId(2), vec![], PlayMode::Once);
    rig.expect_finished(PlayId(2), PlayEnd::LegEnded);
    assert!(broken.close().await.sent_packets > 0);
    let (item, expected) = prompt(5, 1_600);
    healthy.play(PlayId(3), vec![item], PlayMode::Once);
    let heard: Vec<u8> = peer
        .receive_sound(yunling_switch_contract::Codec::Pcma, 1_600)
        .into_iter()
        .flat_map(|packet| packet.payload)
        .collect();
    assert_eq!(heard, expected);
    rig.expect_finished(PlayId(3), PlayEnd::Completed);
}

#[tokio::test]
async fn closing_the_plane_ends_every_leg() {
    let rig = Rig::with(free_ports(4), 2, Duration::ZERO);
    let legs: Vec<_> = (0..4).map(|n| rig.connected(&format!("leg {n}"))).collect();
    for (leg, _) in &legs {
        leg.play(PlayId(1), vec![prompt(1, 80_000).0], PlayMode::Once);
    }
    rig.plane.close();
    for _ in 0..4 {
        assert!(matches!(
            rig.next_event_kind(),
            EventKind::PlayFinished { play: PlayId(1), end: PlayEnd::LegEnded }
        ));
    }
    let error = rig.plane.open(LegId::new("late"), ConversationHandle(1)).err();
    assert!(matches!(error, Some(MediaOpenError::Stopped)), "{error:?}");
    for (leg, _) in legs {
        leg.ended().await;
        leg.close().await;
    }
    rig.plane.close();
    assert!(rig.has_no_events());
}

/// When a stalled shard's queue overflows, the leg ends and every play is reported as finished.
#[tokio::test]
async fn a_full_queue_ends_the_leg() {
    let rig = Rig::new(2);
    let (leg, _peer) = rig.connected("flooded");
    let barrier = rig.barrier.lock().unwrap();
    leg.play(PlayId(1), vec![PlayItem::Mark(BARRIER_MARK), prompt(1, 80_000).0], PlayMode::Once);
    assert!(matches!(rig.next_event_kind(), EventKind::PlayMark { .. }));
    for _ in 0..COMMAND_QUEUE_CAPACITY {
        leg.stop(PlayId(99));
    }
    let error = rig.plane.open(LegId::new("late"), ConversationHandle(1)).err();
    assert!(matches!(error, Some(MediaOpenError::Overloaded)), "{error:?}");
    leg.play(PlayId(2), vec![], PlayMode::Once);
    drop(barrier);
    leg.ended().await;
    rig.expect_finished(PlayId(1), PlayEnd::LegEnded);
    rig.expect_finished(PlayId(2), PlayEnd::LegEnded);
    assert!(leg.close().await.sent_packets > 0);
    assert!(rig.has_no_events());
}
