//! The tables of users, credentials and decisions on accounts.

pub(crate) mod audit;
pub(crate) mod content_decision;
pub(crate) mod credential;
pub(crate) mod invitation;
pub(crate) mod letter;
pub(crate) mod session;
pub(crate) mod signing_key;
pub(crate) mod user_fact;
pub(crate) mod user_identity;
