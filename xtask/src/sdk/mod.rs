//! `cargo xtask sdk`: the half of the SDKs that follows from openapi/openapi.json.
//!
//! A generator of our own, because what makes an SDK pleasant (the published surface's codes as
//! errors, lists as iterators, the account filled in) is what general ones cannot know, and because
//! it needs neither Java nor a network. The other half of each SDK is written by hand beside it.

mod api;
mod python;
mod typescript;
mod words;

use crate::openapi::{self, DESCRIPTION};
use crate::workspace::Workspace;
use anyhow::{Context, Result, bail};

/// Write or compare the generated files.
#[derive(clap::Args)]
pub(crate) struct Sdk {
    /// Write nothing; fail where a committed file differs from openapi.json
    #[arg(long)]
    check: bool,
}

impl Sdk {
    pub(crate) fn run(self, workspace: &Workspace) -> Result<()> {
        let description = workspace.root().join(DESCRIPTION);
        let description = std::fs::read_to_string(&description)
            .with_context(|| format!("cannot read {}", description.display()))?;
        let mut drifted = Vec::new();
        for (file, text) in files(&description)? {
            let path = workspace.root().join(file);
            if !self.check {
                std::fs::write(&path, text).with_context(|| format!("cannot write {file}"))?;
                println!("wrote {file}");
            } else if std::fs::read_to_string(&path).is_ok_and(|committed| committed == text) {
                println!("{file} is what {DESCRIPTION} says");
            } else {
                drifted.push(file);
            }
        }
        if !drifted.is_empty() {
            bail!(
                "drift in {}: run `cargo xtask sdk` and commit the result",
                drifted.join(" and ")
            );
        }
        Ok(())
    }
}

/// The generated files with their contents, from the root of the clone, for the description as JSON.
pub(crate) fn files(description: &str) -> Result<[(&'static str, String); 6]> {
    let document = openapi::parse(description)?;
    let api = api::Api::read(&document)?;
    Ok([
        ("openapi/sdk/typescript/src/generated/types.ts", typescript::types(&api)),
        ("openapi/sdk/typescript/src/generated/operations.ts", typescript::operations(&api)),
        ("openapi/sdk/typescript/src/generated/error-codes.ts", typescript::error_codes(&api)),
        ("openapi/sdk/python/src/yunling/types.py", python::types(&api)),
        ("openapi/sdk/python/src/yunling/operations.py", python::operations(&api)),
        ("openapi/sdk/python/src/yunling/error_codes.py", python::error_codes(&api)),
    ])
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "a panic with its line is what a test is for")]

    use super::*;

    #[test]
    fn the_committed_sdks_are_what_the_description_says() {
        let root = concat!(env!("CARGO_MANIFEST_DIR"), "/../");
        let description = std::fs::read_to_string(format!("{root}{DESCRIPTION}")).unwrap();
        for (file, text) in files(&description).unwrap() {
            let committed = std::fs::read_to_string(format!("{root}{file}")).unwrap();
            assert!(committed == text, "{file} has drifted: run `cargo xtask sdk`");
        }
    }
}
