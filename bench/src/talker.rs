//! One side's media, with all calls on one socket. Sends a packet every 20 ms to each source that
//! it has received from, with the calls staggered.
//!
//! Each packet carries its send time. If the far side echoes it, this gives the time for two passes
//! through the engine.

use std::collections::HashSet;
use std::net::{SocketAddr, SocketAddrV4, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result, bail};
use nix::cmsg_space;
use nix::sys::socket::{MultiHeaders, SockaddrIn, setsockopt, sockopt};
use nix::sys::time::TimeSpec;
use parking_lot::Mutex;
use serde_json::json;

use crate::callee::{self, BATCH_SIZE, POLL_INTERVAL};
use crate::control;
use crate::latency::Latencies;

/// Time slots per frame.
const SLOTS: usize = 20;
const SLOT: Duration = Duration::from_millis(1);
/// An RTP header and 20 ms of G.711.
const PACKET_LEN: usize = 172;
const HEADER_LEN: usize = 12;
/// Starts the payload of every packet sent. The timestamp follows.
const PAYLOAD_MAGIC: [u8; 8] = *b"talker01";
/// Fills the rest of the payload, so that a recording has sound: a period of 1 kHz in A-law.
const TONE: [u8; 8] = [0x34, 0x21, 0x21, 0x34, 0xb4, 0xa1, 0xa1, 0xb4];

/// Arguments of `talker`. Standard input: `talk` starts sending, `hush` stops, `reset` starts a
/// measurement, `close` leaves later packets out of it, `report` prints its results, `forget` drops
/// the known destinations, `pcmu` switches to µ-law, `poll` reads on a timer, which is cheaper.
#[derive(clap::Args)]
pub(crate) struct Talker {
    /// The address to listen on
    #[arg(long)]
    listen: SocketAddr,
}

/// State shared between the threads.
#[derive(Default)]
struct Shared {
    is_talking: AtomicBool,
    is_pcmu: AtomicBool,
    stop: AtomicBool,
    is_polling: AtomicBool,
    sources: Mutex<Sources>,
    stats: Mutex<Stats>,
}

#[derive(Default)]
struct Sources {
    /// In order of appearance, so that a new call changes no other call's stream.
    list: Vec<SocketAddrV4>,
    known: HashSet<SocketAddrV4>,
}

#[derive(Clone, Default)]
struct Stats {
    /// Packets sent before this wall-clock time are not counted.
    since_ns: u64,
    /// Nor are those sent after this one.
    until_ns: Option<u64>,
    /// How late each time slot was sent.
    lateness: Latencies,
    sent: u64,
    round_trips: Latencies,
    returned: u64,
    untimed_packets: u64,
}

impl Stats {
    fn covers(&self, sent_ns: u64) -> bool {
        (self.since_ns..self.until_ns.unwrap_or(u64::MAX)).contains(&sent_ns)
    }
}

impl Talker {
    pub(crate) fn run(self) -> Result<()> {
        let socket = UdpSocket::bind(self.listen)
            .with_context(|| format!("cannot listen on {}", self.listen))?;
        callee::configure_socket(&socket)?;
        setsockopt(&socket, sockopt::ReceiveTimestampns, &true)?;
        control::emit(&json!({ "at": "ready", "listen": socket.local_addr()?.to_string() }));
        let shared = Arc::new(Shared::default());
        let receiver = {
            let (socket, shared) = (socket.try_clone()?, Arc::clone(&shared));
            std::thread::spawn(move || receive_loop(&socket, &shared))
        };
        let sender = {
            let shared = Arc::clone(&shared);
            std::thread::spawn(move || send_loop(&socket, &shared))
        };
        let result = handle_commands(&shared);
        shared.stop.store(true, Ordering::Relaxed);
        let joined = receiver.join().is_ok() && sender.join().is_ok();
        result.and_then(|()| if joined { Ok(()) } else { bail!("a thread panicked") })
    }
}

fn handle_commands(shared: &Shared) -> Result<()> {
    for command in control::stdin_lines() {
        match command.as_str() {
            "talk" => shared.is_talking.store(true, Ordering::Relaxed),
            "hush" => shared.is_talking.store(false, Ordering::Relaxed),
            "pcmu" => shared.is_pcmu.store(true, Ordering::Relaxed),
            "poll" => shared.is_polling.store(true, Ordering::Relaxed),
            "forget" => *shared.sources.lock() = Sources::default(),
            "close" => {
                let mut stats = shared.stats.lock();
                stats.until_ns = Some(now_ns());
            }
            "reset" => {
                let mut stats = shared.stats.lock();
                *stats = Stats { since_ns: now_ns(), ..Stats::default() };
            }
            "report" => {
                let streams = shared.sources.lock().list.len();
                // Sorting under the lock would delay the sender.
                let mut stats = shared.stats.lock().clone();
                control::emit(&json!({
                    "streams": streams,
                    "sent": stats.sent,
                    "returned": stats.returned,
                    "others": stats.untimed_packets,
                    "round_trip_p50_ms": stats.round_trips.quantile_ms(0.5),
                    "round_trip_p90_ms": stats.round_trips.quantile_ms(0.9),
                    "round_trip_p99_ms": stats.round_trips.quantile_ms(0.99),
                    "round_trip_max_ms": stats.round_trips.quantile_ms(1.0),
                    "late_p99_ms": stats.lateness.quantile_ms(0.99),
                    "worst_late_ms": stats.lateness.quantile_ms(1.0),
                }));
            }
            other => bail!("unknown command {other:?}"),
        }
    }
    Ok(())
}

/// Learns the addresses to send to, and times the packets that return.
fn receive_loop(socket: &UdpSocket, shared: &Shared) {
    let mut buffers = vec![[0; 2_048]; BATCH_SIZE];
    let mut headers =
        MultiHeaders::<SockaddrIn>::preallocate(BATCH_SIZE, Some(cmsg_space!(TimeSpec)));
    let mut batch = Vec::with_capacity(BATCH_SIZE);
    while !shared.stop.load(Ordering::Relaxed) {
        if shared.is_polling.load(Ordering::Relaxed) && batch.len() < BATCH_SIZE {
            std::thread::sleep(POLL_INTERVAL);
        }
        batch.clear();
        callee::receive(socket, &mut headers, &mut buffers, |_, from, bytes, at_us| {
            batch.push((SocketAddrV4::from(from), sent_at(bytes), at_us));
        });
        let mut sources = shared.sources.lock();
        let mut stats = shared.stats.lock();
        for &(from, sent_ns, at_us) in &batch {
            if sources.known.insert(from) {
                sources.list.push(from);
            }
            match sent_ns {
                Some(sent_ns) if stats.covers(sent_ns) => {
                    stats.returned += 1;
                    let round_trip_ns = (at_us * 1_000).saturating_sub(sent_ns);
                    stats.round_trips.add(Duration::from_nanos(round_trip_ns));
                }
                Some(_) => {}
                None => stats.untimed_packets += 1,
            }
        }
    }
}

/// Sends the packets of one twentieth of the calls each millisecond.
fn send_loop(socket: &UdpSocket, shared: &Shared) {
    let start = Instant::now();
    let mut sequences: Vec<u16> = Vec::new();
    for slot in 0_u32.. {
        if shared.stop.load(Ordering::Relaxed) {
            return;
        }
        let due = start + SLOT * slot;
        std::thread::sleep(due.saturating_duration_since(Instant::now()));
        if !shared.is_talking.load(Ordering::Relaxed) {
            continue;
        }
        shared.stats.lock().lateness.add(due.elapsed());
        let sources = shared.sources.lock().list.clone();
        sequences.resize(sources.len(), 0);
        for index in (slot as usize % SLOTS..sources.len()).step_by(SLOTS) {
            let mut packet = packet(index, sequences[index]);
            if shared.is_pcmu.load(Ordering::Relaxed) {
                packet[1] = 0;
            }
            sequences[index] = sequences[index].wrapping_add(1);
            if socket.send_to(&packet, sources[index]).is_ok() {
                let mut stats = shared.stats.lock();
                // Use the packet's own timestamp, as the receiver does. Otherwise a packet sent
                // just as a measurement starts would count as lost.
                stats.sent += u64::from(sent_at(&packet).is_some_and(|at| stats.covers(at)));
            }
        }
    }
}

fn packet(stream: usize, sequence: u16) -> [u8; PACKET_LEN] {
    let mut packet = [0; PACKET_LEN];
    packet[HEADER_LEN..].as_chunks_mut().0.fill(TONE);
    packet[..2].copy_from_slice(&[0x80, 8]);
    packet[2..4].copy_from_slice(&sequence.to_be_bytes());
    packet[4..8].copy_from_slice(&(u32::from(sequence) * 160).to_be_bytes());
    packet[8..HEADER_LEN].copy_from_slice(&(stream as u32 + 1_000).to_be_bytes());
    write_timestamp(&mut packet[HEADER_LEN..], now_ns());
    packet
}

pub(crate) fn write_timestamp(payload: &mut [u8], at_ns: u64) {
    payload[..8].copy_from_slice(&PAYLOAD_MAGIC);
    payload[8..16].copy_from_slice(&at_ns.to_be_bytes());
}

/// Returns the timestamp in a payload, if it has one.
pub(crate) fn read_timestamp(payload: &[u8]) -> Option<u64> {
    payload.strip_prefix(&PAYLOAD_MAGIC)?.first_chunk().copied().map(u64::from_be_bytes)
}

/// Returns a packet's send time, or `None` if it has no timestamp of ours.
fn sent_at(bytes: &[u8]) -> Option<u64> {
    read_timestamp(bytes.get(HEADER_LEN..)?)
}

/// Returns the wall-clock time, which the kernel also uses to timestamp arrivals.
#[expect(clippy::disallowed_methods, reason = "arrivals are stamped by the wall clock")]
pub(crate) fn now_ns() -> u64 {
    let since_epoch = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since_epoch.as_nanos()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packet_carries_its_send_time() {
        let before = now_ns();
        let packet = packet(3, 9);
        let sent_ns = sent_at(&packet);
        assert!(sent_ns.is_some_and(|sent_ns| (before..=now_ns()).contains(&sent_ns)));
        assert_eq!(sent_at(&packet[..20]), None);
        assert_eq!(sent_at(&[0xD5; PACKET_LEN]), None);
    }
}
