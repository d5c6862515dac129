//! Starts cargo and other build tools.

use std::ffi::OsStr;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, bail};

/// The cargo that started this program, set to run in `folder` and to build into `target_dir`.
pub fn cargo(folder: &Path, target_dir: &Path) -> Command {
    let mut command = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.current_dir(folder).env("CARGO_TARGET_DIR", target_dir);
    for (name, _) in std::env::vars_os().filter(|(name, _)| is_package_variable(name)) {
        command.env_remove(name);
    }
    // CI builds each commit once, so it does not pay for incremental compilation.
    if std::env::var_os("CI").is_some() {
        command.env("CARGO_INCREMENTAL", "0");
    }
    command
}

/// Returns whether cargo set the variable to describe this program's own package. If a nested cargo
/// inherited it, build scripts that watch it (such as ring's) would rerun, and all their dependents
/// would be recompiled.
fn is_package_variable(name: &OsStr) -> bool {
    let name = name.to_string_lossy();
    name.starts_with("CARGO_PKG_")
        || name.starts_with("CARGO_MANIFEST_")
        || name.starts_with("CARGO_CFG_")
        || matches!(&*name, "CARGO_BIN_NAME" | "CARGO_CRATE_NAME" | "CARGO_PRIMARY_PACKAGE")
}

/// Runs a command and fails unless it succeeds. The command prints its own messages.
pub fn run(command: &mut Command) -> Result<()> {
    let command_line = format_command(command);
    let status = command.status().with_context(|| format!("cannot start `{command_line}`"))?;
    if !status.success() {
        bail!("`{command_line}` failed ({status}): see its output above");
    }
    Ok(())
}

/// Formats a command as it would be typed.
pub fn format_command(command: &Command) -> String {
    let program = Path::new(command.get_program());
    let name = program.file_name().unwrap_or(program.as_os_str()).to_string_lossy();
    std::iter::once(name)
        .chain(command.get_args().map(|argument| argument.to_string_lossy()))
        .collect::<Vec<_>>()
        .join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_package_variables_are_removed_for_children() {
        for name in ["CARGO_PKG_NAME", "CARGO_MANIFEST_DIR", "CARGO_BIN_NAME"] {
            assert!(is_package_variable(OsStr::new(name)), "{name}");
        }
        for name in ["CARGO_HOME", "CARGO_NET_RETRY", "CARGO_TERM_COLOR", "CARGO", "PATH"] {
            assert!(!is_package_variable(OsStr::new(name)), "{name}");
        }
    }

    #[test]
    fn a_command_is_shown_without_its_folder() {
        assert_eq!(
            format_command(Command::new("/opt/bin/cargo").args(["test", "--lib"])),
            "cargo test --lib"
        );
    }
}
