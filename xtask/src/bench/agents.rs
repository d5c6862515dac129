//! `bench agents`: the CPU of WebRTC legs, the latency of CTI events and the memory of idle agents.

use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::{Value, json};

use super::centre::{Centre, Options, TIMEOUT};
use super::child::Program;
use super::node::{APPID, CUSTOMER};
use super::table::{Aim, Row};
use super::{Tools, ask, say};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Phone {
    Sip,
    Web,
}

pub(super) fn measure(tools: &Tools, options: &Options, rows: &mut Vec<Row>) -> Result<()> {
    if options.has('a') {
        let plain = legs(tools, options, Phone::Sip, rows)?;
        let ratio = legs(tools, options, Phone::Web, rows)? / plain;
        rows.push(Row::new('a', "WebRTC ÷ plain RTP", ratio, Value::Null).aim(Aim::AtMost(2.0)));
    }
    if options.has('b') || options.has('c') {
        connected(tools, options, rows)?;
    }
    Ok(())
}

/// Agents call each other, so that every leg on the node is of the same kind.
fn legs(tools: &Tools, options: &Options, phone: Phone, rows: &mut Vec<Row>) -> Result<f64> {
    let count = options.length().of(100, 20);
    let what = format!("{count} {} legs", if phone == Phone::Web { "WebRTC" } else { "plain RTP" });
    say(&what);
    let centre = Centre::start(tools, count)?;
    let mut agents = Agents::start(tools, &centre, phone)?;
    agents.sign_in(count)?;
    agents.program.tell("call")?;
    agents.program.wait_for("talking", TIMEOUT)?;
    // Keeps the writes of call setup out of the window.
    std::thread::sleep(Duration::from_secs(1));
    let (percent, detail) = centre.cpu_percent(&mut agents.program, options.window())?;
    rows.push(Row::new('a', format!("{what}: % of a core"), percent, detail));
    Ok(percent)
}

fn connected(tools: &Tools, options: &Options, rows: &mut Vec<Row>) -> Result<()> {
    let count = options.length().of(1_000, 100);
    say(&format!("{count} connected agents"));
    let centre = Centre::start(tools, count)?;
    let mut agents = Agents::start(tools, &centre, Phone::Web)?;
    let (kb, detail) = centre.marginal_kb(count, |count| agents.sign_in(count))?;
    if options.has('c') {
        rows.push(Row::new('c', "memory per idle agent: KB", kb, detail).aim(Aim::AtMost(100.0)));
    }
    if options.has('b') {
        agents.program.tell(&format!("events {}", 2 * count))?;
        let latency = agents.program.wait_for("timed", TIMEOUT)?["latency"].take();
        let p99 = latency["p99_ms"].as_f64().context("p99_ms is missing")?;
        let what = format!("request to event, {count} agents: p99 ms");
        rows.push(Row::new('b', what, p99, latency).aim(Aim::AtMost(50.0)));
    }
    Ok(())
}

/// The process that acts as the agents' pages and phones.
struct Agents {
    program: Program,
    logins: Vec<String>,
    signed_in: usize,
}

impl Agents {
    fn start(tools: &Tools, centre: &Centre, phone: Phone) -> Result<Self> {
        let http = centre.node.http;
        let path = format!("/api/v1/applications/{APPID}/browser-tokens");
        let mut logins = Vec::new();
        for number in &centre.agents {
            let minted = ask::post(http, &path, &json!({ "agentNo": number, "ttlS": 3_600 }))?;
            let token = minted["token"].as_str().context("no token was minted")?;
            logins.push(format!("login {number} {token}"));
        }
        let mut command = format!("agents --api {http} --appid {APPID} --address {CUSTOMER}");
        if phone == Phone::Sip {
            command += &format!(" --sip {}", centre.node.sip);
        }
        let log = tools.out.join("agents.log");
        let program = Program::ready("the agent client", &tools.bench, command.split(' '), &log)?;
        Ok(Self { program, logins, signed_in: 0 })
    }

    /// Signs in more agents, up to a total of `count`.
    fn sign_in(&mut self, count: usize) -> Result<()> {
        for login in &self.logins[self.signed_in..count] {
            self.program.tell(login)?;
            self.program.wait_for("signed_in", TIMEOUT)?;
        }
        self.signed_in = count;
        Ok(())
    }
}
