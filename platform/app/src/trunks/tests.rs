#![expect(clippy::unwrap_used, reason = "tests")]

use super::*;
use crate::testing::fakes::World;

#[tokio::test]
async fn trunk_health_reaches_the_outbound_policy_and_survives_unrelated_changes() {
    let world = World::open().await;
    let (trunks, now) = (world.app.trunks(), world.app.clock().now());
    assert!(trunks.known_down().is_empty() && trunks.unavailable().is_empty());
    for _ in 0..4 {
        assert_eq!(
            trunks.record_observation("carrier-a", TrunkObservation::CallNoResponse, now),
            None
        );
    }
    let state_change =
        trunks.record_observation("carrier-a", TrunkObservation::CallNoResponse, now).unwrap();
    assert_eq!((&*state_change.trunk, state_change.status.state), ("carrier-a", TrunkState::Down));
    trunks.record_dialled("carrier-a", now);
    trunks.record_failed("carrier-a", "no_reply");
    assert_eq!(
        trunks.record_observation("no such trunk", TrunkObservation::CallNoResponse, now),
        None
    );
    assert!(trunks.snapshot("no such trunk", now).is_none());

    // Another account's change rebuilds the configuration snapshot.
    world.app.reload().await.unwrap();
    assert_eq!(Vec::from_iter(trunks.known_down().iter().map(String::as_str)), ["carrier-a"]);
    let snapshot = trunks.snapshot("carrier-a", now).unwrap();
    assert_eq!((snapshot.cps, snapshot.counts.failed["no_reply"]), (1, 1));

    // A new address resets the trunk's health.
    let moved = crate::testing::fakes::TENANT.replace("127.0.0.1:5070", "127.0.0.1:5072");
    world.apply(&moved).await.unwrap();
    assert!(trunks.known_down().is_empty());
    assert_eq!(
        trunks.snapshot("carrier-a", now).unwrap().counts.dialled,
        1,
        "counters survive an address change"
    );

    let registers = moved.replace("username: u", "register: true, username: u");
    world.apply(&registers).await.unwrap();
    assert!(
        trunks.known_down().is_empty(),
        "a trunk that has yet to register is not known to be down"
    );
    assert_eq!(Vec::from_iter(trunks.unavailable().iter().map(String::as_str)), ["carrier-b"]);
    trunks
        .record_observation("carrier-b", TrunkObservation::Registered { expires_s: 60 }, now)
        .unwrap();
    assert!(trunks.unavailable().is_empty());
    let later = now.plus_ms(60_000);
    let state_change = trunks.tick(later);
    assert_eq!((state_change.len(), &*state_change[0].trunk), (1, "carrier-b"));
    assert!(trunks.known_down().contains("carrier-b") && trunks.tick(later).is_empty());
}
