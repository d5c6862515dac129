//! Scripted peers and fixtures of the SIP tests.

pub(crate) mod carrier;
pub(crate) mod name_server;
pub(crate) mod phone;
pub(crate) mod rig;
pub(crate) mod scripted_peer;
pub(crate) mod scripted_tcp_peer;
pub(crate) mod tls_relay;
pub(crate) mod trunk_rig;
pub(crate) mod user_agent;
