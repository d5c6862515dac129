//! Repairs messages before parsing, because `rsipstack` mishandles non-UTF-8 header bytes, a
//! missing Content-Length and unknown methods, and would silently lose what the peer sent. Pure.

use std::ops::Range;

/// The result of inspecting a datagram.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Inspection {
    /// Parse the datagram as it is.
    Intact,
    /// Parse this instead.
    Repaired(Vec<u8>),
    /// The request cannot be processed. Send this response (RFC 3261 §8.2.1, §21.5.7).
    Reject(Vec<u8>),
}

/// The methods that the parser knows.
const KNOWN_METHODS: [&str; 14] = [
    "ACK",
    "BYE",
    "CANCEL",
    "INFO",
    "INVITE",
    "MESSAGE",
    "NOTIFY",
    "OPTIONS",
    "PRACK",
    "PUBLISH",
    "REFER",
    "REGISTER",
    "SUBSCRIBE",
    "UPDATE",
];

/// Inspects a datagram and repairs it:
/// - Non-UTF-8 bytes in the start line or a header become `?`. The parser would drop that header
///   and all later ones.
/// - Control characters become spaces. RFC 3261 §25.1 allows none, and SIP elements disagree on
///   whether a bare CR ends a line.
/// - A missing or unusable Content-Length is set to the rest of the datagram (§18.3). The parser
///   would drop the body.
pub(super) fn inspect(datagram: &[u8]) -> Inspection {
    if let Some(reply) = rejection(datagram) {
        return Inspection::Reject(reply);
    }
    let Some(end) = head_end(datagram) else { return Inspection::Intact };
    let is_text = std::str::from_utf8(&datagram[..end]).is_ok()
        && !(0..end).any(|at| is_stray_control(datagram, at));
    if is_text && has_usable_length(datagram, end) {
        return Inspection::Intact;
    }
    let mut repaired = datagram.to_vec();
    repair_text(&mut repaired);
    fix_content_length(&mut repaired);
    Inspection::Repaired(repaired)
}

/// Replaces non-text bytes in the head one for one, so that lengths are unchanged.
fn repair_text(datagram: &mut [u8]) {
    let end = head_end(datagram).unwrap_or(datagram.len());
    for at in 0..end {
        if is_stray_control(datagram, at) {
            datagram[at] = b' ';
        }
    }
    let mut from = 0;
    while let Err(error) = std::str::from_utf8(&datagram[from..end]) {
        let bad = from + error.valid_up_to();
        datagram[bad] = b'?';
        from = bad;
    }
}

/// Whether a byte is a control character other than a tab or a line ending.
fn is_stray_control(datagram: &[u8], at: usize) -> bool {
    match datagram[at] {
        b'\t' | b'\n' => false,
        b'\r' => datagram.get(at + 1) != Some(&b'\n'),
        byte => byte.is_ascii_control(),
    }
}

/// Sets a missing or excessive Content-Length to the received body length. A smaller one stays,
/// because the rest is not part of the body (RFC 3261 §18.3).
pub(super) fn fix_content_length(datagram: &mut Vec<u8>) {
    let Some(end) = head_end(datagram) else { return };
    if has_usable_length(datagram, end) {
        return;
    }
    let body_len = datagram.len() - (end + 4);
    if let Some(range) = length_header(&datagram[..end]) {
        datagram.splice(range, format!(" {body_len}").into_bytes());
    } else {
        datagram.splice(end..end, format!("\r\nContent-Length: {body_len}").into_bytes());
    }
}

/// Whether Content-Length is present and no larger than the received body.
fn has_usable_length(datagram: &[u8], end: usize) -> bool {
    let body_len = datagram.len() - (end + 4);
    length_header(&datagram[..end])
        .and_then(|range| std::str::from_utf8(&datagram[range]).ok()?.trim().parse::<usize>().ok())
        .is_some_and(|declared| declared <= body_len)
}

/// Returns the index of the CRLF pair that ends the head.
fn head_end(datagram: &[u8]) -> Option<usize> {
    datagram.windows(4).position(|window| window == b"\r\n\r\n")
}

/// Returns the range of the Content-Length value, after the colon.
fn length_header(head: &[u8]) -> Option<Range<usize>> {
    let mut start = 0;
    for line in head.split(|byte| *byte == b'\n') {
        let text = line.strip_suffix(b"\r").unwrap_or(line);
        if let Some(colon) = text.iter().position(|byte| *byte == b':') {
            let name = text[..colon].trim_ascii();
            if name.eq_ignore_ascii_case(b"content-length") || name.eq_ignore_ascii_case(b"l") {
                return Some(start + colon + 1..start + text.len());
            }
        }
        start += line.len() + 1;
    }
    None
}

/// Builds the response to a request that the parser cannot handle: 505 for another SIP version, or
/// 501 for an unknown method. Returns `None` otherwise. Copies the mandatory headers (RFC 3261
/// §8.2.6.2).
fn rejection(datagram: &[u8]) -> Option<Vec<u8>> {
    let head = &datagram[..head_end(datagram)?];
    let start_line = head.split(|byte| *byte == b'\r').next()?.trim_ascii_end();
    let mut tokens = start_line.split(|byte| *byte == b' ');
    let (method, version) = (tokens.next()?, tokens.next_back()?);
    let is_token = !method.is_empty()
        && method.iter().all(|b| b.is_ascii_alphanumeric() || b"-.!%*_+`'~".contains(b));
    if !is_token {
        return None;
    }
    let is_known = KNOWN_METHODS.iter().any(|known| method.eq_ignore_ascii_case(known.as_bytes()));
    let mut reply = match version.strip_prefix(b"SIP/")? {
        b"2.0" if is_known => return None,
        b"2.0" => b"SIP/2.0 501 Not Implemented\r\n".to_vec(),
        [b'0'..=b'9', b'.', b'0'..=b'9'] if !method.eq_ignore_ascii_case(b"ACK") => {
            b"SIP/2.0 505 Version Not Supported\r\n".to_vec()
        }
        _ => return None,
    };
    for line in head.split(|byte| *byte == b'\n').skip(1) {
        let line = line.strip_suffix(b"\r").unwrap_or(line);
        let name = line.split(|byte| *byte == b':').next().unwrap_or_default().trim_ascii();
        let copied_headers = ["via", "v", "from", "f", "to", "t", "call-id", "i", "cseq"];
        if copied_headers.iter().any(|wanted| name.eq_ignore_ascii_case(wanted.as_bytes())) {
            reply.extend_from_slice(line);
            reply.extend_from_slice(b"\r\n");
        }
    }
    reply.extend_from_slice(b"Content-Length: 0\r\n\r\n");
    Some(reply)
}

#[cfg(test)]
mod tests {
    use strum::VariantNames as _;

    use super::*;

    fn repaired(text: &[u8]) -> Vec<u8> {
        match inspect(text) {
            Inspection::Intact => text.to_vec(),
            Inspection::Repaired(datagram) => datagram,
            Inspection::Reject(_) => panic!("unexpected rejection"),
        }
    }

    #[test]
    fn invalid_utf8_in_a_header_is_replaced() {
        let datagram =
            repaired(b"SIP/2.0 200 OK\r\nX: a\xffb\r\nVia: v\r\nContent-Length: 1\r\n\r\n\xff");
        assert_eq!(
            datagram,
            b"SIP/2.0 200 OK\r\nX: a?b\r\nVia: v\r\nContent-Length: 1\r\n\r\n\xff"
        );
    }

    #[test]
    fn stray_control_characters_become_spaces() {
        let datagram = repaired(b"A\r\nX: a\rVia: v\0\x7f\r\nl: 0\r\n\r\n\r\0");
        assert_eq!(datagram, b"A\r\nX: a Via: v  \r\nl: 0\r\n\r\n\r\0");
    }

    #[test]
    fn content_length_is_fixed_to_match_the_body() {
        let rows: [(&[u8], &[u8]); 5] = [
            (b"A B SIP\r\nX: y\r\n\r\nbody", b"A B SIP\r\nX: y\r\nContent-Length: 4\r\n\r\nbody"),
            (b"A\r\nl: 9\r\nX: y\r\n\r\nbody", b"A\r\nl: 4\r\nX: y\r\n\r\nbody"),
            (b"A\r\nContent-Length: x\r\n\r\n", b"A\r\nContent-Length: 0\r\n\r\n"),
            (b"A\r\nContent-Length: 2\r\n\r\nbody", b"A\r\nContent-Length: 2\r\n\r\nbody"),
            (b"no headers", b"no headers"),
        ];
        for (before, after) in rows {
            let mut datagram = before.to_vec();
            fix_content_length(&mut datagram);
            assert_eq!(datagram, after, "{}", String::from_utf8_lossy(before));
        }
    }

    #[test]
    fn an_unknown_method_is_rejected() {
        let datagram =
            b"FOO sip:a@b SIP/2.0\r\nVia: SIP/2.0/UDP h;branch=1\r\nf: <sip:x>;tag=1\r\nTo: <sip:y>\r\nX: z\r\nCall-ID: 1\r\nCSeq: 1 FOO\r\n\r\n";
        let Inspection::Reject(reply) = inspect(datagram) else { panic!("expected a rejection") };
        assert_eq!(
            reply,
            b"SIP/2.0 501 Not Implemented\r\nVia: SIP/2.0/UDP h;branch=1\r\nf: <sip:x>;tag=1\r\nTo: <sip:y>\r\nCall-ID: 1\r\nCSeq: 1 FOO\r\nContent-Length: 0\r\n\r\n"
        );
        let Inspection::Reject(reply) = inspect(b"OPTIONS sip:a SIP/7.0\r\nCall-ID: 1\r\n\r\n")
        else {
            panic!("expected a rejection")
        };
        assert!(reply.starts_with(b"SIP/2.0 505 Version Not Supported\r\nCall-ID: 1\r\n"));
        for ignored in ["OPTIONS sip:a SIP/x\r\n\r\n", "GET / HTTP/1.1\r\n\r\n", "A\r\n\r\n"] {
            assert!(!matches!(inspect(ignored.as_bytes()), Inspection::Reject(_)), "{ignored}");
        }
        let known = b"OPTIONS sip:a@b SIP/2.0\r\nl: 0\r\n\r\n";
        assert_eq!(inspect(known), Inspection::Intact);
        assert_eq!(
            crate::sip::stack::Method::VARIANTS.join(" "),
            "INVITE ACK CANCEL BYE OPTIONS INFO UPDATE PRACK REFER NOTIFY REGISTER SUBSCRIBE OTHER"
        );
    }
}
