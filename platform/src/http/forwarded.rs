//! The signed header that marks a request as forwarded by another node.

use std::net::IpAddr;

use aws_lc_rs::hmac;
use poem::Request;
use poem::http::{HeaderMap, HeaderName, HeaderValue};
use yunling_app::App;

use super::{RequestId, client_address};

/// `<token> <hops> <client address> <request ID>`
const HEADER: HeaderName = HeaderName::from_static("yunling-node");
const KEY_PURPOSE: &str = "requests between nodes";

/// The metadata that a forwarded request carries.
#[derive(Debug, Clone, Default)]
pub(crate) struct Forwarded {
    pub(crate) hops: u8,
    pub(crate) client: Option<IpAddr>,
    pub(crate) request_id: String,
}

impl Forwarded {
    /// Returns the metadata if the request comes from a node of this cluster.
    pub(crate) fn verify(app: &App, request: &Request) -> Option<Self> {
        let header = request.header(HEADER)?;
        Self::parse(header, &Self::signing_key(app), &app.settings().node.0.to_string())
    }

    /// Parses and verifies a header addressed to `node`.
    fn parse(header: &str, key: &hmac::Key, node: &str) -> Option<Self> {
        let mut fields = header.split(' ');
        let token = hex::decode(fields.next()?).ok()?;
        hmac::verify(key, node.as_bytes(), &token).ok()?;
        Some(Self {
            hops: fields.next()?.parse().ok()?,
            client: fields.next().and_then(|address| address.parse().ok()),
            request_id: fields.next().unwrap_or_default().to_owned(),
        })
    }

    /// Builds the metadata for forwarding `request`.
    pub(crate) fn from_request(request: &Request) -> Self {
        Self {
            hops: request.data::<Self>().map_or(0, |forwarded| forwarded.hops),
            client: client_address(request),
            request_id: request.data::<RequestId>().map(ToString::to_string).unwrap_or_default(),
        }
    }

    /// Adds the header for the next hop, which is to `node`.
    pub(crate) fn sign(&self, key: &hmac::Key, node: &str, headers: &mut HeaderMap) -> Option<()> {
        let token = hex::encode(hmac::sign(key, node.as_bytes()));
        let client = self.client.map(|address| address.to_string()).unwrap_or_default();
        let value = format!("{token} {} {client} {}", self.hops + 1, self.request_id);
        headers.insert(HEADER, HeaderValue::try_from(value.trim_end()).ok()?);
        Some(())
    }

    pub(crate) fn signing_key(app: &App) -> hmac::Key {
        hmac::Key::new(hmac::HMAC_SHA256, &app.keyring().derive(KEY_PURPOSE))
    }
}

#[cfg(test)]
mod tests {
    use yunling_fuzz::{Limits, Target};

    use super::*;

    #[test]
    fn a_header_is_accepted_only_with_this_nodes_token() {
        let key = hmac::Key::new(hmac::HMAC_SHA256, b"test");
        let [own, other] = ["1", "2"].map(|node| hex::encode(hmac::sign(&key, node.as_bytes())));
        let seeds = [format!("{own} 1 192.0.2.1 id"), format!("{own} 2"), format!("{other} 1")];
        let hops = seeds.each_ref().map(|seed| Some(Forwarded::parse(seed, &key, "1")?.hops));
        assert_eq!(hops, [Some(1), Some(2), None]);
        let target = Target {
            name: "node_header",
            cargo_args: "test -p yunling --bins http::forwarded",
            seeds: seeds.map(String::into_bytes).to_vec(),
            dictionary: &[" ", "255", "256", "-1", "::1", "\t"],
            max_len: 8 * 1024,
            limits: Limits { cpu_ms: 500, fixed_bytes: 1 << 16, bytes_per_byte: 16 },
        };
        target.run(|input| {
            let header = String::from_utf8_lossy(input);
            let read = Forwarded::parse(&header, &key, "1")?;
            assert!(header.to_ascii_lowercase().starts_with(&format!("{own} ")));
            Some((read.hops, read.client.is_some(), read.request_id.is_empty()))
        });
    }
}
