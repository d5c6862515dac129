//! The Yunling platform: the REST API, the dispatcher, the conversation tasks that run the state
//! machines of `yunling-domain`, and node start-up. See ARCHITECTURE.md for an overview.

mod api;
mod calls;
mod certificates;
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
mod object_store;
mod offline;
mod oidc_client;
mod placeholders;
mod ports;
mod roles;
mod smtp;
mod speech_provider;
mod start_resources;
mod systemd;
mod telemetry;
