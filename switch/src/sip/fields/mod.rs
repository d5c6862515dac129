//! Parsers of header values. They borrow from the message and tolerate what carriers really send.

pub(crate) mod dtmf;
pub(crate) mod multipart;
pub(crate) mod name_addr;
pub(crate) mod options;
pub(crate) mod params;
pub(crate) mod reason;
mod refer_to;
pub(crate) mod session_expires;
pub(crate) mod uri;
pub(crate) mod via;

pub(crate) use name_addr::NameAddr;
pub(crate) use params::{list, param};
pub(crate) use reason::Reason;
pub(crate) use refer_to::ReferTo;
pub(crate) use session_expires::{RefresherRole, SessionExpires};
pub(crate) use uri::UriParts;
pub(crate) use via::Via;
