//! Resolves a trunk's name and selects a reachable server (RFC 3263).

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use yunling_switch_contract::{DialogState, Peer, Transport};

use super::failed_targets::FailedTargets;
use super::{ConnectionLostToken, Stack, Target, Unreachable};
use crate::sip::dialog::next_hop;
use crate::sip::fields::UriParts;
use crate::sip::invite::LocalEndpoint;

/// The number of servers to try for one request. Each dead one costs several seconds.
const MAX_SERVER_TRIES: usize = 4;

/// A connection attempt that is abandoned after this long counts as a failure.
const SLOW_CONNECT: Duration = Duration::from_millis(1_000);

/// A trunk's server that is ready for sending.
#[derive(Debug)]
pub(crate) struct ConnectedServer {
    pub target: Target,
    /// Our address as presented to this server.
    pub local_endpoint: LocalEndpoint,
    pub lost_token: ConnectionLostToken,
    /// The addresses of all servers that the trunk's name resolves to.
    pub servers: Arc<[IpAddr]>,
}

impl Stack {
    /// Selects one of a trunk's servers, and connects if the transport needs it. A server that
    /// cannot be reached is marked as failed, and the next is tried at once. `seed`
    /// deterministically orders servers of equal priority.
    pub(crate) async fn connect_trunk(
        &self,
        peer: &Peer,
        seed: u64,
    ) -> Result<ConnectedServer, Unreachable> {
        let mut targets = self.targets(peer, seed).await?;
        let servers = targets.iter().map(|target| target.address.ip().to_canonical()).collect();
        targets.truncate(MAX_SERVER_TRIES);
        let mut failure = Unreachable::Name(peer.host.clone());
        let count = targets.len();
        for (index, target) in targets.into_iter().enumerate() {
            // While there is another server to try, one must not use up the call's whole timeout.
            let max_wait =
                if index + 1 < count { self.connect_timeout / 2 } else { self.connect_timeout };
            match self.connect(target, max_wait).await {
                Ok(server) => return Ok(ConnectedServer { servers, ..server }),
                Err(error) => failure = error,
            }
        }
        Err(failure)
    }

    /// Connects to the server that has a stored dialog, or else to the dialog's next hop or its
    /// trunk, always over the dialog's transport.
    pub(crate) async fn connect_dialog(
        &self,
        peer: &Peer,
        dialog: &DialogState,
        seed: u64,
    ) -> Result<ConnectedServer, Unreachable> {
        let origin = dialog.origin.as_ref().and_then(|origin| origin.udp);
        let (transport, address) = match (&dialog.session, origin) {
            (Some(session), _) => (session.transport, session.server),
            (None, Some(address)) => (Transport::Udp, address),
            (None, None) => return self.connect_trunk(peer, seed).await,
        };
        let port = peer.port.filter(|_| transport.default_port() == peer.transport.default_port());
        let peer = Peer { transport, port, ..peer.clone() };
        let Some(mut server) = self.connect_stored(&peer, address, dialog).await else {
            return self.connect_trunk(&peer, seed).await;
        };
        if origin.is_none() {
            // A connection may lead to a host that the peer named, which must get no digest.
            let stored = (!transport.is_reliable()).then_some(address.ip());
            let located = self.locate(&peer).await.into_iter().map(|(ip, _)| ip);
            server.servers = located.chain(stored).map(|ip| ip.to_canonical()).collect();
        }
        Ok(server)
    }

    async fn connect_stored(
        &self,
        peer: &Peer,
        address: SocketAddr,
        dialog: &DialogState,
    ) -> Option<ConnectedServer> {
        let (located, tls_id) = ([(address.ip(), address.port())], self.tls_id(peer).ok()?);
        let stored = self.to_targets(&located, peer.transport, tls_id).ok()?[0];
        // Two silent addresses must leave time for the trunk.
        let max_wait = self.connect_timeout / 3;
        if let Ok(server) = self.connect(stored, max_wait).await {
            return Some(server);
        }
        let uri = UriParts::parse(next_hop(dialog))?;
        let named = self.resolve((uri.host, uri.port, peer.transport), stored).await.ok();
        self.connect(named.filter(|named| *named != stored)?, max_wait).await.ok()
    }

    fn tls_id(&self, peer: &Peer) -> Result<Option<usize>, Unreachable> {
        (peer.transport == Transport::Tls).then(|| self.streams.tls().trunk_id(peer)).transpose()
    }

    /// Resolves a trunk's name. Returns an empty list on failure.
    pub(crate) async fn locate(&self, peer: &Peer) -> Vec<(IpAddr, u16)> {
        self.resolver.locate(&peer.host, peer.port, peer.transport, 0).await.unwrap_or_default()
    }

    /// Returns the result of [`Stack::locate`], if it needs no DNS query.
    pub(crate) fn locate_cached(&self, peer: &Peer) -> Option<Vec<(IpAddr, u16)>> {
        self.resolver.locate_cached(&peer.host, peer.port, peer.transport, 0)?.ok()
    }

    /// Returns a UDP address as a target, if we have a socket of its family.
    pub(crate) fn udp_target(&self, address: SocketAddr) -> Option<Target> {
        let listener = self.listener(Transport::Udp, address.ip())?;
        Some(Target { transport: Transport::Udp, address, listener })
    }

    /// Returns where to connect if the connection of a trunk's INVITE closes (RFC 3261 §18.2.2).
    pub(crate) fn fallback_target(
        &self,
        mut source: Target,
        via_port: Option<u16>,
        peer: &Peer,
    ) -> Target {
        if source.is_reliable() {
            source.address.set_port(via_port.unwrap_or(source.transport.default_port()));
        }
        if source.transport == Transport::Tls {
            source.listener = self.streams.tls().trunk_id(peer).unwrap_or(source.listener);
        }
        source
    }

    /// Returns our address for a peer that contacted us, based on the socket that it used.
    pub(crate) fn local_endpoint_for_source(&self, source: &Target) -> LocalEndpoint {
        let connection = self.streams.connection(*source).map(|connection| connection.local);
        let local_endpoint =
            self.local_endpoint(source, connection.or(Some(self.listeners[0].advertised)));
        match self.listeners.get(source.listener) {
            Some(listener) => LocalEndpoint { advertised: listener.advertised, ..local_endpoint },
            None => local_endpoint,
        }
    }

    /// Reconnects to a server whose connection was lost.
    pub(crate) async fn reconnect(&self, target: Target) -> Result<ConnectedServer, Unreachable> {
        self.connect(target, self.connect_timeout).await
    }

    async fn connect(
        &self,
        target: Target,
        max_wait: Duration,
    ) -> Result<ConnectedServer, Unreachable> {
        let servers = [target.address.ip().to_canonical()].into();
        if target.transport == Transport::Udp {
            return Ok(ConnectedServer {
                target,
                local_endpoint: self.local_endpoint(&target, None),
                lost_token: None,
                servers,
            });
        }
        let attempt = ConnectAttempt {
            failed_targets: &self.failed_targets,
            target,
            started_at: Instant::now(),
        };
        match self.streams.connect(target, max_wait).await {
            Ok(connection) => {
                std::mem::forget(attempt);
                let local_endpoint = self.local_endpoint(&target, Some(connection.local));
                Ok(ConnectedServer {
                    target,
                    local_endpoint,
                    lost_token: Some(connection.lost_token),
                    servers,
                })
            }
            Err(error) => {
                self.mark_failed(&target);
                Err(error)
            }
        }
    }

    /// Marks a server that did not respond or is unavailable. The trunk's other servers are
    /// preferred for a while.
    pub(crate) fn mark_failed(&self, target: &Target) {
        self.failed_targets.lock().mark(target.transport, target.address, Instant::now());
    }

    /// Marks a server that has reported how long it is unavailable.
    pub(crate) fn mark_failed_for(&self, duration: Duration, target: &Target) {
        let Target { transport, address, .. } = *target;
        self.failed_targets.lock().mark_for(duration, transport, address, Instant::now());
    }

    /// Whether the next request to a trunk would go to a server without a recent failure.
    pub(crate) async fn has_healthy_server(&self, peer: &Peer, seed: u64) -> bool {
        let Ok(targets) = self.targets(peer, seed).await else { return false };
        targets.first().is_some_and(|target| !self.has_failed(target))
    }

    fn has_failed(&self, target: &Target) -> bool {
        self.failed_targets.lock().contains(target.transport, target.address, Instant::now())
    }

    /// Returns the trunk's servers for which we have a socket, in the order to try them.
    async fn targets(&self, peer: &Peer, seed: u64) -> Result<Vec<Target>, Unreachable> {
        let transport = peer.transport;
        let tls_id = self.tls_id(peer)?;
        let located = self.resolver.locate(&peer.host, peer.port, transport, seed).await?;
        let mut targets = self.to_targets(&located, transport, tls_id)?;
        // The key is cached, because another task may mark a server while the sort runs.
        targets.sort_by_cached_key(|target| self.has_failed(target));
        Ok(targets)
    }

    /// Resolves an in-dialog URI for a transport. A TLS peer must prove that it is the trunk,
    /// whatever host the URI names.
    pub(crate) async fn resolve(
        &self,
        (host, port, transport): (&str, Option<u16>, Transport),
        trunk: Target,
    ) -> Result<Target, Unreachable> {
        let located = self.resolver.locate(host, port, transport, 0).await;
        self.select_target(located, transport, trunk)
    }

    /// Returns the result of [`Stack::resolve`], if it needs no DNS query.
    pub(crate) fn resolve_cached(
        &self,
        (host, port, transport): (&str, Option<u16>, Transport),
        trunk: Target,
    ) -> Option<Result<Target, Unreachable>> {
        let located = self.resolver.locate_cached(host, port, transport, 0)?;
        Some(self.select_target(located, transport, trunk))
    }

    fn select_target(
        &self,
        located: Result<Vec<(IpAddr, u16)>, Unreachable>,
        transport: Transport,
        trunk: Target,
    ) -> Result<Target, Unreachable> {
        let tls_id = match (transport, trunk.transport) {
            (Transport::Tls, Transport::Tls) => Some(trunk.listener),
            (Transport::Tls, _) => {
                return Err(Unreachable::Tls("a trunk without TLS cannot ask for it".to_owned()));
            }
            (Transport::Udp | Transport::Tcp, _) => None,
        };
        let targets = self.to_targets(&located?, transport, tls_id)?;
        let healthy = targets.iter().find(|target| !self.has_failed(target));
        Ok(*healthy.unwrap_or(&targets[0]))
    }

    /// Pairs the addresses with our sockets. A successful result is never empty.
    fn to_targets(
        &self,
        located: &[(IpAddr, u16)],
        transport: Transport,
        tls_id: Option<usize>,
    ) -> Result<Vec<Target>, Unreachable> {
        let targets: Vec<Target> = located
            .iter()
            .filter_map(|(ip, port)| {
                let listener = tls_id.or_else(|| self.listener(transport, *ip))?;
                Some(Target { transport, address: SocketAddr::new(*ip, *port), listener })
            })
            .collect();
        match (targets.is_empty(), located.first()) {
            (false, _) => Ok(targets),
            (true, Some((ip, _))) => Err(Unreachable::NoListener(transport, *ip)),
            (true, None) => Err(Unreachable::Name(String::new())),
        }
    }

    fn listener(&self, transport: Transport, ip: IpAddr) -> Option<usize> {
        self.listeners.iter().position(|listener| {
            listener.transport == transport && listener.local.is_ipv4() == ip.is_ipv4()
        })
    }

    /// Returns our address as presented to a target. Without a matching listener, this is the
    /// connection's own address, which the peer must then reuse.
    fn local_endpoint(&self, target: &Target, connection: Option<SocketAddr>) -> LocalEndpoint {
        let ip = target.address.ip();
        let advertised = match (self.listener(target.transport, ip), connection) {
            (Some(listener), _) => self.listeners[listener].advertised,
            (None, Some(connection)) => {
                SocketAddr::new(self.public_ip(ip).unwrap_or(connection.ip()), connection.port())
            }
            (None, None) => self.listeners[target.listener].advertised,
        };
        LocalEndpoint {
            advertised,
            transport: target.transport,
            user_agent: Arc::clone(&self.user_agent),
            is_websocket: target.is_websocket(),
        }
    }

    /// Returns our address outside the NAT, if one of this family is configured.
    fn public_ip(&self, family: IpAddr) -> Option<IpAddr> {
        self.listeners
            .iter()
            .filter(|listener| listener.advertised.is_ipv4() == family.is_ipv4())
            .find(|listener| listener.advertised.ip() != listener.local.ip())
            .map(|listener| listener.advertised.ip())
    }
}

/// A guard for a connection attempt. If it is dropped unfinished after [`SLOW_CONNECT`], because
/// the call gave up, the server is marked as failed.
struct ConnectAttempt<'a> {
    failed_targets: &'a Mutex<FailedTargets>,
    target: Target,
    started_at: Instant,
}

impl Drop for ConnectAttempt<'_> {
    fn drop(&mut self) {
        if self.started_at.elapsed() >= SLOW_CONNECT {
            let Target { transport, address, .. } = self.target;
            self.failed_targets.lock().mark(transport, address, Instant::now());
        }
    }
}
