//! Do-not-call lists, caller lists, per-callee caps, the operator's safeguards and number masking.

pub mod callee_caps;
pub mod caller_id_pools;
pub mod caller_lists;
pub mod do_not_call;
pub mod list_upload;
pub(crate) mod number_privacy;
pub mod policy;
pub mod request_gate;
pub mod safeguards;

pub use policy::get_policy;
