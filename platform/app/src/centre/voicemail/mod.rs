//! The voicemail inbox.

mod inbox;

pub use inbox::{InboxMessage, delete, list, set_heard};
