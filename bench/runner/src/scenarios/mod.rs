//! The benchmarks, one per subcommand.

mod agents;
mod announcements;
mod bridge;
mod captcha;
mod cdr;
mod centre;
mod cluster;
mod codes;
mod database;
mod deliveries;
mod notices;
mod quality;
mod queue;
mod streams;

use std::path::PathBuf;

use anyhow::Result;
use xtask::workspace::Workspace;

use crate::harness::centre::Options;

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
    /// Carrier announcements: how many are recognised, and the CPU cost per ringing call
    Announcements(announcements::Announcements),
    /// Call records: searches, deep pages and exports on a large table
    Cdr(cdr::Cdrs),
    /// PostgreSQL: round trips per call, batches and captchas with 2 ms of latency, and billing
    #[command(mut_arg("only", |only| only.value_parser(["a", "b", "c", "d"])))]
    Database(Options),
    /// Callbacks: signed deliveries per second, compared with a bare HTTP client
    Deliveries(deliveries::Callbacks),
    /// Queues: the CPU and memory of waiting callers, and the time to route a call
    Queue(Options),
    /// Agents: the CPU of WebRTC legs, the latency of events, and the memory of idle agents
    Agents(Options),
    /// Whole queue calls: their cost from the menu to the CDR, and how many run at once
    Centre(centre::QueueCalls),
    /// Media streams: the delay that the platform adds in each direction
    Streams(Options),
    /// Clusters: the CPU per call of three nodes against one, and the takeover after `kill -9`
    Cluster(Options),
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
            Subject::Announcements(announcements) => announcements.run(workspace),
            Subject::Cdr(cdrs) => cdrs.run(workspace),
            Subject::Database(options) => options.run(workspace, "database", database::measure),
            Subject::Deliveries(callbacks) => callbacks.run(workspace),
            Subject::Queue(options) => options.run(workspace, "queue", queue::measure),
            Subject::Agents(options) => options.run(workspace, "agents", agents::measure),
            Subject::Centre(calls) => calls.run(workspace),
            Subject::Streams(options) => options.run(workspace, "streams", streams::measure),
            Subject::Cluster(options) => options.run(workspace, "cluster", cluster::measure),
        }
    }
}
