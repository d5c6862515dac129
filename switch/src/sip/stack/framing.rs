//! Splits a stream into messages (RFC 3261 §18.3) and keep-alives (RFC 5626 §3.5.1). Pure.

use bytes::{Buf as _, BytesMut};

/// The same limit as for a datagram.
pub(super) const MAX_MESSAGE_LEN: usize = 65_535;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Frame {
    /// A message, with headers and body.
    Message(BytesMut),
    /// A double CRLF, which requires a pong.
    Ping,
    /// A single CRLF, the response to a ping.
    Pong,
}

/// An error that makes the message boundaries unknown, so the stream cannot be read further.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub(super) enum FramingError {
    #[error("a message exceeds {MAX_MESSAGE_LEN} bytes")]
    TooLong,
    #[error("a message has no Content-Length, which a stream needs (RFC 3261 §20.14)")]
    NoLength,
    #[error("a message has an invalid or conflicting Content-Length")]
    BadLength,
}

/// The framing state of one stream.
#[derive(Debug, Default)]
pub(super) struct Framer {
    /// The length of the buffer prefix that is known not to contain the end of the headers.
    searched: usize,
    /// A single CRLF arrived. A second one completes a ping that was split in two.
    half_ping: bool,
}

impl Framer {
    /// Records that the last single CRLF was the pong to our ping, not half of the peer's ping.
    pub(super) fn confirm_pong(&mut self) {
        self.half_ping = false;
    }

    /// Takes the next frame from the buffer. Returns `None` if more bytes are needed.
    ///
    /// # Errors
    /// After a [`FramingError`], the stream must be closed.
    pub(super) fn next(&mut self, buffer: &mut BytesMut) -> Result<Option<Frame>, FramingError> {
        if buffer.starts_with(b"\r\n\r\n") {
            buffer.advance(4);
            self.half_ping = false;
            return Ok(Some(Frame::Ping));
        }
        if buffer.starts_with(b"\r\n") {
            buffer.advance(2);
            self.half_ping = !self.half_ping;
            return Ok(Some(if self.half_ping { Frame::Pong } else { Frame::Ping }));
        }
        let end = buffer[self.searched..].windows(4).position(|window| window == b"\r\n\r\n");
        let Some(end) = end.map(|at| self.searched + at + 4) else {
            self.searched = buffer.len().saturating_sub(3);
            return if buffer.len() > MAX_MESSAGE_LEN {
                Err(FramingError::TooLong)
            } else {
                Ok(None)
            };
        };
        let length = body_length(&buffer[..end])?.saturating_add(end);
        if length > MAX_MESSAGE_LEN {
            return Err(FramingError::TooLong);
        }
        if buffer.len() < length {
            self.searched = end - 4;
            return Ok(None);
        }
        *self = Self::default();
        Ok(Some(Frame::Message(buffer.split_to(length))))
    }
}

/// Returns the value of Content-Length.
fn body_length(head: &[u8]) -> Result<usize, FramingError> {
    let mut length = None;
    for line in head.split(|byte| *byte == b'\n').skip(1) {
        let Some(colon) = line.iter().position(|byte| *byte == b':') else { continue };
        let name = line[..colon].trim_ascii();
        if !name.eq_ignore_ascii_case(b"content-length") && !name.eq_ignore_ascii_case(b"l") {
            continue;
        }
        let value = std::str::from_utf8(line[colon + 1..].trim_ascii()).unwrap_or_default();
        // `parse` alone would accept a sign.
        let is_all_digits = value.bytes().all(|byte| byte.is_ascii_digit());
        let value = value.parse().ok().filter(|_| is_all_digits).ok_or(FramingError::BadLength)?;
        if length.is_some_and(|earlier| earlier != value) {
            return Err(FramingError::BadLength);
        }
        length = Some(value);
    }
    length.ok_or(FramingError::NoLength)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use proptest::prelude::*;

    use super::*;

    const BYE: &[u8] = b"BYE sip:a SIP/2.0\r\nContent-Length: 0\r\n\r\n";
    const INFO: &[u8] = b"INFO sip:a SIP/2.0\r\nX: y\r\nl : 6\r\n\r\n1\r\n\r\n2";

    /// Returns all frames of a stream that arrives in chunks of this size.
    fn frames(stream: &[u8], chunk_len: usize) -> Result<Vec<Frame>, FramingError> {
        let (mut framer, mut buffer) = (Framer::default(), BytesMut::new());
        let mut frames = Vec::new();
        for bytes in stream.chunks(chunk_len) {
            buffer.extend_from_slice(bytes);
            while let Some(frame) = framer.next(&mut buffer)? {
                frames.push(frame);
            }
        }
        Ok(frames)
    }

    #[test]
    fn frames_messages_and_keep_alives_for_any_chunk_size() {
        let stream = [BYE, b"\r\n\r\n", INFO, BYE, b"\r\n", INFO].concat();
        let message = |bytes| Frame::Message(BytesMut::from(bytes));
        let expected =
            [message(BYE), Frame::Ping, message(INFO), message(BYE), Frame::Pong, message(INFO)];
        for chunk_len in [1, 2, 3, 7, 64, stream.len()] {
            let mut found = frames(&stream, chunk_len).unwrap();
            // The first half of a split ping looks like a pong.
            if found[1..3] == [Frame::Pong, Frame::Ping] {
                found.remove(1);
            }
            assert_eq!(found, expected, "{chunk_len}");
        }
    }

    /// Frames three separate CRLFs, with and without a preceding ping from us.
    #[test]
    fn pongs_are_not_mistaken_for_halves_of_a_ping() {
        for (pinged, second) in [(false, Frame::Ping), (true, Frame::Pong)] {
            let (mut framer, mut buffer) = (Framer::default(), BytesMut::new());
            let mut found = Vec::new();
            for _ in 0..3 {
                buffer.extend_from_slice(b"\r\n");
                found.extend(framer.next(&mut buffer).unwrap());
                if pinged {
                    framer.confirm_pong();
                }
            }
            assert_eq!(found, [Frame::Pong, second, Frame::Pong], "{pinged}");
        }
    }

    #[test]
    fn unknown_message_boundaries_are_errors() {
        let long = [b"BYE sip:a SIP/2.0\r\nX: ", &[b'x'; MAX_MESSAGE_LEN][..]].concat();
        let rows: [(&[u8], FramingError); 7] = [
            (b"BYE sip:a SIP/2.0\r\nX: y\r\n\r\n", FramingError::NoLength),
            (b"BYE sip:a SIP/2.0\r\nContent-Length: -1\r\n\r\n", FramingError::BadLength),
            (b"BYE sip:a SIP/2.0\r\nContent-Length: +1\r\n\r\n", FramingError::BadLength),
            (b"BYE sip:a SIP/2.0\r\nContent-Length: \r\n\r\n", FramingError::BadLength),
            (b"BYE sip:a SIP/2.0\r\nl: 1\r\nContent-Length: 2\r\n\r\n", FramingError::BadLength),
            (b"BYE sip:a SIP/2.0\r\nl: 65536\r\n\r\n", FramingError::TooLong),
            (&long, FramingError::TooLong),
        ];
        for (stream, error) in rows {
            let name = String::from_utf8_lossy(&stream[..stream.len().min(60)]);
            assert_eq!(frames(stream, 1_000), Err(error), "{name}");
        }
    }

    proptest! {
        /// For any input, the buffer is bounded and the frames cover no more bytes than arrived.
        #[test]
        fn buffered_bytes_are_bounded(stream in prop::collection::vec(any::<u8>(), 0..2_000)) {
            let (mut framer, mut buffer) = (Framer::default(), BytesMut::from(&stream[..]));
            let mut taken = 0;
            while let Ok(Some(frame)) = framer.next(&mut buffer) {
                taken += match frame {
                    Frame::Message(bytes) => bytes.len(),
                    Frame::Ping => 4,
                    Frame::Pong => 2,
                };
                prop_assert!(taken <= stream.len() + 2);
            }
            prop_assert!(buffer.len() <= stream.len());
        }
    }
}
