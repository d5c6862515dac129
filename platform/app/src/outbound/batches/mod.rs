//! Batches of voice notices.

mod caller_ids;
pub mod change;
pub mod feed;
pub mod get;
pub mod hours;
pub mod list;
mod preview_list;
pub mod submit;

pub use change::change;
pub use feed::feed;
pub use get::get;
pub use list::list;
pub use preview_list::preview_list;
pub use submit::submit;
