use std::path::{Path, PathBuf};

use yunling_store::StoreError;

/// A backup or restore failed. Nothing was replaced, and no partial archive is left.
#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    #[error("{action} {path}: {error}", path = .path.display())]
    Io { action: &'static str, path: PathBuf, error: std::io::Error },
    /// The database cannot be copied or opened.
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("the archive is damaged: {0}; nothing was replaced")]
    Damaged(String),
    /// A newer release wrote the archive.
    #[error("the archive has format {found}, but this release reads {known}: use a newer release")]
    Format {
        /// The archive's format version.
        found: u32,
        /// The newest version that this release reads.
        known: u32,
    },
    /// The archive's database kind differs from the configured one.
    #[error("the archive holds a {archived} database, and `database.url` names {configured}")]
    DatabaseMismatch { archived: &'static str, configured: &'static str },
    /// The destination already exists.
    #[error("{0} already exists: {1}")]
    Exists(String, &'static str),
    /// A running node has locked the data.
    #[error("a node is running on this data ({lock} is locked): stop it first", lock = .0.display())]
    Running(PathBuf),
    /// Nodes are using the database, possibly from other machines.
    #[error(
        "nodes are running on this database ({}): stop them first; a killed node counts as running for 30 seconds",
        .0.join(", ")
    )]
    NodesRunning(Vec<String>),
    /// A PostgreSQL client program is missing or failed.
    #[error("{program}: {message}")]
    Tool {
        program: &'static str,
        /// The failure, and how to fix it.
        message: String,
    },
}

impl BackupError {
    pub(super) fn io(
        action: &'static str,
        path: &Path,
    ) -> impl FnOnce(std::io::Error) -> Self + use<> {
        let path = path.to_owned();
        move |error| Self::Io { action, path, error }
    }
}
