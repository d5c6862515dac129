//! Connections, errors, SQL helpers and backups.

pub(crate) mod backend;
pub mod backup;
pub(crate) mod compare;
pub(crate) mod cursor;
pub(crate) mod deflated;
pub(crate) mod error;
pub mod ids;
pub mod key_checks;
pub(crate) mod open;
pub(crate) mod postgres_url;
pub mod prerequisites;
pub(crate) mod primary;
pub mod restore_target;
pub(crate) mod sqlite;
pub(crate) mod statistics;
pub(crate) mod store;
pub mod test_database;
