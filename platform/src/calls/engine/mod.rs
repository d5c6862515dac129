//! Commands to the call engine and events from it.

pub(super) mod client;
pub(super) mod event_router;
pub(super) mod map;
