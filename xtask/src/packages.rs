//! Installs the npm and Python packages that scripts use, from their committed lock files.

use std::ffi::OsString;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};
pub(crate) use yunling_web_build::npm::install as npm;

use crate::workspace::{Workspace, run};

/// Records the lock file that a directory's packages were installed from.
const STAMP: &str = ".installed-from";

/// Returns a virtual environment with the packages in `requirements`, creating it if needed. It is
/// stored in the target directory under the file's hash, so that clones share it.
pub fn python(workspace: &Workspace, requirements: &Path) -> Result<PathBuf> {
    let contents = read(requirements)?;
    let mut hasher = DefaultHasher::new();
    contents.hash(&mut hasher);
    let dir = workspace.target_dir().join(format!("python-{:016x}", hasher.finish()));
    let stamp = dir.join(STAMP);
    if stamp.exists() {
        return Ok(dir);
    }
    run(Command::new("python3").args(["-m", "venv", "--clear"]).arg(&dir))?;
    run(Command::new(dir.join("bin/python"))
        .args(["-m", "pip", "install", "--quiet", "--disable-pip-version-check", "-r"])
        .arg(requirements))?;
    std::fs::write(&stamp, contents)
        .with_context(|| format!("cannot write {}", stamp.display()))?;
    Ok(dir)
}

/// Returns `PATH` with `dir` prepended.
pub(crate) fn path_with(dir: &Path) -> Result<OsString> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let dirs = std::iter::once(dir.to_owned()).chain(std::env::split_paths(&path));
    std::env::join_paths(dirs).context("a folder name has a character that is invalid in PATH")
}

fn read(file: &Path) -> Result<String> {
    std::fs::read_to_string(file).with_context(|| format!("cannot read {}", file.display()))
}
