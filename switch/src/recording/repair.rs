//! Repairs recordings that a crash left unfinished, preserving every sample that reached the disk.

use std::fs::{self, OpenOptions};
use std::io;
use std::path::{Path, PathBuf};

use super::wav_file::{UNFINISHED_EXTENSION, duration_ms, finalize_header};

/// A repaired recording.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Repaired {
    /// The path of the finished file.
    pub path: PathBuf,
    /// The duration of the audio.
    pub duration_ms: u64,
    /// The file size.
    pub bytes: u64,
}

/// Finishes every unfinished recording in a folder and its subfolders. Call this before the engine
/// starts, because a live recording looks the same as an abandoned one.
///
/// # Errors
/// Fails if a folder cannot be read. A file that cannot be repaired is logged and left as it is.
pub fn repair(folder: &Path) -> io::Result<Vec<Repaired>> {
    let mut repaired = Vec::new();
    let mut folders = vec![folder.to_owned()];
    while let Some(folder) = folders.pop() {
        let entries = match fs::read_dir(&folder) {
            Ok(entries) => entries,
            Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
            Err(error) => return Err(error),
        };
        for entry in entries {
            let entry = entry?;
            let path = entry.path();
            if entry.file_type()?.is_dir() {
                folders.push(path);
            } else if path.extension().is_some_and(|extension| extension == UNFINISHED_EXTENSION) {
                match repair_file(&path) {
                    Ok(recording) => repaired.push(recording),
                    Err(error) => {
                        tracing::error!(path = %path.display(), %error, "failed to repair an unfinished recording");
                    }
                }
            }
        }
    }
    Ok(repaired)
}

fn repair_file(unfinished: &Path) -> io::Result<Repaired> {
    let mut file = OpenOptions::new().read(true).write(true).open(unfinished)?;
    let bytes = finalize_header(&mut file)?;
    let path = unfinished.with_extension("");
    fs::rename(unfinished, &path)?;
    Ok(Repaired { path, duration_ms: duration_ms(bytes), bytes })
}
