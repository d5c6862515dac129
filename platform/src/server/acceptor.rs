//! Limits concurrent connections, because file descriptors are shared with calls. Excess
//! connections wait in the system's backlog. Stalled connections are closed.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use poem::http::uri::Scheme;
use poem::listener::Acceptor;
use poem::web::{LocalAddr, RemoteAddr};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, Sleep, sleep};
use yunling_app::config::settings::Cidr;
use yunling_app::config::yaml::Parsed;

use crate::http::{AddressLimit, Client, Clients, Slot};

/// Each WebPhone page holds two connections.
pub(super) const MAX_CONNECTIONS: usize = 16_384;
/// The pause after a failed accept. The system is out of descriptors, so the next accept would fail
/// too.
const ACCEPT_BACKOFF: Duration = Duration::from_millis(100);
/// Closes a connection with no traffic for this long, such as one with an unfinished request head
/// or a client that does not read. Longer than any response takes.
const STALL_TIMEOUT: Duration = Duration::from_secs(120);

/// An acceptor with a limit. One address gets at most half of it, unless it is a trusted proxy.
pub(super) struct LimitedAcceptor<A> {
    inner: A,
    permits: Arc<Semaphore>,
    by_address: AddressLimit,
    proxies: Vec<Parsed<Cidr>>,
    pub(super) clients: Clients,
}

impl<A> LimitedAcceptor<A> {
    pub(super) fn new(inner: A, max: usize, proxies: Vec<Parsed<Cidr>>) -> Self {
        let (permits, by_address) =
            (Arc::new(Semaphore::new(max)), AddressLimit::new(max.div_ceil(2), max));
        Self { inner, permits, by_address, proxies, clients: Clients::default() }
    }
}

impl<A: Acceptor> Acceptor for LimitedAcceptor<A> {
    type Io = LimitedStream<A::Io>;

    fn local_addr(&self) -> Vec<LocalAddr> {
        self.inner.local_addr()
    }

    async fn accept(&mut self) -> io::Result<(Self::Io, LocalAddr, RemoteAddr, Scheme)> {
        let permits = Arc::clone(&self.permits);
        let permit = permits.acquire_owned().await.map_err(io::Error::other)?;
        match self.inner.accept().await {
            Ok((io, local, remote, scheme)) => {
                let peer = remote.as_socket_addr().map(|address| address.ip().to_canonical());
                let peer = peer.filter(|ip| !self.proxies.iter().any(|range| range.contains(*ip)));
                // The server drops the connection and accepts the next one.
                let refused = || io::Error::from(io::ErrorKind::QuotaExceeded);
                let slot = peer
                    .map(|ip| self.by_address.try_acquire(ip).ok_or_else(refused))
                    .transpose()?;
                let client = remote.as_socket_addr().map(|address| self.clients.register(*address));
                Ok((
                    LimitedStream::new(io, (permit, slot), client, STALL_TIMEOUT),
                    local,
                    remote,
                    scheme,
                ))
            }
            Err(error) => {
                tracing::warn!(%error, "failed to accept an HTTP connection");
                tokio::time::sleep(ACCEPT_BACKOFF).await;
                Err(error)
            }
        }
    }
}

/// A connection that holds its permit.
pub(super) struct LimitedStream<T> {
    inner: T,
    stall_timeout: Duration,
    stall_timer: Pin<Box<Sleep>>,
    client: Option<Client>,
    _permit: (OwnedSemaphorePermit, Option<Slot>),
}

impl<T> LimitedStream<T> {
    fn new(
        inner: T,
        permit: (OwnedSemaphorePermit, Option<Slot>),
        client: Option<Client>,
        stall_timeout: Duration,
    ) -> Self {
        Self {
            inner,
            stall_timeout,
            stall_timer: Box::pin(sleep(stall_timeout)),
            client,
            _permit: permit,
        }
    }

    /// Restarts the stall timer if the I/O made progress, and fails the connection if the timer has
    /// expired.
    fn track_progress<R>(
        &mut self,
        result: Poll<io::Result<R>>,
        cx: &mut Context<'_>,
    ) -> Poll<io::Result<R>> {
        if result.is_ready() {
            self.stall_timer.as_mut().reset(Instant::now() + self.stall_timeout);
            return result;
        }
        match self.stall_timer.as_mut().poll(cx) {
            Poll::Ready(()) => Poll::Ready(Err(io::ErrorKind::TimedOut.into())),
            Poll::Pending => Poll::Pending,
        }
    }
}

impl<T: AsyncRead + Unpin> AsyncRead for LimitedStream<T> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let capacity = buffer.remaining();
        let result = Pin::new(&mut self.inner).poll_read(cx, buffer);
        let result = self.track_progress(result, cx);
        // A completed read of no bytes means end of stream or an error.
        let is_end = result.is_ready() && capacity > 0 && buffer.remaining() == capacity;
        if is_end && let Some(client) = &self.client {
            client.mark_disconnected();
        }
        result
    }
}

impl<T: AsyncWrite + Unpin> AsyncWrite for LimitedStream<T> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let result = Pin::new(&mut self.inner).poll_write(cx, bytes);
        self.track_progress(result, cx)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.inner).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.inner).poll_shutdown(cx)
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use poem::listener::{Listener as _, TcpListener};
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, duplex};
    use tokio::net::TcpStream;

    use super::*;

    #[tokio::test]
    async fn a_connection_waits_until_another_ends() {
        let inner = TcpListener::bind("127.0.0.1:0").into_acceptor().await.unwrap();
        let address = *inner.local_addr()[0].as_socket_addr().unwrap();
        let mut acceptor = LimitedAcceptor::new(inner, 1, Vec::new());
        let _clients = (
            TcpStream::connect(address).await.unwrap(),
            TcpStream::connect(address).await.unwrap(),
        );
        let (first, ..) = acceptor.accept().await.unwrap();
        {
            let mut second = std::pin::pin!(acceptor.accept());
            let mut context = Context::from_waker(std::task::Waker::noop());
            assert!(second.as_mut().poll(&mut context).is_pending());
        }
        assert_eq!(acceptor.permits.available_permits(), 0);
        drop(first);
        assert!(acceptor.accept().await.is_ok());
    }

    #[tokio::test]
    async fn only_a_trusted_proxy_may_take_every_connection() {
        for (proxy, expected) in [("192.0.2.0/24", 2), ("127.0.0.0/8", 4)] {
            let inner = TcpListener::bind("127.0.0.1:0").into_acceptor().await.unwrap();
            let address = *inner.local_addr()[0].as_socket_addr().unwrap();
            let mut acceptor = LimitedAcceptor::new(inner, 4, vec![Parsed(proxy.parse().unwrap())]);
            let (mut clients, mut accepted) = (Vec::new(), Vec::new());
            for _ in 0..4 {
                clients.push(TcpStream::connect(address).await.unwrap());
                accepted.extend(acceptor.accept().await);
            }
            assert_eq!(accepted.len(), expected, "{proxy}");
        }
    }

    #[tokio::test]
    async fn stalled_connection_is_closed() {
        let (mut client, server) = duplex(64);
        let permit = Arc::new(Semaphore::new(1)).acquire_owned().await.unwrap();
        let stall_timeout = Duration::from_millis(50);
        let mut served = LimitedStream::new(server, (permit, None), None, stall_timeout);
        let (mut byte, mut last) = ([0], Instant::now());
        // Occasional bytes keep the connection open beyond the stall timeout.
        for _ in 0..4 {
            sleep(stall_timeout / 2).await;
            client.write_all(b"G").await.unwrap();
            last = Instant::now();
            served.read_exact(&mut byte).await.unwrap();
        }
        let error = served.read_exact(&mut byte).await.unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::TimedOut);
        assert!(last.elapsed() >= stall_timeout, "each byte restarts the stall timeout");
    }
}
