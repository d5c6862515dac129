//! The established dialog, shared by inbound and outbound calls.

pub(super) mod identity;
pub(super) mod probe;
pub(super) mod refreshing;
pub(super) mod requests;
pub(super) mod resuming;
pub(super) mod session_timer;
mod stored_dialog;
pub(super) mod terminating;
pub(super) mod transfer;
