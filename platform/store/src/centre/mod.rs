//! Contact-centre state.

pub mod agents;
pub mod queue_calls;
pub mod visits;
pub mod voicemails;
