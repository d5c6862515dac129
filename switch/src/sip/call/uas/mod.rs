//! Set-up of an inbound call.

pub(super) mod confirming;
pub(super) mod ringing;
pub(super) mod transaction;
pub(super) mod validation;
