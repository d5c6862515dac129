//! A lenient parser and a builder for SIP messages (RFC 3261 §7).

use std::fmt::Write as _;

use crate::sip::address;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum StartLine {
    Request { method: String, uri: String },
    Response { code: u16, reason: String },
}

/// A request or a response.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Message {
    pub(crate) start: StartLine,
    headers: Vec<(String, String)>,
    pub(crate) body: Vec<u8>,
}

/// A malformed message from the peer.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum ParseError {
    #[error("no blank line after the headers")]
    NoEnd,
    #[error("the first line {0:?} is neither a SIP/2.0 request nor a response")]
    FirstLine(String),
    #[error("header {0} is missing")]
    Missing(&'static str),
    #[error("header CSeq is {0:?}, expected a number and a method")]
    CSeq(String),
    #[error("header Content-Length says {declared} bytes, the body has {present}")]
    ShortBody { declared: usize, present: usize },
    #[error("longer than {0} bytes")]
    TooLong(usize),
}

const MANDATORY_HEADERS: [&str; 5] = ["Via", "From", "To", "Call-ID", "CSeq"];

impl Message {
    /// A request without headers or body.
    pub(crate) fn request(method: &str, uri: &str) -> Self {
        let start = StartLine::Request { method: method.to_owned(), uri: uri.to_owned() };
        Self { start, headers: Vec::new(), body: Vec::new() }
    }

    /// Builds a response with the headers that must be copied from its request (RFC 3261 §8.2.6).
    /// `tag` is added to To if it has none.
    pub(crate) fn reply(request: &Self, code: u16, reason: &str, tag: Option<&str>) -> Self {
        let start = StartLine::Response { code, reason: reason.to_owned() };
        let mut reply = Self { start, headers: Vec::new(), body: Vec::new() };
        for (name, value) in &request.headers {
            let copied = matches!(name.as_str(), "Via" | "From" | "Call-ID" | "CSeq")
                || (name == "Record-Route" && (101..300).contains(&code));
            if copied {
                reply.push(name, value);
            } else if name == "To" {
                match tag {
                    Some(tag) if address::tag(value).is_none() => {
                        reply.push("To", &format!("{value};tag={tag}"));
                    }
                    _ => reply.push("To", value),
                }
            }
        }
        reply
    }

    /// Parses one datagram or one framed message. Accepts bare LF, folded lines, compact names and
    /// invalid UTF-8, and skips lines without a colon.
    pub(crate) fn parse(bytes: &[u8]) -> Result<Self, ParseError> {
        let (head, rest) = split_head(bytes).ok_or(ParseError::NoEnd)?;
        let head = String::from_utf8_lossy(head);
        let mut lines = head.lines();
        let start = start_line(lines.next().unwrap_or_default())?;
        let mut headers: Vec<(String, String)> = Vec::new();
        for line in lines {
            if line.starts_with([' ', '\t']) {
                if let Some((_, value)) = headers.last_mut() {
                    value.push(' ');
                    value.push_str(line.trim());
                }
            } else if let Some((name, value)) = line.split_once(':') {
                headers.push((long_name(name.trim()), value.trim().to_owned()));
            }
        }
        let mut message = Self { start, headers, body: rest.to_vec() };
        if let Some(name) =
            MANDATORY_HEADERS.into_iter().find(|name| message.header(name).is_none())
        {
            return Err(ParseError::Missing(name));
        }
        message.cseq()?;
        if let Some(declared) = message.content_length() {
            if declared > rest.len() {
                return Err(ParseError::ShortBody { declared, present: rest.len() });
            }
            message.body.truncate(declared);
        }
        Ok(message)
    }

    /// Serialises the message, always with Content-Length.
    pub(crate) fn to_bytes(&self) -> Vec<u8> {
        let mut text = match &self.start {
            StartLine::Request { method, uri } => format!("{method} {uri} SIP/2.0\r\n"),
            StartLine::Response { code, reason } => format!("SIP/2.0 {code} {reason}\r\n"),
        };
        for (name, value) in &self.headers {
            // Writing to a String cannot fail.
            let _ = write!(text, "{name}: {value}\r\n");
        }
        let _ = write!(text, "Content-Length: {}\r\n\r\n", self.body.len());
        let mut bytes = text.into_bytes();
        bytes.extend_from_slice(&self.body);
        bytes
    }

    pub(crate) fn push(&mut self, name: &str, value: &str) {
        self.headers.push((name.to_owned(), value.to_owned()));
    }

    pub(crate) fn set_body(&mut self, content_type: &str, body: Vec<u8>) {
        self.push("Content-Type", content_type);
        self.body = body;
    }

    /// The first header of that (long) name.
    pub(crate) fn header(&self, name: &str) -> Option<&str> {
        self.headers
            .iter()
            .find(|(header_name, _)| header_name.eq_ignore_ascii_case(name))
            .map(|(_, value)| value.as_str())
    }

    /// Every header of that (long) name, in order.
    pub(crate) fn header_values<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a str> {
        self.headers
            .iter()
            .filter(move |(header_name, _)| header_name.eq_ignore_ascii_case(name))
            .map(|(_, value)| value.as_str())
    }

    /// Replaces the value of the first header of that name, if there is one.
    pub(crate) fn replace_first(&mut self, name: &str, value: String) {
        if let Some((_, old)) =
            self.headers.iter_mut().find(|(header_name, _)| header_name.eq_ignore_ascii_case(name))
        {
            *old = value;
        }
    }

    /// The request's method, or a response's CSeq method.
    pub(crate) fn method(&self) -> &str {
        match &self.start {
            StartLine::Request { method, .. } => method,
            StartLine::Response { .. } => {
                self.header("CSeq").and_then(|cseq| cseq.split_whitespace().nth(1)).unwrap_or("")
            }
        }
    }

    /// The Request-URI, or `None` for a response.
    pub(crate) fn uri(&self) -> Option<&str> {
        match &self.start {
            StartLine::Request { uri, .. } => Some(uri),
            StartLine::Response { .. } => None,
        }
    }

    /// The status code; 0 for a request.
    pub(crate) const fn code(&self) -> u16 {
        match self.start {
            StartLine::Request { .. } => 0,
            StartLine::Response { code, .. } => code,
        }
    }

    /// The CSeq number.
    pub(crate) fn cseq(&self) -> Result<u32, ParseError> {
        let value = self.header("CSeq").ok_or(ParseError::Missing("CSeq"))?;
        let mut tokens = value.split_whitespace();
        let number = tokens.next().and_then(|number| number.parse().ok());
        match (number, tokens.next()) {
            (Some(number), Some(_)) => Ok(number),
            _ => Err(ParseError::CSeq(value.to_owned())),
        }
    }

    /// The Call-ID, which is empty only while a message is being built.
    pub(crate) fn call_id(&self) -> &str {
        self.header("Call-ID").unwrap_or_default()
    }

    /// The topmost Via value, without others on the same line.
    pub(crate) fn top_via(&self) -> &str {
        let line = self.header("Via").unwrap_or_default();
        line.split(',').next().unwrap_or(line).trim()
    }

    fn content_length(&self) -> Option<usize> {
        self.header("Content-Length").and_then(|length| length.parse().ok())
    }
}

/// Splits at the first blank line, which belongs to neither half.
pub(crate) fn split_head(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let find = |end: &[u8]| bytes.windows(end.len()).position(|window| window == end);
    match (find(b"\r\n\r\n"), find(b"\n\n")) {
        (Some(crlf_at), Some(lf_at)) if lf_at < crlf_at => {
            Some((&bytes[..lf_at], &bytes[lf_at + 2..]))
        }
        (Some(crlf_at), _) => Some((&bytes[..crlf_at], &bytes[crlf_at + 4..])),
        (None, Some(lf_at)) => Some((&bytes[..lf_at], &bytes[lf_at + 2..])),
        (None, None) => None,
    }
}

fn start_line(line: &str) -> Result<StartLine, ParseError> {
    let malformed = || ParseError::FirstLine(line.chars().take(80).collect());
    let mut tokens = line.splitn(3, ' ');
    match (tokens.next(), tokens.next(), tokens.next()) {
        (Some("SIP/2.0"), Some(code), reason) => {
            let code = code.parse().map_err(|_| malformed())?;
            Ok(StartLine::Response { code, reason: reason.unwrap_or_default().to_owned() })
        }
        (Some(method), Some(uri), Some("SIP/2.0")) if !method.is_empty() && !uri.is_empty() => {
            Ok(StartLine::Request { method: method.to_owned(), uri: uri.to_owned() })
        }
        _ => Err(malformed()),
    }
}

/// Expands compact forms (RFC 3261 §7.3.3), and normalises the names that we copy.
fn long_name(name: &str) -> String {
    let long = match name.to_ascii_lowercase().as_str() {
        "v" | "via" => "Via",
        "f" | "from" => "From",
        "t" | "to" => "To",
        "i" | "call-id" => "Call-ID",
        "cseq" => "CSeq",
        "m" | "contact" => "Contact",
        "l" | "content-length" => "Content-Length",
        "c" | "content-type" => "Content-Type",
        "k" | "supported" => "Supported",
        "record-route" => "Record-Route",
        _ => name,
    };
    long.to_owned()
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    const INVITE: &str = "INVITE sip:13800138000@127.0.0.1:5070 SIP/2.0\r\n\
        Via: SIP/2.0/UDP 127.0.0.1:5060;branch=z9hG4bKa;rport\r\n\
        Max-Forwards: 70\r\nFrom: <sip:1@x>;tag=f\r\nTo: <sip:2@y>\r\nCall-ID: c@h\r\n\
        CSeq: 1 INVITE\r\nRecord-Route: <sip:p;lr>\r\nContent-Length: 4\r\n\r\nbodyJUNK";

    #[test]
    fn reads_and_cuts_the_body_to_its_length() {
        let message = Message::parse(INVITE.as_bytes()).unwrap();
        assert_eq!(message.method(), "INVITE");
        assert_eq!(message.call_id(), "c@h");
        assert_eq!(message.cseq(), Ok(1));
        assert_eq!(message.body, b"body");
    }

    #[test]
    fn accepts_compact_names_folding_bare_line_feeds_and_non_utf8() {
        let mut bytes = b"BYE sip:a@b SIP/2.0\nv: SIP/2.0/UDP h;branch=z9hG4bKb\nf: \"".to_vec();
        bytes.extend_from_slice(&[0xff, 0xfe]);
        bytes.extend_from_slice(b"\" <sip:1@x>\n ;tag=f\nt: <sip:2@y>;tag=t\ni: c\nCSeq: 2 BYE\n");
        bytes.extend_from_slice(b"this line has no meaning\n\n");
        let message = Message::parse(&bytes).unwrap();
        assert_eq!(message.method(), "BYE");
        assert!(message.header("From").unwrap().ends_with("<sip:1@x> ;tag=f"));
        assert_eq!(message.header("Call-ID"), Some("c"));
    }

    #[test]
    fn reports_the_parse_error() {
        let cases: [(&str, ParseError); 5] = [
            ("INVITE sip:a SIP/2.0\r\nVia: x", ParseError::NoEnd),
            ("HELLO\r\n\r\n", ParseError::FirstLine("HELLO".into())),
            ("OPTIONS sip:a SIP/2.0\r\nVia: x\r\n\r\n", ParseError::Missing("From")),
            (
                "OPTIONS sip:a SIP/2.0\r\nVia: x\r\nFrom: a\r\nTo: b\r\nCall-ID: c\r\nCSeq: x y\r\n\r\n",
                ParseError::CSeq("x y".into()),
            ),
            (
                "OPTIONS sip:a SIP/2.0\r\nVia: x\r\nFrom: a\r\nTo: b\r\nCall-ID: c\r\nCSeq: 1 OPTIONS\r\nl: 9\r\n\r\nab",
                ParseError::ShortBody { declared: 9, present: 2 },
            ),
        ];
        for (text, error) in cases {
            assert_eq!(Message::parse(text.as_bytes()), Err(error), "{text:?}");
        }
    }

    #[test]
    fn a_reply_copies_required_headers_and_round_trips() {
        let request = Message::parse(INVITE.as_bytes()).unwrap();
        let mut reply = Message::reply(&request, 200, "OK", Some("ours"));
        reply.set_body("text/plain", b"hi".to_vec());
        let parsed = Message::parse(&reply.to_bytes()).unwrap();
        assert_eq!(parsed.start, StartLine::Response { code: 200, reason: "OK".into() });
        assert_eq!(parsed.header("To"), Some("<sip:2@y>;tag=ours"));
        assert_eq!(parsed.header("Record-Route"), Some("<sip:p;lr>"));
        assert_eq!(parsed.top_via(), request.top_via());
        assert_eq!((parsed.method(), &parsed.body[..]), ("INVITE", &b"hi"[..]));
        assert_eq!(Message::reply(&request, 100, "Trying", None).header("To"), Some("<sip:2@y>"));
    }
}
