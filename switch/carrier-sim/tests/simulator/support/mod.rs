//! Runs the simulator on its own thread and waits on its event log.

#![expect(clippy::unwrap_used, clippy::expect_used, reason = "tests")]

pub(crate) mod caller;

use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::mpsc;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use clap::Parser;
use serde_json::Value;
use tempfile::TempDir;
use yunling_carrier_sim::{Carrier, Options};

/// The limit for every wait. Only a failing test reaches it.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(20);

#[derive(Parser)]
struct Cli {
    #[command(flatten)]
    options: Options,
}

/// A running simulator. Stops when dropped.
pub(crate) struct Sim {
    pub(crate) address: SocketAddr,
    pub(crate) folder: TempDir,
    stop: Option<tokio::sync::oneshot::Sender<()>>,
    thread: Option<JoinHandle<()>>,
}

impl Sim {
    /// Starts the simulator on a free port with these command-line arguments.
    pub(crate) fn start(arguments: &[&str]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let record = folder.path().join("heard");
        let events = folder.path().join("events.jsonl");
        let defaults = ["sim", "--listen", "127.0.0.1:0", "--seed", "1", "--record"];
        let command_line = defaults
            .into_iter()
            .chain([record.to_str().unwrap(), "--events", events.to_str().unwrap()])
            .chain(arguments.iter().copied());
        let options = Cli::parse_from(command_line).options;
        let (address_sender, address) = mpsc::channel();
        let (stop, stopped) = tokio::sync::oneshot::channel::<()>();
        let thread = std::thread::spawn(move || {
            let runtime =
                tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
            runtime.block_on(async move {
                let carrier = Carrier::bind(options).await.unwrap();
                address_sender.send(carrier.address()).unwrap();
                carrier.serve(async { drop(stopped.await) }).await;
            });
        });
        let address = address.recv_timeout(TIMEOUT).expect("the simulator binds its address");
        Self { address, folder, stop: Some(stop), thread: Some(thread) }
    }

    /// Returns all events so far.
    pub(crate) fn events(&self) -> Vec<Value> {
        let path = self.folder.path().join("events.jsonl");
        let text = std::fs::read_to_string(path).unwrap_or_default();
        // The last line may be incomplete.
        text.split_inclusive('\n')
            .filter(|line| line.ends_with('\n'))
            .map(|line| serde_json::from_str(line).unwrap())
            .collect()
    }

    /// Waits for the `count`th event of this kind for calls to `to`.
    pub(crate) fn wait_for(&self, to: &str, kind: &str, count: usize) -> Value {
        self.wait_until(count, &format!("{kind} for {to}"), |event| {
            event["to"] == to && event["kind"] == kind
        })
    }

    /// Waits for the `count`th event that matches `predicate`. `name` appears in the failure
    /// message.
    pub(crate) fn wait_until(
        &self,
        count: usize,
        name: &str,
        predicate: impl Fn(&Value) -> bool,
    ) -> Value {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let events = self.events();
            if let Some(event) = events.iter().filter(|event| predicate(event)).nth(count - 1) {
                return event.clone();
            }
            assert!(Instant::now() < deadline, "no {name} #{count} in {events:#?}");
            std::thread::sleep(Duration::from_millis(5));
        }
    }

    /// Returns the kinds of the events for calls to `to`, in order.
    pub(crate) fn event_kinds(&self, to: &str) -> Vec<String> {
        self.events()
            .iter()
            .filter(|event| event["to"] == to)
            .map(|event| event["kind"].as_str().unwrap().to_owned())
            .collect()
    }

    /// Reads the samples of the recording that an `ended` event names.
    pub(crate) fn recording(ended: &Value) -> Vec<i16> {
        let path = PathBuf::from(ended["wav"].as_str().expect("the call was recorded"));
        let mut reader = hound::WavReader::open(path).unwrap();
        assert_eq!(
            (reader.spec().sample_rate, reader.spec().channels, reader.spec().bits_per_sample),
            (8_000, 1, 16)
        );
        reader.samples().map(Result::unwrap).collect()
    }
}

impl Drop for Sim {
    fn drop(&mut self) {
        drop(self.stop.take());
        let join_result = self.thread.take().map(JoinHandle::join);
        if !std::thread::panicking() {
            join_result.unwrap().expect("the simulator does not panic");
        }
    }
}
