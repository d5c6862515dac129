//! Outbound call types.

mod auto_resume;
pub mod batches;
pub mod campaigns;
pub mod click_to_call;
pub mod notices;
