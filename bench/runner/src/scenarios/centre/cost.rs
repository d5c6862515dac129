//! A node's CPU time and database writes per call.

use std::collections::BTreeMap;

use anyhow::{Context as _, Result};
use serde_json::{Value, json};

use crate::harness::api_client;
use crate::harness::node::NodeProcess;
use crate::harness::rounds::Series;
use crate::harness::usage::Usage;

/// What a node has used since it started.
pub(super) struct Snapshot {
    all_threads: Usage,
    media_threads: Usage,
    writes: Writes,
}

impl Snapshot {
    pub(super) fn take(node: &NodeProcess) -> Result<Self> {
        let metrics = String::from_utf8(api_client::get_bytes(node.http, "/metrics")?)?;
        let writes = Writes::parse(&metrics).context("the node's metrics have no commit count")?;
        Ok(Self { all_threads: node.usage()?, media_threads: node.media_usage()?, writes })
    }
}

struct Writes {
    transactions: f64,
    /// By store function.
    operations: BTreeMap<String, f64>,
}

impl Writes {
    fn parse(metrics: &str) -> Option<Self> {
        let after = |prefix| metrics.lines().filter_map(move |line| line.strip_prefix(prefix));
        let transactions = after("yunling_store_commit_seconds_count ").next()?.parse().ok()?;
        let operations = after("yunling_store_operations_total{operation=\"").filter_map(|rest| {
            let (name, count) = rest.split_once("\"} ")?;
            Some((name.to_owned(), count.parse().ok()?))
        });
        Some(Self { transactions, operations: operations.collect() })
    }
}

/// The cost of one call in each round.
#[derive(Default)]
pub(super) struct Cost {
    pub(super) cpu_ms: Series,
    /// CPU time outside the media threads.
    pub(super) control_ms: Series,
    pub(super) transactions: Series,
    pub(super) operations: Series,
    pub(super) checkpoints: Series,
}

impl Cost {
    pub(super) fn add_round(&mut self, before: &Snapshot, after: &Snapshot, calls: u32) {
        let per_call = |total: f64| total / f64::from(calls);
        let cpu_ms = per_call(1_000.0 * (after.all_threads - before.all_threads).cpu_s());
        let media_ms = per_call(1_000.0 * (after.media_threads - before.media_threads).cpu_s());
        self.cpu_ms.add((cpu_ms, Value::Null));
        self.control_ms.add((cpu_ms - media_ms, Value::Null));

        let (before, after) = (&before.writes, &after.writes);
        self.transactions.add((per_call(after.transactions - before.transactions), Value::Null));
        let mut operations = after.operations.clone();
        operations.retain(|name, count| {
            *count = per_call(*count - before.operations.get(name).unwrap_or(&0.0));
            *count > 0.0
        });
        let checkpoints = operations.iter().find(|(name, _)| name.ends_with("CheckpointWrite"));
        self.checkpoints.add((checkpoints.map_or(0.0, |(_, count)| *count), Value::Null));
        self.operations.add((operations.values().sum(), json!(operations)));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_write_counts_from_metrics() {
        let metrics = "yunling_store_commit_seconds_sum 0.5\n\
                       yunling_store_commit_seconds_count 7\n\
                       yunling_store_operations_microseconds_total{operation=\"a::b\"} 900\n\
                       yunling_store_operations_total{operation=\"a::b\"} 12\n";
        let writes = Writes::parse(metrics).expect("there is a commit count");
        assert_eq!(writes.transactions, 7.0);
        assert_eq!(writes.operations, BTreeMap::from([("a::b".to_owned(), 12.0)]));
        assert!(Writes::parse("").is_none());
    }
}
