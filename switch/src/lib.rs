//! The call engine: SIP and RTP behind [`yunling_switch_contract::Engine`]. It knows nothing of
//! tenants or the database, and the platform uses it only through the contract.
//!
//! - [`Switch`] accepts commands. Each leg is a supervised task (`engine/`) that drives a pure call
//!   state machine.
//! - `sip/` is the user agent: `sip/call` has the state machine, `sip/stack` the sockets.
//! - `sdp/` implements offer/answer.
//! - `media/` is the media plane, which runs on its own threads.
//! - `trunks/` registers with and probes trunks.
//! - `phones/` authenticates agents' phones and holds their registrations and subscriptions.
//! - `fence` tells legs when another node may have taken their calls.
//! - `random` provides random numbers.
//! - `recording/` writes files on its own thread.
//! - `supervision` restarts the tasks that all legs depend on.

mod config;
mod engine;
mod fence;
#[cfg(test)]
mod fuzzing;
mod media;
mod phones;
mod random;
mod recording;
mod sdp;
mod sip;
mod supervision;
mod trunks;

pub use config::{
    FloodLimits, PhoneConfig, SipListen, StartError, SwitchConfig, Timers, TlsIdentity,
};
pub use engine::Switch;
pub use media::MediaConfig;
pub use recording::{Repaired, repair};
