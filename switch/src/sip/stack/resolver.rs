//! A caching DNS resolver. A trunk's name is resolved hundreds of times a second.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use parking_lot::Mutex;
use tokio::sync::{OnceCell, Semaphore};
use tokio::time::timeout;
use yunling_switch_contract::Transport;

use super::Unreachable;
use super::dns::{DnsLookups, LookupFn};
use super::srv::{self, SrvRecord};

/// How long an empty or failed lookup is cached. Peers that use names known only to their own
/// network must not cost a lookup per message.
const NEGATIVE_TTL: Duration = Duration::from_secs(5);

/// The timeout for all lookups of one message. Some of them delay a call's first audio.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);

/// The system's resolver occupies a runtime thread per lookup until it returns, even if the caller
/// has given up. Further lookups wait and may time out.
const MAX_CONCURRENT_LOOKUPS: usize = 64;

/// At this size, the cache is cleared.
const MAX_NAMES: usize = 1_024;

/// The number of addresses to try for one name.
const MAX_ADDRESSES: usize = 16;

/// How long stale records may be used when lookups fail, so that a DNS outage does not take the
/// trunks down (RFC 8767).
const MAX_STALE_AGE: Duration = Duration::from_secs(3_600);

/// How long stale records are used before the next lookup.
const STALE_TTL: Duration = Duration::from_secs(30);

#[derive(Clone)]
struct CachedRecords<T> {
    records: Vec<T>,
    found_at: Instant,
    expires_at: Instant,
}

/// The cache entry of one name.
struct Entry<T> {
    /// Holds `None` if the lookup failed.
    answer: OnceCell<Option<CachedRecords<T>>>,
    queried_at: Instant,
    /// The records of the previous entry.
    previous: Option<CachedRecords<T>>,
}

impl<T> Entry<T> {
    fn is_valid(&self, now: Instant) -> bool {
        match self.answer.get() {
            Some(Some(cached)) if !cached.records.is_empty() => now < cached.expires_at,
            Some(_) => now.duration_since(self.queried_at) < NEGATIVE_TTL,
            None => now.duration_since(self.queried_at) < LOOKUP_TIMEOUT * 2,
        }
    }
}

impl<T: Clone> Entry<T> {
    /// Returns the records that the next entry may fall back on.
    fn stale_records(&self, now: Instant) -> Option<CachedRecords<T>> {
        let cached = match self.answer.get() {
            Some(Some(cached)) => cached,
            Some(None) | None => self.previous.as_ref()?,
        };
        let is_usable =
            !cached.records.is_empty() && now.duration_since(cached.found_at) < MAX_STALE_AGE;
        is_usable.then(|| cached.clone())
    }
}

/// The cache for one record type. Concurrent requests for a name share one lookup.
struct DnsCache<T> {
    lookup: LookupFn<T>,
    permits: Arc<Semaphore>,
    names: Mutex<HashMap<String, Arc<Entry<T>>>>,
}

impl<T: Clone + Send + 'static> DnsCache<T> {
    fn new(lookup: LookupFn<T>) -> Self {
        Self {
            lookup,
            permits: Arc::new(Semaphore::new(MAX_CONCURRENT_LOOKUPS)),
            names: Mutex::default(),
        }
    }

    /// Returns the records of a name. Empty if it has none or the lookup times out.
    async fn records(&self, name: &str, max_wait: Duration) -> Vec<T> {
        let entry = self.entry(name, Instant::now());
        let answer =
            entry.answer.get_or_init(|| self.lookup(name, max_wait, entry.previous.as_ref()));
        answer.await.as_ref().map(|cached| cached.records.clone()).unwrap_or_default()
    }

    /// Returns the result of [`DnsCache::records`], if it needs no lookup.
    fn cached(&self, name: &str) -> Option<Vec<T>> {
        let names = self.names.lock();
        let entry = names.get(name).filter(|entry| entry.is_valid(Instant::now()))?;
        let answer = entry.answer.get()?;
        Some(answer.as_ref().map(|cached| cached.records.clone()).unwrap_or_default())
    }

    async fn lookup(
        &self,
        name: &str,
        max_wait: Duration,
        previous: Option<&CachedRecords<T>>,
    ) -> Option<CachedRecords<T>> {
        let (query, permits) = ((self.lookup)(name.to_owned()), Arc::clone(&self.permits));
        let answer = timeout(max_wait, async {
            let permit = permits.acquire_owned().await.ok()?;
            // A separate task holds the permit until the lookup finishes.
            let task = tokio::spawn(async move {
                let _permit = permit;
                query.await
            });
            task.await.ok()?.ok()
        });
        let (found, now) = (answer.await.ok().flatten(), Instant::now());
        match (found, previous) {
            (Some(found), _) => Some(CachedRecords {
                records: found.records,
                found_at: now,
                expires_at: now + found.ttl,
            }),
            (None, Some(previous)) => {
                tracing::warn!(name, "no name server responds; using cached addresses");
                Some(CachedRecords { expires_at: now + STALE_TTL, ..previous.clone() })
            }
            (None, None) => None,
        }
    }

    fn entry(&self, name: &str, now: Instant) -> Arc<Entry<T>> {
        let mut names = self.names.lock();
        let previous = match names.get(name) {
            Some(entry) if entry.is_valid(now) => return Arc::clone(entry),
            Some(entry) => entry.stale_records(now),
            None => None,
        };
        if names.len() >= MAX_NAMES {
            names.clear();
        }
        let entry = Arc::new(Entry { answer: OnceCell::new(), queried_at: now, previous });
        names.insert(name.to_owned(), Arc::clone(&entry));
        entry
    }
}

pub(super) struct Resolver {
    addresses: DnsCache<IpAddr>,
    services: DnsCache<SrvRecord>,
}

impl Resolver {
    pub(super) fn new(lookups: DnsLookups) -> Self {
        Self {
            addresses: DnsCache::new(lookups.addresses),
            services: DnsCache::new(lookups.services),
        }
    }

    /// Returns at least one address for a host, in the order to try them. Without `port`, it uses
    /// the SRV records, or else the transport's default port (RFC 3263 §4.2). `seed` orders records
    /// of equal priority. An IP literal needs no lookup.
    pub(super) async fn locate(
        &self,
        host: &str,
        port: Option<u16>,
        transport: Transport,
        seed: u64,
    ) -> Result<Vec<(IpAddr, u16)>, Unreachable> {
        let unresolved = || Unreachable::Name(host.to_owned());
        let default_port = transport.default_port();
        if let Some(address) = parse_ip_literal(host) {
            return Ok(vec![(address, port.unwrap_or(default_port))]);
        }
        let (port, max_wait) = match port {
            Some(port) => (port, LOOKUP_TIMEOUT),
            None => {
                // Two consecutive lookups share the timeout.
                let max_wait = LOOKUP_TIMEOUT / 2;
                let name = srv::service_name(host, transport);
                let services = self.services.records(&name, max_wait).await;
                if !services.is_empty() {
                    let services = srv::order(&services, seed);
                    let lookups =
                        services.iter().map(|service| self.host_addresses(&service.host, max_wait));
                    let found = join_all(lookups).await;
                    return merge(&services, found.into_iter().map(Some), host)
                        .unwrap_or_else(|| Err(unresolved()));
                }
                (default_port, max_wait)
            }
        };
        let addresses = self.host_addresses(host, max_wait).await;
        if addresses.is_empty() { Err(unresolved()) } else { Ok(with_port(addresses, port)) }
    }

    /// Returns the result of [`Resolver::locate`], if it needs no lookup.
    pub(super) fn locate_cached(
        &self,
        host: &str,
        port: Option<u16>,
        transport: Transport,
        seed: u64,
    ) -> Option<Result<Vec<(IpAddr, u16)>, Unreachable>> {
        let default_port = transport.default_port();
        if let Some(address) = parse_ip_literal(host) {
            return Some(Ok(vec![(address, port.unwrap_or(default_port))]));
        }
        if port.is_none() {
            let services = self.services.cached(&srv::service_name(host, transport))?;
            if !services.is_empty() {
                let services = srv::order(&services, seed);
                let found =
                    services.iter().map(|service| self.cached_host_addresses(&service.host));
                return merge(&services, found, host);
            }
        }
        let addresses = self.addresses.cached(host)?;
        if addresses.is_empty() {
            return Some(Err(Unreachable::Name(host.to_owned())));
        }
        Some(Ok(with_port(addresses, port.unwrap_or(default_port))))
    }

    async fn host_addresses(&self, host: &str, max_wait: Duration) -> Vec<IpAddr> {
        match parse_ip_literal(host) {
            Some(address) => vec![address],
            None => self.addresses.records(host, max_wait).await,
        }
    }

    fn cached_host_addresses(&self, host: &str) -> Option<Vec<IpAddr>> {
        parse_ip_literal(host).map(|address| vec![address]).or_else(|| self.addresses.cached(host))
    }
}

/// Returns the servers' addresses in the servers' order, or `None` if those of one are not cached.
fn merge(
    services: &[&SrvRecord],
    found: impl Iterator<Item = Option<Vec<IpAddr>>>,
    host: &str,
) -> Option<Result<Vec<(IpAddr, u16)>, Unreachable>> {
    if services.iter().all(|service| service.host.is_empty()) {
        return Some(Err(Unreachable::NoService(host.to_owned())));
    }
    let mut located = Vec::new();
    for (service, addresses) in services.iter().zip(found) {
        located.extend(with_port(addresses?, service.port));
    }
    located.truncate(MAX_ADDRESSES);
    Some(if located.is_empty() { Err(Unreachable::Name(host.to_owned())) } else { Ok(located) })
}

fn with_port(addresses: Vec<IpAddr>, port: u16) -> Vec<(IpAddr, u16)> {
    addresses.into_iter().take(MAX_ADDRESSES).map(|address| (address, port)).collect()
}

fn parse_ip_literal(host: &str) -> Option<IpAddr> {
    host.trim_start_matches('[').trim_end_matches(']').parse().ok()
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::io;
    use std::sync::atomic::{AtomicUsize, Ordering};

    use futures_util::FutureExt as _;

    use super::*;
    use crate::sip::stack::dns::DnsAnswer;

    const TTL: Duration = Duration::from_secs(60);

    fn found<T>(records: Vec<T>) -> io::Result<DnsAnswer<T>> {
        Ok(DnsAnswer { records, ttl: TTL })
    }

    /// Returns a resolver with some fixed names, and its query counter.
    fn resolver() -> (Resolver, Arc<AtomicUsize>) {
        let queries = Arc::new(AtomicUsize::new(0));
        let counts = [Arc::clone(&queries), Arc::clone(&queries)];
        let [address_queries, srv_queries] = counts;
        let addresses: LookupFn<IpAddr> = Box::new(move |host| {
            address_queries.fetch_add(1, Ordering::Relaxed);
            let answer = match host.as_str() {
                "known" => found(vec!["10.0.0.1".parse().unwrap()]),
                "first" => found(vec!["10.0.1.1".parse().unwrap(), "10.0.1.2".parse().unwrap()]),
                "second" => found(vec!["10.0.2.1".parse().unwrap()]),
                "empty" => found(vec![]),
                _ => Err(io::ErrorKind::NotFound.into()),
            };
            if host == "slow" {
                return std::future::pending().boxed();
            }
            async { answer }.boxed()
        });
        let services: LookupFn<SrvRecord> = Box::new(move |name| {
            srv_queries.fetch_add(1, Ordering::Relaxed);
            let server = |priority, port, host: &str| SrvRecord {
                priority,
                weight: 0,
                port,
                host: host.to_owned(),
            };
            let answer = match name.as_str() {
                "_sip._udp.cluster" => found(vec![server(2, 7, "second"), server(1, 6, "first")]),
                "_sip._udp.half" => found(vec![server(1, 6, "unknown"), server(2, 7, "second")]),
                "_sip._udp.denied" => found(vec![server(0, 0, "")]),
                _ => found(vec![]),
            };
            if name == "_sip._udp.slow" {
                return std::future::pending().boxed();
            }
            async { answer }.boxed()
        });
        (Resolver::new(DnsLookups { addresses, services }), queries)
    }

    async fn located(resolver: &Resolver, host: &str, port: Option<u16>) -> Option<Vec<String>> {
        let found = resolver.locate(host, port, Transport::Udp, 1).await.ok()?;
        Some(found.into_iter().map(|(ip, port)| format!("{ip}:{port}")).collect())
    }

    /// A host, a port and the expected addresses.
    type Row = (&'static str, Option<u16>, Option<&'static [&'static str]>);

    #[tokio::test]
    async fn names_resolve_according_to_their_records() {
        let rows: [Row; 8] = [
            ("known", Some(9), Some(&["10.0.0.1:9"])),
            ("known", None, Some(&["10.0.0.1:5060"])),
            ("cluster", None, Some(&["10.0.1.1:6", "10.0.1.2:6", "10.0.2.1:7"])),
            // An explicit port skips the SRV lookup.
            ("cluster", Some(9), None),
            ("half", None, Some(&["10.0.2.1:7"])),
            ("denied", None, None),
            ("empty", None, None),
            ("unknown", Some(9), None),
        ];
        for (host, port, expected) in rows {
            let (resolver, queries) = resolver();
            assert!(resolver.locate_cached(host, port, Transport::Udp, 1).is_none(), "{host}");
            let found = located(&resolver, host, port).await;
            let expected = expected.map(|e| e.iter().map(|t| (*t).to_owned()).collect::<Vec<_>>());
            assert_eq!(found, expected, "{host} {port:?}");
            let query_count = queries.load(Ordering::Relaxed);
            assert_eq!(located(&resolver, host, port).await, found, "{host}");
            let cached = resolver.locate_cached(host, port, Transport::Udp, 1).unwrap();
            assert_eq!(cached.is_ok(), found.is_some(), "{host}");
            assert_eq!(queries.load(Ordering::Relaxed), query_count, "{host} is cached");
        }
    }

    #[tokio::test]
    async fn answers_are_cached_for_their_ttl_and_failures_briefly() {
        let (resolver, _) = resolver();
        for (host, ttl) in [("known", TTL), ("unknown", NEGATIVE_TTL), ("empty", NEGATIVE_TTL)] {
            let _answer = resolver.addresses.records(host, LOOKUP_TIMEOUT).await;
            let entry = resolver.addresses.entry(host, Instant::now());
            let slack = Duration::from_secs(1);
            assert!(entry.is_valid(entry.queried_at + ttl - slack), "{host}");
            assert!(!entry.is_valid(entry.queried_at + ttl + slack), "{host}");
        }
    }

    /// After the name server dies, its last answer is used for a while, without a query each time.
    #[tokio::test]
    async fn stale_records_are_used_while_no_name_server_responds() {
        let queries = Arc::new(AtomicUsize::new(0));
        let counted = Arc::clone(&queries);
        let cache = DnsCache::<u8>::new(Box::new(move |_| {
            let first = counted.fetch_add(1, Ordering::Relaxed) == 0;
            let answer = if first {
                Ok(DnsAnswer { records: vec![7], ttl: Duration::ZERO })
            } else {
                Err(io::ErrorKind::TimedOut.into())
            };
            async { answer }.boxed()
        }));
        assert_eq!(cache.records("carrier", LOOKUP_TIMEOUT).await, [7]);
        for _ in 0..3 {
            assert_eq!(cache.records("carrier", LOOKUP_TIMEOUT).await, [7]);
        }
        assert_eq!(queries.load(Ordering::Relaxed), 2);
        let entry = cache.entry("carrier", Instant::now());
        assert!(entry.stale_records(Instant::now()).is_some());
        assert!(
            entry.stale_records(Instant::now() + MAX_STALE_AGE).is_none(),
            "stale records expire after MAX_STALE_AGE"
        );
    }

    #[tokio::test]
    async fn a_lookup_that_takes_too_long_has_failed() {
        let (resolver, queries) = resolver();
        let started_at = Instant::now();
        assert!(located(&resolver, "slow", None).await.is_none());
        assert!(started_at.elapsed() < LOOKUP_TIMEOUT * 5, "{:?}", started_at.elapsed());
        assert_eq!(queries.load(Ordering::Relaxed), 2, "one SRV query and one host query");
        assert!(located(&resolver, "slow", None).await.is_none());
        assert_eq!(queries.load(Ordering::Relaxed), 2);
    }

    #[tokio::test]
    async fn an_ip_literal_needs_no_lookup() {
        let (resolver, queries) = resolver();
        for host in ["::1", "[::1]"] {
            assert_eq!(located(&resolver, host, None).await.unwrap(), ["::1:5060"]);
            assert!(resolver.locate_cached(host, Some(7), Transport::Udp, 1).is_some());
        }
        assert_eq!(queries.load(Ordering::Relaxed), 0);
    }
}
