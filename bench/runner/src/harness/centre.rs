//! Code shared by `bench queue` and `bench agents`: options, the node and two measurements.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use xtask::provision;
use xtask::workspace::Workspace;

use super::child::ChildProcess;
use super::far_end::free_udp;
use super::node::{APPID, CONTENT, CUSTOMER_IP, NodeProcess, NodeSetup, free_tcp};
use super::table::Row;
use super::{NODE_AND_TOOLS, Profile, RunLength, Tools, finish};

pub(crate) const HOTLINE: &str = "01080001001";
pub(crate) const TIMEOUT: Duration = Duration::from_secs(120);
const CARRIER_IP: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 77, 2));
/// Lets pending writes finish and the allocator release freed pages.
const SETTLE_TIME: Duration = Duration::from_secs(2);
/// With less audio than this, the node's CPU time would not represent the intended load.
pub(crate) const MIN_AUDIO_SHARE: f64 = 0.9;

/// Options that several benchmarks share.
#[derive(clap::Args)]
pub(crate) struct Options {
    /// A smaller load for a shorter time, to check that the benchmark works
    #[arg(long)]
    quick: bool,
    /// Only these parts
    #[arg(long, value_delimiter = ',', value_name = "PART,…", value_parser = ["a", "b", "c"])]
    only: Vec<String>,
    /// The Cargo profile of the measured binaries
    #[arg(long, value_enum, default_value_t = Profile::Release)]
    profile: Profile,
    /// Use the existing build
    #[arg(long)]
    no_build: bool,
}

impl Options {
    /// Rows that were measured before a failure are still printed.
    pub(crate) fn run(
        &self,
        workspace: &Workspace,
        subject: &str,
        measure: impl FnOnce(&Tools, &Self, &mut Vec<Row>) -> Result<()>,
    ) -> Result<()> {
        provision::ensure(provision::BUILD)?;
        let targets = if self.no_build { &[] } else { NODE_AND_TOOLS };
        let tools = Tools::build_in(workspace, self.profile, targets)?;
        let mut rows = Vec::new();
        let outcome = measure(&tools, self, &mut rows);
        finish(&tools, subject, rows)?;
        outcome.with_context(|| format!("the benchmark failed (logs: {})", tools.out_dir.display()))
    }

    pub(crate) fn includes_part(&self, part: char) -> bool {
        self.only.is_empty() || self.only.contains(&part.to_string())
    }

    pub(crate) fn run_length(&self) -> RunLength {
        if self.quick { RunLength::Quick } else { RunLength::Full }
    }

    /// How long a steady load is measured.
    pub(crate) fn window(&self) -> Duration {
        Duration::from_secs(self.run_length().full_or_quick(10, 3))
    }
}

/// A node whose hotline leads to one queue with music.
pub(crate) struct Centre {
    pub(crate) node: NodeProcess,
    pub(crate) trunk: SocketAddr,
    /// The numbers of the queue's agents, who start signed off.
    pub(crate) agents: Vec<String>,
}

impl Centre {
    pub(crate) fn start(tools: &Tools, agents: usize) -> Result<Self> {
        let agents: Vec<_> = (0..agents).map(|index| (2_000 + index).to_string()).collect();
        let members =
            agents.iter().map(|number| json!({ "number": number, "queues": { "support": 1 } }));
        let hotline =
            json!({ "number": HOTLINE, "application": APPID, "to": { "queue": "support" } });
        let resources = [
            ("inbound_numbers", json!([hotline])),
            ("queues", json!([{ "name": "support", "application": APPID, "music": CONTENT }])),
            ("agents", members.collect()),
        ];
        let trunk = free_udp(CARRIER_IP)?;
        let setup = NodeSetup { database: None, trunk, trunk_calls: None, prompt_s: 30.0 };
        let node = NodeProcess::start_with(tools, &setup, free_tcp(CUSTOMER_IP)?, &resources)?;
        Ok(Self { node, trunk, agents })
    }

    /// Resident KB per unit of load. The first fifth is the warm-up. It stays connected, so the
    /// rest cannot reuse its memory.
    pub(crate) fn marginal_kb(
        &self,
        count: usize,
        mut grow_to: impl FnMut(usize) -> Result<()>,
    ) -> Result<(f64, Value)> {
        let mut rss_kb_at = |count| {
            grow_to(count)?;
            std::thread::sleep(SETTLE_TIME);
            anyhow::Ok(self.node.usage()?.rss_kb as f64)
        };
        let warm_up = count / 5;
        let (empty, warm, full) = (rss_kb_at(0)?, rss_kb_at(warm_up)?, rss_kb_at(count)?);
        let detail = json!({ "load": [0, warm_up, count], "rss_kb": [empty, warm, full] });
        Ok(((full - warm) / (count - warm_up) as f64, detail))
    }

    /// The node's percentage of a core while every leg of the `phones` process receives audio.
    pub(crate) fn cpu_percent(
        &self,
        phones: &mut ChildProcess,
        window: Duration,
    ) -> Result<(f64, Value)> {
        let mut report = || -> Result<Vec<[f64; 2]>> {
            phones.send_line("report")?;
            Ok(serde_json::from_value(phones.wait_for("report", TIMEOUT)?["legs"].take())?)
        };
        let (first, before) = (report()?, self.node.usage()?);
        std::thread::sleep(window);
        let cpu = self.node.usage()? - before;
        let shares = first.into_iter().zip(report()?).map(
            |([start_ms, audio_before_ms], [end_ms, audio_ms])| {
                (audio_ms - audio_before_ms) / (end_ms - start_ms)
            },
        );
        let min_share = shares.reduce(f64::min).unwrap_or(0.0);
        ensure!(
            min_share >= MIN_AUDIO_SHARE,
            "a leg received only {:.0}% of its audio",
            100.0 * min_share
        );
        Ok((100.0 * cpu.core_share(), json!({ "least_audio_share": min_share })))
    }
}
