//! Inbound and outbound TCP and TLS connections. There is one per remote address, and concurrent
//! callers share one attempt. Each has its own reader task ([`super::reader`]).

use std::collections::HashMap;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures_util::FutureExt as _;
use parking_lot::Mutex;
use socket2::{Domain, Protocol, Socket, Type};
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt as _, WriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::OnceCell;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use yunling_switch_contract::Transport;

use super::flood::{FloodGuard, Source};
use super::reader::{Reader, StreamHandler};
use super::tls::{TlsClient, TlsServer};
use super::{Target, Unreachable};
use crate::supervision::TaskSupervisor;

/// Above this limit, new connections from unknown peers are closed at once.
const MAX_CONNECTIONS: usize = 4_096;

/// Extra connections reserved for known peers, so that unknown ones cannot take them all.
const KNOWN_HEADROOM: usize = 1_024;

/// The connection limit for one unknown source. Each connection holds buffers and a task.
const MAX_PER_UNKNOWN_SOURCE: usize = 8;
/// The limit for a trunk, or an office of phones behind one address.
const MAX_PER_KNOWN_SOURCE: usize = 2_048;

#[derive(Debug, Clone, Copy)]
pub(super) struct StreamTimeouts {
    /// The timeout for connecting, including the TLS handshake, and for writing.
    pub io: Duration,
    /// After this long without input on a connection that we opened, we send a ping to keep NAT
    /// bindings open.
    pub keep_alive: Duration,
    /// A peer that has answered pings before is considered gone if it takes longer than this.
    pub pong: Duration,
    /// A connection without input for this long is closed.
    pub idle: Duration,
}

impl StreamTimeouts {
    /// Uses the keep-alive times of RFC 5626 §4.4.1 and an idle timeout of ten minutes.
    pub(super) const fn new(io_timeout: Duration) -> Self {
        Self {
            io: io_timeout,
            keep_alive: Duration::from_secs(95),
            pong: Duration::from_secs(10),
            idle: Duration::from_secs(600),
        }
    }
}

/// A TCP or TLS stream.
pub(super) trait ByteStream: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> ByteStream for T {}

/// The side that opened a connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum OpenedBy {
    Us,
    Peer,
}

/// A live connection.
#[derive(Clone)]
pub(super) struct Connection {
    write_half: Arc<tokio::sync::Mutex<WriteHalf<Box<dyn ByteStream>>>>,
    write_timeout: Duration,
    pub local: SocketAddr,
    /// Cancelled when the connection is lost.
    pub lost_token: CancellationToken,
}

impl Connection {
    /// `lost_token` is cancelled when the connection becomes unusable.
    pub(super) fn new(
        write_half: WriteHalf<Box<dyn ByteStream>>,
        io_timeout: Duration,
        local: SocketAddr,
        lost_token: CancellationToken,
    ) -> Self {
        Self {
            write_half: Arc::new(tokio::sync::Mutex::new(write_half)),
            write_timeout: io_timeout,
            local,
            lost_token,
        }
    }

    /// Writes all bytes or closes the connection, because a partial message corrupts all that
    /// follow.
    pub(super) async fn write(&self, bytes: &[u8]) -> io::Result<()> {
        // Dropping this future midway also leaves a partial message.
        let unfinished = self.lost_token.clone().drop_guard();
        let writing = async {
            let mut writing = self.write_half.lock().await;
            writing.write_all(bytes).await?;
            writing.flush().await
        };
        match timeout(self.write_timeout, writing).await {
            Ok(Ok(())) => {
                unfinished.disarm();
                Ok(())
            }
            Ok(Err(error)) => Err(error),
            Err(_elapsed) => Err(io::Error::other("the peer is not reading from the connection")),
        }
    }

    /// Sends TLS's `close_notify` and shuts down the write half.
    async fn close(&self) {
        let closing = async { self.write_half.lock().await.shutdown().await };
        let _best_effort = timeout(self.write_timeout, closing).await;
    }
}

/// Identifies a connection. The remote address is enough for TCP. Over TLS, different trunks at one
/// address may require different certificates.
type ConnectionKey = (Transport, SocketAddr, usize);

fn connection_key(target: Target) -> ConnectionKey {
    let tls_id = if target.transport == Transport::Tls { target.listener } else { 0 };
    (target.transport, target.address, tls_id)
}

type ConnectionCell = Arc<OnceCell<Connection>>;

/// The connections of one engine.
pub(super) struct Streams {
    connections: Mutex<HashMap<ConnectionKey, ConnectionCell>>,
    tls: TlsClient,
    flood: Arc<FloodGuard>,
    handler: StreamHandler,
    timeouts: StreamTimeouts,
    stop: CancellationToken,
}

/// Binds a socket for inbound connections.
pub(super) fn bind(address: SocketAddr) -> io::Result<TcpListener> {
    let socket = Socket::new(Domain::for_address(address), Type::STREAM, Some(Protocol::TCP))?;
    socket.set_nonblocking(true)?;
    // A restarted engine must get its port back while old connections are in TIME_WAIT.
    socket.set_reuse_address(true)?;
    socket.bind(&address.into())?;
    socket.listen(1_024)?;
    TcpListener::from_std(socket.into())
}

impl Streams {
    pub(super) fn new(
        tls: TlsClient,
        flood: Arc<FloodGuard>,
        handler: StreamHandler,
        timeouts: StreamTimeouts,
        stop: CancellationToken,
    ) -> Self {
        Self { connections: Mutex::default(), tls, flood, handler, timeouts, stop }
    }

    /// Starts accepting connections. `listener` is the socket's index.
    pub(super) fn serve(
        self: &Arc<Self>,
        socket: TcpListener,
        listener: usize,
        tls: Option<TlsServer>,
        supervisor: &TaskSupervisor,
    ) {
        let (streams, socket) = (Arc::clone(self), Arc::new(socket));
        supervisor.spawn("acceptance of SIP connections", move || {
            let (streams, socket) = (Arc::clone(&streams), Arc::clone(&socket));
            let tls = tls.clone();
            async move {
                let stop = streams.stop.clone();
                let accepting = streams.accept(&socket, listener, tls.as_ref());
                let _stopped = stop.run_until_cancelled(accepting).await;
                Ok(())
            }
        });
    }

    async fn accept(
        self: &Arc<Self>,
        socket: &TcpListener,
        listener: usize,
        tls: Option<&TlsServer>,
    ) {
        loop {
            let (stream, peer) = match socket.accept().await {
                Ok(accepted) => accepted,
                Err(error) => {
                    tracing::warn!(%error, "failed to accept a SIP connection");
                    // Out of file descriptors: wait for other connections to close.
                    tokio::time::sleep(Duration::from_millis(100)).await;
                    continue;
                }
            };
            // Checked before the flood limit, so that an office that connects all at once keeps
            // enough allowance to register.
            if self.is_full_for(peer.ip()) {
                metrics::counter!("switch_sip_dropped_total", "why" => "connections").increment(1);
                continue;
            }
            if !self.flood.allow_connection(peer.ip()) {
                continue;
            }
            let transport = if tls.is_some() { Transport::Tls } else { Transport::Tcp };
            let target = Target { transport, address: peer, listener };
            let cell = ConnectionCell::default();
            self.connections.lock().insert(connection_key(target), Arc::clone(&cell));
            let (streams, tls) = (Arc::clone(self), tls.cloned());
            let set_up = async move {
                let opened = cell.get_or_try_init(|| async {
                    let local = stream.local_addr()?;
                    stream.set_nodelay(true)?;
                    let byte_stream: Box<dyn ByteStream> = match tls {
                        None => Box::new(stream),
                        Some(tls) => Box::new(tls.accept(stream, streams.timeouts.io).await?),
                    };
                    Ok::<_, io::Error>(streams.open(
                        byte_stream,
                        local,
                        target,
                        OpenedBy::Peer,
                        &cell,
                    ))
                });
                if let Err(error) = opened.await {
                    tracing::debug!(%peer, %error, "failed to set up an inbound SIP connection");
                    streams.remove(target, &cell);
                }
            };
            if transport == Transport::Tls {
                // The peer controls the handshake's duration, so it must not block other
                // connections.
                let stop = self.stop.clone();
                tokio::spawn(async move { stop.run_until_cancelled(set_up).await });
            } else {
                set_up.await;
            }
        }
    }

    /// Returns the connection to a target, opening it if necessary. `max_wait` covers connecting,
    /// the TLS handshake and waiting for another caller's attempt.
    pub(super) async fn connect(
        self: &Arc<Self>,
        target: Target,
        max_wait: Duration,
    ) -> Result<Connection, Unreachable> {
        let cell = self.cell(target);
        let network_error =
            |error: io::Error| Unreachable::Network(target.address, error.to_string());
        let in_handshake = AtomicBool::new(false);
        let opened = cell.get_or_try_init(|| async {
            let stream = TcpStream::connect(target.address).await.map_err(network_error)?;
            stream.set_nodelay(true).map_err(network_error)?;
            let local = stream.local_addr().map_err(network_error)?;
            let byte_stream: Box<dyn ByteStream> = match target.transport {
                Transport::Tls => {
                    in_handshake.store(true, Ordering::Relaxed);
                    Box::new(self.tls.handshake(target.listener, stream).await?)
                }
                Transport::Tcp | Transport::Udp => Box::new(stream),
            };
            // Another caller's failure may have removed the cell while this attempt waited.
            self.connections
                .lock()
                .entry(connection_key(target))
                .or_insert_with(|| Arc::clone(&cell));
            Ok(self.open(byte_stream, local, target, OpenedBy::Us, &cell))
        });
        let opened = timeout(max_wait, opened).await.unwrap_or_else(|_elapsed| {
            Err(match in_handshake.load(Ordering::Relaxed) {
                true => self.tls.handshake_timed_out(target.listener),
                false => network_error(io::ErrorKind::TimedOut.into()),
            })
        });
        match opened {
            Ok(connection) => Ok(connection.clone()),
            Err(error) => {
                self.remove(target, &cell);
                Err(error)
            }
        }
    }

    /// Returns the cell for a target's connection. Replaces a lost connection that its reader has
    /// not removed yet.
    fn cell(&self, target: Target) -> ConnectionCell {
        let mut connections = self.connections.lock();
        let cell = connections.entry(connection_key(target)).or_default();
        if cell.get().is_some_and(|connection| connection.lost_token.is_cancelled()) {
            *cell = ConnectionCell::default();
        }
        Arc::clone(cell)
    }

    pub(super) fn tls(&self) -> &TlsClient {
        &self.tls
    }

    /// Sends bytes, opening a connection if necessary. Returns the connection.
    pub(super) async fn send(
        self: &Arc<Self>,
        bytes: &[u8],
        target: Target,
    ) -> Result<Connection, Unreachable> {
        let connection = self.connect(target, self.timeouts.io).await?;
        write(connection, bytes, target).await
    }

    /// Sends bytes over the existing connection and returns it.
    pub(super) async fn send_existing(
        &self,
        bytes: &[u8],
        target: Target,
    ) -> Result<Connection, Unreachable> {
        match self.connection(target) {
            Some(connection) => write(connection, bytes, target).await,
            None => {
                Err(Unreachable::Network(target.address, "the connection is closed".to_owned()))
            }
        }
    }

    /// Returns the live connection to a target, if there is one.
    pub(super) fn connection(&self, target: Target) -> Option<Connection> {
        let connection = self
            .connections
            .lock()
            .get(&connection_key(target))
            .and_then(|cell| cell.get().cloned());
        connection.filter(|connection| !connection.lost_token.is_cancelled())
    }

    /// Starts reading a connection, and removes it when it ends.
    fn open(
        self: &Arc<Self>,
        byte_stream: Box<dyn ByteStream>,
        local: SocketAddr,
        target: Target,
        opened_by: OpenedBy,
        cell: &ConnectionCell,
    ) -> Connection {
        let (read_half, write_half) = tokio::io::split(byte_stream);
        let connection =
            Connection::new(write_half, self.timeouts.io, local, self.stop.child_token());
        let (streams, cell, peer) = (Arc::clone(self), Arc::clone(cell), target.address);
        let task_connection = connection.clone();
        tokio::spawn(async move {
            let reader = Reader {
                connection: &task_connection,
                target,
                opened_by,
                timeouts: streams.timeouts,
                flood: &streams.flood,
                handler: &streams.handler,
            };
            let read = reader.run(read_half);
            // After a reader panic, the connection must close, or it would be written to but never
            // read.
            let read = AssertUnwindSafe(read).catch_unwind();
            match task_connection.lost_token.run_until_cancelled(read).await {
                Some(Ok(Err(reason))) => {
                    tracing::warn!(%peer, why = %reason, "closed a SIP connection");
                }
                Some(Err(_panic)) => {
                    tracing::error!(
                        %peer,
                        "the SIP parser panicked; closing the connection"
                    );
                }
                Some(Ok(Ok(()))) | None => {}
            }
            streams.remove(target, &cell);
            task_connection.lost_token.cancel();
            task_connection.close().await;
        });
        connection
    }

    /// Whether the connection limits are reached for an address.
    fn is_full_for(&self, ip: IpAddr) -> bool {
        let connections = self.connections.lock();
        let (max_total, max_per_source) = if self.flood.is_known(ip) {
            (MAX_CONNECTIONS + KNOWN_HEADROOM, MAX_PER_KNOWN_SOURCE)
        } else {
            (MAX_CONNECTIONS, MAX_PER_UNKNOWN_SOURCE)
        };
        let source = Source::from(ip);
        let from_source =
            connections.keys().filter(|(_, peer, _)| Source::from(peer.ip()) == source);
        connections.len() >= max_total || from_source.take(max_per_source).count() == max_per_source
    }

    /// Removes this connection, but not a newer one to the same target.
    fn remove(&self, target: Target, cell: &ConnectionCell) {
        let mut connections = self.connections.lock();
        if connections
            .get(&connection_key(target))
            .is_some_and(|current| Arc::ptr_eq(current, cell))
        {
            connections.remove(&connection_key(target));
        }
    }
}

async fn write(
    connection: Connection,
    bytes: &[u8],
    target: Target,
) -> Result<Connection, Unreachable> {
    match connection.write(bytes).await {
        Ok(()) => Ok(connection),
        Err(error) => Err(Unreachable::Broken(target.address, error.to_string())),
    }
}

#[cfg(test)]
mod tests;
