//! The product under load: `yunling serve` in a folder of its own, its limits lifted.

use std::io::{Read as _, Write as _};
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use serde_json::json;

use super::Tools;
use super::callees::free_udp;
use super::child::Program;
use super::usage::Usage;

/// Where it listens, for customers, carriers and callees.
const NODE: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 77, 1));
/// Where its customer listens.
pub(super) const CUSTOMER: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 77, 4));
/// The tenant's names; any do.
pub(super) const ACCOUNT: &str = "abcdefghijklmnopqrstuvwxyz012345";
pub(super) const TOKEN: &str = "0123456789abcdef0123456789abcdef";
pub(super) const APPID: &str = "11111111111111111111111111111111";
pub(super) const CONTENT: &str = "prompt.wav";
const SETTINGS: &str = "yunling.yaml";
/// How long a start may take.
const START: Duration = Duration::from_secs(60);

/// How a node is set up for a part.
pub(super) struct SetUp<'a> {
    /// The database's address; a new SQLite file where absent.
    pub(super) database: Option<&'a str>,
    /// The trunk's address.
    pub(super) trunk: SocketAddr,
    /// Calls that the trunk takes at once; absent: any number.
    pub(super) trunk_calls: Option<u32>,
    /// Length of what is played.
    pub(super) prompt_s: f64,
}

/// A node that runs.
pub(super) struct Platform {
    process: Program,
    /// Where it answers.
    pub(super) http: SocketAddr,
    pub(super) sip: SocketAddr,
    /// Its settings, documents and data.
    pub(super) folder: PathBuf,
}

impl Platform {
    /// Starts one whose callbacks go to `receiver`.
    pub(super) fn start(tools: &Tools, set_up: &SetUp<'_>, receiver: SocketAddr) -> Result<Self> {
        Self::start_with(tools, set_up, receiver, &[])
    }

    /// The same, with more resources in its account.
    pub(super) fn start_with(
        tools: &Tools,
        set_up: &SetUp<'_>,
        receiver: SocketAddr,
        resources: &[(&str, serde_json::Value)],
    ) -> Result<Self> {
        let mut tenant = tenant(receiver, set_up);
        for (kind, documents) in resources {
            tenant["accounts"][0][kind] = documents.clone();
        }
        let folder = new_folder(tools, "node")?;
        let (http, sip) = (free_tcp(NODE)?, free_udp(NODE)?);
        // JSON is YAML.
        write(&folder.join(SETTINGS), &settings(http, sip, set_up).to_string())?;
        write(&folder.join("tenant.yaml"), &tenant.to_string())?;
        std::fs::write(folder.join(CONTENT), tone_wav(set_up.prompt_s))?;
        let process = serve(tools, &folder, http, "node")?;
        Ok(Self { process, http, sip, folder })
    }

    /// Starts another node on this one's PostgreSQL database. `index` counts from 1.
    fn join(&self, tools: &Tools, index: u8) -> Result<Self> {
        let name = format!("node{index}");
        let folder = new_folder(tools, &name)?;
        let ip = IpAddr::V4(Ipv4Addr::new(127, 0, 77, 10 + index));
        let (http, sip) = (free_tcp(ip)?, free_udp(ip)?);
        let mut settings: serde_json::Value =
            serde_json::from_slice(&std::fs::read(self.folder.join(SETTINGS))?)?;
        settings["node"] = format!("10{index:03}").into();
        settings["http"]["listen"] = http.to_string().into();
        settings["sip"]["listen"] = json!([format!("udp:{sip}")]);
        settings["rtp"]["address"] = ip.to_string().into();
        settings["resources"] = json!([]);
        write(&folder.join(SETTINGS), &settings.to_string())?;
        std::fs::create_dir(folder.join("data"))?;
        std::fs::copy(self.folder.join("data/secret.key"), folder.join("data/secret.key"))?;
        let process = serve(tools, &folder, http, &name)?;
        Ok(Self { process, http, sip, folder })
    }

    /// What it has used so far.
    pub(super) fn usage(&self) -> Result<Usage> {
        self.process.usage()
    }
}

impl Drop for Platform {
    fn drop(&mut self) {
        self.process.kill();
        // It is in the target directory, and made anew by the next run.
        let _ = std::fs::remove_dir_all(&self.folder);
    }
}

/// A node that runs, and its customer.
pub(super) struct Node {
    platform: Platform,
    /// The other nodes of its cluster.
    others: Vec<Platform>,
    pub(super) customer: Program,
    /// The arguments by which a program of the bench finds and enters it.
    pub(super) access: Vec<String>,
}

impl Node {
    /// Starts both.
    pub(super) fn start(tools: &Tools, set_up: &SetUp<'_>) -> Result<Self> {
        Self::start_cluster(tools, set_up, 1)
    }

    /// Starts `count` nodes, and a customer who sends requests to each in turn.
    pub(super) fn start_cluster(tools: &Tools, set_up: &SetUp<'_>, count: u8) -> Result<Self> {
        let receiver = free_tcp(CUSTOMER)?;
        let platform = Platform::start(tools, set_up, receiver)?;
        let others: Vec<_> =
            (1..count).map(|index| platform.join(tools, index)).collect::<Result<_>>()?;
        let mut access = Vec::new();
        for (name, value) in [
            ("--api", platform.http.to_string()),
            ("--account", ACCOUNT.to_owned()),
            ("--token", TOKEN.to_owned()),
            ("--appid", APPID.to_owned()),
            ("--content", CONTENT.to_owned()),
        ] {
            access.extend([name.to_owned(), value]);
        }
        let mut arguments = vec!["customer".to_owned()];
        arguments.extend(access.iter().cloned());
        for other in &others {
            arguments.extend(["--api".to_owned(), other.http.to_string()]);
        }
        arguments.extend(["--receive".to_owned(), receiver.to_string()]);
        let log = tools.out.join("customer.log");
        let customer = Program::ready("the customer", &tools.bench, arguments, &log)?;
        Ok(Self { platform, others, customer, access })
    }

    /// Starts another node, which gets no requests. `index` counts from 1.
    pub(super) fn join(&self, tools: &Tools, index: u8) -> Result<Platform> {
        self.platform.join(tools, index)
    }

    /// Sends SIGKILL to the first node.
    pub(super) fn kill_first(&mut self) {
        self.platform.process.kill();
    }

    /// What each node has used so far.
    pub(super) fn usages(&self) -> Result<Vec<Usage>> {
        std::iter::once(&self.platform).chain(&self.others).map(Platform::usage).collect()
    }

    /// What the node has used so far.
    pub(super) fn usage(&self) -> Result<Usage> {
        self.platform.usage()
    }
}

fn new_folder(tools: &Tools, name: &str) -> Result<PathBuf> {
    let folder = tools.out.join(format!("{name}-{}", std::process::id()));
    // Left by a run that was killed, under a number that has come again.
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder)?;
    Ok(folder)
}

/// Starts the node that `folder` configures, and waits until it is healthy.
fn serve(tools: &Tools, folder: &Path, http: SocketAddr, name: &str) -> Result<Program> {
    let (config, log) = (folder.join(SETTINGS), tools.out.join(format!("{name}.log")));
    let arguments = ["serve".as_ref(), "--config".as_ref(), config.as_os_str()];
    let mut process = Program::start("yunling", &tools.yunling, arguments, &log)?;
    wait_until_healthy(http, &mut process, &log)?;
    Ok(process)
}

fn settings(http: SocketAddr, sip: SocketAddr, set_up: &SetUp<'_>) -> serde_json::Value {
    json!({
        "node": "10000",
        "data_dir": "./data",
        "database": { "url": set_up.database.unwrap_or("sqlite://./data/yunling.db") },
        "http": { "listen": http.to_string() },
        "sip": {
            "listen": [format!("udp:{sip}")],
            // All phones share one address.
            "flood": { "per_source_per_s": 10_000, "burst": 10_000 },
        },
        "rtp": { "address": NODE.to_string(), "ports": "10000-59999" },
        "callbacks": {
            "allow": ["127.0.0.0/8"],
            "max_in_flight": 4_096,
            "max_in_flight_per_endpoint": 512,
        },
        "calls": {
            "no_reply_ms": 32_000,
            "queue_max_len": 10_000_000,
            "queue_max_wait": { "notices_s": 3_600 },
        },
        // The engine alone and the peer play only the prompt.
        "speech": { "lead_in_ms": 0, "lead_out_ms": 0 },
        "resources": ["./tenant.yaml"],
        "log": { "filter": "warn" },
    })
}

fn tenant(receiver: SocketAddr, set_up: &SetUp<'_>) -> serde_json::Value {
    let mut trunk = json!({
        "name": "callees",
        "uri": format!("sip:{};transport=udp", set_up.trunk),
        "number_format": "national",
        // The callees answer calls alone.
        "probe_s": 0,
    });
    if let Some(calls) = set_up.trunk_calls {
        trunk["max_calls"] = calls.into();
    }
    json!({
        "trunks": [trunk],
        "accounts": [{
            "sid": ACCOUNT,
            "token": TOKEN,
            "name": "Bench",
            "caller_ids": [{ "number": "01080001001", "trunks": ["callees"] }],
            "applications": [{
                "sid": APPID,
                "name": "bench",
                "notice_url": format!("http://{receiver}/notice"),
                "media": [{ "name": CONTENT, "file": format!("./{CONTENT}") }],
            }],
        }],
    })
}

/// A WAV file (RIFF, 16 bit, mono, 8 kHz) of a tone.
fn tone_wav(seconds: f64) -> Vec<u8> {
    let samples = (seconds * 8_000.0) as u32;
    let bytes = samples * 2;
    let mut wav = Vec::with_capacity(44 + bytes as usize);
    wav.extend_from_slice(b"RIFF");
    wav.extend_from_slice(&(36 + bytes).to_le_bytes());
    wav.extend_from_slice(b"WAVEfmt ");
    wav.extend_from_slice(&16_u32.to_le_bytes());
    for half in [1_u16, 1] {
        wav.extend_from_slice(&half.to_le_bytes()); // PCM, one channel
    }
    wav.extend_from_slice(&8_000_u32.to_le_bytes());
    wav.extend_from_slice(&16_000_u32.to_le_bytes());
    for half in [2_u16, 16] {
        wav.extend_from_slice(&half.to_le_bytes()); // bytes a sample, bits
    }
    wav.extend_from_slice(b"data");
    wav.extend_from_slice(&bytes.to_le_bytes());
    for sample in 0..samples {
        let phase = f64::from(sample) * 440.0 / 8_000.0 * std::f64::consts::TAU;
        wav.extend_from_slice(&((phase.sin() * 8_000.0) as i16).to_le_bytes());
    }
    wav
}

fn write(path: &Path, text: &str) -> Result<()> {
    std::fs::write(path, text).with_context(|| format!("cannot write {}", path.display()))
}

pub(super) fn free_tcp(ip: IpAddr) -> Result<SocketAddr> {
    let listener = TcpListener::bind((ip, 0)).with_context(|| format!("cannot bind to {ip}"))?;
    Ok(listener.local_addr()?)
}

fn wait_until_healthy(http: SocketAddr, process: &mut Program, log: &Path) -> Result<()> {
    let deadline = Instant::now() + START;
    while Instant::now() < deadline {
        if !process.runs() {
            bail!("yunling did not start; what it said is in {}", log.display());
        }
        if is_healthy(http).unwrap_or(false) {
            return Ok(());
        }
        std::thread::sleep(Duration::from_millis(100));
    }
    bail!("yunling was not healthy within {} s", START.as_secs())
}

fn is_healthy(http: SocketAddr) -> std::io::Result<bool> {
    let mut stream = TcpStream::connect(http)?;
    stream.set_read_timeout(Some(Duration::from_secs(5)))?;
    stream.write_all(b"GET /healthz HTTP/1.0\r\n\r\n")?;
    let mut answer = String::new();
    stream.read_to_string(&mut answer)?;
    Ok(answer.split_ascii_whitespace().nth(1) == Some("200"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_recording_is_as_long_as_it_says() {
        let wav = tone_wav(0.5);
        assert_eq!(wav.len(), 44 + 8_000);
        assert_eq!(wav[40..44], 8_000_u32.to_le_bytes());
        assert_eq!(&wav[..4], b"RIFF");
    }
}
