//! Users, sign-in, API keys and tokens.

mod api_keys;
pub mod browser_token;
pub mod rotate_token;
pub mod rotate_webhook_secret;
pub mod sign_in;
pub mod users;

pub use api_keys::{IssuedKey, issue_api_key, revoke_api_key};
pub use rotate_token::rotate_token;
pub use rotate_webhook_secret::rotate_webhook_secret;
