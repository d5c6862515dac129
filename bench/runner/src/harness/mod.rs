//! What the scenarios share: the executables, the node under test, the far end of its calls, the
//! reference engine and the results table.

pub(crate) mod api_client;
pub(crate) mod billing;
pub(crate) mod centre;
pub(crate) mod child;
pub(crate) mod cost;
pub(crate) mod end_to_end;
pub(crate) mod engine_only;
pub(crate) mod far_end;
pub(crate) mod network;
pub(crate) mod node;
pub(crate) mod probe;
pub(crate) mod reference_engine;
pub(crate) mod relay;
pub(crate) mod rounds;
pub(crate) mod search;
pub(crate) mod sipp;
pub(crate) mod table;
pub(crate) mod usage;

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};
use serde_json::{Value, json};
use table::Row;
use xtask::workspace::{Workspace, run};

/// The size of a benchmark run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RunLength {
    Quick,
    Full,
}

impl RunLength {
    pub(crate) fn full_or_quick<T>(self, full: T, quick: T) -> T {
        match self {
            Self::Full => full,
            Self::Quick => quick,
        }
    }
}

/// A Cargo profile.
#[derive(Clone, Copy, clap::ValueEnum)]
pub(crate) enum Profile {
    Release,
    Dev,
}

/// The build targets for a benchmark of a whole node.
pub(crate) const NODE_AND_TOOLS: &[&str] = &["--bin", "yunling", "--bin", "yunling-bench"];

/// The executables, and the directory for their output.
pub(crate) struct Tools {
    pub(crate) bench: PathBuf,
    pub(crate) yunling: PathBuf,
    pub(crate) out_dir: PathBuf,
}

impl Tools {
    /// Builds `targets` (`--bin NAME`, `--example NAME`). Other executables come from earlier
    /// builds.
    pub(crate) fn build(workspace: &Workspace, targets: &[&str]) -> Result<Self> {
        Self::build_in(workspace, Profile::Release, targets)
    }

    pub(crate) fn build_in(
        workspace: &Workspace,
        profile: Profile,
        targets: &[&str],
    ) -> Result<Self> {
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
            .with_context(|| format!("cannot create {}", tools.out_dir.display()))?;
        Ok(tools)
    }
}

/// Saves the results as JSON and prints the table.
pub(crate) fn finish(tools: &Tools, subject: &str, mut rows: Vec<Row>) -> Result<()> {
    rows.sort_by_key(Row::part);
    let file = tools.out_dir.join(format!("{subject}.json"));
    let text = serde_json::to_string_pretty(&table::document(&rows, &machine_info()))?;
    std::fs::write(&file, text).with_context(|| format!("cannot write {}", file.display()))?;
    print!("\n{}", table::render(&rows));
    println!("\nfull results: {}", file.display());
    Ok(())
}

pub(crate) fn log_progress(message: &str) {
    eprintln!("xtask: {message}");
}

/// Describes the machine that ran the benchmark.
pub(crate) fn machine_info() -> Value {
    let model = std::fs::read_to_string("/proc/cpuinfo").unwrap_or_default();
    let model = model.lines().find_map(|line| line.strip_prefix("model name")).unwrap_or_default();
    let kernel = Command::new("uname").arg("-r").output().map(|output| output.stdout);
    json!({
        "cores": usage::cores(),
        "model": model.trim_start_matches([' ', '\t', ':']),
        "kernel": String::from_utf8_lossy(&kernel.unwrap_or_default()).trim(),
        "load_average": usage::load_average(),
    })
}
