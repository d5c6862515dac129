//! A command of the product's that ends by itself.

use std::process::{Command, Stdio};

/// How it ended and what it said.
#[derive(Debug)]
pub(crate) struct Said {
    pub(crate) success: bool,
    pub(crate) stdout: Vec<u8>,
    pub(crate) stderr: String,
}

impl Said {
    /// Standard output as a text.
    pub(crate) fn text(&self) -> String {
        String::from_utf8_lossy(&self.stdout).into_owned()
    }
}

/// Runs it to its end, off the test's runtime.
pub(crate) async fn run(arguments: &[&str]) -> Said {
    run_with(arguments, &[]).await
}

/// The same with these environment variables.
pub(crate) async fn run_with(arguments: &[&str], env: &[(&str, &str)]) -> Said {
    let mut command = Command::new(env!("CARGO_BIN_EXE_yunling"));
    command
        .args(arguments)
        .envs(env.iter().copied())
        .env_remove("YUNLING_LOG")
        .stdin(Stdio::null());
    let output = tokio::task::spawn_blocking(move || command.output());
    let output = output.await.unwrap().expect("cargo built the binary before its tests");
    Said {
        success: output.status.success(),
        stdout: output.stdout,
        stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
    }
}
