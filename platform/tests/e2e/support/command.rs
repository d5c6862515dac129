//! Runs short-lived `yunling` subcommands.

use std::process::{Command, Stdio};

#[derive(Debug)]
pub(crate) struct CommandOutput {
    pub(crate) success: bool,
    pub(crate) stdout: Vec<u8>,
    pub(crate) stderr: String,
}

impl CommandOutput {
    /// Standard output as text.
    pub(crate) fn text(&self) -> String {
        String::from_utf8_lossy(&self.stdout).into_owned()
    }
}

/// Runs a subcommand to completion on a blocking thread.
pub(crate) async fn run(arguments: &[&str]) -> CommandOutput {
    run_with(arguments, &[]).await
}

/// As [`run`], with these environment variables.
pub(crate) async fn run_with(arguments: &[&str], env: &[(&str, &str)]) -> CommandOutput {
    let mut command = Command::new(env!("CARGO_BIN_EXE_yunling"));
    command
        .args(arguments)
        .envs(env.iter().copied())
        .env_remove("YUNLING_LOG")
        .stdin(Stdio::null());
    let output = tokio::task::spawn_blocking(move || command.output());
    let output = output.await.unwrap().expect("cargo built the binary before its tests");
    CommandOutput {
        success: output.status.success(),
        stdout: output.stdout,
        stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
    }
}
