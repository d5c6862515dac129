//! `cargo xtask cluster`: runs `deploy/cluster` on this machine. `xtask/python/cluster.py` starts
//! the processes, as it does for the `cluster` test suite.

use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context, Result};

use crate::workspace::Workspace;
use crate::{console, phonekit, provision};

/// Options of `cluster`.
#[derive(clap::Args)]
pub(crate) struct Cluster {
    /// Run this `yunling` executable instead of building one
    #[arg(long, value_name = "FILE")]
    binary: Option<PathBuf>,
}

impl Cluster {
    /// Returns only on failure: the script replaces this process, so that it receives Ctrl-C.
    pub(crate) fn run(self, workspace: &Workspace) -> Result<()> {
        let workspace = workspace.with_binary(self.binary)?;
        provision::ensure(provision::CLUSTER)?;
        let binary = match workspace.given_binary() {
            Some(binary) => binary.to_owned(),
            None => build(&workspace)?,
        };
        let script = workspace.root().join("xtask/python/cluster.py");
        Err(Command::new("python3").arg("-B").arg(script).arg(binary).exec())
            .context("cannot start python3")
    }
}

fn build(workspace: &Workspace) -> Result<PathBuf> {
    provision::ensure(provision::BUILD)?;
    if let Err(error) = console::build(workspace).and_then(|()| phonekit::build(workspace)) {
        eprintln!("xtask: the console or PhoneKit was not built: {error:#}");
    }
    workspace.build_yunling()
}
