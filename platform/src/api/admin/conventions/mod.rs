//! Authentication, request bodies, queries and errors that the admin operations share.

pub(crate) mod announcement;
pub(crate) mod audio_body;
pub(crate) mod bilingual;
pub(crate) mod body;
pub(crate) mod csv_body;
pub(crate) mod csv_file;
pub(crate) mod idempotent;
pub(crate) mod list_preview;
pub(crate) mod precondition;
pub(crate) mod principal;
pub(crate) mod problem;
pub(crate) mod query;
pub(crate) mod schema_mismatch;
pub(crate) mod spelling;
pub(crate) mod url_warnings;
pub(crate) mod xlsx_file;
