//! Handles callbacks as a careful customer would: verifies each signature, drops duplicates by
//! `webhook-id`, and expects one result per request.

use std::collections::{BTreeMap, HashMap, HashSet};

use serde_json::Value;

use super::customer::{Callback, Verify as _};

/// Returns the results by `requestid`. Panics if a signature is wrong, a repeated callback differs,
/// or a request has two events.
pub(crate) fn by_request(callbacks: &[Callback]) -> BTreeMap<String, Value> {
    let mut events: HashMap<&str, &Callback> = HashMap::new();
    let mut results = BTreeMap::new();
    for callback in callbacks {
        if let Err(error) = callback.verify() {
            panic!("the signature of {} is wrong: {error}", callback.id());
        }
        if let Some(first) = events.insert(callback.id(), callback) {
            assert_eq!(first.body, callback.body, "redelivery of {} differs", callback.id());
            continue;
        }
        let request = callback.field("requestid");
        if let Some(other) = results.insert(request.clone(), callback.json()) {
            panic!("{request} has two events: {other} and {}", callback.json());
        }
    }
    results
}

/// Counts distinct events.
pub(crate) fn count_events(callbacks: &[Callback]) -> usize {
    callbacks.iter().map(Callback::id).collect::<HashSet<_>>().len()
}
