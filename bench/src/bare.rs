//! The machine's baseline: a loop that only sends and reads one packet per call every 20 ms. No
//! media plane with a socket per call can cost less.

use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use serde_json::json;

use crate::control;

/// Time slots per frame, as in the media plane.
const SLOTS: usize = 10;
const SLOT: Duration = Duration::from_millis(2);
/// An RTP header and 20 ms of G.711.
const PACKET_LEN: usize = 172;

/// Arguments of `bare`. It prints `ready` and runs until its standard input ends.
#[derive(clap::Args)]
pub(crate) struct Bare {
    /// The address to bind the sockets to
    #[arg(long)]
    address: IpAddr,
    /// The destination of the packets
    #[arg(long)]
    callee: SocketAddr,
    /// The number of calls to simulate
    #[arg(long)]
    calls: u32,
}

impl Bare {
    pub(crate) fn run(self) -> Result<()> {
        let mut sockets = Vec::new();
        for _ in 0..self.calls {
            let socket = UdpSocket::bind((self.address, 0)).context("cannot bind a socket")?;
            socket.set_nonblocking(true)?;
            sockets.push(socket);
        }
        let commands = control::stdin_lines();
        control::emit(&json!({ "at": "ready" }));
        let mut packet = [0x55; PACKET_LEN];
        packet[..2].copy_from_slice(&[0x80, 8]);
        let start = Instant::now();
        let mut buffer = [0; 2_048];
        for slot in 0_u32.. {
            if commands.try_recv() == Err(std::sync::mpsc::TryRecvError::Disconnected) {
                break;
            }
            let due = start + SLOT * slot;
            std::thread::sleep(due.saturating_duration_since(Instant::now()));
            let [.., s0, s1] = (slot / SLOTS as u32).to_be_bytes();
            packet[2..4].copy_from_slice(&[s0, s1]);
            for socket in sockets.iter().skip(slot as usize % SLOTS).step_by(SLOTS) {
                // Lost packets show in the callee's stats.
                let _ = socket.send_to(&packet, self.callee);
                let _ = socket.recv(&mut buffer);
            }
        }
        Ok(())
    }
}
