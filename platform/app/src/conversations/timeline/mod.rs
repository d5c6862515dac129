//! A conversation's timeline: its request, the outbound policy's decision, each leg's events and
//! media quality, and every callback attempt. [`get`] reads it and [`follow`] streams it live.

mod entry;
mod event_log;
mod find;
mod follow;
mod get;
mod leg;
mod live;
mod position;
mod post_call;

pub use entry::Entry;
pub(crate) use event_log::read_event_log;
pub use follow::{TimelineFollower, follow};
pub use get::{Timeline, get};
pub use leg::{Leg, Quality};
pub use live::{LiveConversation, list_live};
pub use position::CallPosition;
