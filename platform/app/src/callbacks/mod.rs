//! Callback URLs and deliveries.

mod disabled;
pub mod get;
pub mod list;
pub mod resend;
pub mod test_event;
pub mod urls;

pub use disabled::{DisableCause, mail_disabled};
pub use get::get;
pub use list::list;
pub use resend::resend;
