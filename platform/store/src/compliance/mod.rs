//! Do-not-call lists and caller-ID history.

pub mod caller_ids;
pub mod caller_lists;
pub mod do_not_call;
pub mod number_dials;
