//! `bench centre`: the cost of a whole queue call, from the menu to the recording and the CDR.

mod cost;
mod hotline;
mod parties;
mod records;

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result};
use xtask::provision;
use xtask::workspace::Workspace;

use self::cost::{Cost, Snapshot};
use self::hotline::Hotline;
use self::parties::Load;
use crate::harness::centre::Options;
use crate::harness::table::{Row, Target};
use crate::harness::{Tools, log_progress};

// The values of `--only`.
const CPU: char = 'a';
const CONTROL_CPU: char = 'b';
const WRITES: char = 'c';

const MAX_CPU_RATIO: f64 = 1.05;
/// Lets a new node finish its first jobs, and the last call its wrap-up and delayed writes.
const SETTLE_TIME: Duration = Duration::from_secs(2);

#[derive(clap::Args)]
pub(super) struct QueueCalls {
    #[command(flatten)]
    options: Options,
    /// Compare with this `yunling` executable, which takes the same load at the same time
    #[arg(long, value_name = "FILE")]
    baseline: Option<PathBuf>,
}

impl QueueCalls {
    pub(super) fn run(self, workspace: &Workspace) -> Result<()> {
        let resolve = |file: PathBuf| {
            file.canonicalize().with_context(|| format!("--baseline {}", file.display()))
        };
        let baseline = self.baseline.map(resolve).transpose()?;
        provision::ensure(provision::BENCH)?;
        self.options.run(workspace, "centre", |tools, options, rows| {
            *rows = measure(tools, options, baseline.as_deref())?;
            rows.retain(|row| options.includes_part(row.part()));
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

fn measure(tools: &Tools, options: &Options, baseline: Option<&Path>) -> Result<Vec<Row>> {
    let rounds = options.run_length().full_or_quick(4, 1);
    let load = options
        .run_length()
        .full_or_quick(Load { calls: 160, per_s: 8 }, Load { calls: 20, per_s: 5 });
    let mut ours = Side::new("ours", tools, &tools.yunling);
    let mut baseline = baseline.map(|binary| Side::new("baseline", tools, binary));
    let mut sides: Vec<_> = std::iter::once(&mut ours).chain(&mut baseline).collect();
    for round in 1..=rounds {
        log_progress(&format!(
            "round {round} of {rounds}: {} calls, {} a second",
            load.calls, load.per_s
        ));
        run_round(&mut sides, load)?;
        // Cancels any advantage of starting first.
        sides.reverse();
    }
    Ok(rows(&ours.cost, &baseline.map(|side| side.cost).unwrap_or_default()))
}

/// Loads a new node of each side at the same time, so that they see the same machine speed.
fn run_round(sides: &mut [&mut Side], load: Load) -> Result<()> {
    let mut hotlines = Vec::new();
    for (index, side) in (0..).zip(&*sides) {
        hotlines.push(Hotline::start(&side.tools, index, load).context(side.name)?);
    }
    let snapshots = || -> Result<Vec<_>> {
        hotlines.iter().map(|hotline| Snapshot::take(&hotline.node)).collect()
    };
    std::thread::sleep(SETTLE_TIME);
    let before = snapshots()?;
    let callers: Vec<_> = hotlines.iter().map(Hotline::call).collect::<Result<_>>()?;
    for (callers, side) in callers.into_iter().zip(&*sides) {
        callers.finish().context(side.name)?;
    }
    std::thread::sleep(SETTLE_TIME);
    let after = snapshots()?;
    for (index, side) in sides.iter_mut().enumerate() {
        records::check(hotlines[index].node.http, load.calls).context(side.name)?;
        side.cost.add_round(&before[index], &after[index], load.calls);
    }
    Ok(())
}

/// A baseline without rounds adds no rows.
fn rows(ours: &Cost, baseline: &Cost) -> Vec<Row> {
    let mut rows = Vec::new();
    for (part, label, ours, baseline) in [
        (CPU, "CPU per call: ms", &ours.cpu_ms, &baseline.cpu_ms),
        (CONTROL_CPU, "outside the media threads: ms", &ours.control_ms, &baseline.control_ms),
        (WRITES, "write transactions per call", &ours.transactions, &baseline.transactions),
        (WRITES, "write operations per call", &ours.operations, &baseline.operations),
        (WRITES, "checkpoint operations per call", &ours.checkpoints, &baseline.checkpoints),
    ] {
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
