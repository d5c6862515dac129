//! Do-not-call lists and account limits.

pub(crate) mod do_not_call;
pub(crate) mod policy;
