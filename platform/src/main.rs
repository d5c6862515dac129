//! The `yunling` binary: see [`yunling::cli`].

use clap::Parser as _;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Embeds the folders that `build.rs` names. `cargo xtask console` rewrites the console folder's
/// `.gitignore`, so that this file is recompiled when files are added.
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
    yunling::console::embed(|name| {
        Console::get(name).or_else(|| PhoneKit::get(name)).map(|file| file.data)
    });
    match yunling::cli::Cli::parse().run() {
        Ok(()) => std::process::ExitCode::SUCCESS,
        Err(error) => {
            // Prints the error chain, outermost first.
            eprintln!("yunling: {error:#}");
            std::process::ExitCode::FAILURE
        }
    }
}
