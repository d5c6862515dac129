//! Finds the trunks that an inbound call may come from, by its source address.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Instant;

use futures_util::future::join_all;
use ipnet::IpNet;
use parking_lot::RwLock;
use tokio::sync::Notify;
use yunling_switch_contract::{SessionTimer, SrtpMode, Transport, TrunkConfig};

use crate::sip::stack::{Stack, Target};
use crate::sip::timers::Timers;
use crate::supervision::TaskSupervisor;

/// Seconds between lookups. The resolver caches answers for their TTL.
const REFRESH_S: u32 = 5;

/// The maximum number of addresses stored per trunk.
const MAX_SERVERS: usize = 256;

/// The addresses of all trunks. Names are resolved in advance, so an INVITE never waits for DNS.
pub(crate) struct TrunkSources {
    stack: Arc<Stack>,
    entries: RwLock<Vec<Entry>>,
    changed: Notify,
}

struct Entry {
    config: TrunkConfig,
    /// Each address with the time at which DNS last returned it.
    servers: Vec<((IpAddr, u16), Instant)>,
}

impl Entry {
    fn networks(&self) -> impl Iterator<Item = IpNet> {
        let listed =
            self.config.accept_from.iter().filter_map(|(ip, bits)| IpNet::new(*ip, *bits).ok());
        self.servers.iter().map(|((ip, _), _)| IpNet::from(*ip)).chain(listed)
    }

    /// Stores the addresses from a lookup. Earlier ones stay for the registration's lifetime,
    /// because a registrar keeps sending calls until it expires, even if DNS has moved on.
    fn update_servers(&mut self, servers: Vec<(IpAddr, u16)>, timers: Timers, now: Instant) {
        let retain_s = self.config.register.as_ref().map_or(0, |register| register.expires_s);
        self.servers.retain(|(old, seen)| {
            now < *seen + timers.one_second * retain_s && !servers.contains(old)
        });
        self.servers.splice(..0, servers.into_iter().map(|server| (server, now)));
        self.servers.truncate(MAX_SERVERS);
    }
}

impl TrunkSources {
    /// Starts the task that keeps names resolved until the sockets close.
    pub(crate) fn start(
        stack: Arc<Stack>,
        timers: Timers,
        supervisor: &TaskSupervisor,
    ) -> Arc<Self> {
        let sources = Arc::new(Self { stack, entries: RwLock::default(), changed: Notify::new() });
        let shared = Arc::clone(&sources);
        supervisor.spawn("resolution of trunk addresses", move || {
            let sources = Arc::clone(&shared);
            async move {
                while sources.stack.while_open(sources.refresh(timers)).await.is_some() {}
                Ok(())
            }
        });
        sources
    }

    /// Replaces the trunks. Literal addresses and `accept_from` apply at once.
    pub(crate) fn set(&self, configs: &[TrunkConfig]) {
        let mut entries = self.entries.write();
        let entry = |config: &TrunkConfig| {
            let previous =
                || Some(entries.iter().find(|old| old.config.peer == config.peer)?.servers.clone());
            let located = || {
                let servers = self.stack.locate_cached(&config.peer)?.into_iter();
                Some(servers.map(|server| (server, Instant::now())).collect())
            };
            let servers = previous().or_else(located).unwrap_or_default();
            Entry { config: config.clone(), servers }
        };
        *entries = configs.iter().map(entry).collect();
        self.trust(&entries);
        self.changed.notify_one();
    }

    /// Returns the trunks at this IP and port, or else all that accept the IP.
    pub(crate) fn matching(&self, source: Target) -> Vec<(Arc<str>, (SessionTimer, SrtpMode))> {
        let (entries, ip) = (self.entries.read(), source.address.ip().to_canonical());
        let is_exact = |entry: &Entry| {
            entry.servers.iter().any(|(server, _)| *server == (ip, source.address.port()))
        };
        // The source of a datagram can be forged, which a TLS trunk is meant to rule out.
        let entries = entries
            .iter()
            .filter(|entry| source.is_reliable() || entry.config.peer.transport != Transport::Tls);
        let has_exact = entries.clone().any(is_exact);
        entries
            .filter(|entry| {
                if has_exact {
                    is_exact(entry)
                } else {
                    entry.networks().any(|network| network.contains(&ip))
                }
            })
            .map(|Entry { config, .. }| {
                (Arc::clone(&config.name), (config.peer.session_timer, config.peer.srtp))
            })
            .collect()
    }

    async fn refresh(&self, timers: Timers) {
        let _elapsed =
            tokio::time::timeout(timers.one_second * REFRESH_S, self.changed.notified()).await;
        let peers: Vec<_> =
            self.entries.read().iter().map(|entry| entry.config.peer.clone()).collect();
        join_all(peers.iter().enumerate().map(|(index, peer)| async move {
            let servers = self.stack.locate(peer).await;
            let mut entries = self.entries.write();
            if let Some(entry) = entries.get_mut(index).filter(|entry| entry.config.peer == *peer) {
                entry.update_servers(servers, timers, Instant::now());
            }
        }))
        .await;
        self.trust(&self.entries.read());
    }

    fn trust(&self, entries: &[Entry]) {
        self.stack.trust(&entries.iter().flat_map(Entry::networks).collect::<Vec<_>>());
    }
}
