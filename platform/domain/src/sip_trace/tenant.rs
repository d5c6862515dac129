//! Redacts a trace for a tenant. The tenant sees how the call went: methods, statuses, reasons,
//! numbers, codecs and times. The carrier's identity and location are for the operator only, so
//! every address, host, trunk user and product name is removed.
//!
//! Only allow-listed values are shown. Everything else becomes `…`, so that an unexpected header
//! leaks nothing. Addresses are replaced with ones reserved for documentation (RFC 5737, RFC 3849).

use core::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use super::{SipMessage, SipTrace};

const REDACTED: &str = "…";
/// Replaces every port.
const PLACEHOLDER_PORT: u16 = 5060;

/// Headers whose values reveal no hosts, addresses or users.
const SAFE_HEADERS: &[&str] = &[
    "Accept",
    "Allow",
    "Content-Disposition",
    "Content-Length",
    "Content-Type",
    "CSeq",
    "Expires",
    "Max-Forwards",
    "Min-Expires",
    "Min-SE",
    "Proxy-Require",
    "RAck",
    "Require",
    "Retry-After",
    "RSeq",
    "Session-Expires",
    "Supported",
    "Timestamp",
    "Unsupported",
];

/// Headers that carry the callee and the caller ID. Users are shown, but hosts are not.
const PARTY_HEADERS: &[&str] = &["From", "To", "P-Asserted-Identity", "Remote-Party-ID"];

/// SDP attributes (RFC 8866 §6) that describe the negotiated media but not its addresses.
const SAFE_SDP_ATTRIBUTES: &[&str] =
    &["rtpmap", "fmtp", "ptime", "maxptime", "sendrecv", "sendonly", "recvonly", "inactive"];

/// Returns the trace as a tenant sees it.
pub fn redact(trace: &SipTrace) -> SipTrace {
    let peers = trace.peers();
    let messages = trace.messages.iter().map(|message| {
        let peer_index = peers.iter().position(|peer| *peer == message.remote).unwrap_or(0);
        let is_ipv6 = message.remote.is_ipv6();
        SipMessage {
            local: placeholder_address(is_ipv6, 0),
            remote: placeholder_address(is_ipv6, peer_index + 1),
            text: redact_message(&message.text).into(),
            ..message.clone()
        }
    });
    SipTrace { messages: messages.collect(), ..trace.clone() }
}

/// The placeholder address for this node (0) or a peer (from 1).
fn placeholder_address(is_ipv6: bool, index: usize) -> SocketAddr {
    let host = u8::try_from(index % 254).unwrap_or(0) + 1;
    let ip: IpAddr = if is_ipv6 {
        Ipv6Addr::new(0x2001, 0xdb8, 0, 0, 0, 0, 0, host.into()).into()
    } else {
        Ipv4Addr::new(192, 0, 2, host).into()
    };
    SocketAddr::new(ip, PLACEHOLDER_PORT)
}

fn redact_message(message: &str) -> String {
    let (head, body) = message.split_once("\r\n\r\n").unwrap_or((message, ""));
    let mut lines = head.split("\r\n");
    let mut redacted = redact_start_line(lines.next().unwrap_or_default());
    let mut is_sdp = false;
    for line in lines {
        // A folded line continues a header whose name is unknown here, so it is redacted.
        let (name, value) = line.split_once(':').unwrap_or(("", line));
        let (name, value) = (name.trim(), value.trim());
        let is_one_of =
            |names: &[&str]| names.iter().any(|candidate| candidate.eq_ignore_ascii_case(name));
        is_sdp |= name.eq_ignore_ascii_case("Content-Type") && value.starts_with("application/sdp");
        let value = if name.eq_ignore_ascii_case("Date") {
            value.to_owned()
        } else if is_one_of(SAFE_HEADERS) {
            redact_addresses(value, 0)
        } else if is_one_of(PARTY_HEADERS) {
            redact_party(value)
        } else if name.eq_ignore_ascii_case("Call-ID") {
            value.split_once('@').map_or(value.to_owned(), |(id, _)| format!("{id}@{REDACTED}"))
        } else if name.eq_ignore_ascii_case("Reason") {
            redact_reason(value)
        } else {
            REDACTED.to_owned()
        };
        redacted.push_str(&format!("\r\n{name}: {value}"));
    }
    redacted.push_str("\r\n\r\n");
    if is_sdp {
        body.lines().for_each(|line| redacted.push_str(&format!("{}\r\n", redact_sdp_line(line))));
    } else if !body.is_empty() {
        redacted.push_str(REDACTED);
    }
    redacted
}

/// Redacts addresses in a status line, and everything but the user in a request URI.
fn redact_start_line(line: &str) -> String {
    if line.starts_with("SIP/2.0 ") {
        return redact_addresses(line, 2);
    }
    let mut words = line.splitn(3, ' ');
    let (method, uri) = (words.next().unwrap_or_default(), words.next().unwrap_or_default());
    format!("{method} {} SIP/2.0", redact_uri(uri))
}

/// Reduces a URI to `sip:user@…` or `tel:number`. Any other URI is redacted.
fn redact_uri(uri: &str) -> String {
    let (scheme, rest) = uri.split_once(':').unwrap_or(("", uri));
    match scheme.to_ascii_lowercase().as_str() {
        scheme @ ("sip" | "sips") => match rest.split_once('@') {
            // The user may be followed by a colon and password, or a semicolon and parameters.
            Some((user, _)) => format!("{scheme}:{}@{REDACTED}", redact_user(user)),
            None => format!("{scheme}:{REDACTED}"),
        },
        "tel" => format!("tel:{}", redact_user(rest)),
        _ => REDACTED.to_owned(),
    }
}

/// Shows a user part only if it looks like a number, which hides account names at the carrier.
fn redact_user(user: &str) -> &str {
    let end = user.find([';', ':']).unwrap_or(user.len());
    let user = &user[..end];
    let is_number =
        !user.is_empty() && user.chars().all(|c| c.is_ascii_digit() || "+*#-.()".contains(c));
    if is_number || user.eq_ignore_ascii_case("anonymous") { user } else { REDACTED }
}

/// Reduces a From, To or similar header to its URI and tag.
fn redact_party(value: &str) -> String {
    let uri = match value.split_once('<') {
        Some((_, rest)) => rest.split('>').next().unwrap_or_default(),
        None => value.split(';').next().unwrap_or_default(),
    };
    let parameters = value.rsplit('>').next().unwrap_or_default();
    let tag = parameters.split(';').find_map(|candidate| candidate.trim().strip_prefix("tag="));
    // A tag may contain a host name.
    let tag = tag.map(|tag| if may_contain_address(tag) { REDACTED } else { tag });
    let tag = tag.map(|tag| format!(";tag={tag}")).unwrap_or_default();
    format!("<{}>{tag}", redact_uri(uri.trim()))
}

/// Redacts a Reason header such as `Q.850;cause=16;text="…"` (RFC 3326).
fn redact_reason(value: &str) -> String {
    let protocol = value.split(';').next().unwrap_or_default().trim();
    let protocol = if matches!(protocol, "SIP" | "Q.850") { protocol } else { REDACTED };
    let parameters = value.split(';').skip(1);
    let redacted = parameters.map(|parameter| redact_addresses(parameter.trim(), 0));
    std::iter::once(protocol.to_owned()).chain(redacted).collect::<Vec<_>>().join(";")
}

/// Redacts each word that may contain an address or host name, except the first `safe_count`.
fn redact_addresses(text: &str, safe_count: usize) -> String {
    let words = text.split(' ').enumerate();
    let words =
        words.map(
            |(at, word)| {
                if at >= safe_count && may_contain_address(word) { REDACTED } else { word }
            },
        );
    words.collect::<Vec<_>>().join(" ")
}

/// Whether a word may contain an address or host name, such as a dot or colon between other
/// characters.
fn may_contain_address(word: &str) -> bool {
    let inner = word.trim_matches(['.', ':', ',', ';', '"', '\'', '(', ')', '!', '?']);
    inner.contains(['.', ':', '@', '['])
}

fn redact_sdp_line(line: &str) -> String {
    let is_safe = match line.split_once('=') {
        Some(("v" | "t" | "m" | "b", _)) => true,
        Some(("a", attribute)) => {
            let name = attribute.split(':').next().unwrap_or_default();
            SAFE_SDP_ATTRIBUTES.contains(&name)
        }
        _ => false,
    };
    match (is_safe, line.split_once('=')) {
        (true, _) => line.to_owned(),
        (false, Some((kind, _))) if kind.len() == 1 => format!("{kind}={REDACTED}"),
        (false, _) => REDACTED.to_owned(),
    }
}
