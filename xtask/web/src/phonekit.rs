//! Bundles PhoneKit with npm.

use std::path::Path;
use std::process::Command;

use anyhow::Result;

use crate::command::run;
use crate::npm;

/// PhoneKit's sources, relative to the root of the source tree.
pub const SOURCES: &str = "phonekit";
/// Where PhoneKit is built, relative to the root of the source tree.
pub const EMBEDDED: &str = "phonekit/dist";

/// Builds [`EMBEDDED`] under `root`, which holds [`SOURCES`] and `LICENSE`.
pub fn build(root: &Path) -> Result<()> {
    let folder = root.join(SOURCES);
    npm::install(&folder)?;
    run(Command::new("npm").args(["run", "--silent", "build"]).current_dir(&folder))
}
