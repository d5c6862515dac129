//! Call ladders against sipp. They check the SIP messages, the resulting events, and that both
//! sides finish without errors.

#![expect(clippy::unwrap_used, reason = "tests")]

mod bridges;
mod bursts;
mod call_setup;
mod devices;
mod dialogs;
mod early;
mod failures;
mod fencing;
mod hang_ups;
mod inbound;
mod lamps;
mod orphans;
mod probes;
mod registrar;
mod registrations;
mod resuming;
mod session_timers;
mod sip_phones;
mod spoofing;
mod srv_failover;
pub(crate) mod support;
mod tls;
mod webphones;
