//! SIP over UDP: reads datagrams, applies the flood limits, repairs and parses them, and dispatches
//! each before reading the next. A backlog waits in the kernel's buffer. Overflow is lost, and SIP
//! retransmits it.

use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::sync::Arc;

use rsipstack::sip::{SipMessage, Transport as WireTransport};
use rsipstack::transport::SipConnection;
use socket2::{Domain, Protocol, Socket, Type};
use tokio::io::Interest;
use tokio::io::unix::AsyncFd;
use tokio::sync::Mutex;
use tokio_util::sync::CancellationToken;

use super::flood::FloodGuard;
use super::repair::{self, Inspection};
use crate::supervision::TaskSupervisor;

/// The kernel buffer size in each direction: about 2,000 messages, or one second on a busy node.
const BUFFER_BYTES: usize = 4 << 20;

const MAX_DATAGRAM_LEN: usize = 65_536;

/// The number of datagrams to read before yielding to other tasks.
const YIELD_AFTER: u32 = 64;

/// Handles each message and its source. Must not block.
pub(super) type DatagramHandler = Arc<dyn Fn(SipMessage, SocketAddr) + Send + Sync>;

/// One UDP socket.
pub(super) struct Datagrams {
    socket: Arc<AsyncFd<UdpSocket>>,
    local: SocketAddr,
    /// Held while waiting for space in the send buffer, which takes a file descriptor.
    blocked_sender: Mutex<()>,
}

impl Datagrams {
    pub(super) fn bind(address: SocketAddr) -> io::Result<Self> {
        let socket = Socket::new(Domain::for_address(address), Type::DGRAM, Some(Protocol::UDP))?;
        socket.set_nonblocking(true)?;
        // The kernel may grant less, which is no reason to fail the start.
        let _granted = socket.set_recv_buffer_size(BUFFER_BYTES);
        let _granted = socket.set_send_buffer_size(BUFFER_BYTES);
        socket.bind(&address.into())?;
        // If it were also watched for writing, every datagram sent would wake a thread.
        let socket = watch(socket.into(), Interest::READABLE)?;
        let local = socket.get_ref().local_addr()?;
        Ok(Self { socket: Arc::new(socket), local, blocked_sender: Mutex::default() })
    }

    pub(super) fn local(&self) -> SocketAddr {
        self.local
    }

    /// Starts reading, and passes messages to `handler` until `stop`. The parser is third-party
    /// code with untrusted input, so the reader is restarted on the same socket if it fails.
    pub(super) fn serve(
        &self,
        flood: Arc<FloodGuard>,
        handler: DatagramHandler,
        stop: CancellationToken,
        supervisor: &TaskSupervisor,
    ) {
        let reader = Arc::new(Reader { socket: Arc::clone(&self.socket), flood, handler });
        supervisor.spawn("reader of SIP datagrams", move || {
            let (reader, stop) = (Arc::clone(&reader), stop.clone());
            async move {
                let _stopped = stop.run_until_cancelled(reader.run()).await;
                Ok(())
            }
        });
    }

    /// Sends one datagram.
    pub(super) async fn send(&self, bytes: &[u8], to: SocketAddr) -> io::Result<()> {
        match self.socket.get_ref().send_to(bytes, to) {
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => {
                let _turn = self.blocked_sender.lock().await;
                let socket = watch(self.socket.get_ref().try_clone()?, Interest::WRITABLE)?;
                socket
                    .async_io(Interest::WRITABLE, |socket| socket.send_to(bytes, to))
                    .await
                    .map(drop)
            }
            other => other.map(drop),
        }
    }
}

#[expect(deprecated, reason = "its successor is unsafe; the socket is owned and never replaced")]
fn watch(socket: UdpSocket, interest: Interest) -> io::Result<AsyncFd<UdpSocket>> {
    AsyncFd::with_interest(socket, interest)
}

/// The reader of one socket.
struct Reader {
    socket: Arc<AsyncFd<UdpSocket>>,
    flood: Arc<FloodGuard>,
    handler: DatagramHandler,
}

impl Reader {
    async fn run(&self) {
        let mut buffer = vec![0; MAX_DATAGRAM_LEN];
        let mut since_yield = 0;
        loop {
            let receive = |socket: &UdpSocket| socket.recv_from(&mut buffer);
            match self.socket.async_io(Interest::READABLE, receive).await {
                Ok((length, source)) => self.on_datagram(&buffer[..length], source),
                // The error concerns an earlier datagram. The socket still works.
                Err(error) => tracing::debug!(%error, "failed to receive a SIP datagram"),
            }
            since_yield += 1;
            if since_yield == YIELD_AFTER {
                since_yield = 0;
                tokio::task::yield_now().await;
            }
        }
    }

    fn on_datagram(&self, datagram: &[u8], source: SocketAddr) {
        if !self.flood.allow_message(source.ip()) {
            return;
        }
        match parse(datagram, source) {
            ParsedDatagram::Message(message) => (self.handler)(message, source),
            ParsedDatagram::Reject(reply) => {
                // Best effort: the sender retransmits.
                let _sent = self.socket.get_ref().send_to(&reply, source);
            }
            ParsedDatagram::KeepAlive => {}
            ParsedDatagram::Malformed => {
                tracing::debug!(%source, length = datagram.len(), "ignored a message that is not SIP");
                metrics::counter!("switch_sip_dropped_total", "why" => "malformed").increment(1);
            }
        }
    }
}

pub(super) enum ParsedDatagram {
    Message(SipMessage),
    /// A request that must be rejected with this response.
    Reject(Vec<u8>),
    KeepAlive,
    Malformed,
}

/// Repairs and parses a datagram, and records a request's real source in its Via (RFC 3261 §18.2.1,
/// RFC 3581 §4).
pub(super) fn parse(datagram: &[u8], source: SocketAddr) -> ParsedDatagram {
    if is_keep_alive(datagram) {
        return ParsedDatagram::KeepAlive;
    }
    let parsed = match repair::inspect(datagram) {
        Inspection::Intact => SipMessage::try_from(datagram),
        Inspection::Repaired(repaired) => SipMessage::try_from(&repaired[..]),
        Inspection::Reject(reply) => return ParsedDatagram::Reject(reply),
    };
    let received = parsed.ok().and_then(|message| {
        SipConnection::update_msg_received(message, source, WireTransport::Udp).ok()
    });
    received.map_or(ParsedDatagram::Malformed, ParsedDatagram::Message)
}

/// Whether a datagram is only whitespace, sent to keep a NAT binding open. RFC 5626 §3.5.1 defines
/// a response for streams only.
fn is_keep_alive(datagram: &[u8]) -> bool {
    datagram.iter().all(u8::is_ascii_whitespace)
}
