//! Developer commands: `cargo xtask up`, `cluster`, `test`, `console`, `openapi`, `deps`, `bench`
//! and `dist`.
//!
//! All commands build with the same profile and target directory ([`workspace`]), so they reuse
//! each other's output. This crate has few dependencies, because a fresh machine must compile it
//! first. The public items are for `bench/runner`.

mod bench;
mod cluster;
mod console;
// The console is a separate workspace, so its generator's tests run here.
#[cfg(test)]
#[path = "../../console/codegen.rs"]
mod console_api;
mod deps;
mod dev_server;
mod dist;
mod json_drift;
mod nextest;
mod openapi;
pub mod packages;
mod phonekit;
pub mod postgres;
pub mod process_tree;
pub mod provision;
mod scratch;
pub mod script;
mod sdk;
mod suite;
mod tally;
mod test;
mod test_runner;
mod up;
pub mod workspace;

use std::process::ExitCode;

use anyhow::Result;
use clap::{Parser, Subcommand};

#[derive(Parser)]
#[command(name = "cargo xtask", about = "Yunling development commands", version)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Install what is missing, build, and start `yunling dev`; other options are passed to it
    Up(up::Up),
    /// Install and start PostgreSQL, Kamailio, nginx and three nodes on this machine
    Cluster(cluster::Cluster),
    /// Install what the tests need, run them, and print a summary
    Test(test::Test),
    /// Build the console and put it where the binary embeds it
    Console,
    /// Build PhoneKit into phonekit/dist, where the binary embeds it
    Phonekit,
    /// Write openapi/openapi.json and openapi/error-codes.json from the code
    Openapi(openapi::Openapi),
    /// Generate the SDK code in openapi/sdk/ from openapi/openapi.json
    Sdk(sdk::Sdk),
    /// Check the import rules for crates and libraries, and the length of files
    Deps,
    /// Measure speed, cost and packet timing on this machine, compared with another engine if one
    /// is given
    Bench,
    /// Build a release and pack it as a tar.gz
    Dist(dist::Dist),
    /// Print the target directory that all commands share, after removing another tree's output
    TargetDir,
}

/// Runs the command given on the command line.
pub fn run_cli() -> ExitCode {
    report(run(if bench::is_requested() { Command::Bench } else { Cli::parse().command }))
}

/// Prints a command's error, if any, and returns its exit code.
pub fn report(result: Result<()>) -> ExitCode {
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("\nxtask: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run(command: Command) -> Result<()> {
    let workspace = workspace::Workspace::find()?;
    match command {
        Command::Up(up) => up.run(&workspace),
        Command::Cluster(cluster) => cluster.run(&workspace),
        Command::Test(test) => test.run(&workspace),
        Command::Console => console::build(&workspace),
        Command::Phonekit => phonekit::build(&workspace),
        Command::Openapi(openapi) => openapi.run(&workspace),
        Command::Sdk(sdk) => sdk.run(&workspace),
        Command::Deps => deps::run(&workspace),
        Command::Bench => bench::run(),
        Command::Dist(dist) => dist.run(&workspace),
        Command::TargetDir => {
            workspace.claim_target_dir()?;
            println!("{}", workspace.target_dir().display());
            Ok(())
        }
    }
}
