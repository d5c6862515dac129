//! A batch: its request, what became of each number, and how far the interface says it is.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::time::{Duration, Instant};

use reqwest::Method;
use serde_json::{Value, json};

use super::api::{Api, notice_body};
use super::customer::Callback;
use super::node::merge;
use super::phones::{assert_no_handset_was_left, assert_nobody_was_called_twice, phones};
use super::tenant::ACCOUNT;
use super::world::World;
use super::{LOOK, PATIENCE};

/// The path of batches.
pub(crate) fn path() -> String {
    format!("/Accounts/{ACCOUNT}/BatchVoiceNotices")
}

/// A batch to these entries: one play of a short text, with `fields` merged over it.
pub(crate) fn body(to: &[String], fields: &Value) -> Value {
    let short = json!({ "contents": [{ "type": "digits", "content": "12" }], "times": 1 });
    let mut body = notice_body(&to.join(","), &json!({}));
    body["contents"] = Value::Null;
    merge(&mut body, &short);
    merge(&mut body, fields);
    body
}

/// Sends a batch that has to be accepted; gives its `requestid`.
pub(crate) async fn send(api: &Api, to: &[String], fields: &Value) -> String {
    let reply = api.send(Method::POST, &path(), Some(&body(to, fields))).await;
    assert_eq!(reply.body["statusCode"], "0", "the batch was refused: {reply:?}");
    assert!(reply.body.get("callid").is_none(), "{reply:?}");
    reply.body["requestid"].as_str().unwrap().to_owned()
}

/// How far a batch is.
pub(crate) async fn read(api: &Api, id: &str) -> Value {
    let reply = api.get(&format!("/api/v1/batches/{id}")).await;
    assert_eq!(reply.status, 200, "{reply:?}");
    let counts = reply.body["counts"].as_object().unwrap();
    let sum: u64 = counts.values().map(|count| count.as_u64().unwrap()).sum();
    assert_eq!(reply.body["total"], sum, "the counts add up: {}", reply.body);
    reply.body
}

/// Pauses, resumes or cancels a batch.
pub(crate) async fn change(api: &Api, id: &str, verb: &str) -> Value {
    let reply = api.send(Method::POST, &format!("/api/v1/batches/{id}/{verb}"), None).await;
    assert_eq!(reply.status, 200, "{verb}: {reply:?}");
    reply.body
}

/// Waits until the interface says so of a batch; `name` is for the one who reads the failure.
pub(crate) async fn wait_until(
    api: &Api,
    id: &str,
    name: &str,
    patience: Duration,
    is_so: impl Fn(&Value) -> bool,
) -> Value {
    let deadline = Instant::now() + patience;
    loop {
        let batch = read(api, id).await;
        if is_so(&batch) {
            return batch;
        }
        assert!(Instant::now() < deadline, "not {name} within {patience:?}: {batch}");
        tokio::time::sleep(LOOK * 5).await;
    }
}

/// One result for each number of a batch, by `to`. Fails where a signature is wrong, a repeat is not
/// the same to the byte, or a number has two events.
pub(crate) fn by_number(callbacks: &[Callback], request: &str) -> BTreeMap<String, Value> {
    let mut events: HashMap<&str, &Callback> = HashMap::new();
    let mut results = BTreeMap::new();
    for callback in callbacks.iter().filter(|one| one.field("requestid") == request) {
        if let Err(error) = callback.verify() {
            panic!("the signature of {} is wrong: {error}", callback.id());
        }
        if let Some(first) = events.insert(callback.id(), callback) {
            assert_eq!(first.body, callback.body, "the repeat of {} differs", callback.id());
            continue;
        }
        let to = callback.field("to");
        if let Some(other) = results.insert(to.clone(), callback.json()) {
            panic!("{to} has two events: {other} and {}", callback.json());
        }
    }
    results
}

/// Waits until a batch to these entries is finished, and judges it: each entry has one result event,
/// the counts say the same, nobody was called twice and no telephone was left off the hook. Gives what
/// the interface says of it.
pub(crate) async fn all_done(world: &World, id: &str, to: &[String]) -> Value {
    let is_finished = |batch: &Value| batch["state"] == "finished";
    let done = wait_until(&world.api, id, "finished", 10 * PATIENCE, is_finished).await;
    let results = world.customer.wait_until("result of every number", 2 * PATIENCE, |callbacks| {
        let events: HashSet<&str> =
            callbacks.iter().filter(|one| one.field("requestid") == id).map(Callback::id).collect();
        (events.len() >= to.len()).then(|| by_number(callbacks, id))
    });
    let results = results.await;
    assert_eq!(results.len(), to.len());
    let reached = results.values().filter(|result| result["result"] == "0").count();
    assert_eq!(done["counts"]["answered"], reached, "{done}");
    assert!(reached > to.len() / 8, "only {reached} were reached: nothing is proven");

    world
        .carrier()
        .wait_until("end of every call", PATIENCE, |events| {
            phones(events).iter().all(|phone| phone.ended_by.is_some()).then_some(())
        })
        .await;
    let phones = phones(&world.carrier().events());
    assert_nobody_was_called_twice(&phones);
    assert_no_handset_was_left(&phones);
    for phone in &phones {
        let is_reached = results.get(&phone.to).is_some_and(|result| result["result"] == "0");
        assert!(!is_reached || phone.answered_us.is_some(), "{phone:?}");
    }
    done
}
