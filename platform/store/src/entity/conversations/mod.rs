//! The tables of conversations.

/// The start of every multi-leg conversation.
pub(crate) mod click;
pub(crate) mod conversation;
pub(crate) mod recording;
pub(crate) mod sip_trace;
/// The end of every multi-leg conversation.
pub(crate) mod talk;
