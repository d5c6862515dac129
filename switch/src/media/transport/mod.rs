//! Sockets, ports and encryption under RTP.

pub(crate) mod latch;
pub(crate) mod ports;
pub(crate) mod socket;
pub(crate) mod srtp;
pub(crate) mod webrtc;
