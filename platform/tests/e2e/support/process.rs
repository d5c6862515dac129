//! A child process that dies with its test, and whose output is shown when the test fails.

use std::fs::OpenOptions;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::Instant;

use super::{POLL_INTERVAL, TIMEOUT};

const MAX_PRINTED_LINES: usize = 120;

/// A running child.
pub(crate) struct Process {
    name: &'static str,
    child: Child,
    output: PathBuf,
}

impl Process {
    /// Starts the product's binary with these arguments; its output is appended to a file.
    pub(crate) fn start(name: &'static str, arguments: &[&str], output: &Path) -> Self {
        let mut command = Command::new(env!("CARGO_BIN_EXE_yunling"));
        command.args(arguments).env_remove("YUNLING_LOG").env("RUST_BACKTRACE", "1");
        Self::spawn(name, command.stdin(Stdio::null()), output)
    }

    /// Starts any program in the same way.
    pub(crate) fn spawn(name: &'static str, command: &mut Command, output: &Path) -> Self {
        let file = OpenOptions::new().create(true).append(true).open(output).unwrap();
        let child = command.stdout(file.try_clone().unwrap()).stderr(file).spawn().unwrap_or_else(
            |error| panic!("cannot start {name} (use `cargo xtask test`): {error}"),
        );
        Self { name, child, output: output.to_owned() }
    }

    pub(crate) fn pid(&self) -> u32 {
        self.child.id()
    }

    /// All output, including that of earlier runs.
    pub(crate) fn output(&self) -> String {
        std::fs::read_to_string(&self.output).unwrap_or_default()
    }

    /// The exit status, if the process has exited.
    pub(crate) fn exited(&mut self) -> Option<ExitStatus> {
        self.child.try_wait().unwrap()
    }

    pub(crate) fn assert_running(&mut self) {
        if let Some(status) = self.exited() {
            panic!("{} exited unexpectedly: {status}", self.name);
        }
    }

    /// Sends SIGKILL, so no clean-up runs.
    pub(crate) fn kill_9(&mut self) {
        self.child.kill().unwrap();
        self.child.wait().unwrap();
    }

    /// Sends a signal by its name (`TERM`, `STOP`, `CONT`).
    pub(crate) fn signal(&self, name: &str) {
        let pid = self.pid().to_string();
        let sent = Command::new("kill").args(["-s", name, &pid]).status().unwrap();
        assert!(sent.success(), "{name} could not be sent to {}", self.name);
    }

    /// Sends SIGTERM and waits for the exit.
    pub(crate) async fn terminate(&mut self) -> ExitStatus {
        self.signal("TERM");
        let deadline = Instant::now() + TIMEOUT;
        loop {
            if let Some(status) = self.exited() {
                return status;
            }
            assert!(Instant::now() < deadline, "{} did not exit on SIGTERM", self.name);
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
        if std::thread::panicking() {
            let output = self.output();
            let lines: Vec<&str> = output.lines().collect();
            let last_lines = &lines[lines.len().saturating_sub(MAX_PRINTED_LINES)..];
            eprintln!(
                "--- {} ({} lines, the last {}) ---",
                self.name,
                lines.len(),
                last_lines.len()
            );
            eprintln!("{}", last_lines.join("\n"));
        }
    }
}
