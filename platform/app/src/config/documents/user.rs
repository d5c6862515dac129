use std::path::PathBuf;

use serde::Deserialize;

use super::Email;
use super::schema::document;
use super::secret_source::{SecretField, SecretSource};
use crate::config::yaml::{Parsed, Text};
use crate::secrets::PlainSecret;

document! {
    /// A console user.
    pub struct UserDoc {
        /// The email address used to sign in.
        pub email: Parsed<Email>,
        /// The initial password, stored hashed. Later changes to this field are ignored.
        #[serde(skip_serializing)]
        pub password: Option<SecretField>,
        /// A file that holds the password.
        #[serde(skip_serializing)]
        pub password_file: Option<PathBuf>,
        /// The environment variable that holds the password.
        #[serde(skip_serializing)]
        pub password_env: Option<String>,
        /// A display name.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub name: Option<Parsed<Text<128>>>,
        /// The user's role.
        pub role: Role,
        /// Whether sign-in is disabled. Default: false.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub disabled: Option<bool>,
    }
}

impl UserDoc {
    pub(super) fn password(&self) -> SecretSource<'_> {
        SecretSource {
            field: "password",
            inline: self.password.as_ref(),
            in_file: self.password_file.as_ref(),
            in_env: self.password_env.as_ref(),
        }
    }
}

/// An entry of `operators:`. Operators run the platform; they belong to no account and always have
/// the operator role.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct OperatorDoc {
    email: Parsed<Email>,
    password: Option<SecretField>,
    password_file: Option<PathBuf>,
    password_env: Option<String>,
    name: Option<Parsed<Text<128>>>,
    disabled: Option<bool>,
}

impl OperatorDoc {
    pub(super) fn to_user(&self) -> UserDoc {
        let Self { email, password, password_file, password_env, name, disabled } = self.clone();
        let role = Role::Operator;
        UserDoc { email, password, password_file, password_env, name, role, disabled }
    }
}

document! {
    /// A user's `role:`. See [`Role::scopes`] for the permissions of each.
    pub enum Role {
        /// Runs the platform: belongs to no account and may act in every one.
        Operator,
        /// Has full access to the account and its sub-accounts.
        Owner,
        /// Has full access to the account, but not to its sub-accounts.
        Admin,
        /// Reads calls, recordings, callbacks and settings.
        Analyst,
        /// An analyst who also makes calls and sees unmasked numbers.
        Supervisor,
        /// Makes calls.
        Agent,
    }
}

/// Returns the reason why a password is invalid, if it is.
pub(crate) fn password_problem(password: &PlainSecret) -> Option<String> {
    let is_valid = (8..=256).contains(&password.expose().chars().count());
    (!is_valid).then(|| "expected 8 to 256 characters".to_owned())
}
