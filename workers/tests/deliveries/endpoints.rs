use yunling_app::auth::Operator;
use yunling_app::callbacks;
use yunling_domain::AccountId;
use yunling_store::BULK_ROWS;
use yunling_store::deliveries::{DeliveryFilter, DeliveryState, Resend};
use yunling_testkit::customer::{CustomerServer, OK, ResponseMode};

use crate::world::{ACCOUNT, Mailbox, World, until};

#[tokio::test]
async fn a_410_disables_a_url_and_a_successful_resend_enables_it() {
    let (world, receiver) =
        (World::open().await, CustomerServer::start_with(ResponseMode::Reply(410, "", "")).await);
    let deliveries = world.start();
    world.enqueue(vec![world.event("1", &receiver.cdr_url())]).await;
    let (delivery, _) = world.wait_for_attempts("1", 1).await;
    assert_eq!(delivery.state, DeliveryState::Disabled);
    let endpoint = world.endpoint(&receiver.cdr_url()).await;
    assert!(endpoint.disabled_at.is_some());
    assert!(endpoint.reason.unwrap_or_default().contains("410"));

    // New events are stored as disabled, not lost.
    world.enqueue(vec![world.event("2", &receiver.cdr_url())]).await;
    assert_eq!(world.delivery("2").await.0.state, DeliveryState::Disabled);

    receiver.respond_with(OK);
    let principal = Operator::authenticated("test").in_account(AccountId::new(ACCOUNT));
    let one = Resend::One("msg_1".to_owned());
    callbacks::resend(&world.app, &principal, one, None).await.unwrap();
    world.wait_delivered(&["1".to_owned()]).await;
    let endpoint = world.endpoint(&receiver.cdr_url()).await;
    assert_eq!(endpoint.disabled_at, None);
    assert_eq!(world.receiver(&receiver.cdr_url()).await.consecutive_failures, 0);
    let actions: Vec<String> = world.audit().await.into_iter().map(|entry| entry.action).collect();
    assert_eq!(actions, ["endpoint.enable", "endpoint.disable"]);

    let rest = Resend::Matching(DeliveryFilter::default());
    let resent = callbacks::resend(&world.app, &principal, rest, None).await.unwrap();
    assert_eq!(resent.outcome, 1);
    world.wait_delivered(&["2".to_owned()]).await;
    assert_eq!(receiver.count(), 3);
    deliveries.stop().await;
}

#[tokio::test]
async fn a_backlog_is_disabled_and_resent_in_batches() {
    const BACKLOG: usize = 2 * BULK_ROWS + 200;
    let (world, receiver) =
        (World::open().await, CustomerServer::start_with(ResponseMode::Reply(410, "", "")).await);
    let ids: Vec<String> = (0..BACKLOG).map(|n| n.to_string()).collect();
    for chunk in ids.chunks(300) {
        world.enqueue(chunk.iter().map(|id| world.event(id, &receiver.cdr_url())).collect()).await;
    }
    let deliveries = world.start();
    let in_state =
        async |state: &str| -> i64 { world.count("delivery", &format!("state = {state}")).await };
    until("all deliveries are disabled", async || in_state("3").await == BACKLOG as i64).await;
    assert!(receiver.count() < BACKLOG / 2, "too many requests: {}", receiver.count());
    assert_eq!(world.audit().await.len(), 1, "the endpoint is disabled once");

    receiver.respond_with(OK);
    let principal = Operator::authenticated("test").in_account(AccountId::new(ACCOUNT));
    let all = Resend::Matching(DeliveryFilter::default());
    let resent = callbacks::resend(&world.app, &principal, all, None).await.unwrap();
    assert_eq!(resent.outcome, BACKLOG as u64);
    until("all callbacks are delivered", async || in_state("1").await == BACKLOG as i64).await;
    assert!(world.endpoint(&receiver.cdr_url()).await.disabled_at.is_none());
    deliveries.stop().await;
}

#[tokio::test]
async fn administrators_get_one_mail_when_a_receivers_urls_are_disabled() {
    let (world, receiver) =
        (World::open().await, CustomerServer::start_with(ResponseMode::Reply(410, "", "")).await);
    let mailbox = Mailbox::install(&world);
    let deliveries = world.start();
    for id in ["1", "2", "3"] {
        world.enqueue(vec![world.event(id, &format!("{}&order={id}", receiver.cdr_url()))]).await;
        world.wait_for_attempts(id, 1).await;
    }
    let emails = mailbox.emails().await;
    let recipients: Vec<&str> = emails.iter().map(|email| email.to.as_str()).collect();
    assert_eq!(recipients, ["admin@example.com"]);
    let text = emails[0].text.expose();
    assert!(
        text.contains(&receiver.address.to_string()) && text.contains("returned 410"),
        "{text}"
    );
    assert!(!text.contains("key=1"), "{text}");
    deliveries.stop().await;
}
