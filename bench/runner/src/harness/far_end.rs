//! The called side: sipp answers the calls, and a media tool sends and receives their RTP.

use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, bail};
use serde_json::Value;

use super::child::ChildProcess;
use super::sipp::Sipp;
use super::{Tools, log_progress, usage};

pub(crate) const CALLEE: &str = include_str!("callee.xml");
const SIGNALLING_IP: IpAddr = IpAddr::V4(std::net::Ipv4Addr::new(127, 0, 77, 2));
pub(crate) const MEDIA_IP: IpAddr = IpAddr::V4(std::net::Ipv4Addr::new(127, 0, 77, 3));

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
    pub(crate) fn answer(&mut self, calls: u32) -> Result<Sipp> {
        self.answer_as(self.name, calls)
    }

    /// Like `answer`, with other file names, so that two sipp processes can run at once.
    pub(crate) fn answer_as(&mut self, name: &str, calls: u32) -> Result<Sipp> {
        self.media.send_line("forget")?;
        let address = free_udp(SIGNALLING_IP)?;
        let options = format!("{} -m {calls}", callee_options(self.media_address, self.codec));
        Sipp::start(&self.tools.out_dir.join(name), CALLEE, address, options.split(' '))?
            .listening()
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

    /// The media tool's process ID.
    pub(crate) fn pid(&self) -> u32 {
        self.media.pid()
    }

    /// Keeps an engine with hundreds of busy threads from starving the media tool.
    pub(crate) fn raise_priority(&mut self) -> Result<()> {
        // The tool responds once all its threads have started.
        self.media_stats()?;
        let threads = usage::threads(self.pid())?.into_keys().map(|id| id.to_string());
        if !Command::new("renice")
            .args(["-n", "-15", "-p"])
            .args(threads)
            .output()?
            .status
            .success()
        {
            log_progress("the media tool runs at normal priority; raising it needs root");
        }
        Ok(())
    }

    /// Returns how many packets have found the media tool's socket full (proc_net(5)).
    pub(crate) fn dropped(&self) -> Result<u64> {
        let SocketAddr::V4(address) = self.media_address else { bail!("expected an IPv4 address") };
        let local =
            format!(": {:08X}:{:04X} ", u32::from_ne_bytes(address.ip().octets()), address.port());
        let sockets = std::fs::read_to_string("/proc/net/udp")?;
        let line = sockets.lines().find(|line| line.contains(&local));
        let drops = line.and_then(|line| line.split_ascii_whitespace().next_back()?.parse().ok());
        drops.context("the media tool's socket is not in /proc/net/udp")
    }

    /// Returns the packet stats since the last reset.
    pub(crate) fn media_stats(&mut self) -> Result<Value> {
        self.media.send_line("report")?;
        self.media.next_message(Duration::from_secs(10))
    }
}

/// The sipp options that make [`CALLEE`] answer with this media address and codec.
pub(crate) fn callee_options(media: SocketAddr, codec: Codec) -> String {
    let payload_type = match codec {
        Codec::Pcma => 8,
        Codec::Pcmu => 0,
    };
    format!("-key hear_ip {} -key hear_port {} -key codec {payload_type}", media.ip(), media.port())
}

/// Returns a UDP address on `ip` that is currently free.
pub(crate) fn free_udp(ip: IpAddr) -> Result<SocketAddr> {
    let socket = UdpSocket::bind((ip, 0)).with_context(|| format!("cannot bind to {ip}"))?;
    Ok(socket.local_addr()?)
}
