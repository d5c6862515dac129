//! Claims due attempts, applies the outbound policy and limits, and starts conversations.

pub(super) mod admission;
pub(super) mod call_admission;
pub(super) mod dispatcher;
mod expiry;
pub(super) mod funds;
pub(super) mod halted;
mod leases;
mod limit_group;
pub(super) mod requeue;
mod speech;
pub(super) mod waiting;
