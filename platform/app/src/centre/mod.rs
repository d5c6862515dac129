//! The contact centre: agents, IVR flows, voicemail and reports.

pub mod agents;
pub mod ivr;
pub mod reports;
pub mod voicemail;
