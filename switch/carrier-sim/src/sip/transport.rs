//! SIP transport over UDP and TCP, and message routing.

use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream, UdpSocket};
use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};

use crate::sip::address;
use crate::sip::framing::{Frame, Framing};
use crate::sip::message::{Message, ParseError};

/// Received messages queued from all TCP connections. A full queue applies backpressure to the
/// senders.
const INBOX_CAPACITY: usize = 1_024;
/// Messages queued for one connection. Overflow closes it.
const OUTBOX_CAPACITY: usize = 1_024;
/// A peer that accepts no data for this long is considered gone.
const STALL_TIMEOUT: Duration = Duration::from_secs(10);
/// Large enough for bursts of several hundred INVITEs.
const UDP_BUFFER_BYTES: usize = 4 << 20;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct ConnectionId(u64);

/// Where to send a message.
#[derive(Debug, Clone)]
pub(crate) enum Route {
    Udp(SocketAddr),
    /// Uses this connection while it is open, otherwise any connection to the address.
    Tcp {
        connection: Option<ConnectionId>,
        address: SocketAddr,
    },
}

impl Route {
    pub(crate) const fn transport(&self) -> &'static str {
        match self {
            Self::Udp(_) => "UDP",
            Self::Tcp { .. } => "TCP",
        }
    }

    pub(crate) const fn is_reliable(&self) -> bool {
        matches!(self, Self::Tcp { .. })
    }

    /// Returns the route for responses to a request (RFC 3261 §18.2.2, RFC 3581 §4), and adds the
    /// actual source to its Via.
    pub(crate) fn for_response(
        request: &mut Message,
        source: SocketAddr,
        connection: Option<ConnectionId>,
    ) -> Self {
        let via = request.top_via().to_owned();
        let has_rport = address::parameter(&via, "rport").is_some();
        let via_address = SocketAddr::new(source.ip(), address::sent_by_port(&via));
        if let Some(line) = request.header("Via") {
            let new_via = add_via_source(&via, source, has_rport);
            let line = line.trim_start().replacen(&via, &new_via, 1);
            request.replace_first("Via", line);
        }
        match connection {
            Some(_) => Self::Tcp { connection, address: via_address },
            None if has_rport => Self::Udp(source),
            None => Self::Udp(via_address),
        }
    }

    /// Returns the route for a request to `uri`. `dialog_route`, that of the dialog's first
    /// request, supplies the connection, and the address if the URI has a host name.
    pub(crate) fn for_request(uri: &str, dialog_route: &Self) -> Self {
        let (dialog_address, connection) = match dialog_route {
            Self::Udp(address) => (*address, None),
            Self::Tcp { connection, address } => (*address, *connection),
        };
        let address = address::socket_address(uri).unwrap_or(dialog_address);
        if address::wants_tcp(uri) { Self::Tcp { connection, address } } else { Self::Udp(address) }
    }
}

fn add_via_source(via: &str, source: SocketAddr, has_rport: bool) -> String {
    let mut parts: Vec<String> = via
        .split(';')
        .filter(|parameter| !parameter.trim().eq_ignore_ascii_case("rport"))
        .map(str::to_owned)
        .collect();
    parts.push(format!("received={}", source.ip()));
    if has_rport {
        parts.push(format!("rport={}", source.port()));
    }
    parts.join(";")
}

pub(crate) enum Inbound {
    Message {
        bytes: Vec<u8>,
        source: SocketAddr,
        connection: Option<ConnectionId>,
    },
    /// A stream was closed because its framing was lost.
    Broken {
        source: SocketAddr,
        error: ParseError,
    },
}

enum ConnectionEvent {
    Inbound(Inbound),
    Closed(ConnectionId),
}

/// Both transports on one address.
pub(crate) struct SipTransport {
    udp: UdpSocket,
    listener: TcpListener,
    datagram: Vec<u8>,
    connections: HashMap<ConnectionId, Connection>,
    last_connection_id: u64,
    inbox_sender: mpsc::Sender<ConnectionEvent>,
    inbox: mpsc::Receiver<ConnectionEvent>,
}

struct Connection {
    peer: SocketAddr,
    outbox: mpsc::Sender<Vec<u8>>,
}

impl SipTransport {
    /// # Errors
    /// If the address cannot be bound on both transports.
    pub(crate) async fn bind(address: SocketAddr) -> io::Result<Self> {
        let (udp, listener) = bind_both(address).await?;
        // The kernel may grant less, in which case senders retransmit what a burst loses.
        let _ = socket2::SockRef::from(&udp).set_recv_buffer_size(UDP_BUFFER_BYTES);
        let (inbox_sender, inbox) = mpsc::channel(INBOX_CAPACITY);
        let connections = HashMap::new();
        Ok(Self {
            udp,
            listener,
            datagram: vec![0; 65_536],
            connections,
            last_connection_id: 0,
            inbox_sender,
            inbox,
        })
    }

    pub(crate) fn local_addr(&self) -> io::Result<SocketAddr> {
        self.udp.local_addr()
    }

    /// Waits for the next input. Cancel-safe.
    pub(crate) async fn next(&mut self) -> Inbound {
        loop {
            tokio::select! {
                received = self.udp.recv_from(&mut self.datagram) => {
                    // An error here refers to an earlier datagram that could not be delivered.
                    if let Ok((length, source)) = received {
                        let bytes = self.datagram[..length].to_vec();
                        return Inbound::Message { bytes, source, connection: None };
                    }
                }
                accepted = self.listener.accept() => match accepted {
                    Ok((stream, peer)) => self.add_connection(peer, async move { Ok(stream) }),
                    // Out of file descriptors: wait for calls to end.
                    Err(_) => sleep(Duration::from_millis(50)).await,
                },
                Some(message) = self.inbox.recv() => match message {
                    ConnectionEvent::Inbound(inbound) => return inbound,
                    ConnectionEvent::Closed(id) => {
                        self.connections.remove(&id);
                    }
                },
            }
        }
    }

    /// Sends on a best-effort basis. The transaction layer retransmits or times out.
    pub(crate) fn send(&mut self, route: &Route, bytes: &[u8]) {
        match *route {
            Route::Udp(address) => {
                // A full buffer loses the datagram as a network would.
                let _ = self.udp.try_send_to(bytes, address);
            }
            Route::Tcp { connection, address } => {
                let id = self.connection_for(connection, address);
                let full = self
                    .connections
                    .get(&id)
                    .is_some_and(|connection| connection.outbox.try_send(bytes.to_vec()).is_err());
                if full {
                    self.connections.remove(&id);
                }
            }
        }
    }

    fn connection_for(
        &mut self,
        preferred_id: Option<ConnectionId>,
        address: SocketAddr,
    ) -> ConnectionId {
        let to_address = || {
            self.connections
                .iter()
                .find(|(_, connection)| connection.peer == address)
                .map(|(id, _)| *id)
        };
        if let Some(id) =
            preferred_id.filter(|id| self.connections.contains_key(id)).or_else(to_address)
        {
            return id;
        }
        self.add_connection(address, TcpStream::connect(address));
        ConnectionId(self.last_connection_id)
    }

    fn add_connection(
        &mut self,
        peer: SocketAddr,
        stream: impl Future<Output = io::Result<TcpStream>> + Send + 'static,
    ) {
        self.last_connection_id += 1;
        let id = ConnectionId(self.last_connection_id);
        let (outbox, outgoing) = mpsc::channel(OUTBOX_CAPACITY);
        self.connections.insert(id, Connection { peer, outbox });
        let inbox = self.inbox_sender.clone();
        tokio::spawn(async move {
            if let Ok(Ok(stream)) = timeout(STALL_TIMEOUT, stream).await {
                run_connection(stream, id, peer, outgoing, &inbox).await;
            }
            // This fails only if the simulator has shut down.
            let _ = inbox.send(ConnectionEvent::Closed(id)).await;
        });
    }
}

/// Binds UDP and TCP. Port 0 picks a port that is free on both.
async fn bind_both(address: SocketAddr) -> io::Result<(UdpSocket, TcpListener)> {
    for _ in 0..20 {
        let udp = UdpSocket::bind(address).await?;
        match TcpListener::bind(udp.local_addr()?).await {
            Err(error) if address.port() == 0 && error.kind() == io::ErrorKind::AddrInUse => {}
            listener => return Ok((udp, listener?)),
        }
    }
    Err(io::Error::from(io::ErrorKind::AddrInUse))
}

/// Reads and writes one connection until either end closes it.
async fn run_connection(
    stream: TcpStream,
    id: ConnectionId,
    source: SocketAddr,
    mut outbox: mpsc::Receiver<Vec<u8>>,
    inbox: &mpsc::Sender<ConnectionEvent>,
) {
    let (mut reader, mut writer) = stream.into_split();
    let (mut framing, mut buffer) = (Framing::default(), vec![0; 16_384]);
    loop {
        tokio::select! {
            read = reader.read(&mut buffer) => {
                let Ok(length @ 1..) = read else { return };
                framing.push(&buffer[..length]);
                loop {
                    let inbound = match framing.next_frame() {
                        Ok(None) => break,
                        Ok(Some(Frame::Ping)) => {
                            if !matches!(timeout(STALL_TIMEOUT, writer.write_all(b"\r\n")).await, Ok(Ok(()))) {
                                return;
                            }
                            continue;
                        }
                        Ok(Some(Frame::Message(bytes))) => {
                            Inbound::Message { bytes, source, connection: Some(id) }
                        }
                        Err(error) => {
                            let _ = inbox.send(ConnectionEvent::Inbound(Inbound::Broken { source, error })).await;
                            return;
                        }
                    };
                    if inbox.send(ConnectionEvent::Inbound(inbound)).await.is_err() {
                        return;
                    }
                }
            }
            bytes = outbox.recv() => {
                let Some(bytes) = bytes else { return };
                if !matches!(timeout(STALL_TIMEOUT, writer.write_all(&bytes)).await, Ok(Ok(()))) {
                    return;
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn responses_are_routed_by_via() {
        let cases = [
            (
                "SIP/2.0/UDP 127.0.0.1:6000;rport;branch=b",
                "127.0.0.1:7777",
                "SIP/2.0/UDP 127.0.0.1:6000;branch=b;received=127.0.0.2;rport=7777",
            ),
            (
                "SIP/2.0/UDP 127.0.0.1:6000;branch=b",
                "127.0.0.2:6000",
                "SIP/2.0/UDP 127.0.0.1:6000;branch=b;received=127.0.0.2",
            ),
            (
                "SIP/2.0/UDP h;branch=b, SIP/2.0/UDP p;branch=c",
                "127.0.0.2:5060",
                "SIP/2.0/UDP h;branch=b;received=127.0.0.2, SIP/2.0/UDP p;branch=c",
            ),
        ];
        for (via, to, expected_via) in cases {
            let text = format!(
                "BYE sip:a SIP/2.0\r\nVia: {via}\r\nFrom: a\r\nTo: b\r\nCall-ID: c\r\nCSeq: 1 BYE\r\n\r\n"
            );
            let mut request = Message::parse(text.as_bytes()).unwrap();
            let source = "127.0.0.2:7777".parse().unwrap();
            let Route::Udp(address) = Route::for_response(&mut request, source, None) else {
                panic!("not UDP")
            };
            let expected: SocketAddr = to.parse().unwrap();
            assert_eq!(address.port(), expected.port(), "{via}");
            assert_eq!(request.header("Via"), Some(expected_via), "{via}");
        }
    }
}
