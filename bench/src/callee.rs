//! The callees' media, with all calls on one socket. Times incoming packets by their kernel
//! timestamps, and sends one back for each, as a phone would.

use std::io::{IoSlice, IoSliceMut};
use std::net::{SocketAddr, UdpSocket};
use std::os::fd::AsRawFd as _;
use std::sync::mpsc::TryRecvError;
use std::time::Duration;

use anyhow::{Context as _, Result};
use nix::cmsg_space;
use nix::sys::socket::{
    ControlMessageOwned, MsgFlags, MultiHeaders, SockaddrIn, recvmmsg, sendmmsg, setsockopt,
    sockopt,
};
use nix::sys::time::TimeSpec;
use serde_json::json;
use socket2::SockRef;

use crate::control;
use crate::spacing::Spacing;

/// Datagrams per system call.
pub(crate) const BATCH_SIZE: usize = 64;
/// The requested buffer size. The kernel grants as much as its settings allow.
const SOCKET_BUFFER_BYTES: usize = 32 << 20;
/// The longest wait for packets before checking for commands.
const READ_TIMEOUT: Duration = Duration::from_millis(50);
/// The simulated carrier's tick.
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// Arguments of `callee`. Standard input: `reset` starts a measurement, `forget` also drops the
/// known streams, `report` prints the results so far, `echo on` and `echo off` switch the echo,
/// `poll` reads on a timer.
#[derive(clap::Args)]
pub(crate) struct Callee {
    /// The address to listen on
    #[arg(long)]
    listen: SocketAddr,
}

impl Callee {
    pub(crate) fn run(self) -> Result<()> {
        let socket = UdpSocket::bind(self.listen)
            .with_context(|| format!("cannot listen on {}", self.listen))?;
        configure_socket(&socket)?;
        setsockopt(&socket, sockopt::ReceiveTimestampns, &true)?;
        control::emit(&json!({ "at": "ready", "listen": socket.local_addr()?.to_string() }));
        listen(&socket)
    }
}

/// Enlarges the socket's buffers and sets its read timeout.
pub(crate) fn configure_socket(socket: &UdpSocket) -> Result<()> {
    let options = SockRef::from(socket);
    // Best effort: the default size is enough for a few hundred calls.
    if setsockopt(socket, sockopt::RcvBufForce, &SOCKET_BUFFER_BYTES).is_err() {
        let _ = options.set_recv_buffer_size(SOCKET_BUFFER_BYTES);
    }
    let _ = options.set_send_buffer_size(SOCKET_BUFFER_BYTES);
    Ok(socket.set_read_timeout(Some(READ_TIMEOUT))?)
}

fn listen(socket: &UdpSocket) -> Result<()> {
    let commands = control::stdin_lines();
    let mut spacing = Spacing::new();
    let (mut echo, mut is_polling) = (true, false);
    let mut buffers = vec![[0; 2_048]; BATCH_SIZE];
    let mut incoming =
        MultiHeaders::<SockaddrIn>::preallocate(BATCH_SIZE, Some(cmsg_space!(TimeSpec)));
    let mut lengths = [0; BATCH_SIZE];
    let mut sources = [None; BATCH_SIZE];
    loop {
        match commands.try_recv() {
            Ok(command) => match command.as_str() {
                "reset" => spacing.reset(),
                "forget" => spacing.clear(),
                "report" => control::emit(&spacing.report()),
                "poll" => is_polling = true,
                "echo on" => echo = true,
                "echo off" => echo = false,
                other => anyhow::bail!("unknown command {other:?}"),
            },
            Err(TryRecvError::Empty) => {}
            Err(TryRecvError::Disconnected) => return Ok(()),
        }
        let count = receive(socket, &mut incoming, &mut buffers, |index, from, bytes, at_us| {
            spacing.record(std::net::SocketAddrV4::from(from).into(), bytes, at_us);
            lengths[index] = bytes.len();
            sources[index] = Some(from);
        });
        if echo && count > 0 {
            send_back(socket, &buffers, &lengths[..count], &sources[..count]);
        }
        if is_polling && count < BATCH_SIZE {
            std::thread::sleep(POLL_INTERVAL);
        }
    }
}

/// Waits for a datagram, reads those available and returns their number. Errors count as 0: they
/// are the timeout, or an ICMP message for a call that has ended.
pub(crate) fn receive(
    socket: &UdpSocket,
    headers: &mut MultiHeaders<SockaddrIn>,
    buffers: &mut [[u8; 2_048]],
    mut on_datagram: impl FnMut(usize, SockaddrIn, &[u8], u64),
) -> usize {
    let mut slices: Vec<_> = buffers.iter_mut().map(|buffer| [IoSliceMut::new(buffer)]).collect();
    let flags = MsgFlags::MSG_WAITFORONE;
    let Ok(messages) = recvmmsg(socket.as_raw_fd(), headers, slices.iter_mut(), flags, None) else {
        return 0;
    };
    let mut count = 0;
    for message in messages {
        let timestamp = message.cmsgs().ok().and_then(|mut cmsgs| {
            cmsgs.find_map(|cmsg| match cmsg {
                ControlMessageOwned::ScmTimestampns(timestamp) => Some(Duration::from(timestamp)),
                _ => None,
            })
        });
        // Both are always present, because timestamps are enabled on the socket.
        if let (Some(from), Some(timestamp)) = (message.address, timestamp) {
            let at_us = timestamp.as_micros() as u64;
            on_datagram(count, from, message.iovs().next().unwrap_or_default(), at_us);
            count += 1;
        }
    }
    count
}

/// Echoes the datagrams. Skips those that cannot be sent, because their calls have ended.
fn send_back(
    socket: &UdpSocket,
    buffers: &[[u8; 2_048]],
    lengths: &[usize],
    sources: &[Option<SockaddrIn>],
) {
    let slices: Vec<_> = buffers
        .iter()
        .zip(lengths)
        .map(|(buffer, length)| [IoSlice::new(&buffer[..*length])])
        .collect();
    let mut next = 0;
    while next < slices.len() {
        let mut headers = MultiHeaders::<SockaddrIn>::preallocate(slices.len() - next, None);
        let sent = sendmmsg(
            socket.as_raw_fd(),
            &mut headers,
            &slices[next..],
            &sources[next..],
            [],
            MsgFlags::empty(),
        );
        next += sent.map_or(1, |sent| sent.count().max(1));
    }
}
