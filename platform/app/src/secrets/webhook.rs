//! Callback signing secrets (Standard Webhooks: `whsec_` and the base64 of 24 to 64 bytes). During
//! a rotation two are active, and every callback carries both signatures.

use std::fmt;
use std::str::FromStr;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;

use super::PlainSecret;
use crate::ports::Random;

const PREFIX: &str = "whsec_";

/// A callback signing key.
#[derive(Clone, PartialEq, Eq)]
pub struct WebhookSecret(Vec<u8>);

/// A webhook secret has an invalid format.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected whsec_ and the base64 of 24 to 64 bytes (Standard Webhooks)")]
pub struct WebhookSecretError;

impl WebhookSecret {
    /// Generates a 256-bit secret.
    pub fn generate(random: &dyn Random) -> Self {
        let mut bytes = [0; 32];
        random.fill(&mut bytes);
        Self(bytes.to_vec())
    }

    pub fn key(&self) -> &[u8] {
        &self.0
    }

    /// Returns the `whsec_…` form.
    pub fn to_plain(&self) -> PlainSecret {
        PlainSecret::new(format!("{PREFIX}{}", BASE64.encode(&self.0)))
    }
}

impl FromStr for WebhookSecret {
    type Err = WebhookSecretError;

    fn from_str(text: &str) -> Result<Self, WebhookSecretError> {
        let encoded = text.trim().strip_prefix(PREFIX).ok_or(WebhookSecretError)?;
        let bytes = BASE64.decode(encoded).map_err(|_| WebhookSecretError)?;
        if (24..=64).contains(&bytes.len()) { Ok(Self(bytes)) } else { Err(WebhookSecretError) }
    }
}

impl fmt::Debug for WebhookSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("WebhookSecret(…)")
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use crate::testing::fakes::CountingRandom;

    /// Secrets use the Standard Webhooks format: `whsec_` followed by Base64.
    #[test]
    fn secrets_are_read_and_generated_in_the_common_form() {
        let sample: WebhookSecret = "whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3".parse().unwrap();
        assert_eq!(sample.key(), b"0123456789abcdef01234567");
        let generated = WebhookSecret::generate(&CountingRandom::default());
        assert_eq!(generated.to_plain().expose().parse::<WebhookSecret>().unwrap(), generated);
        for wrong in ["", "whsec_", "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3", "whsec_MDEy", "whsec_???"] {
            assert_eq!(wrong.parse::<WebhookSecret>(), Err(WebhookSecretError), "{wrong:?}");
        }
    }
}
