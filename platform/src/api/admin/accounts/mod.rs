//! Users, sign-in, API keys and secrets.

pub(crate) mod api_keys;
pub(crate) mod browser_tokens;
pub(crate) mod dial_links;
pub(crate) mod invitations;
pub(crate) mod me;
pub(crate) mod my_secrets;
pub(crate) mod oidc;
pub(crate) mod password_resets;
pub(crate) mod refresh_cookie;
pub(crate) mod same_origin;
pub(crate) mod secrets;
pub(crate) mod sessions;
pub(crate) mod user_email;
pub(crate) mod users;
