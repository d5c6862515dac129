//! `bench centre`: the cost of a whole queue call, from the menu to the recording and the CDR,
//! and how many such calls run at once.

mod capacity;
mod hotline;
mod parties;
mod records;

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::Value;
use xtask::provision;
use xtask::workspace::Workspace;

use self::hotline::{Engine, Hotline};
use self::parties::Load;
use crate::harness::centre::Options;
use crate::harness::cost::{Cost, Snapshot, WAKE_UPS_LABEL};
use crate::harness::reference_engine::PeerOption;
use crate::harness::rounds::Series;
use crate::harness::table::{Row, Target};
use crate::harness::usage::Usage;
use crate::harness::{Tools, log_progress};

// The values of `--only`.
const CPU: char = 'a';
const CONTROL_CPU: char = 'b';
const COUNTS: char = 'c';
const CAPACITY: char = 'd';

const MAX_CPU_RATIO: f64 = 1.05;
const MIN_REFERENCE_CPU_RATIO: f64 = 3.5;
const MIN_CAPACITY_RATIO: f64 = 3.0;
/// Lets a new node finish its first jobs, and the last call its wrap-up and delayed writes.
const SETTLE_TIME: Duration = Duration::from_secs(2);

#[derive(clap::Args)]
#[command(mut_arg("only", |only| only.value_parser(["a", "b", "c", "d"])))]
pub(super) struct QueueCalls {
    #[command(flatten)]
    options: Options,
    /// Compare with this `yunling` executable, which takes the same load at the same time
    #[arg(long, value_name = "FILE")]
    baseline: Option<PathBuf>,
    #[command(flatten)]
    peer: PeerOption,
    /// The number of rounds for (a) to (c) [default: 4]
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
    rounds: Option<u32>,
}

impl QueueCalls {
    pub(super) fn run(self, workspace: &Workspace) -> Result<()> {
        let resolve = |file: PathBuf| {
            file.canonicalize().with_context(|| format!("--baseline {}", file.display()))
        };
        let baseline = self.baseline.map(resolve).transpose()?;
        let peer = self.peer.folder()?;
        provision::ensure(provision::BENCH)?;
        self.options.run(workspace, "centre", |tools, options, rows| {
            if [CPU, CONTROL_CPU, COUNTS].into_iter().any(|part| options.includes_part(part)) {
                let rounds = self.rounds.unwrap_or(options.run_length().full_or_quick(4, 1));
                let peer = peer.as_deref().filter(|_| options.includes_part(CPU));
                *rows = measure_cost(tools, options, rounds, baseline.as_deref(), peer)?;
                rows.retain(|row| options.includes_part(row.part()));
            }
            if options.includes_part(CAPACITY) {
                measure_capacity(tools, options, peer.as_deref(), rows)?;
            }
            Ok(())
        })
    }
}

/// One of the measured executables.
struct Side {
    name: &'static str,
    tools: Tools,
    cost: Cost,
}

impl Side {
    fn new(name: &'static str, tools: &Tools, binary: &Path) -> Self {
        let out_dir = tools.out_dir.join("centre").join(name);
        let tools = Tools { bench: tools.bench.clone(), yunling: binary.to_owned(), out_dir };
        Self { name, tools, cost: Cost::default() }
    }
}

fn measure_cost(
    tools: &Tools,
    options: &Options,
    rounds: u32,
    baseline: Option<&Path>,
    peer: Option<&Path>,
) -> Result<Vec<Row>> {
    let load = options
        .run_length()
        .full_or_quick(Load { calls: 160, per_s: 8 }, Load { calls: 20, per_s: 5 });
    let mut ours = Side::new("ours", tools, &tools.yunling);
    let mut baseline = baseline.map(|binary| Side::new("baseline", tools, binary));
    let mut sides: Vec<_> = std::iter::once(&mut ours).chain(&mut baseline).collect();
    let mut reference = Series::default();
    for round in 1..=rounds {
        log_progress(&format!(
            "round {round} of {rounds}: {} calls, {} a second",
            load.calls, load.per_s
        ));
        run_round(&mut sides, load)?;
        if let Some(folder) = peer {
            let cpu_ms = reference_cpu_ms(tools, folder, load).context("the reference engine")?;
            reference.add((cpu_ms, Value::Null));
        }
        // Cancels any advantage of starting first.
        sides.reverse();
    }
    let mut rows = rows(&ours.cost, &baseline.map(|side| side.cost).unwrap_or_default());
    rows.extend(reference.row(CPU, "  reference"));
    let ratios = reference.divided_by(&ours.cost.cpu_ms);
    let (min, max) = ratios.range();
    let ratio = ratios.row(CPU, &format!("  reference ÷ ours (rounds: {min:.2} to {max:.2})"));
    rows.extend(ratio.map(|row| row.target(Target::AtLeast(MIN_REFERENCE_CPU_RATIO))));
    Ok(rows)
}

/// The reference engine runs alone, because together with a node it could run short of CPU.
fn reference_cpu_ms(tools: &Tools, folder: &Path, load: Load) -> Result<f64> {
    let hotline = Hotline::start(tools, Engine::Reference(folder), load.agents(), None)?;
    std::thread::sleep(SETTLE_TIME);
    let before = Usage::from_pid(hotline.pid())?;
    hotline.call(load)?.finish()?;
    std::thread::sleep(SETTLE_TIME);
    let cpu = Usage::from_pid(hotline.pid())? - before;
    records::check(hotline.records(load.calls)?, load.calls)?;
    Ok(1_000.0 * cpu.cpu_s() / f64::from(load.calls))
}

fn measure_capacity(
    tools: &Tools,
    options: &Options,
    peer: Option<&Path>,
    rows: &mut Vec<Row>,
) -> Result<()> {
    let mut measure = |label: &str, engine| {
        log_progress(&format!("(d) {}", label.trim_start()));
        let found = capacity::measure(tools, engine, options.run_length())?;
        let label = format!("{label} (limit: {})", found.limit);
        rows.push(Row::new(CAPACITY, label, found.calls.into(), found.detail));
        anyhow::Ok(f64::from(found.calls))
    };
    let ours = measure("concurrent calls with clean audio", Engine::Node(0))?;
    let Some(folder) = peer else { return Ok(()) };
    let reference = measure("  reference", Engine::Reference(folder))?;
    if reference > 0.0 {
        let ratio = Row::new(CAPACITY, "  ours ÷ reference", ours / reference, Value::Null);
        rows.push(ratio.target(Target::AtLeast(MIN_CAPACITY_RATIO)));
    }
    Ok(())
}

/// Loads a new node of each side at the same time, so that they see the same machine speed.
fn run_round(sides: &mut [&mut Side], load: Load) -> Result<()> {
    let mut hotlines = Vec::new();
    for (index, side) in (0..).zip(&*sides) {
        let hotline = Hotline::start(&side.tools, Engine::Node(index), load.agents(), None);
        hotlines.push(hotline.context(side.name)?);
    }
    let snapshots = || -> Result<Vec<_>> {
        hotlines.iter().filter_map(Hotline::node).map(Snapshot::take).collect()
    };
    std::thread::sleep(SETTLE_TIME);
    let before = snapshots()?;
    let callers: Vec<_> =
        hotlines.iter().map(|hotline| hotline.call(load)).collect::<Result<_>>()?;
    for (callers, side) in callers.into_iter().zip(&*sides) {
        callers.finish().context(side.name)?;
    }
    std::thread::sleep(SETTLE_TIME);
    let after = snapshots()?;
    for (index, side) in sides.iter_mut().enumerate() {
        records::check(hotlines[index].records(load.calls)?, load.calls).context(side.name)?;
        side.cost.add_round(&before[index], &after[index], load.calls);
    }
    Ok(())
}

/// A baseline without rounds adds no rows.
fn rows(ours: &Cost, baseline: &Cost) -> Vec<Row> {
    let mut rows = Vec::new();
    let measures = [
        (CPU, "CPU per call: ms", &ours.cpu_ms, &baseline.cpu_ms),
        (CONTROL_CPU, "outside the media threads: ms", &ours.control_ms, &baseline.control_ms),
        (COUNTS, WAKE_UPS_LABEL, &ours.wake_ups, &baseline.wake_ups),
        (COUNTS, "checkpoint operations per call", &ours.checkpoints, &baseline.checkpoints),
    ];
    let database = std::iter::zip(ours.database_counts(), baseline.database_counts())
        .map(|((label, ours), (_, baseline))| (COUNTS, label, ours, baseline));
    for (part, label, ours, baseline) in measures.into_iter().chain(database) {
        rows.extend(ours.row(part, label));
        rows.extend(baseline.row(part, "  baseline"));
        let ratios = ours.divided_by(baseline);
        let (min, max) = ratios.range();
        let ratio = ratios.row(part, &format!("  ours ÷ baseline (rounds: {min:.3} to {max:.3})"));
        match part {
            CPU => rows.extend(ratio.map(|row| row.target(Target::AtMost(MAX_CPU_RATIO)))),
            CONTROL_CPU => rows.extend(ratio),
            _ => {}
        }
    }
    rows
}
