//! Tests of connection timeouts and limits.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::time::Instant;

use futures_util::future::join_all;
use yunling_switch_contract::Peer;

use super::*;
use crate::config::FloodLimits;

fn streams() -> Arc<Streams> {
    let flood = Arc::new(FloodGuard::new(FloodLimits::default()));
    let handler: StreamHandler = Arc::new(|_, _, _| {});
    let timeouts = StreamTimeouts::new(Duration::from_secs(20));
    Arc::new(Streams::new(
        TlsClient::new(1, None),
        flood,
        handler,
        timeouts,
        CancellationToken::new(),
    ))
}

impl Streams {
    fn hold(&self, peer: SocketAddr) {
        let target = Target { transport: Transport::Tcp, address: peer, listener: 0 };
        self.connections.lock().insert(connection_key(target), ConnectionCell::default());
    }
}

/// The server accepts connections and sends nothing. Waiting for another caller's attempt takes
/// no longer than making one's own.
#[tokio::test]
async fn all_waiters_for_a_connection_fail_within_their_timeout() {
    let streams = streams();
    let server = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let trunk = Peer::new("t", "127.0.0.1", Transport::Tls);
    let target = Target {
        transport: Transport::Tls,
        address: server.local_addr().unwrap(),
        listener: streams.tls().trunk_id(&trunk).unwrap(),
    };
    let max_wait = Duration::from_millis(500);
    let started_at = Instant::now();
    let failures = join_all((0..6).map(|_| streams.connect(target, max_wait))).await;
    let took = started_at.elapsed();
    assert!(failures.iter().all(Result::is_err));
    let first = failures.into_iter().next().and_then(Result::err).unwrap().to_string();
    assert!(first.contains("did not finish the TLS handshake in time"), "{first}");
    assert!((max_wait..max_wait * 3).contains(&took), "{took:?}");
    assert!(streams.connections.lock().is_empty());
}

#[test]
fn an_unknown_peers_limit_covers_its_whole_network() {
    let rows = [
        ("192.0.2.1", "192.0.2.1", "192.0.2.2"),
        ("2001:db8:1:2::", "2001:db8:1:2:ffff::9", "2001:db8:1:3::1"),
    ];
    for (base, same, other) in rows {
        let (streams, base) = (streams(), base.parse::<IpAddr>().unwrap());
        for n in 0..MAX_PER_UNKNOWN_SOURCE {
            assert!(!streams.is_full_for(base), "{base} {n}");
            let step = u16::try_from(n).unwrap();
            let address = match base {
                IpAddr::V4(_) => base,
                IpAddr::V6(ip) => IpAddr::from((ip.to_bits() + u128::from(step)).to_be_bytes()),
            };
            streams.hold(SocketAddr::new(address, 1_024 + step));
        }
        assert!(streams.is_full_for(same.parse().unwrap()), "{same}");
        assert!(!streams.is_full_for(other.parse().unwrap()), "{other}");
        streams.flood.mark_known(same.parse().unwrap());
        assert!(!streams.is_full_for(same.parse().unwrap()), "known peer {same} is exempt");
    }
}

#[test]
fn unknown_peers_cannot_use_the_headroom_of_known_ones() {
    let streams = streams();
    let (known, unknown) = ("192.0.2.1".parse().unwrap(), "192.0.2.2".parse().unwrap());
    streams.flood.mark_known(known);
    let hold = |n: usize| {
        let ip = std::net::Ipv4Addr::from_bits(0x0A00_0000 + u32::try_from(n).unwrap());
        streams.hold(SocketAddr::new(ip.into(), 5_060));
    };
    (0..MAX_CONNECTIONS).for_each(hold);
    assert!(streams.is_full_for(unknown) && !streams.is_full_for(known));
    (MAX_CONNECTIONS..MAX_CONNECTIONS + KNOWN_HEADROOM).for_each(hold);
    assert!(streams.is_full_for(known));
}
