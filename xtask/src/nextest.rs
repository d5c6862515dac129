//! Runs Rust tests with cargo-nextest. `.config/nextest.toml` decides which run in parallel.

use std::collections::BTreeSet;
use std::process::{Command, Stdio};

use anyhow::Result;

use crate::packages;
use crate::suite::Suite;
use crate::workspace::{Workspace, run};

/// nextest's configuration, relative to the repository root.
pub(crate) const CONFIG: &str = ".config/nextest.toml";

/// The version to install when the machine has none that `.config/nextest.toml` accepts.
const VERSION: &str = "0.9.143";

/// The tests that judge timing, which run one or a few at a time.
pub(crate) const TIMED: &str = "group(timed)";
/// All other tests.
pub(crate) const UNTIMED: &str = "!group(timed)";

/// Installs cargo-nextest into the target directory if it is missing or too old.
pub(crate) fn provision(workspace: &Workspace) -> Result<()> {
    let cargo = || -> Result<Command> {
        let mut cargo = Command::new("cargo");
        cargo.current_dir(workspace.root()).env_remove("RUSTC_WORKSPACE_WRAPPER");
        with_tools(workspace, cargo)
    };
    let mut check = cargo()?;
    check.args(["nextest", "show-config", "version"]).stdout(Stdio::null()).stderr(Stdio::null());
    if check.status()?.success() {
        return Ok(());
    }
    run(cargo()?
        .args(["install", "cargo-nextest", "--locked", "--debug", "--version", VERSION, "--root"])
        .arg(workspace.target_dir().join("tools")))
}

/// Returns the command that runs the tests of `suites` that match the filterset `subset`. It always
/// uses `--workspace`, because selecting a package would change the features and recompile its
/// dependencies.
pub(crate) fn command(workspace: &Workspace, suites: &[&Suite], subset: &str) -> Result<Command> {
    let mut command = workspace.cargo("nextest run");
    command.args(["--workspace", "--color=never"]);
    let targets: BTreeSet<String> = suites.iter().flat_map(|suite| suite.targets()).collect();
    command.args(targets);
    for suite in suites {
        command.arg("-E").arg(format!("{} & {subset}", suite.filterset()));
    }
    with_tools(workspace, command)
}

fn with_tools(workspace: &Workspace, mut command: Command) -> Result<Command> {
    // Only when needed: a change of PATH makes some build scripts run again.
    let tools = workspace.target_dir().join("tools/bin");
    if tools.exists() {
        command.env("PATH", packages::path_with(&tools)?);
    }
    Ok(command)
}

/// Returns the `test(…)` patterns in nextest's configuration that match none of `names`. Without
/// this check, a renamed test would silently lose its weight and priority.
///
/// A pattern must be `/text/` or `/^text/`, so that each alternative is checked on its own.
pub(crate) fn unmatched_patterns<'a>(config: &'a str, names: &[&str]) -> Vec<&'a str> {
    let patterns = config.split("test(").skip(1).filter_map(|rest| rest.split(')').next());
    let matches = |pattern: &str| {
        let text = pattern.trim_matches('/');
        names.iter().any(|name| match text.strip_prefix('^') {
            Some(prefix) => name.starts_with(prefix),
            None => name.contains(text),
        })
    };
    patterns.filter(|pattern| !matches(pattern)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reports_each_pattern_that_matches_no_test() {
        let config =
            "filter = 'kind(test) & (test(/^a::/) | test(/^b/) | test(/b$/) | test(/::b/))'";
        assert_eq!(unmatched_patterns(config, &["a::b"]), ["/^b/", "/b$/"]);
    }
}
