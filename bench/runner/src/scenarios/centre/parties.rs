//! The callers and the agents' phones. They use only SIP and RTP, so they suit any engine.

use std::net::{IpAddr, SocketAddr};
use std::path::Path;
use std::time::Duration;

use anyhow::{Result, ensure};

use crate::harness::centre::HOTLINE;
use crate::harness::far_end::{CALLEE, Codec, callee_options, free_udp};
use crate::harness::sipp::Sipp;

pub(super) const SIP_PASSWORD: &str = "benchmark-phone-password";
/// The talk time that results from caller.xml.
pub(super) const TALK_S: u32 = 10;
/// One period of a 1 kHz tone in A-law.
const TONE: [u8; 8] = [0x34, 0x21, 0x21, 0x34, 0xb4, 0xa1, 0xa1, 0xb4];
/// The time allowed for a registration or a call.
const TIMEOUT: Duration = Duration::from_secs(30);
/// Outside the ephemeral range, because sipp also binds the port two above it.
const ECHO_PORT: u16 = 7_000;

#[derive(Clone, Copy)]
pub(super) struct Load {
    pub(super) calls: u32,
    pub(super) per_s: u32,
}

impl Load {
    /// Enough agents that no caller waits, allowing for ringing and wrap-up.
    pub(super) fn agents(self) -> u32 {
        self.calls.min(self.per_s * (TALK_S + 4))
    }
}

/// Registers a phone on `ip` for each user. The phones answer every call and echo its audio.
pub(super) fn start_phones(
    folder: &Path,
    ip: IpAddr,
    engine: SocketAddr,
    users: &[String],
) -> Result<Sipp> {
    let (address, count) = (free_udp(ip)?, users.len());
    let mut fields = "SEQUENTIAL\n".to_owned();
    for user in users {
        fields += &format!("{user};[authentication username={user} password={SIP_PASSWORD}]\n");
    }
    let file = folder.join("users.csv");
    std::fs::write(&file, fields)?;
    let (options, file) = (format!("{engine} -m {count} -r 500"), file.to_string_lossy());
    let options = options.split(' ').chain(["-inf", &file]);
    let sipp =
        Sipp::start(&folder.join("register"), include_str!("register.xml"), address, options)?;
    let registered = sipp.finish(TIMEOUT)?.successful;
    ensure!(registered == count as u64, "{registered} of {count} phones registered");

    // A sipp process is either a client or a server, so a second one takes over the address.
    let media = callee_options(SocketAddr::new(ip, ECHO_PORT), Codec::Pcma);
    let options = format!("{media} -mi {ip} -mp {ECHO_PORT} -rtp_echo -aa");
    Sipp::start(&folder.join("phones"), CALLEE, address, options.split(' '))?.listening()
}

/// Calls to the hotline, in progress.
pub(super) struct Callers {
    sipp: Sipp,
    load: Load,
}

impl Callers {
    pub(super) fn start(
        folder: &Path,
        trunk: SocketAddr,
        engine: SocketAddr,
        load: Load,
    ) -> Result<Self> {
        let audio = folder.join("tone.alaw");
        std::fs::write(&audio, TONE.repeat(1_000))?;
        let scenario = include_str!("caller.xml").replace("AUDIO_FILE", &audio.to_string_lossy());
        let Load { calls, per_s } = load;
        let options = format!(
            "{engine} -s {HOTLINE} -m {calls} -r {per_s} -mi {} -rtp_threadtasks {calls}",
            trunk.ip()
        );
        let sipp = Sipp::start(&folder.join("callers"), &scenario, trunk, options.split(' '))?;
        Ok(Self { sipp, load })
    }

    /// Waits for the last call to end. Fails unless every call ran to its end.
    pub(super) fn finish(self) -> Result<()> {
        let Load { calls, per_s } = self.load;
        let dialling = Duration::from_secs((calls / per_s).into());
        let completed = self.sipp.finish(dialling + TIMEOUT)?.successful;
        ensure!(completed == u64::from(calls), "{completed} of {calls} calls were completed");
        Ok(())
    }
}
