//! `cargo xtask bench`: passes the command line to `bench/runner`.

use std::env;
use std::os::unix::process::CommandExt;
use std::process::Command;

use anyhow::{Context, Result};

/// Returns whether the command line starts with `bench` or `help bench`. The runner parses both.
pub(crate) fn is_requested() -> bool {
    env::args_os().skip(1).find(|argument| argument != "help").is_some_and(|name| name == "bench")
}

/// Replaces this process with the runner.
///
/// The runner is built like xtask itself, and reuses its dependencies. It avoids the shared target
/// directory, which is cleaned first if another source tree used it last (`claim_target_dir`). That
/// could delete the binaries that `--no-build` and `--binary` measure.
pub(crate) fn run() -> Result<()> {
    let error = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()))
        .args(["run", "--quiet", "--package", "yunling-bench-runner", "--"])
        .args(env::args_os().skip(1))
        .exec();
    Err(error).context("cannot start cargo")
}
