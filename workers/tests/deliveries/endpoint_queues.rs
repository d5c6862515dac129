use yunling_domain::ConversationId;
use yunling_store::deliveries::DeliveryState;
use yunling_testkit::customer::{CustomerServer, OK, ResponseMode, SERVER_ERROR};

use crate::world::{World, until};

#[tokio::test]
async fn a_dead_receiver_with_many_urls_delays_no_other() {
    let world = World::open().await;
    let (dead, healthy) = (
        CustomerServer::start_with(ResponseMode::Hang).await,
        CustomerServer::start_with(OK).await,
    );
    let mut settings = World::settings();
    settings.callbacks.timeout_ms = 60_000;
    settings.callbacks.max_in_flight = 12;
    settings.callbacks.max_in_flight_per_endpoint = 3;
    let deliveries = world.start_with(&settings);
    let dead_ids: Vec<String> = (0..400).map(|n| format!("dead{n}")).collect();
    let address = |id: &String| format!("{}&order={id}", dead.cdr_url());
    world.enqueue(dead_ids.iter().map(|id| world.event(id, &address(id))).collect()).await;
    until("the dead endpoint is at its concurrency limit", async || dead.count() == 3).await;
    let healthy_ids: Vec<String> = (0..60).map(|n| format!("ok{n}")).collect();
    world.enqueue(healthy_ids.iter().map(|id| world.event(id, &healthy.cdr_url())).collect()).await;
    world.wait_delivered(&healthy_ids).await;
    assert_eq!(healthy.count(), 60);
    assert_eq!(dead.count(), 3, "the endpoint's in-flight limit applies");
    deliveries.stop().await;
}

#[tokio::test]
async fn first_attempts_of_a_conversation_arrive_in_order() {
    const EVENTS: u32 = 40;
    let (world, receiver) = (World::open().await, CustomerServer::start_with(SERVER_ERROR).await);
    let deliveries = world.start();
    let events = |conversation: &str, from: u32, to: u32| {
        (from..to)
            .map(|seq| {
                let mut event = world.event(&format!("{conversation}-{seq}"), &receiver.cdr_url());
                event.conversation_id = Some(ConversationId::new(conversation));
                event.seq = seq;
                event
            })
            .collect::<Vec<_>>()
    };
    // The first events fail and wait for their retries, while the later ones proceed.
    world.enqueue([events("x", 0, 20), events("y", 0, 20)].concat()).await;
    until("some deliveries are attempted", async || receiver.count() >= 10).await;
    receiver.respond_with(OK);
    world.enqueue([events("x", 20, EVENTS), events("y", 20, EVENTS)].concat()).await;
    until("each delivery is attempted once", async || receiver.count() >= 2 * EVENTS as usize)
        .await;
    for conversation in ["x", "y"] {
        let order: Vec<u32> = receiver
            .callbacks()
            .iter()
            .filter_map(|post| {
                post.id().strip_prefix(&format!("msg_{conversation}-"))?.parse().ok()
            })
            .collect();
        assert_eq!(order, (0..EVENTS).collect::<Vec<_>>(), "{conversation}");
    }
    world.wait_for_attempts("x-0", 1).await;
    assert_eq!(world.delivery("x-0").await.0.state, DeliveryState::Pending);
    world.clock.set(world.app.clock().now().plus_ms(6_000));
    world.wait_delivered(&(0..EVENTS).map(|seq| format!("x-{seq}")).collect::<Vec<_>>()).await;
    deliveries.stop().await;
}

#[tokio::test]
async fn a_429_pauses_the_whole_receiver_and_no_other() {
    let world = World::open().await;
    let busy =
        CustomerServer::start_with(ResponseMode::Reply(429, "retry-after: 120\r\n", "")).await;
    let healthy = CustomerServer::start_with(OK).await;
    let settings = World::settings();
    let deliveries = world.start_with(&settings);
    let ids: Vec<String> = (0..100).map(|n| n.to_string()).collect();
    world.enqueue(ids.iter().map(|id| world.event(id, &busy.cdr_url())).collect()).await;
    until("a refusal is stored", async || world.count("delivery_attempt", "1 = 1").await > 0).await;
    // Each of these triggers a poll of the outbox, which would also send to the busy receiver if it
    // were not paused.
    for n in 0..10 {
        let id = format!("other{n}");
        world.enqueue(vec![world.event(&id, &healthy.cdr_url())]).await;
        world.wait_delivered(&[id]).await;
    }
    let endpoint_limit = settings.callbacks.max_in_flight_per_endpoint as usize;
    assert!(busy.count() <= endpoint_limit, "{} were sent during the pause", busy.count());

    until("no attempt is in flight", async || {
        world.count("delivery_attempt", "status = 429").await == busy.count() as i64
    })
    .await;
    busy.respond_with(OK);
    world.clock.set(world.app.clock().now().plus_ms(133_000));
    world.wait_delivered(&ids).await;
    deliveries.stop().await;
}

#[tokio::test]
async fn a_fast_receiver_that_asks_for_a_pause_is_not_sent_its_backlog() {
    let (world, receiver) = (World::open().await, CustomerServer::start_with(OK).await);
    let settings = World::settings();
    let deliveries = world.start_with(&settings);
    world.enqueue(vec![world.event("first", &receiver.cdr_url())]).await;
    world.wait_delivered(&["first".to_owned()]).await;

    receiver.respond_with(ResponseMode::Reply(429, "retry-after: 120\r\n", ""));
    let ids: Vec<String> = (0..100).map(|n| n.to_string()).collect();
    world.enqueue(ids.iter().map(|id| world.event(id, &receiver.cdr_url())).collect()).await;
    until("each was either refused or is due as before", async || {
        let refused = world.count("delivery", "state = 0 AND tries = 1").await;
        refused > 0 && world.count("delivery", "tries = 0 AND next_at <> created_at").await == 0
    })
    .await;
    let endpoint_limit = settings.callbacks.max_in_flight_per_endpoint as usize;
    assert!(receiver.count() <= 1 + endpoint_limit, "too many requests: {}", receiver.count());

    receiver.respond_with(OK);
    world.clock.set(world.app.clock().now().plus_ms(133_000));
    world.wait_delivered(&ids).await;
    assert!(
        receiver.count() <= 1 + endpoint_limit + ids.len(),
        "too many requests: {}",
        receiver.count()
    );
    deliveries.stop().await;
}
