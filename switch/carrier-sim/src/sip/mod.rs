//! The simulator's own SIP and SDP implementation.

pub(crate) mod address;
pub(crate) mod dialog;
pub(crate) mod framing;
pub(crate) mod message;
pub(crate) mod registrar;
pub(crate) mod sdp;
pub(crate) mod transaction;
pub(crate) mod transport;
