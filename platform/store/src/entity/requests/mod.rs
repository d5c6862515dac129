//! The tables of API requests.

pub(crate) mod api_request;
pub(crate) mod idempotency;
pub(crate) mod request;
pub(crate) mod trace_context;
