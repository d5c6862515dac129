//! The carrier simulator as a child process, with waits on its event log.

use std::io::{Read as _, Seek as _, SeekFrom};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use serde_json::Value;
use tempfile::TempDir;
use tokio::net::UdpSocket;

use crate::support::ports::Ports;
use crate::support::process::Process;
use crate::support::{POLL_INTERVAL, TIMEOUT};

/// The interval at which a command is resent, because a datagram may be lost.
const RETRANSMIT_INTERVAL: Duration = Duration::from_millis(500);

/// A running simulator; killed when dropped.
pub(crate) struct Carrier {
    /// Dropped before `folder`, which holds its output.
    process: Process,
    address: SocketAddr,
    folder: TempDir,
    arguments: Vec<String>,
    _ports: Ports,
    /// The number of requests sent, used as the Via branch.
    next_branch: AtomicU32,
    log: Mutex<EventLog>,
}

/// The events read so far.
#[derive(Default)]
struct EventLog {
    offset: u64,
    events: Vec<Value>,
}

impl Carrier {
    /// Starts a simulator with extra command-line `options` (switch/carrier-sim/src/options.rs),
    /// and waits until it is ready.
    pub(crate) async fn start(options: &[&str]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let ports = Ports::claim();
        let (listen, rtp) = (format!("127.0.0.1:{}", ports.nth(0)), ports.rtp());
        let record = folder.path().join("heard");
        let events = folder.path().join("events.jsonl");
        let mut arguments = vec!["carrier-sim", "--listen", &listen, "--rtp", &rtp, "--seed", "1"];
        arguments.extend(["--record", record.to_str().unwrap()]);
        arguments.extend(["--events", events.to_str().unwrap()]);
        arguments.extend(options);
        let process = Process::start("carrier", &arguments, &folder.path().join("carrier.log"));
        let address = listen.parse().unwrap();
        let arguments = arguments.into_iter().map(str::to_owned).collect();
        let log = Mutex::new(EventLog::default());
        let mut carrier = Self {
            address,
            folder,
            arguments,
            _ports: ports,
            next_branch: AtomicU32::new(0),
            process,
            log,
        };
        carrier.wait_until_ready(1).await;
        carrier
    }

    /// Restarts a killed simulator on the same address, appending to the same event log.
    pub(crate) async fn restart(&mut self) {
        assert!(self.process.exited().is_some(), "the simulator is still running");
        let start_count = self.start_count();
        let arguments: Vec<&str> = self.arguments.iter().map(String::as_str).collect();
        let log = self.folder.path().join("carrier.log");
        self.process = Process::start("carrier", &arguments, &log);
        self.wait_until_ready(start_count + 1).await;
    }

    fn start_count(&self) -> usize {
        self.events().iter().filter(|event| event["kind"] == "ready").count()
    }

    async fn wait_until_ready(&mut self, start_count: usize) {
        let deadline = Instant::now() + TIMEOUT;
        while self.start_count() < start_count {
            self.process.assert_running();
            assert!(Instant::now() < deadline, "the simulator was not ready in {TIMEOUT:?}");
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// The SIP address, for UDP and TCP.
    pub(crate) fn address(&self) -> SocketAddr {
        self.address
    }

    /// Sends a command to a number (switch/carrier-sim/src/commands.rs). Panics if it is refused.
    pub(crate) async fn command(&self, number: &str, command: &Value) {
        let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let (local, body) = (socket.local_addr().unwrap(), command.to_string());
        let (simulator, length) = (self.address, body.len());
        // Each command needs its own branch, because a socket's port may be reused.
        let branch = self.next_branch.fetch_add(1, Ordering::Relaxed);
        let message = format!(
            "MESSAGE sip:{number}@{simulator} SIP/2.0\r\n\
             Via: SIP/2.0/UDP {local};branch=z9hG4bKorder{branch}\r\nMax-Forwards: 70\r\n\
             From: <sip:test@{local}>;tag=test\r\nTo: <sip:{number}@{simulator}>\r\n\
             Call-ID: order-{branch}@{local}\r\nCSeq: 1 MESSAGE\r\n\
             Content-Type: application/json\r\nContent-Length: {length}\r\n\r\n{body}"
        );
        let mut response = [0; 2_048];
        let deadline = Instant::now() + TIMEOUT;
        let length = loop {
            socket.send_to(message.as_bytes(), simulator).await.unwrap();
            let received =
                tokio::time::timeout(RETRANSMIT_INTERVAL, socket.recv_from(&mut response)).await;
            if let Ok(received) = received {
                break received.unwrap().0;
            }
            assert!(Instant::now() < deadline, "the simulator did not answer the command");
        };
        let response = String::from_utf8_lossy(&response[..length]);
        let status = response.lines().next().unwrap_or_default();
        assert_eq!(
            status,
            "SIP/2.0 200 OK",
            "{number} cannot {command}: {:?}",
            self.event_kinds(number)
        );
    }

    /// Waits until the log has everything sent to the simulator over UDP so far. An OPTIONS serves
    /// as the marker, because it passes through the same socket and log queue.
    pub(crate) async fn catch_up(&self) {
        let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let (local, simulator) = (socket.local_addr().unwrap(), self.address);
        let branch = self.next_branch.fetch_add(1, Ordering::Relaxed);
        let message = format!(
            "OPTIONS sip:mark@{simulator} SIP/2.0\r\n\
             Via: SIP/2.0/UDP {local};branch=z9hG4bKmark{branch}\r\nMax-Forwards: 70\r\n\
             From: <sip:test@{local}>;tag=test\r\nTo: <sip:mark@{simulator}>\r\n\
             Call-ID: mark-{branch}@{local}\r\nCSeq: 1 OPTIONS\r\nContent-Length: 0\r\n\r\n"
        );
        let (start_index, source) = (self.events().len(), local.to_string());
        let is_mark =
            |event: &Value| event["kind"] == "options_received" && event["source"] == *source;
        let deadline = Instant::now() + TIMEOUT;
        while !self.events()[start_index..].iter().any(is_mark) {
            assert!(Instant::now() < deadline, "the simulator did not log the OPTIONS marker");
            socket.send_to(message.as_bytes(), simulator).await.unwrap();
            tokio::time::sleep(POLL_INTERVAL * 5).await;
        }
    }

    /// The recordings directory.
    pub(crate) fn recordings(&self) -> PathBuf {
        self.folder.path().join("heard")
    }

    /// Sends SIGKILL.
    pub(crate) fn kill_9(&mut self) {
        self.process.kill_9();
    }

    /// Every event so far, in order.
    pub(crate) fn events(&self) -> Vec<Value> {
        let mut log = self.log.lock();
        log.read_new_lines(&self.folder.path().join("events.jsonl"));
        log.events.clone()
    }

    /// The events of calls to or from this number.
    pub(crate) fn events_for(&self, number: &str) -> Vec<Value> {
        self.events().into_iter().filter(|event| event["handset"] == number).collect()
    }

    /// The kinds of the events of calls to or from this number.
    pub(crate) fn event_kinds(&self, number: &str) -> Vec<String> {
        self.events_for(number)
            .iter()
            .filter_map(|event| event["kind"].as_str().map(str::to_owned))
            .collect()
    }

    /// Counts the events of this kind for calls to or from this number.
    pub(crate) fn count(&self, number: &str, kind: &str) -> usize {
        self.events_for(number).iter().filter(|event| event["kind"] == kind).count()
    }

    /// Waits for the first event of this kind for a call to or from this number.
    pub(crate) async fn wait_for(&self, number: &str, kind: &str) -> Value {
        self.wait_until(&format!("{kind} for {number}"), TIMEOUT, |events| {
            events.iter().find(|event| event["handset"] == number && event["kind"] == kind).cloned()
        })
        .await
    }

    /// Waits until `find` returns a value for the events so far. `name` appears in the failure
    /// message.
    pub(crate) async fn wait_until<T>(
        &self,
        name: &str,
        timeout: Duration,
        mut find: impl FnMut(&[Value]) -> Option<T>,
    ) -> T {
        let deadline = Instant::now() + timeout;
        let path = self.folder.path().join("events.jsonl");
        loop {
            {
                let mut log = self.log.lock();
                log.read_new_lines(&path);
                if let Some(found) = find(&log.events) {
                    return found;
                }
                if Instant::now() >= deadline {
                    let last = &log.events[log.events.len().saturating_sub(40)..];
                    panic!("no {name} within {timeout:?}; the last events: {last:#?}");
                }
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Reads the 8 kHz recording named in a call's `ended` event.
    pub(crate) fn recording(ended: &Value) -> Vec<i16> {
        let path = ended["wav"].as_str().expect("an answered call is recorded");
        let mut reader = hound::WavReader::open(PathBuf::from(path)).unwrap();
        assert_eq!((reader.spec().sample_rate, reader.spec().channels), (8_000, 1));
        reader.samples().map(Result::unwrap).collect()
    }
}

impl EventLog {
    /// Reads newly appended lines, leaving an incomplete last line for later.
    fn read_new_lines(&mut self, path: &std::path::Path) {
        let Ok(mut file) = std::fs::File::open(path) else { return };
        file.seek(SeekFrom::Start(self.offset)).unwrap();
        let mut new_bytes = Vec::new();
        file.read_to_end(&mut new_bytes).unwrap();
        for line in new_bytes.split_inclusive(|byte| *byte == b'\n') {
            if line.ends_with(b"\n") {
                self.events.push(serde_json::from_slice(line).unwrap());
                self.offset += line.len() as u64;
            }
        }
    }
}
