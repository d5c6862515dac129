//! Voicemail: the inbox and the `voicemail.received` callback.

mod callback;
mod inbox;

pub(crate) use callback::{callback_id, received};
pub use inbox::{Message, delete, list, set_heard};
