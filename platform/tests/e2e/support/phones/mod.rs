//! Carriers and phones.

pub(crate) mod carrier;
pub(crate) mod carrier_calls;
pub(crate) mod gateway;
pub(crate) mod handsets;
pub(crate) mod rtp_endpoint;
pub(crate) mod sipp;
pub(crate) mod softphone;
