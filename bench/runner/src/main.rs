//! `cargo xtask bench`: measures Yunling, and optionally another engine for comparison.
//! docs/development/benchmarks.md describes the method.
//!
//! This program starts and observes other processes. The load comes from `yunling-bench`.

mod harness;
mod scenarios;

use std::process::ExitCode;

use clap::Parser;
use xtask::workspace::Workspace;

// xtask forwards its whole command line, so help and errors must show xtask's name.
#[derive(Parser)]
#[command(name = "cargo xtask", bin_name = "xtask")]
enum Cli {
    /// Measure speed, cost and packet timing on this machine, compared with another engine if one
    /// is given
    Bench(scenarios::Bench),
}

fn main() -> ExitCode {
    let Cli::Bench(bench) = Cli::parse();
    xtask::report(Workspace::find().and_then(|workspace| bench.run(&workspace)))
}
