//! PostgreSQL stops, hangs or drops its connections during calls. No accepted notice is lost, no
//! number is called twice, calls continue, and the node reports its health. Also covers two nodes
//! that share one database.

#![expect(clippy::unwrap_used, reason = "tests")]

mod failover;
mod hotline;

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use reqwest::Method;
use serde_json::{Value, json};
use tokio::task::JoinSet;

use crate::support::clients::api::{AcceptedNotice, Api, notice_body};
use crate::support::clients::batch;
use crate::support::customer::{Callback, CustomerServer};
use crate::support::node::Node;
use crate::support::phones::carrier::Carrier;
use crate::support::phones::carrier_calls::{
    assert_all_hung_up, assert_no_number_called_twice, carrier_calls,
};
use crate::support::rng::is_soak;
use crate::support::servers::postgres::{Server, StopMode};
use crate::support::tenant::{self, ACCOUNT};
use crate::support::worker::Worker;
use crate::support::world::{World, WorldConfig};
use crate::support::{POLL_INTERVAL, TIMEOUT, results};

/// The code of `database_unavailable` in the error catalogue.
const DATABASE_UNAVAILABLE: &str = "50002";
/// Maximum response time while the database is unavailable.
const MAX_RESPONSE_TIME: Duration = Duration::from_secs(15);

/// Returns contents that last about 11 s with four prompts, and 18 s with seven.
fn long_contents(prompts: usize) -> Value {
    let prompt = json!({ "type": "voice", "content": "prompt1.wav" });
    json!({ "times": 2, "contents": vec![prompt; prompts] })
}

fn raise_limits(document: &mut Value) {
    document["trunks"][0]["max_calls"] = json!(1_000);
    document["trunks"][0]["max_cps"] = json!(1_000);
}

/// Returns settings for this database, with a queue wait that outlasts every outage.
fn settings_for(url: &str) -> Value {
    json!({ "database": { "url": url }, "calls": { "queue_max_wait": { "notices_s": 600 } } })
}

async fn world_on(server: &Server) -> World {
    let settings = settings_for(&server.create_database().await);
    World::start(WorldConfig { settings, tenant: Some(&raise_limits), ..WorldConfig::default() })
        .await
}

/// Notices from a customer that retries each request until it is accepted.
struct Notices {
    posts: JoinSet<(String, AcceptedNotice)>,
    posted: usize,
    accepted: BTreeMap<String, AcceptedNotice>,
}

impl Notices {
    fn new() -> Self {
        Self { posts: JoinSet::new(), posted: 0, accepted: BTreeMap::new() }
    }

    /// Posts `count` more notices in the background.
    fn post(&mut self, api: &Api, count: usize) {
        for _ in 0..count {
            let behaviour = ["00", "10", "55", "01"][self.posted % 4];
            let to = format!("138{:06}{behaviour}", self.posted);
            self.posted += 1;
            let api = api.clone();
            self.posts.spawn(async move {
                let accepted = post_until_accepted(&api, &to).await;
                (to, accepted)
            });
        }
    }

    async fn wait_until_accepted(&mut self) {
        while let Some(joined) = self.posts.join_next().await {
            let (to, accepted) = joined.unwrap();
            self.accepted.insert(to, accepted);
        }
        assert_eq!(self.accepted.len(), self.posted);
    }

    /// Checks that every notice has one result, both sent and stored, and that no number was called
    /// twice.
    async fn verify(mut self, world: &World, min_answered: usize) {
        self.wait_until_accepted().await;
        let count = self.accepted.len();
        world
            .customer
            .wait_until("result of every notice", 4 * TIMEOUT, |callbacks| {
                (results::count_events(callbacks) >= count).then_some(())
            })
            .await;
        let results = results::by_request(&world.customer.callbacks());
        assert_eq!(results.len(), count, "only accepted requests have results");
        let mut answered = 0;
        for (to, accepted) in &self.accepted {
            let result = &results[&accepted.request_id];
            assert_eq!(result["to"], json!(to));
            let record = world.api.call(&accepted.call_id).await;
            assert_eq!((&record["state"], &record["result"]), (&json!("ended"), &result["result"]));
            answered += usize::from(result["result"] == "0");
        }
        assert!(answered >= min_answered, "only {answered} of {count} were reached");
        world
            .carrier()
            .wait_until("end of every call", TIMEOUT, |events| {
                carrier_calls(events).iter().all(|call| call.ended_by.is_some()).then_some(())
            })
            .await;
        let calls = carrier_calls(&world.carrier().events());
        assert_no_number_called_twice(&calls);
        assert_all_hung_up(&calls);
    }
}

async fn post_until_accepted(api: &Api, to: &str) -> AcceptedNotice {
    let path = format!("/Accounts/{ACCOUNT}/VoiceNotices");
    let body = notice_body(to, &json!({ "times": 1, "finishkey": "1" }));
    loop {
        let started = Instant::now();
        let headers = [("Idempotency-Key", to)];
        let reply = api.try_send(Method::POST, &path, Some(&body), &headers).await;
        let reply = reply.expect("the node itself is up and answers");
        let elapsed = started.elapsed();
        assert!(elapsed < 5 * MAX_RESPONSE_TIME, "answered after {elapsed:?}");
        if reply.body["statusCode"] == "0" {
            return AcceptedNotice::from_reply(to, &reply);
        }
        assert_eq!(reply.body["statusCode"], "-5", "{reply:?}");
        tokio::time::sleep(POLL_INTERVAL * 20).await;
    }
}

async fn wait_until_unhealthy(node: &Node) {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let health = node.healthz().await;
        if matches!(&health, Some((503, body)) if body.contains("database")) {
            return;
        }
        assert!(Instant::now() < deadline, "no 503 within {TIMEOUT:?}: {health:?}");
        tokio::time::sleep(POLL_INTERVAL * 10).await;
    }
}

/// Asserts that a request is refused promptly, with the reason and a Retry-After header.
async fn assert_refused_clearly(world: &World) {
    let started = Instant::now();
    let reply = world.api.notice_refused("13900000055", &json!({})).await;
    assert!(started.elapsed() < MAX_RESPONSE_TIME, "answered after {:?}", started.elapsed());
    assert_eq!(reply.body["statusCode"], "-5", "{reply:?}");
    assert_eq!(reply.body["errorCode"], DATABASE_UNAVAILABLE, "{reply:?}");
    assert!(reply.headers.contains_key("retry-after"), "{reply:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_server_that_is_stopped_and_started_loses_nothing() {
    let mut server = Server::start().await;
    let mut world = world_on(&server).await;
    let mut notices = Notices::new();
    let rounds: &[StopMode] = if is_soak() {
        &[
            StopMode::Immediate,
            StopMode::Fast,
            StopMode::Immediate,
            StopMode::Fast,
            StopMode::Immediate,
            StopMode::Fast,
        ]
    } else {
        &[StopMode::Immediate, StopMode::Fast]
    };
    for (n, mode) in rounds.iter().enumerate() {
        // A call that stays up throughout the outage.
        let long_call_number = format!("1399{n:05}00");
        let long_call = world.api.notice(&long_call_number, &long_contents(7)).await;
        world.carrier().wait_for(&long_call_number, "answered").await;
        notices.post(&world.api, 40);
        world
            .carrier()
            .wait_until("some calls", TIMEOUT, |events| {
                (carrier_calls(events).len() >= n * 41 + 10).then_some(())
            })
            .await;
        server.stop(*mode).await;
        wait_until_unhealthy(&world.node).await;
        assert_refused_clearly(&world).await;
        assert_eq!(
            world.carrier().count(&long_call_number, "ended"),
            0,
            "an active call continues"
        );
        server.restart().await;
        world.node.wait_until_healthy().await;
        notices.accepted.insert(long_call_number, long_call);
        notices.posted += 1;
        let ended = world
            .carrier()
            .wait_until("end of the call that was up", TIMEOUT, |events| {
                let to = format!("1399{n:05}00");
                let mut ended = events.iter().filter(|event| event["kind"] == "ended");
                ended.find(|event| event["to"] == to.as_str()).cloned()
            })
            .await;
        assert_eq!(ended["by"], "caller", "{ended}");
        assert!(ended["talked_ms"].as_u64() > Some(17_000), "the notice plays to its end: {ended}");
        notices.wait_until_accepted().await;
    }
    let half = notices.posted / 2;
    notices.verify(&world, half).await;
    assert!(world.node.terminate().await.success());
}

/// At each stop, some numbers are done, some are in a call and some are waiting.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn batch_resumes_when_the_server_is_back() {
    let mut server = Server::start().await;
    let mut world = world_on(&server).await;
    let to: Vec<String> = (0..600)
        .map(|n| format!("138{n:06}{}", ["10", "55", "13", "00", "12", "10"][n % 6]))
        .collect();
    let id = batch::send(&world.api, &to, &json!({})).await;
    for (mode, min_results) in [(StopMode::Immediate, 60), (StopMode::Fast, 200)] {
        let has_enough = |callbacks: &[Callback]| {
            (results::count_events(callbacks) >= min_results).then_some(())
        };
        world.customer.wait_until("some results", TIMEOUT, has_enough).await;
        server.stop(mode).await;
        wait_until_unhealthy(&world.node).await;
        assert_refused_clearly(&world).await;
        assert!(
            results::count_events(&world.customer.callbacks()) < to.len(),
            "inconclusive: the batch finished before the outage"
        );
        server.restart().await;
        world.node.wait_until_healthy().await;
    }
    batch::wait_and_verify(&world, &id, &to).await;
    assert!(world.node.terminate().await.success());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn connections_that_are_cut_off_go_unnoticed_by_customers() {
    let server = Server::start().await;
    let world = world_on(&server).await;
    let mut notices = Notices::new();
    notices.post(&world.api, 60);
    for _ in 0..if is_soak() { 100 } else { 8 } {
        tokio::time::sleep(Duration::from_millis(250)).await;
        server.disconnect_all();
    }
    notices.post(&world.api, 10);
    notices.verify(&world, 45).await;
    // Jobs continue too: a sweep runs every ten seconds.
    let sweeps_done = || async {
        let metrics = world.node.metrics().await;
        let line = metrics.lines().find(|line| {
            line.starts_with("yunling_jobs_total")
                && line.contains("sweep")
                && line.contains("done")
        });
        line.and_then(|line| line.rsplit(' ').next()?.parse::<f64>().ok()).unwrap_or(0.0)
    };
    let before = sweeps_done().await;
    let deadline = Instant::now() + TIMEOUT;
    while sweeps_done().await <= before {
        assert!(Instant::now() < deadline, "no sweep since the connections were cut off");
        tokio::time::sleep(POLL_INTERVAL * 20).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn hung_server_blocks_no_request_for_long() {
    let server = Server::start().await;
    let mut world = world_on(&server).await;
    let mut notices = Notices::new();
    notices.post(&world.api, 30);
    world
        .carrier()
        .wait_until("some calls", TIMEOUT, |events| {
            (carrier_calls(events).len() >= 8).then_some(())
        })
        .await;
    let frozen_at = Instant::now();
    server.freeze();
    wait_until_unhealthy(&world.node).await;
    assert_refused_clearly(&world).await;
    tokio::time::sleep(Duration::from_secs(20).saturating_sub(frozen_at.elapsed())).await;
    server.thaw();
    world.node.wait_until_healthy().await;
    notices.verify(&world, 15).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_nodes_on_one_database_share_the_work() {
    let server = Server::start().await;
    let mut world = world_on(&server).await;
    let tenant = std::fs::read(world.node.folder().join("tenant.yaml")).unwrap();
    let tenant: Value = serde_json::from_slice(&tenant).unwrap();
    let mut other = Node::start_beside(&world.node, "10001", &tenant).await;
    let mut notices = Notices::new();
    for _ in 0..10 {
        notices.post(&world.api, 4);
        notices.post(&other.api(), 4);
    }
    notices.wait_until_accepted().await;
    // A call that one node dials must not be dialled by the other.
    world
        .carrier()
        .wait_until("some calls", TIMEOUT, |events| {
            (carrier_calls(events).len() >= 20).then_some(())
        })
        .await;
    other.kill_9();
    // A killed process's node number is free for the next process in the same folder.
    other.restart().await;
    notices.verify(&world, 15).await;

    // A third process refuses to start with a node number that is in use.
    let mut settings = other.settings();
    let folder = tempfile::tempdir().unwrap();
    std::fs::create_dir(folder.path().join("data")).unwrap();
    let key = "data/secret.key";
    std::fs::copy(other.folder().join(key), folder.path().join(key)).unwrap();
    let ports = crate::support::ports::Ports::claim();
    settings["http"]["listen"] = json!(format!("127.0.0.1:{}", ports.nth(0)));
    settings["sip"]["listen"] = json!([format!("udp:127.0.0.1:{}", ports.nth(2))]);
    settings["rtp"]["ports"] = json!(ports.rtp());
    let config = folder.path().join("yunling.yaml");
    std::fs::write(&config, settings.to_string()).unwrap();
    std::fs::write(folder.path().join("tenant.yaml"), tenant.to_string()).unwrap();
    let (status, output) = crate::support::refused_start::refused_start(&config).await;
    assert!(!status.success() && output.contains("node 10001 is in use"), "{output}");
    assert!(world.node.terminate().await.success());
    assert!(other.terminate().await.success());
}

/// With one process per role, each wakes the others. If they relied on sweeps, each call would
/// start a second later and its callback five seconds later.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn single_role_processes_wake_each_other() {
    let server = Server::start().await;
    let (carrier, customer) = (Carrier::start(&[]).await, CustomerServer::start().await);
    let document = tenant::document(&[carrier.address()], &customer.url("/cdr"));
    let node =
        Node::start_as("api", &settings_for(&server.create_database().await), &document).await;
    let _others = [
        Worker::start_as("calls", &node, "10001").await,
        Worker::start_as("workers", &node, "10002").await,
    ];
    let started = Instant::now();
    for n in 0..5 {
        // A busy number, so the call ends at once.
        let accepted = node.api().notice(&format!("138{n:06}10"), &json!({})).await;
        customer.wait_for_result(&accepted.request_id).await;
    }
    let elapsed = started.elapsed();
    assert!(elapsed < Duration::from_secs(10), "five calls and their callbacks took {elapsed:?}");
}

/// Returns the peak number of answered calls, by the carrier's clock.
fn peak_concurrent_calls(events: &[Value]) -> i32 {
    let is_answer = |event: &&Value| event["kind"] == "answered";
    let answered: Vec<&Value> =
        events.iter().filter(is_answer).map(|event| &event["call"]).collect();
    let mut changes: Vec<(i64, i32)> = Vec::new();
    for event in events {
        let change = match event["kind"].as_str() {
            Some("answered") => 1,
            Some("ended") if answered.contains(&&event["call"]) => -1,
            _ => continue,
        };
        changes.push((event["at_us"].as_i64().unwrap(), change));
    }
    changes.sort_unstable();
    let active_calls = changes.iter().scan(0, |active_calls, (_, change)| {
        *active_calls += change;
        Some(*active_calls)
    });
    active_calls.max().unwrap_or_default()
}

/// Starts one node with a six-channel trunk.
async fn world_with_six_channels(server: &Server) -> World {
    let six_channels = |tenant: &mut Value| tenant["trunks"][0]["max_calls"] = json!(6);
    let settings = settings_for(&server.create_database().await);
    World::start(WorldConfig { settings, tenant: Some(&six_channels), ..WorldConfig::default() })
        .await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_joins_waits_for_the_channels_that_another_holds() {
    let server = Server::start().await;
    let world = world_with_six_channels(&server).await;
    let to: Vec<String> = (0..6).map(|n| format!("139{n:06}00")).collect();
    for to in &to {
        world.api.notice(to, &long_contents(4)).await;
        world.carrier().wait_for(to, "invite").await;
    }
    let second = world.node.add_second().await;
    for n in 0..3 {
        second.api().notice(&format!("138{n:06}00"), &json!({})).await;
    }
    world.customer.wait_for_count(9, 2 * TIMEOUT).await;
    let events = world.carrier().events();
    assert_eq!((carrier_calls(&events).len(), peak_concurrent_calls(&events)), (9, 6));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_trunk_has_no_more_calls_from_two_nodes_than_from_one() {
    let server = Server::start().await;
    let world = world_with_six_channels(&server).await;
    let second = world.node.add_second().await;
    let mut notices = Notices::new();
    for _ in 0..8 {
        notices.post(&world.api, 1);
        notices.post(&second.api(), 1);
    }
    notices.verify(&world, 4).await;
    let peak = peak_concurrent_calls(&world.carrier().events());
    assert_eq!(peak, 6, "the trunk's channels are all used, and never exceeded");
}
