//! Set-up of an outbound call.

mod early;
pub(super) mod inviting;
mod redirect;
