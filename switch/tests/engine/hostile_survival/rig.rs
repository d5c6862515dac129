//! The engine under test, its events, and private loopback addresses.

use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use yunling_switch::{FloodLimits, MediaConfig, SipListen, Switch, SwitchConfig, Timers};
use yunling_switch_contract::{
    Codec, Command, ConversationHandle, Dial, Engine, Event, EventKind, EventSink, HangUpReason,
    LegId, MediaStats, Peer, Play, PlayId, PlayItem, PlayMode, Prompt, Transport, TrunkEvent,
};

use super::counters;

/// Far longer than any step takes.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(40);

/// Effectively no flood limit, for tests of other behaviour.
pub(crate) const UNLIMITED: FloodLimits =
    FloodLimits { per_source_per_s: 1_000_000, burst: 1_000_000 };

#[derive(Default)]
struct Events(Mutex<Vec<Event>>);

impl EventSink for Events {
    fn deliver(&self, event: Event) {
        self.0.lock().push(event);
    }

    fn trunk(&self, _event: TrunkEvent) {}
}

/// An engine that listens on UDP and TCP.
pub(crate) struct Rig {
    pub switch: Switch,
    events: Arc<Events>,
}

impl Rig {
    pub(crate) async fn start(flood: FloodLimits) -> Self {
        counters::install();
        let listen = |transport| SipListen {
            transport,
            address: "127.0.0.1:0".parse().unwrap(),
            advertised: None,
        };
        let ip = "127.0.0.1".parse().unwrap();
        let config = SwitchConfig {
            sip_listen: vec![listen(Transport::Udp), listen(Transport::Tcp)],
            tls: None,
            dns: None,
            flood,
            rtp: MediaConfig {
                address: ip,
                advertised: ip,
                ports: yunling_test_ports::pairs(100),
                silence_timeout: Duration::from_secs(30),
                shards: 1,
            },
            user_agent: "Yunling test".into(),
            id_key: [9; 32],
            timers: Timers::default(),
            phones: yunling_switch::PhoneConfig::default(),
            command_queue: 64,
        };
        let events = Arc::new(Events::default());
        let sink = Arc::clone(&events) as Arc<dyn EventSink>;
        Self { switch: Switch::start(config, sink).await.unwrap(), events }
    }

    pub(crate) fn udp(&self) -> SocketAddr {
        self.switch.addresses()[0].1
    }

    pub(crate) fn tcp(&self) -> SocketAddr {
        self.switch.addresses()[1].1
    }

    /// Calls a phone that listens on a port of 127.0.0.1.
    pub(crate) fn dial(&self, leg: &LegId, port: u16) {
        let peer = Peer { port: Some(port), ..Peer::new("phone", "127.0.0.1", Transport::Udp) };
        let dial = Dial {
            leg: leg.clone(),
            owner: ConversationHandle(7),
            attempt: 0,
            peer,
            to: "13800138000".into(),
            from: "01080001001".into(),
            codecs: vec![Codec::Pcma],
            max_forwards: yunling_switch_contract::MAX_FORWARDS,
            port: None,
        };
        self.switch.send(Command::Dial(Box::new(dial))).unwrap();
    }

    pub(crate) fn hang_up(&self, leg: &LegId) {
        let reason = HangUpReason::Normal;
        self.switch.send(Command::HangUp { leg: leg.clone(), reason }).unwrap();
    }

    /// Plays a prompt of `play_s` seconds.
    pub(crate) fn play(&self, leg: &LegId, play_s: usize) {
        let samples = vec![0x55; play_s * 8_000];
        let prompt = Prompt::new("tone", samples.clone().into(), samples.into());
        let items = vec![PlayItem::Prompt(prompt)];
        let play = Play { leg: leg.clone(), play: PlayId(1), items, mode: PlayMode::Once };
        self.switch.send(Command::Play(Box::new(play))).unwrap();
    }

    /// Waits for an event of a leg for which `find` returns a value.
    pub(crate) async fn until<T>(
        &self,
        leg: &LegId,
        description: &str,
        find: impl Fn(&EventKind) -> Option<T>,
    ) -> T {
        let since = Instant::now();
        loop {
            let found =
                self.events.0.lock().iter().filter(|e| e.leg == *leg).find_map(|e| find(&e.kind));
            if let Some(found) = found {
                return found;
            }
            assert!(since.elapsed() < TIMEOUT, "{leg}: no {description}: {:#?}", self.kinds(leg));
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
    }

    pub(crate) async fn until_answered(&self, leg: &LegId) {
        let answered = |kind: &EventKind| matches!(kind, EventKind::Answered { .. }).then_some(());
        self.until(leg, "answer", answered).await;
    }

    /// Waits for the leg to end and returns its media stats.
    pub(crate) async fn until_ended(&self, leg: &LegId) -> MediaStats {
        self.until(leg, "end", |kind| match kind {
            EventKind::Ended { stats, .. } => Some(*stats),
            _ => None,
        })
        .await
    }

    /// Returns the events that a leg has reported.
    pub(crate) fn kinds(&self, leg: &LegId) -> Vec<String> {
        let events = self.events.0.lock();
        events.iter().filter(|e| e.leg == *leg).map(|e| format!("{:?}", e.kind)).collect()
    }

    /// Waits until every leg has ended.
    pub(crate) async fn until_idle(&self) {
        let since = Instant::now();
        while self.switch.live_legs() > 0 {
            assert!(since.elapsed() < TIMEOUT, "{} legs did not end", self.switch.live_legs());
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }
}

/// Returns a loopback address that is unique in this run, so that its well-known ports are free.
pub(crate) fn unique_address() -> Ipv4Addr {
    static NEXT_INDEX: AtomicU32 = AtomicU32::new(0);
    let index = NEXT_INDEX.fetch_add(1, Ordering::Relaxed);
    let process = std::process::id();
    Ipv4Addr::from_bits(0x7F00_0000 | (process & 0x3FFF | 0x4000) << 8 | (index & 0x7F) << 1 | 1)
}

/// Binds a UDP socket with a read timeout.
pub(crate) fn socket(ip: Ipv4Addr, port: u16) -> UdpSocket {
    let socket = UdpSocket::bind((ip, port))
        .unwrap_or_else(|error| panic!("{ip}:{port} cannot be bound: {error}"));
    socket.set_read_timeout(Some(TIMEOUT)).unwrap();
    socket
}

/// Builds an OPTIONS with this Call-ID. It always gets a 200, so it serves as a barrier.
pub(crate) fn ping(call_id: &str, via: SocketAddr) -> String {
    format!(
        "OPTIONS sip:ping@127.0.0.1 SIP/2.0\r\nVia: SIP/2.0/UDP {via};rport;branch=z9hG4bK{call_id}\r\n\
         Max-Forwards: 70\r\nFrom: <sip:t@127.0.0.1>;tag=1\r\nTo: <sip:ping@127.0.0.1>\r\n\
         Call-ID: {call_id}\r\nCSeq: 1 OPTIONS\r\nContent-Length: 0\r\n\r\n"
    )
}
