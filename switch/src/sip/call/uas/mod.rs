//! Set-up of an inbound call.

pub(super) mod confirming;
pub(super) mod ringing;
pub(super) mod screening;
pub(super) mod transaction;
