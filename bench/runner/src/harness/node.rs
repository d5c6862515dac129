//! The node under test: `yunling serve` in its own directory, with its limits raised.

use std::io::{Read as _, Write as _};
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use serde_json::json;

use super::child::ChildProcess;
use super::far_end::free_udp;
use super::usage::Usage;
use super::{Tools, probe};

const NODE_IP: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 77, 1));
pub(crate) const CUSTOMER_IP: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 77, 4));
/// The tenant's identifiers, which are arbitrary.
pub(crate) const ACCOUNT: &str = "abcdefghijklmnopqrstuvwxyz012345";
pub(crate) const TOKEN: &str = "0123456789abcdef0123456789abcdef";
pub(crate) const APPID: &str = "11111111111111111111111111111111";
pub(crate) const CONTENT: &str = "prompt.wav";
const CONFIG_FILE: &str = "yunling.yaml";
const START_TIMEOUT: Duration = Duration::from_secs(60);

/// A node's configuration for one benchmark.
pub(crate) struct NodeSetup<'a> {
    /// The database URL; `None` for a new SQLite file.
    pub(crate) database: Option<&'a str>,
    pub(crate) trunk: SocketAddr,
    /// The trunk's limit on concurrent calls; `None` for no limit.
    pub(crate) trunk_calls: Option<u32>,
    pub(crate) prompt_s: f64,
}

/// A running node.
pub(crate) struct NodeProcess {
    process: ChildProcess,
    pub(crate) http: SocketAddr,
    pub(crate) sip: SocketAddr,
    /// The directory with its configuration, resources and data.
    pub(crate) folder: PathBuf,
}

impl NodeProcess {
    /// Starts a node whose callbacks go to `receiver`.
    pub(crate) fn start(
        tools: &Tools,
        setup: &NodeSetup<'_>,
        receiver: SocketAddr,
    ) -> Result<Self> {
        Self::start_with(tools, setup, receiver, &[])
    }

    /// Like `start`, with extra resources in the account.
    pub(crate) fn start_with(
        tools: &Tools,
        setup: &NodeSetup<'_>,
        receiver: SocketAddr,
        resources: &[(&str, serde_json::Value)],
    ) -> Result<Self> {
        Self::start_at(NODE_IP, tools, setup, receiver, resources)
    }

    /// Like `start_with`, on an address of its own, so that independent nodes can run at once.
    pub(crate) fn start_at(
        ip: IpAddr,
        tools: &Tools,
        setup: &NodeSetup<'_>,
        receiver: SocketAddr,
        resources: &[(&str, serde_json::Value)],
    ) -> Result<Self> {
        let mut tenant = tenant(receiver, setup);
        for (kind, documents) in resources {
            tenant["accounts"][0][kind] = documents.clone();
        }
        let folder = new_folder(tools, "node")?;
        let (http, sip) = (free_tcp(ip)?, free_udp(ip)?);
        // JSON is YAML.
        write(&folder.join(CONFIG_FILE), &settings(http, sip, setup).to_string())?;
        write(&folder.join("tenant.yaml"), &tenant.to_string())?;
        std::fs::write(folder.join(CONTENT), tone_wav(setup.prompt_s))?;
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
            serde_json::from_slice(&std::fs::read(self.config_file())?)?;
        settings["node"] = format!("10{index:03}").into();
        settings["http"]["listen"] = http.to_string().into();
        settings["sip"]["listen"] = json!([format!("udp:{sip}")]);
        settings["rtp"]["address"] = ip.to_string().into();
        settings["resources"] = json!([]);
        write(&folder.join(CONFIG_FILE), &settings.to_string())?;
        std::fs::create_dir(folder.join("data"))?;
        std::fs::copy(self.folder.join("data/secret.key"), folder.join("data/secret.key"))?;
        let process = serve(tools, &folder, http, &name)?;
        Ok(Self { process, http, sip, folder })
    }

    /// Returns the node's resource usage so far.
    pub(crate) fn usage(&self) -> Result<Usage> {
        self.process.usage()
    }

    pub(crate) fn config_file(&self) -> PathBuf {
        self.folder.join(CONFIG_FILE)
    }

    pub(crate) fn pid(&self) -> u32 {
        self.process.pid()
    }
}

impl Drop for NodeProcess {
    fn drop(&mut self) {
        self.process.kill();
        // The directory is inside the target directory, and the next run recreates it.
        let _ = std::fs::remove_dir_all(&self.folder);
    }
}

/// One or more running nodes, and a customer process.
pub(crate) struct Testbed {
    pub(crate) first: NodeProcess,
    /// The other nodes of the cluster.
    others: Vec<NodeProcess>,
    pub(crate) customer: ChildProcess,
    /// The `yunling-bench` arguments that give the node's address and credentials.
    pub(crate) api_args: Vec<String>,
}

impl Testbed {
    /// Starts one node and its customer.
    pub(crate) fn start(tools: &Tools, setup: &NodeSetup<'_>) -> Result<Self> {
        Self::start_cluster(tools, setup, 1)
    }

    /// Starts `count` nodes, and a customer that spreads its requests over them.
    pub(crate) fn start_cluster(tools: &Tools, setup: &NodeSetup<'_>, count: u8) -> Result<Self> {
        let receiver = free_tcp(CUSTOMER_IP)?;
        let first = NodeProcess::start(tools, setup, receiver)?;
        let others: Vec<_> =
            (1..count).map(|index| first.join(tools, index)).collect::<Result<_>>()?;
        let mut api_args = Vec::new();
        for (name, value) in [
            ("--api", first.http.to_string()),
            ("--account", ACCOUNT.to_owned()),
            ("--token", TOKEN.to_owned()),
            ("--appid", APPID.to_owned()),
            ("--content", CONTENT.to_owned()),
        ] {
            api_args.extend([name.to_owned(), value]);
        }
        let mut arguments = vec!["customer".to_owned()];
        arguments.extend(api_args.iter().cloned());
        for other in &others {
            arguments.extend(["--api".to_owned(), other.http.to_string()]);
        }
        arguments.extend(["--receive".to_owned(), receiver.to_string()]);
        let log = tools.out_dir.join("customer.log");
        let customer = ChildProcess::start_and_wait("the customer", &tools.bench, arguments, &log)?;
        Ok(Self { first, others, customer, api_args })
    }

    /// Starts another node, which gets no requests. `index` counts from 1.
    pub(crate) fn join(&self, tools: &Tools, index: u8) -> Result<NodeProcess> {
        self.first.join(tools, index)
    }

    /// Sends SIGKILL to the first node.
    pub(crate) fn kill_first(&mut self) {
        self.first.process.kill();
    }

    /// Returns each node's resource usage so far.
    pub(crate) fn usages(&self) -> Result<Vec<Usage>> {
        std::iter::once(&self.first).chain(&self.others).map(NodeProcess::usage).collect()
    }

    /// Returns the first node's resource usage so far.
    pub(crate) fn usage(&self) -> Result<Usage> {
        self.first.usage()
    }
}

fn new_folder(tools: &Tools, name: &str) -> Result<PathBuf> {
    let folder = tools.out_dir.join(format!("{name}-{}", std::process::id()));
    // A killed run with the same PID may have left it.
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder)?;
    Ok(folder)
}

/// Starts the node that `folder` configures, and waits until it is healthy.
fn serve(tools: &Tools, folder: &Path, http: SocketAddr, name: &str) -> Result<ChildProcess> {
    let (config, log) = (folder.join(CONFIG_FILE), tools.out_dir.join(format!("{name}.log")));
    let preload = format!("LD_PRELOAD={}", probe::build(folder)?.display());
    let arguments: [&Path; 5] =
        [preload.as_ref(), &tools.yunling, "serve".as_ref(), "--config".as_ref(), &config];
    let mut process = ChildProcess::start("yunling", Path::new("env"), arguments, &log)?;
    wait_until_healthy(http, &mut process, &log)?;
    Ok(process)
}

fn settings(http: SocketAddr, sip: SocketAddr, setup: &NodeSetup<'_>) -> serde_json::Value {
    json!({
        "node": "10000",
        "data_dir": "./data",
        "database": { "url": setup.database.unwrap_or("sqlite://./data/yunling.db") },
        "http": { "listen": http.to_string() },
        "sip": {
            "listen": [format!("udp:{sip}")],
            // All phones share one address.
            "flood": { "per_source_per_s": 10_000, "burst": 10_000 },
        },
        "rtp": { "address": sip.ip().to_string(), "ports": "10000-59999" },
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
        // The engine alone and the reference engine play only the prompt.
        "speech": { "lead_in_ms": 0, "lead_out_ms": 0 },
        "resources": ["./tenant.yaml"],
        "log": { "filter": "warn" },
    })
}

fn tenant(receiver: SocketAddr, setup: &NodeSetup<'_>) -> serde_json::Value {
    let mut trunk = json!({
        "name": "callees",
        "uri": format!("sip:{};transport=udp", setup.trunk),
        "number_format": "national",
        // The callees respond only to calls.
        "probe_s": 0,
    });
    if let Some(calls) = setup.trunk_calls {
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

/// Generates a tone as a WAV file (RIFF, 16-bit, mono, 8 kHz).
fn tone_wav(seconds: f64) -> Vec<u8> {
    let samples = (seconds * 8_000.0) as u32;
    let bytes = samples * 2;
    let mut wav = Vec::with_capacity(44 + bytes as usize);
    wav.extend_from_slice(b"RIFF");
    wav.extend_from_slice(&(36 + bytes).to_le_bytes());
    wav.extend_from_slice(b"WAVEfmt ");
    wav.extend_from_slice(&16_u32.to_le_bytes());
    for field in [1_u16, 1] {
        wav.extend_from_slice(&field.to_le_bytes()); // PCM, one channel
    }
    wav.extend_from_slice(&8_000_u32.to_le_bytes());
    wav.extend_from_slice(&16_000_u32.to_le_bytes());
    for field in [2_u16, 16] {
        wav.extend_from_slice(&field.to_le_bytes()); // bytes and bits per sample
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

pub(crate) fn free_tcp(ip: IpAddr) -> Result<SocketAddr> {
    let listener = TcpListener::bind((ip, 0)).with_context(|| format!("cannot bind to {ip}"))?;
    Ok(listener.local_addr()?)
}

fn wait_until_healthy(http: SocketAddr, process: &mut ChildProcess, log: &Path) -> Result<()> {
    let deadline = Instant::now() + START_TIMEOUT;
    while Instant::now() < deadline {
        if !process.is_running() {
            bail!("yunling did not start; its output is in {}", log.display());
        }
        if is_healthy(http).unwrap_or(false) {
            return Ok(());
        }
        std::thread::sleep(Duration::from_millis(100));
    }
    bail!("yunling was not healthy within {} s", START_TIMEOUT.as_secs())
}

fn is_healthy(http: SocketAddr) -> std::io::Result<bool> {
    let mut stream = TcpStream::connect(http)?;
    stream.set_read_timeout(Some(Duration::from_secs(5)))?;
    stream.write_all(b"GET /healthz HTTP/1.0\r\n\r\n")?;
    let mut response = String::new();
    stream.read_to_string(&mut response)?;
    Ok(response.split_ascii_whitespace().nth(1) == Some("200"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wav_header_matches_data_length() {
        let wav = tone_wav(0.5);
        assert_eq!(wav.len(), 44 + 8_000);
        assert_eq!(wav[40..44], 8_000_u32.to_le_bytes());
        assert_eq!(&wav[..4], b"RIFF");
    }
}
