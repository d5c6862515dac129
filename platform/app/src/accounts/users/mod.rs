//! User management. A client cannot grant permissions that it lacks or change a user who has more,
//! and an account always keeps a user who can manage users.

mod accept;
mod agent_login;
mod change;
mod document;
mod edit;
mod forgotten_password;
mod invite;
mod link;
mod list;
mod mail_link;
mod operators;
mod permissions;
mod recipients;
mod remove;
mod revocation;
#[cfg(test)]
mod tests;
mod weak_passwords;

pub(crate) use accept::join_invited;
pub use accept::{AcceptRequest, LinkInfo, accept, inspect_link};
pub(crate) use agent_login::{ensure_can_create_logins, login_address, login_number};
pub use change::{UserUpdate, change, change_password};
pub(crate) use document::{authorise_put, ensure_can_change_stored};
pub use forgotten_password::send_reset_links;
pub(crate) use invite::invited_addresses;
pub use invite::{IssuedLink, invite, list_invitations, reset_password, withdraw};
pub use list::{UserState, UserView, list};
pub use mail_link::mail_link;
pub use operators::{an_operator_can_sign_in, create_operator, set_operator_password};
pub(crate) use permissions::is_creator_authorised;
pub(crate) use recipients::alert_recipients;
pub use remove::{remove, remove_operators_second_factor, remove_second_factor};
pub(crate) use revocation::revoke_before_write;
