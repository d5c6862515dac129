//! A benchmark's child process, controlled by lines on its standard input.

use std::ffi::OsStr;
use std::io::{BufRead as _, BufReader, Write as _};
use std::path::Path;
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use serde_json::Value;
use xtask::process_tree;

use super::usage::Usage;

/// A child process. Dropping it kills the process and its descendants.
pub(crate) struct ChildProcess {
    name: String,
    child: Child,
    input: Option<ChildStdin>,
    messages: Receiver<Value>,
}

impl ChildProcess {
    /// Starts the program. Its JSON output lines go to [`ChildProcess::wait_for`], and its standard
    /// error to `log`.
    pub(crate) fn start<A: AsRef<OsStr>>(
        name: &str,
        program: &Path,
        arguments: impl IntoIterator<Item = A>,
        log: &Path,
    ) -> Result<Self> {
        let log = std::fs::File::create(log)
            .with_context(|| format!("cannot write {}", log.display()))?;
        let mut child = Command::new(program)
            .args(arguments)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(log)
            .spawn()
            .with_context(|| format!("cannot start {}", program.display()))?;
        let (input, output) = (child.stdin.take(), child.stdout.take());
        let (sender, messages) = channel();
        std::thread::spawn(move || {
            let Some(output) = output else { return };
            for line in BufReader::new(output).lines().map_while(Result::ok) {
                if let Ok(value) = serde_json::from_str(&line)
                    && sender.send(value).is_err()
                {
                    return;
                }
            }
        });
        Ok(Self { name: name.to_owned(), child, input, messages })
    }

    /// Starts the program and waits for its first message.
    pub(crate) fn start_and_wait<A: AsRef<OsStr>>(
        name: &str,
        program: &Path,
        arguments: impl IntoIterator<Item = A>,
        log: &Path,
    ) -> Result<Self> {
        let process = Self::start(name, program, arguments, log)?;
        process
            .next_message(Duration::from_secs(30))
            .with_context(|| format!("{name} did not start; its output is in {}", log.display()))?;
        Ok(process)
    }

    pub(crate) fn send_line(&mut self, line: &str) -> Result<()> {
        let input = self.input.as_mut().context("its standard input is closed")?;
        writeln!(input, "{line}")
            .with_context(|| format!("cannot write to the standard input of {}", self.name))
    }

    /// Waits for the next JSON line.
    pub(crate) fn next_message(&self, timeout: Duration) -> Result<Value> {
        match self.messages.recv_timeout(timeout) {
            Ok(value) => Ok(value),
            Err(RecvTimeoutError::Timeout) => {
                bail!("{} printed nothing for {} s", self.name, timeout.as_secs())
            }
            Err(RecvTimeoutError::Disconnected) => bail!("{} has exited", self.name),
        }
    }

    /// Waits for the next JSON line with this `at` value, skipping others.
    pub(crate) fn wait_for(&self, at: &str, timeout: Duration) -> Result<Value> {
        let deadline = Instant::now() + timeout;
        loop {
            let line = self.next_message(deadline.saturating_duration_since(Instant::now()))?;
            if line["at"] == at {
                return Ok(line);
            }
        }
    }

    /// Returns the process's resource usage so far.
    pub(crate) fn usage(&self) -> Result<Usage> {
        Usage::from_pid(self.child.id())
    }

    pub(crate) fn pid(&self) -> u32 {
        self.child.id()
    }

    pub(crate) fn is_running(&mut self) -> bool {
        matches!(self.child.try_wait(), Ok(None))
    }

    /// Returns whether the process exited within `timeout`.
    pub(crate) fn wait_for_exit(&mut self, timeout: Duration) -> bool {
        let deadline = Instant::now() + timeout;
        while self.is_running() {
            if Instant::now() >= deadline {
                return false;
            }
            std::thread::sleep(Duration::from_millis(50));
        }
        true
    }

    /// Kills the process and its descendants.
    pub(crate) fn kill(&mut self) {
        if self.is_running() {
            process_tree::kill(self.child.id());
        }
    }

    /// Closes standard input and waits for the process to exit.
    pub(crate) fn stop(mut self, timeout: Duration) {
        self.input = None;
        self.wait_for_exit(timeout);
    }
}

impl Drop for ChildProcess {
    fn drop(&mut self) {
        self.kill();
        let _ = self.child.wait();
    }
}
