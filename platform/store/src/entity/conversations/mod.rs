//! The tables of conversations.

pub(crate) mod click;
pub(crate) mod conversation;
pub(crate) mod recording;
pub(crate) mod sip_trace;
pub(crate) mod talk;
