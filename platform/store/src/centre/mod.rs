//! Contact-centre state.

pub mod agents;
pub mod dispositions;
pub mod flow_versions;
pub mod queue_calls;
pub mod reports;
pub mod retention;
pub mod visits;
pub mod voicemails;
