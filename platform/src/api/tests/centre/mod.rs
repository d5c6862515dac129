//! Tests of the contact centre's API.

mod agent_imports;
pub(crate) mod agent_roles;
pub(crate) mod flows;
pub(crate) mod inbound_records;
pub(crate) mod missed_calls;
pub(crate) mod reports;
pub(crate) mod voicemails;
