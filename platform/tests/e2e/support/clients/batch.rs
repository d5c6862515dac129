//! Batch helpers: requests, per-number results and progress.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::time::{Duration, Instant};

use reqwest::Method;
use serde_json::{Value, json};

use super::api::{Api, notice_body};
use crate::support::customer::{Callback, Verify as _};
use crate::support::node::merge;
use crate::support::phones::carrier_calls::{
    assert_all_hung_up, assert_no_number_called_twice, carrier_calls,
};
use crate::support::tenant::ACCOUNT;
use crate::support::world::World;
use crate::support::{POLL_INTERVAL, TIMEOUT};

pub(crate) fn path() -> String {
    format!("/Accounts/{ACCOUNT}/BatchVoiceNotices")
}

/// Builds a batch request that plays a short text once, with `fields` merged over it.
pub(crate) fn body(to: &[String], fields: &Value) -> Value {
    let short = json!({ "contents": [{ "type": "digits", "content": "12" }], "times": 1 });
    let mut body = notice_body(&to.join(","), &json!({}));
    body["contents"] = Value::Null;
    merge(&mut body, &short);
    merge(&mut body, fields);
    body
}

/// Submits a batch that must be accepted, and returns its `requestid`.
pub(crate) async fn send(api: &Api, to: &[String], fields: &Value) -> String {
    let reply = api.send(Method::POST, &path(), Some(&body(to, fields))).await;
    assert_eq!(reply.body["statusCode"], "0", "the batch was refused: {reply:?}");
    assert!(reply.body.get("callid").is_none(), "{reply:?}");
    reply.body["requestid"].as_str().unwrap().to_owned()
}

/// Returns a batch's progress.
pub(crate) async fn progress(api: &Api, id: &str) -> Value {
    let reply = api.get(&format!("/api/v1/batches/{id}")).await;
    assert_eq!(reply.status, 200, "{reply:?}");
    let counts = reply.body["counts"].as_object().unwrap();
    let sum: u64 = counts.values().map(|count| count.as_u64().unwrap()).sum();
    assert_eq!(reply.body["total"], sum, "the counts add up: {}", reply.body);
    reply.body
}

/// Pauses, resumes or cancels a batch.
pub(crate) async fn change(api: &Api, id: &str, action: &str) -> Value {
    let reply = api.send(Method::POST, &format!("/api/v1/batches/{id}/{action}"), None).await;
    assert_eq!(reply.status, 200, "{action}: {reply:?}");
    reply.body
}

/// Polls until the batch's progress satisfies `condition`. `name` appears in the failure message.
pub(crate) async fn wait_until(
    api: &Api,
    id: &str,
    name: &str,
    timeout: Duration,
    condition: impl Fn(&Value) -> bool,
) -> Value {
    let deadline = Instant::now() + timeout;
    loop {
        let batch = progress(api, id).await;
        if condition(&batch) {
            return batch;
        }
        assert!(Instant::now() < deadline, "not {name} within {timeout:?}: {batch}");
        tokio::time::sleep(POLL_INTERVAL * 5).await;
    }
}

/// Returns a batch's results by `to`. Panics if a signature is wrong, a repeated callback differs,
/// or a number has two events.
pub(crate) fn by_number(callbacks: &[Callback], request: &str) -> BTreeMap<String, Value> {
    let mut events: HashMap<&str, &Callback> = HashMap::new();
    let mut results = BTreeMap::new();
    for callback in callbacks.iter().filter(|candidate| candidate.field("requestid") == request) {
        if let Err(error) = callback.verify() {
            panic!("the signature of {} is wrong: {error}", callback.id());
        }
        if let Some(first) = events.insert(callback.id(), callback) {
            assert_eq!(first.body, callback.body, "redelivery of {} differs", callback.id());
            continue;
        }
        let to = callback.field("to");
        if let Some(other) = results.insert(to.clone(), callback.json()) {
            panic!("{to} has two events: {other} and {}", callback.json());
        }
    }
    results
}

/// Waits for a batch to finish and returns its progress. Asserts that each entry has one result
/// event, the counts agree, no number was called twice and every call was hung up.
pub(crate) async fn wait_and_verify(world: &World, id: &str, to: &[String]) -> Value {
    let is_finished = |batch: &Value| batch["state"] == "finished";
    let done = wait_until(&world.api, id, "finished", 10 * TIMEOUT, is_finished).await;
    let results = world.customer.wait_until("result of every number", 2 * TIMEOUT, |callbacks| {
        let events: HashSet<&str> = callbacks
            .iter()
            .filter(|callback| callback.field("requestid") == id)
            .map(Callback::id)
            .collect();
        (events.len() >= to.len()).then(|| by_number(callbacks, id))
    });
    let results = results.await;
    assert_eq!(results.len(), to.len());
    let reached = results.values().filter(|result| result["result"] == "0").count();
    assert_eq!(done["counts"]["answered"], reached, "{done}");
    assert!(reached > to.len() / 8, "inconclusive: only {reached} calls were answered");

    world
        .carrier()
        .wait_until("end of every call", TIMEOUT, |events| {
            carrier_calls(events).iter().all(|call| call.ended_by.is_some()).then_some(())
        })
        .await;
    let calls = carrier_calls(&world.carrier().events());
    assert_no_number_called_twice(&calls);
    assert_all_hung_up(&calls);
    for call in &calls {
        let is_reached = results.get(&call.to).is_some_and(|result| result["result"] == "0");
        assert!(!is_reached || call.answered_us.is_some(), "{call:?}");
    }
    done
}
