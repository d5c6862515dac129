//! The tables of batches.

pub(crate) mod batch;
pub(crate) mod batch_number;
pub(crate) mod batch_result;
