//! `bench agents`: the CPU of WebRTC legs, the latency of CTI events and the memory of idle agents.

use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::{Value, json};

use crate::harness::centre::{Centre, Options, TIMEOUT};
use crate::harness::child::ChildProcess;
use crate::harness::node::{APPID, CUSTOMER_IP};
use crate::harness::table::{Row, Target};
use crate::harness::{Tools, api_client, log_progress};

// The values of `--only`.
const LEG_CPU: char = 'a';
const EVENT_LATENCY: char = 'b';
const IDLE_MEMORY: char = 'c';

#[derive(Clone, Copy, PartialEq, Eq)]
enum Phone {
    Sip,
    Web,
}

pub(super) fn measure(tools: &Tools, options: &Options, rows: &mut Vec<Row>) -> Result<()> {
    if options.includes_part(LEG_CPU) {
        let plain_rtp_percent = measure_legs(tools, options, Phone::Sip, rows)?;
        let ratio = measure_legs(tools, options, Phone::Web, rows)? / plain_rtp_percent;
        rows.push(
            Row::new('a', "WebRTC ÷ plain RTP", ratio, Value::Null).target(Target::AtMost(2.0)),
        );
    }
    if options.includes_part(EVENT_LATENCY) || options.includes_part(IDLE_MEMORY) {
        measure_signed_in(tools, options, rows)?;
    }
    Ok(())
}

/// Agents call each other, so that every leg on the node is of the same kind.
fn measure_legs(
    tools: &Tools,
    options: &Options,
    phone: Phone,
    rows: &mut Vec<Row>,
) -> Result<f64> {
    let count = options.run_length().full_or_quick(100, 20);
    let label =
        format!("{count} {} legs", if phone == Phone::Web { "WebRTC" } else { "plain RTP" });
    log_progress(&label);
    let centre = Centre::start(tools, count)?;
    let mut agents = Agents::start(tools, &centre, phone)?;
    agents.sign_in(count)?;
    agents.process.send_line("call")?;
    agents.process.wait_for("talking", TIMEOUT)?;
    // Keeps the writes of call setup out of the window.
    std::thread::sleep(Duration::from_secs(1));
    let (percent, detail) = centre.cpu_percent(&mut agents.process, options.window())?;
    rows.push(Row::new('a', format!("{label}: % of a core"), percent, detail));
    Ok(percent)
}

fn measure_signed_in(tools: &Tools, options: &Options, rows: &mut Vec<Row>) -> Result<()> {
    let count = options.run_length().full_or_quick(1_000, 100);
    log_progress(&format!("{count} connected agents"));
    let centre = Centre::start(tools, count)?;
    let mut agents = Agents::start(tools, &centre, Phone::Web)?;
    let (kb, detail) = centre.marginal_kb(count, |count| agents.sign_in(count))?;
    if options.includes_part(IDLE_MEMORY) {
        rows.push(
            Row::new('c', "memory per idle agent: KB", kb, detail).target(Target::AtMost(100.0)),
        );
    }
    if options.includes_part(EVENT_LATENCY) {
        agents.process.send_line(&format!("events {}", 2 * count))?;
        let latency = agents.process.wait_for("timed", TIMEOUT)?["latency"].take();
        let p99 = latency["p99_ms"].as_f64().context("p99_ms is missing")?;
        let label = format!("request to event, {count} agents: p99 ms");
        rows.push(Row::new('b', label, p99, latency).target(Target::AtMost(50.0)));
        agents.process.send_line("queue-status")?;
        let stale = agents.process.wait_for("queue_status", TIMEOUT)?["stale"].as_f64();
        let stale = stale.context("stale is missing")?;
        let label = "agents without a current queue status";
        rows.push(Row::new('b', label, stale, Value::Null).target(Target::AtMost(0.0)));
    }
    Ok(())
}

/// The process that acts as the agents' pages and phones.
struct Agents {
    process: ChildProcess,
    logins: Vec<String>,
    signed_in: usize,
}

impl Agents {
    fn start(tools: &Tools, centre: &Centre, phone: Phone) -> Result<Self> {
        let http = centre.node.http;
        let path = format!("/api/v1/applications/{APPID}/browser-tokens");
        let mut logins = Vec::new();
        for number in &centre.agents {
            let response =
                api_client::post(http, &path, &json!({ "agentNo": number, "ttlS": 3_600 }))?;
            let token = response["token"].as_str().context("no token was issued")?;
            logins.push(format!("login {number} {token}"));
        }
        let mut command = format!("agents --api {http} --appid {APPID} --address {CUSTOMER_IP}");
        if phone == Phone::Sip {
            command += &format!(" --sip {}", centre.node.sip);
        }
        let log = tools.out_dir.join("agents.log");
        let process = ChildProcess::start_and_wait(
            "the agent client",
            &tools.bench,
            command.split(' '),
            &log,
        )?;
        Ok(Self { process, logins, signed_in: 0 })
    }

    /// Signs in more agents, up to a total of `count`.
    fn sign_in(&mut self, count: usize) -> Result<()> {
        for login in &self.logins[self.signed_in..count] {
            self.process.send_line(login)?;
            self.process.wait_for("signed_in", TIMEOUT)?;
        }
        self.signed_in = count;
        Ok(())
    }
}
