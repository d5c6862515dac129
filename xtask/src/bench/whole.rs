//! The parts that need the whole product: (b) cost from request to callback, (c) rate, (f) requests
//! accepted while nobody is dialled.

use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::{Value, json};

use super::alone::{Alone, Load, RING_S, in_time, silent_address};
use super::callees::{Answering, Callees};
use super::node::{Node, SetUp};
use super::search::climb;
use super::table::{Aim, Row};
use super::{Length, Tools};

/// How long the last callback may take after the end of the last call, in a clean run: the platform
/// kept up.
const KEPT_UP_S: f64 = 3.0;
/// The 99th percentile of answers below which a rate of requests is good, milliseconds.
const PROMPT_ANSWER_MS: f64 = 10.0;
/// Where the machine is too slow for that, the limit is this multiple of the p99 at a light load.
const SLOWDOWN: f64 = 2.0;
/// More calls than any search makes.
const ALL_CALLS: u32 = 1_000_000;
/// How long one load and its callbacks may take.
const PATIENCE: Duration = Duration::from_secs(180);

/// The product's parts.
pub(super) struct Whole<'a, 'b> {
    pub(super) tools: &'a Tools,
    pub(super) callees: &'b mut Callees<'a>,
}

/// One node for all attempts of a search, so that its rows accumulate as in production.
pub(super) struct Running {
    node: Node,
    answering: Answering,
    attempts: u32,
    retransmissions: u64,
}

impl Whole<'_, '_> {
    /// (b) CPU seconds of all nodes per 1,000 notices, from request to callback.
    pub(super) fn cost(
        &mut self,
        load: Load,
        database: Option<&str>,
        nodes: u8,
    ) -> Result<(f64, Value)> {
        let answering = self.callees.answer(load.calls)?;
        let set_up =
            SetUp { database, trunk: answering.at, trunk_calls: None, prompt_s: load.prompt_s };
        let mut node = Node::start_cluster(self.tools, &set_up, nodes)?;
        let before = node.usages()?;
        let (requested, done) = ask(&mut node, load, "13800")?;
        ensure!(done["delivered"] == load.calls, "calls were not delivered: {requested} {done}");
        let after = node.usages()?;
        let cpu_s: Vec<f64> = after.iter().zip(&before).map(|(a, b)| (*a - *b).cpu_s()).collect();
        let detail = json!({
            "cpu_s": cpu_s,
            "rss_kb_before": before[0].rss_kb,
            "rss_kb_after": after[0].rss_kb,
            "requested": requested,
            "done": done,
            "heard": self.callees.heard()?,
            "sipp": answering.end()?.to_json(),
        });
        Ok((1_000.0 * cpu_s.iter().sum::<f64>() / f64::from(load.calls), detail))
    }

    /// Starts a node with a 1 s prompt, on SQLite if there is no `database`.
    pub(super) fn start_for_rates(&mut self, database: Option<&str>) -> Result<Running> {
        let answering = self.callees.answer_as("rates", ALL_CALLS)?;
        let set_up = SetUp { database, trunk: answering.at, trunk_calls: None, prompt_s: 1.0 };
        let node = Node::start(self.tools, &set_up)?;
        Ok(Running { node, answering, attempts: 0, retransmissions: 0 })
    }

    /// (c) Whether a load is clean from request to callback.
    pub(super) fn attempt(&mut self, running: &mut Running, load: Load) -> Result<(bool, Value)> {
        self.callees.tell("forget")?;
        let before = running.node.usage()?;
        running.attempts += 1;
        let (requested, done) =
            ask(&mut running.node, load, &format!("138{:02}", running.attempts))?;
        let spent = running.node.usage()? - before;
        let heard = self.callees.heard()?;
        let total = running.answering.so_far()?.retransmissions;
        let retransmissions = total - std::mem::replace(&mut running.retransmissions, total);
        let longest_s = f64::from(load.calls) / load.per_s + load.prompt_s + RING_S + KEPT_UP_S;
        let mut seen = json!({
            "cpu_s_per_1000": 1_000.0 * spent.cpu_s() / f64::from(load.calls),
            "cores": spent.share(),
            "retransmissions": retransmissions,
            "requested": requested,
            "done": done,
            "heard": heard,
        });
        let mut alone = Alone { tools: self.tools, callees: self.callees };
        let is_clean = requested["accepted"] == load.calls
            && done["delivered"] == load.calls
            && done["took_s"].as_f64().is_some_and(|took_s| took_s <= longest_s)
            && retransmissions == 0
            && heard["lost"] == 0
            && alone.is_on_time(in_time(&heard), load, &mut seen)?;
        Ok((is_clean, seen))
    }
}

/// (f) Requests accepted a second while the only trunk is full.
pub(super) fn accepted(tools: &Tools, length: Length) -> Result<Row> {
    let steps = length
        .of(&[250.0, 500.0, 750.0, 1_000.0, 1_250.0, 1_500.0, 2_000.0][..], &[500.0, 1_000.0]);
    let set_up =
        SetUp { database: None, trunk: silent_address(), trunk_calls: Some(1), prompt_s: 1.0 };
    let mut node = Node::start(tools, &set_up)?;
    let p99_ms = |requested: &Value| requested["p99_ms"].as_f64().unwrap_or(f64::NAN);
    node.customer.tell("200 40 13800 -")?;
    let light = node.customer.wait_for("requested", PATIENCE)?;
    let limit_ms = PROMPT_ANSWER_MS.max(SLOWDOWN * p99_ms(&light));
    let mut tries = 0;
    let (highest, tried) = climb("requests", steps, |per_s| {
        tries += 1;
        let count = (per_s * length.of(5.0, 3.0)) as u32;
        node.customer.tell(&format!("{count} {per_s} 138{tries:02} -"))?;
        let before = node.usage()?;
        let requested = node.customer.wait_for("requested", PATIENCE)?;
        let spent = node.usage()? - before;
        let took_s = requested["took_s"].as_f64().unwrap_or(f64::INFINITY);
        let good = requested["accepted"] == count
            && p99_ms(&requested) < limit_ms
            && f64::from(count) / took_s >= 0.95 * per_s;
        Ok((good, json!({ "cores": spent.share(), "requested": requested })))
    })?;
    let what = format!("requests accepted per second, 99 % within {limit_ms:.0} ms, dialling held");
    Ok(Row::new('f', what, highest, tried).aim(Aim::AtLeast(1_000.0)))
}

/// Makes the requests of a load; gives what was answered and what was called back.
fn ask(node: &mut Node, load: Load, prefix: &str) -> Result<(Value, Value)> {
    node.customer.tell(&format!("{} {} {prefix} callbacks", load.calls, load.per_s))?;
    let requested = node.customer.wait_for("requested", PATIENCE)?;
    let done = node.customer.wait_for("done", PATIENCE)?;
    Ok((requested, done))
}
