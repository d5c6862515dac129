//! Determines a request's client address. Behind a reverse proxy it is in `X-Forwarded-For`, which
//! clients can forge, so only entries added by trusted proxies count.

use std::net::{IpAddr, SocketAddr};

use poem::Request;
use poem::http::HeaderMap;
use yunling_app::App;
use yunling_app::config::settings::Cidr;
use yunling_app::config::yaml::Parsed;

use super::Forwarded;

const FORWARDED_FOR: &str = "x-forwarded-for";

/// Returns the client's address, or `None` if the connection has no socket address.
pub(crate) fn client_address(request: &Request) -> Option<IpAddr> {
    if let Some(forwarded) = request.data::<Forwarded>() {
        return forwarded.client;
    }
    let peer = request.remote_addr().as_socket_addr()?.ip().to_canonical();
    let proxies = request.data::<App>().map(|app| &*app.settings().http.trusted_proxies);
    Some(first_untrusted(peer, request.headers(), proxies.unwrap_or_default()))
}

/// Walks back from the peer through `X-Forwarded-For` to the first address that is not a trusted
/// proxy.
fn first_untrusted(peer: IpAddr, headers: &HeaderMap, proxies: &[Parsed<Cidr>]) -> IpAddr {
    let is_trusted = |address: IpAddr| proxies.iter().any(|range| range.contains(address));
    let lines = headers.get_all(FORWARDED_FOR).iter().filter_map(|line| line.to_str().ok());
    let forwarded_for: Vec<&str> = lines.flat_map(|line| line.split(',')).map(str::trim).collect();
    let mut address = peer;
    for next in forwarded_for.into_iter().rev() {
        match parse_entry(next) {
            Some(next) if is_trusted(address) => address = next.to_canonical(),
            _ => break,
        }
    }
    address
}

/// Some proxies, such as Azure Application Gateway, append the client's port.
fn parse_entry(entry: &str) -> Option<IpAddr> {
    if let Ok(socket) = entry.parse::<SocketAddr>() {
        return Some(socket.ip());
    }
    let unbracketed = entry.strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
    unbracketed.unwrap_or(entry).parse().ok()
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn trusts_only_configured_proxies() {
        let proxies = ["127.0.0.0/8", "10.0.0.0/8"].map(|range| Parsed(range.parse().unwrap()));
        let cases = [
            ("192.0.2.1", "", "192.0.2.1"),
            ("192.0.2.1", "198.51.100.9", "192.0.2.1"),
            ("127.0.0.1", "198.51.100.9", "198.51.100.9"),
            ("127.0.0.1", "1.1.1.1, 198.51.100.9, 10.0.0.3", "198.51.100.9"),
            ("127.0.0.1", "1.1.1.1, nonsense, 10.0.0.3", "10.0.0.3"),
            ("127.0.0.1", "", "127.0.0.1"),
            ("127.0.0.1", "2001:db8::1", "2001:db8::1"),
            ("127.0.0.1", "203.0.113.7:51234, 10.0.0.3:443", "203.0.113.7"),
            ("127.0.0.1", "[2001:db8::1]:51234", "2001:db8::1"),
            ("127.0.0.1", "[2001:db8::1]", "2001:db8::1"),
            ("127.0.0.1", "203.0.113.7:port", "127.0.0.1"),
            ("192.0.2.1", "203.0.113.7:51234", "192.0.2.1"),
        ];
        for (peer, forwarded_for, expected) in cases {
            let mut headers = HeaderMap::new();
            if !forwarded_for.is_empty() {
                headers.insert(FORWARDED_FOR, forwarded_for.parse().unwrap());
            }
            let found = first_untrusted(peer.parse().unwrap(), &headers, &proxies);
            assert_eq!(found, expected.parse::<IpAddr>().unwrap(), "{peer} with {forwarded_for:?}");
        }
        let mut headers = HeaderMap::new();
        headers.insert(FORWARDED_FOR, "198.51.100.9".parse().unwrap());
        let peer = "127.0.0.1".parse().unwrap();
        assert_eq!(first_untrusted(peer, &headers, &[]), peer);
    }
}
