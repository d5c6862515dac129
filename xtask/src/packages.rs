//! Packages of other languages that scripts use, as their committed locks name them.

use crate::workspace::{Workspace, run};
use anyhow::{Context, Result};
use std::ffi::OsString;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::process::Command;

pub(crate) use yunling_web_build::npm::install as npm;

/// Says which lock a folder's packages were installed from.
const STAMP: &str = ".installed-from";

/// A virtual environment with the packages of `requirements`, beside the target directory's other
/// contents: one for each state of that file, so that clones share it.
pub(crate) fn python(workspace: &Workspace, requirements: &Path) -> Result<PathBuf> {
    let wanted = read(requirements)?;
    let mut hasher = DefaultHasher::new();
    wanted.hash(&mut hasher);
    let folder = workspace.target_dir().join(format!("python-{:016x}", hasher.finish()));
    let stamp = folder.join(STAMP);
    if stamp.exists() {
        return Ok(folder);
    }
    run(Command::new("python3").args(["-m", "venv", "--clear"]).arg(&folder))?;
    run(Command::new(folder.join("bin/python"))
        .args(["-m", "pip", "install", "--quiet", "--disable-pip-version-check", "-r"])
        .arg(requirements))?;
    std::fs::write(&stamp, wanted).with_context(|| format!("cannot write {}", stamp.display()))?;
    Ok(folder)
}

/// The PATH with a folder before all others.
pub(crate) fn path_with(folder: &Path) -> Result<OsString> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let folders = std::iter::once(folder.to_owned()).chain(std::env::split_paths(&path));
    std::env::join_paths(folders).context("the PATH has a folder that cannot stand in it")
}

fn read(file: &Path) -> Result<String> {
    std::fs::read_to_string(file).with_context(|| format!("cannot read {}", file.display()))
}
