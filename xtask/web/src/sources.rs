//! The build inputs of the console and PhoneKit, and whether a build is up to date.

use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

/// The file in a build that holds the hash of its sources.
pub const STAMP: &str = "sources";
/// Folders that are not build inputs.
const IGNORED_DIRS: &[&str] = &["target", "node_modules", "tests", "test", "dist"];

/// Whether the build in `built` was made from sources with this hash.
pub fn is_built(built: &Path, hash: &str) -> bool {
    fs::read_to_string(built.join(STAMP)).is_ok_and(|stamp| stamp == hash)
}

/// Hashes the names and contents of the build inputs in `folder`.
pub fn hash_inputs(folder: &Path) -> Result<String> {
    hash_files(folder, &files(folder)?)
}

/// Hashes the contents of `files` and their names relative to `base`.
pub(crate) fn hash_files(base: &Path, files: &[PathBuf]) -> Result<String> {
    let mut hasher = DefaultHasher::new();
    for file in files {
        file.strip_prefix(base).unwrap_or(file).hash(&mut hasher);
        let contents = fs::read(file).with_context(|| format!("cannot read {}", file.display()))?;
        contents.hash(&mut hasher);
    }
    Ok(format!("{:016x}", hasher.finish()))
}

/// The build inputs in `folder` and its subfolders, sorted.
pub fn files(folder: &Path) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in
        fs::read_dir(folder).with_context(|| format!("cannot list {}", folder.display()))?
    {
        let path = entry?.path();
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        if IGNORED_DIRS.contains(&&*name) {
            continue;
        }
        if path.is_dir() {
            found.extend(files(&path)?);
        } else {
            found.push(path);
        }
    }
    found.sort();
    Ok(found)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn hash_covers_only_build_inputs() {
        let folder = std::env::temp_dir().join(format!("yunling-console-{}", std::process::id()));
        for part in ["src", "tests", "dist"] {
            fs::create_dir_all(folder.join(part)).unwrap();
        }
        let hash_after_write = |file: &str, text: &str| {
            fs::write(folder.join(file), text).unwrap();
            hash_inputs(&folder).unwrap()
        };
        let first = hash_after_write("src/lib.rs", "one");
        assert_eq!(hash_after_write("tests/journey.mjs", "a test"), first);
        assert_eq!(hash_after_write("dist/PhoneKit.zip", "output"), first);
        assert_ne!(hash_after_write("src/lib.rs", "two"), first);
        assert_eq!(hash_after_write("src/lib.rs", "one"), first);
        assert_ne!(hash_after_write("src/more.rs", ""), first, "an empty file changes the hash");
        fs::remove_dir_all(&folder).unwrap();
    }
}
