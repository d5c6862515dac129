//! Voice notices and verification codes.

pub mod captcha;
mod query;
pub mod submit;

pub use captcha::submit_captcha;
pub use query::{get, list_calls};
pub use submit::submit;
