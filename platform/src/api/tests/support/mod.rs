//! Fixtures of the API tests.

pub(crate) mod fake_conversations;
pub(crate) mod mail_sink;
pub(crate) mod operations;
pub(crate) mod people;
pub(crate) mod world;
