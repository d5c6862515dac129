use super::Email;
use super::described::document;
use super::initial::{Initial, SecretField};
use crate::config::yaml::{Parsed, Text};
use crate::secrets::Plain;
use serde::Deserialize;
use std::path::PathBuf;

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
    pub(super) fn password(&self) -> Initial<'_> {
        Initial {
            field: "password",
            in_place: self.password.as_ref(),
            in_file: self.password_file.as_ref(),
            in_env: self.password_env.as_ref(),
        }
    }
}

/// An entry of `operators:`: a person who runs the platform. They are users of no account, and every
/// one of them has the role of that name.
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
    pub(super) fn user(&self) -> UserDoc {
        let Self { email, password, password_file, password_env, name, disabled } = self.clone();
        let role = Role::Operator;
        UserDoc { email, password, password_file, password_env, name, role, disabled }
    }
}

document! {
    /// `role:` of a user. What each may do: [`Role::scopes`].
    pub enum Role {
        /// Runs the platform: belongs to no account and may act in every one.
        Operator,
        /// Everything in the account, and its sub-accounts.
        Owner,
        /// Everything in the account but sub-accounts.
        Admin,
        /// Looks at calls, recordings, callbacks and settings.
        Analyst,
        /// An analyst who makes calls too, and sees every number.
        Supervisor,
        /// Makes calls.
        Agent,
    }
}

/// Passwords between 8 characters and what no person types.
pub(crate) fn unfit_password(password: &Plain) -> Option<String> {
    let fits = (8..=256).contains(&password.expose().chars().count());
    (!fits).then(|| "expected 8 to 256 characters".to_owned())
}
