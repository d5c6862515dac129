//! The established dialog, shared by inbound and outbound calls.

pub(super) mod identity;
pub(super) mod probe;
pub(super) mod refreshing;
pub(super) mod requests;
pub(super) mod session_timer;
pub(super) mod terminating;
pub(super) mod transfer;
