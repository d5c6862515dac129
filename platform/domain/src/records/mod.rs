//! How calls end, and their call detail records.

pub mod call_cause;
pub mod call_outcome;
pub mod call_quality;
pub mod cdr;
pub mod inbound_outcome;
pub mod interruption;
pub mod note;
pub mod survey;
pub mod termination;
