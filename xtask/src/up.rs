//! `cargo xtask up`: builds and starts Yunling from a fresh clone.

use std::ffi::OsString;
use std::os::unix::process::CommandExt;
use std::process::Command;

use anyhow::{Result, anyhow};

use crate::workspace::{Workspace, format_command, run};
use crate::{console, phonekit, provision};

/// Provision, build, start.
#[derive(clap::Args)]
pub(crate) struct Up {
    /// Passed on to `yunling dev`, for example `--data DIR` or `--http 127.0.0.1:8081`
    #[arg(trailing_var_arg = true, allow_hyphen_values = true, value_name = "OPTION")]
    options: Vec<OsString>,
}

impl Up {
    /// Returns only on failure: the server replaces this process, so that it receives Ctrl-C and
    /// signals directly.
    pub(crate) fn run(self, workspace: &Workspace) -> Result<()> {
        provision::ensure(provision::BUILD)?;
        eprintln!(
            "xtask: building into {} (the first build compiles about 450 libraries; later ones take seconds)",
            workspace.target_dir().display()
        );
        // Only the binary embeds the console and PhoneKit, so the libraries compile meanwhile.
        workspace.claim_target_dir()?;
        let (console, phonekit) = std::thread::scope(|scope| {
            let web = scope.spawn(|| (console::build(workspace), phonekit::build(workspace)));
            run(workspace.cargo("build").args(["--workspace", "--lib"]))?;
            web.join().map_err(|_| anyhow!("the console or PhoneKit build panicked"))
        })?;
        if let Err(error) = console {
            eprintln!("xtask: the product starts without its console: {error:#}");
        }
        if let Err(error) = phonekit {
            eprintln!("xtask: PhoneKit was not built: {error:#}");
        }
        let binary = workspace.build_yunling()?;
        let mut dev = Command::new(&binary);
        dev.arg("dev").args(&self.options);
        eprintln!("xtask: starting `{}`", format_command(&dev));
        let error = dev.exec();
        Err(anyhow!("cannot start {}: {error}", binary.display()))
    }
}
