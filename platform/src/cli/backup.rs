//! `yunling backup`: writes a node's data to one archive. The node may be running.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use yunling_app::ports::Clock as _;
use yunling_app::system::backup;
use yunling_app::system::backup::{BackupSecrets, BackupTarget, Progress};

use crate::clock::SystemClock;

/// Back up to a single archive; the server can keep running.
#[derive(Debug, Args)]
pub(super) struct Backup {
    #[command(flatten)]
    config: super::ConfigFile,
    /// Output archive, or `-` for standard output.
    #[arg(long, value_name = "FILE.tar")]
    to: PathBuf,
    /// Include secret.key and operator.token. The archive then gives access to all secrets.
    #[arg(long)]
    with_secrets: bool,
}

impl Backup {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let settings = self.config.load()?;
        let to = match &self.to {
            dash if dash == Path::new("-") => BackupTarget::Stdout,
            file => BackupTarget::File(file.clone()),
        };
        let secrets =
            if self.with_secrets { BackupSecrets::Included } else { BackupSecrets::LeftOut };
        let options = backup::BackupOptions { to, secrets, now: SystemClock.now() };
        let running = backup::create_backup(&settings, options, progress());
        let manifest = super::runtime()?.block_on(running)?;
        if !manifest.left_out.is_empty() {
            eprintln!(
                "not included: {}. Store them separately from this archive, and copy them into data_dir when you restore: without secret.key, no token or secret works",
                manifest.left_out.join(", ")
            );
        }
        Ok(())
    }
}

/// Prints progress to standard error, because standard output may carry the archive.
pub(super) fn progress() -> Progress {
    Arc::new(|line| eprintln!("{line}"))
}
