//! Call detail records: search, push, retention and exports.

pub(crate) mod compose;
pub mod count;
pub mod exports;
pub mod get;
pub mod get_call;
pub mod list_calls;
pub mod push;
pub mod retention;
pub mod search;

pub(crate) use compose::compose;
pub use count::count;
pub use get::get;
pub use get_call::get_call;
pub use list_calls::list_calls;
pub use retention::expire;
pub use search::search;
