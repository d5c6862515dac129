//! Reserves loopback ports for tests that run in parallel, across processes.
//!
//! Ports come in blocks below the system's ephemeral range (32768 on Linux). The process that binds
//! the last port of a block owns the block.

use std::net::{Ipv4Addr, UdpSocket};
use std::ops::RangeInclusive;
use std::sync::{Mutex, PoisonError};

/// Keeps the named ports away from 20000, where the RTP ports of `yunling dev` start.
const FIRST: u16 = 10_500;
const BLOCK: u16 = 1_000;
const BLOCKS: u16 = 22;
/// The named ports at a block's beginning.
const NAMED: u16 = 10;

/// A thousand ports of one's own, until it is dropped.
pub struct Ports {
    first: u16,
    _guard: UdpSocket,
}

impl Ports {
    /// Takes a free block, waiting up to two minutes for one.
    pub fn claim() -> Self {
        // Another process begins elsewhere, so that blocks rest between uses.
        let begin = u16::try_from(std::process::id() % u32::from(BLOCKS)).unwrap_or(0);
        for n in 0..BLOCKS * 1_200 {
            if n > 0 && n.is_multiple_of(BLOCKS) {
                std::thread::sleep(std::time::Duration::from_millis(100));
            }
            let first = FIRST + (begin + n) % BLOCKS * BLOCK;
            if let Ok(guard) = UdpSocket::bind((Ipv4Addr::LOCALHOST, first + BLOCK - 1)) {
                return Self { first, _guard: guard };
            }
        }
        panic!("all {BLOCKS} blocks of ports are in use: too many tests run at once");
    }

    /// One of ten ports for listeners.
    pub fn named(&self, index: u16) -> u16 {
        assert!(index < NAMED, "a block has {NAMED} named ports");
        self.first + index
    }

    /// One of the ports for media, for a listener in a test that has no node on this block.
    pub fn other(&self, index: u16) -> u16 {
        assert!(index < BLOCK - NAMED - 1, "a block has {BLOCK} ports");
        self.first + NAMED + index
    }

    /// The ports for media, `FIRST-LAST`: pairs for 494 calls.
    pub fn rtp(&self) -> String {
        format!("{}-{}", self.first + NAMED, self.first + BLOCK - 3)
    }
}

/// Reserves consecutive RTP/RTCP port pairs until the process exits.
pub fn pairs(count: u16) -> RangeInclusive<u16> {
    /// This process's blocks, and how many ports of the last one are taken.
    static RESERVED: Mutex<(Vec<Ports>, u16)> = Mutex::new((Vec::new(), BLOCK));
    let wanted = count * 2;
    assert!(wanted < BLOCK, "a block has {BLOCK} ports");
    let (blocks, taken) = &mut *RESERVED.lock().unwrap_or_else(PoisonError::into_inner);
    if *taken + wanted >= BLOCK {
        blocks.push(Ports::claim());
        *taken = 0;
    }
    let first = blocks.last().expect("a block was claimed above").first + *taken;
    *taken += wanted;
    first..=first + wanted - 1
}
