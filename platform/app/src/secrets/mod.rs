//! Types for secrets, which are stored in two forms:
//! - *Hashed*, which cannot be recovered: account tokens and API keys (keyed SHA-256, compared in
//!   constant time) and user passwords (argon2id).
//! - *Sealed*, for those that the platform must use: trunk passwords and webhook secrets
//!   (AES-256-GCM under `secret.key`).
//!
//! Neither form, nor [`PlainSecret`], ever prints its contents.

pub(crate) mod key_check;
mod keyring;
mod password;
mod sealed;
pub(crate) mod signed_link;
mod token;
mod webhook;

use std::fmt;

pub(crate) use key_check::check_key;
pub use keyring::{KeyFileError, Keyring};
pub use password::PasswordHash;
pub use sealed::{SealedValue, UnsealError};
use serde::{Deserialize, Serialize};
pub use token::{ApiKey, TokenHash};
pub use webhook::{WebhookSecret, WebhookSecretError};

/// A plain-text secret from a document or request, before it is hashed or sealed.
#[derive(Clone, PartialEq, Eq, Deserialize)]
#[serde(transparent)]
pub struct PlainSecret(String);

impl PlainSecret {
    pub fn new(secret: impl Into<String>) -> Self {
        Self(secret.into())
    }

    /// Returns the secret. Never log it or put it in an error.
    pub fn expose(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for PlainSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PlainSecret(…)")
    }
}

/// Eight hex digits of a keyed hash. It shows whether two secrets are equal, and reveals nothing
/// else about them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Fingerprint(String);

impl Fingerprint {
    /// Creates a fingerprint for tests.
    #[cfg(test)]
    pub(crate) fn from_text(text: &str) -> Self {
        Self(text.to_owned())
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for Fingerprint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}
