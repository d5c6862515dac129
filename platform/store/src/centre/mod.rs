//! Contact-centre state.

pub mod agents;
pub mod call_history;
pub mod dispositions;
pub mod flow_versions;
pub mod missed_calls;
pub mod queue_calls;
pub mod reports;
pub mod retention;
pub mod surveys;
pub mod traffic;
pub mod visits;
pub mod voicemails;
