//! A `yunling dev` for one suite: an empty database, a port of its own, and gone with the suite.

use crate::{process_tree, scratch};
use anyhow::{Context, Result, bail};
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

/// How long it may take to start: the first start writes the demo tenant.
const START_LIMIT: Duration = Duration::from_secs(60);
/// How long it may take to end: it lets its calls end first.
const STOP_LIMIT: Duration = Duration::from_secs(30);
const LOOK_EVERY: Duration = Duration::from_millis(50);
/// So many of its last lines are shown where something went wrong.
const SHOWN: usize = 40;

/// A running product with a demo tenant and the fake telephone network.
pub(crate) struct DevServer {
    process: Child,
    data: PathBuf,
    output: PathBuf,
    url: String,
}

impl DevServer {
    /// Starts `binary dev` on a port that the system picks, and waits until it is ready.
    pub(crate) fn start(binary: &Path) -> Result<Self> {
        let data = scratch::folder().join(format!("yunling-suite-{}", std::process::id()));
        let _ = std::fs::remove_dir_all(&data); // of a process that had our number before
        std::fs::create_dir_all(&data)
            .with_context(|| format!("cannot create {}", data.display()))?;
        let output = data.join("output.txt");
        let file = File::create(&output)?;
        let process = Command::new(binary)
            .arg("dev")
            .arg("--data")
            .arg(data.join("data"))
            .args(["--http", "127.0.0.1:0"])
            .stdin(Stdio::null())
            .stdout(file.try_clone()?)
            .stderr(file)
            .spawn()
            .with_context(|| format!("cannot start {}", binary.display()))?;
        let mut server = Self { process, data, output, url: String::new() };
        let give_up_at = Instant::now() + START_LIMIT;
        while server.url.is_empty() {
            if server.process.try_wait()?.is_some() || Instant::now() > give_up_at {
                bail!("`yunling dev` did not start:\n{}", server.last_lines());
            }
            std::thread::sleep(LOOK_EVERY);
            server.url = address_in(&server.printed()).unwrap_or_default().to_owned();
        }
        Ok(server)
    }

    /// Its address, without a slash at the end.
    pub(crate) fn url(&self) -> &str {
        &self.url
    }

    /// Its data folder.
    pub(crate) fn data(&self) -> PathBuf {
        self.data.join("data")
    }

    /// The file with what it prints.
    pub(crate) fn output(&self) -> &Path {
        &self.output
    }

    /// Ends it; says what was wrong with its end, if anything: it must still be there, and must
    /// stop when it is asked to.
    pub(crate) fn stop(mut self) -> Result<Option<String>> {
        if let Some(status) = self.process.try_wait()? {
            eprintln!("{}", self.last_lines());
            return Ok(Some(format!("`yunling dev` ended by itself: {status}")));
        }
        let pid = self.process.id().to_string();
        Command::new("kill").args(["-TERM", &pid]).status().context("cannot run `kill`")?;
        let give_up_at = Instant::now() + STOP_LIMIT;
        while Instant::now() < give_up_at {
            if let Some(status) = self.process.try_wait()? {
                return Ok((!status.success()).then(|| format!("`yunling dev` ended by {status}")));
            }
            std::thread::sleep(LOOK_EVERY);
        }
        eprintln!("{}", self.last_lines());
        Ok(Some("`yunling dev` did not stop when it was asked to".to_owned()))
    }

    fn printed(&self) -> String {
        std::fs::read(&self.output)
            .map(|text| String::from_utf8_lossy(&text).into_owned())
            .unwrap_or_default()
    }

    fn last_lines(&self) -> String {
        let printed = self.printed();
        let lines: Vec<&str> = printed.lines().collect();
        lines[lines.len().saturating_sub(SHOWN)..].join("\n")
    }
}

impl Drop for DevServer {
    fn drop(&mut self) {
        if matches!(self.process.try_wait(), Ok(None)) {
            process_tree::kill(self.process.id());
            let _ = self.process.wait(); // it was killed just above
        }
        let _ = std::fs::remove_dir_all(&self.data); // what stays lies in the system's folder for it
    }
}

/// The address in the banner's first line: `Yunling is ready: http://127.0.0.1:8080   (…)`.
fn address_in(printed: &str) -> Option<&str> {
    let (_, from) = printed.split_once(": http://127.0.0.1:")?;
    let length = from.find(|next: char| !next.is_ascii_digit())?; // absent while it is written
    let start = printed.len() - from.len() - "http://127.0.0.1:".len();
    printed.get(start..start + "http://127.0.0.1:".len() + length)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_address_is_read_once_it_is_printed_whole() {
        let cases = [
            ("", None),
            ("\nYunling is ready: http://127.0.0.1:80", None),
            (
                "\nYunling is ready: http://127.0.0.1:8080   (Ctrl-C stops it)\n",
                Some("http://127.0.0.1:8080"),
            ),
            ("\n云铃已就绪: http://127.0.0.1:41234 ", Some("http://127.0.0.1:41234")),
        ];
        for (printed, address) in cases {
            assert_eq!(address_in(printed), address, "{printed}");
        }
    }
}
