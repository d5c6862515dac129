//! Click-to-call: starting, reading, extending and cancelling conversations.

pub mod add_party;
pub mod cancel;
pub mod get;
pub mod link;
pub mod list;
pub mod submit;

pub use add_party::add_party;
pub use cancel::cancel;
pub use get::get;
pub use list::list;
pub use submit::submit;
