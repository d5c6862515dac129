//! The workspace's root, its target directory, and cargo commands.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Context, Result, bail};
pub use yunling_web_build::command::{format_command, run};
use yunling_web_build::{command, install};

/// The file that names the source tree that last used the target directory.
const CLONE_STAMP: &str = ".yunling-clone";

/// This clone of the repository, and the target directory that it shares with other clones.
pub struct Workspace {
    root: PathBuf,
    target_dir: PathBuf,
    given_binary: Option<PathBuf>,
}

impl Workspace {
    /// Finds the workspace from the environment that `cargo xtask` sets. Compile-time paths would
    /// be wrong if this program was built in another clone.
    pub fn find() -> Result<Self> {
        let manifest_dir = std::env::var_os("CARGO_MANIFEST_DIR")
            .context("CARGO_MANIFEST_DIR is not set: start this program as `cargo xtask …`")?;
        let root = Path::new(&manifest_dir)
            .ancestors()
            .find(|dir| dir.join("xtask/Cargo.toml").exists())
            .context(
                "cannot find the root of the source tree: start this program as `cargo xtask …`",
            )?
            .to_path_buf();
        let target_dir = match std::env::var_os("CARGO_TARGET_DIR").filter(|dir| !dir.is_empty()) {
            Some(dir) => std::path::absolute(dir)?,
            None => user_cache_dir()?.join("yunling").join("target"),
        };
        Ok(Self { root, target_dir, given_binary: None })
    }

    /// Returns a copy that uses the executable given by a `--binary` option.
    pub fn with_binary(&self, binary: Option<PathBuf>) -> Result<Self> {
        let resolve = |file: PathBuf| {
            file.canonicalize().with_context(|| format!("--binary {}", file.display()))
        };
        let given_binary = binary.map(resolve).transpose()?;
        Ok(Self { root: self.root.clone(), target_dir: self.target_dir.clone(), given_binary })
    }

    /// Returns the `yunling` executable to use instead of building one.
    pub fn given_binary(&self) -> Option<&Path> {
        self.given_binary.as_deref()
    }

    pub fn root(&self) -> &Path {
        &self.root
    }

    /// Returns `$CARGO_TARGET_DIR`, or else a directory in the user's cache, so that a fresh clone
    /// reuses the compiled dependencies.
    pub fn target_dir(&self) -> &Path {
        &self.target_dir
    }

    /// Returns a cargo command that runs in the workspace root and uses the shared target
    /// directory.
    pub fn cargo(&self, subcommand: &str) -> Command {
        let mut command = command::cargo(&self.root, &self.target_dir);
        // xtask builds the console and PhoneKit itself, where a command needs them.
        command.args(subcommand.split(' ')).env(install::SKIP_ENV_VAR, "1");
        if std::env::var_os("CI").is_some() && subcommand != "clean" {
            command.arg("--locked");
        }
        command
    }

    /// Makes the target directory safe for this source tree.
    ///
    /// Cargo identifies workspace crates by their relative paths and checks freshness by file
    /// times, so in a shared directory it could reuse another tree's output. When the tree
    /// changes, this cleans the workspace's crates. The dependencies, which are most of the build,
    /// remain.
    pub fn claim_target_dir(&self) -> Result<()> {
        std::fs::create_dir_all(&self.target_dir).with_context(|| {
            format!(
                "cannot create the target directory {}: set CARGO_TARGET_DIR to a writable folder",
                self.target_dir.display()
            )
        })?;
        let stamp = self.target_dir.join(CLONE_STAMP);
        let this_clone = self.root.to_string_lossy();
        match std::fs::read_to_string(&stamp) {
            Ok(clone) if clone == this_clone => return Ok(()),
            Ok(clone) => {
                eprintln!(
                    "xtask: the target directory was last used by {clone}; rebuilding the workspace crates"
                );
                for profile in ["dev", "release"] {
                    let mut clean = self.cargo("clean");
                    // Scripts parse the stdout of `target-dir`, so keep it clean.
                    clean
                        .args(["--quiet", "--workspace", "--profile", profile])
                        .stdout(Stdio::null());
                    run(&mut clean)?;
                }
            }
            Err(_) => {}
        }
        std::fs::write(&stamp, this_clone.as_bytes())
            .with_context(|| format!("cannot write {}", stamp.display()))
    }

    /// Builds the `yunling` binary with the dev profile and returns its path.
    pub(crate) fn build_yunling(&self) -> Result<PathBuf> {
        self.claim_target_dir()?;
        // `--package` would select other features and recompile dependencies.
        run(self.cargo("build").args(["--workspace", "--bin", "yunling"]))?;
        Ok(self.binary("debug"))
    }

    /// Returns the path of the `yunling` binary in a profile's directory (`debug`, `release`).
    pub fn binary(&self, profile_dir: &str) -> PathBuf {
        self.target_dir.join(profile_dir).join(format!("yunling{}", std::env::consts::EXE_SUFFIX))
    }

    /// Runs `cargo metadata` with extra `arguments` and returns its JSON.
    pub(crate) fn metadata(&self, arguments: &[&str]) -> Result<serde_json::Value> {
        let output = self
            .cargo("metadata")
            .args(["--format-version", "1"])
            .args(arguments)
            .stderr(Stdio::inherit())
            .output()
            .context("cannot start cargo")?;
        if !output.status.success() {
            bail!("`cargo metadata` failed: see its message above");
        }
        serde_json::from_slice(&output.stdout).context("cargo's metadata is not JSON")
    }
}

fn user_cache_dir() -> Result<PathBuf> {
    if let Some(dir) = std::env::var_os("XDG_CACHE_HOME").filter(|dir| !dir.is_empty()) {
        return Ok(PathBuf::from(dir));
    }
    let home = std::env::home_dir().context(
        "neither HOME nor XDG_CACHE_HOME is set: set CARGO_TARGET_DIR to a writable folder",
    )?;
    Ok(home.join(".cache"))
}
