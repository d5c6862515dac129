//! Builds a leg's INVITE, its CANCEL and the ACK for a failure response.

use std::net::SocketAddr;
use std::sync::Arc;

use bytes::Bytes;
use yunling_switch_contract::{
    DialPhone, DialogState, IdentityHeader, LegId, MAX_FORWARDS, Peer, ReliableProvisionals,
    SessionTimer, Transport,
};

use super::compose::{ALLOW, ALLOW_PHONES, Composer};
use super::fields::options::{RELIABLE, REPLACES, TIMER};
use super::fields::uri::{bracketed, clean_host, escape_user, user_of};
use super::ids::{CallIds, IdSource};
use super::stack::{Message, Method};

/// Our address and User-Agent on one transport.
#[derive(Debug, Clone)]
pub(crate) struct LocalEndpoint {
    /// Via's `sent-by` and the host of Contact.
    pub advertised: SocketAddr,
    pub transport: Transport,
    pub user_agent: Arc<str>,
    pub is_websocket: bool,
}

impl LocalEndpoint {
    /// Returns a Via entry.
    pub(crate) fn via(&self, branch: &str) -> String {
        let transport = match self.transport {
            _ if self.is_websocket => "WS",
            Transport::Udp => "UDP",
            Transport::Tcp => "TCP",
            Transport::Tls => "TLS",
        };
        format!("SIP/2.0/{transport} {};branch={branch};rport", self.advertised)
    }

    /// Returns the URI that identifies the other party to a phone. An empty user is anonymous.
    pub(crate) fn party_uri(&self, user: &str) -> String {
        let user = if user.is_empty() { "anonymous".to_owned() } else { escape_user(user) };
        format!("sip:{user}@{}", bracketed(&self.advertised.ip().to_string()))
    }

    /// Returns a Contact entry.
    pub(crate) fn contact(&self, user: &str) -> String {
        let parameter =
            if self.is_websocket { ";transport=ws" } else { transport_parameter(self.transport) };
        let at = if user.is_empty() { "" } else { "@" };
        format!("<sip:{user}{at}{}{parameter}>", self.advertised)
    }
}

fn transport_parameter(transport: Transport) -> &'static str {
    match transport {
        Transport::Udp => "",
        Transport::Tcp => ";transport=tcp",
        Transport::Tls => ";transport=tls",
    }
}

/// Formats a trunk's host for a URI, with its port unless that is the default.
pub(crate) fn host_port(peer: &Peer) -> String {
    let host = bracketed(&clean_host(&peer.host));
    let port = peer.port.filter(|port| *port != peer.transport.default_port());
    port.map_or(host.clone(), |port| format!("{host}:{port}"))
}

/// Formats a caller's display name. It repeats the number, because some phones show only the name.
fn display_name(label: &str, number: &str) -> String {
    /// More would not fit on a display, and could fragment the datagram.
    const MAX_LABEL_CHARS: usize = 32;
    let name = format!("{label:.MAX_LABEL_CHARS$} {number}");
    format!("\"{}\" ", name.trim().replace('\\', "\\\\").replace('"', "\\\""))
}

/// The contents of one attempt's INVITE, identical across retries and engine restarts.
#[derive(Debug, Clone)]
pub(crate) struct Invite {
    pub ids: CallIds,
    pub local: LocalEndpoint,
    /// Request-URI.
    pub uri: String,
    /// URI of From.
    pub from_uri: String,
    /// The display name of From, with its quotes and a space. May be empty.
    from_name: String,
    /// URI of To.
    pub to_uri: String,
    /// User part of Contact.
    pub contact_user: String,
    /// The session timer to request, if any.
    pub session_timer: SessionTimer,
    /// Whether provisional responses are acknowledged.
    pub reliable: ReliableProvisionals,
    /// The preloaded Route set, used until a response establishes the dialog's (RFC 3608 §6.1).
    /// Requests are still sent to the trunk, which is our entry to that network.
    pub routes: Vec<String>,
    /// The peer is an agent's phone.
    pub is_phone: bool,
    /// The trunk's SIP domain, which must not be resolved.
    pub domain: Option<String>,
    pub max_forwards: u8,
    /// The identity header for a trunk, or Call-Info for a phone.
    extra_header: Option<(&'static str, String)>,
}

impl Invite {
    /// Prepares the INVITE of an attempt. `to` and `from` are user parts.
    pub(crate) fn new(
        ids: &IdSource,
        leg: &LegId,
        attempt: u8,
        peer: &Peer,
        (to, from): (&str, &str),
        local: LocalEndpoint,
    ) -> Self {
        let (to, from) = (escape_user(to), escape_user(from));
        let user = peer.from_user.as_deref().map_or_else(|| from.clone(), escape_user);
        let domain = peer.domain.as_deref().map(clean_host);
        let host = domain.as_deref().map_or_else(|| host_port(peer), bracketed);
        let user_phone_param = if peer.user_phone { ";user=phone" } else { "" };
        let from_domain = peer.from_domain.as_deref().map(clean_host).or(domain.clone());
        let our_host = bracketed(&from_domain.unwrap_or_else(|| local.advertised.ip().to_string()));
        let from_uri = format!("sip:{user}@{our_host}{user_phone_param}");
        let caller = format!("<sip:{from}@{our_host}{user_phone_param}>");
        let identity = match peer.identity {
            IdentityHeader::None => None,
            IdentityHeader::PAssertedIdentity => Some(("P-Asserted-Identity", caller)),
            IdentityHeader::RemotePartyId => {
                Some(("Remote-Party-ID", format!("{caller};party=calling;screen=yes;privacy=off")))
            }
        };
        Self {
            ids: ids.for_attempt(leg, attempt),
            uri: format!(
                "sip:{to}@{host}{user_phone_param}{}",
                transport_parameter(local.transport)
            ),
            to_uri: format!("sip:{to}@{host}{user_phone_param}"),
            from_uri,
            from_name: String::new(),
            contact_user: user,
            session_timer: peer.session_timer,
            reliable: peer.reliable,
            routes: Vec::new(),
            is_phone: false,
            domain,
            max_forwards: MAX_FORWARDS,
            extra_header: identity,
            local,
        }
    }

    /// Describes our side of an inbound or resumed call, for responses and re-INVITEs. A phone has
    /// no `peer`.
    pub(crate) fn inbound(
        ids: CallIds,
        dialog: &DialogState,
        peer: Option<&Peer>,
        local: LocalEndpoint,
    ) -> Self {
        Self {
            ids,
            local,
            uri: dialog.remote_target.clone(),
            from_uri: dialog.local_uri.clone(),
            from_name: String::new(),
            to_uri: dialog.remote_uri.clone(),
            contact_user: escape_user(&user_of(&dialog.local_uri)),
            session_timer: peer.map(|peer| peer.session_timer).unwrap_or_default(),
            reliable: peer.map(|peer| peer.reliable).unwrap_or_default(),
            routes: Vec::new(),
            is_phone: peer.is_none(),
            domain: peer.and_then(|peer| peer.domain.clone()),
            max_forwards: MAX_FORWARDS,
            extra_header: None,
        }
    }

    /// Prepares an INVITE to a phone's registered Contact.
    pub(crate) fn to_phone(
        ids: CallIds,
        dial: &DialPhone,
        contact: String,
        local: LocalEndpoint,
    ) -> Self {
        let host = bracketed(&local.advertised.ip().to_string());
        let from_uri = local.party_uri(&dial.from);
        Self {
            ids,
            contact_user: escape_user(&user_of(&from_uri)),
            from_uri,
            from_name: dial
                .label
                .as_ref()
                .map(|label| display_name(label, &dial.from))
                .unwrap_or_default(),
            to_uri: format!("sip:{}@{host}", escape_user(&dial.phone.user)),
            uri: contact,
            // A WebPhone's call outlives its socket, so a failed refresh must not end it.
            session_timer: if local.is_websocket {
                SessionTimer::Off
            } else {
                SessionTimer::default()
            },
            reliable: ReliableProvisionals::Off,
            routes: Vec::new(),
            is_phone: true,
            domain: None,
            max_forwards: dial.max_forwards,
            extra_header: dial
                .auto_answer
                .then(|| ("Call-Info", format!("<sip:{host}>;answer-after=0"))),
            local,
        }
    }

    /// Points the Request-URI at the target of a redirect, unless the trunk has a SIP domain.
    pub(crate) fn redirect(&mut self, address: SocketAddr) {
        if let (None, Some((user, rest))) = (&self.domain, self.uri.rsplit_once('@')) {
            self.uri = format!("{user}@{address}{}", rest.find(';').map_or("", |at| &rest[at..]));
        }
    }

    /// Returns the value of Allow.
    pub(crate) fn allow(&self) -> &'static str {
        if self.is_phone { ALLOW_PHONES } else { ALLOW }
    }

    /// Returns the value of Supported, or `None` if we offer no options.
    pub(crate) fn supported(&self) -> Option<String> {
        let timer = (self.session_timer != SessionTimer::Off).then_some(TIMER);
        let reliable = (self.reliable != ReliableProvisionals::Off).then_some(RELIABLE);
        // Some phones put Replaces in a REFER only if the consulted party advertises it.
        let replaces = self.is_phone.then_some(REPLACES);
        let options: Vec<&str> = timer.into_iter().chain(reliable).chain(replaces).collect();
        (!options.is_empty()).then(|| options.join(", "))
    }

    /// Builds the INVITE with this CSeq. `extra_headers` are the authorization and session timer
    /// headers.
    pub(crate) fn request(
        &self,
        cseq: u32,
        sdp: &str,
        extra_headers: &[(&'static str, String)],
    ) -> Bytes {
        let required = (self.reliable == ReliableProvisionals::Required).then_some(RELIABLE);
        let mut request = self
            .start_request(Method::Invite, cseq)
            .header("To", format_args!("<{}>", self.to_uri))
            .header("Contact", self.local.contact(&self.contact_user))
            .header("Allow", self.allow())
            .optional_header("Supported", self.supported())
            .optional_header("Require", required)
            // A restarted node cannot cancel a call to a phone, so the phone must stop ringing by itself.
            .optional_header("Expires", self.is_phone.then_some("150"))
            .header("User-Agent", &self.local.user_agent);
        if let Some((name, value)) = &self.extra_header {
            request = request.header(name, value);
        }
        for (name, value) in extra_headers {
            request = request.header(name, value);
        }
        request.finish_with_sdp(Some(sdp))
    }

    /// Builds the CANCEL for the INVITE with this CSeq (RFC 3261 §9.1).
    pub(crate) fn cancel(&self, cseq: u32, reason: Option<&str>) -> Bytes {
        self.start_request(Method::Cancel, cseq)
            .header("To", format_args!("<{}>", self.to_uri))
            .optional_header("Reason", reason)
            .header("User-Agent", &self.local.user_agent)
            .finish()
    }

    /// Builds the ACK for a 3xx–6xx response (RFC 3261 §17.1.1.3).
    pub(crate) fn failure_ack(&self, response: &Message) -> Bytes {
        self.start_request(Method::Ack, response.cseq())
            .header("To", response.header("To").unwrap_or_default())
            .finish()
    }

    /// Whether a response belongs to an INVITE or CANCEL of this attempt.
    pub(crate) fn owns(&self, response: &Message) -> bool {
        response.from_tag() == Some(self.ids.tag.as_str())
            && response.branch() == Some(self.ids.branch("INVITE", response.cseq()).as_str())
    }

    /// Writes the request line, Via, Max-Forwards, Route, From, Call-ID and CSeq, which INVITE,
    /// CANCEL and ACK share (§9.1, §17.1.1.3).
    fn start_request(&self, method: Method, cseq: u32) -> Composer {
        Composer::request(method, &self.uri)
            .header("Via", self.local.via(&self.ids.branch("INVITE", cseq)))
            .header("Max-Forwards", self.max_forwards)
            .routes(&self.routes)
            .header(
                "From",
                format_args!("{}<{}>;tag={}", self.from_name, self.from_uri, self.ids.tag),
            )
            .header("Call-ID", &self.ids.call_id)
            .header("CSeq", format_args!("{cseq} {}", method.as_str()))
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn invite(identity: IdentityHeader, transport: Transport) -> Invite {
        let peer = Peer { port: Some(5070), identity, ..Peer::new("t", "10.0.0.1", transport) };
        let local = LocalEndpoint {
            advertised: "192.0.2.1:5060".parse().unwrap(),
            transport,
            user_agent: "Yunling".into(),
            is_websocket: false,
        };
        let ids = IdSource::new(&[1; 32]);
        Invite::new(&ids, &LegId::new("CA1"), 0, &peer, ("138#", "010"), local)
    }

    #[test]
    fn an_invite_names_caller_and_callee() {
        let invite = invite(IdentityHeader::PAssertedIdentity, Transport::Udp);
        let text = String::from_utf8(invite.request(1, "v=0\r\n", &[]).to_vec()).unwrap();
        let (tag, call_id) = (&invite.ids.tag, &invite.ids.call_id);
        let branch = invite.ids.branch("INVITE", 1);
        assert_eq!(
            text,
            format!(
                "INVITE sip:138%23@10.0.0.1:5070 SIP/2.0\r\n\
                 Via: SIP/2.0/UDP 192.0.2.1:5060;branch={branch};rport\r\nMax-Forwards: 70\r\n\
                 From: <sip:010@192.0.2.1>;tag={tag}\r\nCall-ID: {call_id}\r\nCSeq: 1 INVITE\r\n\
                 To: <sip:138%23@10.0.0.1:5070>\r\nContact: <sip:010@192.0.2.1:5060>\r\n\
                 Allow: {ALLOW}\r\nSupported: timer, 100rel\r\nUser-Agent: Yunling\r\n\
                 P-Asserted-Identity: <sip:010@192.0.2.1>\r\n\
                 Content-Type: application/sdp\r\nContent-Length: 5\r\n\r\nv=0\r\n"
            )
        );
    }

    /// Checks Supported and Require for each trunk setting.
    #[test]
    fn invite_options_follow_the_trunk_settings() {
        use ReliableProvisionals::{Off, Required, Supported};
        let rows = [
            (SessionTimer::default(), Supported, Some("timer, 100rel"), None),
            (SessionTimer::default(), Off, Some("timer"), None),
            (SessionTimer::Off, Required, Some("100rel"), Some("100rel")),
            (SessionTimer::Off, Off, None, None),
        ];
        for (session_timer, reliable, supported, required) in rows {
            let mut invite = invite(IdentityHeader::None, Transport::Udp);
            (invite.session_timer, invite.reliable) = (session_timer, reliable);
            let bytes = invite.request(1, "", &[]);
            let request = Message::parse(std::str::from_utf8(&bytes).unwrap());
            assert_eq!(request.header("Supported"), supported);
            assert_eq!(request.header("Require"), required);
        }
    }

    /// From and P-Asserted-Identity use the trunk's domain; Contact uses our address.
    #[test]
    fn from_domain_applies_to_the_caller_identity() {
        for (from_domain, expected) in [
            ("ims.example", "sip:010@ims.example"),
            ("2001:db8::1", "sip:010@[2001:db8::1]"),
            ("a.b>;x\r\nX: y", "sip:010@[a.bxX:y]"),
        ] {
            let peer = Peer {
                from_domain: Some(from_domain.into()),
                ..Peer::new("t", "10.0.0.1", Transport::Udp)
            };
            let local = LocalEndpoint {
                advertised: "192.0.2.1:5060".parse().unwrap(),
                transport: Transport::Udp,
                user_agent: "Yunling".into(),
                is_websocket: false,
            };
            let ids = IdSource::new(&[1; 32]);
            let invite = Invite::new(&ids, &LegId::new("CA1"), 0, &peer, ("138", "010"), local);
            let bytes = invite.request(1, "", &[]);
            let request = Message::parse(std::str::from_utf8(&bytes).unwrap());
            let from = request.header("From").unwrap();
            assert!(from.starts_with(&format!("<{expected}>;tag=")), "{from}");
            let asserted = request.header("P-Asserted-Identity");
            assert_eq!(asserted, Some(format!("<{expected}>").as_str()));
            assert_eq!(request.header("Contact"), Some("<sip:010@192.0.2.1:5060>"));
        }
    }

    #[test]
    fn a_cancel_repeats_its_invite() {
        let mut invite = invite(IdentityHeader::None, Transport::Tcp);
        invite.routes = vec!["<sip:a;lr>".into(), "<sip:b;lr>".into()];
        let request = Message::parse(std::str::from_utf8(&invite.request(2, "", &[])).unwrap());
        let cancel = Message::parse(std::str::from_utf8(&invite.cancel(2, None)).unwrap());
        for name in ["Via", "From", "To", "Call-ID", "Route"] {
            assert!(cancel.headers(name).eq(request.headers(name)), "{name}");
        }
        assert!(request.headers("Route").eq(["<sip:a;lr>", "<sip:b;lr>"]));
        assert_eq!(cancel.header("CSeq"), Some("2 CANCEL"));
        assert!(request.header("Contact").unwrap().contains(";transport=tcp"));
        assert_eq!(request.header("P-Asserted-Identity"), None);
    }

    #[test]
    fn each_identity_header_is_written_alone() {
        let text = invite(IdentityHeader::RemotePartyId, Transport::Udp).request(1, "", &[]);
        let text = std::str::from_utf8(&text).unwrap();
        assert!(text.contains("Remote-Party-ID: <sip:010@192.0.2.1>;party=calling;"));
        assert!(!text.contains("P-Asserted"));
    }
}
