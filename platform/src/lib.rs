//! Yunling's platform: the REST API, the dispatcher and the conversations' tasks around the pure
//! machines of `yunling-domain`, and the wiring of a node. ARCHITECTURE.md has the map.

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
