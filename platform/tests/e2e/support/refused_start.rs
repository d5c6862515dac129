//! Runs a start-up that is expected to fail, and captures its error message.

use std::path::Path;
use std::process::ExitStatus;
use std::time::Instant;

use super::process::Process;
use super::{POLL_INTERVAL, TIMEOUT};

/// Runs `yunling serve` until it exits, and returns its status and output.
pub(crate) async fn refused_start(config: &Path) -> (ExitStatus, String) {
    let output = config.with_extension("refused.log");
    // Discard the output of earlier starts.
    let _ = std::fs::remove_file(&output);
    let arguments = ["serve", "--config", config.to_str().unwrap()];
    let mut process = Process::start("refused start", &arguments, &output);
    let deadline = Instant::now() + TIMEOUT;
    loop {
        if let Some(status) = process.exited() {
            return (status, process.output());
        }
        assert!(Instant::now() < deadline, "the node should have refused to start");
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
