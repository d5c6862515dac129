//! Builds the out-of-dialog requests to a trunk: REGISTER (RFC 3261 §10.2) and OPTIONS (§11.1).

use bytes::Bytes;
use yunling_switch_contract::Peer;

use crate::sip::compose::{ALLOW, Composer};
use crate::sip::fields::uri::{bracketed, clean_host, escape_user};
use crate::sip::invite::{LocalEndpoint, host_port};
use crate::sip::stack::Method;

/// The identifiers of one request.
#[derive(Debug, Clone, Copy)]
pub(super) struct RequestIds<'a> {
    pub call_id: &'a str,
    pub tag: &'a str,
    pub branch: &'a str,
    pub cseq: u32,
}

/// A request before its server and local address are chosen.
#[derive(Debug, Clone)]
pub(super) struct Request {
    pub method: Method,
    /// Request-URI.
    pub uri: String,
    /// For OPTIONS, this is the trunk itself.
    address_of_record: String,
    user: String,
    expires_s: Option<u32>,
}

impl Request {
    /// Creates a REGISTER. An expiry of 0 unregisters (§10.2.2).
    pub(super) fn register(peer: &Peer, user: &str, expires_s: u32) -> Self {
        let domain = domain(peer);
        let user = escape_user(user);
        Self {
            method: Method::Register,
            uri: format!("sip:{domain}{}", transport_param(peer)),
            address_of_record: format!("sip:{user}@{domain}"),
            user,
            expires_s: Some(expires_s),
        }
    }

    /// Creates an OPTIONS probe.
    pub(super) fn options(peer: &Peer) -> Self {
        let host = host_port(peer);
        Self {
            method: Method::Options,
            uri: format!("sip:{host}{}", transport_param(peer)),
            address_of_record: format!("sip:{host}"),
            user: String::new(),
            expires_s: None,
        }
    }

    /// Returns our Contact URI, without brackets.
    pub(super) fn contact(&self, local_endpoint: &LocalEndpoint) -> String {
        let contact = local_endpoint.contact(&self.user);
        contact.trim_start_matches('<').trim_end_matches('>').to_owned()
    }

    /// Serialises the request with these authorization headers.
    pub(super) fn to_bytes(
        &self,
        local_endpoint: &LocalEndpoint,
        ids: RequestIds<'_>,
        authorization: &[(&'static str, String)],
    ) -> Bytes {
        let RequestIds { call_id, tag, branch, cseq } = ids;
        let from = match self.expires_s {
            Some(_) => self.address_of_record.clone(),
            None => format!("sip:{}", bracketed(&local_endpoint.advertised.ip().to_string())),
        };
        let mut request = Composer::request(self.method, &self.uri)
            .header("Via", local_endpoint.via(branch))
            .header("Max-Forwards", 70)
            .header("From", format_args!("<{from}>;tag={tag}"))
            .header("To", format_args!("<{}>", self.address_of_record))
            .header("Call-ID", call_id)
            .header("CSeq", format_args!("{cseq} {}", self.method.as_str()));
        let contact = local_endpoint.contact(&self.user);
        request = match self.expires_s {
            Some(expires_s) => request
                .header("Contact", format_args!("{contact};expires={expires_s}"))
                .header("Expires", expires_s),
            None => request.header("Contact", contact).header("Accept", "application/sdp"),
        };
        request = request.header("Allow", ALLOW).header("User-Agent", &local_endpoint.user_agent);
        for (name, value) in authorization {
            request = request.header(name, value);
        }
        request.finish()
    }
}

/// Returns the domain to register in: the trunk's SIP domain, or else its From domain, or else its
/// host.
fn domain(peer: &Peer) -> String {
    match peer.domain.as_ref().or(peer.from_domain.as_ref()) {
        Some(domain) => bracketed(&clean_host(domain)),
        None => host_port(peer),
    }
}

fn transport_param(peer: &Peer) -> &'static str {
    match peer.transport {
        yunling_switch_contract::Transport::Udp => "",
        yunling_switch_contract::Transport::Tcp => ";transport=tcp",
        yunling_switch_contract::Transport::Tls => ";transport=tls",
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use yunling_switch_contract::Transport;

    use super::*;

    fn local_endpoint(transport: Transport) -> LocalEndpoint {
        let advertised = "192.0.2.1:5060".parse().unwrap();
        LocalEndpoint { advertised, transport, user_agent: "Yunling".into(), is_websocket: false }
    }

    const IDS: RequestIds<'static> =
        RequestIds { call_id: "c", tag: "t", branch: "z9hG4bKb", cseq: 7 };

    #[test]
    fn a_register_names_the_user_and_expiry() {
        let peer = Peer { port: Some(5070), ..Peer::new("t", "10.0.0.1", Transport::Udp) };
        let request = Request::register(&peer, "u 1", 600);
        let text = request.to_bytes(
            &local_endpoint(Transport::Udp),
            IDS,
            &[("Authorization", "x".into())],
        );
        assert_eq!(
            std::str::from_utf8(&text).unwrap(),
            format!(
                "REGISTER sip:10.0.0.1:5070 SIP/2.0\r\n\
                 Via: SIP/2.0/UDP 192.0.2.1:5060;branch=z9hG4bKb;rport\r\nMax-Forwards: 70\r\n\
                 From: <sip:u%201@10.0.0.1:5070>;tag=t\r\nTo: <sip:u%201@10.0.0.1:5070>\r\n\
                 Call-ID: c\r\nCSeq: 7 REGISTER\r\n\
                 Contact: <sip:u%201@192.0.2.1:5060>;expires=600\r\nExpires: 600\r\n\
                 Allow: {ALLOW}\r\nUser-Agent: Yunling\r\nAuthorization: x\r\n\
                 Content-Length: 0\r\n\r\n"
            )
        );
        assert_eq!(request.contact(&local_endpoint(Transport::Udp)), "sip:u%201@192.0.2.1:5060");
    }

    #[test]
    fn registers_in_the_from_domain() {
        let mut peer = Peer::new("t", "gw.example", Transport::Tls);
        peer.from_domain = Some("ims.example".into());
        let text =
            Request::register(&peer, "u", 0).to_bytes(&local_endpoint(Transport::Tls), IDS, &[]);
        let text = std::str::from_utf8(&text).unwrap();
        assert!(text.starts_with("REGISTER sip:ims.example;transport=tls SIP/2.0\r\n"), "{text}");
        assert!(text.contains("\r\nTo: <sip:u@ims.example>\r\n"), "{text}");
        assert!(text.contains("<sip:u@192.0.2.1:5060;transport=tls>;expires=0\r\n"), "{text}");
    }

    #[test]
    fn options_addresses_the_trunk_itself() {
        let peer = Peer::new("t", "2001:db8::1", Transport::Tcp);
        let text = Request::options(&peer).to_bytes(&local_endpoint(Transport::Tcp), IDS, &[]);
        let text = std::str::from_utf8(&text).unwrap();
        assert!(text.starts_with("OPTIONS sip:[2001:db8::1];transport=tcp SIP/2.0\r\n"), "{text}");
        assert!(text.contains("\r\nFrom: <sip:192.0.2.1>;tag=t\r\n"), "{text}");
        assert!(text.contains("\r\nAccept: application/sdp\r\n"), "{text}");
        assert!(!text.contains("Expires"), "{text}");
    }
}
