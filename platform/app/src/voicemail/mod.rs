//! The voicemail inbox.

mod inbox;

pub use inbox::{Message, delete, list, set_heard};
