//! The tables of the contact centre.

pub(crate) mod agent_period;
pub(crate) mod call_disposition;
pub(crate) mod call_note;
pub(crate) mod call_survey;
pub(crate) mod flow_version;
pub(crate) mod listed_caller;
pub(crate) mod queue_call;
pub(crate) mod queue_visit;
pub(crate) mod registration;
pub(crate) mod visit_share;
pub(crate) mod voicemail;
