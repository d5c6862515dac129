//! Claims due rows, applies the policy gate and limits, and starts conversations.

pub(super) mod admission;
pub(super) mod dispatcher;
mod expiry;
pub(super) mod gate;
pub(super) mod halted;
mod leases;
mod limit_group;
pub(super) mod requeue;
mod speech;
pub(super) mod waiting;
