//! Checks that callback URLs resolve, are allowed and respond.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::{Duration, Instant};

use reqwest::tls::TlsInfo;
use url::Url;
use yunling_app::config::settings::Settings;
use yunling_app::ports::Clock as _;
use yunling_workers::blocked_reason;

use super::certificates::{self, CertificateOwner};
use super::clock::ClockReading;
use super::report::{Report, bilingual};
use crate::clock::SystemClock;

const TIMEOUT: Duration = Duration::from_secs(4);
/// Checking a thousand tenants would take an hour.
const MAX_ORIGINS: usize = 20;

/// Checks the URLs' origins. Returns clock readings from their `Date` headers.
pub(super) async fn check(
    settings: &Settings,
    urls: &[Arc<str>],
    report: &mut Report,
) -> Vec<ClockReading> {
    let mut readings = Vec::new();
    let origins = origins(urls);
    for origin in origins.iter().take(MAX_ORIGINS) {
        readings.extend(check_origin(settings, origin, report).await);
    }
    if origins.len() > MAX_ORIGINS {
        let unchecked = origins.len() - MAX_ORIGINS;
        report.skip(
            "callbacks",
            bilingual!(
                "另有 {unchecked} 个回调地址未检查",
                "{unchecked} more callback URLs were not checked"
            ),
        );
    }
    readings
}

/// Returns the distinct origins. Paths are the customer's concern and are not requested.
fn origins(urls: &[Arc<str>]) -> Vec<Url> {
    let roots = urls.iter().filter_map(|url| Url::parse(url).ok()?.join("/").ok());
    let mut roots: Vec<Url> = roots.collect();
    roots.sort();
    roots.dedup();
    roots
}

async fn check_origin(
    settings: &Settings,
    origin: &Url,
    report: &mut Report,
) -> Option<ClockReading> {
    let name = format!("callback {}", origin.host_str().unwrap_or_default());
    let (host, port) =
        (origin.host_str()?.trim_matches(['[', ']']), origin.port_or_known_default()?);
    let addresses: Vec<IpAddr> = match resolve(host, port).await {
        Ok(found) => found.map(|address| address.ip()).collect(),
        Err(error) => {
            report.fail(
                name,
                bilingual!("{host} 无法解析：{error}", "{host} cannot be resolved: {error}"),
                bilingual!(
                    "检查应用的回调地址和本机 DNS",
                    "check the application's callback URL and this machine's DNS servers"
                ),
            );
            return None;
        }
    };
    let allow: Vec<_> = settings.callbacks.allow.iter().map(|range| range.0).collect();
    let refusal = addresses.iter().find_map(|ip| blocked_reason(&allow, *ip));
    if let Some(refusal) = refusal {
        report.fail(
            name,
            bilingual!("{host}：{refusal}", "{host}: {refusal}"),
            bilingual!(
                "若确为内网接收方，把其网段加入 callbacks.allow",
                "if the receiver is on an internal network, add its range to callbacks.allow"
            ),
        );
        return None;
    }
    let client = reqwest::Client::builder()
        .no_proxy()
        .timeout(TIMEOUT)
        .redirect(reqwest::redirect::Policy::none())
        .tls_info(true)
        .build()
        .ok()?;
    let started = Instant::now();
    match client.head(origin.clone()).send().await {
        Ok(response) => {
            let took = started.elapsed();
            report.ok(
                name,
                bilingual!("{origin} 可达，{took:.0?}", "{origin} is reachable, {took:.0?}"),
            );
            let tls = response.extensions().get::<TlsInfo>();
            if let Some(certificate) = tls.and_then(TlsInfo::peer_certificate) {
                let name = format!("certificate {host}");
                certificates::check_der(name, certificate, CertificateOwner::Theirs, report);
            }
            let date = response.headers().get("date")?.to_str().ok()?;
            let server_time = chrono::DateTime::parse_from_rfc2822(date).ok()?;
            let now_s = SystemClock.now().0 / 1_000_000;
            Some(ClockReading { source: host.to_owned(), ahead_s: server_time.timestamp() - now_s })
        }
        Err(error) => {
            let reason = if error.is_timeout() { "timeout".to_owned() } else { root_cause(&error) };
            report.warn(
                name,
                bilingual!("{origin} 连接不上：{reason}", "cannot connect to {origin}: {reason}"),
                bilingual!("回调会重试约 3 天；请客户检查接收方、证书和防火墙", "callbacks are retried for about 3 days; ask the customer to check the receiver, its certificate and its firewall"),
            );
            None
        }
    }
}

/// Resolves a host with a timeout, because the system resolver may retry for half a minute.
pub(super) async fn resolve(host: &str, port: u16) -> io::Result<impl Iterator<Item = SocketAddr>> {
    match tokio::time::timeout(TIMEOUT, tokio::net::lookup_host((host, port))).await {
        Ok(found) => found,
        Err(_) => Err(io::Error::from(io::ErrorKind::TimedOut)),
    }
}

/// Returns the innermost error. The outer ones only report that the request failed.
fn root_cause(error: &reqwest::Error) -> String {
    let mut innermost: &dyn std::error::Error = error;
    while let Some(source) = innermost.source() {
        innermost = source;
    }
    innermost.to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn origins_are_deduplicated_and_have_no_path() {
        let urls = [
            "https://a.example/cdr?x=1",
            "https://a.example:443/status",
            "http://a.example/",
            "nothing",
        ];
        let urls: Vec<Arc<str>> = urls.into_iter().map(Arc::from).collect();
        let origins: Vec<String> = origins(&urls).iter().map(Url::to_string).collect();
        assert_eq!(origins, ["http://a.example/", "https://a.example/"]);
    }
}
