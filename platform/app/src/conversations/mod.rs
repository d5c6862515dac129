//! Use cases shared by all conversations: ending, status callbacks, timelines and SIP traces.

pub(crate) mod event_streams;
pub(crate) mod find;
pub mod finish;
pub mod follow;
pub mod get_sip;
mod hang_up;
pub mod live;
pub(crate) mod ownership;
pub mod sip_trace;
pub mod status_callbacks;
pub mod streams;
pub mod timeline;

pub use finish::finish;
pub use follow::follow;
pub use get_sip::get_sip;
pub use hang_up::hang_up;
pub use status_callbacks::queue_status;
