//! One entity per table. Entities are private and rows leave the crate as each module's own types,
//! so that no query can omit the tenant.
pub(crate) mod accounts;
pub(crate) mod announcement_sample;
pub(crate) mod attempt;
pub(crate) mod batches;
pub(crate) mod billing;
pub(crate) mod campaigns;
pub(crate) mod cdrs;
pub(crate) mod centre;
pub(crate) mod cluster_state;
pub(crate) mod column_types;
pub(crate) mod commit_receipt;
pub(crate) mod conversations;
pub(crate) mod deliveries;
pub(crate) mod do_not_call;
pub(crate) mod id_mark;
pub(crate) mod jobs;
pub(crate) mod media_blob;
pub(crate) mod meta;
pub(crate) mod node_lease;
pub(crate) mod reference_table;
pub(crate) mod requests;
pub(crate) mod resource;
pub(crate) mod trunk_state;
