//! Reserves loopback ports for tests that run in parallel, across processes.
//!
//! Ports come in blocks below the system's ephemeral range (32768 on Linux). The process that binds
//! the last port of a block owns the block.

use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream, UdpSocket};
use std::ops::{Range, RangeInclusive};
use std::sync::{Mutex, PoisonError};

const FIRST_PORT: u16 = 10_000;
/// In no block: `yunling dev` runs beside the tests, and takes these for its first 1,000 calls.
const DEV_RTP_PORTS: Range<u16> = 20_000..22_000;
const BLOCK_SIZE: u16 = 1_000;
const BLOCK_COUNT: u16 = 20;
/// The number of listener ports at the start of a block.
const LISTENER_PORTS: u16 = 10;

/// A block of 1,000 ports, reserved until it is dropped.
pub struct Ports {
    first: u16,
    _guard: UdpSocket,
}

impl Ports {
    /// Reserves a free block, waiting up to two minutes for one.
    pub fn claim() -> Self {
        // Each process starts at a different block, so that blocks are not reused at once.
        let start = u16::try_from(std::process::id() % u32::from(BLOCK_COUNT)).unwrap_or(0);
        for n in 0..BLOCK_COUNT * 1_200 {
            if n > 0 && n.is_multiple_of(BLOCK_COUNT) {
                std::thread::sleep(std::time::Duration::from_millis(100));
            }
            let first = first_port((start + n) % BLOCK_COUNT);
            if let Ok(guard) = UdpSocket::bind((Ipv4Addr::LOCALHOST, first + BLOCK_SIZE - 1)) {
                return Self { first, _guard: guard };
            }
        }
        panic!("all {BLOCK_COUNT} blocks of ports are in use: too many tests run at once");
    }

    /// Returns one of the ten ports for listeners.
    pub fn nth(&self, index: u16) -> u16 {
        assert!(index < LISTENER_PORTS, "a block has {LISTENER_PORTS} listener ports");
        self.first + index
    }

    /// Returns a port of the media range, for a listener in a test that runs no node on this block.
    pub fn other(&self, index: u16) -> u16 {
        assert!(index < BLOCK_SIZE - LISTENER_PORTS - 1, "a block has {BLOCK_SIZE} ports");
        self.first + LISTENER_PORTS + index
    }

    /// Returns the media range as `FIRST-LAST`: enough pairs for 494 calls.
    pub fn rtp(&self) -> String {
        format!("{}-{}", self.first + LISTENER_PORTS, self.first + BLOCK_SIZE - 3)
    }
}

fn first_port(block: u16) -> u16 {
    let port = FIRST_PORT + block * BLOCK_SIZE;
    port.checked_sub(DEV_RTP_PORTS.start).map_or(port, |offset| DEV_RTP_PORTS.end + offset)
}

/// Reserves consecutive RTP/RTCP port pairs until the process exits.
pub fn pairs(count: u16) -> RangeInclusive<u16> {
    /// This process's blocks, and how many ports of the last one are taken.
    static RESERVED: Mutex<(Vec<Ports>, u16)> = Mutex::new((Vec::new(), BLOCK_SIZE));
    let port_count = count * 2;
    assert!(port_count < BLOCK_SIZE, "a block has {BLOCK_SIZE} ports");
    let (blocks, taken) = &mut *RESERVED.lock().unwrap_or_else(PoisonError::into_inner);
    if *taken + port_count >= BLOCK_SIZE {
        blocks.push(Ports::claim());
        *taken = 0;
    }
    let first = blocks.last().expect("a block was claimed above").first + *taken;
    *taken += port_count;
    first..=first + port_count - 1
}

/// Reserves one ephemeral TCP port until the process exits. It refuses connections while the test
/// does not listen on it.
///
/// A port that is only bound and released can go to another test, which then receives this test's
/// requests.
pub fn tcp_address() -> SocketAddr {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a free port");
    let address = listener.local_addr().expect("a bound socket");
    // The system does not assign a port that has an open connection, but a server may still bind it.
    let client = TcpStream::connect(address).expect("the listener is open");
    std::mem::forget((client, listener.accept().expect("the client has connected")));
    address
}
