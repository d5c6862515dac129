//! Tests of users, sign-in and credentials.

pub(crate) mod credentials;
pub(crate) mod mail;
pub(crate) mod oidc;
pub(crate) mod sign_in;
pub(crate) mod sub_accounts;
pub(crate) mod users;
