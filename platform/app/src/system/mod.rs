//! Backups, the audit log, dead letters and status pages.

pub mod audit;
pub mod backup;
pub mod dead_letters;
pub mod orphans;
pub mod overview;
pub mod reference_tables;
pub mod request_log;
pub mod status;

pub use audit::list_audit;
pub use orphans::cancel_orphans;
pub use overview::get_overview;
pub use status::get_status;
