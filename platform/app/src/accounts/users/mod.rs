//! The users of an account, as those who manage them see and change them. Nobody gives more than they
//! have, nobody changes who has more, and an account keeps somebody who manages its users.

mod accept;
mod change;
mod change_password;
mod document;
mod edit;
mod forgotten;
mod guessable;
mod invite;
mod link;
mod list;
mod mail_link;
mod operators;
mod overtaken;
mod remove;
mod remove_second_factor;
mod rights;
mod room;
#[cfg(test)]
mod tests;

pub(crate) use accept::join_invited;
pub use accept::{Acceptance, Looked, accept, look};
pub use change::{Change, change};
pub use change_password::change_password;
pub(crate) use document::{may_detach, may_put};
pub use forgotten::send_forgotten;
pub use invite::{Invited, invitations, invite, reset_password, withdraw};
pub use list::{State, UserView, list};
pub use mail_link::mail_link;
pub use operators::{an_operator_can_sign_in, create_operator, set_operator_password};
pub(crate) use overtaken::clear_for_row;
pub use remove::remove;
pub use remove_second_factor::{remove_operators_second_factor, remove_second_factor};
pub(crate) use rights::is_backed;
