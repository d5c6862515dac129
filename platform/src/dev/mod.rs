//! Support for `yunling dev`: a demo tenant, a simulated carrier, a webhook inbox and an event log
//! in the terminal.

pub(crate) mod banner;
pub(crate) mod demo;
pub(crate) mod event_log;
pub(crate) mod hotline;
pub(crate) mod inbox;
pub(crate) mod network;
