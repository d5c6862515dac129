//! `cargo xtask phonekit`: builds `phonekit/dist`, which the binary embeds.

use std::fs;

use anyhow::{Context, Result};
use yunling_web_build::{console, phonekit, sources};

use crate::console::invalidate_binary;
use crate::provision;
use crate::workspace::Workspace;

/// Builds PhoneKit if its sources changed since the last build.
pub(crate) fn build(workspace: &Workspace) -> Result<()> {
    let root = workspace.root();
    let hash = sources::hash_inputs(&root.join(phonekit::SOURCES))?;
    let built = root.join(phonekit::EMBEDDED);
    if sources::is_built(&built, &hash) {
        return Ok(());
    }
    eprintln!("xtask: building PhoneKit");
    provision::ensure(&[provision::NODE])?;
    phonekit::build(root)?;
    invalidate_binary(&root.join(console::EMBEDDED))?;
    let stamp = built.join(sources::STAMP);
    fs::write(&stamp, hash).with_context(|| format!("cannot write {}", stamp.display()))
}
