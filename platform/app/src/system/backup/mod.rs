//! Backup and restore of a node. A backup is a standard tar archive with a snapshot of the
//! database, the data directory's files, and a manifest.
//!
//! ```text
//! database/yunling.db    or database/yunling.pgdump
//! data/…                 the data directory, without derived files
//! manifest.json          the last entry, so a truncated archive has none
//! ```

mod archive;
mod create;
mod dump_contents;
mod error;
mod files;
mod load;
mod manifest;
mod mover;
mod pg_tools;
mod restore;

pub use archive::verify;
pub use create::{BackupOptions, BackupSecrets, BackupTarget, create_backup};
pub use error::BackupError;
pub use manifest::{DatabaseKind, Manifest, ManifestEntry};
pub use restore::{QueuedCalls, RestoreOptions, RestoreReport, restore};

/// Receives progress messages, one line at a time.
pub type Progress = std::sync::Arc<dyn Fn(&str) + Send + Sync>;

/// Formats a file size for display.
fn format_size(bytes: u64) -> String {
    const UNITS: [&str; 4] = ["kB", "MB", "GB", "TB"];
    if bytes < 1_000 {
        return format!("{bytes} bytes");
    }
    let mut amount = bytes as f64 / 1_000.0;
    let mut unit = 0;
    while amount >= 999.95 && unit + 1 < UNITS.len() {
        amount /= 1_000.0;
        unit += 1;
    }
    format!("{amount:.1} {}", UNITS[unit])
}

#[cfg(test)]
mod tests;
