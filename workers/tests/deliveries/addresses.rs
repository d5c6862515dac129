use yunling_store::deliveries::DeliveryState;
use yunling_testkit::customer::{CustomerServer, OK};
use yunling_workers::blocked_reason;

use crate::world::World;

#[tokio::test]
async fn private_addresses_are_refused_as_literals_and_as_names() {
    let (world, receiver) = (World::open().await, CustomerServer::start_with(OK).await);
    let mut settings = World::settings();
    settings.callbacks.allow.clear();
    let deliveries = world.start_with(&settings);
    let port = receiver.address.port();
    // No URL here may lead off this machine, even if the guard is broken.
    let urls = [
        (format!("http://127.0.0.1:{port}/"), "127.0.0.1 (loopback) is blocked"),
        // Other notations for the same address.
        (format!("http://2130706433:{port}/"), "127.0.0.1 (loopback) is blocked"),
        (format!("http://0x7f.1:{port}/"), "127.0.0.1 (loopback) is blocked"),
        (format!("http://[::ffff:127.0.0.1]:{port}/"), "IPv4 mapped into IPv6"),
        (format!("http://localhost:{port}/"), "is blocked"),
        (format!("ftp://127.0.0.1:{port}/"), "expected http or https"),
        ("nonsense".to_owned(), "not sent: url"),
        // DNS limits a label to 63 bytes, so no name server can resolve this one.
        (format!("http://{}.invalid:{port}/", "x".repeat(64)), "no connection"),
    ];
    for (n, (url, error)) in urls.iter().enumerate() {
        world.enqueue(vec![world.event(&n.to_string(), url)]).await;
        let (delivery, attempts) = world.wait_for_attempts(&n.to_string(), 1).await;
        assert_eq!(delivery.state, DeliveryState::Pending, "{url}: the delivery is retried");
        assert_eq!(attempts[0].status, None, "{url}");
        let found = attempts[0].error.as_deref().unwrap_or_default();
        assert!(found.contains(error), "{url}: {found}");
    }
    assert_eq!(receiver.count(), 0);
    // The cloud metadata address is checked without sending anything to it.
    let refusal = blocked_reason(&[], "169.254.169.254".parse().unwrap()).unwrap_or_default();
    assert!(refusal.contains("link-local"), "{refusal}");
    deliveries.stop().await;
}

#[tokio::test]
async fn a_name_within_the_operators_list_is_called() {
    let (world, receiver) = (World::open().await, CustomerServer::start_with(OK).await);
    let deliveries = world.start();
    let url = format!("http://localhost:{}/", receiver.address.port());
    world.enqueue(vec![world.event("1", &url)]).await;
    world.wait_delivered(&["1".to_owned()]).await;
    assert_eq!(receiver.count(), 1);
    deliveries.stop().await;
}
