//! The SIP user agent.
//!
//! Everything except [`stack`] is pure: it takes parsed messages and the time, and returns the
//! messages to send. [`stack`] owns the sockets and is the only module that uses `rsipstack`.

pub(crate) mod authorizer;
pub(crate) mod call;
pub(crate) mod compose;
pub(crate) mod dialog;
pub(crate) mod digest;
pub(crate) mod fields;
pub(crate) mod ids;
pub(crate) mod invite;
mod limits;
pub(crate) mod orphans;
pub(crate) mod stack;
pub(crate) mod timers;
pub(crate) mod transaction;
