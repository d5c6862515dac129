//! The URL at which the other nodes reach this one.

use std::net::{IpAddr, SocketAddr};

use tokio::net::UdpSocket;
use yunling_app::config::settings::Settings;

/// Returns this node's URL. `bound` is the address of `http.listen`, with its real port.
pub(crate) async fn node_url(settings: &Settings, bound: SocketAddr) -> String {
    if let Some(url) = &settings.http.node_url {
        return url.origin().ascii_serialization();
    }
    let is_external = |ip: &IpAddr| !ip.is_unspecified() && !ip.is_loopback();
    let mut ip = settings.http.local_address().ip();
    if bound.ip().is_unspecified() {
        let routed = local_address_towards(&settings.database.url).await.filter(is_external);
        ip = routed.or(Some(settings.rtp.address).filter(is_external)).unwrap_or(ip);
    }
    format!("{}://{}", settings.http.scheme(), SocketAddr::new(ip, bound.port()))
}

/// The local address of the route to a URL's host. Connecting a UDP socket sends nothing.
async fn local_address_towards(url: &str) -> Option<IpAddr> {
    let url = url::Url::parse(url).ok()?;
    let host = tokio::net::lookup_host(format!("{}:1", url.host_str()?)).await.ok()?.next()?;
    let socket = UdpSocket::bind(if host.is_ipv4() { "0.0.0.0:0" } else { "[::]:0" }).await.ok()?;
    socket.connect(host).await.ok()?;
    Some(socket.local_addr().ok()?.ip())
}
