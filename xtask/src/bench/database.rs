//! `bench database`: a batch on PostgreSQL, with and without network latency.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};

use super::callees::free_udp;
use super::centre::Options;
use super::child::Program;
use super::node::{ACCOUNT, APPID, CONTENT, CUSTOMER, Platform, SetUp, TOKEN, free_tcp};
use super::relay::Relay;
use super::table::{Aim, Row};
use super::{Tools, say};
use crate::postgres;

const CARRIER: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 77, 2));
const LATENCY: Duration = Duration::from_millis(2);
/// Calls are so short, and lines so many, that the node limits the rate.
const PROMPT_S: f64 = 0.2;
const LINES: u32 = 1_000;
/// These allow about 50 calls a second.
const FEW_LINES: u32 = 40;
const PATIENCE: Duration = Duration::from_secs(600);

pub(super) fn measure(tools: &Tools, options: &Options, rows: &mut Vec<Row>) -> Result<()> {
    let numbers = options.length().of(10_000, 1_000);
    if options.has('a') || options.has('b') {
        let node = Measured::start(tools, LINES)?;
        if options.has('a') {
            compare(&node, numbers, options.length().of(2, 1), rows)?;
        }
        if options.has('b') {
            let seen = node.batch(numbers, LATENCY, 10_000)?;
            let what = "captcha request to INVITE beside the batch with latency, p99, ms";
            rows.push(row('b', what, "captcha_p99_ms", &seen).aim(Aim::AtMost(150.0)));
        }
    }
    if options.has('c') {
        let seen = Measured::start(tools, FEW_LINES)?.batch(numbers / 10, Duration::ZERO, 0)?;
        let what = format!("round trips per call on {FEW_LINES} lines, polling included");
        rows.push(row('c', &what, "round_trips_per_call", &seen).aim(Aim::AtMost(4.0)));
    }
    Ok(())
}

/// Runs without and with latency in turn, so that a change of the machine's load affects both.
fn compare(node: &Measured<'_>, numbers: u32, rounds: u32, rows: &mut Vec<Row>) -> Result<()> {
    let (mut near, mut far) = (Vec::new(), Vec::new());
    for _ in 0..rounds {
        near.push(node.batch(numbers, Duration::ZERO, 0)?);
        far.push(node.batch(numbers, LATENCY, 0)?);
    }
    let mean = |runs: &[Value], name: &str| {
        runs.iter().map(|run| figure(run, name)).sum::<f64>() / f64::from(rounds)
    };
    let of =
        |what: &str, runs: &[Value], name: &str| Row::new('a', what, mean(runs, name), Value::Null);
    let ratio = mean(&far, "calls_per_s") / mean(&near, "calls_per_s");
    let runs = json!({ "without_latency": near, "with_latency": far });
    rows.extend([
        of("round trips per call, polling included", &near, "round_trips_per_call")
            .aim(Aim::AtMost(4.0)),
        of("calls per second without latency", &near, "calls_per_s"),
        of("calls per second with 2 ms of latency", &far, "calls_per_s"),
        Row::new('a', "rate with latency ÷ rate without", ratio, runs).aim(Aim::AtLeast(0.7)),
        of("hang-up to callback with latency, p99, ms", &far, "callback_p99_ms")
            .aim(Aim::AtMost(3_000.0)),
        of("the node's CPU-s per 1,000 calls", &near, "cpu_s_per_1000"),
    ]);
    Ok(())
}

fn figure(run: &Value, name: &str) -> f64 {
    run[name].as_f64().unwrap_or(f64::NAN)
}

fn row(part: char, what: &str, name: &str, run: &Value) -> Row {
    Row::new(part, what, figure(run, name), run.clone())
}

/// A node that reaches its own server through the relay.
struct Measured<'a> {
    tools: &'a Tools,
    platform: Platform,
    relay: Relay,
    carrier: SocketAddr,
    receiver: SocketAddr,
    /// Last, so that it outlives the node.
    _server: postgres::Server,
}

impl<'a> Measured<'a> {
    fn start(tools: &'a Tools, lines: u32) -> Result<Self> {
        let server = postgres::Server::start()?;
        let direct = server.url();
        let address = direct.split(['@', '/']).nth(3).context("the server's URL has an address")?;
        let relay = Relay::start(address.parse()?)?;
        let url = direct.replace(address, &relay.address.to_string()) + "?sslmode=disable";
        let (carrier, receiver) = (free_udp(CARRIER)?, free_tcp(CUSTOMER)?);
        let set_up = SetUp {
            database: Some(&url),
            trunk: carrier,
            trunk_calls: Some(lines),
            prompt_s: PROMPT_S,
        };
        let platform = Platform::start(tools, &set_up, receiver)?;
        Ok(Self { tools, platform, relay, carrier, receiver, _server: server })
    }

    /// Runs one batch to its last callback.
    fn batch(&self, numbers: u32, latency: Duration, captchas: u32) -> Result<Value> {
        say(&format!("a batch of {numbers} with {} ms of latency", latency.as_millis()));
        let mut arguments = vec!["captcha".to_owned()];
        for (name, value) in [
            ("--api", self.platform.http.to_string()),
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
        let (before, log) = (self.platform.usage()?, self.tools.out.join("database.log"));
        let load = Program::ready("the batch", &self.tools.bench, arguments, &log)?;
        let mut seen = load.wait_for("measured", PATIENCE)?;
        ensure!(seen["completed"] == numbers, "not every call was completed: {seen}");
        let (counts, calls) = (self.relay.counts(), f64::from(numbers));
        let total: u64 = counts.iter().map(|(_, count)| count).sum();
        seen["round_trips_per_call"] = json!(total as f64 / calls);
        seen["cpu_s_per_1000"] = json!(1_000.0 * (self.platform.usage()? - before).cpu_s() / calls);
        seen["round_trips"] = json!(counts);
        Ok(seen)
    }
}
