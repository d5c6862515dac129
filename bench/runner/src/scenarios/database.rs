//! `bench database`: a batch on PostgreSQL, with and without network latency and billing.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use xtask::postgres;

use crate::harness::centre::Options;
use crate::harness::child::ChildProcess;
use crate::harness::far_end::free_udp;
use crate::harness::node::{
    ACCOUNT, APPID, CONTENT, CUSTOMER_IP, NodeProcess, NodeSetup, TOKEN, free_tcp,
};
use crate::harness::relay::Relay;
use crate::harness::table::{Row, Target};
use crate::harness::{Tools, billing, log_progress};

// The values of `--only`.
const BATCH_RATE: char = 'a';
const CAPTCHA_LATENCY: char = 'b';
const ROUND_TRIPS: char = 'c';
const BILLING: char = 'd';

const CARRIER_IP: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 77, 2));
const LATENCY: Duration = Duration::from_millis(2);
/// Short calls and many channels make the node the bottleneck.
const PROMPT_S: f64 = 0.2;
const CHANNELS: u32 = 1_000;
/// Allows about 50 calls per second.
const FEW_CHANNELS: u32 = 40;
const TIMEOUT: Duration = Duration::from_secs(600);

pub(super) fn measure(tools: &Tools, options: &Options, rows: &mut Vec<Row>) -> Result<()> {
    let numbers = options.run_length().full_or_quick(10_000, 1_000);
    if options.includes_part(BATCH_RATE) || options.includes_part(CAPTCHA_LATENCY) {
        let node = RelayedNode::start(tools, CHANNELS)?;
        if options.includes_part(BATCH_RATE) {
            compare(&node, numbers, options.run_length().full_or_quick(2, 1), rows)?;
        }
        if options.includes_part(CAPTCHA_LATENCY) {
            let result = node.run_batch(numbers, LATENCY, 10_000)?;
            let label = "captcha request to INVITE during the batch with latency, p99, ms";
            rows.push(row('b', label, "captcha_p99_ms", &result).target(Target::AtMost(100.0)));
        }
    }
    if options.includes_part(ROUND_TRIPS) {
        let result =
            RelayedNode::start(tools, FEW_CHANNELS)?.run_batch(numbers / 10, Duration::ZERO, 0)?;
        let label = format!("round trips per call on {FEW_CHANNELS} channels, polling included");
        rows.push(row('c', &label, "round_trips_per_call", &result).target(Target::AtMost(4.0)));
    }
    if options.includes_part(BILLING) {
        let (numbers, rounds) = (numbers / 2, options.run_length().full_or_quick(8, 1));
        rows.extend(billing::compare(tools, BILLING, rounds, |side| {
            let relayed = RelayedNode::start(tools, CHANNELS)?;
            let run_batch = || relayed.run_batch(numbers, Duration::ZERO, 0).map(drop);
            side.measure(&relayed.node, numbers, run_batch)
        })?);
    }
    Ok(())
}

/// Runs without and with latency in turn, so that a change of the machine's load affects both.
fn compare(node: &RelayedNode<'_>, numbers: u32, rounds: u32, rows: &mut Vec<Row>) -> Result<()> {
    let (mut without_latency, mut with_latency) = (Vec::new(), Vec::new());
    for _ in 0..rounds {
        without_latency.push(node.run_batch(numbers, Duration::ZERO, 0)?);
        with_latency.push(node.run_batch(numbers, LATENCY, 0)?);
    }
    let mean = |runs: &[Value], name: &str| {
        runs.iter().map(|run| metric(run, name)).sum::<f64>() / f64::from(rounds)
    };
    let mean_row = |label: &str, runs: &[Value], name: &str| {
        Row::new('a', label, mean(runs, name), Value::Null)
    };
    let ratio = mean(&with_latency, "calls_per_s") / mean(&without_latency, "calls_per_s");
    let runs = json!({ "without_latency": without_latency, "with_latency": with_latency });
    rows.extend([
        mean_row(
            "round trips per call, polling included",
            &without_latency,
            "round_trips_per_call",
        )
        .target(Target::AtMost(4.0)),
        mean_row("calls per second without latency", &without_latency, "calls_per_s"),
        mean_row("calls per second with 2 ms of latency", &with_latency, "calls_per_s"),
        Row::new('a', "rate with latency ÷ rate without", ratio, runs).target(Target::AtLeast(0.7)),
        mean_row("hang-up to callback with latency, p99, ms", &with_latency, "callback_p99_ms")
            .target(Target::AtMost(3_000.0)),
        mean_row("the node's CPU-s per 1,000 calls", &without_latency, "cpu_s_per_1000"),
    ]);
    Ok(())
}

fn metric(run: &Value, name: &str) -> f64 {
    run[name].as_f64().unwrap_or(f64::NAN)
}

fn row(part: char, label: &str, name: &str, run: &Value) -> Row {
    Row::new(part, label, metric(run, name), run.clone())
}

/// A node that reaches its own PostgreSQL server through the relay.
struct RelayedNode<'a> {
    tools: &'a Tools,
    node: NodeProcess,
    relay: Relay,
    carrier: SocketAddr,
    receiver: SocketAddr,
    /// Last, so that it outlives the node.
    _server: postgres::Server,
}

impl<'a> RelayedNode<'a> {
    fn start(tools: &'a Tools, channels: u32) -> Result<Self> {
        let server = postgres::Server::start()?;
        let direct_url = server.url();
        let address =
            direct_url.split(['@', '/']).nth(3).context("the server's URL has an address")?;
        let relay = Relay::start(address.parse()?)?;
        let url = direct_url.replace(address, &relay.address.to_string()) + "?sslmode=disable";
        let (carrier, receiver) = (free_udp(CARRIER_IP)?, free_tcp(CUSTOMER_IP)?);
        let setup = NodeSetup {
            database: Some(&url),
            trunk: carrier,
            trunk_calls: Some(channels),
            prompt_s: PROMPT_S,
        };
        let node = NodeProcess::start(tools, &setup, receiver)?;
        Ok(Self { tools, node, relay, carrier, receiver, _server: server })
    }

    /// Runs one batch to its last callback.
    fn run_batch(&self, numbers: u32, latency: Duration, captchas: u32) -> Result<Value> {
        log_progress(&format!("a batch of {numbers} with {} ms of latency", latency.as_millis()));
        let mut arguments = vec!["captcha".to_owned()];
        for (name, value) in [
            ("--api", self.node.http.to_string()),
            ("--account", ACCOUNT.to_owned()),
            ("--token", TOKEN.to_owned()),
            ("--appid", APPID.to_owned()),
            ("--content", CONTENT.to_owned()),
            ("--carrier", self.carrier.to_string()),
            ("--receive", self.receiver.to_string()),
            ("--batch", numbers.to_string()),
            ("--captchas", captchas.to_string()),
            ("--per-s", "10".to_owned()),
        ] {
            arguments.extend([name.to_owned(), value]);
        }
        self.relay.reset(latency);
        let (before, log) = (self.node.usage()?, self.tools.out_dir.join("database.log"));
        let load = ChildProcess::start_and_wait("the batch", &self.tools.bench, arguments, &log)?;
        let mut result = load.wait_for("measured", TIMEOUT)?;
        ensure!(result["completed"] == numbers, "not every call was completed: {result}");
        let (counts, calls) = (self.relay.counts(), f64::from(numbers));
        let total: u64 = counts.iter().map(|(_, count)| count).sum();
        result["round_trips_per_call"] = json!(total as f64 / calls);
        result["cpu_s_per_1000"] = json!(1_000.0 * (self.node.usage()? - before).cpu_s() / calls);
        result["round_trips"] = json!(counts);
        Ok(result)
    }
}
