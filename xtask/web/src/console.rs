//! Compiles the console to WebAssembly and bundles it for browsers.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::Result;

use crate::command::{self, run};
use crate::sources;

/// The console's sources, relative to the root of the source tree.
pub const SOURCES: &str = "console";
/// Where `cargo xtask` puts the built console, relative to the root of the source tree.
pub const EMBEDDED: &str = "platform/assets/console";
/// The linker of [`Toolchain::Debian`].
pub const DEBIAN_LINKER: &str = "wasm-ld-16";
/// The packages of [`Toolchain::Debian`].
pub const DEBIAN_PACKAGES: &[&str] = &["rustc-web", "cargo-web", "rust-web-src", "lld-16"];

/// `console/build.rs` generates the API client from this file.
const API_DESCRIPTION: &str = "openapi/openapi.json";

pub(crate) const TARGET: &str = "wasm32-unknown-unknown";

/// Settings for the server's build that must not reach the console's. Cargo gives every build script
/// `CARGO_ENCODED_RUSTFLAGS`, which would override `console/.cargo/config.toml`. CI's wrapper is clippy,
/// which optimises less.
const NOT_INHERITED: [&str; 3] =
    ["CARGO_BUILD_TARGET", "CARGO_ENCODED_RUSTFLAGS", "RUSTC_WORKSPACE_WRAPPER"];

/// The compiler for WebAssembly.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Toolchain {
    /// The toolchain that builds the server.
    Current,
    /// Debian's compiler, which builds the standard library from source.
    Debian,
}

impl Toolchain {
    /// The current toolchain if it has the WebAssembly target or rustup can add it, otherwise Debian's.
    pub fn choose() -> Self {
        if has_target() || (add_target() && has_target()) { Self::Current } else { Self::Debian }
    }
}

/// The console's build inputs in the source tree at `root`.
pub fn inputs(root: &Path) -> Result<Vec<PathBuf>> {
    let mut files = sources::files(&root.join(SOURCES))?;
    files.push(root.join(API_DESCRIPTION));
    Ok(files)
}

/// Hashes the names and contents of [`inputs`].
pub fn hash_inputs(root: &Path) -> Result<String> {
    sources::hash_files(root, &inputs(root)?)
}

/// Builds the console in `sources` into `out`. Intermediate files go to `target_dir`, and `flags`
/// to each cargo command.
pub fn build(
    sources: &Path,
    toolchain: Toolchain,
    flags: &[&str],
    target_dir: &Path,
    out: &Path,
) -> Result<()> {
    let mut compile = match toolchain {
        Toolchain::Current => cargo(sources, target_dir),
        Toolchain::Debian => with_debian_compiler(&cargo(sources, target_dir), sources),
    };
    compile.args(["build", "--release", "--package", "yunling-console"]);
    run(compile.args(["--target", TARGET]).args(flags))?;
    run(cargo(sources, target_dir)
        .args(["run", "--quiet", "--package", "yunling-console-bundle"])
        .args(flags)
        .arg("--")
        .arg(target_dir.join(TARGET).join("release/yunling_console.wasm"))
        .args([sources, out]))
}

fn cargo(sources: &Path, target_dir: &Path) -> Command {
    let mut cargo = command::cargo(sources, target_dir);
    for name in NOT_INHERITED {
        cargo.env_remove(name);
    }
    cargo
}

fn with_debian_compiler(cargo: &Command, sources: &Path) -> Command {
    let mut debian = Command::new("/usr/bin/cargo");
    for (name, value) in cargo.get_envs() {
        match value {
            Some(value) => debian.env(name, value),
            None => debian.env_remove(name),
        };
    }
    debian
        .current_dir(sources)
        .args(["-Z", "build-std=std,panic_abort"])
        .env("RUSTC", "/usr/bin/rustc")
        .env("RUSTC_BOOTSTRAP", "1")
        .env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_LINKER", DEBIAN_LINKER);
    debian
}

fn has_target() -> bool {
    let result = Command::new(std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()))
        .args(["--print", "target-libdir", "--target", TARGET])
        .stderr(Stdio::null())
        .output();
    result.is_ok_and(|output| {
        let folder = String::from_utf8_lossy(&output.stdout).trim().to_owned();
        output.status.success() && fs::read_dir(folder).is_ok_and(|files| files.count() > 0)
    })
}

fn add_target() -> bool {
    Command::new("rustup")
        .args(["target", "add", TARGET])
        .stdin(Stdio::null())
        .status()
        .is_ok_and(|status| status.success())
}
