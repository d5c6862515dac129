//! The plane on loopback, with real sockets for peers.

mod bridges;
mod early;
mod ends;
pub(super) mod hostile;
mod keys;
mod latching;
mod packet_times;
mod plays;
mod recordings;
mod relaying;
mod reports;
mod rig;
mod simulated;
