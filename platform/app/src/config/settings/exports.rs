use std::path::{Path, PathBuf};

use serde::Deserialize;

/// The default export directory, under `data_dir`.
pub(super) const DEFAULT_FOLDER: &str = "exports";

/// `exports:` — storage and retention of CDR exports. If recordings use an object store, completed
/// exports do too.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Exports {
    /// The directory where exports are written, and where they stay if there is no object store.
    /// Default: `exports` under `data_dir`. Always `Some` after loading.
    pub folder: Option<PathBuf>,
    /// File retention.
    pub keep_days: u32,
    /// The lifetime of a download link.
    pub link_s: u32,
}

impl Default for Exports {
    fn default() -> Self {
        Self { folder: None, keep_days: 7, link_s: 24 * 3_600 }
    }
}

impl Exports {
    /// Returns the directory where exports are written.
    pub fn folder(&self) -> &Path {
        self.folder.as_deref().unwrap_or(Path::new(DEFAULT_FOLDER))
    }
}
