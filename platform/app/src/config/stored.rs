//! The stored form of a resource: its document's fields, its hashed or sealed secrets under the
//! reserved key `secrets`, and the base for the next merge.

use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use yunling_domain::Micros;

use super::documents::{Fields, ResourceKind, SecretName};
use crate::secrets::{Fingerprint, PasswordHash, SealedValue};

/// The reserved key of a row's document.
const SECRETS: &str = "secrets";

/// A resource as it is stored.
#[derive(Debug, Clone)]
pub struct StoredDoc {
    pub kind: ResourceKind,
    /// The owning account; empty for platform resources.
    pub account: String,
    /// Unique among the account's resources of this kind.
    pub key: String,
    pub fields: Fields,
    pub secrets: BTreeMap<SecretName, StoredSecret>,
    /// The version last applied by a file set; `None` if no file has named the resource.
    pub applied: Option<Applied>,
    pub owner: Owner,
}

/// A secret as it is stored.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "form", rename_all = "snake_case")]
pub enum StoredSecret {
    /// A secret that the platform must read back, such as a trunk password or webhook secret.
    Sealed {
        /// Newest first; two during rotation.
        active: Vec<SealedSecret>,
    },
    /// A user's password.
    Password {
        /// An argon2id hash.
        hash: PasswordHash,
        fingerprint: Fingerprint,
    },
    /// An account's token. Its hash is stored in a credential row.
    Token { fingerprint: Fingerprint },
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SealedSecret {
    pub sealed: SealedValue,
    pub fingerprint: Fingerprint,
    /// The activation time.
    pub since: Micros,
}

impl StoredSecret {
    /// Returns the fingerprint of the current secret.
    pub fn fingerprint(&self) -> Option<&Fingerprint> {
        match self {
            Self::Sealed { active } => active.first().map(|secret| &secret.fingerprint),
            Self::Password { fingerprint, .. } | Self::Token { fingerprint } => Some(fingerprint),
        }
    }
}

/// The last applied version of a resource, used as the base for the next merge.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub struct Applied {
    /// The fields from the file.
    pub fields: Fields,
    /// The fingerprints of the file's secrets.
    #[serde(default)]
    pub secrets: BTreeMap<SecretName, Fingerprint>,
}

/// The owner name and set name for changes made through the console or the API.
pub(crate) const CONSOLE: &str = "console";

/// The source that manages a resource.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Owner {
    /// The console or the API.
    Console,
    /// A named file set.
    Set(String),
}

impl fmt::Display for Owner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Console => f.write_str(CONSOLE),
            Self::Set(name) => write!(f, "file:{name}"),
        }
    }
}

impl FromStr for Owner {
    type Err = std::convert::Infallible;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Ok(match text.strip_prefix("file:") {
            Some(name) => Self::Set(name.to_owned()),
            None => Self::Console,
        })
    }
}

/// A stored row cannot be parsed, because a newer release wrote it or it was edited by hand. This
/// is a platform error.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("stored {kind} {key}: {problem}")]
pub struct UnreadableRow {
    pub kind: String,
    pub key: String,
    pub problem: String,
}

impl StoredDoc {
    /// Reads a row's columns.
    ///
    /// # Errors
    /// [`UnreadableRow`].
    pub fn from_columns(
        (kind, account, key): (&str, String, String),
        doc: Value,
        applied: Option<Value>,
        owner: &str,
    ) -> Result<Self, UnreadableRow> {
        let unreadable =
            |problem: String| UnreadableRow { kind: kind.to_owned(), key: key.clone(), problem };
        let resource_kind =
            ResourceKind::from_stored(kind).ok_or_else(|| unreadable("unknown kind".to_owned()))?;
        let Value::Object(mut fields) = doc else {
            return Err(unreadable("the document is not an object".to_owned()));
        };
        let secrets = match fields.remove(SECRETS) {
            Some(secrets) => serde_json::from_value(secrets)
                .map_err(|error| unreadable(format!("secrets: {error}")))?,
            None => BTreeMap::new(),
        };
        let applied = match applied {
            Some(applied) => serde_json::from_value(applied)
                .map_err(|error| unreadable(format!("applied: {error}")))?,
            None => None,
        };
        let owner = owner.parse().unwrap_or(Owner::Console);
        Ok(Self { kind: resource_kind, account, key, fields, secrets, applied, owner })
    }

    pub(crate) fn fingerprints(&self) -> BTreeMap<SecretName, Fingerprint> {
        let with_fingerprint = |(name, secret): (&SecretName, &StoredSecret)| {
            Some((*name, secret.fingerprint()?.clone()))
        };
        self.secrets.iter().filter_map(with_fingerprint).collect()
    }

    /// Returns the value of the row's `doc` column.
    pub fn doc_column(&self) -> Value {
        let mut fields = self.fields.clone();
        if !self.secrets.is_empty() {
            let secrets =
                serde_json::to_value(&self.secrets).expect("string maps serialise to JSON");
            fields.insert(SECRETS.to_owned(), secrets);
        }
        Value::Object(fields)
    }

    /// Returns the value of the row's `applied` column.
    pub fn applied_column(&self) -> Option<Value> {
        self.applied
            .as_ref()
            .map(|applied| serde_json::to_value(applied).expect("string maps serialise to JSON"))
    }

    /// Returns the document for display, with each secret replaced by `{set: true, fingerprint}`.
    pub fn redacted(&self) -> Value {
        let mut fields = self.fields.clone();
        for (name, secret) in &self.secrets {
            let fingerprint = secret.fingerprint().map(Fingerprint::as_str);
            fields.insert(
                name.as_str().to_owned(),
                serde_json::json!({ "set": true, "fingerprint": fingerprint }),
            );
        }
        Value::Object(fields)
    }
}

/// Returns the context that a secret is sealed with. It cannot be unsealed with any other.
pub(crate) fn seal_context(
    kind: ResourceKind,
    account: &str,
    key: &str,
    name: SecretName,
) -> String {
    format!("{kind}/{account}/{key}/{}", name.as_str())
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use serde_json::json;
    use strum::VariantNames as _;

    use super::*;

    #[test]
    fn row_round_trips_and_redacts_secrets() {
        let doc = json!({
            "sid": "1",
            "name": "demo",
            "secrets": {"webhook_secret": {"form": "sealed", "active": [
                {"sealed": "k1:AAAA", "fingerprint": "0011aabb", "since": 5}
            ]}},
        });
        let applied = json!({"fields": {"sid": "1"}, "secrets": {"webhook_secret": "0011aabb"}});
        let row = StoredDoc::from_columns(
            ("application", "a".into(), "1".into()),
            doc.clone(),
            Some(applied.clone()),
            "file:tenant.yaml",
        )
        .unwrap();
        assert_eq!(row.owner, Owner::Set("tenant.yaml".into()));
        assert_eq!(row.doc_column(), doc);
        assert_eq!(row.applied_column(), Some(applied));
        assert_eq!(
            row.redacted(),
            json!({"sid": "1", "name": "demo", "webhook_secret": {"set": true, "fingerprint": "0011aabb"}})
        );
        insta::assert_snapshot!(ResourceKind::VARIANTS.join(" "), @"tariff trunk route account user application caller_id caller_id_pool pronunciation message_template schedule skill pause_reason queue agent flow inbound_number media");
    }

    #[test]
    fn malformed_row_is_an_error() {
        let cases = [
            ("robot", json!({}), None, "unknown kind"),
            ("trunk", json!([]), None, "not an object"),
            ("trunk", json!({"secrets": 1}), None, "secrets:"),
            ("trunk", json!({}), Some(json!(1)), "applied:"),
        ];
        for (kind, doc, applied, expected) in cases {
            let error =
                StoredDoc::from_columns((kind, String::new(), "k".into()), doc, applied, "console")
                    .unwrap_err();
            assert!(error.to_string().contains(expected), "{error}");
        }
    }
}
