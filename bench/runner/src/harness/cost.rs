//! What a call costs a node: CPU time, thread wake-ups and database work.

use std::collections::BTreeMap;

use anyhow::{Context as _, Result};
use serde_json::{Value, json};

use super::node::NodeProcess;
use super::rounds::Series;
use super::usage::{self, ThreadUsage, Usage};
use super::{api_client, probe};

/// Values by thread name or metric label.
type Breakdown = BTreeMap<String, f64>;

pub(crate) const WAKE_UPS_LABEL: &str = "thread wake-ups per call, outside media-N";

/// What a node has used since it started.
pub(crate) struct Snapshot {
    process: Usage,
    threads: BTreeMap<u32, ThreadUsage>,
    probe: Option<probe::Counts>,
    store: StoreCounts,
}

impl Snapshot {
    pub(crate) fn take(node: &NodeProcess) -> Result<Self> {
        let metrics = String::from_utf8(api_client::get_bytes(node.http, "/metrics")?)?;
        Ok(Self {
            store: StoreCounts::parse(&metrics)
                .context("the node's metrics have no commit count")?,
            process: node.usage()?,
            threads: usage::threads(node.pid())?,
            probe: probe::read(node.pid()),
        })
    }
}

struct StoreCounts {
    transactions: f64,
    /// By store function.
    operations: Breakdown,
    /// By connection. Empty for a release that does not count them.
    statements: Breakdown,
}

impl StoreCounts {
    fn parse(metrics: &str) -> Option<Self> {
        let after = |prefix| metrics.lines().filter_map(move |line| line.strip_prefix(prefix));
        let by_label = |prefix| -> Breakdown {
            after(prefix)
                .filter_map(|rest| {
                    let (label, count) = rest.split_once("\"} ")?;
                    Some((label.to_owned(), count.parse().ok()?))
                })
                .collect()
        };
        Some(Self {
            transactions: after("yunling_store_commit_seconds_count ").next()?.parse().ok()?,
            operations: by_label("yunling_store_operations_total{operation=\""),
            statements: by_label("yunling_store_statements_total{connection=\""),
        })
    }
}

/// The cost of one call in each round. A series that cannot be measured stays empty.
#[derive(Default)]
pub(crate) struct Cost {
    pub(crate) cpu_ms: Series,
    /// CPU time outside the threads that move or record audio.
    pub(crate) control_ms: Series,
    /// Voluntary context switches outside the threads `media-N`.
    pub(crate) wake_ups: Series,
    pub(crate) checkpoints: Series,
    statements: Series,
    transactions: Series,
    operations: Series,
    syncs: Series,
}

impl Cost {
    pub(crate) fn add_round(&mut self, before: &Snapshot, after: &Snapshot, calls: u32) {
        let calls = f64::from(calls);
        let per_call = |mut totals: Breakdown| {
            totals.retain(|_, total| *total > 0.0);
            totals.values_mut().for_each(|total| *total /= calls);
            totals
        };
        let threads = (&before.threads, &after.threads);
        let total_ms = 1_000.0 * (after.process - before.process).cpu_s();
        let cpu_ms = per_call(by_thread(threads, Some(total_ms), |thread| 1_000.0 * thread.cpu_s));
        let media_ms = sum(&cpu_ms, |name| name.starts_with("media-") || name == "recorder");
        self.cpu_ms.add((total_ms / calls, Value::Null));
        self.control_ms.add((total_ms / calls - media_ms, json!(cpu_ms)));

        let probes = before.probe.zip(after.probe);
        let total = probes.map(|(before, after)| after.wake_ups - before.wake_ups);
        let wake_ups = per_call(by_thread(threads, total, |thread| thread.wake_ups));
        self.wake_ups.add((sum(&wake_ups, |name| !name.starts_with("media-")), json!(wake_ups)));
        if let Some((before, after)) = probes {
            self.syncs.add(((after.syncs - before.syncs) / calls, Value::Null));
        }

        let (before, after) = (&before.store, &after.store);
        self.transactions.add(((after.transactions - before.transactions) / calls, Value::Null));
        let operations = per_call(increase(&before.operations, &after.operations));
        let checkpoints = sum(&operations, |name| name.ends_with("CheckpointWrite"));
        self.checkpoints.add((checkpoints, Value::Null));
        self.operations.add((operations.values().sum(), json!(operations)));
        let statements = per_call(increase(&before.statements, &after.statements));
        if !statements.is_empty() {
            self.statements.add((statements.values().sum(), json!(statements)));
        }
    }

    /// The database's work, with table labels.
    pub(crate) fn database_counts(&self) -> [(&'static str, &Series); 4] {
        [
            ("statements per call", &self.statements),
            ("write operations per call", &self.operations),
            ("write transactions per call", &self.transactions),
            ("syncs per call", &self.syncs),
        ]
    }
}

/// Adds up the increase of `value` by thread name. The rest of `total` is from exited threads.
fn by_thread(
    (before, after): (&BTreeMap<u32, ThreadUsage>, &BTreeMap<u32, ThreadUsage>),
    total: Option<f64>,
    value: fn(&ThreadUsage) -> f64,
) -> Breakdown {
    let mut names = Breakdown::new();
    for (id, thread) in after {
        *names.entry(thread.name.clone()).or_default() +=
            value(thread) - before.get(id).map_or(0.0, value);
    }
    if let Some(total) = total {
        let running: f64 = names.values().sum();
        names.insert("(exited)".to_owned(), total - running);
    }
    names
}

fn increase(before: &Breakdown, after: &Breakdown) -> Breakdown {
    after
        .iter()
        .map(|(name, count)| (name.clone(), count - before.get(name).unwrap_or(&0.0)))
        .collect()
}

fn sum(values: &Breakdown, has_name: fn(&str) -> bool) -> f64 {
    values.iter().filter(|(name, _)| has_name(name)).fold(0.0, |sum, (_, value)| sum + value)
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
        let writes = StoreCounts::parse(metrics).expect("there is a commit count");
        assert_eq!(writes.transactions, 7.0);
        assert_eq!(writes.operations, BTreeMap::from([("a::b".to_owned(), 12.0)]));
        assert!(writes.statements.is_empty());
        assert!(StoreCounts::parse("").is_none());
    }

    #[test]
    fn threads_that_start_or_exit_are_counted() {
        let pool = |wake_ups| ThreadUsage { name: "pool".to_owned(), cpu_s: 0.0, wake_ups };
        let before = BTreeMap::from([(1, pool(10.0)), (2, pool(500.0))]);
        let after = BTreeMap::from([(1, pool(13.0)), (3, pool(4.0))]);
        let names = by_thread((&before, &after), Some(9.0), |thread| thread.wake_ups);
        assert_eq!(json!(names), json!({ "pool": 7.0, "(exited)": 2.0 }));
    }
}
