//! The result of an apply, including the secrets that it generated.

use std::fmt::{self, Write as _};
use std::io::Write as _;
use std::path::{Path, PathBuf};

use super::plan::Plan;
use crate::config::documents::{ResourceKind, SecretName};
use crate::secrets::PlainSecret;

#[derive(Debug)]
pub struct ApplyReport {
    /// The executed plan.
    pub plan: Plan,
    /// Generated secrets, which are shown only this once.
    pub generated: Vec<GeneratedSecret>,
}

#[derive(Debug)]
pub struct GeneratedSecret {
    pub kind: ResourceKind,
    pub account: String,
    pub key: String,
    pub name: SecretName,
    pub secret: PlainSecret,
}

impl ApplyReport {
    /// Formats the generated secrets for display, one per line; empty if there are none.
    pub fn generated_text(&self) -> String {
        let mut text = String::new();
        for GeneratedSecret { kind, key, name, secret, .. } in &self.generated {
            writeln!(text, "{kind} {key}: {} {}", name.as_str(), secret.expose())
                .expect("writing to a String cannot fail");
        }
        text
    }

    /// Appends the generated secrets to `minted-secrets.txt` in `folder`, readable only by its
    /// owner, for an unattended start. Returns the path, or `None` if no secret was generated.
    ///
    /// # Errors
    /// The file cannot be written.
    pub fn save_generated(&self, folder: &Path) -> std::io::Result<Option<PathBuf>> {
        if self.generated.is_empty() {
            return Ok(None);
        }
        let path = folder.join("minted-secrets.txt");
        let mut options = std::fs::OpenOptions::new();
        options.append(true).create(true);
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
        let mut file = options.open(&path)?;
        file.write_all(self.generated_text().as_bytes())?;
        file.sync_all()?;
        Ok(Some(path))
    }
}

/// Shows only the plan, because a report may be logged and secrets must not be.
impl fmt::Display for ApplyReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.plan.fmt(f)
    }
}
