//! `cargo xtask bench`: measures Yunling, and optionally another engine for comparison.
//! docs/development/benchmarks.md describes the method.

mod agents;
mod api_client;
mod bridge;
mod captcha;
mod cdr;
mod centre;
mod child;
mod cluster;
mod codes;
mod database;
mod deliveries;
mod end_to_end;
mod engine_only;
mod far_end;
mod network;
mod node;
mod notices;
mod peer;
mod quality;
mod queue;
mod relay;
mod rounds;
mod search;
mod streams;
mod table;
mod usage;

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};
use serde_json::{Value, json};
use table::Row;

use crate::workspace::{Workspace, run};

/// Run a benchmark.
#[derive(clap::Args)]
pub(crate) struct Bench {
    #[command(subcommand)]
    subject: Subject,
    /// Measure this `yunling` executable and build nothing. `yunling-bench` is taken from the same
    /// folder, or else from the target directory
    #[arg(long, global = true, value_name = "FILE")]
    binary: Option<PathBuf>,
}

#[derive(clap::Subcommand)]
enum Subject {
    /// Notices: CPU cost, call rate and packet spacing
    Notices(notices::Notices),
    /// Conversations: the CPU cost of bridging, recording and mixing, and packet latency
    Bridge(bridge::Bridges),
    /// Speech quality: PESQ of mixed and recorded calls with jitter, stalls and packet loss
    Quality(quality::Quality),
    /// Captchas: the time from request to INVITE, alone and during a batch at full speed
    Captcha(captcha::Captchas),
    /// Verification codes: how many a speech recogniser transcribes exactly after G.711
    Codes(codes::Codes),
    /// Call records: searches, deep pages and exports on a large table
    Cdr(cdr::Cdrs),
    /// PostgreSQL: round trips per call, and batches and captchas with 2 ms of latency
    Database(centre::Options),
    /// Callbacks: signed deliveries per second, compared with a bare HTTP client
    Deliveries(deliveries::Callbacks),
    /// Queues: the CPU and memory of waiting callers, and the time to route a call
    Queue(centre::Options),
    /// Agents: the CPU of WebRTC legs, the latency of events, and the memory of idle agents
    Agents(centre::Options),
    /// Media streams: the delay that the platform adds in each direction
    Streams(centre::Options),
    /// Clusters: the CPU per call of three nodes against one, and the takeover after `kill -9`
    Cluster(centre::Options),
}

/// The size of a benchmark run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum RunLength {
    Quick,
    Full,
}

impl RunLength {
    fn choose<T>(self, full: T, quick: T) -> T {
        match self {
            Self::Full => full,
            Self::Quick => quick,
        }
    }
}

/// A Cargo profile.
#[derive(Clone, Copy, clap::ValueEnum)]
enum Profile {
    Release,
    Dev,
}

/// The build targets for a benchmark of a whole node.
const NODE_AND_TOOLS: &[&str] = &["--bin", "yunling", "--bin", "yunling-bench"];

/// The executables, and the directory for their output.
struct Tools {
    bench: PathBuf,
    yunling: PathBuf,
    out_dir: PathBuf,
}

impl Tools {
    /// Builds `targets` (`--bin NAME`, `--example NAME`). Other executables come from earlier
    /// builds.
    fn build(workspace: &Workspace, targets: &[&str]) -> Result<Self> {
        Self::build_in(workspace, Profile::Release, targets)
    }

    fn build_in(workspace: &Workspace, profile: Profile, targets: &[&str]) -> Result<Self> {
        let (name, profile_dir) = match profile {
            Profile::Release => ("release", "release"),
            Profile::Dev => ("dev", "debug"),
        };
        if !targets.is_empty() && workspace.given_binary().is_none() {
            workspace.claim_target_dir()?;
            // With `--package`, each benchmark would select other features and rebuild everything.
            run(workspace.cargo("build").args(["--profile", name, "--workspace"]).args(targets))?;
        }
        let yunling =
            workspace.given_binary().map_or(workspace.binary(profile_dir), Path::to_owned);
        let bench_next_to = |binary: &Path| binary.with_file_name("yunling-bench");
        let mut bench = bench_next_to(&yunling);
        if workspace.given_binary().is_some() && !bench.exists() {
            let built = ["release", "debug"]
                .map(|profile_dir| bench_next_to(&workspace.binary(profile_dir)));
            bench = built.into_iter().find(|file| file.exists()).unwrap_or(bench);
        }
        let tools = Self { bench, yunling, out_dir: workspace.target_dir().join("bench") };
        std::fs::create_dir_all(&tools.out_dir)
            .with_context(|| format!("cannot make {}", tools.out_dir.display()))?;
        Ok(tools)
    }
}

impl Bench {
    pub(crate) fn run(self, workspace: &Workspace) -> Result<()> {
        let workspace = &workspace.with_binary(self.binary)?;
        match self.subject {
            Subject::Notices(notices) => notices.run(workspace),
            Subject::Bridge(bridges) => bridges.run(workspace),
            Subject::Quality(quality) => quality.run(workspace),
            Subject::Captcha(captchas) => captchas.run(workspace),
            Subject::Codes(codes) => codes.run(workspace),
            Subject::Cdr(cdrs) => cdrs.run(workspace),
            Subject::Database(options) => options.run(workspace, "database", database::measure),
            Subject::Deliveries(callbacks) => callbacks.run(workspace),
            Subject::Queue(options) => options.run(workspace, "queue", queue::measure),
            Subject::Agents(options) => options.run(workspace, "agents", agents::measure),
            Subject::Streams(options) => options.run(workspace, "streams", streams::measure),
            Subject::Cluster(options) => options.run(workspace, "cluster", cluster::measure),
        }
    }
}

/// Saves the results as JSON and prints the table.
fn finish(tools: &Tools, subject: &str, mut rows: Vec<Row>) -> Result<()> {
    rows.sort_by_key(Row::part);
    let file = tools.out_dir.join(format!("{subject}.json"));
    let text = serde_json::to_string_pretty(&table::document(&rows, &machine_info()))?;
    std::fs::write(&file, text).with_context(|| format!("cannot write {}", file.display()))?;
    print!("\n{}", table::render(&rows));
    println!("\nall that was seen: {}", file.display());
    Ok(())
}

fn log_progress(message: &str) {
    eprintln!("xtask: {message}");
}

/// Describes the machine that ran the benchmark.
fn machine_info() -> Value {
    let model = std::fs::read_to_string("/proc/cpuinfo").unwrap_or_default();
    let model = model.lines().find_map(|line| line.strip_prefix("model name")).unwrap_or_default();
    let kernel = Command::new("uname").arg("-r").output().map(|output| output.stdout);
    json!({
        "cores": std::thread::available_parallelism().map_or(0, usize::from),
        "model": model.trim_start_matches([' ', '\t', ':']),
        "kernel": String::from_utf8_lossy(&kernel.unwrap_or_default()).trim(),
        "load_average": usage::load_average(),
    })
}
