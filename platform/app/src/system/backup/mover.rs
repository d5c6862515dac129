//! Moves restored files into place, and sets aside the files that they replace.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use super::BackupError;
use super::files::BEFORE_RESTORE;

/// Moves files and folders into place, one rename each. Dropping it unfinished undoes the moves.
pub(super) struct Mover {
    /// Distinguishes this restore from others.
    stamp: i64,
    /// Directories that hold the replaced files.
    replaced_data_dirs: Vec<PathBuf>,
    /// Each move so far: from, to.
    moves: Vec<(PathBuf, PathBuf)>,
}

impl Mover {
    pub(super) fn new(stamp: i64) -> Self {
        Self { stamp, replaced_data_dirs: Vec::new(), moves: Vec::new() }
    }

    /// Moves `from` to `to`, first setting aside anything at `to`.
    pub(super) fn put(&mut self, from: &Path, to: &Path) -> Result<(), BackupError> {
        self.preserve_existing(to)?;
        if let Some(folder) = to.parent() {
            fs::create_dir_all(folder).map_err(BackupError::io("cannot create", folder))?;
        }
        match fs::rename(from, to) {
            Err(error) if error.kind() == io::ErrorKind::CrossesDevices => {
                copy_across_devices(from, to)
            }
            other => other.map_err(BackupError::io("cannot move into place", to)),
        }?;
        self.moves.push((from.to_owned(), to.to_owned()));
        Ok(())
    }

    /// Moves `path`, if it exists, into a directory beside it.
    pub(super) fn preserve_existing(&mut self, path: &Path) -> Result<(), BackupError> {
        if path.symlink_metadata().is_err() {
            return Ok(());
        }
        let parent = path.parent().unwrap_or(Path::new("."));
        let folder = parent.join(format!("{BEFORE_RESTORE}{}", self.stamp));
        fs::create_dir_all(&folder).map_err(BackupError::io("cannot create", &folder))?;
        let to = folder.join(path.file_name().unwrap_or_default());
        fs::rename(path, &to).map_err(BackupError::io("cannot move aside", path))?;
        self.moves.push((path.to_owned(), to));
        if !self.replaced_data_dirs.contains(&folder) {
            self.replaced_data_dirs.push(folder);
        }
        Ok(())
    }

    pub(super) fn finish(mut self) -> Vec<PathBuf> {
        self.moves.clear();
        std::mem::take(&mut self.replaced_data_dirs)
    }
}

impl Drop for Mover {
    fn drop(&mut self) {
        // Best effort: a file that cannot be moved back stays in its directory, which is then not
        // removed.
        for (from, to) in self.moves.iter().rev() {
            let _ = fs::rename(to, from);
        }
        for folder in &self.replaced_data_dirs {
            let _ = fs::remove_dir(folder);
        }
    }
}

/// A rename cannot cross file systems, so this copies next to the destination and renames there.
/// Only single files (the database) can be outside the data directory.
fn copy_across_devices(from: &Path, to: &Path) -> Result<(), BackupError> {
    let mut name = to.file_name().unwrap_or_default().to_owned();
    name.push(".restoring");
    let temp_path = to.with_file_name(name);
    let copied = fs::copy(from, &temp_path)
        .and_then(|_| File::open(&temp_path)?.sync_all())
        .and_then(|()| fs::rename(&temp_path, to));
    if copied.is_err() {
        let _ = fs::remove_file(&temp_path);
    }
    copied.map_err(BackupError::io("cannot move into place", to))
}
