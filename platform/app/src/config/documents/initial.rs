//! A secret as a document gives it: in place, in a file, or in the environment; or as it is shown.

use crate::secrets::Plain;
use serde::de::{self, Deserialize, Deserializer, MapAccess, Visitor};
use std::fmt;
use std::path::{Path, PathBuf};

/// What stands in a secret's own field.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SecretField {
    /// The secret.
    Given(Plain),
    /// `{set: true, fingerprint: …}`, as resources show it: the stored one stays.
    Kept,
    /// `{set: false}`: as if the field were absent.
    Absent,
}

// By hand: an untagged enum would not say where it is wrong.
impl<'de> Deserialize<'de> for SecretField {
    fn deserialize<D: Deserializer<'de>>(reader: D) -> Result<Self, D::Error> {
        reader.deserialize_any(SecretVisitor)
    }
}

struct SecretVisitor;

impl<'de> Visitor<'de> for SecretVisitor {
    type Value = SecretField;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the secret in quotes, or {set: true} for the stored one")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<SecretField, E> {
        Ok(SecretField::Given(Plain::new(text)))
    }

    fn visit_u64<E: de::Error>(self, number: u64) -> Result<SecretField, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_u128<E: de::Error>(self, number: u128) -> Result<SecretField, E> {
        self.visit_str(&number.to_string())
    }

    // A number's other spellings are lost here, so a secret that looks like one must stand in quotes.
    // The default would say what it found: a secret.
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
            Some(true) => Ok(SecretField::Kept),
            Some(false) => Ok(SecretField::Absent),
            None => Err(de::Error::missing_field("set")),
        }
    }
}

/// The three ways, of which at most one may be used: `token`, `token_file`, `token_env`.
#[derive(Debug, Clone, Copy)]
pub(super) struct Initial<'a> {
    /// The field's name without `_file` and `_env`.
    pub(super) field: &'static str,
    pub(super) in_place: Option<&'a SecretField>,
    pub(super) in_file: Option<&'a PathBuf>,
    pub(super) in_env: Option<&'a String>,
}

/// What a document says of a secret.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Said {
    /// Nothing.
    Nothing,
    /// The stored one stays.
    Kept,
    /// This is it.
    Given(Plain),
}

impl Said {
    /// The secret, where it was given.
    pub(super) fn given(self) -> Option<Plain> {
        match self {
            Self::Given(secret) => Some(secret),
            Self::Kept | Self::Nothing => None,
        }
    }
}

/// Where secrets and media are found: the document's folder and the environment.
pub(super) struct Surroundings<'a> {
    /// Whether secrets are left unread, as if they were stored already.
    pub(super) skips_secrets: bool,
    /// Absent for a document that was sent: it names no file of this machine.
    pub(super) folder: Option<&'a Path>,
    pub(super) env: &'a dyn Fn(&str) -> Option<String>,
}

impl Surroundings<'_> {
    /// A file beside the document.
    ///
    /// # Errors
    /// What is wrong: there is nothing beside a document that was sent.
    pub(super) fn beside(&self, file: &Path) -> Result<PathBuf, String> {
        let folder = self.folder.ok_or(
            "a document sent to the API cannot refer to local files or variables: use `yunling apply`",
        )?;
        Ok(folder.join(file))
    }
}

impl Initial<'_> {
    /// What the document says.
    ///
    /// # Errors
    /// The field that is wrong and what was expected; never the secret.
    pub(super) fn resolve(&self, around: &Surroundings<'_>) -> Result<Said, (String, String)> {
        let field = self.field;
        let (file_field, env_field) = (format!("{field}_file"), format!("{field}_env"));
        match (self.in_place, self.in_file, self.in_env) {
            (None | Some(SecretField::Absent), None, None) => Ok(Said::Nothing),
            _ if around.skips_secrets => Ok(Said::Kept),
            (Some(SecretField::Kept), None, None) => Ok(Said::Kept),
            (Some(SecretField::Given(secret)), None, None) => {
                given(field.to_owned(), secret.clone())
            }
            (None, Some(file), None) => {
                let path = around.beside(file).map_err(|problem| (file_field.clone(), problem))?;
                let text = std::fs::read_to_string(&path).map_err(|error| {
                    (file_field.clone(), format!("{} cannot be read: {error}", path.display()))
                })?;
                given(file_field, Plain::new(text.trim_end_matches(['\r', '\n'])))
            }
            (None, None, Some(name)) => match (around.env)(name) {
                Some(text) => given(env_field, Plain::new(text)),
                None => Err((env_field, format!("the environment variable {name:?} is not set"))),
            },
            _ => Err((
                field.to_owned(),
                format!("expected only one of {field}, {file_field} and {env_field}"),
            )),
        }
    }
}

fn given(field: String, secret: Plain) -> Result<Said, (String, String)> {
    if secret.expose().trim().is_empty() {
        return Err((field, "the secret is empty".to_owned()));
    }
    Ok(Said::Given(secret))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn a_secret_is_given_or_shown() {
        let given = |text: &str| Some(SecretField::Given(Plain::new(text)));
        for (written, expected) in [
            ("\"0123\"", given("0123")),
            ("0123abc", given("0123abc")),
            ("12345678", given("12345678")),
            ("{ set: true, fingerprint: 0011aabb }", Some(SecretField::Kept)),
            ("{ set: true }", Some(SecretField::Kept)),
            ("{ set: false }", Some(SecretField::Absent)),
            ("1234e5", None),
            ("-12345678", None),
            ("{ fingerprint: 0011aabb }", None),
            ("{ set: true, value: x }", None),
            ("[x]", None),
        ] {
            let read = serde_yaml::from_str::<SecretField>(written);
            if let Err(error) = &read {
                assert!(!error.to_string().contains("1234"), "{written}: {error} tells it");
            }
            assert_eq!(read.ok(), expected, "{written}");
        }
        let json = serde_json::from_str::<SecretField>("\"x\"").unwrap();
        assert_eq!(Some(json), given("x"));
    }
}
