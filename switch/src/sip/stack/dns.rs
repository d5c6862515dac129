//! DNS lookups. Addresses use the system's resolver, and SRV records, which it does not support,
//! use DNS directly. If the operator configures name servers, both use those.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

use futures_util::FutureExt as _;
use futures_util::future::BoxFuture;
use hickory_resolver::TokioResolver;
use hickory_resolver::config::{ConnectionConfig, NameServerConfig, ResolverConfig, ResolverOpts};
use hickory_resolver::net::NetError;
use hickory_resolver::net::runtime::TokioRuntimeProvider;
use hickory_resolver::proto::rr::{Name, RData, RecordType};

use super::srv::{self, SrvRecord};

/// The TTL for results of the system's resolver, which reports none.
const SYSTEM_TTL: Duration = Duration::from_secs(30);

/// The minimum and maximum TTL. Calls must not each wait for a lookup, and a carrier that moves
/// must be found again.
const TTL_BOUNDS: (Duration, Duration) = (Duration::from_secs(5), Duration::from_secs(3_600));

/// The records of a lookup and their TTL.
#[derive(Debug, Clone)]
pub(crate) struct DnsAnswer<T> {
    pub records: Vec<T>,
    pub ttl: Duration,
}

/// Looks up the records of a name. An empty result is not an error.
pub(crate) type LookupFn<T> =
    Box<dyn Fn(String) -> BoxFuture<'static, io::Result<DnsAnswer<T>>> + Send + Sync>;

/// The lookup functions for both record types.
pub(crate) struct DnsLookups {
    /// A and AAAA records of a host.
    pub addresses: LookupFn<IpAddr>,
    /// SRV records of a service.
    pub services: LookupFn<SrvRecord>,
}

impl DnsLookups {
    /// Uses the given name servers, or else the system's.
    pub(super) fn new(servers: Option<&[SocketAddr]>) -> Self {
        match servers {
            Some(servers) => match resolver_with_servers(servers) {
                Ok(dns) => Self {
                    addresses: dns_address_lookup(dns.clone()),
                    services: dns_srv_lookup(dns),
                },
                Err(error) => {
                    tracing::error!(%error, "invalid sip.dns; using the system resolver");
                    Self::new(None)
                }
            },
            None => {
                let services = match TokioResolver::builder_tokio().and_then(|mut builder| {
                    set_options(builder.options_mut());
                    builder.build()
                }) {
                    Ok(dns) => dns_srv_lookup(dns),
                    Err(error) => {
                        tracing::warn!(
                            %error,
                            "the system has no name server; skipping SRV lookups for trunks"
                        );
                        empty_srv_lookup()
                    }
                };
                Self { addresses: system_address_lookup(), services }
            }
        }
    }
}

fn resolver_with_servers(servers: &[SocketAddr]) -> Result<TokioResolver, NetError> {
    let servers = servers.iter().map(|server| {
        let connections =
            [ConnectionConfig::udp(), ConnectionConfig::tcp()].map(|mut connection| {
                connection.port = server.port();
                connection
            });
        NameServerConfig::new(server.ip(), true, connections.into())
    });
    let config = ResolverConfig::from_name_servers(servers.collect());
    let provider = TokioRuntimeProvider::default();
    let mut builder = TokioResolver::builder_with_config(config, provider);
    set_options(builder.options_mut());
    builder.build()
}

/// Makes lookups fail fast, because a call is waiting, and disables the cache, because we have our
/// own.
fn set_options(options: &mut ResolverOpts) {
    options.timeout = Duration::from_millis(700);
    options.attempts = 1;
    options.cache_size = 0;
}

fn system_address_lookup() -> LookupFn<IpAddr> {
    Box::new(|host| {
        async move {
            let found = tokio::net::lookup_host((host, 0)).await?;
            let records = found.map(|address| address.ip()).collect();
            Ok(DnsAnswer { records, ttl: SYSTEM_TTL })
        }
        .boxed()
    })
}

fn dns_address_lookup(dns: TokioResolver) -> LookupFn<IpAddr> {
    Box::new(move |host| {
        let dns = dns.clone();
        async move {
            let found = dns.lookup_ip(to_fqdn(&host)?).await;
            let Some(found) = no_records_as_none(found)? else { return Ok(empty_answer()) };
            Ok(DnsAnswer { records: found.iter().collect(), ttl: clamped_ttl(found.valid_until()) })
        }
        .boxed()
    })
}

fn dns_srv_lookup(dns: TokioResolver) -> LookupFn<SrvRecord> {
    Box::new(move |name| {
        let dns = dns.clone();
        async move {
            let found = dns.lookup(to_fqdn(&name)?, RecordType::SRV).await;
            let Some(found) = no_records_as_none(found)? else { return Ok(empty_answer()) };
            let records = found.answers().iter().filter_map(|record| match &record.data {
                RData::SRV(srv) => Some(SrvRecord {
                    priority: srv.priority,
                    weight: srv.weight,
                    port: srv.port,
                    host: srv.target.to_utf8().trim_end_matches('.').to_owned(),
                }),
                _ => None,
            });
            let records = records.take(srv::MAX_RECORDS).collect();
            Ok(DnsAnswer { records, ttl: clamped_ttl(found.valid_until()) })
        }
        .boxed()
    })
}

fn empty_srv_lookup() -> LookupFn<SrvRecord> {
    Box::new(|_| async { Ok(empty_answer()) }.boxed())
}

/// Returns the answer for a name that does not exist. The TTL is short, in case that was a mistake.
fn empty_answer<T>() -> DnsAnswer<T> {
    DnsAnswer { records: Vec::new(), ttl: SYSTEM_TTL }
}

/// Makes a name fully qualified, so that no search list turns a carrier's name into one in our
/// domain.
fn to_fqdn(name: &str) -> io::Result<Name> {
    let mut name = Name::from_utf8(name).map_err(io::Error::other)?;
    name.set_fqdn(true);
    Ok(name)
}

fn no_records_as_none<T>(found: Result<T, NetError>) -> io::Result<Option<T>> {
    match found {
        Ok(found) => Ok(Some(found)),
        Err(error) if error.is_no_records_found() => Ok(None),
        Err(error) => Err(io::Error::other(error)),
    }
}

fn clamped_ttl(valid_until: Instant) -> Duration {
    valid_until.saturating_duration_since(Instant::now()).clamp(TTL_BOUNDS.0, TTL_BOUNDS.1)
}
