//! `bench captcha`: the time from the request for a captcha (a verification code call) to its
//! INVITE, alone and while a batch runs at full speed.

use std::net::{IpAddr, Ipv4Addr};
use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::{Map, Value};
use xtask::workspace::Workspace;

use crate::harness::child::ChildProcess;
use crate::harness::far_end::free_udp;
use crate::harness::node::{NodeSetup, Testbed};
use crate::harness::{NODE_AND_TOOLS, Tools, log_progress, machine_info};

const CARRIER_IP: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 77, 2));
/// The only trunk's capacity. With `PROMPT_S`, it allows about 80 new calls per second.
const CHANNELS: u32 = 200;
const PROMPT_S: f64 = 2.0;
const TARGET_P99_MS: f64 = 100.0;
const TIMEOUT: Duration = Duration::from_secs(300);
/// Batches submitted alongside single notices: enough for several seconds.
const BATCH_COUNT: u32 = 9;
/// The target for single notices while batches are being accepted.
const TARGET_NOTICE_P99_MS: f64 = 50.0;

/// Options of `bench captcha`.
#[derive(clap::Args)]
pub(super) struct Captchas {
    /// Fewer captchas and a smaller batch
    #[arg(long)]
    quick: bool,
    /// The size of the batch
    #[arg(long, default_value_t = 100_000)]
    batch: u32,
    /// Run only one half
    #[arg(long)]
    only: Option<Only>,
    /// Use the existing build
    #[arg(long)]
    no_build: bool,
}

/// A half of the benchmark.
#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum Only {
    /// Captchas, alone and during a batch
    Captchas,
    /// Single notices while batches are being accepted
    Accepting,
}

impl Captchas {
    pub(super) fn run(self, workspace: &Workspace) -> Result<()> {
        let targets: &[&str] = if self.no_build { &[] } else { NODE_AND_TOOLS };
        let tools = Tools::build(workspace, targets)?;
        let batch = if self.quick { self.batch.min(10_000) } else { self.batch };
        let mut results = Map::new();
        if self.only != Some(Only::Accepting) {
            results.insert("seen".to_owned(), self.measure_captchas(&tools, batch)?);
        }
        if self.only != Some(Only::Captchas) {
            results.insert("accepting".to_owned(), measure_accepting(&tools, batch)?);
        }
        results.insert("machine".to_owned(), machine_info());
        let file = tools.out_dir.join("captcha.json");
        std::fs::write(&file, serde_json::to_string_pretty(&results)?)
            .with_context(|| format!("cannot write {}", file.display()))?;
        println!("full results: {}", file.display());
        Ok(())
    }

    /// Measures captchas alone, then during a batch.
    fn measure_captchas(&self, tools: &Tools, batch: u32) -> Result<Value> {
        let captchas = if self.quick { 100 } else { 1_000 };
        let mut results = Vec::new();
        for numbers in [0, batch] {
            log_progress(&format!("{captchas} captchas during a batch of {numbers}"));
            let captcha_args = [("--captchas", captchas.to_string()), ("--per-s", "10".to_owned())];
            results.push(measure(tools, numbers, &captcha_args)?);
        }
        println!(
            "\n{:>10} {:>12} {:>8} {:>8} {:>8} {:>8}",
            "batch", "its calls/s", "p50 ms", "p99 ms", "max ms", "missing"
        );
        for result in &results {
            println!(
                "{:>10} {:>12.1} {:>8.1} {:>8.1} {:>8.1} {:>8}",
                result["batch"],
                metric(result, "batch_calls_per_s"),
                metric(result, "p50_ms"),
                metric(result, "p99_ms"),
                metric(result, "max_ms"),
                result["missing"]
            );
        }
        let is_met =
            |result: &Value| result["missing"] == 0 && metric(result, "p99_ms") <= TARGET_P99_MS;
        let met = verdict(results.iter().all(is_met));
        println!("aim: p99 within {TARGET_P99_MS} ms, none missing: {met}");
        Ok(results.into())
    }
}

/// Measures single notices while batches are being accepted.
fn measure_accepting(tools: &Tools, batch: u32) -> Result<Value> {
    log_progress(&format!("single notices while {BATCH_COUNT} batches of {batch} are submitted"));
    let results = measure(tools, batch, &[("--accepting", BATCH_COUNT.to_string())])?;
    println!(
        "\nsingle notices while batches of {batch} are submitted ({:.0} ms each): p50 {:.1} ms, \
         p99 {:.1} ms of {}; alone p99 {:.1} ms",
        metric(&results, "accepted_in_p50_ms"),
        metric(&results, "p50_ms"),
        metric(&results, "p99_ms"),
        results["notices"],
        metric(&results, "alone_p99_ms"),
    );
    let met = verdict(metric(&results, "p99_ms") < TARGET_NOTICE_P99_MS);
    println!("aim: p99 below {TARGET_NOTICE_P99_MS} ms: {met}");
    Ok(results)
}

fn metric(result: &Value, name: &str) -> f64 {
    result[name].as_f64().unwrap_or(f64::NAN)
}

fn verdict(is_met: bool) -> &'static str {
    if is_met { "met" } else { "NOT met" }
}

fn measure(tools: &Tools, batch: u32, extra_args: &[(&str, String)]) -> Result<Value> {
    let carrier = free_udp(CARRIER_IP)?;
    let setup = NodeSetup {
        database: None,
        trunk: carrier,
        trunk_calls: Some(CHANNELS),
        prompt_s: PROMPT_S,
    };
    let testbed = Testbed::start(tools, &setup)?;
    let mut arguments = vec!["captcha".to_owned()];
    arguments.extend(testbed.api_args.iter().cloned());
    let common_args = [("--carrier", carrier.to_string()), ("--batch", batch.to_string())];
    for (name, value) in common_args.iter().chain(extra_args) {
        arguments.extend([(*name).to_owned(), value.clone()]);
    }
    let log = tools.out_dir.join("captcha.log");
    let program = ChildProcess::start_and_wait("the captchas", &tools.bench, arguments, &log)?;
    program.wait_for("measured", TIMEOUT)
}
