//! The operator token, which authorises `POST /api/v1/apply`. It is generated in the data folder at
//! the first start and is readable only by its owner, who already controls the node.

use std::io::Write as _;
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context as _, bail};
use aws_lc_rs::constant_time::verify_slices_are_equal;
use aws_lc_rs::digest::{SHA256, digest};
use yunling_app::App;
use yunling_app::ports::Random;

const FILE_NAME: &str = "operator.token";
/// Makes the token recognisable to people and secret scanners.
const PREFIX: &str = "ylo_";
const RANDOM_BYTES: usize = 32;

/// The digest of the operator token.
#[derive(Clone)]
pub(crate) struct OperatorToken(Arc<[u8]>);

impl OperatorToken {
    /// Reads the token from the data folder, or generates it if there is none.
    ///
    /// # Errors
    /// The file cannot be read or written, is empty, or is readable by other users.
    pub(crate) fn open(data_dir: &Path, random: &dyn Random) -> anyhow::Result<Self> {
        let path = data_dir.join(FILE_NAME);
        let display_path = path.display();
        match std::fs::read_to_string(&path) {
            Ok(text) => {
                ensure_private(&path)?;
                match text.trim() {
                    "" => {
                        bail!(
                            "{display_path} is empty: delete it, and the next start generates a new token"
                        )
                    }
                    token => Ok(Self::from_token(token)),
                }
            }
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
                let mut bytes = [0; RANDOM_BYTES];
                random.fill(&mut bytes);
                let token = format!("{PREFIX}{}", hex::encode(bytes));
                write_private(&path, &token)
                    .with_context(|| format!("{display_path} cannot be written"))?;
                Ok(Self::from_token(&token))
            }
            Err(error) => Err(error).with_context(|| format!("{display_path} cannot be read")),
        }
    }

    fn from_token(token: &str) -> Self {
        Self(digest(&SHA256, token.as_bytes()).as_ref().into())
    }

    /// A token that nothing matches, for a node without the `api` role.
    pub(crate) fn none() -> Self {
        Self(Arc::default())
    }

    /// Returns the SHA-256 in hex, which other cluster nodes use to accept the token.
    pub(crate) fn digest(&self) -> String {
        hex::encode(&self.0)
    }

    /// Whether this is the token of another node of the cluster.
    pub(super) fn belongs_to_other_node(app: &App, presented: &str) -> bool {
        presented.starts_with(PREFIX)
            && app
                .nodes()
                .is_some_and(|nodes| nodes.accepts_operator_token(&Self::from_token(presented).0))
    }

    /// Compares in constant time.
    pub(super) fn matches(&self, presented: &str) -> bool {
        let presented = digest(&SHA256, presented.as_bytes());
        verify_slices_are_equal(&self.0, presented.as_ref()).is_ok()
    }
}

/// Writes a temporary file and renames it, so a crash leaves no partial token.
fn write_private(path: &Path, token: &str) -> std::io::Result<()> {
    let temp_path = path.with_extension("token.new");
    let mut options = std::fs::OpenOptions::new();
    options.write(true).create(true).truncate(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    let mut file = options.open(&temp_path)?;
    writeln!(file, "{token}")?;
    file.sync_all()?;
    std::fs::rename(&temp_path, path)
}

#[cfg(unix)]
fn ensure_private(path: &Path) -> anyhow::Result<()> {
    use std::os::unix::fs::PermissionsExt as _;
    let mode = std::fs::metadata(path)?.permissions().mode() & 0o777;
    if mode & 0o077 != 0 {
        bail!("{} is readable by other users (mode {mode:o}): run chmod 600 on it", path.display());
    }
    Ok(())
}

#[cfg(not(unix))]
fn ensure_private(_: &Path) -> anyhow::Result<()> {
    Ok(())
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;
    use crate::clock::SystemRandom;

    #[test]
    fn token_is_generated_once_and_stored_privately() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join(FILE_NAME);
        OperatorToken::open(folder.path(), &SystemRandom).unwrap();
        let token = std::fs::read_to_string(&file).unwrap();
        assert!(token.starts_with(PREFIX) && token.trim().len() == PREFIX.len() + 2 * RANDOM_BYTES);
        assert_eq!(std::fs::metadata(&file).unwrap().permissions().mode() & 0o777, 0o600);
        let reopened = OperatorToken::open(folder.path(), &SystemRandom).unwrap();
        assert!(reopened.matches(token.trim()));
        for other in ["", "ylo_", &token.trim()[..20], &token.to_uppercase()] {
            assert!(!reopened.matches(other), "{other:?}");
        }
        std::fs::set_permissions(&file, std::fs::Permissions::from_mode(0o644)).unwrap();
        let error = OperatorToken::open(folder.path(), &SystemRandom).err().unwrap();
        assert!(error.to_string().contains("chmod 600"), "{error}");
    }
}
