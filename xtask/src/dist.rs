//! `cargo xtask dist`: a release build, packed with what an operator needs.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail};

use crate::workspace::{Workspace, run};
use crate::{console, phonekit, provision};

/// The paths packed with the binary, relative to the repository root.
const PACKED_PATHS: &[&str] = &[
    "deploy",
    "docs",
    "examples",
    "openapi/openapi.json",
    "openapi/sdk",
    "ARCHITECTURE.md",
    "LICENSE",
    "README.md",
    "README.zh-CN.md",
    "CHANGELOG.md",
];

/// Build and test output inside [`PACKED_PATHS`].
const EXCLUDED_DIRS: [&str; 5] = ["__pycache__", "node_modules", "dist", "*.egg-info", ".venv"];

/// Build and pack a release.
#[derive(clap::Args)]
pub(crate) struct Dist {
    /// Where the archive is written (default: `dist` in the target directory)
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
}

impl Dist {
    pub(crate) fn run(self, workspace: &Workspace) -> Result<()> {
        provision::ensure(provision::BUILD)?;
        console::build(workspace)?;
        phonekit::build(workspace)?;
        workspace.claim_target_dir()?;
        // Line tables are enabled only here. In the profile they would slow down `cargo install`.
        run(workspace
            .cargo("build")
            .env("CARGO_PROFILE_RELEASE_DEBUG", "line-tables-only")
            .args(["--release", "--package", "yunling"]))?;
        let name = format!("yunling-{}-{}", env!("CARGO_PKG_VERSION"), host_triple()?);
        let out = self.out.unwrap_or_else(|| workspace.target_dir().join("dist"));
        let (stripped, symbols) = split_symbols(&workspace.binary("release"), &name, &out)?;
        let archive = pack(workspace.root(), &stripped, &name, &out)?;
        std::fs::remove_file(&stripped)?;
        eprintln!("xtask: debug symbols: {}", symbols.display());
        println!("{}", archive.display());
        Ok(())
    }
}

/// Writes a stripped binary and its debug symbols to `out`, and returns both paths. The binary keeps
/// its function names, and finds the symbols if they are placed next to it.
fn split_symbols(binary: &Path, name: &str, out: &Path) -> Result<(PathBuf, PathBuf)> {
    std::fs::create_dir_all(out).with_context(|| format!("cannot create {}", out.display()))?;
    let stripped = out.join(format!("{name}.stripped"));
    let symbols = out.join(format!("{name}.debug"));
    run(Command::new("objcopy")
        .args(["--only-keep-debug", "--compress-debug-sections=zlib"])
        .arg(binary)
        .arg(&symbols))?;
    run(Command::new("objcopy")
        .args(["--strip-debug", "--add-gnu-debuglink"])
        .arg(&symbols)
        .arg(binary)
        .arg(&stripped))?;
    Ok((stripped, symbols))
}

/// Packs the binary and [`PACKED_PATHS`] under the directory `name`. Entries are sorted and their
/// owners and times are fixed, so the archive is reproducible.
fn pack(root: &Path, binary: &Path, name: &str, out: &Path) -> Result<PathBuf> {
    let stage = std::path::absolute(out)?.join(name);
    if stage.exists() {
        std::fs::remove_dir_all(&stage)
            .with_context(|| format!("cannot clear {}", stage.display()))?;
    }
    std::fs::create_dir_all(&stage)
        .with_context(|| format!("cannot create {}", stage.display()))?;
    run(Command::new("cp").arg(binary).arg(stage.join("yunling")))?;
    run(Command::new("cp")
        .args(["-R", "--parents"])
        .args(PACKED_PATHS)
        .arg(&stage)
        .current_dir(root))?;
    let archive = out.join(format!("{name}.tar.gz"));
    run(Command::new("tar")
        .args(["--sort=name", "--owner=0", "--group=0", "--numeric-owner", "--mtime=@0"])
        .args(EXCLUDED_DIRS.map(|folder| format!("--exclude={folder}")))
        .args(["--use-compress-program", "gzip -9n", "--create", "--file"])
        .arg(&archive)
        .arg("--directory")
        .arg(out)
        .arg(name))?;
    std::fs::remove_dir_all(&stage)?;
    Ok(archive)
}

/// Returns rustc's default target triple.
pub(crate) fn host_triple() -> Result<String> {
    let output = Command::new("rustc").arg("-vV").output().context("cannot start rustc")?;
    let text = String::from_utf8_lossy(&output.stdout);
    match text.lines().find_map(|line| line.strip_prefix("host: ")) {
        Some(triple) => Ok(triple.to_owned()),
        None => bail!("`rustc -vV` printed no host: is the toolchain fully installed?"),
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn the_stripped_binary_is_smaller_and_still_runs() {
        let out = std::env::temp_dir().join(format!("yunling-strip-test-{}", std::process::id()));
        let binary = std::env::current_exe().unwrap();
        let (stripped, symbols) = split_symbols(&binary, "test", &out).unwrap();
        let size = |file: &Path| std::fs::metadata(file).unwrap().len();
        assert!(size(&stripped) < size(&binary) && size(&symbols) > 0);
        assert!(Command::new(&stripped).arg("--list").output().unwrap().status.success());
        std::fs::remove_dir_all(&out).unwrap();
    }

    #[test]
    fn archive_holds_binary_and_docs_and_is_reproducible() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
        let out = std::env::temp_dir().join(format!("yunling-dist-test-{}", std::process::id()));
        std::fs::create_dir_all(&out).unwrap();
        let binary = out.join("yunling");
        std::fs::write(&binary, "binary").unwrap();

        let archive = pack(root, &binary, "yunling-test", &out).unwrap();
        let first = std::fs::read(&archive).unwrap();
        let second = std::fs::read(pack(root, &binary, "yunling-test", &out).unwrap()).unwrap();
        let listing = Command::new("tar").arg("-tzf").arg(&archive).output().unwrap();
        std::fs::remove_dir_all(&out).unwrap();

        assert!(first == second, "the archive is not reproducible");
        let listing = String::from_utf8(listing.stdout).unwrap();
        for wanted in ["yunling", "LICENSE", "README.md", "deploy/yunling.yaml", "docs/"]
            .into_iter()
            .chain(["examples/pipecat/", "openapi/openapi.json", "openapi/sdk/python/"])
        {
            assert!(listing.contains(&format!("yunling-test/{wanted}\n")), "{wanted} in {listing}");
        }
    }
}
