//! People who sign in. A session begins with a password and is two tokens: an *access token* of ten
//! minutes, which every request shows, and a *refresh token*, of which each buys the next pair once.
//! What the user may do stands in neither: it is looked up at every request, so that a changed role,
//! a disabled user and an ended session are felt at once.

mod access_token;
mod check;
mod context;
mod end;
mod identity;
mod list;
mod me;
pub mod oidc;
mod open;
mod password;
mod refresh;
mod refresh_token;
mod second_factor;
mod signing_keys;
#[cfg(test)]
mod tests;
mod throttle;
mod totp;

pub use check::check;
pub(crate) use check::{entitled, is_live, look_again};
pub(crate) use context::SignInContext;
pub use end::end;
pub use identity::{Identity, UserClaims};
pub use list::list;
pub use me::{Me, me};
pub(crate) use open::open;
pub use open::{Client, Opened};
pub use password::{AccountChoice, Answer, Wish, with_password};
pub(crate) use password::{check_agent_password, confirm as confirm_password, hash, take_link};
pub use refresh::refresh;
pub use second_factor::{
    Begun, begin as begin_second_factor, confirm as confirm_second_factor,
    remove as remove_second_factor,
};
pub(crate) use second_factor::{drop_for as drop_second_factor, pass as pass_second_factor};
