//! The ways a document can supply a secret: inline, in a file, in the environment, or in redacted
//! form.

use std::fmt;
use std::path::{Path, PathBuf};

use serde::de::{self, Deserialize, Deserializer, MapAccess, Visitor};

use crate::secrets::PlainSecret;

/// The value of an inline secret field.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SecretField {
    Given(PlainSecret),
    /// The redacted form, `{set: true, fingerprint: …}`: keep the stored secret.
    Unchanged,
    /// `{set: false}`: the same as omitting the field.
    Absent,
}

// Implemented manually, because an untagged enum would not report the error's location.
impl<'de> Deserialize<'de> for SecretField {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(SecretVisitor)
    }
}

struct SecretVisitor;

impl<'de> Visitor<'de> for SecretVisitor {
    type Value = SecretField;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the secret in quotes, or {set: true} for the stored one")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<SecretField, E> {
        Ok(SecretField::Given(PlainSecret::new(text)))
    }

    fn visit_u64<E: de::Error>(self, number: u64) -> Result<SecretField, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_u128<E: de::Error>(self, number: u128) -> Result<SecretField, E> {
        self.visit_str(&number.to_string())
    }

    // A number's original spelling is lost here, so a secret that looks like one must be quoted.
    // The default error message would reveal the secret.
    fn visit_f64<E: de::Error>(self, _: f64) -> Result<SecretField, E> {
        Err(E::invalid_type(de::Unexpected::Other("a number"), &self))
    }

    fn visit_i64<E: de::Error>(self, _: i64) -> Result<SecretField, E> {
        Err(E::invalid_type(de::Unexpected::Other("a number"), &self))
    }

    fn visit_i128<E: de::Error>(self, _: i128) -> Result<SecretField, E> {
        Err(E::invalid_type(de::Unexpected::Other("a number"), &self))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<SecretField, A::Error> {
        let mut set = None;
        while let Some(key) = map.next_key::<String>()? {
            match key.as_str() {
                "set" => set = Some(map.next_value::<bool>()?),
                "fingerprint" => drop(map.next_value::<Option<String>>()?),
                other => return Err(de::Error::unknown_field(other, &["set", "fingerprint"])),
            }
        }
        match set {
            Some(true) => Ok(SecretField::Unchanged),
            Some(false) => Ok(SecretField::Absent),
            None => Err(de::Error::missing_field("set")),
        }
    }
}

/// A secret's three alternative fields, such as `token`, `token_file` and `token_env`. At most one
/// may be set.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SecretSource<'a> {
    /// The field name without `_file` or `_env`.
    pub(super) field: &'static str,
    pub(super) inline: Option<&'a SecretField>,
    pub(super) in_file: Option<&'a PathBuf>,
    pub(super) in_env: Option<&'a String>,
}

/// A secret after its source has been read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum ResolvedSecret {
    Absent,
    /// Keep the stored secret.
    Unchanged,
    Given(PlainSecret),
}

impl ResolvedSecret {
    pub(super) fn into_given(self) -> Option<PlainSecret> {
        match self {
            Self::Given(secret) => Some(secret),
            Self::Unchanged | Self::Absent => None,
        }
    }
}

/// The sources of secrets and media: the document's directory and the environment.
pub(super) struct LoadContext<'a> {
    /// Whether to skip reading secrets and treat them as already stored.
    pub(super) skips_secrets: bool,
    /// `None` for a document submitted to the API, which may not refer to local files.
    pub(super) dir: Option<&'a Path>,
    pub(super) env: &'a dyn Fn(&str) -> Option<String>,
}

impl LoadContext<'_> {
    /// Resolves a path against the document's directory.
    ///
    /// # Errors
    /// The document was submitted to the API and has no directory.
    pub(super) fn resolve_path(&self, file: &Path) -> Result<PathBuf, String> {
        let dir = self.dir.ok_or(
            "a document sent to the API cannot refer to local files or variables: use `yunling apply`",
        )?;
        Ok(dir.join(file))
    }
}

impl SecretSource<'_> {
    /// Reads the secret from whichever source is set.
    ///
    /// # Errors
    /// The invalid field and a message, which never contains the secret.
    pub(super) fn resolve(
        &self,
        context: &LoadContext<'_>,
    ) -> Result<ResolvedSecret, (String, String)> {
        let field = self.field;
        let (file_field, env_field) = (format!("{field}_file"), format!("{field}_env"));
        match (self.inline, self.in_file, self.in_env) {
            (None | Some(SecretField::Absent), None, None) => Ok(ResolvedSecret::Absent),
            _ if context.skips_secrets => Ok(ResolvedSecret::Unchanged),
            (Some(SecretField::Unchanged), None, None) => Ok(ResolvedSecret::Unchanged),
            (Some(SecretField::Given(secret)), None, None) => {
                non_empty(field.to_owned(), secret.clone())
            }
            (None, Some(file), None) => {
                let path =
                    context.resolve_path(file).map_err(|problem| (file_field.clone(), problem))?;
                let text = std::fs::read_to_string(&path).map_err(|error| {
                    (file_field.clone(), format!("{} cannot be read: {error}", path.display()))
                })?;
                non_empty(file_field, PlainSecret::new(text.trim_end_matches(['\r', '\n'])))
            }
            (None, None, Some(name)) => match (context.env)(name) {
                Some(text) => non_empty(env_field, PlainSecret::new(text)),
                None => Err((env_field, format!("the environment variable {name:?} is not set"))),
            },
            _ => Err((
                field.to_owned(),
                format!("expected only one of {field}, {file_field} and {env_field}"),
            )),
        }
    }
}

fn non_empty(field: String, secret: PlainSecret) -> Result<ResolvedSecret, (String, String)> {
    if secret.expose().trim().is_empty() {
        return Err((field, "the secret is empty".to_owned()));
    }
    Ok(ResolvedSecret::Given(secret))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn secret_field_accepts_a_value_or_the_redacted_form() {
        let given = |text: &str| Some(SecretField::Given(PlainSecret::new(text)));
        for (yaml, expected) in [
            ("\"0123\"", given("0123")),
            ("0123abc", given("0123abc")),
            ("12345678", given("12345678")),
            ("{ set: true, fingerprint: 0011aabb }", Some(SecretField::Unchanged)),
            ("{ set: true }", Some(SecretField::Unchanged)),
            ("{ set: false }", Some(SecretField::Absent)),
            ("1234e5", None),
            ("-12345678", None),
            ("{ fingerprint: 0011aabb }", None),
            ("{ set: true, value: x }", None),
            ("[x]", None),
        ] {
            let parsed = serde_yaml::from_str::<SecretField>(yaml);
            if let Err(error) = &parsed {
                assert!(!error.to_string().contains("1234"), "{yaml}: {error} leaks the secret");
            }
            assert_eq!(parsed.ok(), expected, "{yaml}");
        }
        let json = serde_json::from_str::<SecretField>("\"x\"").unwrap();
        assert_eq!(Some(json), given("x"));
    }
}
