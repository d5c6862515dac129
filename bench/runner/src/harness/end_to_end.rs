//! The notice benchmarks that need the whole product: (b) cost from request to callback, (c) rate,
//! (f) requests accepted while dialling is blocked, and (h) the cost of billing.

use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::{Value, json};

use super::billing::Side;
use super::child::ChildProcess;
use super::cost::{Cost, Snapshot};
use super::engine_only::{EngineBench, Load, RING_S, on_time_share, unresponsive_address};
use super::far_end::FarEnd;
use super::node::{NodeSetup, Testbed};
use super::search::find_highest_rate;
use super::sipp::Sipp;
use super::table::{Row, Target};
use super::{RunLength, Tools};

/// In a clean run, the last callback arrives within this time after the last call ends.
const MAX_CALLBACK_LAG_S: f64 = 3.0;
/// A request rate passes if its p99 response time is below this.
const MAX_RESPONSE_P99_MS: f64 = 10.0;
/// On a machine too slow for `MAX_RESPONSE_P99_MS`, the limit is this multiple of the p99 at a
/// light load.
const MAX_SLOWDOWN: f64 = 2.0;
/// More calls than any search makes.
const MAX_SEARCH_CALLS: u32 = 1_000_000;
/// The time allowed for one load and its callbacks.
const TIMEOUT: Duration = Duration::from_secs(180);

/// Runs the benchmarks of the whole product.
pub(crate) struct EndToEndBench<'a, 'b> {
    pub(crate) tools: &'a Tools,
    pub(crate) callees: &'b mut FarEnd<'a>,
}

/// One node for all attempts of a search, so that its rows accumulate as in production.
pub(crate) struct RateSession {
    testbed: Testbed,
    sipp: Sipp,
    attempts: u32,
    retransmissions: u64,
}

impl EndToEndBench<'_, '_> {
    /// (b) CPU seconds of all nodes per 1,000 notices, from request to callback. Adds the first
    /// node's counts to `counts`.
    pub(crate) fn cost(
        &mut self,
        load: Load,
        database: Option<&str>,
        nodes: u8,
        counts: Option<&mut Cost>,
    ) -> Result<(f64, Value)> {
        let sipp = self.callees.answer(load.calls)?;
        let setup =
            NodeSetup { database, trunk: sipp.address, trunk_calls: None, prompt_s: load.prompt_s };
        let mut testbed = Testbed::start_cluster(self.tools, &setup, nodes)?;
        let snapshot = Snapshot::take(&testbed.first)?;
        let before = testbed.usages()?;
        let (request_stats, callback_stats) = deliver_all(&mut testbed.customer, load)?;
        let after = testbed.usages()?;
        if let Some(counts) = counts {
            counts.add_round(&snapshot, &Snapshot::take(&testbed.first)?, load.calls);
        }
        let cpu_s: Vec<f64> = after.iter().zip(&before).map(|(a, b)| (*a - *b).cpu_s()).collect();
        let detail = json!({
            "cpu_s": cpu_s,
            "rss_kb_before": before[0].rss_kb,
            "rss_kb_after": after[0].rss_kb,
            "requested": request_stats,
            "done": callback_stats,
            "heard": self.callees.media_stats()?,
            "sipp": sipp.stop()?.to_json(),
        });
        Ok((1_000.0 * cpu_s.iter().sum::<f64>() / f64::from(load.calls), detail))
    }

    /// (h) Measures one side of the billing comparison on a new node.
    pub(crate) fn billing_cost(&mut self, load: Load, side: &mut Side<'_>) -> Result<()> {
        let sipp = self.callees.answer(load.calls)?;
        let setup = NodeSetup {
            database: None,
            trunk: sipp.address,
            trunk_calls: None,
            prompt_s: load.prompt_s,
        };
        let mut testbed = Testbed::start(self.tools, &setup)?;
        let place_calls = || deliver_all(&mut testbed.customer, load).map(drop);
        side.measure(&testbed.first, load.calls, place_calls)?;
        sipp.stop().map(drop)
    }

    /// Starts a node with a 1 s prompt, on SQLite if there is no `database`.
    pub(crate) fn start_for_rates(&mut self, database: Option<&str>) -> Result<RateSession> {
        let sipp = self.callees.answer_as("rates", MAX_SEARCH_CALLS)?;
        let setup = NodeSetup { database, trunk: sipp.address, trunk_calls: None, prompt_s: 1.0 };
        let testbed = Testbed::start(self.tools, &setup)?;
        Ok(RateSession { testbed, sipp, attempts: 0, retransmissions: 0 })
    }

    /// (c) Runs a load and returns whether it was clean from request to callback.
    pub(crate) fn attempt(
        &mut self,
        session: &mut RateSession,
        load: Load,
    ) -> Result<(bool, Value)> {
        self.callees.send_command("forget")?;
        let before = session.testbed.usage()?;
        session.attempts += 1;
        let (request_stats, callback_stats) =
            run_load(&mut session.testbed.customer, load, &format!("138{:02}", session.attempts))?;
        let cpu = session.testbed.usage()? - before;
        let media_stats = self.callees.media_stats()?;
        let total = session.sipp.stats()?.retransmissions;
        let retransmissions = total - std::mem::replace(&mut session.retransmissions, total);
        let max_duration_s =
            f64::from(load.calls) / load.per_s + load.prompt_s + RING_S + MAX_CALLBACK_LAG_S;
        let mut detail = json!({
            "cpu_s_per_1000": 1_000.0 * cpu.cpu_s() / f64::from(load.calls),
            "cores": cpu.core_share(),
            "retransmissions": retransmissions,
            "requested": request_stats,
            "done": callback_stats,
            "heard": media_stats,
        });
        let mut engine_bench = EngineBench { tools: self.tools, callees: self.callees };
        let is_clean = request_stats["accepted"] == load.calls
            && callback_stats["delivered"] == load.calls
            && callback_stats["took_s"].as_f64().is_some_and(|took_s| took_s <= max_duration_s)
            && retransmissions == 0
            && media_stats["lost"] == 0
            && engine_bench.is_on_time(on_time_share(&media_stats), load, &mut detail)?;
        Ok((is_clean, detail))
    }
}

/// (f) Measures the requests accepted per second while the only trunk is full.
pub(crate) fn measure_accept_rate(tools: &Tools, length: RunLength) -> Result<Row> {
    let steps = length.full_or_quick(
        &[250.0, 500.0, 750.0, 1_000.0, 1_250.0, 1_500.0, 2_000.0][..],
        &[500.0, 1_000.0],
    );
    let setup = NodeSetup {
        database: None,
        trunk: unresponsive_address(),
        trunk_calls: Some(1),
        prompt_s: 1.0,
    };
    let mut testbed = Testbed::start(tools, &setup)?;
    let p99_ms = |request_stats: &Value| request_stats["p99_ms"].as_f64().unwrap_or(f64::NAN);
    testbed.customer.send_line("200 40 13800 -")?;
    let light_load_stats = testbed.customer.wait_for("requested", TIMEOUT)?;
    let limit_ms = MAX_RESPONSE_P99_MS.max(MAX_SLOWDOWN * p99_ms(&light_load_stats));
    let mut tries = 0;
    let (highest, attempts) = find_highest_rate("requests", steps, |per_s| {
        tries += 1;
        let count = (per_s * length.full_or_quick(5.0, 3.0)) as u32;
        testbed.customer.send_line(&format!("{count} {per_s} 138{tries:02} -"))?;
        let before = testbed.usage()?;
        let request_stats = testbed.customer.wait_for("requested", TIMEOUT)?;
        let cpu = testbed.usage()? - before;
        let took_s = request_stats["took_s"].as_f64().unwrap_or(f64::INFINITY);
        let is_clean = request_stats["accepted"] == count
            && p99_ms(&request_stats) < limit_ms
            && f64::from(count) / took_s >= 0.95 * per_s;
        Ok((is_clean, json!({ "cores": cpu.core_share(), "requested": request_stats })))
    })?;
    let label =
        format!("requests accepted per second, 99 % within {limit_ms:.0} ms, dialling paused");
    Ok(Row::new('f', label, highest, attempts).target(Target::AtLeast(1_000.0)))
}

/// Sends the requests of a load. Returns the stats of the responses and of the callbacks.
fn run_load(customer: &mut ChildProcess, load: Load, prefix: &str) -> Result<(Value, Value)> {
    customer.send_line(&format!("{} {} {prefix} callbacks", load.calls, load.per_s))?;
    let request_stats = customer.wait_for("requested", TIMEOUT)?;
    let callback_stats = customer.wait_for("done", TIMEOUT)?;
    Ok((request_stats, callback_stats))
}

/// Like `run_load`, but fails unless every call is delivered.
fn deliver_all(customer: &mut ChildProcess, load: Load) -> Result<(Value, Value)> {
    let (request_stats, callback_stats) = run_load(customer, load, "13800")?;
    ensure!(
        callback_stats["delivered"] == load.calls,
        "calls were not delivered: {request_stats} {callback_stats}"
    );
    Ok((request_stats, callback_stats))
}
