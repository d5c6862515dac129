//! Call detail records: search, push, retention and exports.

pub(crate) mod compose;
pub mod count;
pub mod exports;
pub mod live_batches;
pub mod push;
mod query;
pub mod retention;
pub mod search;
pub mod statement_workbook;
pub mod summary;

pub(crate) use compose::compose;
pub use count::roll_up_counts;
pub use query::{CallView, get, get_call, get_event_log, list_calls};
pub use retention::expire;
pub use search::search;
