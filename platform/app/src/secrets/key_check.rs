//! Checks that `secret.key` holds the keys that hashed the database's tokens and sealed its
//! secrets. With the wrong keys, a node would start and reject every tenant, so the database stores
//! a check value for every key ever used with it.

use std::collections::BTreeMap;

use yunling_store::db::key_checks;
use yunling_store::{Store, StoreError, WritePriority};

use crate::secrets::Keyring;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum KeyCheck {
    /// The keys belong to this database. Any new ones have been recorded.
    Match,
    Mismatch {
        /// The name of a key that the database knows.
        expected: String,
    },
}

/// Compares the keys with the stored check values, and records new ones.
///
/// # Errors
/// The database cannot be read or written.
pub(crate) async fn check_key(store: &Store, keyring: &Keyring) -> Result<KeyCheck, StoreError> {
    let (stored_checks, keyring_checks) =
        (key_checks::load(store.reader()).await?, keyring.check_values());
    let result = compare_keys(&stored_checks, &keyring_checks);
    let new_keys: Vec<_> =
        keyring_checks.into_iter().filter(|(id, _)| !stored_checks.contains_key(id)).collect();
    if result == KeyCheck::Match && !new_keys.is_empty() {
        store
            .writer()
            .write(WritePriority::Live, move |tx| {
                let new_keys = new_keys.clone();
                Box::pin(async move {
                    for (id, check) in &new_keys {
                        key_checks::insert(tx, id, *check).await?;
                    }
                    Ok(())
                })
            })
            .await?;
    }
    Ok(result)
}

/// A new database accepts any keys. Otherwise the keyring must hold one known key, and no different
/// key under a known name. A rotation passes because it adds the new key before removing the old.
fn compare_keys(
    stored_checks: &BTreeMap<String, i64>,
    keyring_checks: &[(String, i64)],
) -> KeyCheck {
    let stored_check = |id: &String| stored_checks.get(id).copied();
    let conflicting = keyring_checks
        .iter()
        .find(|(id, check)| stored_check(id).is_some_and(|stored| stored != *check));
    let has_common_key = keyring_checks.iter().any(|(id, check)| stored_check(id) == Some(*check));
    match (conflicting, stored_checks.keys().next()) {
        (Some((id, _)), _) => KeyCheck::Mismatch { expected: id.clone() },
        (None, Some(id)) if !has_common_key => KeyCheck::Mismatch { expected: id.clone() },
        (None, _) => KeyCheck::Match,
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use crate::testing::fakes::World;

    #[tokio::test]
    async fn database_accepts_only_its_own_keys_and_follows_rotation() {
        let world = World::open().await;
        let line = |name: &str, digits: &str| format!("{name} {}\n", digits.repeat(32));
        let own = line("test", "2a");
        // The order matters, because accepted keys are recorded.
        let cases = [
            ("the original key", own.clone(), None),
            ("a different key", line("k2", "01"), Some("test")),
            ("a different key with the original name", line("test", "01"), Some("test")),
            ("a new key before the original", line("k2", "02") + &own, None),
            ("only the new key", line("k2", "02"), None),
            ("a different key with the new name", line("k2", "03") + &own, Some("k2")),
        ];
        for (case, text, expected) in cases {
            let keyring = Keyring::parse("secret.key", &text).unwrap();
            let result = check_key(world.app.store(), &keyring).await.unwrap();
            let expected = expected
                .map_or(KeyCheck::Match, |id| KeyCheck::Mismatch { expected: id.to_owned() });
            assert_eq!(result, expected, "{case}");
        }
    }

    #[tokio::test]
    async fn app_does_not_open_with_the_wrong_key() {
        let world = World::open().await;
        let keyring = Keyring::parse("secret.key", &format!("other {}\n", "01".repeat(32)));
        let error = world.reopen_with_keyring(keyring.unwrap()).await.unwrap_err().to_string();
        assert!(error.contains("data/secret.key does not match this database"), "{error}");
        assert!(error.contains("use the key test"), "{error}");
        assert!(world.reopen_with_keyring(crate::testing::fakes::keyring()).await.is_ok());
    }
}
