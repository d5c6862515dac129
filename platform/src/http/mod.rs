//! Request helpers that every HTTP endpoint shares. This module imports no other part of the crate.

mod address_limit;
mod client_address;
mod content_encoding;
mod disconnect;
mod forwarded;
mod request_body;
mod request_id;

pub(crate) use self::address_limit::{AddressLimit, Slot};
pub(crate) use self::client_address::client_address;
pub(crate) use self::content_encoding::accepts_encoding;
pub(crate) use self::disconnect::{Client, ClientDisconnect, Clients};
pub(crate) use self::forwarded::Forwarded;
pub(crate) use self::request_body::SharedBody;
pub(crate) use self::request_id::RequestId;
