//! The contact centre's resource documents.

pub(crate) mod agent;
pub(crate) mod destination;
pub(crate) mod flow;
pub(crate) mod flow_paths;
pub(crate) mod flow_steps;
pub(crate) mod inbound_number;
pub(crate) mod pause_reason;
pub(crate) mod queue;
pub(crate) mod say;
pub(crate) mod schedule;
pub(crate) mod skill;
