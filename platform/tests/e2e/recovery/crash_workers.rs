//! Two `workers` processes share one PostgreSQL database, and one is killed in mid-job. The other
//! takes over without loss or duplication, and the operator sees the failure.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use reqwest::Method;
use serde_json::{Value, json};
use yunling_store::cdrs::exports::{ExportState, cross_tenant};
use yunling_store::{OpenOptions, Store};

use crate::support::clients::operator::Operator;
use crate::support::customer::{CustomerServer, ResponseMode, Verify as _};
use crate::support::node::Node;
use crate::support::servers::postgres::Server;
use crate::support::worker::Worker;
use crate::support::{POLL_INTERVAL, TIMEOUT, legs, tenant};

/// Enough legs for the push and the export to take several seconds.
const LEGS: u64 = 60_000;
/// The receiver's response time, so that callbacks are still in flight at the kill.
const RECEIVER_DELAY: Duration = Duration::from_millis(100);
/// Allows for the half minute during which a dead node is still considered alive.
const TAKEOVER_TIMEOUT: Duration = Duration::from_secs(90);

/// Waits until the export is being written, and returns the node that writes it.
async fn exporting_node(store: &Store, id: &str) -> String {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let export = cross_tenant::get(store.reader(), id).await.unwrap().unwrap();
        assert_ne!(export.state, ExportState::Ready, "inconclusive: the export ended too soon");
        if export.progress.records > 0 {
            return export.node.unwrap();
        }
        assert!(Instant::now() < deadline, "no worker started the export: {export:?}");
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn other_worker_takes_over_from_a_killed_one() {
    let server = Server::start().await;
    let customer = CustomerServer::start().await;
    customer.respond_with(ResponseMode::Slow(RECEIVER_DELAY));
    let mut document = tenant::document(&[], &customer.url("/result"));
    document["accounts"][0]["caller_ids"] = json!([]);
    document["accounts"][0]["applications"][0]["cdr_url"] = json!(customer.url("/cdr"));
    let url = server.create_database().await;
    let settings = json!({ "database": { "url": url } });
    // This node serves the API and runs no jobs.
    let mut node = Node::start_as("api", &settings, &document).await;
    let (api, operator) = (node.api(), Operator::new(&node));
    legs::insert_legs(&url, LEGS).await;
    let store = Store::open(&url, OpenOptions::default()).await.unwrap();

    let create_export = async |path: &str, body: &Value| {
        let reply = api.send(Method::POST, path, Some(body)).await;
        let export = reply.body.get("export").unwrap_or(&reply.body).clone();
        export["id"].as_str().unwrap_or_else(|| panic!("{path}: {reply:?}")).to_owned()
    };
    let push = create_export("/api/v1/cdrs/push", &json!({ "since": legs::start_time(0) })).await;
    let file = create_export("/api/v1/cdr-exports", &json!({ "format": "csv" })).await;
    assert_eq!(operator.queue("exports").await["waiting"], 2, "jobs wait until a worker starts");

    let mut workers =
        [Worker::start_beside(&node, "10001").await, Worker::start_beside(&node, "10002").await];
    for (path, status, expected_text) in
        [("/healthz", 200, "\"ok\""), ("/metrics", 200, "# TYPE "), ("/api/v1/me", 404, "")]
    {
        let (actual_status, text) = workers[0].get(path).await;
        assert!(
            actual_status == status && text.contains(expected_text),
            "{path}: {actual_status} {text}"
        );
    }
    let exporter = exporting_node(&store, &file).await;
    let killed = workers.iter_mut().find(|worker| worker.number() == exporter).unwrap();
    killed.kill_9();

    let records = LEGS * 3 / 4;
    for id in [&push, &file] {
        let deadline = Instant::now() + TAKEOVER_TIMEOUT;
        loop {
            let export = api.get(&format!("/api/v1/cdr-exports/{id}")).await.body;
            if export["state"] == "ready" {
                assert_eq!(export["records"], records, "{export}");
                break;
            }
            assert!(
                Instant::now() < deadline,
                "not taken over within {TAKEOVER_TIMEOUT:?}: {export}"
            );
            tokio::time::sleep(POLL_INTERVAL * 10).await;
        }
    }
    let expected: BTreeSet<String> = legs::conversations(0, LEGS).collect();
    let pushed = customer
        .wait_until("every record", TIMEOUT, |callbacks| {
            // A repeated callback has the same body.
            let mut bodies = BTreeMap::new();
            for callback in callbacks {
                callback.verify().unwrap();
                let before = bodies.insert(callback.id().to_owned(), callback.body.clone());
                assert!(before.is_none_or(|before| before == callback.body));
            }
            let pushed: Vec<String> =
                bodies.values().flat_map(|body| legs::conversation_sids(body)).collect();
            (pushed.len() >= expected.len()).then_some(pushed)
        })
        .await;
    assert_eq!(pushed.len(), expected.len(), "no record is in two callbacks");
    assert!(pushed.into_iter().collect::<BTreeSet<_>>() == expected, "every record is delivered");

    // The operator sees that a process died during the job.
    let deadline = Instant::now() + TAKEOVER_TIMEOUT;
    loop {
        let exports = operator.queue("exports").await;
        if exports["lastError"].as_str().is_some_and(|error| error.contains(&exporter)) {
            assert_eq!(exports["waiting"], 0, "{exports}");
            break;
        }
        assert!(Instant::now() < deadline, "the worker's crash was not reported: {exports}");
        tokio::time::sleep(POLL_INTERVAL * 10).await;
    }
    let dead_letters = operator.request(Method::GET, "/api/v1/jobs/dead-letters").await;
    assert_eq!(dead_letters, json!({ "deadLetters": [] }), "one crash creates no dead letter");

    // The killed worker can start again.
    let killed = workers.iter_mut().find(|worker| worker.number() == exporter).unwrap();
    killed.restart().await;
    store.close().await.unwrap();
    assert!(node.terminate().await.success());
}
