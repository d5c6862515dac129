//! Callback URLs and deliveries.

mod disabled;
mod handoff;
mod query;
pub mod resend;
pub mod test_event;
pub mod urls;

pub use disabled::{DisableCause, mail_disabled};
pub use handoff::{ClaimedCallbacks, Handoff};
pub use query::{get, list};
pub use resend::resend;
