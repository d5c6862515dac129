//! `bench deliveries`: the rate at which callbacks are signed, delivered and recorded, compared
//! with a bare HTTP client that posts to the same server.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use xtask::provision;
use xtask::workspace::{Workspace, run};

use crate::harness::child::ChildProcess;
use crate::harness::node::{ACCOUNT, APPID, CUSTOMER_IP, NodeProcess, NodeSetup, free_tcp};
use crate::harness::table::{Row, Target};
use crate::harness::{NODE_AND_TOOLS, Tools, finish, log_progress};

const TARGET_PER_S: f64 = 1_000.0;
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// Longer than the slowest run worth measuring.
const TIMEOUT: Duration = Duration::from_secs(600);
/// This benchmark places no calls.
const UNUSED_ADDRESS: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::new(127, 0, 77, 9)), 9);

/// Options of `bench deliveries`.
#[derive(clap::Args)]
pub(super) struct Callbacks {
    /// The number of callbacks
    #[arg(long, default_value_t = 50_000)]
    count: u32,
    /// Use the existing build
    #[arg(long)]
    no_build: bool,
}

impl Callbacks {
    pub(super) fn run(self, workspace: &Workspace) -> Result<()> {
        provision::ensure(provision::BUILD)?;
        let targets = [NODE_AND_TOOLS, &["--example", "fill_deliveries"]].concat();
        let tools = Tools::build(workspace, if self.no_build { &[] } else { &targets })?;
        let row = self.measure(&tools)?;
        finish(&tools, "deliveries", vec![row])
    }

    fn measure(&self, tools: &Tools) -> Result<Row> {
        let address = free_tcp(CUSTOMER_IP)?;
        let arguments = ["receiver".to_owned(), "--receive".to_owned(), address.to_string()];
        let log = tools.out_dir.join("receiver.log");
        let mut receiver =
            ChildProcess::start_and_wait("the receiver", &tools.bench, arguments, &log)?;
        log_progress("a bare HTTP client");
        let count = self.count.to_string();
        let arguments = ["poster", "--to", &address.to_string(), "--count", &count];
        let poster = ChildProcess::start(
            "the client",
            &tools.bench,
            arguments,
            &tools.out_dir.join("poster.log"),
        )?;
        let bare_client_per_s = poster.wait_for("posted", TIMEOUT)?["per_s"].as_f64();

        log_progress("callbacks");
        let setup =
            NodeSetup { database: None, trunk: UNUSED_ADDRESS, trunk_calls: None, prompt_s: 0.1 };
        let node = NodeProcess::start(tools, &setup, address)?;
        let database = node.folder.join("data/yunling.db");
        let filler = tools.yunling.with_file_name("examples").join("fill_deliveries");
        let url = format!("http://{address}/notice");
        let database = format!("sqlite://{}", database.display());
        run(Command::new(filler).args([&database, &count, ACCOUNT, APPID, &url]))?;
        let posted = u64::from(self.count);
        let first = wait_for_count(&mut receiver, posted + 1)?;
        let before = node.usage()?;
        let wanted = posted * 2;
        let last = wait_for_count(&mut receiver, wanted)?;
        let cpu = node.usage()? - before;
        let increase = |name: &str| {
            let counter = |counts: &Value| counts[name].as_f64().context("the receiver counts");
            anyhow::Ok(counter(&last)? - counter(&first)?)
        };
        let (received, took_s) = (increase("callbacks")?, increase("seconds")?);
        let detail = json!({
            "callbacks": received, "took_s": took_s, "cpu_s": cpu.cpu_s(),
            "repeats": last["callbacks"].as_u64().unwrap_or_default().saturating_sub(wanted),
        });
        let label = "signed callbacks delivered (reference: a bare client's posts), per s";
        Ok(Row::new('a', label, received / took_s, detail)
            .target(Target::AtLeast(TARGET_PER_S))
            .reference(bare_client_per_s))
    }
}

/// Polls the receiver until it has callbacks for `wanted` calls, and returns its counts.
fn wait_for_count(receiver: &mut ChildProcess, wanted: u64) -> Result<Value> {
    let started = Instant::now();
    loop {
        receiver.send_line("count")?;
        let counts = receiver.wait_for("counted", Duration::from_secs(10))?;
        if counts["calls"].as_u64() >= Some(wanted) {
            return Ok(counts);
        }
        ensure!(started.elapsed() < TIMEOUT, "callbacks are missing: {counts}");
        std::thread::sleep(POLL_INTERVAL);
    }
}
