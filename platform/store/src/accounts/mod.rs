//! Users, credentials, sessions and the audit log.

pub mod audit;
pub mod credentials;
pub mod deleted_accounts;
pub mod display_names;
pub mod emails;
pub mod invitations;
pub mod sessions;
pub mod signing_keys;
pub mod user_auth;
pub mod user_identities;
