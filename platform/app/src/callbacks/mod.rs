//! Callback URLs and deliveries.

pub mod get;
pub mod list;
pub mod resend;
pub mod urls;

pub use get::get;
pub use list::list;
pub use resend::resend;
