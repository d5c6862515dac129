//! Everything of one conversation in one story: the request that caused it, the gate's decision, what
//! happened to each leg and what its media were like, and every try to tell it to the customer.
//! [`get`] reads it, [`follow`] goes on with it live.

mod aftermath;
mod entry;
mod find;
mod follow;
mod get;
mod leg;
mod live;
mod story;

pub use entry::Entry;
pub use follow::{Following, follow};
pub use get::{Timeline, get};
pub use leg::{Leg, Quality};
pub use live::{LiveConversation, live};
pub(crate) use story::read as read_story;
