//! The tables of call detail records and their exports.

pub(crate) mod call;
pub(crate) mod call_count;
pub(crate) mod call_tally;
pub(crate) mod cdr_export;
pub(crate) mod cdr_export_schedule;
pub(crate) mod inbound_call;
pub(crate) mod revenue_tally;
pub(crate) mod revenue_total;
