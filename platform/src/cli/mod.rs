//! The command line.

mod apply;
mod backup;
mod dev;
mod doctor;
mod flow;
mod init;
mod migrate;
mod openapi;
mod operator;
mod reset_password;
mod restore;
mod serve;

use std::path::PathBuf;

use clap::{Args, Parser, Subcommand};
use yunling_app::config::settings::Settings;

/// 云铃 Yunling: a cloud-calling platform in one binary.
#[derive(Debug, Parser)]
#[command(name = "yunling", version, about, propagate_version = true)]
pub(crate) struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Start a local demo with a sample account, a simulated carrier and a callback inbox.
    Dev(dev::Dev),
    /// Write a configuration file and create the first operator.
    ///
    /// An existing configuration file is used as it is. The password is generated and printed, unless
    /// YUNLING_OPERATOR_PASSWORD is set.
    Init(init::Init),
    /// Start the server.
    Serve(serve::Serve),
    /// Apply resource files to a running server.
    Apply(apply::Apply),
    /// Test IVR flows.
    #[command(subcommand)]
    Flow(flow::Flow),
    /// Apply pending database migrations.
    Migrate(migrate::Migrate),
    /// Back up to a single archive; the server can keep running.
    Backup(backup::Backup),
    /// Restore from a backup.
    Restore(restore::Restore),
    /// Check the configuration and environment, and suggest fixes.
    Doctor(doctor::Doctor),
    /// Reset an operator's password and end their sessions.
    ///
    /// The server can keep running. The password is generated and printed, unless
    /// YUNLING_OPERATOR_PASSWORD is set.
    ResetPassword(reset_password::ResetPassword),
    /// Print the OpenAPI document or the error catalogue.
    Openapi(openapi::Openapi),
    /// Run the simulated carrier that `dev` uses.
    #[command(hide = true, name = "carrier-sim")]
    CarrierSim(yunling_carrier_sim::Options),
}

impl Cli {
    /// Runs the command.
    ///
    /// # Errors
    /// Returns the failure with its context, which `main` prints.
    pub(crate) fn run(self) -> anyhow::Result<()> {
        match self.command {
            Command::Dev(command) => command.run(),
            Command::Init(command) => command.run(),
            Command::Serve(command) => command.run(),
            Command::Apply(command) => command.run(),
            Command::Flow(command) => command.run(),
            Command::Migrate(command) => command.run(),
            Command::Backup(command) => command.run(),
            Command::Restore(command) => command.run(),
            Command::Doctor(command) => command.run(),
            Command::ResetPassword(command) => command.run(),
            Command::Openapi(command) => command.run(),
            Command::CarrierSim(options) => runtime()?.block_on(async {
                yunling_carrier_sim::run(options).await?;
                Ok(())
            }),
        }
    }
}

/// Builds the Tokio runtime. Commands call this themselves, because some need none.
fn runtime() -> anyhow::Result<tokio::runtime::Runtime> {
    Ok(tokio::runtime::Builder::new_multi_thread().enable_all().build()?)
}

// The `--config` option. A doc comment here would become part of each command's help.
#[derive(Debug, Args)]
struct ConfigFile {
    /// Configuration file.
    #[arg(long = "config", value_name = "FILE", env = "YUNLING_CONFIG", default_value = DEFAULT_CONFIG)]
    path: PathBuf,
}

impl ConfigFile {
    fn load(&self) -> anyhow::Result<Settings> {
        let is_missing = matches!(self.path.try_exists(), Ok(false));
        let hint = if is_missing { "; pass --config, or run `yunling init`" } else { "" };
        Settings::load(&self.path).map_err(|error| anyhow::anyhow!("{error}{hint}"))
    }
}

const DEFAULT_CONFIG: &str = "yunling.yaml";
const DEFAULT_DATA_DIR: &str = "./data";
