//! Contact-centre state.

pub mod agents;
pub mod dispositions;
pub mod flow_versions;
pub mod missed_calls;
pub mod queue_calls;
pub mod reports;
pub mod retention;
pub mod traffic;
pub mod visits;
pub mod voicemails;
