//! User passwords: argon2id (RFC 9106), stored as a PHC string. It uses the crate's default costs,
//! which follow OWASP (19 MiB, 2 passes, 1 lane).

use std::fmt;

use argon2::{Algorithm, Argon2, Params, Version};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD as BASE64;
use serde::{Deserialize, Serialize};

use super::PlainSecret;
use crate::ports::Random;

const SALT_BYTES: usize = 16;
const HASH_BYTES: usize = 32;

/// A password's hash, `$argon2id$v=19$…`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct PasswordHash(String);

impl PasswordHash {
    /// Hashes a password with a fresh salt. This deliberately takes tens of milliseconds and 19
    /// MiB, so never call it on a task that must not block.
    pub fn new(password: &PlainSecret, random: &dyn Random) -> Self {
        let mut salt = [0; SALT_BYTES];
        random.fill(&mut salt);
        let params = Params::default();
        let head = format!(
            "$argon2id$v={}$m={},t={},p={}",
            Version::V0x13 as u32,
            params.m_cost(),
            params.t_cost(),
            params.p_cost()
        );
        let hash = compute(params, password, &salt);
        Self(format!("{head}${}${}", BASE64.encode(salt), BASE64.encode(hash)))
    }

    /// Verifies a password in constant time. Returns false for a hash in an unknown format.
    pub fn matches(&self, password: &PlainSecret) -> bool {
        let Some((params, salt, hash)) = self.parts() else {
            return false;
        };
        let computed_hash = compute(params, password, &salt);
        aws_lc_rs::constant_time::verify_slices_are_equal(&computed_hash, &hash).is_ok()
    }

    /// Returns a hash that no password matches, and that takes as long to verify as a real one.
    pub fn dummy() -> Self {
        let params = Params::default();
        let (m, t, p) = (params.m_cost(), params.t_cost(), params.p_cost());
        let (salt, hash) = (BASE64.encode([0; SALT_BYTES]), BASE64.encode([0; HASH_BYTES]));
        Self(format!("$argon2id$v=19$m={m},t={t},p={p}${salt}${hash}"))
    }

    fn parts(&self) -> Option<(Params, Vec<u8>, Vec<u8>)> {
        let rest = self.0.strip_prefix("$argon2id$v=19$")?;
        let [costs, salt, hash] = *rest.split('$').collect::<Vec<_>>().as_slice() else {
            return None;
        };
        let mut numbers = costs.split(',').map(|pair| pair.split_once('=')?.1.parse::<u32>().ok());
        let (m, t, p) = (numbers.next()??, numbers.next()??, numbers.next()??);
        let params = Params::new(m, t, p, Some(HASH_BYTES)).ok()?;
        Some((params, BASE64.decode(salt).ok()?, BASE64.decode(hash).ok()?))
    }
}

fn compute(params: Params, password: &PlainSecret, salt: &[u8]) -> [u8; HASH_BYTES] {
    let mut hash = [0; HASH_BYTES];
    Argon2::new(Algorithm::Argon2id, Version::V0x13, params)
        .hash_password_into(password.expose().as_bytes(), salt, &mut hash)
        .expect("the salt, output and password lengths are within argon2's limits");
    hash
}

impl fmt::Debug for PasswordHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PasswordHash(…)")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::fakes::CountingRandom;

    #[test]
    fn a_password_matches_its_hash_only() {
        let random = CountingRandom::default();
        let hash = PasswordHash::new(&PlainSecret::new("change-me"), &random);
        assert!(hash.0.starts_with("$argon2id$v=19$m=19456,t=2,p=1$"), "{}", hash.0);
        assert!(hash.matches(&PlainSecret::new("change-me")));
        assert!(!hash.matches(&PlainSecret::new("change-me ")));
        assert_ne!(
            hash,
            PasswordHash::new(&PlainSecret::new("change-me"), &random),
            "a fresh salt each time"
        );
        assert!(!PasswordHash("plain".to_owned()).matches(&PlainSecret::new("plain")));
    }
}
