//! A test rig: a media plane, a remote peer and an event sink.

use std::net::{IpAddr, Ipv4Addr, SocketAddr, UdpSocket};
use std::ops::RangeInclusive;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use yunling_switch_contract::{
    Codec, ConversationHandle, Event, EventKind, EventSink, LegId, PlayEnd, PlayId, PlayItem,
    Prompt, TrunkEvent,
};

use super::super::{MediaConfig, MediaLeg, MediaParams, MediaPlane, Phase};
use crate::media::rtp::header;
use crate::media::rtp::header::Header;

/// Far longer than any operation takes. Only a failing test reaches it.
pub(super) const TIMEOUT: Duration = Duration::from_secs(20);

const LOCALHOST: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

/// The sink panics on this mark's event.
pub(super) const PANIC_MARK: u32 = 666;

/// The sink waits for [`Rig::barrier`] on this mark's event.
pub(super) const BARRIER_MARK: u32 = 777;

/// A plane with a queue of the events that it delivered.
pub(super) struct Rig {
    pub(super) plane: MediaPlane,
    events: Receiver<Event>,
    /// While this is held, the shard blocks at a [`BARRIER_MARK`].
    pub(super) barrier: Arc<Mutex<()>>,
}

struct Sink {
    events: Mutex<Sender<Event>>,
    barrier: Arc<Mutex<()>>,
}

impl EventSink for Sink {
    fn trunk(&self, _event: TrunkEvent) {}

    fn deliver(&self, event: Event) {
        assert!(
            !matches!(event.kind, EventKind::PlayMark { mark: PANIC_MARK, .. }),
            "this panic is part of a test"
        );
        // The test may have ended already.
        let is_barrier = matches!(event.kind, EventKind::PlayMark { mark: BARRIER_MARK, .. });
        let _ = self.events.lock().unwrap().send(event);
        if is_barrier {
            drop(self.barrier.lock().unwrap());
        }
    }
}

impl Rig {
    /// Starts a plane on `pairs` free port pairs.
    pub(super) fn new(pairs: u16) -> Self {
        Self::with(free_ports(pairs), 1, Duration::ZERO)
    }

    /// As [`Rig::new`], with a media timeout.
    pub(super) fn with_silence_timeout(pairs: u16, silence_timeout: Duration) -> Self {
        Self::start(free_ports(pairs), 1, Duration::ZERO, silence_timeout)
    }

    pub(super) fn with(ports: RangeInclusive<u16>, shards: usize, quarantine: Duration) -> Self {
        Self::start(ports, shards, quarantine, Duration::ZERO)
    }

    fn start(
        ports: RangeInclusive<u16>,
        shards: usize,
        quarantine: Duration,
        silence_timeout: Duration,
    ) -> Self {
        let (sender, events) = channel();
        let config = MediaConfig {
            address: LOCALHOST,
            advertised: LOCALHOST,
            ports,
            silence_timeout,
            shards,
        };
        let barrier = Arc::new(Mutex::new(()));
        let sink = Arc::new(Sink { events: Mutex::new(sender), barrier: Arc::clone(&barrier) });
        let plane = MediaPlane::start_with(&config, sink, quarantine).unwrap();
        Self { plane, events, barrier }
    }

    pub(super) fn open(&self, name: &str) -> MediaLeg {
        self.plane.open(LegId::new(name), ConversationHandle(7)).unwrap()
    }

    /// A leg that is connected to a peer.
    pub(super) fn connected(&self, name: &str) -> (MediaLeg, Peer) {
        let leg = self.open(name);
        let peer = Peer::new(leg.local_addr());
        leg.connect(peer.params());
        (leg, peer)
    }

    pub(super) fn next_event(&self) -> Event {
        self.events.recv_timeout(TIMEOUT).expect("an event arrives")
    }

    pub(super) fn next_event_kind(&self) -> EventKind {
        self.next_event().kind
    }

    pub(super) fn expect_finished(&self, play: PlayId, end: PlayEnd) {
        match self.next_event_kind() {
            EventKind::PlayFinished { play: actual_play, end: actual_end } => {
                assert_eq!((actual_play, actual_end), (play, end))
            }
            other => panic!("expected the end of {play:?}, got {other:?}"),
        }
    }

    /// Whether no event is pending. Consumes one if there is.
    pub(super) fn has_no_events(&self) -> bool {
        self.events.try_recv().is_err()
    }
}

pub(super) use yunling_test_ports::pairs as free_ports;

/// The far end of a leg.
pub(super) struct Peer {
    pub(super) rtp: UdpSocket,
    pub(super) rtcp: UdpSocket,
    /// The leg's RTP address.
    leg: SocketAddr,
    pub(super) ssrc: u32,
    /// The sequence number of the next packet.
    sequence: u16,
    timestamp: u32,
}

#[derive(Debug, Clone)]
pub(super) struct ReceivedPacket {
    pub(super) header: Header,
    pub(super) payload: Vec<u8>,
    pub(super) at: Instant,
}

impl Peer {
    pub(super) fn new(leg: SocketAddr) -> Self {
        let socket = || {
            let socket = UdpSocket::bind((LOCALHOST, 0)).unwrap();
            socket.set_read_timeout(Some(TIMEOUT)).unwrap();
            socket
        };
        let (rtp, rtcp) = (socket(), socket());
        let ssrc = u32::from(rtp.local_addr().unwrap().port());
        Self { rtp, rtcp, leg, ssrc, sequence: 65_530, timestamp: 1_000 }
    }

    /// The peer's media parameters: A-law, 20 ms, no telephone-event.
    pub(super) fn params(&self) -> MediaParams {
        MediaParams {
            phase: Phase::Answered,
            remote: self.rtp.local_addr().unwrap(),
            remote_rtcp: self.rtcp.local_addr().unwrap(),
            codec: Codec::Pcma,
            telephone_event: None,
            alt_telephone_event: None,
            ptime_ms: 20,
            send: true,
            receive: true,
            allowed_sources: vec![LOCALHOST],
            dynamic_type: None,
            latching: Default::default(),
            srtp: None,
        }
    }

    pub(super) fn receive(&self) -> ReceivedPacket {
        self.try_receive().expect("a packet arrives")
    }

    /// Receives the next packet, or `None` if the socket times out.
    pub(super) fn try_receive(&self) -> Option<ReceivedPacket> {
        let mut buffer = [0; 2_000];
        let length = recv(&self.rtp, &mut buffer).ok()?;
        let packet = header::parse(&buffer[..length]).expect("the packet is valid RTP");
        Some(ReceivedPacket {
            header: Header {
                marker: packet.marker,
                payload_type: packet.payload_type,
                sequence: packet.sequence,
                timestamp: packet.timestamp,
                ssrc: packet.ssrc,
            },
            payload: packet.payload.to_vec(),
            at: Instant::now(),
        })
    }

    /// Skips silent packets, then receives packets until they hold `samples` samples.
    pub(super) fn receive_sound(&self, codec: Codec, samples: usize) -> Vec<ReceivedPacket> {
        let mut packets = vec![loop {
            let packet = self.receive();
            if packet.payload.iter().any(|sample| *sample != codec.silence()) {
                break packet;
            }
        }];
        while packets.iter().map(|packet| packet.payload.len()).sum::<usize>() < samples {
            packets.push(self.receive());
        }
        packets
    }

    /// Waits until the kernel shows that the leg's receive queues are empty.
    pub(super) fn wait_until_read(&self) {
        let port_suffix = format!(":{:04X}", self.leg.port());
        let start = Instant::now();
        loop {
            let sockets =
                std::fs::read_to_string("/proc/net/udp").expect("/proc/net/udp is readable");
            // The list is read in pages, and skips rows while other sockets are being closed.
            let rows: Vec<_> = sockets
                .lines()
                .map(|line| line.split_ascii_whitespace().collect::<Vec<_>>())
                .filter(|fields| fields.get(1).is_some_and(|local| local.ends_with(&port_suffix)))
                .collect();
            if !rows.is_empty() && rows.iter().all(|row| row[4].ends_with(":00000000")) {
                return;
            }
            assert!(start.elapsed() < TIMEOUT, "the leg's socket was not drained: {rows:?}");
            std::thread::yield_now();
        }
    }

    pub(super) fn discard_received(&self) {
        self.rtp.set_nonblocking(true).expect("the blocking mode can be set");
        while self.rtp.recv(&mut [0; 1]).is_ok() {}
        self.rtp.set_nonblocking(false).expect("the blocking mode can be set");
    }

    /// Sends one packet of 20 ms.
    pub(super) fn send(&mut self, payload_type: u8, payload: &[u8]) {
        self.send_from(None, payload_type, payload);
    }

    /// Sends the next packet from another socket.
    pub(super) fn send_from(
        &mut self,
        socket: Option<&UdpSocket>,
        payload_type: u8,
        payload: &[u8],
    ) {
        self.timestamp = self.timestamp.wrapping_add(160);
        let bytes = self.packet(false, payload_type, self.timestamp, payload);
        socket.unwrap_or(&self.rtp).send_to(&bytes, self.leg).unwrap();
    }

    /// Sends the packets of one key press.
    pub(super) fn press(&mut self, payload_type: u8, code: u8) {
        self.timestamp = self.timestamp.wrapping_add(1_600);
        for (n, end) in [(1u16, 0), (2, 0), (3, 0x80), (3, 0x80), (3, 0x80)] {
            let [high, low] = (n * 160).to_be_bytes();
            let payload = [code, end | 10, high, low];
            let bytes = self.packet(n == 1, payload_type, self.timestamp, &payload);
            self.rtp.send_to(&bytes, self.leg).unwrap();
        }
    }

    /// Sends one telephone-event packet with this duration.
    pub(super) fn send_event(&mut self, payload_type: u8, code: u8, duration: u16, is_end: bool) {
        let [high, low] = duration.to_be_bytes();
        let payload = [code, u8::from(is_end) << 7 | 10, high, low];
        let timestamp = self.timestamp.wrapping_add(160);
        let bytes = self.packet(duration == 160, payload_type, timestamp, &payload);
        self.rtp.send_to(&bytes, self.leg).unwrap();
    }

    /// Sends an empty receiver report.
    pub(super) fn send_report(&self) {
        let [s0, s1, s2, s3] = self.ssrc.to_be_bytes();
        let mut to = self.leg;
        to.set_port(to.port() + 1);
        self.rtcp.send_to(&[0x80, 201, 0, 1, s0, s1, s2, s3], to).unwrap();
    }

    /// Skips a sequence number, as if a packet were lost.
    pub(super) fn skip_packet(&mut self) {
        self.sequence = self.sequence.wrapping_add(1);
        self.timestamp = self.timestamp.wrapping_add(160);
    }

    fn packet(
        &mut self,
        marker: bool,
        payload_type: u8,
        timestamp: u32,
        payload: &[u8],
    ) -> Vec<u8> {
        let sequence = self.sequence;
        self.sequence = sequence.wrapping_add(1);
        let header = Header { marker, payload_type, sequence, timestamp, ssrc: self.ssrc };
        let mut bytes = header.to_bytes().to_vec();
        bytes.extend_from_slice(payload);
        bytes
    }
}

/// Builds a prompt with distinguishable samples, none of which is A-law silence.
pub(super) fn prompt(seed: u8, samples: usize) -> (PlayItem, Vec<u8>) {
    let alaw: Vec<u8> = (0..samples)
        .map(|n| (n % 97) as u8 ^ seed)
        .map(|sample| if sample == Codec::Pcma.silence() { 0 } else { sample })
        .collect();
    let ulaw: Arc<[u8]> = alaw.iter().map(|sample| sample & 0x7F).collect();
    let prompt = Prompt::new(format!("prompt {seed}"), Arc::from(&alaw[..]), ulaw);
    (PlayItem::Prompt(prompt), alaw)
}

/// Runs `test` again if it fails in a run during which the machine paused. After a gap, the
/// media thread cuts a key tone short and begins a new talk spurt.
pub(super) fn retry_if_paused(test: impl Fn() + Sync) {
    const PAUSE: Duration = Duration::from_millis(60);
    for retries_left in (0..4).rev() {
        let (outcome, has_paused) = std::thread::scope(|scope| {
            let (mut tick, mut has_paused) = (Instant::now(), false);
            let running = scope.spawn(&test);
            while !running.is_finished() {
                std::thread::sleep(Duration::from_millis(2));
                has_paused |= std::mem::replace(&mut tick, Instant::now()).elapsed() > PAUSE;
            }
            (running.join(), has_paused)
        });
        match outcome {
            Ok(()) => return,
            Err(_) if has_paused && retries_left > 0 => {}
            Err(panic) => std::panic::resume_unwind(panic),
        }
    }
}

/// Receives a datagram. Retries on `EINTR`, which a read with a timeout gets when the process is
/// stopped and continued.
pub(super) fn recv(socket: &UdpSocket, buffer: &mut [u8]) -> std::io::Result<usize> {
    loop {
        match socket.recv(buffer) {
            Err(error) if error.kind() == std::io::ErrorKind::Interrupted => {}
            received => return received,
        }
    }
}
