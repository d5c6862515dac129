//! Two processes with the role `workers` on one PostgreSQL share the work; one of them is killed in
//! the middle of it. The other takes over: nothing is lost, nothing is done twice, and the operator
//! sees what happened.

#![expect(clippy::unwrap_used, reason = "a failed look-up is a failed test")]

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use crate::support::customer::{Answer, Customer};
use crate::support::node::Node;
use crate::support::operator::Operator;
use crate::support::postgres::Server;
use crate::support::worker::Worker;
use crate::support::{LOOK, PATIENCE, legs, tenant};
use reqwest::Method;
use serde_json::{Value, json};
use yunling_store::exports::{ExportState, platform_side};
use yunling_store::{OpenOptions, Store};

/// Legs that are pushed and exported, which takes some seconds.
const LEGS: u64 = 60_000;
/// How long the receiver takes for a callback: they are still being delivered when somebody is killed.
const SLOW: Duration = Duration::from_millis(100);
/// A dead node is believed to live for half a minute.
const TAKE_OVER: Duration = Duration::from_secs(90);

/// The node that is in the middle of writing an export.
async fn writer_of(store: &Store, id: &str) -> String {
    let deadline = Instant::now() + PATIENCE;
    loop {
        let export = platform_side::get(store.reader(), id).await.unwrap().unwrap();
        assert_ne!(export.state, ExportState::Ready, "it was over at once: nothing is proven");
        if export.progress.records > 0 {
            return export.node.unwrap();
        }
        assert!(Instant::now() < deadline, "nobody writes it: {export:?}");
        tokio::time::sleep(LOOK).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_a_killed_worker_was_at_is_taken_over_by_the_other() {
    let server = Server::start().await;
    let customer = Customer::start().await;
    customer.answer(Answer::Slow(SLOW));
    let mut document = tenant::document(&[], &customer.url("/result"));
    document["accounts"][0]["caller_ids"] = json!([]);
    document["accounts"][0]["applications"][0]["cdr_url"] = json!(customer.url("/cdr"));
    let url = server.database().await;
    let settings = json!({ "database": { "url": url } });
    // It serves, and does no work.
    let mut node = Node::start_as("api", &settings, &document).await;
    let (api, operator) = (node.api(), Operator::of(&node));
    legs::fill(&url, LEGS).await;
    let store = Store::open(&url, OpenOptions::default()).await.unwrap();

    let order = async |path: &str, body: &Value| {
        let reply = api.send(Method::POST, path, Some(body)).await;
        let whole = reply.body.get("export").unwrap_or(&reply.body).clone();
        whole["id"].as_str().unwrap_or_else(|| panic!("{path}: {reply:?}")).to_owned()
    };
    let push = order("/api/v1/cdrs/push", &json!({ "since": legs::stamp(0) })).await;
    let file = order("/api/v1/cdr-exports", &json!({ "format": "csv" })).await;
    assert_eq!(operator.queue("exports").await["waiting"], 2, "nobody works yet");

    let mut workers =
        [Worker::start_beside(&node, "10001").await, Worker::start_beside(&node, "10002").await];
    for (path, status, told) in
        [("/healthz", 200, "\"ok\""), ("/metrics", 200, "# TYPE "), ("/api/v1/me", 404, "")]
    {
        let (found, text) = workers[0].get(path).await;
        assert!(found == status && text.contains(told), "{path}: {found} {text}");
    }
    let at_it = writer_of(&store, &file).await;
    let killed = workers.iter_mut().find(|worker| worker.number() == at_it).unwrap();
    killed.kill_9();

    let records = LEGS * 3 / 4;
    for id in [&push, &file] {
        let deadline = Instant::now() + TAKE_OVER;
        loop {
            let export = api.get(&format!("/api/v1/cdr-exports/{id}")).await.body;
            if export["state"] == "ready" {
                assert_eq!(export["records"], records, "{export}");
                break;
            }
            assert!(Instant::now() < deadline, "not taken over within {TAKE_OVER:?}: {export}");
            tokio::time::sleep(LOOK * 10).await;
        }
    }
    let expected: BTreeSet<String> = legs::conversations(0, LEGS).collect();
    let told = customer
        .wait_until("every record", PATIENCE, |callbacks| {
            // A callback that comes again is the same.
            let mut bodies = BTreeMap::new();
            for callback in callbacks {
                callback.verify().unwrap();
                let before = bodies.insert(callback.id().to_owned(), callback.body.clone());
                assert!(before.is_none_or(|before| before == callback.body));
            }
            let told: Vec<String> = bodies.values().flat_map(|body| legs::told(body)).collect();
            (told.len() >= expected.len()).then_some(told)
        })
        .await;
    assert_eq!(told.len(), expected.len(), "no record is in two callbacks");
    assert!(told.into_iter().collect::<BTreeSet<_>>() == expected, "each is in one");

    // The operator sees that a process ended in the midst of it.
    let deadline = Instant::now() + TAKE_OVER;
    loop {
        let exports = operator.queue("exports").await;
        if exports["lastError"].as_str().is_some_and(|error| error.contains(&at_it)) {
            assert_eq!(exports["waiting"], 0, "{exports}");
            break;
        }
        assert!(Instant::now() < deadline, "nobody says what happened: {exports}");
        tokio::time::sleep(LOOK * 10).await;
    }
    let letters = operator.ask(Method::GET, "/api/v1/jobs/dead-letters").await;
    assert_eq!(letters, json!({ "deadLetters": [] }), "once is no reason to give anything up");

    // It comes back, and there is work for it.
    let killed = workers.iter_mut().find(|worker| worker.number() == at_it).unwrap();
    killed.restart().await;
    store.close().await.unwrap();
    assert!(node.terminate().await.success());
}
