//! Fuzz tests for network input. No input may panic or exceed its CPU and memory limits, and each
//! response must be exactly one well-formed message.

#![expect(clippy::unwrap_used, reason = "tests")]

mod calls;
mod challenges;
mod datagrams;
mod descriptions;
mod phones;

use std::net::SocketAddr;

use yunling_fuzz::Limits;

use crate::sip::stack::{self, Message};

/// A SIP message is at most tens of kilobytes, and its parsed form holds only pieces of it.
pub(crate) const LIMITS: Limits =
    Limits { cpu_ms: 500, fixed_bytes: 256 << 10, bytes_per_byte: 64 };

/// SIP tokens that affect parsing.
const SIP_DICTIONARY: &[&str] = &[
    "SIP/2.0",
    "INVITE",
    "ACK",
    "BYE",
    "CANCEL",
    "OPTIONS",
    "REGISTER",
    "UPDATE",
    "INFO",
    "PRACK",
    "REFER",
    "\r\n\r\n",
    "\r\n ",
    "\r\n\t",
    "Via: ",
    "v:",
    "From: ",
    "f:",
    "To: ",
    "t:",
    "Call-ID: ",
    "i:",
    "CSeq: ",
    "Contact: ",
    "m:",
    "Content-Length: ",
    "l:",
    "Content-Type: application/sdp",
    "Route: ",
    "Record-Route: ",
    "Require: 100rel",
    "RSeq: 1",
    "Session-Expires: 90;refresher=uas",
    "Min-SE: 90",
    "Reason: Q.850;cause=16",
    "Retry-After: 1",
    ";tag=",
    ";branch=z9hG4bK",
    ";rport",
    ";received=",
    ";lr",
    ";maddr=",
    ";transport=tcp",
    "sip:",
    "sips:",
    "tel:",
    "<",
    ">",
    "\"",
    "\\\"",
    "%00",
    "%0d%0a",
    "[::1]",
    "127.0.0.1:5060",
    "=?",
    ",,",
    ";;",
    "*",
    "\u{4e91}",
    "Signal=5\r\nDuration=160",
    "application/dtmf-relay",
];

fn source() -> SocketAddr {
    "192.0.2.1:5060".parse().unwrap()
}

fn read(datagram: &[u8]) -> Option<Result<Message, Vec<u8>>> {
    stack::parse_datagram(datagram, source())
}

/// Asserts that the output is exactly one message, with correct line endings and no line injected
/// by the peer. Returns its header lines.
fn assert_well_formed(message: &[u8]) -> Vec<&str> {
    let end = message.windows(4).position(|window| window == b"\r\n\r\n");
    let (head, body) = message.split_at(end.expect("our headers end with a blank line") + 4);
    let head = std::str::from_utf8(head).expect("our headers are valid UTF-8");
    let lines: Vec<&str> = head.trim_end_matches("\r\n").split("\r\n").collect();
    let mut content_length_count = 0;
    for line in &lines {
        assert!(!line.contains(['\r', '\n', '\0']), "CR, LF or NUL inside a line: {head:?}");
    }
    for line in &lines[1..] {
        let (name, value) = line.split_once(':').unwrap_or_else(|| panic!("no header: {line:?}"));
        let is_token = |c: char| c.is_ascii_alphanumeric() || c == '-';
        assert!(!name.is_empty() && name.chars().all(is_token), "invalid header name: {line:?}");
        if name == "Content-Length" {
            content_length_count += 1;
            assert_eq!(value.trim(), body.len().to_string(), "{head:?}");
        }
    }
    assert_eq!(content_length_count, 1, "{head:?}");
    lines
}
