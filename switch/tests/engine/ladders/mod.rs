//! Call ladders against sipp. They check the SIP messages, the resulting events, and that both
//! sides finish without errors.

#![expect(clippy::unwrap_used, reason = "tests")]

mod bridges;
mod bursts;
mod call_setup;
mod carrier;
mod devices;
mod dialogs;
mod early;
mod failures;
mod hang_ups;
mod inbound;
mod name_server;
mod orphans;
mod phone;
mod probes;
mod registrar;
mod registrations;
mod rig;
mod scripted_peer;
mod scripted_tcp_peer;
mod session_timers;
mod sip_phones;
mod spoofing;
mod srv_failover;
mod tls;
mod tls_relay;
mod trunk_rig;
mod user_agent;
mod webphones;
