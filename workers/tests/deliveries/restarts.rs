use std::collections::HashSet;

use yunling_app::callbacks::ClaimedCallbacks;
use yunling_store::deliveries::DeliveryState;
use yunling_testkit::customer::{CustomerServer, OK, ResponseMode};

use crate::world::{World, until};

#[tokio::test]
async fn a_delivery_in_flight_at_a_crash_is_sent_again() {
    let (world, receiver) =
        (World::open().await, CustomerServer::start_with(ResponseMode::Hang).await);
    let mut settings = World::settings();
    settings.callbacks.timeout_ms = 60_000;
    let deliveries = world.start_with(&settings);
    world.enqueue(vec![world.event("1", &receiver.cdr_url())]).await;
    until("the attempt is in flight", async || receiver.count() == 1).await;
    // `stop_timeout_ms` is 0, so the attempt is dropped at once and the row stays claimed, as after
    // a kill.
    deliveries.stop().await;
    let (delivery, attempts) = world.delivery("1").await;
    assert_eq!((delivery.state, attempts.len()), (DeliveryState::Pending, 0));
    assert!(delivery.next_at > world.app.clock().now(), "claimed");

    receiver.respond_with(OK);
    let deliveries = world.start();
    world.clock.set(delivery.next_at);
    world.wait_delivered(&["1".to_owned()]).await;
    let received = receiver.callbacks();
    assert_eq!(received.len(), 2);
    assert_eq!(received[0].id(), received[1].id());
    assert_eq!(received[0].body, received[1].body);
    deliveries.stop().await;
}

#[tokio::test]
async fn events_queued_before_start_are_delivered() {
    let (world, receiver) = (World::open().await, CustomerServer::start_with(OK).await);
    let ids: Vec<String> = (0..5).map(|n| n.to_string()).collect();
    world.enqueue(ids.iter().map(|id| world.event(id, &receiver.cdr_url())).collect()).await;
    let deliveries = world.start();
    world.wait_delivered(&ids).await;
    assert_eq!(receiver.count(), 5);
    deliveries.stop().await;
}

#[tokio::test]
async fn two_deliverers_never_send_a_callback_twice() {
    let (world, receiver) = (World::open().await, CustomerServer::start_with(OK).await);
    let (one, other) = (world.start(), world.start());
    let ids: Vec<String> = (0..120).map(|n| n.to_string()).collect();
    for chunk in ids.chunks(10) {
        world.enqueue(chunk.iter().map(|id| world.event(id, &receiver.cdr_url())).collect()).await;
    }
    world.wait_delivered(&ids).await;
    let received = receiver.callbacks();
    let distinct: HashSet<&str> = received.iter().map(|post| post.id()).collect();
    assert_eq!((received.len(), distinct.len()), (120, 120));
    one.stop().await;
    other.stop().await;
}

#[tokio::test]
async fn attempts_in_flight_may_finish_at_shutdown() {
    let (world, receiver) =
        (World::open().await, CustomerServer::start_with(ResponseMode::EndlessBody).await);
    let settings =
        yunling_workers::DeliverySettings { stop_timeout_ms: 30_000, ..World::settings() };
    let deliveries = world.start_with(&settings);
    world.enqueue(vec![world.event("1", &receiver.cdr_url())]).await;
    until("the attempt is in flight", async || receiver.count() == 1).await;
    deliveries.stop().await;
    assert_eq!(world.delivery("1").await.0.state, DeliveryState::Delivered);
}

/// The fake clock stands still, so these claims never expire.
#[tokio::test]
async fn handed_off_callbacks_are_sent_once_whether_adopted_or_released() {
    let (world, receiver) = (World::open().await, CustomerServer::start_with(OK).await);
    world.enqueue(["1", "2"].map(|id| world.event(id, &receiver.cdr_url())).into()).await;
    let unclaimed = [world.delivery("1").await.0, world.delivery("2").await.0];
    world.execute("UPDATE delivery SET version = 1, next_at = next_at + 25000000").await;
    let deliveries = world.start();
    // The receiver is not yet known to be fast, so the first is released and claimed again.
    for ((id, final_version), delivery) in [("1", 4), ("2", 2)].into_iter().zip(unclaimed) {
        let was_slow = world.count("delivery_attempt", "latency_ms > 250").await > 0;
        let claimed_at = tokio::time::Instant::now();
        world.app.handoff().send(ClaimedCallbacks { claimed_at, deliveries: vec![delivery] });
        let (stored, _) = world.wait_for_attempts(id, 1).await;
        assert_eq!(stored.state, DeliveryState::Delivered);
        assert!(was_slow || stored.version == final_version, "{stored:?}");
    }
    assert_eq!(receiver.count(), 2);
    deliveries.stop().await;
}
