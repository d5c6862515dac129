//! Tests of the contact centre's API.

mod agent_imports;
pub(crate) mod agent_roles;
mod agent_status;
mod caller_lists;
pub(crate) mod destinations;
mod flows;
pub(crate) mod inbound_records;
pub(crate) mod missed_calls;
pub(crate) mod notes;
mod reports;
mod surveys;
pub(crate) mod voicemails;
