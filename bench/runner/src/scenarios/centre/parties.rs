//! The callers and the agents' phones. They use only SIP and RTP, so they suit any engine.

use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::path::Path;
use std::time::Duration;

use anyhow::{Result, ensure};

use crate::harness::centre::HOTLINE;
use crate::harness::far_end::{CALLEE, Codec, callee_options, free_udp};
use crate::harness::sipp::Sipp;

pub(super) const SIP_PASSWORD: &str = "benchmark-phone-password";
/// The talk time that results from [`TALK_PAUSE`].
pub(super) const TALK_S: u32 = 10;
/// The agent's phone rings for the first 300 ms.
const TALK_PAUSE: &str = r#"<pause distribution="uniform" min="10200" max="10500"/>"#;
/// The time over which [`HeldCalls`] adds calls, or longer if that exceeds [`MAX_ADDED_PER_S`].
const GROW_S: u32 = 2;
const MAX_ADDED_PER_S: u32 = 40;
const HANG_UP_INTERVAL: Duration = Duration::from_millis(8);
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

/// Registers a phone on `ip` for each user. The phones answer every call and echo its audio,
/// or have it sent to `echo`.
pub(super) fn start_phones(
    folder: &Path,
    ip: IpAddr,
    engine: SocketAddr,
    users: &[String],
    echo: Option<SocketAddr>,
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
    let media = callee_options(echo.unwrap_or(SocketAddr::new(ip, ECHO_PORT)), Codec::Pcma);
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
        let play =
            format!(r#"<nop><action><exec rtp_stream="{},-1,8"/></action></nop>"#, audio.display());
        let scenario = caller_scenario(("[local_ip]", "[rtpstream_audio_port]"), &play, TALK_PAUSE);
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

/// Calls to the hotline that stay up until they are hung up. Another process handles their audio.
pub(super) struct HeldCalls {
    sipp: Sipp,
    socket: UdpSocket,
    /// sipp's remote control.
    control: SocketAddr,
    calls: u32,
}

impl HeldCalls {
    /// Starts without calls.
    pub(super) fn start(
        folder: &Path,
        trunk: SocketAddr,
        engine: SocketAddr,
        media: SocketAddr,
    ) -> Result<Self> {
        let (ip, port) = (media.ip().to_string(), media.port().to_string());
        let scenario = caller_scenario((&ip, &port), "", r#"<recv request="MESSAGE"/>"#);
        let (socket, control) = (UdpSocket::bind((trunk.ip(), 0))?, free_udp(trunk.ip())?);
        let options = format!(
            "{engine} -s {HOTLINE} -r 0 -cid_str held-%u -mi {} -cp {}",
            trunk.ip(),
            control.port()
        );
        let mut sipp = Sipp::start(&folder.join("callers"), &scenario, trunk, options.split(' '))?;
        sipp.wait_for_port(control)?;
        Ok(Self { sipp, socket, control, calls: 0 })
    }

    /// Returns when the last call has been placed.
    pub(super) fn grow_to(&mut self, calls: u32) -> Result<()> {
        let added = calls - std::mem::replace(&mut self.calls, calls);
        let per_s = added.div_ceil(GROW_S).min(MAX_ADDED_PER_S);
        for command in [format!("cset rate {per_s}"), format!("cset limit {calls}")] {
            self.socket.send_to(command.as_bytes(), self.control)?;
        }
        std::thread::sleep(Duration::from_secs(added.into()) / per_s);
        Ok(())
    }

    /// Returns the number of calls that were placed.
    pub(super) fn hang_up(self) -> Result<u32> {
        // sipp places no more calls, and exits after the last one.
        self.socket.send_to(b"q", self.control)?;
        for call in 1..=self.calls {
            std::thread::sleep(HANG_UP_INTERVAL);
            let cue = format!(
                "MESSAGE sip:caller SIP/2.0\r\nTo: <sip:caller>\r\n\
                 Call-ID: held-{call}\r\nCSeq: 1 MESSAGE\r\n\r\n"
            );
            self.socket.send_to(cue.as_bytes(), self.sipp.address)?;
        }
        self.sipp.stop()?;
        Ok(self.calls)
    }
}

fn caller_scenario((ip, port): (&str, &str), start_audio: &str, talk: &str) -> String {
    include_str!("caller.xml")
        .replace("@MEDIA_IP", ip)
        .replace("@MEDIA_PORT", port)
        .replace("@START_AUDIO", start_audio)
        .replace("@TALK", talk)
}
