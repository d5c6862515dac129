//! The called side: sipp answers the calls, and a media tool sends and receives their RTP.

use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result};
use serde_json::{Value, json};

use super::Tools;
use super::child::ChildProcess;

const SIGNALLING_IP: IpAddr = IpAddr::V4(std::net::Ipv4Addr::new(127, 0, 77, 2));
pub(crate) const MEDIA_IP: IpAddr = IpAddr::V4(std::net::Ipv4Addr::new(127, 0, 77, 3));
/// The time allowed for sipp's last responses.
const SIPP_EXIT_TIMEOUT: Duration = Duration::from_secs(3);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum MediaMode {
    /// Measures incoming packets and echoes them.
    Echo,
    /// Sends its own packets and times their return.
    Talker,
}

/// One side of the calls: a running media tool, and the settings to start sipp with.
pub(crate) struct FarEnd<'a> {
    tools: &'a Tools,
    /// Distinguishes this side's files from another's.
    name: &'static str,
    codec: Codec,
    media: ChildProcess,
    pub(crate) media_address: SocketAddr,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Codec {
    Pcma,
    Pcmu,
}

/// A sipp process that answers calls.
pub(crate) struct SippServer {
    sipp: ChildProcess,
    stats_file: std::path::PathBuf,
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

impl<'a> FarEnd<'a> {
    /// Starts the callees' side with an echoing media tool.
    pub(crate) fn start(tools: &'a Tools) -> Result<Self> {
        Self::start_named(tools, "callee", MediaMode::Echo)
    }

    /// Starts a side with the given name and media mode.
    pub(crate) fn start_named(
        tools: &'a Tools,
        name: &'static str,
        media: MediaMode,
    ) -> Result<Self> {
        let media_address = free_udp(MEDIA_IP)?;
        let program = match media {
            MediaMode::Echo => "callee",
            MediaMode::Talker => "talker",
        };
        let arguments = [program.to_owned(), "--listen".into(), media_address.to_string()];
        let log = tools.out_dir.join(format!("{name}.log"));
        let media = ChildProcess::start_and_wait("the media tool", &tools.bench, arguments, &log)?;
        Ok(Self { tools, name, codec: Codec::Pcma, media, media_address })
    }

    /// Sets the codec for sipp processes started later.
    pub(crate) fn set_codec(&mut self, codec: Codec) {
        self.codec = codec;
    }

    /// Starts sipp to answer at most `calls` calls.
    pub(crate) fn answer(&mut self, calls: u32) -> Result<SippServer> {
        self.answer_as(self.name, calls)
    }

    /// Like `answer`, with other file names, so that two sipp processes can run at once.
    pub(crate) fn answer_as(&mut self, name: &str, calls: u32) -> Result<SippServer> {
        self.media.send_line("forget")?;
        let address = free_udp(SIGNALLING_IP)?;
        let folder = &self.tools.out_dir;
        let scenario = folder.join(format!("{name}.xml"));
        std::fs::write(&scenario, include_str!("callee.xml"))
            .with_context(|| format!("cannot write {}", scenario.display()))?;
        let stats_file = folder.join(format!("{name}.csv"));
        // The file may not exist.
        let _ = std::fs::remove_file(&stats_file);
        let sipp = xtask::provision::find("sipp").context("`sipp` is not installed")?;
        let path = |path: &Path| path.to_string_lossy().into_owned();
        let arguments = [
            "-sf".to_owned(),
            path(&scenario),
            "-i".into(),
            address.ip().to_string(),
            "-p".into(),
            address.port().to_string(),
            "-key".into(),
            "hear_ip".into(),
            self.media_address.ip().to_string(),
            "-key".into(),
            "hear_port".into(),
            self.media_address.port().to_string(),
            "-key".into(),
            "codec".into(),
            match self.codec {
                Codec::Pcma => "8",
                Codec::Pcmu => "0",
            }
            .into(),
            "-m".into(),
            calls.to_string(),
            "-l".into(),
            "20000".into(),
            "-buff_size".into(),
            "4000000".into(),
            "-trace_stat".into(),
            "-stf".into(),
            path(&stats_file),
            "-fd".into(),
            "1".into(),
            "-nd".into(),
            "-nostdin".into(),
        ];
        let mut sipp = ChildProcess::start(
            "sipp",
            &sipp,
            arguments,
            &folder.join(format!("{name}_sipp.log")),
        )?;
        wait_until_bound(address, &mut sipp)?;
        Ok(SippServer { sipp, stats_file, address })
    }

    /// Starts a new packet measurement.
    pub(crate) fn reset(&mut self) -> Result<()> {
        self.media.send_line("reset")
    }

    /// Sends a command to the media tool.
    pub(crate) fn send_command(&mut self, command: &str) -> Result<()> {
        self.media.send_line(command)
    }

    pub(crate) fn set_echo(&mut self, on: bool) -> Result<()> {
        self.media.send_line(if on { "echo on" } else { "echo off" })
    }

    /// Returns the packet stats since the last reset.
    pub(crate) fn media_stats(&mut self) -> Result<Value> {
        self.media.send_line("report")?;
        self.media.next_message(Duration::from_secs(10))
    }
}

impl SippServer {
    /// Stops sipp and returns its final stats.
    pub(crate) fn stop(mut self) -> Result<SippStats> {
        self.sipp.wait_for_exit(SIPP_EXIT_TIMEOUT);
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

/// Returns a UDP address on `ip` that is currently free.
pub(crate) fn free_udp(ip: IpAddr) -> Result<SocketAddr> {
    let socket = UdpSocket::bind((ip, 0)).with_context(|| format!("cannot bind to {ip}"))?;
    Ok(socket.local_addr()?)
}

/// Waits until sipp has bound its port.
fn wait_until_bound(address: SocketAddr, sipp: &mut ChildProcess) -> Result<()> {
    for _ in 0..200 {
        anyhow::ensure!(sipp.is_running(), "sipp exited immediately: check it with `sipp -v`");
        if UdpSocket::bind(address).is_err() {
            return Ok(());
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    anyhow::bail!("sipp is not listening on {address}")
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
