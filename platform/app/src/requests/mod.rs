//! Code shared by API requests: field parsing, idempotency, capacity and state changes.

pub mod cache;
pub(crate) mod capacity;
pub mod click_to_call_spec;
pub mod condition;
pub mod control;
pub mod direct_claims;
pub mod fields;
mod forwarding;
pub mod idempotency;
pub mod json_body;
pub mod list_text;
pub mod month;
pub mod multipart;
pub mod policy_check;
pub(crate) mod store_call;
pub mod trace_context;
pub mod xlsx;

pub(crate) use store_call::store_call;
