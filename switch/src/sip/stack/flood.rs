//! Per-source rate limits, applied before parsing.
//!
//! Unknown peers share only the sockets with calls, so their excess traffic is dropped, counted and
//! logged once a minute. Two kinds of source are *known*, and exempt: those that we send requests
//! to on our own initiative (trunks and their dialogs' next hops), and those that sent a message
//! with a live call's unguessable Call-ID. Limiting them would let an attacker exhaust a trunk's
//! allowance by forging its address. The total backlog is bounded elsewhere ([`super::datagrams`]).
//!
//! The limiter is the generic cell rate algorithm (ITU-T I.371, annex A), which stores one instant
//! per source.

use std::collections::HashMap;
use std::hash::{BuildHasher as _, RandomState};
use std::net::IpAddr;
use std::time::{Duration, Instant};

use ipnet::IpNet;
use parking_lot::Mutex;

use crate::config::FloodLimits;

/// The number of sources in one set of the table. A new source evicts the one that has been idle
/// longest.
const WAYS: usize = 8;

/// The table holds 16,384 sources in 1 MiB. More than that means forged addresses, against which no
/// per-address table helps.
const SETS: usize = 2_048;

/// How long a source stays known after our last message to it or its last message in a call.
const KNOWN_TTL: Duration = Duration::from_secs(3_600);

/// Above this limit, new sources stay unknown until others expire.
const MAX_KNOWN: usize = 16_384;

/// The minimum interval between log lines about one source, and the window of the overall log
/// limit.
const LOG_INTERVAL: Duration = Duration::from_secs(60);

/// The limit for all sources per [`LOG_INTERVAL`], so that a flood cannot flood the log.
const MAX_LOG_LINES: u32 = 20;

/// The cost of a connection in datagrams. A connection holds buffers and a task.
const CONNECTION_COST: u32 = 10;

/// The key of a rate limit: an IPv4 address, or an IPv6 /64, which belongs to one customer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Source {
    V4(u32),
    V6(u64),
}

impl From<IpAddr> for Source {
    fn from(ip: IpAddr) -> Self {
        match ip.to_canonical() {
            IpAddr::V4(ip) => Self::V4(ip.to_bits()),
            IpAddr::V6(ip) => {
                Self::V6(u64::try_from(ip.to_bits() >> 64).expect("the prefix fits in 64 bits"))
            }
        }
    }
}

/// The rate limit state of one source.
#[derive(Debug, Clone, Copy)]
struct Bucket {
    source: Source,
    /// The theoretical arrival time. Its lead over the current time is the used part of the burst.
    served_until: Instant,
    logged_at: Option<Instant>,
    /// Drops since the last log line.
    dropped: u32,
}

/// The decision about one message or connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Verdict {
    Admit,
    Drop,
    /// Drop and log, with the number of drops since the source's last log line.
    DropAndLog(u32),
}

/// The rate limits of all sources. Pure: time is an argument.
struct RateLimiter {
    sets: Vec<[Option<Bucket>; WAYS]>,
    hasher: RandomState,
    /// The cost of one datagram.
    interval: Duration,
    /// How far ahead of the current time `served_until` may be.
    tolerance: Duration,
    known: HashMap<Source, Instant>,
    /// The sources of trunks, sorted and without overlaps.
    trusted: Vec<IpNet>,
    log_window_start: Option<Instant>,
    log_lines: u32,
}

impl RateLimiter {
    fn new(limits: FloodLimits) -> Self {
        let interval = Duration::from_secs(1) / limits.per_source_per_s.max(1);
        Self {
            sets: vec![[None; WAYS]; SETS],
            hasher: RandomState::new(),
            interval,
            tolerance: interval * limits.burst.max(1),
            known: HashMap::new(),
            trusted: Vec::new(),
            log_window_start: None,
            log_lines: 0,
        }
    }

    fn admit(&mut self, ip: IpAddr, cost: u32, now: Instant) -> Verdict {
        let source = Source::from(ip);
        if self.is_known(source, now) || self.is_trusted(ip) {
            return Verdict::Admit;
        }
        let interval = self.interval;
        let tolerance = self.tolerance.max(interval * cost);
        let bucket = self.bucket(source, now);
        let until = bucket.served_until.max(now) + interval * cost;
        if until <= now + tolerance {
            bucket.served_until = until;
            return Verdict::Admit;
        }
        bucket.dropped = bucket.dropped.saturating_add(1);
        if bucket
            .logged_at
            .is_some_and(|logged| now.saturating_duration_since(logged) < LOG_INTERVAL)
        {
            return Verdict::Drop;
        }
        bucket.logged_at = Some(now);
        let dropped = std::mem::take(&mut bucket.dropped);
        if self.may_log(now) { Verdict::DropAndLog(dropped) } else { Verdict::Drop }
    }

    fn bucket(&mut self, source: Source, now: Instant) -> &mut Bucket {
        let hash = self.hasher.hash_one(source);
        let index = usize::try_from(hash % SETS as u64).expect("the set index fits in usize");
        let set = &mut self.sets[index];
        let way = set
            .iter()
            .position(|bucket| bucket.is_some_and(|bucket| bucket.source == source))
            .or_else(|| set.iter().position(Option::is_none))
            .unwrap_or_else(|| longest_idle(set));
        let slot = &mut set[way];
        if slot.is_none_or(|bucket| bucket.source != source) {
            *slot = None;
        }
        slot.get_or_insert(Bucket { source, served_until: now, logged_at: None, dropped: 0 })
    }

    fn may_log(&mut self, now: Instant) -> bool {
        if self
            .log_window_start
            .is_none_or(|since| now.saturating_duration_since(since) >= LOG_INTERVAL)
        {
            (self.log_window_start, self.log_lines) = (Some(now), 0);
        }
        self.log_lines += 1;
        self.log_lines <= MAX_LOG_LINES
    }

    fn is_known(&self, source: Source, now: Instant) -> bool {
        self.known
            .get(&source)
            .is_some_and(|since| now.saturating_duration_since(*since) < KNOWN_TTL)
    }

    fn is_trusted(&self, ip: IpAddr) -> bool {
        let ip = ip.to_canonical();
        let after = self.trusted.partition_point(|network| network.network() <= ip);
        self.trusted[..after].last().is_some_and(|network| network.contains(&ip))
    }

    fn mark_known(&mut self, ip: IpAddr, now: Instant) {
        let source = Source::from(ip);
        if self.known.len() >= MAX_KNOWN && !self.known.contains_key(&source) {
            self.known.retain(|_, since| now.saturating_duration_since(*since) < KNOWN_TTL);
            if self.known.len() >= MAX_KNOWN {
                return;
            }
        }
        self.known.insert(source, now);
    }
}

/// Returns the index of the bucket that has been idle longest. A flooding source runs ahead of all
/// others, so it is evicted last.
fn longest_idle(set: &[Option<Bucket>; WAYS]) -> usize {
    let idle = set.iter().enumerate().min_by_key(|(_, bucket)| bucket.map(|a| a.served_until));
    idle.map_or(0, |(way, _)| way)
}

/// The flood protection for all sockets of one engine.
pub(super) struct FloodGuard {
    limiter: Mutex<RateLimiter>,
}

impl FloodGuard {
    pub(super) fn new(limits: FloodLimits) -> Self {
        Self { limiter: Mutex::new(RateLimiter::new(limits)) }
    }

    /// Whether to process a message from this address.
    pub(super) fn allow_message(&self, from: IpAddr) -> bool {
        self.allow(from, 1)
    }

    /// Whether to accept a connection from this address.
    pub(super) fn allow_connection(&self, from: IpAddr) -> bool {
        self.allow(from, CONNECTION_COST)
    }

    fn allow(&self, from: IpAddr, cost: u32) -> bool {
        let verdict = self.limiter.lock().admit(from, cost, Instant::now());
        match verdict {
            Verdict::Admit => return true,
            Verdict::Drop => {}
            Verdict::DropAndLog(dropped) => tracing::warn!(
                %from,
                dropped,
                "an unknown source exceeds sip.flood; dropping its excess messages"
            ),
        }
        metrics::counter!("switch_sip_dropped_total", "why" => "flood").increment(1);
        false
    }

    /// Marks a source as known, because we contacted it or it sent a message within a call.
    pub(super) fn mark_known(&self, ip: IpAddr) {
        self.limiter.lock().mark_known(ip, Instant::now());
    }

    pub(super) fn is_known(&self, ip: IpAddr) -> bool {
        let limiter = self.limiter.lock();
        limiter.is_known(Source::from(ip), Instant::now()) || limiter.is_trusted(ip)
    }

    /// Replaces the networks that are always known.
    pub(super) fn trust(&self, networks: &[IpNet]) {
        let mut trusted = IpNet::aggregate(&networks.to_vec());
        trusted.sort_by_key(IpNet::network);
        self.limiter.lock().trusted = trusted;
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::net::{Ipv4Addr, Ipv6Addr};

    use proptest::prelude::*;

    use super::*;

    fn limiter(per_source_per_s: u32, burst: u32) -> RateLimiter {
        RateLimiter::new(FloodLimits { per_source_per_s, burst })
    }

    fn ip(text: &str) -> IpAddr {
        text.parse().unwrap()
    }

    /// Returns how many of `count` simultaneous messages are admitted.
    fn admitted(limiter: &mut RateLimiter, from: IpAddr, count: usize, now: Instant) -> usize {
        (0..count).filter(|_| limiter.admit(from, 1, now) == Verdict::Admit).count()
    }

    #[test]
    fn admits_a_burst_and_then_the_rate() {
        let (mut limiter, start) = (limiter(100, 20), Instant::now());
        let source = ip("192.0.2.1");
        assert_eq!(admitted(&mut limiter, source, 1_000, start), 20);
        let later = |ms| start + Duration::from_millis(ms);
        assert_eq!(admitted(&mut limiter, source, 1_000, later(100)), 10);
        assert_eq!(admitted(&mut limiter, source, 1_000, later(105)), 0);
        assert_eq!(admitted(&mut limiter, source, 1_000, later(60_000)), 20);
        assert_eq!(admitted(&mut limiter, ip("192.0.2.2"), 1, start), 1, "limits are per source");
    }

    #[test]
    fn a_connection_costs_more_than_a_datagram_but_never_more_than_a_burst() {
        let (mut generous, now) = (limiter(100, 20), Instant::now());
        let source = ip("192.0.2.1");
        let admissions =
            (0..9).filter(|_| generous.admit(source, CONNECTION_COST, now) == Verdict::Admit);
        assert_eq!(admissions.count(), 2);
        let mut tight = limiter(1, 1);
        assert_eq!(tight.admit(source, CONNECTION_COST, now), Verdict::Admit);
    }

    #[test]
    fn ipv6_counts_by_network_and_mapped_addresses_as_ipv4() {
        let (mut limiter, now) = (limiter(1, 1), Instant::now());
        for (first, second) in
            [("2001:db8:1:2::1", "2001:db8:1:2:ffff::9"), ("192.0.2.7", "::ffff:192.0.2.7")]
        {
            assert_eq!(limiter.admit(ip(first), 1, now), Verdict::Admit, "{first}");
            assert_ne!(limiter.admit(ip(second), 1, now), Verdict::Admit, "{second}");
        }
        assert_eq!(limiter.admit(ip("2001:db8:1:3::1"), 1, now), Verdict::Admit);
    }

    #[test]
    fn a_source_is_logged_once_a_minute_with_its_drop_count() {
        let (mut limiter, start) = (limiter(1, 1), Instant::now());
        let source = ip("192.0.2.1");
        let mut at = |ms| limiter.admit(source, 1, start + Duration::from_millis(ms));
        assert_eq!(at(0), Verdict::Admit);
        assert_eq!(at(1), Verdict::DropAndLog(1));
        assert_eq!([at(2), at(3)], [Verdict::Drop; 2]);
        assert_eq!(at(60_000), Verdict::Admit);
        assert_eq!(at(60_001), Verdict::DropAndLog(3));
    }

    #[test]
    fn many_sources_do_not_flood_the_log() {
        let (mut limiter, now) = (limiter(1, 1), Instant::now());
        let lines = (0..5_000u32)
            .flat_map(|n| [n, n])
            .filter(|n| {
                let from = Ipv4Addr::from_bits(*n).into();
                matches!(limiter.admit(from, 1, now), Verdict::DropAndLog(_))
            })
            .count();
        assert_eq!(lines, usize::try_from(MAX_LOG_LINES).unwrap());
    }

    #[test]
    fn known_sources_are_exempt_until_they_expire() {
        let (mut limiter, start) = (limiter(1, 1), Instant::now());
        let trunk = ip("192.0.2.1");
        limiter.mark_known(trunk, start);
        assert_eq!(admitted(&mut limiter, trunk, 10_000, start), 10_000);
        let last = start + KNOWN_TTL;
        assert_eq!(admitted(&mut limiter, trunk, 10_000, last), 1);
        limiter.mark_known(trunk, last);
        assert_eq!(admitted(&mut limiter, trunk, 10_000, last), 10_000);
    }

    #[test]
    fn known_sources_are_bounded_and_expired_ones_are_evicted() {
        let (mut limiter, start) = (limiter(1, 1), Instant::now());
        let address = |n: usize| IpAddr::V4(Ipv4Addr::from_bits(u32::try_from(n).unwrap()));
        for n in 0..=MAX_KNOWN {
            limiter.mark_known(address(n), start);
        }
        assert_eq!(limiter.known.len(), MAX_KNOWN);
        assert!(!limiter.is_known(address(MAX_KNOWN).into(), start));
        let later = start + KNOWN_TTL;
        limiter.mark_known(address(MAX_KNOWN), later);
        assert!(limiter.is_known(address(MAX_KNOWN).into(), later));
        assert_eq!(limiter.known.len(), 1);
    }

    /// A flooding source stays in the table, however many forged sources there are.
    #[test]
    fn a_flooder_is_not_evicted_by_other_sources() {
        let (mut limiter, start) = (limiter(10, 10), Instant::now());
        let flooder = ip("192.0.2.1");
        let mut now = start;
        let mut admitted_count = admitted(&mut limiter, flooder, 100, now);
        for n in 0..200_000u32 {
            now += Duration::from_micros(10);
            let forged = Ipv6Addr::from_bits(u128::from(n) << 64 | 1 << 127).into();
            limiter.admit(forged, 1, now);
            admitted_count += admitted(&mut limiter, flooder, 1, now);
        }
        // The burst plus two seconds at the rate.
        assert!((29..=31).contains(&admitted_count), "{admitted_count}");
    }

    proptest! {
        /// An unknown peer never gets more than its burst and rate allow.
        #[test]
        fn no_source_exceeds_its_limit(
            rate in 1u32..1_000,
            burst in 1u32..100,
            gaps_us in prop::collection::vec(0u64..20_000, 1..400),
        ) {
            let (mut limiter, start) = (limiter(rate, burst), Instant::now());
            let mut at = Duration::ZERO;
            let mut admitted_count = 0.0;
            for gap in gaps_us {
                at += Duration::from_micros(gap);
                if limiter.admit(ip("192.0.2.1"), 1, start + at) == Verdict::Admit {
                    admitted_count += 1.0;
                }
                prop_assert!(admitted_count <= f64::from(burst) + at.as_secs_f64() * f64::from(rate) + 1.0);
            }
        }
    }
}
