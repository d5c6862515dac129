//! `cargo xtask bench codes`: how many spoken verification codes a speech recogniser understands.

use std::ffi::OsString;
use std::process::Command;

use anyhow::Result;
use xtask::workspace::{Workspace, run};
use xtask::{packages, provision, script};

use crate::harness::{Profile, Tools};

/// Options of `bench codes`.
#[derive(clap::Args)]
pub(super) struct Codes {
    /// Use the existing build
    #[arg(long)]
    no_build: bool,
    /// Options of the script, such as `-- --lang zh`. `-- --help` lists them
    #[arg(last = true)]
    options: Vec<OsString>,
}

impl Codes {
    pub(super) fn run(&self, workspace: &Workspace) -> Result<()> {
        provision::ensure(provision::BUILD)?;
        provision::ensure(&[provision::PYTHON])?;
        let folder = workspace.root().join("platform/tests/speech");
        let python = packages::python(workspace, &folder.join("requirements.txt"))?;
        let targets: &[&str] = if self.no_build { &[] } else { &["--bin", "yunling"] };
        // The audio is the same in every profile.
        let tools = Tools::build_in(workspace, Profile::Dev, targets)?;
        run(Command::new(python.join("bin/python"))
            .env("PYTHONPATH", script::python_path(workspace)?)
            .arg("-B")
            .arg(folder.join("bench_codes.py"))
            .arg("--yunling")
            .arg(&tools.yunling)
            .arg("--out")
            .arg(tools.out_dir.join("codes.json"))
            .args(&self.options))
    }
}
