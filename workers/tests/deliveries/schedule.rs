use std::collections::HashSet;

use yunling_app::auth::Operator;
use yunling_app::callbacks;
use yunling_domain::AccountId;
use yunling_store::deliveries::{DeliveryState, Resend};
use yunling_testkit::customer::{CustomerServer, OK, SERVER_ERROR};

use crate::world::{ACCOUNT, World, until};

#[tokio::test]
async fn a_callback_fails_for_three_days_and_can_then_be_resent() {
    let (world, receiver) = (World::open().await, CustomerServer::start_with(SERVER_ERROR).await);
    let deliveries = world.start();
    world.enqueue(vec![world.event("1", &receiver.cdr_url())]).await;
    let started_at = world.app.clock().now();
    for count in 1..=9 {
        let (delivery, attempts) = world.wait_for_attempts("1", count).await;
        assert_eq!(delivery.state, DeliveryState::Pending, "after attempt {count}");
        assert_eq!(attempts.last().unwrap().status, Some(500));
        world.clock.set(delivery.next_at);
    }
    let (delivery, attempts) = world.wait_for_attempts("1", 10).await;
    assert_eq!(delivery.state, DeliveryState::Failed, "stored as failed after the last attempt");
    let hours: Vec<i64> =
        attempts.iter().map(|attempt| attempt.at.ms_since(started_at) / 3_600_000).collect();
    // 0 s, 5 s, 5 m, 35 m, 2.6 h, 7.6 h, 17.6 h, 27.6 h, 51.6 h, 75.6 h, each wait up to a tenth longer.
    assert_eq!(hours[..5], [0, 0, 0, 0, 2]);
    assert!((7..=8).contains(&hours[5]) && (17..=19).contains(&hours[6]), "{hours:?}");
    assert!((27..=30).contains(&hours[7]), "{hours:?}");
    assert!((51..=56).contains(&hours[8]) && (75..=83).contains(&hours[9]), "{hours:?}");

    receiver.respond_with(OK);
    let principal = Operator::authenticated("test").in_account(AccountId::new(ACCOUNT));
    let one = Resend::One("msg_1".to_owned());
    let resent = callbacks::resend(&world.app, &principal, one, None).await.unwrap();
    assert_eq!(resent.outcome, 1);
    world.wait_delivered(&["1".to_owned()]).await;
    let (_, attempts) = world.delivery("1").await;
    assert_eq!(attempts.len(), 11, "every attempt is stored");

    let received = receiver.callbacks();
    assert_eq!(received.len(), 11);
    let ids: HashSet<&str> = received.iter().map(|post| post.id()).collect();
    let bodies: HashSet<&[u8]> = received.iter().map(|post| &post.body[..]).collect();
    let timestamps: HashSet<&str> =
        received.iter().map(|post| post.headers["webhook-timestamp"].as_str()).collect();
    assert_eq!((ids.len(), bodies.len()), (1, 1), "one id and the same bytes every time");
    assert!(timestamps.len() >= 10, "each attempt is signed again: {timestamps:?}");
    deliveries.stop().await;
}

#[tokio::test]
async fn a_receiver_that_is_down_for_a_while_loses_nothing() {
    const EVENTS: usize = 40;
    let (world, receiver) = (World::open().await, CustomerServer::start_with(SERVER_ERROR).await);
    let deliveries = world.start();
    let ids: Vec<String> = (0..EVENTS).map(|n| n.to_string()).collect();
    world.enqueue(ids.iter().map(|id| world.event(id, &receiver.cdr_url())).collect()).await;
    until("each delivery is attempted once", async || receiver.count() >= EVENTS).await;
    for id in &ids {
        world.wait_for_attempts(id, 1).await;
    }
    receiver.respond_with(OK);
    world.clock.set(world.app.clock().now().plus_ms(6_000));
    world.wait_delivered(&ids).await;
    let received = receiver.callbacks();
    assert_eq!(received.len(), 2 * EVENTS);
    let distinct: HashSet<&str> = received.iter().map(|post| post.id()).collect();
    assert_eq!(distinct.len(), EVENTS);
    deliveries.stop().await;
}
