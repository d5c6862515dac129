use std::net::TcpListener;

use yunling_domain::Micros;
use yunling_store::deliveries::{DeliveryState, platform_side::next_due_at};
use yunling_workers::Workers;

use crate::receiver::{OK, Receiver};
use crate::world::{Mailbox, World, until};

const HOUR_MS: i64 = 3_600_000;
/// The waits between attempts at an address that nobody listens on, seconds (docs/reference/callbacks.md).
const SCHEDULE_S: [i64; 10] = [1, 5, 300, 1_800, 7_200, 18_000, 36_000, 36_000, 86_400, 86_400];

/// Time that goes from one thing that happens to the next.
struct Day {
    world: World,
    /// Attempts that there have to be by now.
    attempts: i64,
}

impl Day {
    /// Causes an event for each of these now, and waits until each was tried.
    async fn cause(&mut self, events: &[(String, &str)]) {
        let events: Vec<_> = events.iter().map(|(id, url)| self.world.event(id, url)).collect();
        self.attempts += events.len() as i64;
        self.world.cause(events).await;
        self.settle().await;
    }

    /// Lets the time pass until `to`, and every retry be made when it is due.
    async fn pass(&mut self, to: Micros) {
        loop {
            let next = next_due_at(self.world.app.store().reader()).await.unwrap();
            let Some(next) = next.filter(|next| *next < to) else { break };
            let due = format!("state = 0 AND next_at <= {}", next.0);
            self.attempts += self.world.count("delivery", &due).await;
            self.world.clock.set(next);
            self.settle().await;
        }
        self.world.clock.set(to);
    }

    async fn settle(&self) {
        until("what is due was tried", async || {
            self.world.count("delivery_attempt", "1 = 1").await >= self.attempts
        })
        .await;
    }
}

#[tokio::test]
async fn a_day_beside_an_endpoint_that_is_down() {
    // Nobody listens there.
    let down = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let down = format!("http://{down}/cdr");
    let healthy = [Receiver::start(OK).await, Receiver::start(OK).await, Receiver::start(OK).await];
    let urls: Vec<String> = healthy.iter().map(Receiver::url).collect();
    let world = World::open().await;
    // The job library goes by its own clock: what is stored for later is long due by then.
    let midnight = Micros(1_000_000_000_000_000);
    world.clock.set(midnight);
    let deliveries = world.start();
    let mut day = Day { world, attempts: 0 };
    for hour in 0..24 {
        day.pass(midnight.plus_ms(hour * HOUR_MS)).await;
        let mut events = vec![(format!("down-{hour}"), down.as_str())];
        for (n, url) in urls.iter().enumerate() {
            events.push((format!("healthy{n}-{hour}"), url));
        }
        day.cause(&events).await;
        for (id, _) in &events[1..] {
            let (delivery, attempts) = day.world.delivery(id).await;
            assert_eq!((delivery.state, attempts.len()), (DeliveryState::Delivered, 1), "{id}");
            assert_eq!(attempts[0].at, delivery.caused.created_at, "{id} waited for nobody");
        }
    }

    // It stays down. The first event has had its schedule, each wait up to a tenth longer.
    for half_day in 2..13 {
        day.pass(midnight.plus_ms(half_day * 12 * HOUR_MS)).await;
        day.cause(&[(format!("late-{half_day}"), &down)]).await;
    }
    let (first, attempts) = day.world.delivery("down-0").await;
    assert_eq!((first.state, attempts.len()), (DeliveryState::Failed, SCHEDULE_S.len() + 1));
    for (pair, wait_s) in attempts.windows(2).zip(SCHEDULE_S) {
        let waited_ms = pair[1].at.ms_since(pair[0].at);
        assert!((wait_s * 1_000..=wait_s * 1_101).contains(&waited_ms), "{wait_s} s: {waited_ms}");
    }
    assert_eq!(day.world.receiver(&down).await.disabled_at, None, "nobody has looked yet");
    deliveries.stop().await;

    let world = day.world;
    let mailbox = Mailbox::of(&world);
    let workers = Workers::start(world.app.clone(), world.poked.clone()).await.unwrap();
    until("it is disabled", async || world.receiver(&down).await.disabled_at.is_some()).await;
    let audit = world.audit().await;
    assert_eq!((audit.len(), audit[0].action.as_str()), (1, "endpoint.disable"));
    assert!(mailbox.letters().await[0].text.expose().contains("failed for several days"));
    for url in &urls {
        assert_eq!(world.receiver(url).await.disabled_at, None);
    }
    workers.stop().await;
}
