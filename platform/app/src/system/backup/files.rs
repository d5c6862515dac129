//! Selects the files of a data directory to back up.

use std::fs;
use std::path::{Path, PathBuf};

use super::BackupError;
use crate::config::settings::{BACKUPS_DIR, DIALOG_SPOOL_DIR};
use crate::secrets::Keyring;

/// With these files, a backup gives access to the sealed secrets and to the operator's role.
pub(super) const SECRETS: [&str; 3] = [Keyring::FILE_NAME, "operator.token", "minted-secrets.txt"];
/// The prefix of directories that hold the data replaced by a restore.
pub(super) const BEFORE_RESTORE: &str = "before-restore-";
/// The prefix of the directory that an archive is unpacked into. Only a killed restore leaves one
/// behind.
pub(super) const RESTORING: &str = "restoring-";

/// A file and its name in the archive.
#[derive(Debug)]
pub(super) struct BackupFile {
    pub(super) name: String,
    pub(super) path: PathBuf,
}

/// Lists the data directory's regular files, except the database (`sqlite`, which is copied
/// separately), secrets, lock files, pre-migration backups, the dialog spool and the directories
/// left by restores.
pub(super) fn list_files(
    data_dir: &Path,
    sqlite: Option<&Path>,
) -> Result<Vec<BackupFile>, BackupError> {
    let mut files = Vec::new();
    let mut unvisited = vec![PathBuf::new()];
    while let Some(folder) = unvisited.pop() {
        let full_path = data_dir.join(&folder);
        let entries =
            fs::read_dir(&full_path).map_err(BackupError::io("cannot read", &full_path))?;
        for entry in entries {
            let entry = entry.map_err(BackupError::io("cannot read", &full_path))?;
            let (kind, path) = (entry.file_type(), entry.path());
            let kind = kind.map_err(BackupError::io("cannot read", &path))?;
            let relative = folder.join(entry.file_name());
            if folder.as_os_str().is_empty() && is_excluded(&relative)
                || is_database_file(sqlite, &path)
            {
                continue;
            }
            // A recording in progress, whose size and hash would not match the manifest.
            let is_unfinished =
                |name: &str| name.ends_with(".wav.part") || name.ends_with(".wav.copy");
            if relative.to_str().is_some_and(is_unfinished) {
                continue;
            }
            if kind.is_dir() {
                unvisited.push(relative);
            } else if kind.is_file() {
                let Some(name) = relative.to_str() else {
                    let not_utf8 = std::io::Error::other("the file name is not UTF-8");
                    return Err(BackupError::io("cannot archive", &path)(not_utf8));
                };
                files.push(BackupFile { name: format!("data/{name}"), path });
            } else {
                tracing::warn!(path = %path.display(), "skipped a backup entry that is not a file or folder");
            }
        }
    }
    files.sort_by(|a, b| a.name.cmp(&b.name));
    Ok(files)
}

/// Whether a top-level entry of the data directory is excluded from the listing.
fn is_excluded(name: &Path) -> bool {
    let Some(name) = name.to_str() else { return false };
    name == BACKUPS_DIR
        || name == DIALOG_SPOOL_DIR
        || SECRETS.contains(&name)
        // The key's temporary file.
        || name.starts_with(Keyring::FILE_NAME)
        || name.starts_with(BEFORE_RESTORE)
        || name.starts_with(RESTORING)
        || name.starts_with("node-") && name.ends_with(".lock")
}

/// Whether a path is the database or one of its companion files (`-wal`, `-shm`, lock files).
fn is_database_file(sqlite: Option<&Path>, path: &Path) -> bool {
    let Some(database) = sqlite else { return false };
    let same_folder = match (path.parent(), database.parent()) {
        (Some(one), Some(other)) => one == other || is_same_path(one, other),
        _ => false,
    };
    let (Some(name), Some(database_name)) = (
        path.file_name().and_then(|name| name.to_str()),
        database.file_name().and_then(|name| name.to_str()),
    ) else {
        return false;
    };
    let rest = name.strip_prefix(database_name);
    same_folder
        && rest.is_some_and(|rest| {
            matches!(rest, "" | "-wal" | "-shm" | "-journal")
                || rest.starts_with(".node-") && rest.ends_with(".lock")
        })
}

fn is_same_path(one: &Path, other: &Path) -> bool {
    matches!((one.canonicalize(), other.canonicalize()), (Ok(one), Ok(other)) if one == other)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn excludes_derived_files_and_secrets() {
        let folder = tempfile::tempdir().unwrap();
        for name in [
            "yunling.db",
            "yunling.db-wal",
            "yunling.db.node-10000.lock",
            "node-10000.lock",
            "secret.key",
            "operator.token",
            "minted-secrets.txt",
            "secret.key.new",
            "backups/before-m1.db",
            "before-restore-1/yunling.db",
            "restoring-1/data/x",
            "media/a.wav",
            "recordings/2026/11/b.wav",
            "recordings/2026/11/c.wav.part",
            "recordings/2026/11/c.wav.copy",
            "recordings/secret.key",
            "yunling.db.txt",
        ] {
            let path = folder.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, name).unwrap();
        }
        std::os::unix::fs::symlink("/etc", folder.path().join("elsewhere")).unwrap();
        let database = folder.path().join("./yunling.db");
        let found = list_files(folder.path(), Some(&database)).unwrap();
        let names: Vec<&str> = found.iter().map(|found| found.name.as_str()).collect();
        assert_eq!(
            names,
            [
                "data/media/a.wav",
                "data/recordings/2026/11/b.wav",
                "data/recordings/secret.key",
                "data/yunling.db.txt",
            ]
        );
    }
}
