//! Servers and resources around a node, and their faults.

pub(crate) mod bot;
pub(crate) mod disk;
pub(crate) mod lock;
pub(crate) mod nginx;
pub(crate) mod postgres;
pub(crate) mod relay;
pub(crate) mod round_trips;
