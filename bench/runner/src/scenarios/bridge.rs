//! `bench bridge`: the CPU cost, round-trip latency and packet loss of two- and three-party
//! conversations.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::{Value, json};
use xtask::provision;
use xtask::workspace::Workspace;

use crate::harness::child::ChildProcess;
use crate::harness::engine_only::ENGINE_IP;
use crate::harness::far_end::{Codec, FarEnd, MediaMode, free_udp};
use crate::harness::reference_engine::{PeerOption, Recorded, ReferenceEngine};
use crate::harness::table::{Row, Target};
use crate::harness::usage::Usage;
use crate::harness::{RunLength, Tools, finish, log_progress};

/// The parts, in the order in which they run.
const PARTS: &[char] = &['a', 'b', 'c', 'd', 'e', 'f'];

/// How long a steady load is measured.
const WINDOW: Duration = Duration::from_secs(8);
/// The time allowed for packets still in flight.
const DRAIN_TIME: Duration = Duration::from_millis(500);
/// The rate at which conversations are started.
const CONVERSATIONS_PER_S: f64 = 50.0;

/// Options of `bench bridge`.
#[derive(clap::Args)]
pub(super) struct Bridges {
    #[command(flatten)]
    peer: PeerOption,
    /// Skip the reference engine's run with 300 conversations
    #[arg(long)]
    quick: bool,
    /// Only these parts: a, b, c, d, e, f
    #[arg(long, value_delimiter = ',', value_name = "PART,…")]
    only: Vec<char>,
    /// Use the existing build
    #[arg(long)]
    no_build: bool,
}

/// The conversations of one run.
#[derive(Debug, Clone, Copy)]
struct Load {
    conversations: u32,
    parties: u32,
    recorded: Recorded,
    /// The codec of the second and third parties.
    codec: Codec,
}

struct Measurement {
    /// Percent of a core per 100 conversations.
    percent_per_100: f64,
    round_trip_p50_ms: f64,
    round_trip_p99_ms: f64,
    /// Packets that the first parties sent and did not get back.
    lost_packets: f64,
    detail: Value,
}

impl Load {
    fn plain(conversations: u32) -> Self {
        Self { conversations, parties: 2, recorded: Recorded::No, codec: Codec::Pcma }
    }
}

impl Bridges {
    pub(super) fn run(self, workspace: &Workspace) -> Result<()> {
        let selected_parts = if self.only.is_empty() { PARTS } else { &self.only };
        if let Some(unknown) = selected_parts.iter().find(|part| !PARTS.contains(part)) {
            bail!("--only: there is no part `{unknown}`; expected some of a,b,c,d,e,f");
        }
        let parts: BTreeSet<char> = selected_parts.iter().copied().collect();
        provision::ensure(provision::BUILD)?;
        provision::ensure(provision::BENCH)?;
        let targets: &[&str] = if self.no_build { &[] } else { &["--bin", "yunling-bench"] };
        let tools = Tools::build(workspace, targets)?;
        let mut rows = Vec::new();
        let outcome = self.measure(&tools, &parts, &mut rows);
        finish(&tools, "bridge", rows)?;
        outcome
    }

    /// Keeps the rows measured so far if a part fails.
    fn measure(&self, tools: &Tools, parts: &BTreeSet<char>, rows: &mut Vec<Row>) -> Result<()> {
        let length = if self.quick { RunLength::Quick } else { RunLength::Full };
        let has = |part: char| parts.contains(&part);
        let reference = self.peer.start()?;
        // Each of the reference engine's runs comes just before ours with the same load.
        let on_reference = |sides: &mut Sides<'_>, load| {
            reference.as_ref().map(|reference| sides.run_on(Some(reference), load)).transpose()
        };
        let mut sides = Sides {
            tools,
            callers: FarEnd::start_named(tools, "caller", MediaMode::Talker)?,
            callees: FarEnd::start_named(tools, "callee", MediaMode::Echo)?,
        };
        if has('a') || has('e') {
            log_progress("(a) bridges");
            let reference_plain = on_reference(&mut sides, Load::plain(100))?;
            let measurement = sides.run(Load::plain(100))?;
            if has('a') {
                let label = "100 conversations, undecoded: % of a core";
                rows.push(measurement.cost('a', label, reference_plain.as_ref()));
            }
            if has('e') {
                rows.push(measurement.round_trip(100, reference_plain.as_ref()));
            }
        }
        if has('b') {
            log_progress("(b) recordings");
            let load = Load { recorded: Recorded::Yes, ..Load::plain(100) };
            let recorded = on_reference(&mut sides, load)?;
            let measurement = sides.run(load)?;
            let label = "100 conversations, recorded: % of a core";
            rows.push(measurement.cost('b', label, recorded.as_ref()));
        }
        if has('c') {
            log_progress("(c) A-law and µ-law");
            let measurement = sides.run(Load { codec: Codec::Pcmu, ..Load::plain(100) })?;
            let label = "100 conversations, transcoded: % of a core";
            rows.push(measurement.cost('c', label, None));
        }
        if has('d') {
            log_progress("(d) three parties");
            let measurement = sides.run(Load { parties: 3, ..Load::plain(100) })?;
            let label = "100 conversations of three, mixed: % of a core";
            rows.push(measurement.cost('d', label, None));
        }
        if has('e') {
            log_progress("(e) relay latency");
            let reference_at_300 = if length == RunLength::Full {
                on_reference(&mut sides, Load::plain(300))?
            } else {
                None
            };
            rows.push(sides.run(Load::plain(300))?.round_trip(300, reference_at_300.as_ref()));
        }
        if has('f') {
            log_progress("(f) a thousand legs");
            let measurement = sides.run(Load::plain(500))?;
            let label = format!(
                "1,000 legs: packets lost ({:.0} % of a core per 100 conversations)",
                measurement.percent_per_100
            );
            // Duplicates can make the loss negative.
            rows.push(
                Row::new('f', label, measurement.lost_packets.abs(), measurement.detail)
                    .target(Target::AtMost(0.0)),
            );
        }
        Ok(())
    }
}

impl Measurement {
    fn cost(&self, part: char, label: &str, reference: Option<&Self>) -> Row {
        Row::new(part, label, self.percent_per_100, self.detail.clone())
            .reference(reference.map(|reference| reference.percent_per_100))
    }

    fn round_trip(&self, conversations: u32, reference: Option<&Self>) -> Row {
        let label = format!(
            "{conversations} conversations: through the engine twice, ms, p99 (p50 {:.2})",
            self.round_trip_p50_ms
        );
        Row::new('e', label, self.round_trip_p99_ms, self.detail.clone())
            .target(Target::AtMost(1.0))
            .reference(reference.map(|reference| reference.round_trip_p99_ms))
    }
}

/// Both sides of the conversations.
struct Sides<'a> {
    tools: &'a Tools,
    /// The side that sends audio and times its return.
    callers: FarEnd<'a>,
    /// The side that echoes what it receives.
    callees: FarEnd<'a>,
}

impl Sides<'_> {
    fn run(&mut self, load: Load) -> Result<Measurement> {
        self.run_on(None, load)
    }

    /// Runs the load on the reference engine, or else on ours.
    fn run_on(&mut self, reference: Option<&ReferenceEngine>, load: Load) -> Result<Measurement> {
        self.callees.set_codec(load.codec);
        let callers = self.callers.answer(load.conversations)?;
        let callees = self.callees.answer(load.conversations * (load.parties - 1))?;
        let folder = self.tools.out_dir.join("recordings");
        let sides = (&*callers.address.to_string(), &*callees.address.to_string());
        let (pid, conversations) = if let Some(reference) = reference {
            reference.start_bridges(sides, load.conversations, load.recorded)?;
            (reference.pid, None)
        } else {
            let folder = (load.recorded == Recorded::Yes).then_some(&*folder);
            let ours =
                Conversations::start(self.tools, sides, load.conversations, load.parties, folder)?;
            (ours.engine.pid(), Some(ours))
        };
        // Each first party receives silence from its leg, and so learns where to send.
        self.callers.send_command("talk")?;
        std::thread::sleep(Duration::from_secs(2));
        self.callers.reset()?;
        self.callees.reset()?;
        let before = Usage::from_pid(pid)?;
        std::thread::sleep(WINDOW);
        let after = Usage::from_pid(pid)?;
        self.callers.send_command("hush")?;
        std::thread::sleep(DRAIN_TIME);
        let (caller_stats, callee_stats) =
            (self.callers.media_stats()?, self.callees.media_stats()?);
        let engine_stats = conversations.map(Conversations::end).transpose()?;
        if let Some(reference) = reference {
            reference.hang_up()?;
        }
        let signalling = (callers.stop()?.to_json(), callees.stop()?.to_json());
        let _ = std::fs::remove_dir_all(&folder);
        ensure!(
            caller_stats["streams"] == load.conversations,
            "not every conversation has an audio stream: {caller_stats}"
        );
        // Mixed or transcoded packets do not return unchanged.
        if load.parties == 2 && load.codec == Codec::Pcma {
            ensure!(
                caller_stats["returned"].as_u64() > Some(0),
                "no packets were returned: {caller_stats}"
            );
        }
        let number =
            |value: &Value| value.as_f64().context("the media tool's report is missing a value");
        let cpu = after - before;
        Ok(Measurement {
            percent_per_100: 1e4 * cpu.core_share() / f64::from(load.conversations),
            round_trip_p50_ms: number(&caller_stats["round_trip_p50_ms"])?,
            round_trip_p99_ms: number(&caller_stats["round_trip_p99_ms"])?,
            lost_packets: number(&caller_stats["sent"])? - number(&caller_stats["returned"])?,
            detail: json!({
                "callers": caller_stats,
                "callees": callee_stats,
                "engine": engine_stats,
                "sipp": [signalling.0, signalling.1],
            }),
        })
    }
}

/// The engine in its own process, with connected conversations.
pub(super) struct Conversations {
    engine: ChildProcess,
    recordings: u32,
    timeout: Duration,
}

impl Conversations {
    /// Dials each first party at `callers` and the others at `callees`, and waits for all answers.
    /// With `record_dir`, conversation N is recorded to `N.wav` in that folder.
    pub(super) fn start(
        tools: &Tools,
        (callers, callees): (&str, &str),
        count: u32,
        parties: u32,
        record_dir: Option<&Path>,
    ) -> Result<Self> {
        let mut arguments = vec![
            "bridge".to_owned(),
            "--address".into(),
            free_udp(ENGINE_IP)?.to_string(),
            "--callers".into(),
            callers.into(),
            "--callees".into(),
            callees.into(),
            "--conversations".into(),
            count.to_string(),
            "--per-s".into(),
            CONVERSATIONS_PER_S.to_string(),
            "--parties".into(),
            parties.to_string(),
        ];
        if let Some(folder) = record_dir {
            // Left by the last run.
            let _ = std::fs::remove_dir_all(folder);
            arguments.extend(["--record".into(), folder.to_string_lossy().into_owned()]);
        }
        let log = tools.out_dir.join("bridge.log");
        let mut engine = ChildProcess::start_and_wait("the engine", &tools.bench, arguments, &log)?;
        let timeout = Duration::from_secs_f64(f64::from(count) / CONVERSATIONS_PER_S + 60.0);
        engine.send_line("go")?;
        let up = engine.wait_for("up", timeout)?;
        ensure!(up["conversations"] == count, "not all calls were answered: {up}");
        Ok(Self { engine, recordings: record_dir.map_or(0, |_| count), timeout })
    }

    /// Hangs up and returns the engine's stats. Fails if a call or a recording failed.
    pub(super) fn end(mut self) -> Result<Value> {
        self.engine.send_line("end")?;
        let stats = self.engine.wait_for("ended", self.timeout)?;
        self.engine.stop(Duration::from_secs(5));
        let none_failed = stats["failures"].as_object().is_some_and(serde_json::Map::is_empty);
        ensure!(none_failed, "the engine reported failures: {stats}");
        let is_all_recorded = stats["recorded"] == self.recordings;
        ensure!(is_all_recorded && stats["recording_lost_ms"] == 0, "recordings lost: {stats}");
        Ok(stats)
    }
}
