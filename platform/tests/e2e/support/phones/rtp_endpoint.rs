//! The RTP side of a phone whose signalling is played by sipp. It sends a tone and DTMF, and
//! records what it receives.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::net::UdpSocket;
use tokio::task::JoinHandle;
use tokio::time::{MissedTickBehavior, interval};

use crate::support::audio::received_audio::ReceivedAudio;
use crate::support::audio::sound::{Law, RATE_HZ};

/// The telephone-event payload type in the SDP of [`super::sipp`].
pub(crate) const DTMF_PAYLOAD_TYPE: u8 = 101;
/// PCMA (RFC 3551).
const PCMA_PAYLOAD_TYPE: u8 = 8;
/// RFC 5761 §4.
const RTCP_PACKET_TYPES: std::ops::RangeInclusive<u8> = 192..=223;
const HEADER_BYTES: usize = 12;
const FRAME_SAMPLES: usize = RATE_HZ / 50;
/// The events of RFC 4733, by code.
const DTMF_KEYS: &str = "0123456789*#";
/// The duration of a key press, in packets. The end packet is then sent three times.
const KEY_PACKETS: u16 = 6;
/// A delayed key stalls after this many packets.
const PACKETS_BEFORE_DELAY: u16 = 3;

/// An RTP socket; stops sending when dropped.
pub(crate) struct RtpEndpoint {
    port: u16,
    shared: Arc<Mutex<State>>,
    task: JoinHandle<()>,
}

#[derive(Default)]
struct State {
    audio: ReceivedAudio,
    /// DTMF keys received as RFC 4733 events, without duplicates.
    keys: String,
    last_key_timestamp: Option<u32>,
    pending_key: Option<u8>,
    /// The remaining delay within a key, in packet intervals.
    key_delay: u16,
    is_muted: bool,
}

impl RtpEndpoint {
    /// Binds an ephemeral port, and sends to the source of the first packet received.
    pub(crate) async fn start(tone_hz: u16) -> Self {
        Self::open("127.0.0.1", None, tone_hz).await
    }

    /// Sends to `peer` at once from a loopback address, as a source that no SDP names.
    pub(crate) async fn unannounced(ip: &str, peer: SocketAddr, tone_hz: u16) -> Self {
        Self::open(ip, Some(peer), tone_hz).await
    }

    async fn open(ip: &str, peer: Option<SocketAddr>, tone_hz: u16) -> Self {
        let socket = UdpSocket::bind((ip, 0)).await.unwrap();
        let port = socket.local_addr().unwrap().port();
        let shared = Arc::new(Mutex::new(State::default()));
        let task = tokio::spawn(run(socket, peer, tone_hz, Arc::clone(&shared)));
        Self { port, shared, task }
    }

    /// The port to put in SDP.
    pub(crate) fn port(&self) -> u16 {
        self.port
    }

    pub(crate) fn received_audio(&self) -> ReceivedAudio {
        self.shared.lock().audio.clone()
    }

    /// The DTMF keys received so far.
    pub(crate) fn keys(&self) -> String {
        self.shared.lock().keys.clone()
    }

    /// Presses a key (RFC 4733).
    pub(crate) fn press(&self, key: char) {
        let code = DTMF_KEYS.find(key).expect("a DTMF key");
        self.shared.lock().pending_key = Some(u8::try_from(code).unwrap());
    }

    /// Presses a key whose packets after the third are late.
    pub(crate) fn press_delayed(&self, key: char, delay_ms: u16) {
        self.shared.lock().key_delay = delay_ms / 20;
        self.press(key);
    }

    /// While muted, the endpoint receives but sends no packets.
    pub(crate) fn set_muted(&self, is_muted: bool) {
        self.shared.lock().is_muted = is_muted;
    }
}

impl Drop for RtpEndpoint {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn run(
    socket: UdpSocket,
    mut peer: Option<SocketAddr>,
    tone_hz: u16,
    shared: Arc<Mutex<State>>,
) {
    let tone = tone(tone_hz);
    let mut ticks = interval(Duration::from_millis(20));
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut packet = [0; 2_048];
    let (mut frame, mut press) = (0_u32, None::<(u8, u32, u16)>);
    loop {
        tokio::select! {
            received = socket.recv_from(&mut packet) => {
                // Ignore errors caused by sending to a closed port.
                let Ok((length, from)) = received else { continue };
                // RTCP for the endpoint one port below arrives here, and is not from our peer.
                if RTCP_PACKET_TYPES.contains(&packet[1]) {
                    continue;
                }
                peer.get_or_insert(from);
                shared.lock().receive(&packet[..length]);
            }
            _ = ticks.tick() => {
                let Some(peer) = peer else { continue };
                if shared.lock().skips_tick(press.map(|(.., sent)| sent)) {
                    continue;
                }
                let timestamp = frame.wrapping_mul(FRAME_SAMPLES as u32);
                if press.is_none() {
                    press = shared.lock().pending_key.take().map(|code| (code, timestamp, 0));
                }
                let datagram = match &mut press {
                    None => rtp_packet(PCMA_PAYLOAD_TYPE, frame, timestamp, &tone),
                    Some((code, start, sent)) => {
                        *sent += 1;
                        let is_end = *sent > KEY_PACKETS;
                        let length = (*sent).min(KEY_PACKETS) * FRAME_SAMPLES as u16;
                        let [high, low] = length.to_be_bytes();
                        let payload = [*code, if is_end { 0x8A } else { 0x0A }, high, low];
                        rtp_packet(DTMF_PAYLOAD_TYPE, frame, *start, &payload)
                    }
                };
                press = press.filter(|(.., sent)| *sent < KEY_PACKETS + 3);
                frame = frame.wrapping_add(1);
                let _ = socket.send_to(&datagram, peer).await;
            }
        }
    }
}

impl State {
    /// Whether to send nothing now. `key_packets` counts those sent of the current key.
    fn skips_tick(&mut self, key_packets: Option<u16>) -> bool {
        let is_delayed = key_packets == Some(PACKETS_BEFORE_DELAY) && self.key_delay > 0;
        self.key_delay -= u16::from(is_delayed);
        is_delayed || self.is_muted
    }

    fn receive(&mut self, packet: &[u8]) {
        let Some((header, payload)) = packet.split_first_chunk::<HEADER_BYTES>() else { return };
        let timestamp = u32::from_be_bytes([header[4], header[5], header[6], header[7]]);
        match header[1] & 0x7F {
            PCMA_PAYLOAD_TYPE => {
                self.audio.push(now_us(), Law::Pcma.decode(payload));
            }
            DTMF_PAYLOAD_TYPE if self.last_key_timestamp != Some(timestamp) => {
                self.last_key_timestamp = Some(timestamp);
                self.keys.extend(DTMF_KEYS.chars().nth(payload[0].into()));
            }
            _ => {}
        }
    }
}

/// The clock for packet arrival times, in microseconds since the Unix epoch.
#[expect(clippy::disallowed_methods, reason = "a test phone has no Clock port")]
pub(crate) fn now_us() -> i64 {
    let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap();
    i64::try_from(now.as_micros()).unwrap()
}

/// Returns one frame of a tone. Every test tone is a multiple of 50 Hz, so a frame holds whole
/// periods.
fn tone(hz: u16) -> Vec<u8> {
    let angle =
        |sample: usize| std::f32::consts::TAU * f32::from(hz) * sample as f32 / RATE_HZ as f32;
    (0..FRAME_SAMPLES)
        .map(|sample| Law::Pcma.encode((6_000.0 * angle(sample).sin()) as i16))
        .collect()
}

fn rtp_packet(payload_type: u8, sequence: u32, timestamp: u32, payload: &[u8]) -> Vec<u8> {
    let mut packet = vec![0x80, payload_type];
    packet.extend((sequence as u16).to_be_bytes());
    packet.extend(timestamp.to_be_bytes());
    packet.extend(std::process::id().to_be_bytes());
    packet.extend(payload);
    packet
}
