//! `kill -9` during exports and pushes. The next process resumes from the last checkpoint, the file
//! is byte-identical, and every record is pushed in exactly one callback.
//!
//! `YUNLING_SOAK=1` kills more often.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use reqwest::Method;
use serde_json::{Value, json};

use crate::support::clients::api::Api;
use crate::support::customer::CustomerServer;
use crate::support::node::Node;
use crate::support::rng::is_soak;
use crate::support::{POLL_INTERVAL, TIMEOUT, legs, tenant};

/// Enough legs for an export to take several seconds. There are three conversations for every four
/// legs.
const LEGS: u64 = 60_000;
/// Number of legs in the push test.
const PUSH_LEGS: u64 = 10_000;

/// A node with CDRs, and the receiver of its pushes.
struct World {
    node: Node,
    customer: CustomerServer,
    api: Api,
}

impl World {
    async fn start(count: u64) -> Self {
        let customer = CustomerServer::start().await;
        let mut document = tenant::document(&[], &customer.url("/result"));
        document["accounts"][0]["caller_ids"] = json!([]);
        document["accounts"][0]["applications"][0]["cdr_url"] = json!(customer.url("/cdr"));
        let node = Node::start(&json!({}), &document).await;
        let url = node.settings()["database"]["url"].as_str().unwrap().to_owned();
        legs::insert_legs(&url, count).await;
        let api = node.api();
        Self { node, customer, api }
    }

    /// Requests an export and returns its ID.
    async fn create_export(&self, path: &str, body: &Value) -> String {
        let reply = self.api.send(Method::POST, path, Some(body)).await;
        let export =
            if reply.body["export"].is_null() { &reply.body } else { &reply.body["export"] };
        export["id"].as_str().unwrap_or_else(|| panic!("{path}: {reply:?}")).to_owned()
    }

    async fn export(&self, id: &str) -> Value {
        self.api.get(&format!("/api/v1/cdr-exports/{id}")).await.body
    }

    /// Waits until an export satisfies `condition`. Fails if it stops making progress.
    async fn until(
        &self,
        id: &str,
        description: &str,
        condition: impl Fn(&Value) -> bool,
    ) -> Value {
        let (mut deadline, mut written) = (Instant::now() + TIMEOUT, 0);
        loop {
            let export = self.export(id).await;
            assert_ne!(export["state"], "failed", "{export}");
            if condition(&export) {
                return export;
            }
            if records(&export) > written {
                (deadline, written) = (Instant::now() + TIMEOUT, records(&export));
            }
            assert!(Instant::now() < deadline, "not within {TIMEOUT:?}: {description}: {export}");
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    async fn wait_until_ready(&self, id: &str) -> Value {
        self.until(id, "ready", |export| export["state"] == "ready").await
    }

    async fn kill_and_restart(&mut self) {
        self.node.kill_9();
        self.node.restart().await;
    }

    fn file(&self, id: &str, format: &str) -> Vec<u8> {
        std::fs::read(self.node.data_dir().join(format!("exports/{id}.{format}"))).unwrap()
    }
}

fn records(export: &Value) -> u64 {
    export["records"].as_u64().unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn killed_export_resumes_and_produces_the_same_file() {
    let mut world = World::start(LEGS).await;
    // JSON Lines is the simplest format, so only a soak run covers it.
    let formats = if is_soak() { &["csv", "xlsx", "jsonl"][..] } else { &["csv", "xlsx"] };
    let kills = if is_soak() { 5 } else { 1 };
    let (mut baselines, mut kills_during_export) = (Vec::new(), 0);
    for format in formats {
        baselines
            .push(world.create_export("/api/v1/cdr-exports", &json!({ "format": format })).await);
    }
    let mut killed = Vec::new();
    for (format, baseline) in formats.iter().zip(&baselines) {
        let export = world.wait_until_ready(baseline).await;
        assert_eq!(records(&export), LEGS * 3 / 4, "{format}: {export}");
        killed.push(world.create_export("/api/v1/cdr-exports", &json!({ "format": format })).await);
    }
    for ((format, baseline), killed) in formats.iter().zip(&baselines).zip(&killed) {
        let mut records_written = 0;
        for _ in 0..kills {
            let is_further =
                |export: &Value| records(export) > records_written || export["state"] == "ready";
            let before_kill = world.until(killed, "a checkpoint", is_further).await;
            if before_kill["state"] == "ready" {
                break;
            }
            world.kill_and_restart().await;
            kills_during_export += 1;
            let after_restart = world.export(killed).await;
            records_written = records(&after_restart);
            assert!(
                records_written >= records(&before_kill),
                "{format}: {after_restart} after {before_kill}"
            );
        }
        let export = world.wait_until_ready(killed).await;
        assert_eq!(records(&export), LEGS * 3 / 4, "{format}: {export}");
        let is_identical = world.file(killed, format) == world.file(baseline, format);
        assert!(is_identical, "{format}: the file differs from the baseline");
    }
    assert!(kills_during_export > 0, "no kill happened during an export");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_killed_push_sends_each_record_in_exactly_one_callback() {
    let mut world = World::start(PUSH_LEGS).await;
    let kills = if is_soak() { 10 } else { 2 };
    // Push all but the first hundred legs.
    let first_leg = 100;
    let push = world
        .create_export("/api/v1/cdrs/push", &json!({ "since": legs::start_time(first_leg) }))
        .await;
    for kill in 1..=kills {
        let received = world.customer.wait_for_count(kill, TIMEOUT).await;
        assert!(received.len() >= kill);
        world.kill_and_restart().await;
    }
    let export = world.wait_until_ready(&push).await;
    assert_eq!(records(&export), (PUSH_LEGS - first_leg) * 3 / 4);
    let expected: BTreeSet<String> = legs::conversations(first_leg, PUSH_LEGS).collect();
    let pushed = world
        .customer
        .wait_until("every record", Duration::from_secs(30), |callbacks| {
            // A repeated callback has the same body.
            let mut bodies = BTreeMap::new();
            for callback in callbacks {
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
}
