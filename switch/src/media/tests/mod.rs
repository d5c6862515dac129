//! Tests of the media plane on loopback, with real sockets as peers.

mod bridges;
mod deferred_reads;
mod dtmf;
mod early;
pub(super) mod hostile;
mod latching;
mod packet_times;
mod plays;
mod recordings;
mod relaying;
mod reports;
mod rig;
mod simulated;
mod teardown;
