//! Account tokens and API keys: 128 random bits or more, so a keyed hash is enough to store.

use std::fmt;
use std::hash::{Hash, Hasher};

use aws_lc_rs::constant_time::verify_slices_are_equal;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64URL;

use super::PlainSecret;
use crate::ports::Random;

/// A token's keyed hash. Compared in constant time.
#[derive(Clone, Copy, Eq)]
pub struct TokenHash([u8; 32]);

impl TokenHash {
    pub const fn new(hash: [u8; 32]) -> Self {
        Self(hash)
    }

    pub const fn as_bytes(&self) -> &[u8; 32] {
        &self.0
    }
}

impl PartialEq for TokenHash {
    fn eq(&self, other: &Self) -> bool {
        verify_slices_are_equal(&self.0, &other.0).is_ok()
    }
}

impl Hash for TokenHash {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.hash(state);
    }
}

impl fmt::Debug for TokenHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TokenHash(…)")
    }
}

/// Generates API keys.
pub struct ApiKey;

impl ApiKey {
    /// Makes API keys recognisable to people and secret scanners.
    pub const PREFIX: &'static str = "ylk_";

    /// Generates a 256-bit key. It is shown once and stored as its hash.
    pub fn generate(random: &dyn Random) -> PlainSecret {
        let mut bytes = [0; 32];
        random.fill(&mut bytes);
        PlainSecret::new(format!("{}{}", Self::PREFIX, BASE64URL.encode(bytes)))
    }

    /// Generates an account token in the public API's format: 32 hex digits, 128 bits.
    pub fn generate_account_token(random: &dyn Random) -> PlainSecret {
        let mut bytes = [0; 16];
        random.fill(&mut bytes);
        PlainSecret::new(hex::encode(bytes))
    }
}
