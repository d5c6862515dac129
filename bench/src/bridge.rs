//! Conversation load on the engine alone. Dials the two or three parties of each conversation,
//! bridges them once all have answered, and optionally records them.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU8, AtomicU32, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use parking_lot::Mutex;
use serde_json::json;
use tokio::sync::{Notify, mpsc};
use yunling_switch::Switch;
use yunling_switch_contract::{
    Codec, Command, ConversationHandle, Dial, Engine as _, Event, EventKind, EventSink,
    HangUpReason, LegId, Peer, Recording, RecordingId, TerminationKind, Transport, TrunkEvent,
};

use crate::{control, engine};

/// The time allowed for the last calls to be answered, and to end.
const TIMEOUT: Duration = Duration::from_secs(40);

/// Arguments of `bridge`. It dials after the command `go`, and prints `up` when all conversations
/// are connected. It hangs up after `end`, and prints `ended` with its results. It exits when
/// standard input closes.
#[derive(clap::Args)]
pub(crate) struct Bridge {
    /// The address to bind SIP and RTP to
    #[arg(long)]
    address: SocketAddr,
    /// The first party's SIP address
    #[arg(long)]
    callers: SocketAddr,
    /// The other parties' SIP address
    #[arg(long)]
    callees: SocketAddr,
    /// The number of conversations
    #[arg(long)]
    conversations: u32,
    /// Conversations started per second
    #[arg(long)]
    per_s: f64,
    /// Parties per conversation: 2, or 3 with mixed audio
    #[arg(long, default_value_t = 2)]
    parties: u8,
    /// A directory to record all conversations in
    #[arg(long)]
    record: Option<PathBuf>,
}

/// Drives the conversations and counts their outcomes.
struct Tracker {
    switch: OnceLock<Switch>,
    parties: u8,
    record_dir: Option<PathBuf>,
    /// The number of parties that have answered, per conversation.
    answered: Vec<AtomicU8>,
    connected: AtomicU32,
    ended: AtomicU32,
    recorded: AtomicU32,
    lost_ms: AtomicU64,
    received_packets: AtomicU64,
    lost_packets: AtomicU64,
    failures: Mutex<BTreeMap<String, u32>>,
    changed: Notify,
}

impl Tracker {
    fn send(&self, command: Command) {
        let accepted = self.switch.get().is_some_and(|switch| switch.send(command).is_ok());
        if !accepted {
            self.count_failure("command queue full");
        }
    }

    fn count_failure(&self, reason: &str) {
        *self.failures.lock().entry(reason.to_owned()).or_default() += 1;
    }

    /// Makes every party hear the others, and starts recording if enabled.
    fn connect(&self, number: u64) {
        let legs: Vec<LegId> = (0..self.parties).map(|party| leg(number, party)).collect();
        for leg in &legs {
            let others = legs.iter().filter(|other| *other != leg).cloned().collect();
            self.send(Command::SetAudioSources { leg: leg.clone(), sources: others });
        }
        if let Some(dir) = &self.record_dir {
            self.send(Command::Record(Box::new(Recording {
                id: RecordingId(number),
                owner: ConversationHandle(number),
                leg: legs[0].clone(),
                left: legs[..1].to_vec(),
                right: legs[1..].to_vec(),
                file: dir.join(format!("{number}.wav")),
            })));
        }
    }
}

impl EventSink for Tracker {
    fn trunk(&self, _event: TrunkEvent) {}

    fn deliver(&self, event: Event) {
        match event.kind {
            EventKind::Answered { .. } => {
                let answered = &self.answered[event.owner.0 as usize];
                if answered.fetch_add(1, Ordering::Relaxed) + 1 == self.parties {
                    self.connect(event.owner.0);
                    self.connected.fetch_add(1, Ordering::Relaxed);
                    self.changed.notify_one();
                }
            }
            EventKind::Recorded { failure, lost_ms, .. } => {
                if let Some(reason) = failure {
                    self.count_failure(&reason);
                }
                self.lost_ms.fetch_add(lost_ms, Ordering::Relaxed);
                self.recorded.fetch_add(1, Ordering::Relaxed);
                self.changed.notify_one();
            }
            EventKind::Ended { termination, stats } => {
                if termination.kind != TerminationKind::LocalBye {
                    self.count_failure(&format!(
                        "{:?} {:?}",
                        termination.kind, termination.sip_code
                    ));
                }
                self.received_packets.fetch_add(stats.received_packets, Ordering::Relaxed);
                self.lost_packets.fetch_add(stats.lost_packets, Ordering::Relaxed);
                self.ended.fetch_add(1, Ordering::Relaxed);
                self.changed.notify_one();
            }
            _ => {}
        }
    }
}

impl Bridge {
    pub(crate) fn run(self) -> Result<()> {
        // The same kind of runtime as the product's.
        tokio::runtime::Builder::new_multi_thread().enable_all().build()?.block_on(self.run_load())
    }

    async fn run_load(self) -> Result<()> {
        let tracker = Arc::new(Tracker {
            switch: OnceLock::new(),
            parties: self.parties,
            record_dir: self.record.clone(),
            answered: (0..self.conversations).map(|_| AtomicU8::new(0)).collect(),
            connected: AtomicU32::new(0),
            ended: AtomicU32::new(0),
            recorded: AtomicU32::new(0),
            lost_ms: AtomicU64::new(0),
            received_packets: AtomicU64::new(0),
            lost_packets: AtomicU64::new(0),
            failures: Mutex::default(),
            changed: Notify::new(),
        });
        let switch = Switch::start(engine::config(self.address), Arc::clone(&tracker) as _).await?;
        let _ = tracker.switch.set(switch.clone());
        let mut commands = stdin_commands();
        control::emit(&json!({ "at": "ready" }));
        if !wait_for_command(&mut commands, "go").await? {
            return Ok(());
        }
        self.dial(&tracker).await;
        wait_until(&tracker, |tracker| {
            tracker.connected.load(Ordering::Relaxed) >= self.conversations
        })
        .await;
        control::emit(
            &json!({ "at": "up", "conversations": tracker.connected.load(Ordering::Relaxed) }),
        );
        if !wait_for_command(&mut commands, "end").await? {
            return Ok(());
        }
        for number in 0..u64::from(self.conversations) {
            for party in 0..self.parties {
                let reason = HangUpReason::Normal;
                tracker.send(Command::HangUp { leg: leg(number, party), reason });
            }
        }
        let legs = self.conversations * u32::from(self.parties);
        let recordings = if self.record.is_some() { self.conversations } else { 0 };
        wait_until(&tracker, |tracker| {
            tracker.ended.load(Ordering::Relaxed) >= legs
                && tracker.recorded.load(Ordering::Relaxed) >= recordings
        })
        .await;
        control::emit(&json!({
            "at": "ended",
            "ended": tracker.ended.load(Ordering::Relaxed),
            "recorded": tracker.recorded.load(Ordering::Relaxed),
            "recording_lost_ms": tracker.lost_ms.load(Ordering::Relaxed),
            "received_packets": tracker.received_packets.load(Ordering::Relaxed),
            "lost_packets": tracker.lost_packets.load(Ordering::Relaxed),
            "failures": *tracker.failures.lock(),
        }));
        while commands.recv().await.is_some() {}
        switch.close().await;
        Ok(())
    }

    /// Dials at a steady rate, catching up after a delay.
    async fn dial(&self, tracker: &Tracker) {
        let start = Instant::now();
        for number in 0..self.conversations {
            let due = start + Duration::from_secs_f64(f64::from(number) / self.per_s);
            if due > Instant::now() {
                tokio::time::sleep_until(due.into()).await;
            }
            for party in 0..self.parties {
                let address = if party == 0 { self.callers } else { self.callees };
                tracker.send(Command::Dial(Box::new(Dial {
                    leg: leg(number.into(), party),
                    owner: ConversationHandle(number.into()),
                    attempt: 0,
                    peer: Peer {
                        port: Some(address.port()),
                        ..Peer::new("party", address.ip().to_string(), Transport::Udp)
                    },
                    to: format!("138{number:08}"),
                    from: "01080001001".into(),
                    codecs: vec![Codec::Pcma, Codec::Pcmu],
                    max_forwards: yunling_switch_contract::MAX_FORWARDS,
                    port: None,
                })));
            }
        }
    }
}

fn leg(number: u64, party: u8) -> LegId {
    LegId::new(format!("CA1000020260101120000000{number:08}{party}"))
}

/// Returns the lines of standard input as an async channel.
fn stdin_commands() -> mpsc::UnboundedReceiver<String> {
    // Unbounded: the parent process decides how many lines there are.
    let (sender, receiver) = mpsc::unbounded_channel();
    let lines = control::stdin_lines();
    std::thread::spawn(move || {
        for line in lines {
            if sender.send(line).is_err() {
                break;
            }
        }
    });
    receiver
}

/// Waits for the command `expected`. Returns false if standard input has closed.
async fn wait_for_command(
    commands: &mut mpsc::UnboundedReceiver<String>,
    expected: &str,
) -> Result<bool> {
    match commands.recv().await {
        Some(command) if command == expected => Ok(true),
        Some(other) => bail!("unknown command {other:?}; expected {expected:?}"),
        None => Ok(false),
    }
}

/// Waits until `condition` holds. A timeout is ignored, because the results show what is missing.
async fn wait_until(tracker: &Tracker, condition: impl Fn(&Tracker) -> bool) {
    let waiting = async {
        while !condition(tracker) {
            tracker.changed.notified().await;
        }
    };
    let _ = tokio::time::timeout(TIMEOUT, waiting).await;
}
