//! The engine under test, with its events formatted as lines of text.

use std::collections::HashSet;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tokio::sync::Notify;
use yunling_switch::{FloodLimits, MediaConfig, SipListen, Switch, SwitchConfig, Timers};
use yunling_switch_contract::{
    Accept, Binding, Codec, Command, ConversationHandle, Credentials, Dial, DialogState, Engine,
    Event, EventKind, EventSink, HangUpReason, Incoming, Lamp, LegId, NoLamp, Peer,
    PhoneCredential, PhoneId, Play, PlayId, PlayItem, PlayMode, Prompt, SipTrace, Source, SrtpMode,
    Transport, TrunkEvent,
};

/// How long a test waits for an expected event.
const TIMEOUT: Duration = Duration::from_secs(40);

/// Collects events, and can panic at a chosen one.
#[derive(Default)]
pub(crate) struct Events {
    lines: Mutex<Vec<(String, Event)>>,
    pub trunks: Mutex<Vec<TrunkEvent>>,
    event_added: Notify,
    /// The last reported bindings, of any phone.
    pub bindings: Mutex<Vec<Binding>>,
    pub incoming: Mutex<Vec<Incoming>>,
    pub trace: Mutex<Vec<SipTrace>>,
    /// The lamp of every agent.
    pub lamp: Mutex<Option<Lamp>>,
    pub phone_srtp: Mutex<SrtpMode>,
    /// The dialogs of `Answered` and `DialogChanged`. The latter has no line in a ladder.
    pub dialogs: Mutex<Vec<DialogState>>,
    /// Blocks the media thread at the next play's mark, until the sender is dropped.
    pub pause: Mutex<Option<std::sync::mpsc::Receiver<()>>>,
    panic_at: Mutex<Option<&'static str>>,
}

impl EventSink for Events {
    fn is_account(&self, account: &str) -> bool {
        account == "Acme"
    }

    fn phone_credentials(&self, phone: &PhoneId) -> Vec<PhoneCredential> {
        if self.is_account(&phone.account) {
            ["other", "secret"]
                .map(|secret| PhoneCredential { id: secret.into(), password: secret.into() })
                .into()
        } else {
            Vec::new()
        }
    }

    fn phone_srtp(&self, _phone: &PhoneId) -> SrtpMode {
        *self.phone_srtp.lock()
    }

    fn lamp(&self, _agent: &PhoneId) -> Result<Lamp, NoLamp> {
        self.lamp.lock().clone().ok_or(NoLamp::Unknown)
    }

    fn bindings(&self, _phone: &PhoneId, bindings: Vec<Binding>) {
        *self.bindings.lock() = bindings;
    }

    fn incoming(&self, call: Incoming) -> bool {
        self.incoming.lock().push(call);
        true
    }

    fn wants_trace(&self) -> bool {
        true
    }

    fn trace(&self, message: SipTrace) {
        self.trace.lock().push(message);
    }

    fn trunk(&self, event: TrunkEvent) {
        let line = super::trunk_rig::format_trunk_event(&event.kind);
        let panics = self.panic_at.lock().is_some_and(|at| line == at);
        self.trunks.lock().push(event);
        assert!(!panics, "deliberate test panic in the trunk's task");
    }

    fn deliver(&self, event: Event) {
        match &event.kind {
            EventKind::Answered { dialog, .. } => self.dialogs.lock().push((**dialog).clone()),
            EventKind::DialogChanged { dialog } => {
                return self.dialogs.lock().push((**dialog).clone());
            }
            EventKind::PlayMark { .. } => {
                let pause = self.pause.lock().take();
                pause.into_iter().flatten().for_each(drop);
            }
            _ => {}
        }
        let line = format_event(&event.kind);
        let panics = self.panic_at.lock().is_some_and(|at| line == at);
        self.lines.lock().push((line, event));
        self.event_added.notify_waiters();
        assert!(!panics, "deliberate test panic in the leg's task");
    }
}

/// Formats an event as one line, omitting values that vary between runs.
fn format_event(kind: &EventKind) -> String {
    match kind {
        EventKind::Trying => "Trying".into(),
        EventKind::Ringing { code, early_media: false } => format!("Ringing {code}"),
        EventKind::Ringing { code, early_media: true } => format!("Ringing {code} early"),
        EventKind::Answered { media, .. } => {
            let keys = if media.telephone_event { " keys" } else { "" };
            format!("Answered {} {}{keys}", media.codec, media.ptime_ms)
        }
        EventKind::Dtmf { key, source } => format!("Key {key} {source:?}"),
        EventKind::PlayMark { play, mark } => format!("PlayMark {} {mark}", play.0),
        EventKind::PlayFinished { play, end } => format!("PlayFinished {} {end:?}", play.0),
        EventKind::Ended { termination, .. } => format!("Ended {termination}"),
        EventKind::OrphanEnded { outcome } => format!("Reaped {outcome:?}"),
        EventKind::DialogChanged { .. } => "DialogChanged".into(),
        EventKind::Held => "Held".into(),
        EventKind::Resumed => "Resumed".into(),
        EventKind::TransferRequested { target, replaces } => {
            format!("Transfer {target} {replaces:?}")
        }
        EventKind::Forwarded { target } => format!("Forwarded {target}"),
        EventKind::EarlyAudioStopped => "EarlySilence".into(),
        EventKind::EarlyAudio => "EarlyAudio".into(),
        EventKind::MediaLost { .. } => "MediaLost".into(),
        EventKind::Recorded { recording, failure, .. } => {
            format!("Recorded {} {}", recording.0, failure.as_deref().unwrap_or("whole"))
        }
    }
}

/// An engine on loopback with one leg.
pub(crate) struct Rig {
    pub switch: Switch,
    pub events: Arc<Events>,
    pub leg: LegId,
}

/// Short enough for a test, long enough for a loaded machine.
pub(crate) fn timers() -> Timers {
    Timers { t1: Duration::from_millis(200), ..Timers::default() }
}

pub(crate) fn listen(transport: Transport, address: &str) -> SipListen {
    SipListen { transport, address: address.parse().unwrap(), advertised: None }
}

pub(crate) fn config() -> SwitchConfig {
    let ip = "127.0.0.1".parse().unwrap();
    SwitchConfig {
        sip_listen: vec![
            listen(Transport::Udp, "127.0.0.1:0"),
            listen(Transport::Tcp, "127.0.0.1:0"),
        ],
        tls: None,
        dns: None,
        flood: FloodLimits::default(),
        rtp: MediaConfig {
            address: ip,
            advertised: ip,
            ports: yunling_test_ports::pairs(50),
            silence_timeout: Duration::from_secs(30),
            shards: 1,
        },
        user_agent: "Yunling test".into(),
        id_key: [9; 32],
        timers: timers(),
        phones: yunling_switch::PhoneConfig::default(),
        command_queue: 64,
    }
}

impl Rig {
    pub(crate) fn send(&self, command: Command) {
        self.switch.send(command).unwrap();
    }

    /// Waits for the next inbound call.
    pub(crate) fn incoming(&self) -> Incoming {
        wait_for(|| self.events.incoming.lock().pop())
    }

    pub(crate) fn accept(&self, call: &Incoming) {
        let peer = matches!(call.source, Source::Trunks(_)).then(|| peer(9));
        let (leg, codecs) = (self.leg.clone(), vec![Codec::Pcma]);
        self.send(Command::Accept(Box::new(Accept {
            incoming: call.id,
            leg,
            owner: ConversationHandle(7),
            peer,
            codecs,
        })));
    }

    pub(crate) fn answer(&self) {
        self.send(Command::Answer { leg: self.leg.clone() });
    }

    pub(crate) async fn start() -> Self {
        Self::with(config()).await
    }

    pub(crate) async fn with(config: SwitchConfig) -> Self {
        let events = Arc::new(Events::default());
        let sink = Arc::clone(&events) as Arc<dyn EventSink>;
        let switch = Switch::start(config, sink).await.unwrap();
        Self { switch, events, leg: LegId::new("CA10000202601011200000000000000001") }
    }

    /// Panics in the task that delivers this event.
    pub(crate) fn panic_at(&self, line: &'static str) {
        *self.events.panic_at.lock() = Some(line);
    }

    pub(crate) fn clear_panic(&self) {
        *self.events.panic_at.lock() = None;
    }

    pub(crate) fn udp_address(&self) -> SocketAddr {
        self.switch.addresses()[0].1
    }

    pub(crate) fn dial(&self, peer: Peer) {
        self.switch.send(Command::Dial(Box::new(self.dial_command(peer)))).unwrap();
    }

    pub(crate) fn dial_command(&self, peer: Peer) -> Dial {
        Dial {
            leg: self.leg.clone(),
            owner: ConversationHandle(7),
            attempt: 0,
            peer,
            to: "13800138000".into(),
            from: "01080001001".into(),
            codecs: vec![Codec::Pcma, Codec::Pcmu],
            max_forwards: yunling_switch_contract::MAX_FORWARDS,
            port: None,
        }
    }

    pub(crate) fn hang_up(&self, reason: HangUpReason) {
        self.switch.send(Command::HangUp { leg: self.leg.clone(), reason }).unwrap();
    }

    /// Drops the leg. To its peer, this looks like a crash.
    pub(crate) async fn abandon(&self) {
        self.send(Command::Abandon { leg: self.leg.clone() });
        self.until("Ended").await;
    }

    /// Plays a dummy prompt for `ms` milliseconds.
    pub(crate) fn play(&self, play: u32, ms: u32) {
        let samples = vec![0x55; usize::try_from(ms * 8).unwrap()];
        let prompt = Prompt::new("tone", samples.clone().into(), samples.into());
        let items = vec![PlayItem::Prompt(prompt), PlayItem::Mark(1)];
        let play = Play { leg: self.leg.clone(), play: PlayId(play), items, mode: PlayMode::Once };
        self.switch.send(Command::Play(Box::new(play))).unwrap();
    }

    /// Waits for an event line that starts with `wanted`.
    pub(crate) async fn until(&self, wanted: &str) {
        let waiting = async {
            loop {
                let event_added = self.events.event_added.notified();
                tokio::pin!(event_added);
                event_added.as_mut().enable();
                if self.lines().iter().any(|line| line.starts_with(wanted)) {
                    return;
                }
                event_added.await;
            }
        };
        let waited = tokio::time::timeout(TIMEOUT, waiting).await;
        assert!(waited.is_ok(), "timed out waiting for {wanted:?}: {:#?}", self.lines());
    }

    pub(crate) fn lines(&self) -> Vec<String> {
        self.events.lines.lock().iter().map(|(line, _)| line.clone()).collect()
    }

    /// Returns how many event lines start with `prefix`, and how many legs they belong to.
    pub(crate) fn count(&self, prefix: &str) -> (usize, usize) {
        let lines = self.events.lines.lock();
        let found = || lines.iter().filter(|(line, _)| line.starts_with(prefix));
        let legs: HashSet<LegId> = found().map(|(_, event)| event.leg.clone()).collect();
        (found().count(), legs.len())
    }

    /// Waits until `wanted` event lines start with `prefix`.
    pub(crate) async fn until_count(&self, prefix: &str, wanted: usize) {
        let started_at = Instant::now();
        while self.count(prefix).0 < wanted {
            assert!(
                started_at.elapsed() < TIMEOUT,
                "{prefix}: {:?} of {wanted}",
                self.count(prefix)
            );
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// The dialog that the platform would have stored last.
    pub(crate) fn dialog(&self) -> DialogState {
        self.events.dialogs.lock().last().unwrap().clone()
    }

    /// Asserts the full event sequence, that every event has this leg and owner, and that no leg
    /// stays live.
    pub(crate) fn assert_ladder(&self, expected: &[&str]) {
        assert_eq!(self.lines(), expected);
        for (_, event) in self.events.lines.lock().iter() {
            assert_eq!((event.owner, &event.leg), (ConversationHandle(7), &self.leg));
        }
        // The live count drops just after the last event is delivered.
        let started_at = Instant::now();
        while self.switch.live_legs() > 0 {
            assert!(started_at.elapsed() < TIMEOUT, "a leg is still live after its last event");
            std::thread::yield_now();
        }
    }
}

/// A trunk on loopback.
pub(crate) fn peer(port: u16) -> Peer {
    Peer { port: Some(port), ..Peer::new("sipp", "127.0.0.1", Transport::Udp) }
}

pub(crate) fn with_password(mut peer: Peer) -> Peer {
    peer.credentials = Some(Credentials { username: "u1".into(), password: "p1".into() });
    peer
}

pub(crate) fn over_tcp(mut peer: Peer) -> Peer {
    peer.transport = Transport::Tcp;
    peer
}

/// Polls until there is a value.
#[track_caller]
pub(crate) fn wait_for<T>(mut poll: impl FnMut() -> Option<T>) -> T {
    let started_at = Instant::now();
    loop {
        if let Some(value) = poll() {
            return value;
        }
        assert!(started_at.elapsed() < TIMEOUT, "timed out");
        std::thread::sleep(Duration::from_millis(5));
    }
}
