//! A parsed SIP message. It takes over the parser's storage without copying, and hides the parser's
//! types.

use std::fmt::Write as _;

use rsipstack::sip::{self, Headers, SipMessage};
use strum::{EnumString, IntoStaticStr};

use super::{MessagePath, Target};
use crate::sip::fields::{self, NameAddr, Via};
use crate::sip::limits;

/// The request methods that we distinguish.
#[derive(Debug, Clone, Copy, PartialEq, Eq, EnumString, IntoStaticStr)]
#[cfg_attr(test, derive(strum::VariantNames))]
#[strum(serialize_all = "UPPERCASE", ascii_case_insensitive, const_into_str)]
pub(crate) enum Method {
    Invite,
    Ack,
    Cancel,
    Bye,
    Options,
    Info,
    Update,
    Prack,
    Refer,
    Notify,
    Register,
    Subscribe,
    /// A method that the parser knows and we do not support.
    Other,
}

impl Method {
    /// Returns the method as written in the start line and CSeq.
    pub(crate) const fn as_str(self) -> &'static str {
        self.into_str()
    }

    fn parse(text: &str) -> Self {
        text.parse().unwrap_or(Self::Other)
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum StartLine {
    Request(Method),
    Response {
        /// 100 to 699.
        status: u16,
        /// The peer's reason phrase.
        phrase: String,
    },
}

/// The reason why a parsed message is dropped.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub(super) enum MessageError {
    #[error("{0} is missing or invalid")]
    Incomplete(&'static str),
    #[error("{0} is repeated with different values")]
    Repeated(&'static str),
    #[error("the CSeq method does not match the request")]
    MethodMismatch,
    #[error("limit exceeded: {0}")]
    LimitExceeded(&'static str),
}

impl MessageError {
    pub(super) const fn metric_label(self) -> &'static str {
        match self {
            Self::Incomplete(_) => "incomplete",
            Self::Repeated(_) => "repeated",
            Self::MethodMismatch => "cseq",
            Self::LimitExceeded(_) => "too_much",
        }
    }
}

/// A message with all headers needed to route it: Call-ID, CSeq, From, To and a top Via.
#[derive(Debug, Clone)]
pub(crate) struct Message {
    start_line: StartLine,
    cseq: u32,
    cseq_method: Method,
    headers: Headers,
    body: Vec<u8>,
    sdp: Option<Box<str>>,
    /// A request's original method and URI, for [`Message::to_text`].
    request: Option<(sip::Method, sip::Uri)>,
    /// The transport and addresses on which the message arrived.
    pub path: Option<MessagePath>,
}

impl Message {
    /// Validates the parser's output.
    ///
    /// # Errors
    /// Returns [`MessageError`] if the message cannot be routed unambiguously. It gets no response
    /// either, because a response is built from the same headers (RFC 3261 §8.1.1).
    pub(super) fn from_parser(message: SipMessage) -> Result<Self, MessageError> {
        let (start, headers, body, request) = match message {
            SipMessage::Request(mut request) => {
                // The library does not unescape the user, but escapes it when formatting the URI.
                if let Some(auth) = &mut request.uri.auth {
                    auth.user = fields::uri::unescape(&auth.user);
                }
                let method = Method::parse(&request.method.to_string());
                let request_line = Some((request.method, request.uri));
                (StartLine::Request(method), request.headers, request.body, request_line)
            }
            SipMessage::Response(response) => {
                let phrase =
                    response.wire_reason.unwrap_or_else(|| response.status_code.text().to_owned());
                let status = response.status_code.code();
                (StartLine::Response { status, phrase }, response.headers, response.body, None)
            }
        };
        let mut message = Self {
            start_line: start,
            cseq: 0,
            cseq_method: Method::Other,
            headers,
            body,
            sdp: None,
            request,
            path: None,
        };
        let headers = message.headers.iter().map(|header| (header.name(), header.value()));
        if let Some(limit) = limits::exceeded_limit(headers, message.body.len()) {
            return Err(MessageError::LimitExceeded(limit));
        }
        if let Some(header) = message.ambiguous_header() {
            return Err(MessageError::Repeated(header));
        }
        let (number, method) = message.required("CSeq", |cseq| cseq.split_once([' ', '\t']))?;
        let method = Method::parse(method.trim());
        let number = number.parse().map_err(|_| MessageError::Incomplete("CSeq"))?;
        (message.cseq, message.cseq_method) = (number, method);
        message.required("Call-ID", |id| (!id.is_empty()).then_some(()))?;
        message.required("From", NameAddr::parse)?;
        message.required("To", NameAddr::parse)?;
        message.required("Via", Via::parse)?;
        // Some gateways write the session's name in a legacy encoding.
        message.sdp = fields::multipart::sdp(message.header("Content-Type"), &message.body)
            .map(|sdp| String::from_utf8_lossy(sdp).into());
        match message.start_line {
            StartLine::Request(start) if start != method => Err(MessageError::MethodMismatch),
            StartLine::Request(_) | StartLine::Response { .. } => Ok(message),
        }
    }

    fn required<'a, T>(
        &'a self,
        name: &'static str,
        parse: impl FnOnce(&'a str) -> Option<T>,
    ) -> Result<T, MessageError> {
        self.header(name).and_then(parse).ok_or(MessageError::Incomplete(name))
    }

    /// Returns a routing or length header that is repeated. Another SIP element might use the other
    /// value.
    fn ambiguous_header(&self) -> Option<&'static str> {
        let single = ["CSeq", "Call-ID", "From", "To"];
        let repeated = single.into_iter().find(|name| self.headers(name).nth(1).is_some());
        repeated.or_else(|| {
            let mut lengths = self.headers("Content-Length");
            let first = lengths.next()?;
            lengths.any(|length| length != first).then_some("Content-Length")
        })
    }

    /// Parses one datagram.
    #[cfg(test)]
    pub(crate) fn parse(text: &str) -> Self {
        let mut datagram = text.as_bytes().to_vec();
        super::repair::fix_content_length(&mut datagram);
        let parsed = sip::parser::parse_message(&datagram).expect("the test's message parses");
        Self::from_parser(parsed).expect("the test's message is complete")
    }

    pub(crate) fn start_line(&self) -> &StartLine {
        &self.start_line
    }

    /// Returns the first value of a header, by its long name. The value is trimmed, because one
    /// that is folded after the colon starts with a space.
    pub(crate) fn header(&self, name: &str) -> Option<&str> {
        self.headers
            .iter()
            .find(|header| header.name().eq_ignore_ascii_case(name))
            .map(|header| header.value().trim())
    }

    /// Returns all values of a header, by its long name, in order. Comma-separated lists are not
    /// split.
    pub(crate) fn headers<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a str> {
        self.headers
            .iter()
            .filter(move |header| header.name().eq_ignore_ascii_case(name))
            .map(|header| header.value().trim())
    }

    pub(crate) fn call_id(&self) -> &str {
        self.header("Call-ID").unwrap_or_default()
    }

    pub(crate) fn cseq(&self) -> u32 {
        self.cseq
    }

    /// Returns the CSeq method. For a response, this is the method of its request.
    pub(crate) fn cseq_method(&self) -> Method {
        self.cseq_method
    }

    #[expect(clippy::wrong_self_convention, reason = "named after the From header")]
    pub(crate) fn from_tag(&self) -> Option<&str> {
        self.header("From").and_then(NameAddr::parse)?.tag()
    }

    pub(crate) fn to_tag(&self) -> Option<&str> {
        self.header("To").and_then(NameAddr::parse)?.tag()
    }

    /// The branch of the top Via.
    pub(crate) fn branch(&self) -> Option<&str> {
        self.header("Via").and_then(Via::parse)?.branch()
    }

    /// The Request-URI; empty for a response.
    pub(crate) fn request_uri(&self) -> String {
        self.request.as_ref().map(|(_, uri)| uri.to_string()).unwrap_or_default()
    }

    /// The URI of a header such as From or To.
    pub(crate) fn uri_of(&self, header: &str) -> Option<&str> {
        let value = self.header(header)?;
        // Some gateways do not quote a display name that contains a comma.
        let first = if value.contains('<') { value } else { fields::list(value).next()? };
        NameAddr::parse(first).map(|party| party.uri)
    }

    /// Returns `reply_to` with the message's real source port, regardless of its Via.
    pub(crate) fn source(&self, reply_to: Target) -> Target {
        Target { address: self.path.map_or(reply_to.address, |path| path.remote), ..reply_to }
    }

    /// The URI of the first Contact.
    pub(crate) fn contact(&self) -> Option<&str> {
        let entry = fields::list(self.header("Contact")?).next()?;
        NameAddr::parse(entry).map(|contact| contact.uri)
    }

    /// Formats the message for display, as received except for compact header names, folded lines
    /// and non-UTF-8 bytes. `replacement` returns the text to show instead of a header's value.
    pub(crate) fn to_text(&self, replacement: impl Fn(&str) -> Option<&'static str>) -> String {
        let mut text = String::with_capacity(1_024 + self.body.len());
        let _infallible = match (&self.start_line, &self.request) {
            (StartLine::Response { status, phrase }, _) => {
                write!(text, "SIP/2.0 {status} {phrase}")
            }
            (StartLine::Request(_), Some((method, uri))) => write!(text, "{method} {uri} SIP/2.0"),
            (StartLine::Request(method), None) => write!(text, "{} SIP/2.0", method.as_str()),
        };
        for header in self.headers.iter() {
            let value = replacement(header.name()).unwrap_or(header.value());
            let _infallible = write!(text, "\r\n{}: {value}", header.name());
        }
        text.push_str("\r\n\r\n");
        text.push_str(&String::from_utf8_lossy(&self.body));
        text
    }

    /// The raw body.
    pub(crate) fn body(&self) -> &[u8] {
        &self.body
    }

    /// The session description in the body.
    pub(crate) fn sdp(&self) -> Option<&str> {
        self.sdp.as_deref()
    }
}

/// The standard reason phrase of a status.
pub(crate) fn reason_phrase(status: u16) -> String {
    sip::StatusCode::from(status).text().to_owned()
}
