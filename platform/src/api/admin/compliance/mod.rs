//! Do-not-call lists, caller lists and account limits.

pub(crate) mod caller_lists;
pub(crate) mod do_not_call;
pub(crate) mod platform_do_not_call;
pub(crate) mod policy;
