//! The `yunling` binary: see [`yunling::cli`].

use clap::Parser as _;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// The console. `cargo xtask console` writes the folder's `.gitignore` again, so that this file is
/// compiled anew when others have come.
#[derive(rust_embed::RustEmbed)]
#[folder = "assets/console/"]
struct Console;

#[derive(rust_embed::RustEmbed)]
#[folder = "../phonekit/dist/"]
#[prefix = "phonekit/"]
#[allow_missing = true]
struct PhoneKit;

fn main() -> std::process::ExitCode {
    yunling::console::embed(|name| {
        Console::get(name).or_else(|| PhoneKit::get(name)).map(|file| file.data)
    });
    match yunling::cli::Cli::parse().run() {
        Ok(()) => std::process::ExitCode::SUCCESS,
        Err(error) => {
            // The chain, outermost first: what was tried, then why it failed.
            eprintln!("yunling: {error:#}");
            std::process::ExitCode::FAILURE
        }
    }
}
