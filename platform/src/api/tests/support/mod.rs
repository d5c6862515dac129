//! Fixtures of the API tests.

pub(crate) mod fake_conversations;
pub(crate) mod mail_sink;
pub(crate) mod operations;
pub(crate) mod users;
pub(crate) mod world;
