//! From a trunk's name to a server of it that takes what we send (RFC 3263).

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use yunling_switch_contract::{Peer, Transport};

use super::shunned::Shunned;
use super::{Lost, Stack, Target, Unreachable};
use crate::sip::invite::LocalParty;

/// Servers that are tried for one request: each takes some seconds if it is dead.
const MOST_TRIES: usize = 4;

/// A connection that takes longer and is then not waited for any more has failed.
const SUSPICIOUS: Duration = Duration::from_millis(1_000);

/// A trunk's server that can be sent to.
#[derive(Debug)]
pub(crate) struct Reached {
    pub target: Target,
    /// How we present ourselves to it.
    pub party: LocalParty,
    pub lost: Lost,
    /// The addresses of all servers that the trunk's name leads to.
    pub servers: Arc<[IpAddr]>,
}

impl Stack {
    /// Finds a trunk's server and connects to it where that takes a connection. One that cannot be
    /// connected to is left out for a while, and the next is tried at once. `lot` decides between
    /// servers of the same rank, the same lot in the same way.
    pub(crate) async fn reach(&self, peer: &Peer, lot: u64) -> Result<Reached, Unreachable> {
        let mut targets = self.targets(peer, lot).await?;
        let servers = targets.iter().map(|target| target.address.ip().to_canonical()).collect();
        targets.truncate(MOST_TRIES);
        let mut failure = Unreachable::Name(peer.host.clone());
        let count = targets.len();
        for (index, target) in targets.into_iter().enumerate() {
            // With another one to try, none may use up the time that a call has.
            let patience = if index + 1 < count { self.connect / 2 } else { self.connect };
            match self.connect(target, patience).await {
                Ok(reached) => return Ok(Reached { servers, ..reached }),
                Err(error) => failure = error,
            }
        }
        Err(failure)
    }

    /// Resolves a trunk's name. Empty if that fails.
    pub(crate) async fn locate(&self, peer: &Peer) -> Vec<(IpAddr, u16)> {
        self.resolver.locate(&peer.host, peer.port, peer.transport, 0).await.unwrap_or_default()
    }

    /// The result of [`Stack::locate`], if it needs no DNS query.
    pub(crate) fn located(&self, peer: &Peer) -> Option<Vec<(IpAddr, u16)>> {
        self.resolver.located(&peer.host, peer.port, peer.transport, 0)?.ok()
    }

    /// A UDP address as a target, if we have a socket of its family.
    pub(crate) fn udp_target(&self, address: SocketAddr) -> Option<Target> {
        let listener = self.listener(Transport::Udp, address.ip())?;
        Some(Target { transport: Transport::Udp, address, listener })
    }

    /// Where to connect if the connection of a trunk's INVITE closes (RFC 3261 §18.2.2).
    pub(crate) fn fallback(
        &self,
        mut source: Target,
        via_port: Option<u16>,
        peer: &Peer,
    ) -> Target {
        if source.is_reliable() {
            source.address.set_port(via_port.unwrap_or(source.transport.usual_port()));
        }
        if source.transport == Transport::Tls {
            source.listener = self.streams.tls().number(peer).unwrap_or(source.listener);
        }
        source
    }

    /// How we present ourselves to a peer that contacted us: with the socket that it used.
    pub(crate) fn party_for(&self, source: &Target) -> LocalParty {
        let connection = self.streams.link(*source).map(|link| link.local);
        let party = self.party(source, connection.or(Some(self.listeners[0].advertised)));
        match self.listeners.get(source.listener) {
            Some(listener) => LocalParty { advertised: listener.advertised, ..party },
            None => party,
        }
    }

    /// Connects once more to a server whose connection was lost.
    pub(crate) async fn reach_again(&self, target: Target) -> Result<Reached, Unreachable> {
        self.connect(target, self.connect).await
    }

    async fn connect(&self, target: Target, patience: Duration) -> Result<Reached, Unreachable> {
        let servers = [target.address.ip().to_canonical()].into();
        if target.transport == Transport::Udp {
            return Ok(Reached { target, party: self.party(&target, None), lost: None, servers });
        }
        let trial = Trial { shunned: &self.shunned, target, began: Instant::now() };
        match self.streams.connect(target, patience).await {
            Ok(link) => {
                std::mem::forget(trial);
                let party = self.party(&target, Some(link.local));
                Ok(Reached { target, party, lost: Some(link.lost), servers })
            }
            Err(error) => {
                self.shun(&target);
                Err(error)
            }
        }
    }

    /// A server did not answer, or said that it cannot serve: others of its trunk are tried first
    /// for some seconds.
    pub(crate) fn shun(&self, target: &Target) {
        self.shunned.lock().shun(target.transport, target.address, Instant::now());
    }

    /// The same of one that has said for how long it cannot serve.
    pub(crate) fn shun_for(&self, wanted: Duration, target: &Target) {
        let Target { transport, address, .. } = *target;
        self.shunned.lock().shun_for(wanted, transport, address, Instant::now());
    }

    /// Whether the next request to a trunk would go to a server that has not failed just now.
    pub(crate) async fn has_fresh(&self, peer: &Peer, lot: u64) -> bool {
        let Ok(targets) = self.targets(peer, lot).await else { return false };
        targets.first().is_some_and(|target| !self.is_shunned(target))
    }

    fn is_shunned(&self, target: &Target) -> bool {
        self.shunned.lock().is_shunned(target.transport, target.address, Instant::now())
    }

    /// All servers of a trunk that we have a socket for, in the order in which to try them.
    async fn targets(&self, peer: &Peer, lot: u64) -> Result<Vec<Target>, Unreachable> {
        let transport = peer.transport;
        let outlet = match transport {
            Transport::Tls => Some(self.streams.tls().number(peer)?),
            Transport::Udp | Transport::Tcp => None,
        };
        let located = self.resolver.locate(&peer.host, peer.port, transport, lot).await?;
        let mut targets = self.with_sockets(&located, transport, outlet)?;
        // Once for each: another task may change what is shunned, and an order must not waver.
        targets.sort_by_cached_key(|target| self.is_shunned(target));
        Ok(targets)
    }

    /// Where a URI within a dialog leads, over that transport. The peer of a TLS connection must
    /// prove to be the trunk, whatever host the URI names.
    pub(crate) async fn resolve(
        &self,
        (host, port, transport): (&str, Option<u16>, Transport),
        trunk: Target,
    ) -> Result<Target, Unreachable> {
        let located = self.resolver.locate(host, port, transport, 0).await;
        self.follow(located, transport, trunk)
    }

    /// What [`Stack::resolve`] gives, if it would give it at once.
    pub(crate) fn resolve_known(
        &self,
        (host, port, transport): (&str, Option<u16>, Transport),
        trunk: Target,
    ) -> Option<Result<Target, Unreachable>> {
        let located = self.resolver.located(host, port, transport, 0)?;
        Some(self.follow(located, transport, trunk))
    }

    fn follow(
        &self,
        located: Result<Vec<(IpAddr, u16)>, Unreachable>,
        transport: Transport,
        trunk: Target,
    ) -> Result<Target, Unreachable> {
        let outlet = match (transport, trunk.transport) {
            (Transport::Tls, Transport::Tls) => Some(trunk.listener),
            (Transport::Tls, _) => {
                return Err(Unreachable::Tls("a trunk without TLS cannot ask for it".to_owned()));
            }
            (Transport::Udp | Transport::Tcp, _) => None,
        };
        let targets = self.with_sockets(&located?, transport, outlet)?;
        let fresh = targets.iter().find(|target| !self.is_shunned(target));
        Ok(*fresh.unwrap_or(&targets[0]))
    }

    /// The sockets of ours that speak to those places; at least one.
    fn with_sockets(
        &self,
        located: &[(IpAddr, u16)],
        transport: Transport,
        outlet: Option<usize>,
    ) -> Result<Vec<Target>, Unreachable> {
        let targets: Vec<Target> = located
            .iter()
            .filter_map(|(ip, port)| {
                let listener = outlet.or_else(|| self.listener(transport, *ip))?;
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

    /// How we present ourselves to a target. Where no socket of ours could be called back, the
    /// connection itself is named: whoever wants to reach us uses it.
    fn party(&self, target: &Target, connection: Option<SocketAddr>) -> LocalParty {
        let ip = target.address.ip();
        let advertised = match (self.listener(target.transport, ip), connection) {
            (Some(listener), _) => self.listeners[listener].advertised,
            (None, Some(connection)) => {
                SocketAddr::new(self.public(ip).unwrap_or(connection.ip()), connection.port())
            }
            (None, None) => self.listeners[target.listener].advertised,
        };
        LocalParty {
            advertised,
            transport: target.transport,
            user_agent: Arc::clone(&self.user_agent),
            is_websocket: target.is_websocket(),
        }
    }

    /// Our address as the other side of a NAT sees it, if we were told one of that family.
    fn public(&self, family: IpAddr) -> Option<IpAddr> {
        self.listeners
            .iter()
            .filter(|listener| listener.advertised.is_ipv4() == family.is_ipv4())
            .find(|listener| listener.advertised.ip() != listener.local.ip())
            .map(|listener| listener.advertised.ip())
    }
}

/// An attempt to connect. Dropped before its end (the call was given up meanwhile), it has failed
/// if it took suspiciously long.
struct Trial<'a> {
    shunned: &'a Mutex<Shunned>,
    target: Target,
    began: Instant,
}

impl Drop for Trial<'_> {
    fn drop(&mut self) {
        if self.began.elapsed() >= SUSPICIOUS {
            let Target { transport, address, .. } = self.target;
            self.shunned.lock().shun(transport, address, Instant::now());
        }
    }
}
