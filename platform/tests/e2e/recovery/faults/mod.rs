//! A full disk, a locked database, shutdown with live calls, and failed starts. Calls continue, no
//! accepted request is lost, and the operator learns what is wrong and where.

#![expect(clippy::unwrap_used, reason = "tests")]

mod mistakes;

use std::net::{Ipv4Addr, TcpListener, UdpSocket};
use std::path::Path;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use mistakes::{MISTAKES, mistake, write_configuration};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

use crate::support::clients::api::{AcceptedNotice, Api, notice_body};
use crate::support::clients::batch;
use crate::support::clients::states::wait_for_state;
use crate::support::customer::Callback;
use crate::support::node::Node;
use crate::support::phones::carrier_calls::{
    assert_all_hung_up, assert_no_number_called_twice, carrier_calls,
};
use crate::support::ports::Ports;
use crate::support::process::Process;
use crate::support::refused_start::refused_start;
use crate::support::servers::disk::Disk;
use crate::support::servers::lock::SqliteWriteLock;
use crate::support::world::{World, WorldConfig};
use crate::support::{POLL_INTERVAL, TIMEOUT, results, tenant};

/// The code of `database_unavailable` in the error catalogue.
const DATABASE_UNAVAILABLE: &str = "50002";
/// Maximum time to flush pending writes once the database is back.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(20);

/// A number that answers at once and listens, for about 18 s with [`long_contents`].
const LISTENING_NUMBER: &str = "13800800100";
/// A number that rings for 8 s, then answers.
const LATE_ANSWER_NUMBER: &str = "13800800218";
/// The number whose call waits for a channel.
const QUEUED_NUMBER: &str = "13800800355";

fn long_contents() -> Value {
    let prompt = json!({ "type": "voice", "content": "prompt2.wav" });
    json!({ "contents": [prompt, prompt, prompt, prompt], "times": 2 })
}

fn long_queue_wait() -> Value {
    json!({ "calls": { "queue_max_wait": { "notices_s": 600 } } })
}

fn limit_channels(count: u32) -> impl Fn(&mut Value) {
    move |document| document["trunks"][0]["max_calls"] = json!(count)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn calls_go_on_while_the_disk_is_full_and_nothing_is_lost() {
    let disk = Disk::mount(32);
    let mut settings = long_queue_wait();
    settings["data_dir"] = json!(disk.path());
    settings["database"] =
        json!({ "url": format!("sqlite://{}", disk.path().join("yunling.db").display()) });
    let config =
        WorldConfig { settings, tenant: Some(&limit_channels(2)), ..WorldConfig::default() };
    let world = World::start(config).await;
    check_outage(world, || disk.fill()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn batch_resumes_when_disk_space_is_freed() {
    let disk = Disk::mount(48);
    let mut settings = long_queue_wait();
    settings["data_dir"] = json!(disk.path());
    settings["database"] =
        json!({ "url": format!("sqlite://{}", disk.path().join("yunling.db").display()) });
    let config =
        WorldConfig { settings, tenant: Some(&limit_channels(60)), ..WorldConfig::default() };
    let mut world = World::start(config).await;
    let to: Vec<String> = (0..600)
        .map(|n| format!("138{n:06}{}", ["10", "55", "13", "00", "12", "10"][n % 6]))
        .collect();
    let id = batch::send(&world.api, &to, &json!({})).await;
    // SQLite reuses its write-ahead log, so a full disk can still take about 20,000 numbers.
    let padding = (to.len()..100_000).map(|n| format!("137{n:08}"));
    let too_many: Vec<String> = to.iter().cloned().chain(padding).collect();
    let second_batch = batch::body(&too_many, &json!({}));
    for min_results in [60, 200] {
        let has_enough = |callbacks: &[Callback]| {
            (results::count_events(callbacks) >= min_results).then_some(())
        };
        world.customer.wait_until("some results", TIMEOUT, has_enough).await;
        let full = disk.fill();
        // Another batch is refused as a whole, with a clear error.
        let refused = world.api.send(Method::POST, &batch::path(), Some(&second_batch)).await;
        assert_eq!(refused.body["errorCode"], DATABASE_UNAVAILABLE, "{refused:?}");
        post_until_refused(&world.api).await;
        wait_until_unhealthy(&world.node, "database").await;
        assert!(
            results::count_events(&world.customer.callbacks()) < to.len(),
            "inconclusive: the batch finished before the outage"
        );
        drop(full);
        world.node.wait_until_healthy().await;
    }
    batch::wait_and_verify(&world, &id, &to).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn calls_go_on_while_another_process_holds_the_database_and_nothing_is_lost() {
    let config = WorldConfig {
        settings: long_queue_wait(),
        tenant: Some(&limit_channels(2)),
        ..WorldConfig::default()
    };
    let world = World::start(config).await;
    let database = world.node.data_dir().join("yunling.db");
    check_outage(world, || SqliteWriteLock::acquire(&database)).await;
}

/// Starts an outage with one call connected, one ringing and one queued. The database rejects
/// writes until the first two have ended and 15 s have passed.
async fn check_outage<Guard>(mut world: World, start_outage: impl FnOnce() -> Guard) {
    let connected_call = world.api.notice(LISTENING_NUMBER, &long_contents()).await;
    wait_for_state(&world.api, &connected_call, "answered").await;
    let ringing = world.api.notice(LATE_ANSWER_NUMBER, &json!({ "times": 1 })).await;
    wait_for_state(&world.api, &ringing, "ringing").await;
    let queued = world.api.notice(QUEUED_NUMBER, &json!({ "times": 1 })).await;
    let mut accepted = vec![connected_call.clone(), ringing.clone(), queued.clone()];

    let started = Instant::now();
    let outage = start_outage();
    accepted.extend(post_until_refused(&world.api).await);
    wait_until_unhealthy(&world.node, "database").await;
    assert_eq!(world.carrier().count(LISTENING_NUMBER, "ended"), 0, "the call survives the outage");
    for (to, name) in
        [(LISTENING_NUMBER, "the connected call"), (LATE_ANSWER_NUMBER, "the ringing call")]
    {
        let ended = world.carrier().wait_for(to, "ended").await;
        assert_eq!(ended["by"], "caller", "{name} ended properly: {ended}");
        assert!(ended["talked_ms"].as_u64() > Some(1_000), "{name} lasted over 1 s: {ended}");
    }
    tokio::time::sleep(Duration::from_secs(15).saturating_sub(started.elapsed())).await;
    assert_eq!(
        world.carrier().count(QUEUED_NUMBER, "invite"),
        0,
        "a call that cannot be stored is not dialled, even with a free channel"
    );
    let (status, body) = world.node.healthz().await.expect("healthz responds");
    assert_eq!(status, 503, "{body}");
    assert!(world.customer.callbacks().is_empty(), "no callback is sent for an unstored result");

    drop(outage);
    let recovered_at = Instant::now();
    world.node.wait_until_healthy().await;
    for (call, name) in [(&connected_call, "the connected call"), (&ringing, "the ringing call")] {
        let result = world.customer.wait_for_result(&call.request_id).await.json();
        assert_eq!(result["result"], "0", "{name}: {result}");
        assert_eq!(result["answertime"].as_str().map(str::len), Some(14), "{name}: {result}");
        let record = world.api.call(&call.call_id).await;
        assert_eq!(record["state"], "ended", "{name}: {record}");
    }
    assert!(
        recovered_at.elapsed() < CATCH_UP_TIMEOUT,
        "records came only after {:?}",
        recovered_at.elapsed()
    );
    accepted.push(world.api.notice("13800800455", &json!({ "times": 1 })).await);
    for call in &accepted {
        let result = world.customer.wait_for_result(&call.request_id).await;
        assert_eq!(result.field("result"), "0", "{}", result.json());
    }
    assert_eq!(results::by_request(&world.customer.callbacks()).len(), accepted.len());
    let dialled_calls = carrier_calls(&world.carrier().events());
    assert_no_number_called_twice(&dialled_calls);
    assert_all_hung_up(&dialled_calls);
}

/// The index of the next callee of [`post_until_refused`].
static NEXT_CALLEE: AtomicU32 = AtomicU32::new(0);

/// Posts notices until the platform reports that it cannot store them. Returns those that it still
/// accepted, since a log file may have some space left.
async fn post_until_refused(api: &Api) -> Vec<AcceptedNotice> {
    let mut accepted = Vec::new();
    let deadline = Instant::now() + TIMEOUT;
    for n in 0_u32.. {
        // Use a new number each time, so that any duplicate call is the product's fault.
        let to = format!("13981{:04}55", NEXT_CALLEE.fetch_add(1, Ordering::Relaxed) % 10_000);
        let reply = api.post_notice(&notice_body(&to, &json!({ "times": 1 }))).await;
        if reply.body["statusCode"] != "0" {
            assert_eq!(reply.body["statusCode"], "-5", "{reply:?}");
            assert_eq!(reply.body["errorCode"], DATABASE_UNAVAILABLE, "{reply:?}");
            assert!(reply.body["errorDetail"].as_str().is_some_and(|text| text.len() > 10));
            assert!(reply.headers.contains_key("retry-after"), "{reply:?}");
            break;
        }
        accepted.push(AcceptedNotice::from_reply(&to, &reply));
        assert!(Instant::now() < deadline, "{n} notices were accepted without a database");
    }
    accepted
}

async fn wait_until_unhealthy(node: &Node, reason: &str) {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let health = node.healthz().await;
        if let Some((503, body)) = &health
            && body.contains(reason)
        {
            return;
        }
        assert!(Instant::now() < deadline, "no 503 for {reason} within {TIMEOUT:?}: {health:?}");
        tokio::time::sleep(POLL_INTERVAL * 10).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn shutdown_lets_calls_end_dials_nothing_more_and_loses_nothing() {
    let config = WorldConfig {
        settings: long_queue_wait(),
        tenant: Some(&limit_channels(1)),
        ..WorldConfig::default()
    };
    let mut world = World::start(config).await;
    let connected_call = world.api.notice(LISTENING_NUMBER, &long_contents()).await;
    wait_for_state(&world.api, &connected_call, "answered").await;
    let queued = world.api.notice(QUEUED_NUMBER, &json!({ "times": 1 })).await;
    wait_for_state(&world.api, &queued, "queued").await;

    world.node.process().signal("TERM");
    wait_until_unhealthy(&world.node, "draining").await;
    // A request during the drain gets a response: it is accepted for the next start, or refused
    // with Retry-After.
    let late = notice_body("13800800455", &json!({ "times": 1 }));
    let late = world.api.post_notice(&late).await;
    let late = match late.body["statusCode"].as_str() {
        Some("0") => Some(AcceptedNotice::from_reply("13800800455", &late)),
        Some("-5") => {
            assert!(late.headers.contains_key("retry-after"), "{late:?}");
            None
        }
        _ => panic!("{late:?}"),
    };
    let deadline = Instant::now() + TIMEOUT;
    let status = loop {
        if let Some(status) = world.node.exited() {
            break status;
        }
        assert!(Instant::now() < deadline, "the node did not exit");
        tokio::time::sleep(POLL_INTERVAL).await;
    };
    assert_eq!(status.code(), Some(0), "{status}");
    let ended = world.carrier().wait_for(LISTENING_NUMBER, "ended").await;
    assert_eq!(ended["by"], "caller", "{ended}");
    // Two plays of four 1.9 s phrases, with their pauses.
    assert!(ended["talked_ms"].as_u64() > Some(14_000), "the notice plays to its end: {ended}");
    assert_eq!(world.carrier().count(QUEUED_NUMBER, "invite"), 0, "no dialling during shutdown");

    world.node.restart().await;
    for call in [Some(connected_call), Some(queued), late].iter().flatten() {
        let result = world.customer.wait_for_result(&call.request_id).await;
        assert_eq!(result.field("result"), "0", "{}", result.json());
    }
    let results = results::by_request(&world.customer.callbacks());
    assert!(results.values().all(|result| result["result"] == "0"), "{results:?}");
    let dialled_calls = carrier_calls(&world.carrier().events());
    assert_no_number_called_twice(&dialled_calls);
    assert_all_hung_up(&dialled_calls);
}

/// This test waits for the 30 s request body timeout.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn incomplete_sign_ins_time_out_and_block_no_others() {
    let mut document = tenant::document(&[], "http://127.0.0.1:9/cdr");
    document["accounts"][0]["caller_ids"] = json!([]);
    let node = Node::start(&json!({}), &document).await;
    let address = node.settings()["http"]["listen"].as_str().unwrap().to_owned();
    let head = "POST /api/v1/sessions HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n\
                Content-Length: 60\r\n\r\n{\"email\":";
    let mut slow_clients = Vec::new();
    for _ in 0..50 {
        let mut stream = TcpStream::connect(&address).await.unwrap();
        stream.write_all(head.as_bytes()).await.unwrap();
        slow_clients.push(stream);
    }
    let wrong_credentials = json!({ "email": "nobody@example.com", "password": "wrong" });
    let complete =
        node.api().send(Method::POST, "/api/v1/sessions", Some(&wrong_credentials)).await;
    assert_eq!(complete.body["code"], "sign_in_refused", "{complete:?}");
    for mut stream in slow_clients {
        let mut response = vec![0; 4_096];
        let read = tokio::time::timeout(TIMEOUT, stream.read(&mut response)).await;
        let length = read.expect("the server times out a slow client").unwrap();
        let response = String::from_utf8_lossy(&response[..length]);
        assert!(
            response.starts_with("HTTP/1.1 400") && response.contains("within 30 s"),
            "{response}"
        );
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_second_process_with_the_same_node_number_refuses_to_start() {
    let mut world = World::start_default().await;
    let ports = Ports::claim();
    let text = std::fs::read_to_string(world.node.folder().join("yunling.yaml")).unwrap();
    let mut settings: Value = serde_json::from_str(&text).unwrap();
    settings["http"]["listen"] = json!(format!("127.0.0.1:{}", ports.nth(0)));
    settings["sip"]["listen"] = json!([format!("udp:127.0.0.1:{}", ports.nth(2))]);
    settings["rtp"]["ports"] = json!(ports.rtp());
    let second = world.node.folder().join("second.yaml");
    std::fs::write(&second, settings.to_string()).unwrap();

    let (status, output) = refused_start(&second).await;
    assert!(!status.success(), "{output}");
    assert!(output.contains("node 10000 is in use"), "{output}");
    assert!(output.contains("another `node`"), "the error suggests a fix: {output}");

    world.node.wait_until_healthy().await;
    let accepted = world.api.notice("13800900155", &json!({ "times": 1 })).await;
    let result = world.customer.wait_for_result(&accepted.request_id).await;
    assert_eq!(result.field("result"), "0", "the first node still places calls: {}", result.json());
}

/// A node that cannot bind its HTTP port dials nothing. The queued rows wait for a successful
/// start.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn taken_http_port_is_reported_before_any_dialling() {
    let mut world =
        World::start(WorldConfig { settings: long_queue_wait(), ..WorldConfig::default() }).await;
    world.node.kill_9();
    let config = world.node.folder().join("yunling.yaml");
    let queued = queue_without_dialling(&mut world, &config).await;

    let address = world.node.url().trim_start_matches("http://").to_owned();
    let occupied = TcpListener::bind(&address).unwrap();
    let (status, output) = refused_start(&config).await;
    assert!(!status.success(), "{output}");
    assert!(output.contains("http.listen") && output.contains(&address), "{output}");
    let dialled = carrier_calls(&world.carrier().events());
    assert!(dialled.is_empty(), "phones rang before the start had failed: {dialled:?}");

    drop(occupied);
    world.node.restart().await;
    for call in &queued {
        let result = world.customer.wait_for_result(&call.request_id).await;
        assert_eq!(result.field("result"), "0", "{}", result.json());
    }
    assert_no_number_called_twice(&carrier_calls(&world.carrier().events()));
}

async fn wait_until_serving(node: &Node, process: &mut Process) {
    let deadline = Instant::now() + TIMEOUT;
    while node.healthz().await.is_none_or(|(status, _)| status != 200) {
        process.assert_running();
        assert!(Instant::now() < deadline, "the node did not become healthy");
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Queues notices through an API-only process, then kills it.
async fn queue_without_dialling(world: &mut World, config: &Path) -> Vec<AcceptedNotice> {
    let arguments = ["serve", "--config", config.to_str().unwrap(), "--roles", "api"];
    let output = config.with_extension("api.log");
    let mut only_api = Process::start("api", &arguments, &output);
    wait_until_serving(&world.node, &mut only_api).await;
    let mut queued = Vec::new();
    for n in 0..20 {
        let to = format!("1380100{n:02}55");
        queued.push(world.api.notice(&to, &json!({ "times": 1 })).await);
    }
    only_api.kill_9();
    assert!(world.carrier().events().iter().all(|event| event["kind"] != "invite"));
    queued
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn configuration_error_gives_location_and_expected_value() {
    let ports = Ports::claim();
    for mistake in MISTAKES {
        let folder = tempfile::tempdir().unwrap();
        write_configuration(folder.path(), &ports, mistake);
        let (status, output) = refused_start(&folder.path().join("yunling.yaml")).await;
        let context = format!("{} -> {}: {status}, {output}", mistake.from, mistake.to);
        assert!(status.code().is_some_and(|code| code != 0), "{context}");
        assert!(
            output.contains(mistake.location),
            "no location {:?} in {context}",
            mistake.location
        );
        for expected in mistake.fragments {
            assert!(output.contains(expected), "no {expected:?} in {context}");
        }
        assert!(!output.contains("panicked"), "{context}");
    }
    // The node starts without a mistake, so each failure above was caused by its mistake.
    let folder = tempfile::tempdir().unwrap();
    write_configuration(folder.path(), &ports, &mistake("", "", "", "", &[]));
    let config = folder.path().join("yunling.yaml");
    let arguments = ["serve", "--config", config.to_str().unwrap()];
    let mut process = Process::start("node", &arguments, &folder.path().join("node.log"));
    let health = format!("http://127.0.0.1:{}/healthz", ports.nth(0));
    let deadline = Instant::now() + TIMEOUT;
    while reqwest::get(&health).await.ok().is_none_or(|response| response.status() != 200) {
        process.assert_running();
        assert!(Instant::now() < deadline, "the node did not become healthy");
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_sip_port_that_is_taken_is_named() {
    let ports = Ports::claim();
    let occupied = UdpSocket::bind((Ipv4Addr::LOCALHOST, ports.nth(2))).unwrap();
    let folder = tempfile::tempdir().unwrap();
    write_configuration(folder.path(), &ports, &mistake("", "", "", "", &[]));
    let (status, output) = refused_start(&folder.path().join("yunling.yaml")).await;
    assert!(!status.success(), "{output}");
    let address = occupied.local_addr().unwrap().to_string();
    assert!(output.contains("sip.listen") && output.contains(&address), "{output}");
    assert!(output.contains("in use"), "{output}");
}
