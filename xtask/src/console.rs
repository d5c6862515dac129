//! `cargo xtask console`: compiles the console to wasm and puts it where the binary embeds it.
//!
//! Builds are cached in the target directory by the hash of their sources, so neither a second run
//! nor a fresh clone of the same commit compiles again.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result};
use yunling_web_build::console::{self, EMBEDDED, Toolchain};
use yunling_web_build::sources::{self, STAMP};

use crate::workspace::Workspace;
use crate::{packages, provision};

/// Earlier builds are kept for switching between branches.
const MAX_CACHED_BUILDS: usize = 8;

/// Builds the console if its sources changed since it was last embedded.
pub(crate) fn build(workspace: &Workspace) -> Result<()> {
    let source_dir = workspace.root().join(console::SOURCES);
    let hash = console::hash_inputs(workspace.root())?;
    let embedded = workspace.root().join(EMBEDDED);
    if sources::is_built(&embedded, &hash) {
        return Ok(());
    }
    let target_dir = workspace.target_dir().join("console");
    let built = target_dir.join("built").join(&hash);
    if !built.join(STAMP).exists() {
        eprintln!(
            "xtask: building the console (the first build compiles its libraries and takes minutes)"
        );
        let toolchain = Toolchain::choose();
        if toolchain == Toolchain::Debian {
            provision::ensure(provision::WASM)?;
        }
        let flags: &[&str] = if std::env::var_os("CI").is_some() { &["--locked"] } else { &[] };
        console::build(&source_dir, toolchain, flags, &target_dir, &built)?;
        fs::write(built.join(STAMP), &hash)?;
        prune_cache(&target_dir.join("built"))?;
    }
    embed(&built, &embedded)
}

/// Installs a browser and the locked version of its driver library for the console's tests.
pub(crate) fn provision_browser_tests(workspace: &Workspace) -> Result<()> {
    provision::ensure(provision::BROWSER)?;
    packages::npm(&workspace.root().join("console/tests"))
}

/// Copies the build to where the binary embeds it. The folder itself and its `.gitignore` are part of
/// the repository.
fn embed(built: &Path, embedded: &Path) -> Result<()> {
    for entry in
        fs::read_dir(embedded).with_context(|| format!("cannot list {}", embedded.display()))?
    {
        let path = entry?.path();
        if path.file_name().is_some_and(|name| name != ".gitignore") {
            fs::remove_file(&path)?;
        }
    }
    for entry in fs::read_dir(built)? {
        let path = entry?.path();
        if let Some(name) = path.file_name().filter(|name| *name != STAMP) {
            fs::copy(&path, embedded.join(name))?;
        }
    }
    invalidate_binary(embedded)?;
    // Copy the stamp last, because it marks the build as complete.
    fs::copy(built.join(STAMP), embedded.join(STAMP))?;
    Ok(())
}

/// Makes cargo recompile the binary. It notices changed embedded files but not new ones, so this
/// rewrites one that always exists.
pub(crate) fn invalidate_binary(embedded: &Path) -> Result<()> {
    let gitignore = embedded.join(".gitignore");
    Ok(fs::write(&gitignore, fs::read(&gitignore)?)?)
}

fn prune_cache(builds: &Path) -> Result<()> {
    let mut entries = Vec::new();
    for entry in fs::read_dir(builds)? {
        let entry = entry?;
        entries.push((entry.metadata()?.modified()?, entry.path()));
    }
    entries.sort();
    let surplus = entries.len().saturating_sub(MAX_CACHED_BUILDS);
    for (_, path) in entries.into_iter().take(surplus) {
        fs::remove_dir_all(path)?;
    }
    Ok(())
}
