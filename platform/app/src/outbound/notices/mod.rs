//! Voice notifications (*notices*), which call a number and play a message, and verification-code
//! calls (*captchas*), which read out a code.

pub mod captcha;
mod query;
pub mod submit;

pub use captcha::submit_captcha;
pub use query::{get, list_calls};
pub use submit::submit;
