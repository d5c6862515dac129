//! `cargo xtask sdk`: generates the part of the SDKs that derives from openapi/openapi.json. The
//! rest of each SDK is written by hand.
//!
//! A general-purpose generator could not turn the public API's codes into errors, expose lists as
//! iterators or fill in the account. This one also needs neither Java nor a network.

mod api;
mod formatting;
mod python;
mod typescript;

use anyhow::{Context, Result, bail};

use crate::openapi::{self, DESCRIPTION};
use crate::workspace::Workspace;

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
                println!("{file} matches {DESCRIPTION}");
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

/// Returns the path and contents of each file generated from the OpenAPI JSON. Paths are relative
/// to the repository root.
pub(crate) fn files(description: &str) -> Result<[(&'static str, String); 6]> {
    let document = openapi::parse(description)?;
    let api = api::Api::parse(&document)?;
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
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn committed_sdks_match_the_description() {
        let root = concat!(env!("CARGO_MANIFEST_DIR"), "/../");
        let description = std::fs::read_to_string(format!("{root}{DESCRIPTION}")).unwrap();
        for (file, text) in files(&description).unwrap() {
            let committed = std::fs::read_to_string(format!("{root}{file}")).unwrap();
            assert!(committed == text, "{file} has drifted: run `cargo xtask sdk`");
        }
    }
}
