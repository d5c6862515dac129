//! The Yunling platform: the REST API, the dispatcher, the conversation tasks that run the state
//! machines of `yunling-domain`, and node start-up. See ARCHITECTURE.md for an overview.

pub(crate) mod adapters;
mod api;
mod calls;
pub mod cli;
mod clock;
mod cluster;
pub mod console;
mod cti;
mod dev;
mod doctor;
mod http;
mod logging;
mod node;
mod offline;
mod placeholders;
mod ports;
mod roles;
mod server;
mod start_resources;
mod telemetry;
