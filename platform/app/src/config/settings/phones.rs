//! Agents' SIP phones and WebPhones.

use std::net::IpAddr;

use serde::Deserialize;

use crate::config::yaml::FieldPath;
use crate::secrets::PlainSecret;

const DEFAULT_TTL_S: u32 = 14_400;

/// The `phones` section.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Phones {
    /// Whether to challenge SIP phones with SHA-256 instead of MD5.
    pub digest_sha256: bool,
    /// The address in ICE candidates. Default: the one that plain RTP announces.
    #[serde(deserialize_with = "super::address::optional_ip_address")]
    pub webrtc_address: Option<IpAddr>,
    /// STUN and TURN servers for browsers.
    pub ice_servers: Vec<IceServer>,
}

/// A STUN or TURN server.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct IceServer {
    /// Its `stun:`, `stuns:`, `turn:` or `turns:` URLs.
    pub urls: Vec<String>,
    /// A permanent TURN user.
    pub username: Option<String>,
    /// That user's password. Every signed-in agent receives it.
    pub credential: Option<PlainSecret>,
    /// The TURN server's shared secret, from which expiring credentials are derived.
    pub secret: Option<PlainSecret>,
    /// How long a derived credential is valid.
    pub ttl_s: Option<u32>,
}

impl Phones {
    /// Returns the first field that a browser would reject, and what was expected.
    pub(super) fn first_problem(&self) -> Option<(FieldPath, String)> {
        self.ice_servers.iter().enumerate().find_map(|(index, server)| {
            let (key, problem) = server.first_problem()?;
            Some((
                FieldPath::root().key("phones").key("ice_servers").index(index).key(key),
                problem,
            ))
        })
    }
}

impl IceServer {
    /// `ttl_s` or its default.
    pub fn ttl_s(&self) -> u32 {
        self.ttl_s.unwrap_or(DEFAULT_TTL_S)
    }

    fn first_problem(&self) -> Option<(&'static str, String)> {
        if let Some(url) = self.urls.iter().find(|url| !is_ice_url(url)) {
            let expected = "stun:HOST[:PORT] or turn:HOST[:PORT][?transport=udp|tcp]";
            return Some(("urls", format!("expected {expected}, found {url:?}")));
        }
        let is_turn = self.urls.iter().any(|url| url.to_ascii_lowercase().starts_with("turn"));
        let is_set = |secret: &Option<PlainSecret>| {
            secret.as_ref().is_some_and(|value| !value.expose().is_empty())
        };
        let has_user = self.username.as_ref().is_some_and(|user| !user.is_empty());
        let (key, problem) = if self.urls.is_empty() {
            ("urls", "expected at least one URL")
        } else if self.secret.is_some() && (has_user || is_set(&self.credential)) {
            ("secret", "expected either secret, or username and credential")
        } else if is_turn && !is_set(&self.secret) && !(has_user && is_set(&self.credential)) {
            ("urls", "a TURN server needs secret, or username and credential")
        } else if self.ttl_s.is_some() && self.secret.is_none() {
            ("ttl_s", "applies only with secret")
        } else if !(10..=604_800).contains(&self.ttl_s()) {
            ("ttl_s", "expected 10 to 604800")
        } else {
            return None;
        };
        Some((key, problem.to_owned()))
    }
}

/// RFC 7064 §3.1 and RFC 7065 §3.1.
fn is_ice_url(url: &str) -> bool {
    let url = url.to_ascii_lowercase();
    let address = match url.split_once(':') {
        Some(("stun" | "stuns", address)) => address,
        Some(("turn" | "turns", rest)) => ["?transport=udp", "?transport=tcp"]
            .into_iter()
            .find_map(|transport| rest.strip_suffix(transport))
            .unwrap_or(rest),
        _ => return false,
    };
    let (host, port) = address
        .rsplit_once(':')
        .filter(|_| !address.ends_with(']'))
        .map_or((address, None), |(host, port)| (host, Some(port)));
    url::Host::parse(host).is_ok()
        && port.is_none_or(|port| port.parse::<u16>().is_ok_and(|port| port > 0))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn servers_that_a_browser_would_refuse_name_their_field() {
        for (server, expected) in [
            ("urls: ['stun:a.example', 'stuns:[::1]:5349', 'stun:[::1]']", None),
            ("urls: ['turn:a.example:3478?transport=tcp'], username: u, credential: c", None),
            ("urls: ['turns:192.0.2.1'], secret: s, ttl_s: 600", None),
            ("urls: []", Some("urls")),
            ("urls: ['a.example:3478']", Some("urls")),
            ("urls: ['stun://a.example']", Some("urls")),
            ("urls: ['stun:a.example:99999']", Some("urls")),
            ("urls: ['stun:a.example?transport=udp']", Some("urls")),
            ("urls: ['turn:u@a.example'], secret: s", Some("urls")),
            ("urls: ['turn:a.example']", Some("urls")),
            ("urls: ['turn:a.example'], username: u", Some("urls")),
            ("urls: ['turn:a.example'], secret: ''", Some("urls")),
            ("urls: ['turn:a.example'], secret: s, credential: c", Some("secret")),
            ("urls: ['turn:a.example'], secret: s, ttl_s: 9", Some("ttl_s")),
            ("urls: ['stun:a.example'], ttl_s: 600", Some("ttl_s")),
        ] {
            let parsed: IceServer = serde_yaml::from_str(&format!("{{ {server} }}")).unwrap();
            assert_eq!(parsed.first_problem().map(|(key, _)| key), expected, "{server}");
        }
    }
}
