//! `secret.key`: the node's keys, one per line as `id hex`, with the current key first. To rotate,
//! add a new first line; remove an old line once nothing is sealed or hashed under it.

use std::fmt;
use std::io::Write;
use std::path::Path;

use aws_lc_rs::hmac;

use super::{Fingerprint, PlainSecret, TokenHash};
use crate::ports::Random;

const KEY_BYTES: usize = 32;

/// The keys for hashing and sealing.
pub struct Keyring {
    /// Never empty; the first is the current key.
    keys: Vec<Key>,
}

pub(super) struct Key {
    pub(super) id: String,
    pub(super) sealing: [u8; KEY_BYTES],
    hashing: hmac::Key,
    fingerprinting: hmac::Key,
}

/// `secret.key` is unusable, and the operator must fix it.
#[derive(Debug, thiserror::Error)]
pub enum KeyFileError {
    #[error("secret key file {file}: {error}")]
    Io { file: String, error: std::io::Error },
    #[error(
        "secret key file {file}, line {line}: expected a key name (letters and digits), a space and 64 hex digits"
    )]
    Malformed {
        file: String,
        /// 1-based.
        line: usize,
    },
    #[error(
        "secret key file {file} is empty: restore it from a backup, or all stored secrets and tokens are lost"
    )]
    Empty { file: String },
    /// Other users can access the file.
    #[error(
        "secret key file {file} is readable by other users (mode {mode:o}): run chmod 600 on it"
    )]
    Exposed { file: String, mode: u32 },
}

impl Keyring {
    /// The file's name in the data directory.
    pub const FILE_NAME: &str = "secret.key";

    /// Reads `secret.key` from the data directory. If there is none, generates one that only its
    /// owner can read.
    ///
    /// # Errors
    /// [`KeyFileError`].
    pub fn open(data_dir: &Path, random: &dyn Random) -> Result<Self, KeyFileError> {
        let path = data_dir.join(Self::FILE_NAME);
        let file = path.display().to_string();
        let io = |error| KeyFileError::Io { file: file.clone(), error };
        match std::fs::read_to_string(&path) {
            Ok(text) => {
                refuse_exposed(&path, &file)?;
                Self::parse(&file, &text)
            }
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
                std::fs::create_dir_all(data_dir).map_err(io)?;
                let text = generate_key_line(random);
                write_private(&path, &text).map_err(io)?;
                Self::parse(&file, &text)
            }
            Err(error) => Err(io(error)),
        }
    }

    pub(crate) fn parse(file: &str, text: &str) -> Result<Self, KeyFileError> {
        let mut keys = Vec::new();
        for (index, line) in text.lines().enumerate() {
            let line = line.trim();
            if line.is_empty() || line.starts_with('#') {
                continue;
            }
            let malformed = || KeyFileError::Malformed { file: file.to_owned(), line: index + 1 };
            let (id, digits) = line.split_once(' ').ok_or_else(malformed)?;
            let mut master = [0; KEY_BYTES];
            hex::decode_to_slice(digits.trim(), &mut master).map_err(|_| malformed())?;
            if id.is_empty() || !id.bytes().all(|byte| byte.is_ascii_alphanumeric()) {
                return Err(malformed());
            }
            keys.push(Key::derive(id, &master));
        }
        if keys.is_empty() {
            return Err(KeyFileError::Empty { file: file.to_owned() });
        }
        Ok(Self { keys })
    }

    pub(super) fn current(&self) -> &Key {
        self.keys.first().expect("`parse` rejects an empty keyring")
    }

    pub(super) fn find_key(&self, id: &str) -> Option<&Key> {
        self.keys.iter().find(|key| key.id == id)
    }

    /// Hashes a token under the current key, for storage.
    pub fn hash_token(&self, token: &PlainSecret) -> TokenHash {
        self.current().hash(token)
    }

    /// Hashes a presented token under every key, for lookup.
    pub fn all_hashes(&self, token: &PlainSecret) -> impl Iterator<Item = TokenHash> {
        self.keys.iter().map(|key| key.hash(token))
    }

    /// Returns each key's name and check value, current key first. The value is a truncated keyed
    /// hash of a constant, so it reveals nothing about the key.
    pub(crate) fn check_values(&self) -> Vec<(String, i64)> {
        let check = |key: &Key| {
            let tag = hmac::sign(&key.fingerprinting, b"key check");
            let mut number = [0; 8];
            number.copy_from_slice(&tag.as_ref()[..8]);
            (key.id.clone(), i64::from_be_bytes(number))
        };
        self.keys.iter().map(check).collect()
    }

    /// Derives a key for another purpose. It uses the oldest key, so that it is stable across a
    /// rotation.
    pub fn derive(&self, purpose: &str) -> [u8; KEY_BYTES] {
        let oldest = self.keys.last().expect("`parse` rejects an empty keyring");
        let tag = hmac::sign(&oldest.fingerprinting, format!("derived key: {purpose}").as_bytes());
        let mut key = [0; KEY_BYTES];
        key.copy_from_slice(tag.as_ref());
        key
    }

    /// Returns a secret's fingerprint. It uses the oldest key, so that it is stable across a
    /// rotation.
    pub fn fingerprint(&self, secret: &PlainSecret) -> Fingerprint {
        let oldest = self.keys.last().expect("`parse` rejects an empty keyring");
        let tag = hmac::sign(&oldest.fingerprinting, secret.expose().as_bytes());
        Fingerprint(hex::encode(&tag.as_ref()[..4]))
    }
}

impl fmt::Debug for Keyring {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.keys.iter().map(|key| &key.id)).finish()
    }
}

impl Key {
    /// Derives a separate key for each use.
    fn derive(id: &str, master: &[u8; KEY_BYTES]) -> Self {
        let master = hmac::Key::new(hmac::HMAC_SHA256, master);
        let subkey = |purpose: &str| hmac::sign(&master, purpose.as_bytes());
        let mut sealing = [0; KEY_BYTES];
        sealing.copy_from_slice(subkey("yunling seal 1").as_ref());
        Self {
            id: id.to_owned(),
            sealing,
            hashing: hmac::Key::new(hmac::HMAC_SHA256, subkey("yunling hash 1").as_ref()),
            fingerprinting: hmac::Key::new(
                hmac::HMAC_SHA256,
                subkey("yunling fingerprint 1").as_ref(),
            ),
        }
    }

    fn hash(&self, token: &PlainSecret) -> TokenHash {
        let tag = hmac::sign(&self.hashing, token.expose().as_bytes());
        let mut hash = [0; KEY_BYTES];
        hash.copy_from_slice(tag.as_ref());
        TokenHash::new(hash)
    }
}

fn generate_key_line(random: &dyn Random) -> String {
    let (mut id, mut master) = ([0; 4], [0; KEY_BYTES]);
    random.fill(&mut id);
    random.fill(&mut master);
    format!("{} {}\n", hex::encode(id), hex::encode(master))
}

/// Writes to a temporary file and renames it, so that a crash leaves no partial key.
fn write_private(path: &Path, text: &str) -> std::io::Result<()> {
    let temp_path = path.with_extension("key.new");
    let mut options = std::fs::OpenOptions::new();
    options.write(true).create(true).truncate(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    let mut file = options.open(&temp_path)?;
    file.write_all(text.as_bytes())?;
    file.sync_all()?;
    std::fs::rename(&temp_path, path)
}

#[cfg(unix)]
fn refuse_exposed(path: &Path, file: &str) -> Result<(), KeyFileError> {
    use std::os::unix::fs::PermissionsExt;
    let metadata = std::fs::metadata(path)
        .map_err(|error| KeyFileError::Io { file: file.to_owned(), error })?;
    let mode = metadata.permissions().mode() & 0o777;
    if mode & 0o077 == 0 {
        Ok(())
    } else {
        Err(KeyFileError::Exposed { file: file.to_owned(), mode })
    }
}

#[cfg(not(unix))]
fn refuse_exposed(_: &Path, _: &str) -> Result<(), KeyFileError> {
    Ok(())
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use std::os::unix::fs::PermissionsExt;

    use super::*;
    use crate::testing::fakes::CountingRandom;

    #[test]
    fn a_key_is_generated_once_and_private() {
        let folder = tempfile::tempdir().unwrap();
        let data = folder.path().join("data");
        let random = CountingRandom::default();
        let first = Keyring::open(&data, &random).unwrap();
        let mode = std::fs::metadata(data.join(Keyring::FILE_NAME)).unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o600);
        let again = Keyring::open(&data, &random).unwrap();
        let token = PlainSecret::new("0123456789abcdef");
        assert_eq!(first.hash_token(&token), again.hash_token(&token));
        assert_eq!(first.fingerprint(&token), again.fingerprint(&token));
        std::fs::set_permissions(
            data.join(Keyring::FILE_NAME),
            std::fs::Permissions::from_mode(0o640),
        )
        .unwrap();
        assert!(matches!(
            Keyring::open(&data, &random),
            Err(KeyFileError::Exposed { mode: 0o640, .. })
        ));
    }

    #[test]
    fn a_damaged_file_is_refused_never_replaced() {
        let key = "00".repeat(32);
        let cases = [
            (String::new(), "is empty"),
            ("# nothing\n".to_owned(), "is empty"),
            (format!("k1 {key}\nk2 {}\n", &key[2..]), "line 2"),
            (format!("k-1 {key}\n"), "line 1"),
            (format!("{key}\n"), "line 1"),
        ];
        for (text, expected) in cases {
            let error = Keyring::parse("secret.key", &text).unwrap_err().to_string();
            assert!(error.contains(expected), "{text:?} gave {error}");
        }
    }

    #[test]
    fn rotation_preserves_old_hashes_and_fingerprints() {
        let (old, new) = ("01".repeat(32), "02".repeat(32));
        let before = Keyring::parse("f", &format!("k1 {old}\n")).unwrap();
        let after = Keyring::parse("f", &format!("k2 {new}\nk1 {old}\n")).unwrap();
        let token = PlainSecret::new("secret");
        let stored = before.hash_token(&token);
        assert_ne!(after.hash_token(&token), stored);
        assert!(after.all_hashes(&token).any(|hash| hash == stored));
        assert_eq!(after.fingerprint(&token), before.fingerprint(&token));
        assert!(!format!("{after:?} {token:?} {stored:?}").contains("secret"));
    }
}
