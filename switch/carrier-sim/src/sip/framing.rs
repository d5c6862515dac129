//! Splits a TCP stream into messages by Content-Length (RFC 3261 §18.3).

use crate::sip::message::{ParseError, split_head};

/// More than any call needs. A longer message means that framing is lost.
const MAX_MESSAGE_BYTES: usize = 65_536;

/// The next item in a stream.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Frame {
    Message(Vec<u8>),
    /// A double CRLF, which expects a single CRLF in response (RFC 5626 §4.4.1).
    Ping,
}

/// Buffers one connection's bytes until they form a message.
#[derive(Debug, Default)]
pub(crate) struct Framing {
    pending: Vec<u8>,
}

impl Framing {
    pub(crate) fn push(&mut self, bytes: &[u8]) {
        self.pending.extend_from_slice(bytes);
    }

    /// Returns the next frame, if it is complete.
    ///
    /// # Errors
    /// If framing is lost. The caller must close the connection.
    pub(crate) fn next_frame(&mut self) -> Result<Option<Frame>, ParseError> {
        let leading_newlines =
            self.pending.iter().take_while(|byte| matches!(byte, b'\r' | b'\n')).count();
        if self.pending.starts_with(b"\r\n\r\n") {
            self.pending.drain(..4);
            return Ok(Some(Frame::Ping));
        }
        if leading_newlines > 0 && leading_newlines < self.pending.len() {
            self.pending.drain(..leading_newlines);
        }
        let Some((head, rest)) = split_head(&self.pending) else {
            return if self.pending.len() > MAX_MESSAGE_BYTES {
                Err(ParseError::TooLong(MAX_MESSAGE_BYTES))
            } else {
                Ok(None)
            };
        };
        let length = declared_length(head).ok_or(ParseError::Missing("Content-Length"))?;
        if length > MAX_MESSAGE_BYTES {
            return Err(ParseError::TooLong(MAX_MESSAGE_BYTES));
        }
        if rest.len() < length {
            return Ok(None);
        }
        let total = self.pending.len() - rest.len() + length;
        Ok(Some(Frame::Message(self.pending.drain(..total).collect())))
    }
}

fn declared_length(head: &[u8]) -> Option<usize> {
    String::from_utf8_lossy(head).lines().find_map(|line| {
        let (name, value) = line.split_once(':')?;
        let name = name.trim();
        let is_length =
            name.eq_ignore_ascii_case("content-length") || name.eq_ignore_ascii_case("l");
        is_length.then(|| value.trim().parse().ok()).flatten()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message(body: &str) -> Vec<u8> {
        format!("OPTIONS sip:a SIP/2.0\r\nl: {}\r\n\r\n{body}", body.len()).into_bytes()
    }

    #[test]
    fn frames_messages_at_any_chunk_size() {
        let mut stream = message("first");
        stream.extend_from_slice(b"\r\n\r\n");
        stream.extend_from_slice(&message(""));
        for chunk_size in 1..stream.len() {
            let (mut framing, mut frames) = (Framing::default(), Vec::new());
            for bytes in stream.chunks(chunk_size) {
                framing.push(bytes);
                while let Ok(Some(frame)) = framing.next_frame() {
                    frames.push(frame);
                }
            }
            let messages: Vec<_> = frames.iter().filter(|frame| **frame != Frame::Ping).collect();
            assert_eq!(
                messages,
                [&Frame::Message(message("first")), &Frame::Message(message(""))],
                "chunks of {chunk_size} bytes"
            );
        }
    }

    #[test]
    fn gives_up_on_a_stream_without_lengths() {
        let mut framing = Framing::default();
        framing.push(b"OPTIONS sip:a SIP/2.0\r\nTo: b\r\n\r\n");
        assert_eq!(framing.next_frame(), Err(ParseError::Missing("Content-Length")));
        let mut framing = Framing::default();
        framing.push(&vec![b'a'; MAX_MESSAGE_BYTES + 1]);
        assert_eq!(framing.next_frame(), Err(ParseError::TooLong(MAX_MESSAGE_BYTES)));
    }
}
