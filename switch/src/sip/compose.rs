//! Serialises SIP messages. An outgoing message is composed once and stored as bytes, so
//! retransmission is cheap.
//!
//! Every value passes through [`LineWriter`], so no input from the platform or a peer can inject a
//! header, a line or a second message.

use std::fmt::{self, Display, Write};

use bytes::Bytes;

use super::fields::NameAddr;
use super::stack::{Message, Method, StartLine, reason_phrase};

/// The methods that we accept, for Allow (RFC 3261 §20.5).
pub(crate) const ALLOW: &str = "INVITE, ACK, CANCEL, BYE, OPTIONS, INFO, UPDATE, PRACK";

/// The Allow value for phones, which may also transfer calls.
pub(crate) const ALLOW_PHONES: &str =
    "INVITE, ACK, CANCEL, BYE, OPTIONS, INFO, UPDATE, PRACK, REFER";

/// Builds a response that neither changes nor ends a dialog that another process may be serving
/// (RFC 5057 §5.1). Returns `None` if the message is not a request that the peer could retry.
pub(crate) fn retry_later(request: &Message) -> Option<Bytes> {
    let tag = request.to_tag()?;
    let response = match request.start_line() {
        StartLine::Request(Method::Invite | Method::Update) => {
            Composer::response(request, 491, "Request Pending", tag)
        }
        StartLine::Request(Method::Info | Method::Options) => {
            Composer::standard_response(request, 500, tag).header("Retry-After", 2)
        }
        _ => return None,
    };
    Some(response.finish())
}

/// A message under construction.
#[derive(Debug)]
pub(crate) struct Composer {
    text: String,
}

impl Composer {
    /// Starts a request.
    pub(crate) fn request(method: Method, uri: &str) -> Self {
        let mut composer = Self { text: String::with_capacity(1024) };
        let _infallible = write!(composer.text, "{} ", method.as_str());
        let _infallible = TokenWriter(&mut composer.text).write_str(uri);
        composer.text.push_str(" SIP/2.0\r\n");
        composer
    }

    /// Starts the response to a request. Copies its Via, From, To, Call-ID and CSeq, and adds
    /// `to_tag` to a To without a tag (RFC 3261 §8.2.6.2).
    pub(crate) fn response(request: &Message, status: u16, phrase: &str, to_tag: &str) -> Self {
        let mut composer = Self::status_line(status, phrase);
        for via in request.headers("Via") {
            composer.push("Via", via);
        }
        for name in ["From", "Call-ID", "CSeq"] {
            composer.push(name, request.header(name).unwrap_or_default());
        }
        let to_header = request.header("To").unwrap_or_default();
        if status == 100 || NameAddr::parse(to_header).is_some_and(|to| to.tag().is_some()) {
            composer.push("To", to_header);
        } else {
            composer.push("To", format_args!("{to_header};tag={to_tag}"));
        }
        composer
    }

    /// Starts a response without headers.
    pub(crate) fn status_line(status: u16, phrase: &str) -> Self {
        let mut composer = Self { text: String::with_capacity(512) };
        let _infallible = write!(LineWriter(&mut composer.text), "SIP/2.0 {status} {phrase}");
        composer.text.push_str("\r\n");
        composer
    }

    /// Starts a response with the standard reason phrase.
    pub(crate) fn standard_response(request: &Message, status: u16, to_tag: &str) -> Self {
        Self::response(request, status, &reason_phrase(status), to_tag)
    }

    /// Adds several headers.
    #[must_use]
    pub(crate) fn headers(self, headers: &[(&'static str, String)]) -> Self {
        headers.iter().fold(self, |message, (name, value)| message.header(name, value))
    }

    fn push(&mut self, name: &str, value: impl Display) {
        let _infallible = write!(LineWriter(&mut self.text), "{name}: {value}");
        self.text.push_str("\r\n");
    }

    /// Adds a header.
    #[must_use]
    pub(crate) fn header(mut self, name: &str, value: impl Display) -> Self {
        self.push(name, value);
        self
    }

    /// Adds a header if there is a value.
    #[must_use]
    pub(crate) fn optional_header(self, name: &str, value: Option<impl Display>) -> Self {
        match value {
            Some(value) => self.header(name, value),
            None => self,
        }
    }

    /// Adds a Route for each entry.
    #[must_use]
    pub(crate) fn routes(mut self, routes: &[String]) -> Self {
        for route in routes {
            self.push("Route", route);
        }
        self
    }

    /// Ends the message without a body.
    pub(crate) fn finish(mut self) -> Bytes {
        self.text.push_str("Content-Length: 0\r\n\r\n");
        self.text.into()
    }

    /// Ends the message with a session description, if there is one.
    pub(crate) fn finish_with_sdp(self, sdp: Option<&str>) -> Bytes {
        let Some(sdp) = sdp else { return self.finish() };
        self.finish_with_body("application/sdp", sdp)
    }

    /// Ends the message with a body.
    pub(crate) fn finish_with_body(self, content_type: &str, body: &str) -> Bytes {
        let mut composer = self.header("Content-Type", content_type);
        let _infallible = write!(composer.text, "Content-Length: {}\r\n\r\n{body}", body.len());
        composer.text.into()
    }
}

/// Writes the rest of a line, replacing control characters such as CR and LF with spaces. RFC 3261
/// §25.1 allows none in a header.
struct LineWriter<'a>(&'a mut String);

impl Write for LineWriter<'_> {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.0.extend(text.chars().map(|c| if c.is_control() { ' ' } else { c }));
        Ok(())
    }
}

/// Writes one token of a start line, escaping whitespace and control characters (RFC 3261 §19.1.2).
struct TokenWriter<'a>(&'a mut String);

impl Write for TokenWriter<'_> {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        for c in text.chars() {
            if c.is_control() || c.is_whitespace() {
                for byte in c.encode_utf8(&mut [0; 4]).bytes() {
                    write!(self.0, "%{byte:02X}")?;
                }
            } else {
                self.0.push(c);
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    /// No value changes the number of lines or ends the message early.
    #[test]
    fn no_value_can_add_a_line() {
        let hostile = [
            "a\r\nX: y",
            "a\nX: y",
            "a\rX: y",
            "a\r\n\r\nBYE sip:b SIP/2.0\r\n",
            "a\0b",
            "a\u{85}X: y\u{7f}\u{1b}",
            "a\r\n X: folded",
            " SIP/2.0\r\nX: y",
        ];
        for value in hostile {
            let bytes = Composer::request(Method::Bye, value)
                .header("Reason", value)
                .optional_header("To", Some(value))
                .routes(&[value.to_owned()])
                .finish();
            let text = std::str::from_utf8(&bytes).unwrap();
            let lines: Vec<&str> = text.split("\r\n").collect();
            let prefixes = ["BYE ", "Reason: ", "To: ", "Route: ", "Content-Length: 0", "", ""];
            assert_eq!(lines.len(), prefixes.len(), "{text}");
            for (line, prefix) in lines.iter().zip(prefixes) {
                assert!(line.starts_with(prefix), "{text}");
                assert!(!line.contains(char::is_control), "{text:?}");
            }
            assert!(lines[0].ends_with(" SIP/2.0") && lines[0].split(' ').count() == 3, "{text}");

            let request = Message::parse(
                "INFO sip:a@b SIP/2.0\r\nVia: SIP/2.0/UDP h;branch=1\r\nFrom: <sip:x@y>;tag=f\r\n\
                 To: <sip:a@b>\r\nCall-ID: i\r\nCSeq: 7 INFO\r\n\r\n",
            );
            let response = Composer::response(&request, 200, value, value);
            let bytes = response.header("Warning", value).finish();
            let text = std::str::from_utf8(&bytes).unwrap();
            assert_eq!(text.split("\r\n").count(), 10, "{text}");
            assert!(!text.replace("\r\n", "").contains(char::is_control), "{text:?}");
        }
    }

    #[test]
    fn a_response_copies_the_mandatory_headers() {
        let request = Message::parse(
            "OPTIONS sip:a@b SIP/2.0\r\nVia: SIP/2.0/UDP h;branch=1\r\nVia: SIP/2.0/UDP g;branch=2\r\n\
             From: <sip:x@y>;tag=f\r\nTo: <sip:a@b>\r\nCall-ID: i\r\nCSeq: 7 OPTIONS\r\n\r\n",
        );
        let response = Composer::response(&request, 200, "OK", "t").header("Allow", ALLOW).finish();
        assert_eq!(
            std::str::from_utf8(&response).unwrap(),
            format!(
                "SIP/2.0 200 OK\r\nVia: SIP/2.0/UDP h;branch=1\r\nVia: SIP/2.0/UDP g;branch=2\r\n\
                 From: <sip:x@y>;tag=f\r\nCall-ID: i\r\nCSeq: 7 OPTIONS\r\nTo: <sip:a@b>;tag=t\r\n\
                 Allow: {ALLOW}\r\nContent-Length: 0\r\n\r\n"
            )
        );
    }

    #[test]
    fn a_body_is_counted_in_bytes() {
        let bytes = Composer::request(Method::Bye, "sip:a@b").finish_with_sdp(Some("s=云\r\n"));
        assert!(bytes.ends_with("Content-Length: 7\r\n\r\ns=云\r\n".as_bytes()));
    }
}
