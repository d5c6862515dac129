//! `cargo xtask console`: compiles the console to wasm and puts it where the binary embeds it.
//!
//! What was built is kept beside the target directory under the hash of its sources, so that neither
//! a second call nor a fresh clone of the same commit compiles it again.

use crate::openapi::DESCRIPTION;
use crate::workspace::{Workspace, run};
use crate::{console_api, packages, provision};
use anyhow::{Context, Result};
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

const TARGET: &str = "wasm32-unknown-unknown";
/// Where `yunling-assets` looks for the console.
pub(crate) const EMBEDDED: &str = "platform/assets/console";
/// In that folder: the hash of the sources that it was built from.
pub(crate) const STAMP: &str = "sources";
/// Folders that are not build inputs.
const NOT_BUILT: &[&str] = &["target", "node_modules", "tests", "test", "dist"];
/// So many earlier builds are kept, for going back and forth between branches.
const KEPT: usize = 8;

/// Builds the console if its sources changed since it was last embedded.
pub(crate) fn build(workspace: &Workspace) -> Result<()> {
    let console = workspace.root().join("console");
    refresh_api(workspace)?;
    let hash = hash_of(&console)?;
    let embedded = workspace.root().join(EMBEDDED);
    if fs::read_to_string(embedded.join(STAMP)).is_ok_and(|stamp| stamp == hash) {
        return Ok(());
    }
    let target_dir = workspace.target_dir().join("console");
    let built = target_dir.join("built").join(&hash);
    if !built.join(STAMP).exists() {
        eprintln!("xtask: building the console (the first time compiles its libraries: minutes)");
        let wasm = compile(workspace, &console, &target_dir)?;
        let mut bundle = cargo(workspace, &console, &target_dir, "run");
        bundle.args(["--quiet", "--package", "yunling-console-bundle", "--"]);
        run(bundle.arg(wasm).arg(&console).arg(&built))?;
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

fn cargo(workspace: &Workspace, console: &Path, target_dir: &Path, subcommand: &str) -> Command {
    let mut command = workspace.cargo(subcommand);
    command.current_dir(console).env("CARGO_TARGET_DIR", target_dir);
    // CI's is clippy, which compiles without optimising as much: the browser would load more.
    command.env_remove("RUSTC_WORKSPACE_WRAPPER");
    command
}

/// Compiles with the toolchain's own standard library for wasm where rustup has it or gets it, else
/// with Debian's compiler, which brings the library's sources.
fn compile(workspace: &Workspace, console: &Path, target_dir: &Path) -> Result<PathBuf> {
    let mut build = cargo(workspace, console, target_dir, "build");
    if !has_target() {
        provision::ensure(provision::WASM)?;
        let mut debian = Command::new("/usr/bin/cargo");
        debian.current_dir(console).arg("build").args(["-Z", "build-std=std,panic_abort"]);
        for (name, value) in build.get_envs() {
            match value {
                Some(value) => debian.env(name, value),
                None => debian.env_remove(name),
            };
        }
        debian
            .env("RUSTC", "/usr/bin/rustc")
            .env("RUSTC_BOOTSTRAP", "1")
            .env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_LINKER", "wasm-ld-16");
        build = debian;
    }
    run(build.args(["--release", "--package", "yunling-console", "--target", TARGET]))?;
    Ok(target_dir.join(TARGET).join("release/yunling_console.wasm"))
}

fn has_target() -> bool {
    let there = || {
        let asked = Command::new("rustc")
            .args(["--print", "target-libdir", "--target", TARGET])
            .stderr(Stdio::null())
            .output();
        asked.is_ok_and(|answer| {
            let folder = String::from_utf8_lossy(&answer.stdout).trim().to_owned();
            answer.status.success() && fs::read_dir(folder).is_ok_and(|files| files.count() > 0)
        })
    };
    there()
        || (Command::new("rustup")
            .args(["target", "add", TARGET])
            .stdin(Stdio::null())
            .status()
            .is_ok_and(|status| status.success())
            && there())
}

/// Hashes the names and contents of the build inputs in `folder`.
pub(crate) fn hash_of(folder: &Path) -> Result<String> {
    let mut hasher = DefaultHasher::new();
    let mut files = Vec::new();
    collect(folder, &mut files)?;
    files.sort();
    for file in files {
        file.strip_prefix(folder).unwrap_or(&file).hash(&mut hasher);
        fs::read(&file)?.hash(&mut hasher);
    }
    Ok(format!("{:016x}", hasher.finish()))
}

fn collect(folder: &Path, files: &mut Vec<PathBuf>) -> Result<()> {
    for entry in
        fs::read_dir(folder).with_context(|| format!("cannot list {}", folder.display()))?
    {
        let path = entry?.path();
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        if NOT_BUILT.contains(&&*name) {
            continue;
        }
        if path.is_dir() {
            collect(&path, files)?;
        } else {
            files.push(path);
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

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "a panic with its line is what a test is for")]

    use super::*;

    #[test]
    fn the_hash_tells_of_what_is_built_and_of_nothing_else() {
        let folder = std::env::temp_dir().join(format!("yunling-console-{}", std::process::id()));
        for part in ["src", "tests", "dist"] {
            fs::create_dir_all(folder.join(part)).unwrap();
        }
        let changed = |file: &str, text: &str| {
            fs::write(folder.join(file), text).unwrap();
            hash_of(&folder).unwrap()
        };
        let first = changed("src/lib.rs", "one");
        assert_eq!(changed("tests/journey.mjs", "a test"), first);
        assert_eq!(changed("dist/PhoneKit.zip", "output"), first);
        assert_ne!(changed("src/lib.rs", "two"), first);
        assert_eq!(changed("src/lib.rs", "one"), first);
        assert_ne!(changed("src/more.rs", ""), first, "an empty file has a name");
        fs::remove_dir_all(&folder).unwrap();
    }
}
