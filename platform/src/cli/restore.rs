//! `yunling restore`: restores a node from a `yunling backup` archive.

use std::path::PathBuf;

use clap::Args;
use yunling_app::ports::Clock as _;
use yunling_app::system::backup;
use yunling_app::system::backup::QueuedCalls;

use super::backup::progress;
use crate::clock::SystemClock;

/// Restore from a backup.
#[derive(Debug, Args)]
pub(super) struct Restore {
    /// Backup archive.
    #[arg(long, value_name = "FILE.tar")]
    from: PathBuf,
    #[command(flatten)]
    config: super::ConfigFile,
    /// Replace existing data. Existing files are moved aside.
    #[arg(long)]
    force: bool,
    /// Dial the calls that were queued at backup time. Use only if the server was stopped before
    /// the backup and has not run since; otherwise numbers may be called twice.
    #[arg(long)]
    dial_queued: bool,
}

impl Restore {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let settings = self.config.load()?;
        let queued = if self.dial_queued { QueuedCalls::Dial } else { QueuedCalls::Hold };
        let options = backup::RestoreOptions {
            from: self.from,
            overwrite: self.force,
            queued,
            now: SystemClock.now(),
        };
        let restoring = backup::restore(&settings, options, progress());
        let restored = super::runtime()?.block_on(restoring)?;
        let manifest = &restored.manifest;
        println!(
            "restored node {} from a backup by release {}: {} files",
            manifest.node,
            manifest.release,
            manifest.entries.len()
        );
        if restored.held_calls > 0 {
            println!(
                "{} queued calls were closed as interrupted, because they may have been dialled since the backup",
                restored.held_calls
            );
        }
        for dir in &restored.replaced_data_dirs {
            println!("previous data: {}", dir.display());
        }
        if restored.key_is_missing {
            println!(
                "secret.key was not in the archive: copy it into {} before you start the node",
                settings.data_dir.display()
            );
        }
        Ok(())
    }
}
