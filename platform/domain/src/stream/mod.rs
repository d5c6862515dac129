//! Media streams: a call's audio over a WebSocket, in the Twilio Media Streams protocol.

mod playback;
mod protocol;

use serde::{Deserialize, Serialize};

pub use self::playback::{Marker, Playback};
pub use self::protocol::{Encoder, ServerMessage, StartInfo, Track};
use crate::campaign::Variables;

/// The maximum number of open streams per conversation.
pub const MAX_STREAMS: usize = 4;
/// The largest WebSocket message that a server may send.
pub const MAX_MESSAGE_BYTES: usize = 1 << 20;
pub const DEFAULT_CONNECT_TIMEOUT_S: u32 = 5;
/// The default time limit of a two-way stream.
pub const DEFAULT_MAX_DURATION_S: u32 = 1_800;

/// The parameters of a stream connection.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamSpec {
    /// `ws://` or `wss://`.
    pub url: String,
    /// Whether the server only listens to both directions while the call continues.
    pub listen_only: bool,
    /// Sent in `customParameters`.
    pub parameters: Variables,
    /// The connection timeout.
    pub wait_s: u32,
}

#[cfg(test)]
mod tests;
