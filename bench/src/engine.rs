//! Call load on the engine alone. Dials at a given rate, plays each callee a prompt and hangs up.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail};
use parking_lot::Mutex;
use serde_json::json;
use tokio::sync::Notify;
use yunling_switch::{FloodLimits, MediaConfig, SipListen, Switch, SwitchConfig, Timers};
use yunling_switch_contract::{
    Codec, Command, ConversationHandle, Dial, Engine as _, Event, EventKind, EventSink,
    HangUpReason, LegId, Peer, Play, PlayEnd, PlayId, PlayItem, PlayMode, Prompt, Transport,
    TrunkEvent,
};

use crate::control;

/// Enough port pairs for 1,000 calls per second, given the delay before a port is reused.
const RTP_PORTS: RangeInclusive<u16> = 10_000..=59_999;
/// Large enough for a burst of commands.
const COMMAND_QUEUE_CAPACITY: usize = 65_536;
/// The time allowed for the last calls, in addition to the prompt's length.
const TIMEOUT: Duration = Duration::from_secs(40);

/// Arguments of `engine`. It dials after the command `go`. It prints `answered` when every call has
/// been answered or has failed, and `ended` with its results when the last has ended. It exits when
/// standard input closes.
#[derive(clap::Args)]
pub(crate) struct Engine {
    /// The address to bind SIP and RTP to
    #[arg(long)]
    address: SocketAddr,
    /// The callee's SIP address
    #[arg(long)]
    callee: SocketAddr,
    /// The number of calls
    #[arg(long)]
    calls: u32,
    /// Calls started per second
    #[arg(long)]
    per_s: f64,
    /// The length of the prompt in milliseconds
    #[arg(long)]
    prompt_ms: u32,
}

/// Drives the calls and counts their outcomes.
#[derive(Default)]
struct Tracker {
    switch: OnceLock<Switch>,
    prompt: OnceLock<Prompt>,
    calls: u32,
    answered: AtomicU32,
    played: AtomicU32,
    ended: AtomicU32,
    /// The number of rejected commands and of calls that ended without audio, by reason.
    failures: Mutex<BTreeMap<String, u32>>,
    /// The maximum over all legs.
    worst_lateness_us: AtomicU64,
    received_packets: AtomicU64,
    changed: Notify,
}

impl Tracker {
    fn send(&self, command: Command) {
        let accepted = self.switch.get().is_some_and(|switch| switch.send(command).is_ok());
        if !accepted {
            *self.failures.lock().entry("command queue full".into()).or_default() += 1;
        }
    }

    /// Returns the number of calls that have neither been answered nor failed.
    fn unanswered(&self) -> u32 {
        let failed: u32 = self.failures.lock().values().sum();
        self.calls.saturating_sub(self.answered.load(Ordering::Relaxed) + failed)
    }
}

impl EventSink for Tracker {
    fn trunk(&self, _event: TrunkEvent) {}

    fn deliver(&self, event: Event) {
        match event.kind {
            EventKind::Answered { .. } => {
                self.answered.fetch_add(1, Ordering::Relaxed);
                let prompt =
                    self.prompt.get().expect("the prompt is set before the first call").clone();
                let items = vec![PlayItem::Prompt(prompt)];
                self.send(Command::Play(Box::new(Play {
                    leg: event.leg,
                    play: PlayId(1),
                    items,
                    mode: PlayMode::Once,
                })));
                self.changed.notify_one();
            }
            EventKind::PlayFinished { end: PlayEnd::Completed, .. } => {
                self.played.fetch_add(1, Ordering::Relaxed);
                self.send(Command::HangUp { leg: event.leg, reason: HangUpReason::Normal });
            }
            EventKind::Ended { termination, stats } => {
                if stats.sent_packets == 0 {
                    let reason = format!("{:?} {:?}", termination.kind, termination.sip_code);
                    *self.failures.lock().entry(reason).or_default() += 1;
                }
                let lateness_us = (stats.max_lateness_ms * 1_000.0) as u64;
                self.worst_lateness_us.fetch_max(lateness_us, Ordering::Relaxed);
                self.received_packets.fetch_add(stats.received_packets, Ordering::Relaxed);
                self.ended.fetch_add(1, Ordering::Relaxed);
                self.changed.notify_one();
            }
            _ => {}
        }
    }
}

impl Engine {
    pub(crate) fn run(self) -> Result<()> {
        // The same kind of runtime as the product's.
        tokio::runtime::Builder::new_multi_thread().enable_all().build()?.block_on(self.run_load())
    }

    async fn run_load(self) -> Result<()> {
        let samples: Arc<[u8]> = tone(self.prompt_ms).into();
        let tracker = Arc::new(Tracker { calls: self.calls, ..Tracker::default() });
        let _ = tracker.prompt.set(Prompt::new("tone", Arc::clone(&samples), samples));
        let switch = Switch::start(self.config(), Arc::clone(&tracker) as _).await?;
        let _ = tracker.switch.set(switch.clone());
        let commands = control::stdin_lines();
        control::emit(&json!({ "at": "ready" }));
        // Nothing else is running yet, so the blocked thread delays nothing.
        let go = tokio::task::spawn_blocking(move || (commands.recv(), commands));
        let (command, commands) = go.await.context("the command reader panicked")?;
        match command.as_deref() {
            Ok("go") => {}
            Ok(other) => bail!("unknown command {other:?}"),
            Err(_) => return Ok(()),
        }
        self.dial(&tracker).await;
        let timeout = TIMEOUT + Duration::from_millis(self.prompt_ms.into());
        wait_until(&tracker, timeout, |tracker| tracker.unanswered() == 0).await;
        control::emit(&json!({ "at": "answered" }));
        wait_until(&tracker, timeout, |tracker| {
            tracker.ended.load(Ordering::Relaxed) >= self.calls
        })
        .await;
        control::emit(&json!({
            "at": "ended",
            "answered": tracker.answered.load(Ordering::Relaxed),
            "played": tracker.played.load(Ordering::Relaxed),
            "ended": tracker.ended.load(Ordering::Relaxed),
            "failures": *tracker.failures.lock(),
            "received_packets": tracker.received_packets.load(Ordering::Relaxed),
            "worst_lateness_ms": tracker.worst_lateness_us.load(Ordering::Relaxed) as f64 / 1_000.0,
        }));
        tokio::task::spawn_blocking(move || while commands.recv().is_ok() {}).await?;
        switch.close().await;
        Ok(())
    }

    fn config(&self) -> SwitchConfig {
        config(self.address)
    }

    /// Dials at a steady rate, catching up after a delay.
    async fn dial(&self, tracker: &Tracker) {
        let peer = Peer {
            port: Some(self.callee.port()),
            ..Peer::new("callee", self.callee.ip().to_string(), Transport::Udp)
        };
        let start = Instant::now();
        for number in 0..self.calls {
            let due = start + Duration::from_secs_f64(f64::from(number) / self.per_s);
            if due > Instant::now() {
                tokio::time::sleep_until(due.into()).await;
            }
            tracker.send(Command::Dial(Box::new(Dial {
                leg: LegId::new(format!("CA10000202601011200000000{number:08}")),
                owner: ConversationHandle(number.into()),
                attempt: 0,
                peer: peer.clone(),
                to: format!("138{number:08}"),
                from: "01080001001".into(),
                codecs: vec![Codec::Pcma, Codec::Pcmu],
                max_forwards: yunling_switch_contract::MAX_FORWARDS,
                port: None,
            })));
        }
    }
}

/// Waits until `condition` holds or `timeout` expires.
async fn wait_until(tracker: &Tracker, timeout: Duration, condition: impl Fn(&Tracker) -> bool) {
    let waiting = async {
        while !condition(tracker) {
            tracker.changed.notified().await;
        }
    };
    // After a timeout, the results show what is missing.
    let _ = tokio::time::timeout(timeout, waiting).await;
}

/// Returns the shipped configuration, except for the port range, queue size and silence timeout.
pub(crate) fn config(address: SocketAddr) -> SwitchConfig {
    let listen = SipListen { transport: Transport::Udp, address, advertised: None };
    let ip = address.ip();
    SwitchConfig {
        sip_listen: vec![listen],
        tls: None,
        dns: None,
        flood: FloodLimits::default(),
        rtp: MediaConfig {
            address: ip,
            advertised: ip,
            ports: RTP_PORTS,
            silence_timeout: Duration::ZERO,
            shards: 0,
        },
        user_agent: "Yunling bench".into(),
        id_key: [7; 32],
        timers: Timers::default(),
        phones: yunling_switch::PhoneConfig::default(),
        command_queue: COMMAND_QUEUE_CAPACITY,
    }
}

/// Generates a tone. A codec might encode silence more compactly.
fn tone(ms: u32) -> Vec<u8> {
    (0..ms * 8).map(|sample| if sample % 16 < 8 { 0x34 } else { 0xB4 }).collect()
}
