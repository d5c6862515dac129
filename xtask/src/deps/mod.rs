//! `cargo xtask deps`: checks the import rules of ARCHITECTURE.md.

mod crate_rules;
mod graph;
mod layers;
mod sources;

use anyhow::{Result, bail};

use crate::dist::host_triple;
use crate::workspace::Workspace;

/// Checks the crate graph and the source files, and reports every violation.
pub(crate) fn run(workspace: &Workspace) -> Result<()> {
    let host = host_triple()?;
    let metadata = workspace.metadata(&["--filter-platform", &host])?;
    let graph = graph::Graph::from_metadata(&metadata)?;
    let mut violations = crate_rules::violations(&graph);
    let files = sources::read(workspace.root())?;
    violations.extend(sources::violations(&files));
    violations.extend(files.iter().flat_map(layers::violations));
    violations.extend(sources::oversized_folders(&files));
    if violations.is_empty() {
        println!(
            "{} crates and {} source files follow the rules",
            crate_rules::count(),
            files.len()
        );
        return Ok(());
    }
    for violation in &violations {
        println!("{violation}");
    }
    bail!(
        "{} violation(s) of the rules in ARCHITECTURE.md: move the code, or change the table in xtask/src/deps/ together with ARCHITECTURE.md",
        violations.len()
    )
}
