use serde::{Deserialize, Serialize};

use super::BackupError;

/// The archive format's version. Raise it when an older release could not read a newer archive.
const FORMAT: u32 = 1;

/// An archive's table of contents, stored as its last entry.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Manifest {
    /// The archive format's version.
    pub format: u32,
    /// The release that wrote it.
    pub release: String,
    /// The node that was backed up.
    pub node: String,
    /// When the database was copied, microseconds UTC.
    pub taken_at: i64,
    pub database: DatabaseKind,
    /// The migrations that were applied.
    pub schema: Vec<String>,
    /// Files omitted from the data directory because they give access to secrets.
    pub left_out: Vec<String>,
    /// All other entries, in archive order.
    pub entries: Vec<ManifestEntry>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum DatabaseKind {
    Sqlite,
    /// A dump in PostgreSQL's custom format.
    Postgres,
}

/// A file in the archive.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ManifestEntry {
    pub path: String,
    pub bytes: u64,
    /// In hex.
    pub sha256: String,
}

impl Manifest {
    /// The manifest's name in the archive.
    pub(super) const NAME: &str = "manifest.json";

    pub(super) fn new(
        node: String,
        taken_at: i64,
        database: DatabaseKind,
        schema: Vec<String>,
    ) -> Self {
        Self {
            format: FORMAT,
            release: env!("CARGO_PKG_VERSION").to_owned(),
            node,
            taken_at,
            database,
            schema,
            left_out: Vec::new(),
            entries: Vec::new(),
        }
    }

    pub(super) fn parse(text: &[u8]) -> Result<Self, BackupError> {
        /// The fields common to every format version.
        #[derive(Deserialize)]
        struct Head {
            format: u32,
        }
        let damaged = |error: serde_json::Error| {
            BackupError::Damaged(format!("{} cannot be read: {error}", Self::NAME))
        };
        let head: Head = serde_json::from_slice(text).map_err(damaged)?;
        if head.format > FORMAT {
            return Err(BackupError::Format { found: head.format, known: FORMAT });
        }
        serde_json::from_slice(text).map_err(damaged)
    }

    pub fn total_bytes(&self) -> u64 {
        self.entries.iter().map(|entry| entry.bytes).sum()
    }
}

impl DatabaseKind {
    /// The database's path in the archive.
    pub(super) fn archive_path(self) -> &'static str {
        match self {
            Self::Sqlite => "database/yunling.db",
            Self::Postgres => "database/yunling.pgdump",
        }
    }

    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Sqlite => "SQLite",
            Self::Postgres => "PostgreSQL",
        }
    }
}
