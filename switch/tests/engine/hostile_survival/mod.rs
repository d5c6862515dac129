//! Tests of the engine against unknown and hostile peers: the torture messages of RFC 4475, floods,
//! and storms of mutated packets against live calls.

#![expect(clippy::unwrap_used, reason = "tests")]

mod counters;
mod floods;
mod phone;
mod rig;
mod storms;
mod torture;
mod torture_table;
mod unknown_peers;
