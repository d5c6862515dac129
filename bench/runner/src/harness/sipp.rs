//! A sipp process and its statistics.

use std::ffi::OsString;
use std::net::{SocketAddr, UdpSocket};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::{Value, json};

use super::child::ChildProcess;

/// The time allowed for sipp's last responses.
const SIPP_EXIT_TIMEOUT: Duration = Duration::from_secs(3);

/// A sipp process that places or answers calls.
pub(crate) struct Sipp {
    sipp: ChildProcess,
    stats_file: PathBuf,
    /// The SIP address.
    pub(crate) address: SocketAddr,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct SippStats {
    pub(crate) calls: u64,
    pub(crate) successful: u64,
    /// Messages that sipp retransmitted because one in either direction was lost or late.
    pub(crate) retransmissions: u64,
}

impl Sipp {
    /// Runs `scenario` on `address`. `files` is the path of sipp's files without their extensions.
    pub(crate) fn start<'a>(
        files: &Path,
        scenario: &str,
        address: SocketAddr,
        options: impl IntoIterator<Item = &'a str>,
    ) -> Result<Self> {
        let (scenario_file, stats_file) =
            (files.with_extension("xml"), files.with_extension("csv"));
        std::fs::write(&scenario_file, scenario)
            .with_context(|| format!("cannot write {}", scenario_file.display()))?;
        // The file may not exist.
        let _ = std::fs::remove_file(&stats_file);
        let program = xtask::provision::find("sipp").context("`sipp` is not installed")?;
        let (ip, port) = (address.ip(), address.port());
        let fixed = format!(
            "-i {ip} -p {port} -ci {ip} -l 20000 -buff_size 4000000 -trace_stat -fd 1 -nd -nostdin"
        );
        let mut arguments: Vec<OsString> = fixed.split(' ').map(Into::into).collect();
        arguments.extend(["-sf".into(), scenario_file.into(), "-stf".into(), (&stats_file).into()]);
        arguments.extend(options.into_iter().map(Into::into));
        let sipp =
            ChildProcess::start("sipp", &program, arguments, &files.with_extension("sipp.log"))?;
        Ok(Self { sipp, stats_file, address })
    }

    /// Waits until sipp has bound its port.
    pub(crate) fn listening(mut self) -> Result<Self> {
        self.wait_for_port(self.address)?;
        Ok(self)
    }

    pub(crate) fn wait_for_port(&mut self, address: SocketAddr) -> Result<()> {
        for _ in 0..200 {
            ensure!(self.sipp.is_running(), "sipp exited immediately: check it with `sipp -v`");
            if UdpSocket::bind(address).is_err() {
                return Ok(());
            }
            std::thread::sleep(Duration::from_millis(20));
        }
        bail!("sipp is not listening on {address}")
    }

    /// Stops sipp and returns its final stats.
    pub(crate) fn stop(self) -> Result<SippStats> {
        self.finish(SIPP_EXIT_TIMEOUT)
    }

    /// Like `stop`, but gives sipp up to `timeout` to finish its calls.
    pub(crate) fn finish(mut self, timeout: Duration) -> Result<SippStats> {
        self.sipp.wait_for_exit(timeout);
        self.sipp.kill();
        self.stats()
    }

    /// Returns sipp's stats, which are up to a second old.
    pub(crate) fn stats(&self) -> Result<SippStats> {
        let text = std::fs::read_to_string(&self.stats_file).with_context(|| {
            format!("cannot read sipp's statistics file {}", self.stats_file.display())
        })?;
        parse_stats(&text).context("sipp's statistics have an unexpected format")
    }
}

impl SippStats {
    pub(crate) fn to_json(self) -> Value {
        json!({
            "calls": self.calls,
            "ended_well": self.successful,
            "retransmissions": self.retransmissions,
        })
    }
}

/// Parses the last line of sipp's statistics file.
fn parse_stats(csv: &str) -> Option<SippStats> {
    let mut lines = csv.lines();
    let names: Vec<&str> = lines.next()?.split(';').collect();
    let values: Vec<&str> = lines.next_back()?.split(';').collect();
    let value = |name: &str| {
        let column = names.iter().position(|header| *header == name)?;
        values.get(column)?.parse().ok()
    };
    Some(SippStats {
        calls: value("TotalCallCreated")?,
        successful: value("SuccessfulCall(C)")?,
        retransmissions: value("Retransmissions(C)")?,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_the_last_line_of_stats() {
        let csv = "A;TotalCallCreated;SuccessfulCall(C);Retransmissions(C);\n\
                   x;1;0;0;\nx;12;11;3;\n";
        assert_eq!(
            parse_stats(csv),
            Some(SippStats { calls: 12, successful: 11, retransmissions: 3 })
        );
        assert_eq!(parse_stats("A;B\n1;2\n"), None);
    }
}
