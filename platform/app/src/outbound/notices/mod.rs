//! Voice notices and verification codes.

pub mod captcha;
pub mod get;
pub mod list_calls;
pub mod submit;

pub use captcha::submit_captcha;
pub use get::get;
pub use list_calls::list_calls;
pub use submit::submit;
