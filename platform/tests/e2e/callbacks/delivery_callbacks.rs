//! Callback delivery to receivers that are down, slow, broken or hostile. No callback is lost or
//! changed, calls and other receivers are unaffected, and the customer sees every attempt.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::time::{Duration, Instant};

use futures_util::future::join_all;
use serde_json::{Value, json};

use crate::support::clients::deliveries;
use crate::support::customer::{Callback, CustomerServer, ResponseMode};
use crate::support::tenant::SECRET;
use crate::support::world::{World, WorldConfig};
use crate::support::{TIMEOUT, results, until};

/// The callback timeout in these tests. A responsive receiver must meet it even if the machine
/// stalls.
const TIMEOUT_MS: u64 = 4_000;
/// Allows for the first retry after 5 s, 10% jitter and a slow machine.
const FIRST_RETRY_TIMEOUT: Duration = Duration::from_secs(25);
/// Maximum time from a request to its callback at a healthy receiver.
const MAX_LATENCY: Duration = Duration::from_secs(8);

const APPLICATION_2: &str = "22222222222222222222222222222222";

fn short_timeout() -> Value {
    json!({ "callbacks": { "timeout_ms": TIMEOUT_MS } })
}

/// A receiver fault, and how the customer must see it.
struct Fault {
    name: &'static str,
    behaviour: Behaviour,
    /// Number of attempts that fail before the receiver recovers.
    failed_attempts: usize,
    /// The HTTP status of each failed attempt.
    status: Option<u16>,
    error: &'static str,
    /// Minimum delay before the first retry.
    not_before: Duration,
}

enum Behaviour {
    GoDown,
    Respond(ResponseMode),
    /// Redirects with 302 to another server, at an address that callbacks may reach.
    RedirectToTrap,
}

fn faults() -> Vec<Fault> {
    let fault = |name, behaviour, failed_attempts, status, error| {
        // The retry comes after 1 s if the connection failed, otherwise after 5 s.
        let mut not_before = Duration::from_secs(if failed_attempts > 1 { 1 } else { 5 });
        // The delay follows the timeout, which started shortly before the callback arrived.
        if matches!(
            behaviour,
            Behaviour::Respond(
                ResponseMode::Hang | ResponseMode::Slow(_) | ResponseMode::Trickle(_)
            )
        ) {
            not_before += Duration::from_millis(TIMEOUT_MS - 1_000);
        }
        Fault { name, behaviour, failed_attempts, status, error, not_before }
    };
    let respond = |respond| Behaviour::Respond(respond);
    vec![
        fault("down", Behaviour::GoDown, 2, None, "no connection"),
        fault("reset", respond(ResponseMode::Reset), 2, None, "connection"),
        fault("500", respond(ResponseMode::Status(500)), 1, Some(500), "returned 500"),
        fault("404", respond(ResponseMode::Status(404)), 1, Some(404), "returned 404"),
        fault("hanging", respond(ResponseMode::Hang), 1, None, "no response within 4000 ms"),
        fault(
            "too slow",
            respond(ResponseMode::Slow(Duration::from_millis(3 * TIMEOUT_MS))),
            1,
            None,
            "no response within 4000 ms",
        ),
        fault(
            "dripping",
            respond(ResponseMode::Trickle(Duration::from_millis(TIMEOUT_MS / 10))),
            1,
            None,
            "no response within 4000 ms",
        ),
        fault("redirecting", Behaviour::RedirectToTrap, 1, Some(302), "redirects are not followed"),
        Fault {
            not_before: Duration::from_secs(8),
            ..fault("busy", respond(ResponseMode::RetryAfter(503, 8)), 1, Some(503), "returned 503")
        },
    ]
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn callback_arrives_unchanged_after_any_receiver_fault() {
    let config = WorldConfig { settings: short_timeout(), ..WorldConfig::default() };
    let world = World::start(config).await;
    let trap = CustomerServer::start().await;
    let faults = faults();
    join_all(faults.iter().enumerate().map(|(n, fault)| check_recovery(&world, &trap, n, fault)))
        .await;
    assert!(trap.callbacks().is_empty(), "a redirect was followed");
    assert!(world.customer.callbacks().is_empty(), "callbacks go only to each request's own URL");
}

async fn check_recovery(world: &World, trap: &CustomerServer, n: usize, fault: &Fault) {
    let name = fault.name;
    let customer = CustomerServer::start().await;
    match &fault.behaviour {
        Behaviour::GoDown => customer.stop_listening(),
        Behaviour::Respond(mode) => customer.respond_with(mode.clone()),
        Behaviour::RedirectToTrap => {
            customer.respond_with(ResponseMode::Redirect(trap.url("/cdr")))
        }
    }
    let fields = json!({ "cdrUrl": customer.url("/cdr"), "userdata": name });
    let accepted = world.api.notice(&format!("1380020{n:02}10"), &fields).await;
    let failing = deliveries::wait_for(
        &world.api,
        &accepted.request_id,
        &format!("attempt ({name})"),
        TIMEOUT,
        |delivery| deliveries::attempts(delivery).len() >= fault.failed_attempts,
    )
    .await;
    assert_eq!(failing["state"], "pending", "{name}: {failing}");
    for attempt in deliveries::attempts(&failing) {
        assert_eq!(attempt["status"].as_u64(), fault.status.map(u64::from), "{name}: {attempt}");
        let error = attempt["error"].as_str().unwrap_or_default();
        assert!(error.contains(fault.error), "{name}: {attempt}");
    }
    // The call is unaffected.
    let record = world.api.call(&accepted.call_id).await;
    let actual = ["state", "result", "reason", "sipCode"].map(|field| record[field].clone());
    assert_eq!(actual, ["ended", "1", "2", "486"].map(Value::from), "{name}: {record}");

    customer.respond_with(ResponseMode::Status(200));
    customer.resume_listening();
    let acknowledged = customer
        .wait_until(&format!("acknowledged callback ({name})"), FIRST_RETRY_TIMEOUT, |callbacks| {
            callbacks
                .iter()
                .find(|callback| callback.response == ResponseMode::Status(200))
                .cloned()
        })
        .await;
    assert_eq!(acknowledged.field("userdata"), name);
    assert_eq!(acknowledged.field("result"), "1", "{name}: {}", acknowledged.json());
    let delivered = deliveries::wait_for(
        &world.api,
        &accepted.request_id,
        &format!("delivery ({name})"),
        TIMEOUT,
        |delivery| delivery["state"] == "delivered",
    )
    .await;
    let attempts = deliveries::attempts(&delivered);
    assert!(attempts.len() > fault.failed_attempts, "{name}: {delivered}");
    assert_eq!(attempts.last().unwrap()["status"], 200, "{name}: {delivered}");
    assert_eq!(delivered["id"], acknowledged.id(), "{name}");
    assert_eq!(delivered["body"].as_str().unwrap().as_bytes(), acknowledged.body, "{name}");

    let callbacks = customer.callbacks();
    assert_eq!(results::by_request(&callbacks).len(), 1, "{name}: retries repeat the same event");
    if let Some(gap) = first_gap(&callbacks) {
        assert!(gap >= fault.not_before, "{name}: retried too early, after {gap:?}");
    }
}

/// Returns the time between the first two callbacks.
fn first_gap(callbacks: &[Callback]) -> Option<Duration> {
    match callbacks {
        [first, second, ..] => Some(second.at - first.at),
        _ => None,
    }
}

/// With several dead receivers, long queues and few delivery slots, a healthy receiver still gets
/// its callbacks within seconds.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn dead_receivers_do_not_delay_healthy_ones() {
    const DEAD_RECEIVERS: usize = 4;
    const CALLBACKS_PER_RECEIVER: usize = 15;
    let healthy = CustomerServer::start().await;
    let healthy_url = healthy.url("/cdr");
    let add_application = |document: &mut Value| {
        let applications = document["accounts"][0]["applications"].as_array_mut().unwrap();
        let mut second = applications[0].clone();
        second["sid"] = json!(APPLICATION_2);
        second["webhook_secret"] = json!(SECRET);
        second["notice_url"] = json!(healthy_url);
        applications.push(second);
    };
    // In a single shared queue, the 60 callbacks to dead receivers would take 60 / 8 × 3 s.
    let settings = json!({ "callbacks": {
        "timeout_ms": 3_000, "max_in_flight": 8, "max_in_flight_per_endpoint": 4,
    } });
    let config = WorldConfig { settings, tenant: Some(&add_application), ..WorldConfig::default() };
    let world = World::start(config).await;
    let dead = join_all((0..DEAD_RECEIVERS).map(|_| CustomerServer::start())).await;
    for customer in &dead {
        customer.respond_with(ResponseMode::Hang);
    }
    for n in 0..CALLBACKS_PER_RECEIVER {
        for (d, customer) in dead.iter().enumerate() {
            let fields = json!({ "cdrUrl": customer.url("/cdr") });
            world.api.notice(&format!("13803{d}{n:02}010"), &fields).await;
        }
    }
    for customer in &dead {
        customer.wait_for_count(1, TIMEOUT).await;
    }

    for n in 0..5 {
        let started = Instant::now();
        let fields = json!({ "appid": APPLICATION_2, "times": 1 });
        let accepted = world.api.notice(&format!("13800399{n}10"), &fields).await;
        healthy.wait_for_result(&accepted.request_id).await;
        let elapsed = started.elapsed();
        assert!(elapsed < MAX_LATENCY, "the healthy receiver waited {elapsed:?} for the dead ones");
    }

    // The receivers recover, and no callback is lost.
    for customer in &dead {
        customer.respond_with(ResponseMode::Status(200));
    }
    let resent = deliveries::resend_all(&world.api, "pending").await;
    println!("{resent} were pending");
    for customer in &dead {
        let callbacks = customer
            .wait_until("all callbacks of the recovered receiver", TIMEOUT, |callbacks| {
                let acknowledged: Vec<Callback> = callbacks
                    .iter()
                    .filter(|callback| callback.response == ResponseMode::Status(200))
                    .cloned()
                    .collect();
                (results::count_events(&acknowledged) == CALLBACKS_PER_RECEIVER)
                    .then(|| callbacks.to_vec())
            })
            .await;
        assert_eq!(results::by_request(&callbacks).len(), CALLBACKS_PER_RECEIVER);
    }
    assert_eq!(results::by_request(&healthy.callbacks()).len(), 5);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_receiver_that_is_gone_is_disabled_and_a_resend_brings_it_back() {
    let world = World::start_default().await;
    let (api, customer) = (&world.api, &world.customer);
    customer.respond_with(ResponseMode::Status(410));
    let first = api.notice("13800400110", &json!({})).await;
    let refused = deliveries::wait_for(api, &first.request_id, "end", TIMEOUT, |delivery| {
        delivery["state"] == "disabled"
    })
    .await;
    assert_eq!(deliveries::attempts(&refused).len(), 1, "{refused}");
    assert_eq!(deliveries::attempts(&refused)[0]["status"], 410, "{refused}");
    // The line is logged after the commit.
    until("the disabled endpoint is logged", || {
        world.node.log().contains("disabled a callback endpoint")
    })
    .await;

    // Later callbacks are visibly held back, but calls are still made.
    let second = api.notice("13800400210", &json!({})).await;
    let held = deliveries::wait_for(api, &second.request_id, "delivery", TIMEOUT, |_| true).await;
    assert_eq!(held["state"], "disabled", "{held}");
    assert!(deliveries::attempts(&held).is_empty(), "{held}");
    assert_eq!(api.call(&second.call_id).await["state"], "ended");
    assert_eq!(customer.callbacks().len(), 1, "nothing is sent to a disabled endpoint");

    customer.respond_with(ResponseMode::Status(200));
    deliveries::resend(api, &refused).await;
    wait_until_delivered(&world, &first.request_id).await;
    // The endpoint is enabled again. New callbacks are sent automatically, and the held one on
    // request.
    let third = api.notice("13800400310", &json!({})).await;
    wait_until_delivered(&world, &third.request_id).await;
    assert_eq!(deliveries::resend_all(api, "disabled").await, 1);
    wait_until_delivered(&world, &second.request_id).await;
    assert_eq!(results::by_request(&customer.callbacks()).len(), 3);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_delivered_callback_is_sent_again_on_request() {
    let world = World::start_default().await;
    let accepted = world.api.notice("13800500110", &json!({})).await;
    let before = wait_until_delivered(&world, &accepted.request_id).await;
    deliveries::resend(&world.api, &before).await;
    let callbacks = world.customer.wait_for_count(2, TIMEOUT).await;
    assert_eq!(callbacks[0].id(), callbacks[1].id());
    assert_eq!(results::by_request(&callbacks).len(), 1);
    let after = deliveries::wait_for(
        &world.api,
        &accepted.request_id,
        "second attempt",
        TIMEOUT,
        |delivery| deliveries::attempts(delivery).len() == 2 && delivery["state"] == "delivered",
    )
    .await;
    assert_eq!(after["id"], before["id"]);
}

async fn wait_until_delivered(world: &World, request_id: &str) -> Value {
    deliveries::wait_for(&world.api, request_id, "delivery", TIMEOUT, |delivery| {
        delivery["state"] == "delivered"
    })
    .await
}

/// The address guard checks the IP address that is connected to, however the URL spells it.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn callbacks_to_private_addresses_are_blocked_unless_allowed() {
    let config =
        WorldConfig { settings: json!({ "callbacks": { "allow": [] } }), ..WorldConfig::default() };
    let world = World::start(config).await;
    let port = world.customer.url("").rsplit(':').next().unwrap().to_owned();
    let hosts = ["127.0.0.1", "localhost", "[::ffff:127.0.0.1]", "0x7f000001", "127.1"];
    join_all(hosts.iter().enumerate().map(|(n, host)| {
        let (world, url) = (&world, format!("http://{host}:{port}/cdr"));
        async move {
            let fields = json!({ "cdrUrl": url });
            let accepted = world.api.notice(&format!("13800600{n}10"), &fields).await;
            let refused = deliveries::wait_for(
                &world.api,
                &accepted.request_id,
                &format!("attempt at {url}"),
                TIMEOUT,
                |delivery| !deliveries::attempts(delivery).is_empty(),
            )
            .await;
            let attempt = &deliveries::attempts(&refused)[0];
            assert_eq!(attempt["status"], Value::Null, "{url}: {attempt}");
            let error = attempt["error"].as_str().unwrap_or_default();
            assert!(error.contains("is blocked"), "{url}: {attempt}");
            let record = world.api.call(&accepted.call_id).await;
            assert_eq!(record["state"], "ended", "{record}");
        }
    }))
    .await;
    assert!(world.customer.callbacks().is_empty(), "a callback reached a blocked address");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_crash_in_the_middle_of_a_delivery_loses_nothing() {
    let config = WorldConfig { settings: short_timeout(), ..WorldConfig::default() };
    let mut world = World::start(config).await;
    world.customer.respond_with(ResponseMode::Hang);
    let accepted = world.api.notice("13800700110", &json!({})).await;
    world.customer.wait_for_count(1, TIMEOUT).await;
    world.node.kill_9();
    world.customer.respond_with(ResponseMode::Status(200));
    world.node.restart().await;
    // The interrupted attempt's claim on the delivery has to expire first.
    let acknowledged = world
        .customer
        .wait_until("repeat of the callback", TIMEOUT, |callbacks| {
            callbacks
                .iter()
                .find(|callback| callback.response == ResponseMode::Status(200))
                .cloned()
        })
        .await;
    assert_eq!(acknowledged.field("requestid"), accepted.request_id);
    wait_until_delivered(&world, &accepted.request_id).await;
    assert_eq!(results::by_request(&world.customer.callbacks()).len(), 1);
}
