//! `cargo xtask phonekit`: builds `phonekit/dist`, which the binary embeds.

use std::fs;
use std::process::Command;

use anyhow::{Context, Result};

use crate::workspace::{Workspace, run};
use crate::{console, packages, provision};

/// Builds PhoneKit if its sources changed since the last build.
pub(crate) fn build(workspace: &Workspace) -> Result<()> {
    let folder = workspace.root().join("phonekit");
    let hash = console::hash_of(&folder)?;
    let stamp = folder.join("dist").join(console::STAMP);
    if fs::read_to_string(&stamp).is_ok_and(|built| built == hash) {
        return Ok(());
    }
    eprintln!("xtask: building PhoneKit");
    provision::ensure(&[provision::NODE])?;
    packages::npm(&folder)?;
    run(Command::new("npm").args(["run", "--silent", "build"]).current_dir(&folder))?;
    console::invalidate_binary(&workspace.root().join(console::EMBEDDED))?;
    fs::write(&stamp, hash).with_context(|| format!("cannot write {}", stamp.display()))
}
