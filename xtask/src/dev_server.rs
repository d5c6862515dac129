//! A temporary `yunling dev` for one suite, with an empty database and its own port.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};

use crate::{process_tree, scratch};

/// Allows for the first start, which creates the demo tenant.
const START_TIMEOUT: Duration = Duration::from_secs(60);
/// Allows for the calls in progress to end.
const STOP_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The number of output lines shown after a failure.
const TAIL_LINES: usize = 40;

/// A running server with a demo tenant and the simulated phone network.
pub(crate) struct DevServer {
    process: Child,
    data: PathBuf,
    output: PathBuf,
    url: String,
}

impl DevServer {
    /// Starts `yunling dev` on a port that the system picks, and waits until it is ready.
    pub(crate) fn start(mut yunling: Command, suite: &str) -> Result<Self> {
        let data = scratch::folder().join(format!("yunling-{suite}-{}", std::process::id()));
        let _ = std::fs::remove_dir_all(&data); // left by an earlier process with our PID
        std::fs::create_dir_all(&data)
            .with_context(|| format!("cannot create {}", data.display()))?;
        let output = data.join("output.txt");
        let file = File::create(&output)?;
        let process = yunling
            .arg("dev")
            .arg("--data")
            .arg(data.join("data"))
            .args(["--http", "127.0.0.1:0"])
            .stdin(Stdio::null())
            .stdout(file.try_clone()?)
            .stderr(file)
            .spawn()
            .context("cannot start `yunling dev`")?;
        let mut server = Self { process, data, output, url: String::new() };
        let deadline = Instant::now() + START_TIMEOUT;
        while server.url.is_empty() {
            if server.process.try_wait()?.is_some() || Instant::now() > deadline {
                bail!("`yunling dev` did not start:\n{}", server.last_lines());
            }
            std::thread::sleep(POLL_INTERVAL);
            server.url = parse_url(&server.read_output()).unwrap_or_default().to_owned();
        }
        Ok(server)
    }

    /// Returns the base URL, without a trailing slash.
    pub(crate) fn url(&self) -> &str {
        &self.url
    }

    /// Returns the data directory.
    pub(crate) fn data(&self) -> PathBuf {
        self.data.join("data")
    }

    /// Returns the file that captures the server's output.
    pub(crate) fn output(&self) -> &Path {
        &self.output
    }

    /// Stops the server. Returns a failure message if it had already exited or did not stop
    /// cleanly.
    pub(crate) fn stop(mut self) -> Result<Option<String>> {
        if let Some(status) = self.process.try_wait()? {
            eprintln!("{}", self.last_lines());
            return Ok(Some(format!("`yunling dev` exited unexpectedly: {status}")));
        }
        let pid = self.process.id().to_string();
        Command::new("kill").args(["-TERM", &pid]).status().context("cannot run `kill`")?;
        let deadline = Instant::now() + STOP_TIMEOUT;
        while Instant::now() < deadline {
            if let Some(status) = self.process.try_wait()? {
                return Ok(
                    (!status.success()).then(|| format!("`yunling dev` exited with {status}"))
                );
            }
            std::thread::sleep(POLL_INTERVAL);
        }
        eprintln!("{}", self.last_lines());
        Ok(Some("`yunling dev` did not stop when it was asked to".to_owned()))
    }

    fn read_output(&self) -> String {
        std::fs::read(&self.output)
            .map(|text| String::from_utf8_lossy(&text).into_owned())
            .unwrap_or_default()
    }

    fn last_lines(&self) -> String {
        let output = self.read_output();
        let lines: Vec<&str> = output.lines().collect();
        lines[lines.len().saturating_sub(TAIL_LINES)..].join("\n")
    }
}

impl Drop for DevServer {
    fn drop(&mut self) {
        if matches!(self.process.try_wait(), Ok(None)) {
            process_tree::kill(self.process.id());
            let _ = self.process.wait(); // killed above
        }
        let _ = std::fs::remove_dir_all(&self.data); // best effort: it is a temporary directory
    }
}

/// Parses the URL from the banner's first line: `Yunling is ready: http://127.0.0.1:8080 (…)`.
fn parse_url(output: &str) -> Option<&str> {
    let (_, from) = output.split_once(": http://127.0.0.1:")?;
    let length = from.find(|next: char| !next.is_ascii_digit())?; // the line may be incomplete
    let start = output.len() - from.len() - "http://127.0.0.1:".len();
    output.get(start..start + "http://127.0.0.1:".len() + length)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_url_only_once_fully_printed() {
        let cases = [
            ("", None),
            ("\nYunling is ready: http://127.0.0.1:80", None),
            (
                "\nYunling is ready: http://127.0.0.1:8080   (Ctrl-C stops it)\n",
                Some("http://127.0.0.1:8080"),
            ),
            ("\n云铃已就绪: http://127.0.0.1:41234 ", Some("http://127.0.0.1:41234")),
        ];
        for (output, address) in cases {
            assert_eq!(parse_url(output), address, "{output}");
        }
    }
}
