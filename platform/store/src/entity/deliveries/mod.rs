//! The tables of callback deliveries.

pub(crate) mod delivery;
pub(crate) mod delivery_attempt;
pub(crate) mod endpoint;
