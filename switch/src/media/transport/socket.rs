//! A leg's RTP and RTCP sockets, and batched reads.
//!
//! Once its peer is known, a leg gets a second socket on the RTP port, connected to that peer. This
//! saves a route lookup for each packet sent. Packets from any other source still reach the first
//! socket, so they are counted and the leg can latch again.

use std::io::{self, IoSliceMut};
use std::net::{IpAddr, SocketAddr, SocketAddrV4, SocketAddrV6, UdpSocket};
use std::os::fd::AsRawFd as _;
use std::time::Duration;

use nix::cmsg_space;
use nix::errno::Errno;
use nix::sys::resource::{Resource, getrlimit};
use nix::sys::socket::{
    ControlMessageOwned, MsgFlags, MultiHeaders, RecvMsg, SockaddrStorage, recvmmsg, recvmsg,
    setsockopt, sockopt,
};
use nix::sys::time::TimeSpec;
use socket2::{Domain, Socket, Type};
use yunling_switch_contract::SAMPLE_RATE_HZ;

use super::ports::PortLease;
use super::srtp::Srtp;
use super::webrtc::WebRtc;
use crate::media::rtp::wall_clock;

/// DSCP expedited forwarding (RFC 3246), for voice, in the upper six bits of the traffic class.
const TRAFFIC_CLASS: u32 = 46 << 2;

/// Datagrams read per system call.
const BATCH: usize = 8;

/// The most datagrams that [`LegSockets::drain`] discards per socket: more RTP than the default
/// kernel buffer holds.
const DRAIN_LIMIT: usize = 1_024;

/// Larger than any G.711 or RTCP packet on Ethernet. Larger datagrams are dropped.
pub(crate) const DATAGRAM_LEN: usize = 1_600;

/// Connected sockets are optional, so they are opened only while the limit on open files allows
/// this many per leg.
const AMPLE_FILES_PER_LEG: u64 = 8;

/// One of a leg's sockets.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SocketKind {
    Rtp,
    Rtcp,
    /// On the RTP port, for one peer only.
    Connected,
}

impl SocketKind {
    pub(crate) fn port(self) -> Port {
        if self == Self::Rtcp { Port::Rtcp } else { Port::Rtp }
    }
}

/// One of a leg's two ports.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Port {
    Rtp,
    Rtcp,
}

/// RTP on an even port, RTCP on the odd one above it (RFC 3550 §11).
pub(crate) struct LegSockets {
    pub(crate) rtp: UdpSocket,
    pub(crate) rtcp: UdpSocket,
    connected: Option<(UdpSocket, SocketAddr)>,
    /// Set for a browser, which uses only the RTP port.
    pub(crate) webrtc: Option<Box<WebRtc>>,
    /// Set if the SDP gave SRTP keys.
    pub(crate) srtp: Option<Box<Srtp>>,
    /// Drops outgoing packets, because another node may be sending to the peer.
    pub(crate) is_muted: bool,
    /// Dropped after the sockets, so that the ports are free when they return to the pool.
    lease: PortLease,
}

impl LegSockets {
    /// Binds a leased pair.
    pub(crate) fn bind(address: IpAddr, lease: PortLease) -> io::Result<Self> {
        let rtp = bind(SocketAddr::new(address, lease.rtp()))?;
        let rtcp = bind(SocketAddr::new(address, lease.rtcp()))?;
        Ok(Self { rtp, rtcp, connected: None, webrtc: None, srtp: None, is_muted: false, lease })
    }

    pub(crate) fn get(&self, kind: SocketKind) -> Option<&UdpSocket> {
        match kind {
            SocketKind::Rtp => Some(&self.rtp),
            SocketKind::Rtcp => Some(&self.rtcp),
            SocketKind::Connected => self.connected.as_ref().map(|(socket, _)| socket),
        }
    }

    /// Opens the connected socket. After an error, the leg works without one.
    pub(crate) fn connect(&mut self, peer: SocketAddr) -> io::Result<()> {
        let (max_files, _) = getrlimit(Resource::RLIMIT_NOFILE)?;
        if self.lease.pairs_in_use() as u64 * AMPLE_FILES_PER_LEG > max_files {
            return Err(Errno::EMFILE.into());
        }
        let address = self.rtp.local_addr()?;
        let socket = unbound_socket(address)?;
        // The port is shared only for this moment, so that no other program can join it later.
        let share = |on: bool| {
            setsockopt(&self.rtp, sockopt::ReusePort, &on)?;
            setsockopt(&socket, sockopt::ReusePort, &on)
        };
        share(true)?;
        let result = socket.bind(&address.into()).and_then(|()| socket.connect(&peer.into()));
        share(false)?;
        result.map(|()| self.connected = Some((socket.into(), peer)))
    }

    /// Sends an RTP packet. Returns false if it was dropped.
    pub(crate) fn send_rtp(&mut self, packet: &[u8], peer: SocketAddr) -> bool {
        match &mut self.webrtc {
            Some(webrtc) => !self.is_muted && webrtc.send(&self.rtp, packet),
            None => self.send(Port::Rtp, packet, peer),
        }
    }

    /// Sends a packet to a peer that is not a browser. Returns false if it was dropped.
    pub(crate) fn send(&mut self, port: Port, packet: &[u8], peer: SocketAddr) -> bool {
        let socket = if port == Port::Rtp { &self.rtp } else { &self.rtcp };
        let connected = self.connected.as_ref().filter(|(_, to)| port == Port::Rtp && *to == peer);
        // A connected socket refuses one packet after each ICMP error, which the other ignores.
        let send = |packet: &[u8]| {
            connected.is_some_and(|(connected, _)| connected.send(packet).is_ok())
                || socket.send_to(packet, peer).is_ok()
        };
        match &mut self.srtp {
            _ if self.is_muted => false,
            Some(srtp) => srtp.encrypt(port, packet).is_some_and(|packet| send(&packet)),
            None => send(packet),
        }
    }

    /// Receives and decrypts. A browser's packets are authenticated, so they count as coming from
    /// `peer`.
    pub(crate) fn receive(
        &mut self,
        kind: SocketKind,
        recv_buffers: &mut RecvBuffers,
        peer: SocketAddr,
        mut on_datagram: impl FnMut(Datagram<'_>),
    ) {
        let socket = match (kind, &self.connected) {
            (SocketKind::Rtp, _) => &self.rtp,
            (SocketKind::Rtcp, _) => &self.rtcp,
            (SocketKind::Connected, Some((socket, _))) => socket,
            (SocketKind::Connected, None) => return,
        };
        let port = kind.port();
        recv_buffers.receive(socket, |datagram| match (&mut self.webrtc, &mut self.srtp) {
            (Some(webrtc), _) if port == Port::Rtp => webrtc.receive(socket, datagram, |bytes| {
                on_datagram(Datagram { bytes, from: peer, arrived: datagram.arrived });
            }),
            (_, Some(srtp)) => {
                if let Some(plain) = srtp.decrypt(port, datagram.bytes) {
                    on_datagram(Datagram { bytes: &plain, ..datagram });
                }
            }
            _ => on_datagram(datagram),
        });
    }

    /// Discards datagrams that arrived on either socket before a time (since the Unix epoch). Later
    /// ones stay, so a thread that wakes late loses no speech. The work is bounded so that a flood
    /// cannot stall the shard; the rest is handled like any other packet.
    pub(crate) fn drain(&self, before: Duration) {
        for socket in [&self.rtp, &self.rtcp] {
            for _ in 0..DRAIN_LIMIT {
                match peek_timestamp(socket) {
                    Err(Errno::EAGAIN) => break,
                    Ok(Some(arrived_at)) if arrived_at >= before => break,
                    Ok(_) => {
                        // Discard it. Truncation does not matter.
                        let _ = socket.recv_from(&mut [0; 1]);
                    }
                    // An ICMP error for one of our datagrams, which the read has cleared.
                    Err(_) => {}
                }
            }
        }
    }

    /// The RTP port.
    pub(crate) fn port(&self) -> u16 {
        self.lease.rtp()
    }
}

fn bind(address: SocketAddr) -> io::Result<UdpSocket> {
    let socket = unbound_socket(address)?;
    socket.bind(&address.into())?;
    Ok(socket.into())
}

fn unbound_socket(address: SocketAddr) -> io::Result<Socket> {
    let socket = Socket::new(Domain::for_address(address), Type::DGRAM, None)?;
    socket.set_nonblocking(true)?;
    setsockopt(&socket, sockopt::ReceiveTimestampns, &true)?;
    if address.is_ipv4() {
        // Best effort: some systems forbid it.
        let _ = socket.set_tos_v4(TRAFFIC_CLASS);
    }
    Ok(socket)
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Datagram<'a> {
    pub(crate) bytes: &'a [u8],
    pub(crate) from: SocketAddr,
    /// The kernel's arrival time, in samples. Only differences are meaningful.
    pub(crate) arrived: u32,
}

/// Receive buffers, allocated once per shard.
pub(crate) struct RecvBuffers {
    headers: MultiHeaders<SockaddrStorage>,
    buffers: Box<[[u8; DATAGRAM_LEN]; BATCH]>,
    /// Datagrams read since [`RecvBuffers::may_have_more`] was last called.
    read_count: usize,
}

impl RecvBuffers {
    pub(crate) fn new() -> Self {
        let headers = MultiHeaders::preallocate(BATCH, Some(cmsg_space!(TimeSpec)));
        Self { headers, buffers: Box::new([[0; DATAGRAM_LEN]; BATCH]), read_count: 0 }
    }

    /// Whether the last read may have left datagrams waiting.
    pub(crate) fn may_have_more(&mut self) -> bool {
        std::mem::take(&mut self.read_count) >= BATCH
    }

    /// Reads up to [`BATCH`] datagrams. Errors (an ICMP message, or nothing to read) are ignored.
    pub(crate) fn receive(
        &mut self,
        socket: &UdpSocket,
        mut on_datagram: impl FnMut(Datagram<'_>),
    ) {
        let mut slices = self.buffers.each_mut().map(|buffer| [IoSliceMut::new(buffer)]);
        let flags = MsgFlags::MSG_DONTWAIT;
        let result =
            recvmmsg(socket.as_raw_fd(), &mut self.headers, slices.iter_mut(), flags, None);
        let messages = match result {
            Ok(messages) => messages,
            Err(Errno::EAGAIN) => return,
            Err(_) => {
                // An ICMP error is reported ahead of the waiting datagrams.
                self.read_count = BATCH;
                return;
            }
        };
        for message in messages {
            self.read_count += 1;
            if message.flags.contains(MsgFlags::MSG_TRUNC) {
                continue;
            }
            if let Some(from) = message.address.as_ref().and_then(socket_addr) {
                let arrived = arrival(&message);
                let bytes = message.iovs().next().unwrap_or_default();
                on_datagram(Datagram { bytes, from, arrived });
            }
        }
    }
}

fn socket_addr(address: &SockaddrStorage) -> Option<SocketAddr> {
    if let Some(v4) = address.as_sockaddr_in() {
        return Some(SocketAddrV4::from(*v4).into());
    }
    let v6 = SocketAddrV6::from(*address.as_sockaddr_in6()?);
    Some(SocketAddr::new(v6.ip().to_canonical(), v6.port()))
}

/// Returns the arrival time of the next datagram without consuming it.
fn peek_timestamp(socket: &UdpSocket) -> nix::Result<Option<Duration>> {
    let (mut byte, mut control) = ([0], cmsg_space!(TimeSpec));
    let mut slices = [IoSliceMut::new(&mut byte)];
    let flags = MsgFlags::MSG_DONTWAIT | MsgFlags::MSG_PEEK;
    let message = recvmsg(socket.as_raw_fd(), &mut slices, Some(&mut control), flags)?;
    Ok(kernel_timestamp(&message))
}

/// Uses the kernel's timestamp, so that the shard's polling is not measured as jitter.
fn arrival(message: &RecvMsg<'_, '_, SockaddrStorage>) -> u32 {
    kernel_timestamp(message).map_or_else(now_in_samples, to_samples)
}

/// The kernel's timestamp, since the Unix epoch.
fn kernel_timestamp(message: &RecvMsg<'_, '_, SockaddrStorage>) -> Option<Duration> {
    message.cmsgs().ok()?.find_map(|entry| match entry {
        ControlMessageOwned::ScmTimestampns(stamp) => Some(Duration::from(stamp)),
        _ => None,
    })
}

/// The current time in the unit of [`Datagram::arrived`].
pub(crate) fn now_in_samples() -> u32 {
    to_samples(wall_clock::since_epoch())
}

fn to_samples(since_epoch: Duration) -> u32 {
    let samples = since_epoch.as_micros() * u128::from(SAMPLE_RATE_HZ) / 1_000_000;
    (samples & u128::from(u32::MAX)) as u32
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use std::net::Ipv4Addr;
    use std::sync::Arc;
    use std::time::Instant;

    use parking_lot::Mutex;

    use super::super::ports::PortPool;
    use super::*;

    /// Reads until `count` datagrams have arrived.
    fn read(
        recv_buffers: &mut RecvBuffers,
        socket: &UdpSocket,
        count: usize,
    ) -> Vec<(Vec<u8>, SocketAddr, u32)> {
        let mut datagrams = Vec::new();
        while datagrams.len() < count {
            recv_buffers.receive(socket, |d| datagrams.push((d.bytes.to_vec(), d.from, d.arrived)));
            std::thread::yield_now();
        }
        datagrams
    }

    #[test]
    fn datagrams_come_whole_in_order_and_stamped() {
        let local = bind((Ipv4Addr::LOCALHOST, 0).into()).unwrap();
        let peer = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let to = local.local_addr().unwrap();
        let mut recv_buffers = RecvBuffers::new();
        // More than one batch, twice, so that the headers are reused.
        for _ in 0..2 {
            for length in 0..20 {
                peer.send_to(&vec![7; length], to).unwrap();
            }
            let datagrams = read(&mut recv_buffers, &local, 20);
            assert!(datagrams.iter().map(|(bytes, ..)| bytes.len()).eq(0..20));
            assert!(datagrams.iter().all(|(_, from, _)| *from == peer.local_addr().unwrap()));
            assert!(datagrams.windows(2).all(|pair| pair[1].2.wrapping_sub(pair[0].2) < 8_000));
        }
    }

    fn leg_sockets() -> LegSockets {
        let pool = Arc::new(Mutex::new(PortPool::new(9_900..=9_999, Duration::ZERO)));
        std::iter::from_fn(|| PortLease::take(&pool, Instant::now()))
            .find_map(|lease| LegSockets::bind(Ipv4Addr::LOCALHOST.into(), lease).ok())
            .unwrap()
    }

    #[test]
    fn a_connected_socket_serves_only_its_peer() {
        let mut local = leg_sockets();
        let address = local.rtp.local_addr().unwrap();
        let [peer, other] = [(); 2].map(|()| UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).unwrap());
        local.connect(peer.local_addr().unwrap()).unwrap();
        for (remote, kind) in [(peer, SocketKind::Connected), (other, SocketKind::Rtp)] {
            remote.send_to(b"in", address).unwrap();
            let from = read(&mut RecvBuffers::new(), local.get(kind).unwrap(), 1)[0].1;
            assert!(local.send_rtp(b"out", from));
            assert_eq!(remote.recv_from(&mut [0; 9]).unwrap(), (3, address));
        }
        let third = unbound_socket(address).unwrap();
        setsockopt(&third, sockopt::ReusePort, &true).unwrap();
        assert!(third.bind(&address.into()).is_err(), "the port is no longer shared");
    }

    #[test]
    fn icmp_errors_cost_no_packets() {
        let mut local = leg_sockets();
        let peer = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let address = peer.local_addr().unwrap();
        local.connect(address).unwrap();
        peer.send_to(b"last", local.rtp.local_addr().unwrap()).unwrap();
        // The peer keeps its port, but our packets now find it unreachable.
        peer.connect(address).unwrap();
        assert!((0..5).all(|_| local.send_rtp(b"out", address)));
        let (mut buffers, mut count) = (RecvBuffers::new(), 0);
        local.receive(SocketKind::Connected, &mut buffers, address, |_| count += 1);
        assert!(count == 1 || buffers.may_have_more());
    }

    #[test]
    fn drain_discards_only_older_datagrams() {
        let local = leg_sockets();
        let peer = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        for socket in [&local.rtp, &local.rtcp] {
            let to = socket.local_addr().unwrap();
            let send = |byte: u8| assert_eq!(peer.send_to(&[byte; 40], to).unwrap(), 40);
            (0..20).for_each(send);
            let between = wall_clock::since_epoch();
            (20..23).for_each(send);
            local.drain(between);
            let datagrams = read(&mut RecvBuffers::new(), socket, 3);
            assert!(datagrams.iter().map(|(bytes, ..)| bytes[0]).eq(20..23));
        }
    }

    #[test]
    fn oversized_datagrams_are_dropped() {
        let local = bind((Ipv4Addr::LOCALHOST, 0).into()).unwrap();
        let peer = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let to = local.local_addr().unwrap();
        peer.send_to(&[1; DATAGRAM_LEN + 1], to).unwrap();
        peer.send_to(&[2; DATAGRAM_LEN], to).unwrap();
        let datagrams = read(&mut RecvBuffers::new(), &local, 1);
        assert_eq!(datagrams[0].0, [2; DATAGRAM_LEN]);
    }
}
