//! Clients of a node's APIs.

pub(crate) mod agent;
pub(crate) mod api;
pub(crate) mod batch;
pub(crate) mod campaign;
pub(crate) mod conversations;
pub(crate) mod cti;
pub(crate) mod deliveries;
pub(crate) mod operator;
pub(crate) mod states;
pub(crate) mod steps;
