//! User sign-in and sessions. A session starts with a password and has two tokens: a ten-minute
//! *access token*, sent with every request, and a single-use *refresh token*, which is exchanged
//! for the next pair. Neither holds permissions. These are looked up on every request, so a changed
//! role, a disabled user or an ended session takes effect at once.

mod access_token;
mod authenticate;
mod context;
mod identity;
pub mod oidc;
mod open;
mod password;
mod profile;
mod refresh;
mod refresh_token;
mod second_factor;
mod session;
mod signing_keys;
#[cfg(test)]
mod tests;
mod throttle;
mod totp;

pub use authenticate::authenticate;
pub(crate) use authenticate::{active_user, is_session_live, revalidate};
pub(crate) use context::SignInContext;
pub use identity::{Identity, UserClaims};
pub(crate) use open::open_session;
pub use open::{ClientInfo, SessionTokens};
pub use password::{AccountChoice, SignInOutcome, SignInRequest, with_password};
pub(crate) use password::{check_agent_password, confirm_password, hash, throttle_link_request};
pub use profile::{Me, get_profile};
pub use refresh::refresh;
pub use second_factor::{
    SecondFactorSetup, begin_second_factor, confirm_second_factor, remove_second_factor,
};
pub(crate) use second_factor::{clear_second_factor, verify_second_factor};
pub use session::{end_session, list_sessions};
