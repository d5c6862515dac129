//! `cargo xtask console`: compiles the console to wasm and puts it where the binary embeds it.
//!
//! What was built is kept beside the target directory under the hash of its sources, so that neither
//! a second call nor a fresh clone of the same commit compiles it again.

use crate::openapi::DESCRIPTION;
use crate::workspace::Workspace;
use crate::{console_api, packages, provision};
use anyhow::{Context, Result};
use std::fs;
use std::path::Path;
use yunling_web_build::console::{self, EMBEDDED, Toolchain};
use yunling_web_build::sources::{self, STAMP};

/// So many earlier builds are kept, for going back and forth between branches.
const KEPT: usize = 8;

/// Builds the console if its sources changed since it was last embedded.
pub(crate) fn build(workspace: &Workspace) -> Result<()> {
    let folder = workspace.root().join(console::SOURCES);
    refresh_api(workspace)?;
    let hash = sources::hash_of(&folder)?;
    let embedded = workspace.root().join(EMBEDDED);
    if sources::is_built(&embedded, &hash) {
        return Ok(());
    }
    let target_dir = workspace.target_dir().join("console");
    let built = target_dir.join("built").join(&hash);
    if !built.join(STAMP).exists() {
        eprintln!("xtask: building the console (the first time compiles its libraries: minutes)");
        let toolchain = Toolchain::choose();
        if toolchain == Toolchain::Debian {
            provision::ensure(provision::WASM)?;
        }
        let flags: &[&str] = if std::env::var_os("CI").is_some() { &["--locked"] } else { &[] };
        console::build(&folder, toolchain, flags, &target_dir, &built)?;
        fs::write(built.join(STAMP), &hash)?;
        forget_old(&target_dir.join("built"))?;
    }
    embed(&built, &embedded)
}

/// Sees to it that the console's journeys find a browser and the library that drives it, in the
/// version of their lock.
pub(crate) fn provision_journeys(workspace: &Workspace) -> Result<()> {
    provision::ensure(provision::BROWSER)?;
    packages::npm(&workspace.root().join("console/tests"))
}

/// The types follow the committed description, whoever changed it.
fn refresh_api(workspace: &Workspace) -> Result<()> {
    let description = fs::read_to_string(workspace.root().join(DESCRIPTION))
        .with_context(|| format!("cannot read {DESCRIPTION}"))?;
    for (file, text) in console_api::files(&description)? {
        let path = workspace.root().join(file);
        if fs::read_to_string(&path).ok().as_ref() != Some(&text) {
            fs::write(&path, text).with_context(|| format!("cannot write {file}"))?;
        }
    }
    Ok(())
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
    // Last, so that it stands for the whole.
    fs::copy(built.join(STAMP), embedded.join(STAMP))?;
    Ok(())
}

/// Makes cargo recompile the binary. It notices changed embedded files but not new ones, so this
/// rewrites one that always exists.
pub(crate) fn invalidate_binary(embedded: &Path) -> Result<()> {
    let always = embedded.join(".gitignore");
    Ok(fs::write(&always, fs::read(&always)?)?)
}

fn forget_old(builds: &Path) -> Result<()> {
    let mut known = Vec::new();
    for entry in fs::read_dir(builds)? {
        let entry = entry?;
        known.push((entry.metadata()?.modified()?, entry.path()));
    }
    known.sort();
    let surplus = known.len().saturating_sub(KEPT);
    for (_, path) in known.into_iter().take(surplus) {
        fs::remove_dir_all(path)?;
    }
    Ok(())
}
