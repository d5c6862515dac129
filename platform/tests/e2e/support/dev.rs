//! `yunling dev` in a temporary folder.

use std::path::Path;
use std::time::Instant;

use tempfile::TempDir;

use super::process::Process;
use super::{LOOK, PATIENCE};

/// How the banner of `yunling dev` names where it is.
const ADDRESS: &str = "http://127.0.0.1:";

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

    /// The same with more options.
    pub(crate) fn start_with(options: &[&str]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let data = folder.path().join("data");
        let arguments = ["dev", "--http", "127.0.0.1:0", "--data", data.to_str().unwrap()];
        let arguments = [&arguments[..], options].concat();
        // Two that start at once would both find port 5060 free.
        let starting =
            std::fs::File::create(Path::new(env!("CARGO_TARGET_TMPDIR")).join("dev.lock")).unwrap();
        starting.lock().unwrap();
        let mut process = Process::start("yunling dev", &arguments, &folder.path().join("output"));
        Self { url: address(&mut process), process, _folder: folder }
    }
}

impl Drop for Dev {
    fn drop(&mut self) {
        // SIGKILL would leave the carrier simulator running.
        if self.process.exited().is_none() {
            self.process.signal("TERM");
        }
        let deadline = Instant::now() + PATIENCE;
        while self.process.exited().is_none() && Instant::now() < deadline {
            std::thread::sleep(LOOK);
        }
        let has_stopped = self.process.exited().is_some();
        assert!(has_stopped || std::thread::panicking(), "`yunling dev` ignored SIGTERM");
    }
}

/// Where the product says that it is.
fn address(product: &mut Process) -> String {
    let patience = Instant::now() + PATIENCE;
    loop {
        product.assert_running();
        let output = product.output();
        if let Some((_, behind)) = output.split_once(ADDRESS) {
            let port: String = behind.chars().take_while(char::is_ascii_digit).collect();
            // The whole number is there once something stands behind it.
            if port.len() < behind.len() {
                return format!("{ADDRESS}{port}");
            }
        }
        assert!(Instant::now() < patience, "`yunling dev` does not say where it is: {output}");
        std::thread::sleep(LOOK);
    }
}
