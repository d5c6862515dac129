//! The JSON messages of a stream.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::campaign::Variables;
use crate::centre::ivr::Reply;
use crate::centre::operation::Params;

const MAX_MARK_BYTES: usize = 256;
const FRAME_MS: u64 = 20;

/// A direction of the call's audio.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Track {
    /// Audio from the party.
    Inbound,
    /// Audio to the party.
    Outbound,
}

/// The call details in the `start` message.
#[derive(Debug, Clone)]
pub struct StartInfo {
    /// The stream's ID.
    pub stream: String,
    /// The account's ID.
    pub account: String,
    /// The leg's ID.
    pub call: String,
    /// Whether both tracks are sent.
    pub listen_only: bool,
    /// `customParameters`.
    pub parameters: Variables,
}

/// Encodes and numbers the messages sent to a server.
#[derive(Debug)]
pub struct Encoder {
    start: StartInfo,
    sequence: u64,
    /// The number of frames sent, indexed by [`Track`].
    chunks: [u64; 2],
}

impl Encoder {
    /// Returns the encoder, and the `connected` and `start` messages.
    pub fn open(start: StartInfo) -> (Self, [String; 2]) {
        let connected = json!({ "event": "connected", "protocol": "Call", "version": "1.0.0" });
        let body = json!({
            "streamSid": start.stream,
            "accountSid": start.account,
            "callSid": start.call,
            "tracks": if start.listen_only { json!(["inbound", "outbound"]) } else { json!(["inbound"]) },
            "customParameters": start.parameters,
            "mediaFormat": { "encoding": "audio/x-mulaw", "sampleRate": 8_000, "channels": 1 },
        });
        let mut encoder = Self { start, sequence: 0, chunks: [0; 2] };
        let start_message = encoder.message("start", &body);
        (encoder, [connected.to_string(), start_message])
    }

    /// Encodes a 20 ms frame. Tracks are continuous, so the timestamp follows from the frame count.
    pub fn media(&mut self, track: Track, frame: &[u8]) -> String {
        let chunk = &mut self.chunks[track as usize];
        let timestamp = *chunk * FRAME_MS;
        *chunk += 1;
        let body = json!({
            "track": if track == Track::Inbound { "inbound" } else { "outbound" },
            "chunk": chunk.to_string(),
            "timestamp": timestamp.to_string(),
            "payload": STANDARD.encode(frame),
        });
        self.message("media", &body)
    }

    /// Encodes a DTMF digit from the party.
    pub fn dtmf(&mut self, digit: char) -> String {
        self.message("dtmf", &json!({ "track": "inbound_track", "digit": digit }))
    }

    /// Reports that the audio before this mark has been played or cleared.
    pub fn mark(&mut self, name: &str) -> String {
        self.message("mark", &json!({ "name": name }))
    }

    /// Encodes the final message.
    pub fn stop(&mut self) -> String {
        let body = json!({ "accountSid": self.start.account, "callSid": self.start.call });
        self.message("stop", &body)
    }

    fn message(&mut self, event: &str, body: &Value) -> String {
        self.sequence += 1;
        let (sequence, stream) = (self.sequence.to_string(), &self.start.stream);
        json!({ "event": event, "sequenceNumber": sequence, "streamSid": stream, event: body })
            .to_string()
    }
}

/// A message from a server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ServerMessage {
    /// µ-law audio to play.
    Media(Vec<u8>),
    /// A name to return once the audio before it has been played.
    Mark(String),
    /// Drop the queued audio.
    Clear,
    /// An extension to the protocol: end the stream after the queued audio, and route the call.
    Handover(Reply),
    /// An unknown event, which is ignored. Frameworks send events of their own.
    Other,
    /// A malformed message, which is skipped. Names the field and the cause.
    Invalid(String),
}

#[derive(Deserialize)]
struct Envelope {
    #[serde(default)]
    event: Value,
    #[serde(default)]
    media: Value,
    #[serde(default)]
    mark: Value,
    #[serde(default)]
    handover: Value,
}

impl ServerMessage {
    /// Parses a message.
    ///
    /// # Errors
    /// A mark is too long, or a handover is invalid. Both end the stream. A server that has handed
    /// over sends no more audio, so skipping that message would leave the caller in silence.
    pub fn parse(text: &[u8]) -> Result<Self, String> {
        let invalid = |reason: &str| Self::Invalid(reason.to_owned());
        let Ok(Envelope { event, media, mark, handover }) = serde_json::from_slice(text) else {
            return Ok(invalid("expected a JSON object in UTF-8"));
        };
        let bad_name = || format!("mark.name: expected text of at most {MAX_MARK_BYTES} bytes");
        Ok(match event.as_str() {
            Some("media") => media["payload"]
                .as_str()
                .and_then(|payload| STANDARD.decode(payload).ok())
                .map_or_else(|| invalid("media.payload: expected base64 text"), Self::Media),
            Some("mark") => match mark["name"].as_str() {
                Some(name) if name.len() > MAX_MARK_BYTES => return Err(bad_name()),
                Some(name) => Self::Mark(name.to_owned()),
                None => Self::Invalid(bad_name()),
            },
            Some("clear") => Self::Clear,
            Some("handover") => Self::Handover(match &handover {
                Value::Null => Reply::default(),
                Value::Object(fields) => Reply::from_fields(Params(fields))
                    .map_err(|reason| format!("handover.{reason}"))?,
                _ => return Err("handover: expected an object".to_owned()),
            }),
            _ => Self::Other,
        })
    }
}
