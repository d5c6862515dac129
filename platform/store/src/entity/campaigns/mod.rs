//! The tables of campaigns.

pub(crate) mod campaign;
pub(crate) mod campaign_call;
pub(crate) mod campaign_line;
pub(crate) mod campaign_number;
pub(crate) mod campaign_rejected;
