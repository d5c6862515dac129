//! Builds the web assets for `cargo install`. It writes nothing to the source tree and installs no
//! system packages.

use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;
use std::{fs, thread};

use anyhow::{Context, Result, bail};

use crate::console::{self, Toolchain};
use crate::{phonekit, sources};

/// Set to `1` to embed only what `cargo xtask` has already built, which may be nothing.
pub const SKIP_ENV_VAR: &str = "YUNLING_SKIP_WEB_BUILD";

const PROGRESS_INTERVAL: Duration = Duration::from_secs(30);

/// The folders that the binary embeds.
#[derive(Debug, PartialEq, Eq)]
pub struct Assets {
    /// The built console.
    pub console: PathBuf,
    /// The built PhoneKit.
    pub phonekit: PathBuf,
}

impl Assets {
    /// The folders that `cargo xtask` builds in the checkout at `root`.
    pub fn in_checkout(root: &Path) -> Self {
        Self { console: root.join(console::EMBEDDED), phonekit: root.join(phonekit::EMBEDDED) }
    }

    /// Uses the checkout's builds if they are up to date, and builds the others in `out`.
    pub fn build(root: &Path, out: &Path) -> Result<Self> {
        let mut assets = Self::in_checkout(root);
        // PhoneKit takes seconds and the console minutes, so a missing npm is reported at once.
        let phonekit_hash = sources::hash_inputs(&root.join(phonekit::SOURCES))?;
        if !sources::is_built(&assets.phonekit, &phonekit_hash) {
            require(
                "npm",
                "PhoneKit needs Node.js 18 or later and npm. Install them (Debian: `apt-get install nodejs npm`)",
            )?;
            let copy = out.join("phonekit");
            copy_phonekit(root, &copy)?;
            phonekit::build(&copy)?;
            assets.phonekit = copy.join(phonekit::EMBEDDED);
        }
        if !sources::is_built(&assets.console, &console::hash_inputs(root)?) {
            let toolchain = Toolchain::choose();
            if toolchain == Toolchain::Debian {
                let remedy = format!(
                    "The console needs Rust's WebAssembly target. Run `rustup target add {}` (Debian without rustup: `apt-get install {}`)",
                    console::TARGET,
                    console::DEBIAN_PACKAGES.join(" ")
                );
                require(console::DEBIAN_LINKER, &remedy)?;
            }
            assets.console = out.join("console");
            let folder = root.join(console::SOURCES);
            let target_dir = out.join("target");
            with_progress(&target_dir, || {
                console::build(&folder, toolchain, &["--locked"], &target_dir, &assets.console)
            })?;
        }
        Ok(assets)
    }
}

/// Whether the binary is meant to be deployed: a release build, or any build of the checkout that
/// `cargo install --git` makes, which Cargo marks with `.cargo-ok`.
pub fn is_for_deployment(root: &Path, profile: &str) -> bool {
    profile == "release" || root.join(".cargo-ok").exists()
}

/// Runs the console's `build`, and reports its progress on the terminal if there is one. Cargo hides
/// a build script's own output.
fn with_progress<T>(target_dir: &Path, build: impl FnOnce() -> T) -> T {
    let Ok(mut terminal) = fs::File::options().write(true).open("/dev/tty") else { return build() };
    let libraries = target_dir.join(console::TARGET).join("release/deps");
    let (running, finished) = mpsc::channel::<()>();
    thread::spawn(move || {
        while finished.recv_timeout(PROGRESS_INTERVAL) == Err(RecvTimeoutError::Timeout) {
            let files = fs::read_dir(&libraries).into_iter().flatten().flatten();
            let crates = files.filter(|file| file.path().extension() == Some("rlib".as_ref()));
            // The escape sequence erases Cargo's progress bar.
            let line = format!("\r\x1b[K   Compiling the console: {} crates done", crates.count());
            let _ = writeln!(terminal, "{line}");
        }
    });
    let result = build();
    drop(running);
    result
}

fn require(program: &str, remedy: &str) -> Result<()> {
    if !Command::new(program).arg("--version").output().is_ok_and(|output| output.status.success())
    {
        bail!(
            "{remedy}, then retry.\nTo build without the console and PhoneKit, set {SKIP_ENV_VAR}=1."
        );
    }
    Ok(())
}

/// npm writes next to the sources, so it works on a copy.
fn copy_phonekit(root: &Path, copy: &Path) -> Result<()> {
    if copy.exists() {
        fs::remove_dir_all(copy).with_context(|| format!("cannot clear {}", copy.display()))?;
    }
    for file in
        sources::files(&root.join(phonekit::SOURCES))?.into_iter().chain([root.join("LICENSE")])
    {
        let to = copy.join(file.strip_prefix(root)?);
        fs::create_dir_all(to.parent().unwrap_or(copy))?;
        fs::copy(&file, &to).with_context(|| format!("cannot copy {}", file.display()))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn clone_with(name: &str, files: &[&str]) -> PathBuf {
        let root = std::env::temp_dir().join(format!("yunling-{name}-{}", std::process::id()));
        for file in files.iter().map(|file| root.join(file)) {
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            fs::write(file, "text").unwrap();
        }
        root
    }

    #[test]
    fn development_builds_of_a_clone_build_no_web_assets() {
        let root = clone_with("profiles", &["LICENSE"]);
        assert!(!is_for_deployment(&root, "debug"));
        assert!(is_for_deployment(&root, "release"));
        fs::write(root.join(".cargo-ok"), "").unwrap();
        assert!(is_for_deployment(&root, "debug"));
        fs::remove_dir_all(root).unwrap();
    }

    #[test]
    fn current_builds_in_the_clone_are_reused() {
        let inputs = ["console/src/lib.rs", "openapi/openapi.json", "phonekit/src/index.ts"];
        let root = clone_with("reuse", &inputs);
        let assets = Assets::in_checkout(&root);
        for (built, hash) in [
            (&assets.console, console::hash_inputs(&root).unwrap()),
            (&assets.phonekit, sources::hash_inputs(&root.join("phonekit")).unwrap()),
        ] {
            fs::create_dir_all(built).unwrap();
            fs::write(built.join(sources::STAMP), hash).unwrap();
        }
        assert_eq!(Assets::build(&root, &root.join("out")).unwrap(), assets);
        assert!(!root.join("out").exists());
        fs::remove_dir_all(root).unwrap();
    }

    #[test]
    fn only_the_build_inputs_of_phonekit_are_copied() {
        let inputs = ["LICENSE", "phonekit/package.json", "phonekit/src/index.ts"];
        let others = ["phonekit/node_modules/a.js", "copy/phonekit/src/removed.ts"];
        let root = clone_with("copy", &[&inputs[..], &others[..]].concat());
        let copy = root.join("copy");
        copy_phonekit(&root, &copy).unwrap();
        assert_eq!(sources::files(&copy).unwrap(), inputs.map(|file| copy.join(file)));
        assert!(!copy.join("phonekit/node_modules").exists());
        fs::remove_dir_all(root).unwrap();
    }

    #[test]
    fn a_missing_tool_is_reported_with_the_remedy() {
        let error = require("no-such-program-anywhere", "Install it").unwrap_err().to_string();
        assert!(
            error.starts_with("Install it, then retry.") && error.contains(SKIP_ENV_VAR),
            "{error}"
        );
    }
}
