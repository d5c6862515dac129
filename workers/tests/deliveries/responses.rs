use std::time::Duration;

use yunling_app::secrets::WebhookSecret;
use yunling_store::deliveries::DeliveryState;
use yunling_testkit::customer::{CustomerServer, OK, ResponseMode, SERVER_ERROR, unreachable_url};
use yunling_workers::signature;

use crate::world::{SECRET, World, until};

#[tokio::test]
async fn a_row_becomes_a_signed_post_and_a_recorded_attempt() {
    let (world, receiver) = (World::open().await, CustomerServer::start_with(OK).await);
    let deliveries = world.start();
    let event = world.event("1", &receiver.cdr_url());
    let body = event.body.clone();
    world.enqueue(vec![event]).await;

    let (delivery, attempts) = world.wait_for_attempts("1", 1).await;
    assert_eq!(delivery.state, DeliveryState::Delivered);
    assert!(delivery.delivered_at.is_some());
    assert_eq!(attempts[0].status, Some(200));
    assert_eq!(attempts[0].error, None);
    assert_eq!(attempts[0].response_head.as_deref(), Some("thanks"));

    let received = receiver.callbacks();
    assert_eq!(received.len(), 1);
    let post = &received[0];
    assert_eq!(post.path, "/cdr?key=1");
    assert_eq!(post.body, body.as_bytes());
    let user_agent = concat!("Yunling/", env!("CARGO_PKG_VERSION"));
    let expected = [
        ("webhook-id", "msg_1"),
        ("content-type", "application/json;charset=utf-8"),
        ("accept", "application/json"),
        ("user-agent", user_agent),
    ];
    for (name, value) in expected {
        assert_eq!(post.headers[name], value, "{name}");
    }
    let secret: WebhookSecret = SECRET.parse().unwrap();
    let verdict = signature::verify(
        &secret,
        post.id(),
        &post.headers["webhook-timestamp"],
        &post.headers["webhook-signature"],
        &post.body,
        world.app.clock().now(),
    );
    assert_eq!(verdict, Ok(()));
    deliveries.stop().await;
}

/// A receiver's behaviour and the expected result of the attempt.
struct Case {
    behaviour: ResponseMode,
    state: DeliveryState,
    status: Option<u16>,
    error: &'static str,
    head: Option<&'static str>,
    /// The minimum and maximum delay before the next attempt.
    wait_ms: Option<(i64, i64)>,
}

#[tokio::test]
async fn every_response_is_classified_and_stored() {
    use DeliveryState::{Delivered, Disabled, Pending};
    let redirect_target = CustomerServer::start_with(OK).await;
    let failed = |behaviour, status, error, head, wait_ms| Case {
        behaviour,
        state: Pending,
        status,
        error,
        head,
        wait_ms: Some(wait_ms),
    };
    let soon = (5_000, 5_500);
    let cases = [
        Case {
            behaviour: ResponseMode::Reply(204, "", ""),
            state: Delivered,
            status: Some(204),
            error: "",
            head: None,
            wait_ms: None,
        },
        Case {
            behaviour: ResponseMode::EndlessBody,
            state: Delivered,
            status: Some(200),
            error: "",
            head: Some("."),
            wait_ms: None,
        },
        Case {
            behaviour: ResponseMode::HugeBody,
            state: Delivered,
            status: Some(200),
            error: "",
            head: Some("x"),
            wait_ms: None,
        },
        Case {
            behaviour: ResponseMode::Reply(410, "", "gone"),
            state: Disabled,
            status: Some(410),
            error: "returned 410",
            head: Some("gone"),
            wait_ms: None,
        },
        failed(SERVER_ERROR, Some(500), "returned 500", Some("server error"), soon),
        failed(
            ResponseMode::Reply(404, "", "\0no"),
            Some(404),
            "returned 404",
            Some("\u{fffd}no"),
            soon,
        ),
        failed(
            ResponseMode::Redirect(redirect_target.cdr_url()),
            Some(302),
            "redirects are not followed",
            None,
            soon,
        ),
        failed(ResponseMode::Hang, None, "no response within 1500 ms", None, soon),
        failed(ResponseMode::Reset, None, "the connection broke", None, (1_000, 1_100)),
        failed(
            ResponseMode::Reply(429, "retry-after: 120\r\n", ""),
            Some(429),
            "returned 429",
            None,
            (120_000, 132_000),
        ),
        failed(
            ResponseMode::Reply(503, "retry-after: 999999999\r\n", ""),
            Some(503),
            "returned 503",
            None,
            (86_400_000, 95_040_000),
        ),
    ];
    let world = World::open().await;
    for (n, case) in cases.into_iter().enumerate() {
        let mut settings = World::settings();
        // Only the responses that never finish should hit the timeout.
        if matches!(case.behaviour, ResponseMode::Hang | ResponseMode::EndlessBody) {
            settings.callbacks.timeout_ms = 1_500;
        }
        let deliveries = world.start_with(&settings);
        let label = format!("{:?}", case.behaviour);
        let receiver = CustomerServer::start_with(case.behaviour).await;
        let id = n.to_string();
        world.enqueue(vec![world.event(&id, &receiver.cdr_url())]).await;
        let (delivery, attempts) = world.wait_for_attempts(&id, 1).await;
        let attempt = &attempts[0];
        assert_eq!(delivery.state, case.state, "{label}");
        assert_eq!(attempt.status, case.status, "{label}: {attempt:?}");
        let error = attempt.error.as_deref().unwrap_or_default();
        assert!(
            error.contains(case.error) && error.is_empty() == case.error.is_empty(),
            "{label}: {error}"
        );
        let head = attempt.response_head.as_deref();
        assert!(
            head.unwrap_or_default().starts_with(case.head.unwrap_or_default()),
            "{label}: {head:?}"
        );
        assert_eq!(head.is_some(), case.head.is_some(), "{label}");
        assert!(head.unwrap_or_default().len() <= 512, "{label}");
        if let Some((min_ms, max_ms)) = case.wait_ms {
            let wait_ms = delivery.next_at.ms_since(world.app.clock().now());
            assert!((min_ms..=max_ms).contains(&wait_ms), "{label}: {wait_ms}");
        }
        assert_eq!(receiver.count(), 1, "{label}: {:?}", receiver.callbacks());
        deliveries.stop().await;
    }
    assert_eq!(redirect_target.count(), 0, "no redirect was followed");
}

#[tokio::test]
async fn a_failed_connection_is_tried_again_after_a_second() {
    let world = World::open().await;
    let url = unreachable_url();
    let deliveries = world.start();
    world.enqueue(vec![world.event("1", &url)]).await;
    let mut waits_ms = Vec::new();
    for count in 1..=3 {
        let (delivery, attempts) = world.wait_for_attempts("1", count).await;
        let error = attempts[count - 1].error.clone().unwrap_or_default();
        assert!(error.starts_with("no connection: "), "{error}");
        waits_ms.push(delivery.next_at.ms_since(world.app.clock().now()));
        world.clock.set(delivery.next_at);
    }
    for (wait_ms, min_ms) in waits_ms.into_iter().zip([1_000, 5_000, 300_000]) {
        assert!((min_ms..=min_ms + min_ms / 10).contains(&wait_ms), "{wait_ms} for {min_ms}");
    }
    deliveries.stop().await;
}

#[tokio::test]
async fn the_extra_try_after_a_failed_connection_does_not_advance_the_schedule() {
    let (world, receiver) =
        (World::open().await, CustomerServer::start_with(ResponseMode::Reset).await);
    let deliveries = world.start();
    world.enqueue(vec![world.event("1", &receiver.cdr_url())]).await;
    for (count, min_ms) in [(1, 1_000), (2, 5_000), (3, 300_000)] {
        let (delivery, _) = world.wait_for_attempts("1", count).await;
        let wait_ms = delivery.next_at.ms_since(world.app.clock().now());
        assert!((min_ms..=min_ms + min_ms / 10).contains(&wait_ms), "{count}: {wait_ms}");
        // The proxy is back up, but the service behind it is not yet.
        receiver.respond_with(ResponseMode::Reply(502, "", ""));
        world.clock.set(delivery.next_at);
    }
    deliveries.stop().await;
}

#[tokio::test]
async fn nothing_is_sent_for_an_application_that_is_gone() {
    let (world, receiver) = (World::open().await, CustomerServer::start_with(OK).await);
    let deliveries = world.start();
    let mut event = world.event("1", &receiver.cdr_url());
    event.application = yunling_domain::ApplicationId::new("removed");
    world.enqueue(vec![event]).await;
    let (delivery, attempts) = world.wait_for_attempts("1", 1).await;
    assert_eq!(delivery.state, DeliveryState::Pending);
    assert!(attempts[0].error.as_deref().unwrap_or_default().contains("application was deleted"));
    assert_eq!(receiver.count(), 0);
    deliveries.stop().await;
}

#[tokio::test]
async fn an_unsignable_callback_is_postponed_without_using_an_attempt() {
    let (world, receiver) = (World::open().await, CustomerServer::start_with(OK).await);
    let original_docs = world.damage_secrets().await;
    let deliveries = world.start();
    world.enqueue(vec![world.event("1", &receiver.cdr_url())]).await;
    // More often than the maximum number of attempts.
    for _ in 0..12 {
        let now = world.app.clock().now();
        until("the delivery is postponed", async || {
            world.delivery("1").await.0.next_at == now.plus_ms(60_000)
        })
        .await;
        let (delivery, attempts) = world.delivery("1").await;
        assert_eq!((delivery.state, delivery.tries), (DeliveryState::Pending, 0));
        assert!(attempts.is_empty(), "{attempts:?}");
        world.clock.set(delivery.next_at);
    }
    assert_eq!(receiver.count(), 0);
    world.restore_secrets(original_docs).await;
    until("the callback is delivered", async || {
        let (delivery, _) = world.delivery("1").await;
        world.clock.set(delivery.next_at.max(world.app.clock().now()));
        delivery.state == DeliveryState::Delivered
    })
    .await;
    assert_eq!(receiver.count(), 1);
    deliveries.stop().await;
}

#[tokio::test]
async fn a_near_retry_fires_from_its_timer() {
    let (world, receiver) =
        (World::open().await, CustomerServer::start_with(ResponseMode::Reset).await);
    let settings = yunling_workers::DeliverySettings { sweep_ms: 3_600_000, ..World::settings() };
    let deliveries = world.start_with(&settings);
    world.enqueue(vec![world.event("1", &receiver.cdr_url())]).await;
    let (delivery, _) = world.wait_for_attempts("1", 1).await;
    receiver.respond_with(OK);
    // There is no wake-up or sweep, so only the in-memory timer can trigger the retry.
    world.clock.set(delivery.next_at);
    tokio::time::timeout(Duration::from_secs(20), world.wait_delivered(&["1".to_owned()]))
        .await
        .unwrap();
    assert_eq!(receiver.count(), 2);
    deliveries.stop().await;
}
