//! Clients of external services.

pub(crate) mod object_store;
pub(crate) mod oidc_client;
pub(crate) mod smtp;
pub(crate) mod speech_provider;
pub(crate) mod systemd;
