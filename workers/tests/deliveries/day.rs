use yunling_domain::Micros;
use yunling_store::deliveries::DeliveryState;
use yunling_store::deliveries::cross_tenant::next_due_at;
use yunling_testkit::customer::{CustomerServer, OK, unreachable_url};
use yunling_workers::Workers;

use crate::world::{Mailbox, World, until};

const HOUR_MS: i64 = 3_600_000;
/// The delays between attempts at an address that refuses connections
/// (docs/reference/callbacks.md).
const SCHEDULE_S: [i64; 10] = [1, 5, 300, 1_800, 7_200, 18_000, 36_000, 36_000, 86_400, 86_400];

/// Simulated time that jumps from one event to the next.
struct Simulation {
    world: World,
    /// The number of attempts expected so far.
    attempts: i64,
}

impl Simulation {
    /// Enqueues an event for each ID and URL, and waits until each has been attempted.
    async fn enqueue(&mut self, events: &[(String, &str)]) {
        let events: Vec<_> = events.iter().map(|(id, url)| self.world.event(id, url)).collect();
        self.attempts += events.len() as i64;
        self.world.enqueue(events).await;
        self.settle().await;
    }

    /// Advances the clock to `to`, running each retry when it is due.
    async fn advance_to(&mut self, to: Micros) {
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
        until("all due deliveries are attempted", async || {
            self.world.count("delivery_attempt", "1 = 1").await >= self.attempts
        })
        .await;
    }
}

#[tokio::test]
async fn a_dead_endpoint_delays_no_others_and_is_disabled_after_days() {
    let down = unreachable_url();
    let healthy = [
        CustomerServer::start_with(OK).await,
        CustomerServer::start_with(OK).await,
        CustomerServer::start_with(OK).await,
    ];
    let urls: Vec<String> = healthy.iter().map(CustomerServer::cdr_url).collect();
    let world = World::open().await;
    // apalis uses the real clock, so jobs stored for a later simulated time are due at once.
    let midnight = Micros(1_000_000_000_000_000);
    world.clock.set(midnight);
    let deliveries = world.start();
    let mut simulation = Simulation { world, attempts: 0 };
    for hour in 0..24 {
        simulation.advance_to(midnight.plus_ms(hour * HOUR_MS)).await;
        let mut events = vec![(format!("down-{hour}"), down.as_str())];
        for (n, url) in urls.iter().enumerate() {
            events.push((format!("healthy{n}-{hour}"), url));
        }
        simulation.enqueue(&events).await;
        for (id, _) in &events[1..] {
            let (delivery, attempts) = simulation.world.delivery(id).await;
            assert_eq!((delivery.state, attempts.len()), (DeliveryState::Delivered, 1), "{id}");
            assert_eq!(attempts[0].at, delivery.event.created_at, "{id} is sent without delay");
        }
    }

    // The endpoint stays down until the first event has used up its schedule. Jitter adds up to a
    // tenth to each delay.
    for half_day in 2..13 {
        simulation.advance_to(midnight.plus_ms(half_day * 12 * HOUR_MS)).await;
        simulation.enqueue(&[(format!("late-{half_day}"), &down)]).await;
    }
    let (first, attempts) = simulation.world.delivery("down-0").await;
    assert_eq!((first.state, attempts.len()), (DeliveryState::Failed, SCHEDULE_S.len() + 1));
    for (pair, wait_s) in attempts.windows(2).zip(SCHEDULE_S) {
        let waited_ms = pair[1].at.ms_since(pair[0].at);
        assert!((wait_s * 1_000..=wait_s * 1_101).contains(&waited_ms), "{wait_s} s: {waited_ms}");
    }
    assert_eq!(simulation.world.receiver(&down).await.disabled_at, None, "not checked yet");
    deliveries.stop().await;

    let world = simulation.world;
    let mailbox = Mailbox::install(&world);
    let workers = Workers::start(world.app.clone(), world.wake.clone()).await.unwrap();
    until("the endpoint is disabled", async || world.receiver(&down).await.disabled_at.is_some())
        .await;
    let audit = world.audit().await;
    assert_eq!((audit.len(), audit[0].action.as_str()), (1, "endpoint.disable"));
    assert!(mailbox.emails().await[0].text.expose().contains("failed for several days"));
    for url in &urls {
        assert_eq!(world.receiver(url).await.disabled_at, None);
    }
    workers.stop().await;
}
