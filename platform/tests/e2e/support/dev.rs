//! `yunling dev` in a temporary folder.

use std::path::Path;
use std::time::Instant;

use tempfile::TempDir;

use super::process::Process;
use super::{POLL_INTERVAL, TIMEOUT};

/// The start of the URL in the banner of `yunling dev`.
const URL_PREFIX: &str = "http://127.0.0.1:";

/// A running demo server; stopped when dropped.
pub(crate) struct Dev {
    pub(crate) process: Process,
    pub(crate) url: String,
    _folder: TempDir,
}

impl Dev {
    /// Blocks until the server has printed its address.
    pub(crate) fn start() -> Self {
        Self::start_with(&[])
    }

    /// As [`start`](Self::start), with extra options.
    pub(crate) fn start_with(options: &[&str]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let data = folder.path().join("data");
        let arguments = ["dev", "--http", "127.0.0.1:0", "--data", data.to_str().unwrap()];
        let arguments = [&arguments[..], options].concat();
        // Two servers that start at once would both find port 5060 free.
        let lock_file =
            std::fs::File::create(Path::new(env!("CARGO_TARGET_TMPDIR")).join("dev.lock")).unwrap();
        lock_file.lock().unwrap();
        let mut process = Process::start("yunling dev", &arguments, &folder.path().join("output"));
        Self { url: wait_for_url(&mut process), process, _folder: folder }
    }
}

impl Drop for Dev {
    fn drop(&mut self) {
        // SIGKILL would leave the carrier simulator running.
        if self.process.exited().is_none() {
            self.process.signal("TERM");
        }
        let deadline = Instant::now() + TIMEOUT;
        while self.process.exited().is_none() && Instant::now() < deadline {
            std::thread::sleep(POLL_INTERVAL);
        }
        let has_stopped = self.process.exited().is_some();
        assert!(has_stopped || std::thread::panicking(), "`yunling dev` ignored SIGTERM");
    }
}

/// Waits for the banner and returns its URL.
fn wait_for_url(process: &mut Process) -> String {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        process.assert_running();
        let output = process.output();
        if let Some((_, rest)) = output.split_once(URL_PREFIX) {
            let port: String = rest.chars().take_while(char::is_ascii_digit).collect();
            // The port is complete once another character follows it.
            if port.len() < rest.len() {
                return format!("{URL_PREFIX}{port}");
            }
        }
        assert!(Instant::now() < deadline, "`yunling dev` did not print its URL: {output}");
        std::thread::sleep(POLL_INTERVAL);
    }
}
