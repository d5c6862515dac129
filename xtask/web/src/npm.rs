//! Installs npm packages from a committed lock file.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result};

use crate::command::run;

/// A copy of the lock file that `node_modules` was installed from.
const STAMP: &str = ".installed-from";

/// Makes `folder/node_modules` match `folder/package-lock.json`.
pub fn install(folder: &Path) -> Result<()> {
    let file = folder.join("package-lock.json");
    let lock =
        fs::read_to_string(&file).with_context(|| format!("cannot read {}", file.display()))?;
    let stamp = folder.join("node_modules").join(STAMP);
    if fs::read_to_string(&stamp).is_ok_and(|installed| installed == lock) {
        return Ok(());
    }
    // With NODE_ENV=production, npm would omit the build tools.
    run(Command::new("npm")
        .args(["ci", "--include=dev", "--no-audit", "--no-fund", "--loglevel=error"])
        .current_dir(folder))?;
    fs::create_dir_all(folder.join("node_modules"))?; // missing if the lock file lists no packages
    fs::write(&stamp, lock).with_context(|| format!("cannot write {}", stamp.display()))
}
