//! Batches: one voice notification (notice) to many numbers.

pub mod change;
pub mod feed;
pub mod hours;
mod preview_list;
mod query;
pub mod submit;

pub use change::change;
pub use feed::feed;
pub use preview_list::preview_list;
pub use query::{BatchView, get, list};
pub use submit::submit;
