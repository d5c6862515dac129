//! Do-not-call lists, per-callee caps and number masking.

pub mod callee_caps;
pub mod caller_id_pools;
pub mod do_not_call;
pub(crate) mod number_privacy;
pub mod policy;

pub use policy::get_policy;
