//! The SIP sockets. This is the only module that uses `rsipstack`, and only for its parser.
//! Transactions and dialogs are ours ([`crate::sip::call`]), because a leg's identifiers are
//! derived instead of random, an earlier process's calls must be ended without their transactions,
//! a local timeout must differ from a 408, and every queue must be bounded.
//!
//! Known defects of `rsipstack` 0.7.14, and our workarounds:
//! 1. A non-UTF-8 byte in a header ends the header list. We repair it before parsing ([`repair`]).
//! 2. A UDP body without Content-Length is dropped, against RFC 3261 §18.3. We repair that too.
//! 3. An unknown method fails to parse and is silently dropped, along with its TCP connection. We
//!    respond 501.
//! 4. Digest rejects the name `SHA-256`, writes `nc` in decimal and quotes `qop`. We use
//!    [`crate::sip::digest`].
//! 5. The TCP listener only logs a bind failure, concurrent callers each open a connection, each
//!    connection has 128 KiB of buffers, and one bad message closes it. We listen, connect, frame
//!    and read ourselves ([`streams`], [`framing`], [`reader`]).
//! 6. Its channels are unbounded, and its readers log and respond to everything. We read datagrams
//!    ourselves, one at a time ([`datagrams`]).
//! 7. `Headers::unique_push` deletes all custom headers, and responses lose their reason phrase. We
//!    write messages ourselves ([`crate::sip::compose`]).
//!
//! Traffic from unknown peers is rate-limited before parsing ([`flood`]).
//! docs/development/security.md lists the results for the torture messages of RFC 4475.

mod datagrams;
mod dns;
mod failed_targets;
mod flood;
mod framing;
mod message;
mod observer;
mod own_certificate;
mod reader;
mod repair;
mod resolver;
mod server_selection;
mod srv;
mod streams;
mod target;
mod tls;
mod verifier;
mod websockets;

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::{Duration, Instant};

use datagrams::Datagrams;
#[cfg(test)]
pub(crate) use dns::DnsLookups;
use failed_targets::FailedTargets;
use flood::FloodGuard;
pub(crate) use flood::Source as FloodSource;
pub(crate) use message::{Message, Method, StartLine, reason_phrase};
use observer::ObserverSlot;
pub(crate) use observer::{MessageObserver, MessagePath};
use parking_lot::Mutex;
use resolver::Resolver;
use rsipstack::sip::SipMessage;
pub(crate) use server_selection::ConnectedServer;
use streams::{Connection, StreamTimeouts, Streams};
pub(crate) use target::Target;
use tls::{TlsClient, TlsServer};
use tokio_util::sync::CancellationToken;
use yunling_switch_contract::{Peer, Transport};

use super::timers::Timers;
use crate::config::{FloodLimits, SipListen, StartError, TlsIdentity};
use crate::supervision::TaskSupervisor;

/// The recipient that an incoming message matched.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Recipient {
    /// A live or recently ended call. The sender knows its unguessable Call-ID.
    Call,
    Unmatched,
}

/// Handles each incoming message. Must not block.
pub(crate) type OnMessage = Box<dyn Fn(Message, Target) -> Recipient + Send + Sync>;

/// Cancelled when a connection is lost. `None` if no connection is used.
pub(crate) type ConnectionLostToken = Option<CancellationToken>;

pub(crate) struct StackConfig<'a> {
    pub listen: &'a [SipListen],
    /// Our TLS certificate and key.
    pub tls: Option<&'a TlsIdentity>,
    /// The name servers to query. `None` uses the system's.
    pub dns: Option<&'a [SocketAddr]>,
    pub user_agent: &'a str,
    pub flood: FloodLimits,
    pub timers: &'a Timers,
}

/// A socket that we listen on.
struct Listener {
    transport: Transport,
    local: SocketAddr,
    advertised: SocketAddr,
    /// `None` for TCP and TLS.
    datagrams: Option<Arc<Datagrams>>,
}

/// The SIP sockets of one engine.
pub(crate) struct Stack {
    listeners: Arc<[Listener]>,
    streams: Arc<Streams>,
    websockets: Mutex<websockets::WebSockets>,
    dispatcher: Arc<Dispatcher>,
    resolver: Resolver,
    failed_targets: Mutex<FailedTargets>,
    connect_timeout: Duration,
    flood: Arc<FloodGuard>,
    user_agent: Arc<str>,
    observer: Arc<ObserverSlot>,
    stop: CancellationToken,
}

/// The reason why a message could not be sent. The fault lies with the network or the trunk, never
/// with the engine.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Unreachable {
    #[error("the host name {0} cannot be resolved")]
    Name(String),
    #[error("DNS lists no SIP service for {0} over this transport")]
    NoService(String),
    #[error("no {0:?} listener for the address family of {1}")]
    NoListener(Transport, IpAddr),
    #[error("{0} cannot be reached: {1}")]
    Network(SocketAddr, String),
    /// The message may or may not have arrived.
    #[error("the connection to {0} was lost: {1}")]
    Broken(SocketAddr, String),
    /// The text names the side at fault.
    #[error("{0}")]
    Tls(String),
    #[error("{0:?} is not a dialable SIP URI")]
    Uri(String),
    #[error("the phone is not registered or its connection is closed")]
    Phone,
}

/// A bound socket that is not being read yet.
enum BoundSocket {
    Datagrams(Arc<Datagrams>),
    Streams(tokio::net::TcpListener, Option<TlsServer>),
}

impl BoundSocket {
    fn bind(listen: &SipListen, tls: Option<&TlsServer>) -> Result<(Self, SocketAddr), StartError> {
        let failed = |source| StartError::Bind { listen: listen.clone(), source };
        if listen.transport == Transport::Udp {
            let datagrams = Arc::new(Datagrams::bind(listen.address).map_err(failed)?);
            let local = datagrams.local();
            return Ok((Self::Datagrams(datagrams), local));
        }
        let server = match (listen.transport, tls) {
            (Transport::Tls, Some(server)) => Some(server.clone()),
            (Transport::Tls, None) => return Err(StartError::NoTlsIdentity),
            (Transport::Tcp | Transport::Udp, _) => None,
        };
        let socket = streams::bind(listen.address).map_err(failed)?;
        let local = socket.local_addr().map_err(failed)?;
        Ok((Self::Streams(socket, server), local))
    }
}

impl Stack {
    /// Binds all sockets and starts reading.
    pub(crate) async fn bind(
        config: StackConfig<'_>,
        supervisor: &TaskSupervisor,
        on_message: OnMessage,
    ) -> Result<Self, StartError> {
        let certificate = config.tls.map(own_certificate::OwnCertificate::new).transpose()?;
        let server = certificate.as_ref().map(TlsServer::new).transpose()?;
        let mut listeners = Vec::with_capacity(config.listen.len());
        let mut accepting = Vec::new();
        for (index, listen) in config.listen.iter().enumerate() {
            let (bound, local) = BoundSocket::bind(listen, server.as_ref())?;
            let advertised = match listen.advertised {
                Some(address) if address.port() != 0 => address,
                Some(address) => SocketAddr::new(address.ip(), local.port()),
                None if local.ip().is_unspecified() => {
                    return Err(StartError::NoAdvertisedAddress { listen: listen.clone() });
                }
                None => local,
            };
            let datagrams = match bound {
                BoundSocket::Datagrams(datagrams) => Some(datagrams),
                BoundSocket::Streams(socket, server) => {
                    accepting.push((index, socket, server));
                    None
                }
            };
            listeners.push(Listener { transport: listen.transport, local, advertised, datagrams });
        }
        let listeners: Arc<[Listener]> = listeners.into();
        let stop = CancellationToken::new();
        let flood = Arc::new(FloodGuard::new(config.flood));
        let observer = Arc::<ObserverSlot>::default();
        let dispatcher = Arc::new(Dispatcher {
            observer: Arc::clone(&observer),
            flood: Arc::clone(&flood),
            on_message,
        });
        for (index, listener) in listeners.iter().enumerate() {
            if let Some(datagrams) = &listener.datagrams {
                let (dispatcher, local) = (Arc::clone(&dispatcher), listener.local);
                let handler: datagrams::DatagramHandler = Arc::new(move |message, address| {
                    let from = Target { transport: Transport::Udp, address, listener: index };
                    dispatcher.dispatch(message, from, local);
                });
                datagrams.serve(Arc::clone(&flood), handler, stop.clone(), supervisor);
            }
        }
        let shared = Arc::clone(&dispatcher);
        let handler: reader::StreamHandler =
            Arc::new(move |message, from, local| shared.dispatch(message, from, local));
        let streams = Arc::new(Streams::new(
            TlsClient::new(listeners.len(), certificate),
            Arc::clone(&flood),
            handler,
            StreamTimeouts::new(config.timers.connect),
            stop.clone(),
        ));
        for (index, socket, server) in accepting {
            streams.serve(socket, index, server, supervisor);
        }
        Ok(Self {
            listeners,
            streams,
            websockets: Mutex::default(),
            dispatcher,
            resolver: Resolver::new(dns::DnsLookups::new(config.dns)),
            failed_targets: Mutex::default(),
            connect_timeout: config.timers.connect,
            flood,
            user_agent: config.user_agent.into(),
            observer,
            stop,
        })
    }

    /// Replaces the DNS lookups.
    #[cfg(test)]
    pub(crate) fn with_resolver(mut self, lookups: DnsLookups) -> Self {
        self.resolver = Resolver::new(lookups);
        self
    }

    /// Sets the observer of all messages. Only the first call has an effect.
    pub(crate) fn set_observer(&self, observer: Arc<dyn MessageObserver>) {
        self.observer.set(observer);
    }

    /// Handles a datagram as if it had come from `source` to our socket.
    pub(crate) fn inject(&self, datagram: &[u8], source: SocketAddr) {
        if let Some(from) = self.udp_target(source)
            && let datagrams::ParsedDatagram::Message(message) = datagrams::parse(datagram, source)
        {
            self.dispatcher.dispatch(message, from, self.listeners[from.listener].local);
        }
    }

    /// Returns the address that each socket is bound to.
    pub(crate) fn addresses(&self) -> Vec<(Transport, SocketAddr)> {
        self.listeners.iter().map(|listener| (listener.transport, listener.local)).collect()
    }

    pub(crate) fn replace_certificate(&self, identity: &TlsIdentity) -> Result<(), StartError> {
        self.streams.tls().replace_certificate(identity)
    }

    /// Returns the DER certificate that a TLS trunk presented on its last connection.
    pub(crate) fn certificate_of(&self, peer: &Peer) -> Option<Vec<u8>> {
        self.streams.tls().last_certificate(peer)
    }

    /// Whether bytes can be sent without opening a connection first.
    pub(crate) fn is_connected(&self, target: &Target) -> bool {
        if target.is_websocket() {
            return self.websocket(*target).is_some();
        }
        target.transport == Transport::Udp || self.streams.connection(*target).is_some()
    }

    /// Sends bytes without opening a connection.
    pub(crate) async fn send_existing(
        &self,
        bytes: &[u8],
        target: Target,
    ) -> Result<(), Unreachable> {
        self.transmit(bytes, target, ConnectMode::ExistingOnly).await?;
        Ok(())
    }

    /// Sends bytes on our own initiative, and marks the destination as known ([`flood`]). Returns
    /// the token that is cancelled when the connection is lost, if one is used.
    pub(crate) async fn send(
        &self,
        bytes: &[u8],
        target: Target,
    ) -> Result<ConnectionLostToken, Unreachable> {
        self.flood.mark_known(target.address.ip());
        self.transmit(bytes, target, ConnectMode::ConnectIfNeeded).await
    }

    /// Whether a source is a known peer.
    pub(crate) fn is_known(&self, source: IpAddr) -> bool {
        self.flood.is_known(source)
    }

    /// Exempts the sources of trunks from the flood limits. Replaces the previous list.
    pub(crate) fn trust(&self, networks: &[ipnet::IpNet]) {
        self.flood.trust(networks);
    }

    /// Lifts the flood limits for an address from which a phone has authenticated.
    pub(crate) fn mark_known(&self, source: IpAddr) {
        self.flood.mark_known(source);
    }

    /// Returns the token that is cancelled when the TCP or TLS connection to a target closes.
    pub(crate) fn lost_token(&self, target: Target) -> ConnectionLostToken {
        self.streams
            .connection(target)
            .filter(|_| !target.is_websocket())
            .map(|connection| connection.lost_token)
    }

    async fn transmit(
        &self,
        bytes: &[u8],
        target: Target,
        mode: ConnectMode,
    ) -> Result<ConnectionLostToken, Unreachable> {
        tracing::trace!(to = %target.address, message = %String::from_utf8_lossy(bytes), "sent");
        let at = Instant::now();
        let (local, lost_token) = match self.datagrams(&target) {
            Some((datagrams, local)) => {
                let sent = datagrams.send(bytes, target.address).await;
                sent.map_err(|error| Unreachable::Network(target.address, error.to_string()))?;
                (local, None)
            }
            None if target.is_websocket() => {
                self.send_websocket(bytes, target)?;
                (self.listeners[0].local, None)
            }
            None => {
                let Connection { local, lost_token, .. } = match mode {
                    ConnectMode::ConnectIfNeeded => self.streams.send(bytes, target).await?,
                    ConnectMode::ExistingOnly => self.streams.send_existing(bytes, target).await?,
                };
                (local, Some(lost_token))
            }
        };
        let path = MessagePath { transport: target.transport, local, remote: target.address };
        self.observer.sent(bytes, path, at);
        Ok(lost_token)
    }

    fn datagrams(&self, target: &Target) -> Option<(&Datagrams, SocketAddr)> {
        let listener = self.listeners.get(target.listener)?;
        Some((listener.datagrams.as_deref()?, listener.local))
    }

    /// Runs a future. Returns `None` if the sockets close first.
    pub(crate) async fn while_open<T>(&self, future: impl Future<Output = T>) -> Option<T> {
        self.stop.run_until_cancelled(future).await
    }

    /// Closes all sockets.
    pub(crate) fn close(&self) {
        self.stop.cancel();
    }
}

impl Drop for Stack {
    fn drop(&mut self) {
        self.stop.cancel();
    }
}

/// Whether sending may open a connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ConnectMode {
    ExistingOnly,
    ConnectIfNeeded,
}

/// Parses one datagram as the sockets do. Returns `None` if it is silently dropped, or `Err` with
/// the response that rejects it.
#[cfg(test)]
pub(crate) fn parse_datagram(
    datagram: &[u8],
    source: SocketAddr,
) -> Option<Result<Message, Vec<u8>>> {
    match datagrams::parse(datagram, source) {
        datagrams::ParsedDatagram::Message(message) => Message::from_parser(message).ok().map(Ok),
        datagrams::ParsedDatagram::Reject(reply) => Some(Err(reply)),
        datagrams::ParsedDatagram::KeepAlive | datagrams::ParsedDatagram::Malformed => None,
    }
}

/// Passes each message to its leg.
struct Dispatcher {
    observer: Arc<ObserverSlot>,
    flood: Arc<FloodGuard>,
    on_message: OnMessage,
}

impl Dispatcher {
    /// Passes on a message that arrived from `from` at our address `local`.
    fn dispatch(&self, message: SipMessage, from: Target, local: SocketAddr) {
        let source = from.address;
        match Message::from_parser(message) {
            Ok(mut message) => {
                tracing::trace!(from = %source, ?message, "received");
                let path = MessagePath { transport: from.transport, local, remote: source };
                message.path = Some(path);
                self.observer.received(&message, path);
                let reply_to =
                    Target::for_response(&message, from.transport, source, from.listener);
                if (self.on_message)(message, reply_to) == Recipient::Call && !from.is_websocket() {
                    self.flood.mark_known(source.ip());
                }
            }
            Err(error) => {
                tracing::debug!(%source, flaw = %error, "invalid SIP message");
                metrics::counter!("switch_sip_dropped_total", "why" => error.metric_label())
                    .increment(1);
            }
        }
    }
}
