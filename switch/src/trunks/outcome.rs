//! The outcome of a request to a trunk, and jitter for delays.

use std::time::Duration;

use crate::sip::fields::session_expires::delta_seconds;
use crate::sip::fields::{self, NameAddr};
use crate::sip::stack::{Message, StartLine};

/// The outcome of a REGISTER or OPTIONS.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum Outcome {
    /// A final response, other than a challenge that we tried to answer.
    Responded(TrunkResponse),
    /// Authentication failed. The text describes the trunk's behaviour.
    AuthFailed { sip_code: u16, text: String },
    /// No final response arrived in time.
    TimedOut,
    /// The request could not be sent, for this reason.
    Unreachable(String),
    /// The connection broke while we waited.
    ConnectionLost,
}

impl Outcome {
    /// Returns the status, if there was a response.
    pub(super) fn sip_code(&self) -> Option<u16> {
        match self {
            Self::Responded(response) => Some(response.code),
            Self::AuthFailed { sip_code, .. } => Some(*sip_code),
            Self::TimedOut | Self::Unreachable(_) | Self::ConnectionLost => None,
        }
    }

    /// Returns a description for the operator.
    pub(super) fn text(&self) -> String {
        match self {
            Self::Responded(response) => response.phrase.clone(),
            Self::AuthFailed { text, .. } => format!("the trunk {text}"),
            Self::TimedOut => "no response".to_owned(),
            Self::Unreachable(text) => text.clone(),
            Self::ConnectionLost => "the connection was lost before a response".to_owned(),
        }
    }

    /// Whether another server of the same trunk may do better (RFC 3263 §4.3).
    pub(super) fn should_fail_over(&self) -> bool {
        match self {
            Self::Responded(response) => response.code == 503,
            Self::TimedOut | Self::ConnectionLost => true,
            // All servers were tried, or one gave a definitive result.
            Self::Unreachable(_) | Self::AuthFailed { .. } => false,
        }
    }
}

/// A final response.
#[derive(Debug, Clone, PartialEq, Default)]
pub(super) struct TrunkResponse {
    pub code: u16,
    /// The reason phrase.
    pub phrase: String,
    /// The granted lifetime of our binding (RFC 3261 §10.2.4).
    pub expires_s: Option<u32>,
    /// Min-Expires (§20.23).
    pub min_expires_s: Option<u32>,
    /// Retry-After (§20.33).
    pub retry_after_s: Option<u32>,
    /// The first Contact.
    pub contact: Option<String>,
    /// The route for our calls (RFC 3608).
    pub service_route: Vec<String>,
}

impl TrunkResponse {
    /// Parses a response. `our_contact` is the URI that we registered, without brackets.
    pub(super) fn parse(response: &Message, our_contact: &str) -> Self {
        let (code, phrase) = match response.start_line() {
            StartLine::Response { status, phrase } => (*status, phrase.chars().take(128).collect()),
            StartLine::Request(_) => (0, String::new()),
        };
        let seconds = |name| response.header(name).and_then(delta_seconds);
        let contacts: Vec<NameAddr<'_>> = response
            .headers("Contact")
            .flat_map(fields::list)
            .filter_map(NameAddr::parse)
            .collect();
        let contact_expires_s =
            match contacts.iter().find(|contact| is_same_contact(contact.uri, our_contact)) {
                Some(found) => found.param("expires").and_then(delta_seconds),
                // A registrar behind a NAT may write our address as it sees it.
                None => match contacts.as_slice() {
                    [only] => only.param("expires").and_then(delta_seconds),
                    _ => None,
                },
            };
        Self {
            code,
            phrase,
            expires_s: contact_expires_s.or_else(|| seconds("Expires")),
            min_expires_s: seconds("Min-Expires"),
            retry_after_s: seconds("Retry-After"),
            contact: contacts.first().map(|contact| contact.uri.chars().take(80).collect()),
            service_route: response
                .headers("Service-Route")
                .flat_map(fields::list)
                .filter(|route| NameAddr::parse(route).is_some())
                .map(str::to_owned)
                .collect(),
        }
    }
}

/// Whether two URIs name the same contact, ignoring parameters.
fn is_same_contact(uri: &str, our_contact: &str) -> bool {
    let without_params = |uri: &str| uri.split(';').next().unwrap_or_default().to_ascii_lowercase();
    without_params(uri) == without_params(our_contact)
}

/// Returns a random duration between two percentages of `base`.
pub(super) fn jitter(base: Duration, random: u64, from_percent: u32, to_percent: u32) -> Duration {
    // Thousandths are fine enough to keep hundreds of trunks apart.
    let thousandths = u32::try_from(random >> 32).map_or(0, |high| high / (u32::MAX / 1_000));
    let spread = (to_percent - from_percent) * thousandths.min(1_000);
    base * (from_percent * 1_000 + spread) / 100_000
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_granted_expiry_is_read_from_our_contact_first() {
        let our_contact = "sip:u1@192.0.2.1:5060";
        let rows = [
            ("Contact: <sip:u1@192.0.2.1:5060>;expires=120\r\nExpires: 600\r\n", Some(120)),
            ("Contact: <sip:a@h>;expires=9, <SIP:U1@192.0.2.1:5060;x=y>;expires=60\r\n", Some(60)),
            (
                "Contact: <sip:a@h>;expires=9\r\nContact: <sip:b@h>;expires=8\r\nExpires: 7\r\n",
                Some(7),
            ),
            ("Contact: <sip:u1@203.0.113.9:1024>;expires=50\r\n", Some(50)),
            ("Contact: <sip:u1@192.0.2.1:5060>\r\nExpires: 600\r\n", Some(600)),
            ("Contact: <sip:u1@192.0.2.1:5060>;expires=soon\r\n", None),
            ("", None),
        ];
        for (headers, expected) in rows {
            let response = Message::parse(&format!(
                "SIP/2.0 200 OK\r\nVia: SIP/2.0/UDP h;branch=z\r\nFrom: <sip:a>;tag=1\r\n\
                 To: <sip:a>;tag=2\r\nCall-ID: c\r\nCSeq: 1 REGISTER\r\n{headers}\r\n"
            ));
            assert_eq!(
                TrunkResponse::parse(&response, our_contact).expires_s,
                expected,
                "{headers}"
            );
        }
    }

    #[test]
    fn jitter_stays_within_its_bounds() {
        let base = Duration::from_secs(100);
        assert_eq!(jitter(base, 0, 75, 125), Duration::from_secs(75));
        assert_eq!(jitter(base, u64::MAX, 75, 125), Duration::from_secs(125));
        for random in [1 << 40, 1 << 50, 1 << 60, 1 << 63] {
            let found = jitter(base, random, 90, 110);
            assert!((90..=110).contains(&found.as_secs()), "{found:?}");
        }
        assert_eq!(jitter(Duration::from_secs(7 * 86_400), u64::MAX, 45, 55).as_secs(), 332_640);
    }
}
