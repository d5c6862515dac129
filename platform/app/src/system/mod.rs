//! Backups, the audit log, dead letters and status pages.

pub mod audit;
pub mod backup;
pub mod dead_letters;
pub mod leftovers;
pub mod overview;
pub mod status;

pub use audit::list_audit;
pub use leftovers::cancel_leftovers;
pub use overview::overview;
pub use status::status;
