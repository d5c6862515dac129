//! Finds values copied from the samples: example domains (RFC 2606) and addresses (RFC 5737).

use std::net::Ipv4Addr;

use url::Url;
use yunling_app::App;

const MAX_REPORTED: usize = 20;

/// Returns each placeholder in the configuration or the resources, as `location: host`.
pub(crate) fn find(app: &App) -> Vec<String> {
    let (settings, config) = (app.settings(), app.config());
    let mut placeholders = Vec::new();
    let mut check = |location: &str, host: &str| {
        if is_placeholder(host) {
            placeholders.push(format!("{location}: {host}"));
        }
    };
    check("http.public_url", &host_of(&settings.public_url()));
    for listen in &settings.sip.listen {
        check("sip.listen", &listen.0.address.ip().to_string());
    }
    for (key, ip) in [
        ("sip.public_address", settings.sip.public_address),
        ("rtp.address", Some(settings.rtp.address)),
        ("rtp.public_address", settings.rtp.public_address),
        ("phones.webrtc_address", settings.phones.webrtc_address),
    ] {
        check(key, &ip.map(|ip| ip.to_string()).unwrap_or_default());
    }
    for trunk in config.trunks().filter(|trunk| trunk.enabled) {
        check(&format!("trunk {}", trunk.name), &trunk.host);
    }
    for application in config.accounts().flat_map(|account| account.applications.values()) {
        let urls = [&application.notice_url, &application.status_url, &application.cdr_url];
        for url in urls.into_iter().flatten() {
            check(&format!("application {}", application.name), &host_of(url));
        }
    }
    placeholders.dedup();
    placeholders.truncate(MAX_REPORTED);
    placeholders
}

pub(crate) fn host_of(url: &str) -> String {
    Url::parse(url).ok().and_then(|url| url.host_str().map(str::to_owned)).unwrap_or_default()
}

pub(crate) fn is_placeholder(host: &str) -> bool {
    let dotted = format!(".{host}");
    let domains = [".example", ".example.com", ".example.net", ".example.org"];
    domains.into_iter().any(|domain| dotted.ends_with(domain))
        || host.parse::<Ipv4Addr>().is_ok_and(|ip| ip.is_documentation())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_reserved_names_and_addresses_are_placeholders() {
        for host in ["example.com", "voice.example.com", "ims.carrier.example", "192.0.2.10"] {
            assert!(is_placeholder(host), "{host}");
        }
        for host in ["", "myexample.com", "example.com.cn", "127.0.0.1", "10.0.0.5"] {
            assert!(!is_placeholder(host), "{host}");
        }
    }
}
