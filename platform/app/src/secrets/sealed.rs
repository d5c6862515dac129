//! Recoverable secrets: AES-256-GCM with a fresh 96-bit nonce. Each is bound to a context, so that
//! a ciphertext copied to another row cannot be decrypted there.

use std::fmt;

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD as BASE64;
use serde::{Deserialize, Serialize};

use super::{Keyring, PlainSecret};
use crate::ports::Random;

/// A sealed secret as it is stored: `key-id:base64(nonce, ciphertext, tag)`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct SealedValue(String);

impl fmt::Debug for SealedValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let key = self.0.split(':').next().unwrap_or_default();
        write!(f, "SealedValue({key}, …)")
    }
}

impl SealedValue {
    pub fn from_stored(text: impl Into<String>) -> Self {
        Self(text.into())
    }

    pub fn as_stored(&self) -> &str {
        &self.0
    }
}

/// A secret cannot be unsealed, because of the key file or the database.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum UnsealError {
    /// It was sealed under a key that `secret.key` does not hold.
    #[error("encrypted with key {0:?}, which is not in secret.key: restore that line of the file")]
    UnknownKey(String),
    /// It was modified, or belongs to another context.
    #[error("the encrypted secret is damaged or was copied from another resource")]
    Damaged,
}

impl Keyring {
    /// Seals a secret for one context, such as `trunk/carrier-a/password`.
    pub fn seal(&self, context: &str, secret: &PlainSecret, random: &dyn Random) -> SealedValue {
        let key = self.current();
        let mut nonce = [0; NONCE_LEN];
        random.fill(&mut nonce);
        let mut text = secret.expose().as_bytes().to_vec();
        cipher(&key.sealing)
            .seal_in_place_append_tag(
                Nonce::assume_unique_for_key(nonce),
                Aad::from(context.as_bytes()),
                &mut text,
            )
            .expect("AES-GCM encrypts any plaintext shorter than 64 GiB");
        let mut payload = nonce.to_vec();
        payload.append(&mut text);
        SealedValue(format!("{}:{}", key.id, BASE64.encode(payload)))
    }

    /// Decrypts a secret that was sealed for this context.
    ///
    /// # Errors
    /// [`UnsealError`].
    pub fn unseal(&self, context: &str, sealed: &SealedValue) -> Result<PlainSecret, UnsealError> {
        let (id, text) = sealed.0.split_once(':').ok_or(UnsealError::Damaged)?;
        let key = self.find_key(id).ok_or_else(|| UnsealError::UnknownKey(id.to_owned()))?;
        let payload = BASE64.decode(text).map_err(|_| UnsealError::Damaged)?;
        let (nonce, text) = payload.split_at_checked(NONCE_LEN).ok_or(UnsealError::Damaged)?;
        let nonce = Nonce::try_assume_unique_for_key(nonce).map_err(|_| UnsealError::Damaged)?;
        let mut text = text.to_vec();
        let plaintext = cipher(&key.sealing)
            .open_in_place(nonce, Aad::from(context.as_bytes()), &mut text)
            .map_err(|_| UnsealError::Damaged)?;
        let plaintext = std::str::from_utf8(plaintext).map_err(|_| UnsealError::Damaged)?;
        Ok(PlainSecret::new(plaintext))
    }
}

fn cipher(key: &[u8; 32]) -> LessSafeKey {
    LessSafeKey::new(UnboundKey::new(&AES_256_GCM, key).expect("AES-256 takes a key of 32 bytes"))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use crate::testing::fakes::{CountingRandom, keyring};

    #[test]
    fn unseals_only_in_its_own_context() {
        let random = CountingRandom::default();
        let keys = keyring();
        let secret = PlainSecret::new("p@ss 铃");
        let sealed = keys.seal("trunk/a/password", &secret, &random);
        assert_eq!(keys.unseal("trunk/a/password", &sealed).unwrap(), secret);
        assert_eq!(keys.unseal("trunk/b/password", &sealed), Err(UnsealError::Damaged));
        assert_ne!(
            keys.seal("trunk/a/password", &secret, &random),
            sealed,
            "a fresh nonce each time"
        );
        assert!(!format!("{sealed:?}{}", sealed.0).contains("p@ss"));
    }

    #[test]
    fn damage_is_distinguished_from_a_missing_key() {
        let keys = keyring();
        let sealed = keys.seal("p", &PlainSecret::new("x"), &CountingRandom::default());
        let (id, text) = sealed.0.split_once(':').unwrap();
        let altered = if text.starts_with('A') { "B" } else { "A" };
        let cases = [
            (format!("other:{text}"), UnsealError::UnknownKey("other".to_owned())),
            (format!("{id}:{altered}{}", &text[1..]), UnsealError::Damaged),
            (format!("{id}:AAAA"), UnsealError::Damaged),
            ("nothing".to_owned(), UnsealError::Damaged),
        ];
        for (text, expected) in cases {
            assert_eq!(keys.unseal("p", &SealedValue(text)), Err(expected));
        }
    }
}
