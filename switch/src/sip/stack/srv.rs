//! Orders SRV records (RFC 2782). Pure: the random seed is an argument.

use yunling_switch_contract::Transport;

use crate::random::FastRng;

/// The number of records used per service. A name with more is a mistake or an attack.
pub(super) const MAX_RECORDS: usize = 16;

/// One server of a service.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct SrvRecord {
    /// The lowest is tried first.
    pub priority: u16,
    /// The server's share among those of equal priority.
    pub weight: u16,
    pub port: u16,
    /// A host name. Empty if the record declares the service unavailable.
    pub host: String,
}

/// Returns the SRV name of a host's SIP service (RFC 3263 §4.1, §4.2).
pub(super) fn service_name(host: &str, transport: Transport) -> String {
    let prefix = match transport {
        Transport::Udp => "_sip._udp",
        Transport::Tcp => "_sip._tcp",
        Transport::Tls => "_sips._tcp",
    };
    format!("{prefix}.{}", host.trim_end_matches('.'))
}

/// Orders records by priority, then randomly by weight. The same `seed` gives the same order, so
/// that a restarted engine finds the server that it had called.
pub(super) fn order(services: &[SrvRecord], seed: u64) -> Vec<&SrvRecord> {
    let mut rest: Vec<&SrvRecord> = services.iter().take(MAX_RECORDS).collect();
    // Sort first, so that the result does not depend on the order of arrival. Within a priority,
    // records of weight 0 come first, as RFC 2782 requires.
    rest.sort_by_key(|service| (service.priority, service.weight, &service.host, service.port));
    let mut rng = FastRng::new(seed);
    let mut ordered = Vec::with_capacity(rest.len());
    while let Some(first) = rest.first() {
        let same_priority =
            rest.iter().take_while(|service| service.priority == first.priority).count();
        let total: u64 =
            rest[..same_priority].iter().map(|service| u64::from(service.weight)).sum();
        let drawn = rng.below(total + 1);
        let mut sum = 0;
        let chosen = rest[..same_priority].iter().position(|service| {
            sum += u64::from(service.weight);
            sum >= drawn
        });
        ordered.push(rest.remove(chosen.unwrap_or(0)));
    }
    ordered
}

#[cfg(test)]
mod tests {
    use super::*;

    fn service(priority: u16, weight: u16, host: &str) -> SrvRecord {
        SrvRecord { priority, weight, port: 5060, host: host.into() }
    }

    fn hosts(services: &[SrvRecord], seed: u64) -> Vec<&str> {
        order(services, seed).into_iter().map(|service| service.host.as_str()).collect()
    }

    #[test]
    fn names_follow_the_transport() {
        let rows = [
            (Transport::Udp, "_sip._udp.carrier.example"),
            (Transport::Tcp, "_sip._tcp.carrier.example"),
            (Transport::Tls, "_sips._tcp.carrier.example"),
        ];
        for (transport, name) in rows {
            assert_eq!(service_name("carrier.example.", transport), name);
        }
    }

    #[test]
    fn priority_comes_first_and_a_seed_fixes_the_order() {
        let services = [service(20, 0, "c"), service(10, 60, "a"), service(10, 40, "b")];
        let rotated = [services[2].clone(), services[0].clone(), services[1].clone()];
        for seed in 0..200 {
            let found = hosts(&services, seed);
            assert_eq!(found[2], "c", "{seed}");
            assert_eq!(found, hosts(&rotated, seed), "{seed}");
        }
    }

    #[test]
    fn first_choices_are_proportional_to_weight() {
        let services = [service(1, 60, "a"), service(1, 30, "b"), service(1, 10, "c")];
        let mut firsts = [0; 3];
        for seed in 0..10_000 {
            let first = hosts(&services, seed)[0];
            firsts[usize::from(first.as_bytes()[0] - b'a')] += 1;
        }
        for (found, expected) in firsts.into_iter().zip([6_000, 3_000, 1_000]) {
            assert!((expected - 300..expected + 300).contains(&found), "{firsts:?}");
        }
    }

    #[test]
    fn unweighted_records_are_all_tried_up_to_the_limit() {
        let all: Vec<SrvRecord> = (0..40).map(|n| service(1, 0, &n.to_string())).collect();
        assert_eq!(order(&all, 7).len(), MAX_RECORDS);
        assert_eq!(hosts(&all[..2], 7).len(), 2);
        assert!(order(&[], 7).is_empty());
    }
}
