//! The Yunling platform: the REST API, the dispatcher, the conversation tasks that run the state
//! machines of `yunling-domain`, and node start-up. See ARCHITECTURE.md for an overview.
//!
//! The package has no library target. A library must compile every trait implementation, including
//! the XML and YAML code that poem-openapi derives for each type. A binary compiles what it uses.

mod adapters;
mod api;
mod calls;
mod cli;
mod clock;
mod cluster;
mod console;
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

use clap::Parser as _;

// Unit tests use the allocator of `yunling-fuzz`, which measures allocations.
#[cfg(not(test))]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Embeds the folders that `build.rs` names. `cargo xtask console` rewrites the console folder's
/// `.gitignore`, so that the binary is recompiled when files are added.
macro_rules! embed_web_assets {
    ($console:tt, $phonekit:tt) => {
        #[derive(rust_embed::RustEmbed)]
        #[folder = $console]
        struct Console;

        #[derive(rust_embed::RustEmbed)]
        #[folder = $phonekit]
        #[prefix = "phonekit/"]
        #[allow_missing = true]
        struct PhoneKit;
    };
}
include!(concat!(env!("OUT_DIR"), "/web_assets.rs"));

fn main() -> std::process::ExitCode {
    console::embed(|name| Console::get(name).or_else(|| PhoneKit::get(name)).map(|file| file.data));
    match cli::Cli::parse().run() {
        Ok(()) => std::process::ExitCode::SUCCESS,
        Err(error) => {
            // Prints the error chain, outermost first.
            eprintln!("yunling: {error:#}");
            std::process::ExitCode::FAILURE
        }
    }
}
